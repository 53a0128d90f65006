package io.apogeemq.store.verify;

import io.apogeemq.store.commitlog.LightQueues;
import io.apogeemq.store.dispatch.DispatchRecord;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.light.EntryWalk;
import io.apogeemq.store.light.Heads;
import io.apogeemq.store.light.LightCheckpoint;
import io.apogeemq.store.light.LightEntry;
import io.apogeemq.store.light.StoredEntry;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Compares the entries of light queues with the log, up to their checkpoint. Both are in the same order,
 * so it reads each once. It stops at the first problem, since a repair rebuilds all light queues.
 *
 * <p>Threads: confined to the thread of the verification.
 */
final class LightQueueCheck implements DerivedCheck {

    private static final int ENTRIES_PER_STEP = 512;
    private static final int METERED_BYTES = 64 << 10;

    private final StoreFiles files;
    private final StoreLayout layout;
    private final VerifySource source;
    private final Findings findings;
    private final ReadMeter meter;

    private EntryWalk walk; // null: there is nothing to compare, or nothing more
    private long completeBelow;
    private long unmetered; // bytes
    private StoredEntry next; // null: not read yet

    LightQueueCheck(
            StoreFiles files,
            StoreLayout layout,
            VerifySource source,
            Findings findings,
            ReadMeter meter)
            throws IOException {
        this.files = files;
        this.layout = layout;
        this.source = source;
        this.findings = findings;
        this.meter = meter;
        // An open store writes a missing checkpoint by itself, and may be about to write its first.
        boolean needsCheckpoint =
                source.limit() == Long.MAX_VALUE
                        ? files.exists(layout.lightQueuesDir())
                        : files.exists(layout.lightCheckpointFile());
        Optional<LightCheckpoint> found = checkpoint();
        if (found.isPresent()) {
            completeBelow = found.get().completeBelow();
            walk =
                    new EntryWalk(
                            files, layout.lightQueuesDir(), found.get().start(), found.get().end());
        } else if (needsCheckpoint && source.queuesMayEndBelow() == Long.MAX_VALUE) {
            report("their checkpoint is missing or damaged");
        }
    }

    private Optional<LightCheckpoint> checkpoint() {
        try {
            return LightCheckpoint.read(files, layout.lightCheckpointFile());
        } catch (IOException e) {
            return Optional.empty(); // reported like a damaged one
        }
    }

    @Override
    public Accepted accept(DispatchRecord record) throws IOException {
        if (walk == null
                || record.physicalOffset() >= completeBelow
                || record.lightPlaces().isEmpty()
                || source.isGone(record.topic(), record.physicalOffset())) {
            return Accepted.NOTHING_TO_DO;
        }
        Set<LightQueues.Place> entered = new HashSet<>();
        while (hasNext() && next.entry().physicalOffset() <= record.physicalOffset()) {
            LightEntry entry = next.entry();
            if (entry.physicalOffset() == record.physicalOffset()
                    && entry.recordBytes() == record.recordBytes()
                    && entry.tagsCode() == record.tagsCode()) {
                entered.add(new LightQueues.Place(next.name(), entry.queueOffset()));
            }
            next = null;
        }
        Set<String> names = new HashSet<>(); // RocketMQ lets a message name a queue twice
        for (LightQueues.Place place : record.lightPlaces()) {
            if (walk != null && names.add(place.queue()) && !entered.contains(place)) {
                report(
                        "light queue '"
                                + place.queue()
                                + "' has no entry for the record at '"
                                + record.physicalOffset()
                                + "'");
            }
        }
        return Accepted.NOTHING_TO_DO;
    }

    /** Passes one entry that an earlier verification has compared, if there is one. Entries can't be searched. */
    boolean passEarlier() throws IOException {
        boolean isEarlier =
                source.from() > 0 && hasNext() && next.entry().physicalOffset() < source.from();
        next = isEarlier ? null : next;
        return isEarlier;
    }

    private boolean hasNext() throws IOException {
        if (next == null && walk != null && walk.hasNext()) {
            long position = walk.position();
            try {
                next = walk.next();
                unmetered += walk.position() - position;
                if (unmetered >= METERED_BYTES) {
                    meter.read(unmetered);
                    unmetered = 0;
                }
            } catch (IOException e) {
                if (checkpoint().filter(now -> now.start() > position).isPresent()) {
                    close(); // retention has overtaken this check
                } else {
                    report("at position '" + position + "': " + e.getMessage());
                }
            }
        }
        return next != null;
    }

    @Override
    public void damaged(long from, long to) {
        // the check of the parent's queue reports the lost messages
    }

    @Override
    public void logEnds(long end) throws IOException {
        if (walk != null) {
            try {
                new Heads(files, layout.lightQueuesDir())
                        .read(stored -> {})
                        .ifPresent(range -> meter.read(range.bytes()));
            } catch (IOException e) {
                report("in their snapshot: " + e.getMessage());
            }
        }
    }

    @Override
    public boolean lookFurther() throws IOException {
        for (int i = 0; i < ENTRIES_PER_STEP && hasNext(); i++) {
            next = null;
        }
        return hasNext();
    }

    private void report(String detail) throws IOException {
        findings.add(Finding.ofFile(FindingKind.QUEUE_DAMAGED, layout.lightQueuesDir(), detail));
        close();
    }

    @Override
    public void close() throws IOException {
        next = null;
        if (walk != null) {
            walk.close();
            walk = null;
        }
    }
}
