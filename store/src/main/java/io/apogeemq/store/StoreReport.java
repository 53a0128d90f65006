package io.apogeemq.store;

import io.apogeemq.store.index.IndexStats;
import io.apogeemq.store.recovery.DamageReport;
import java.util.ArrayList;
import java.util.List;

/** Collects numbers and problems from the parts of a store. Any thread. */
final class StoreReport {
    private StoreReport() {}

    static StoreStats stats(StoreParts parts) {
        LogOffsets at = parts.pipeline.offsets();
        return new StoreStats(
                parts.commitLog.appends().refusedAppends(),
                parts.commitLog.allocationWaits(),
                at.max() - at.dispatched(),
                at.max() - at.flushed(),
                parts.pipeline.flushThread.forces(),
                parts.opened.dispatcher().undispatchable(),
                parts.reader.badEntries(),
                parts.reader.damagedRecords(),
                parts.opened
                        .index()
                        .map(index -> index.stats(at.dispatched()))
                        .orElse(IndexStats.NONE),
                parts.scrub.status());
    }

    static List<String> troubles(StoreParts parts) {
        List<String> troubles = new ArrayList<>();
        DamageReport damage = parts.opened.damage();
        troubles.add(parts.commitLog.trouble());
        troubles.add(parts.pipeline.dispatchThread.trouble());
        troubles.addAll(parts.checkpointThread.troubles());
        parts.opened.others().forEach(it -> troubles.add(it.trouble()));
        if (parts.opened.queues().hasForceFailed()) {
            troubles.add("a queue file could not be flushed, the next start reads more of the log");
        }
        if (!damage.skippedRanges().isEmpty()) {
            troubles.add(
                    damage.skippedBytes()
                            + " bytes of the log were found damaged in "
                            + damage.skippedRanges().size()
                            + " places");
        }
        if (damage.lostBytes() > 0) {
            troubles.add(
                    "the log ended " + damage.lostBytes() + " bytes before what was once on disk");
        }
        troubles.removeIf(String::isEmpty);
        return troubles;
    }
}
