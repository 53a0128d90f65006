package io.apogeemq.broker.redelivery;

import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.dispatch.LogReplay;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sources of copies that were appended before this start, but after the progress was last
 * saved: they were delivered, and must not be delivered again.
 *
 * <p>The log is read when somebody first asks, so that a start does not wait for it.
 *
 * <p>Threads: any; the first caller waits for the disk.
 */
public final class CopiedSources {
    private static final Logger log = LoggerFactory.getLogger(CopiedSources.class);

    private static final byte[] CARRIED =
            PropertyKeys.TIMER_CARRIED.getBytes(StandardCharsets.US_ASCII);

    private final MessageStore store;
    private final long from;
    private final long to;
    private final Predicate<RecordScanner> isMeant;
    private long[] sources; // sorted; null until somebody asks; guarded by this
    private long carriedBelow; // written with sources

    /**
     * Finds all copies. Call before the store accepts messages.
     *
     * @param from physical offset below which all copies are part of the saved progress
     */
    public CopiedSources(MessageStore store, long from) {
        this(store, from, copy -> true);
    }

    /** Finds only the copies that are meant. */
    public CopiedSources(MessageStore store, long from, Predicate<RecordScanner> isMeant) {
        this.store = store;
        this.from = Math.max(from, store.offsets().min());
        this.to = store.offsets().max();
        this.isMeant = isMeant;
    }

    /** Whether a record that was in the log at the start has a copy already. */
    public boolean contains(long physicalOffset) {
        return physicalOffset < to
                && from < to
                && Arrays.binarySearch(sources(), physicalOffset) >= 0;
    }

    /** Physical offset of the last record that has a copy already; -1 if there is none. */
    public long last() {
        long[] all = from < to ? sources() : new long[0];
        return all.length == 0 ? -1 : all[all.length - 1];
    }

    /** All records that were carried forward, and so have a copy before they are due, lie below. */
    public long carriedBelow() {
        return last() < 0 ? 0 : carriedBelow;
    }

    private synchronized long[] sources() {
        if (sources == null) {
            sources = scan();
            log.info(
                    "looked for messages that were delivered right before the last stop from={}"
                            + " to={} found={}",
                    from,
                    to,
                    sources.length);
        }
        return sources;
    }

    private long[] scan() {
        LogReplay replay = store.replay();
        long[] found = new long[1024];
        int count = 0;
        for (long at = from; at < to; at = replay.next()) {
            if (!replay.read(at, to)) {
                continue;
            }
            RecordScanner record = replay.record().scanner();
            boolean isDelivery = record.isCopy() && SysFlag.isQueued(record.sysFlag());
            if (isDelivery && isMeant.test(record)) {
                if (count == found.length) {
                    found = Arrays.copyOf(found, count * 2);
                }
                found[count++] = record.sourceOffset();
                if (record.find(CARRIED) != PropertyScanner.NOT_FOUND) {
                    carriedBelow = Math.max(carriedBelow, record.sourceOffset() + 1);
                }
            }
        }
        long[] sorted = Arrays.copyOf(found, count);
        Arrays.sort(sorted);
        return sorted;
    }
}
