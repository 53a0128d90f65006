package io.apogeemq.store.light;

import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the light queues on disk, and restores them: from the snapshot, then from the entry log up to the
 * checkpoint. The rest comes from the CommitLog.
 *
 * <p>Threads: the opening thread restores, the dispatch thread appends, and the checkpoint thread saves.
 */
final class LightFiles {

    private static final Logger log = LoggerFactory.getLogger(LightFiles.class);

    /** Less of the entry log than this is replayed quickly, however small the snapshot is. */
    private static final long MIN_REPLAYED_BYTES = 16 << 20;

    private final StoreFiles files;
    private final Path directory;
    private final Path checkpointFile;
    private final long minReplayedBytes;
    private final QueueDirectory queues;
    private final EntryLog entries;
    private final Heads heads;

    private volatile long newest = -1; // physical offset, set before its entry is applied
    private volatile long appliedBelow; // position, set after an entry is applied
    private LightCheckpoint saved; // the opening thread, then the checkpoint thread
    private Heads.Range snapshot = Heads.Range.NOTHING; // the same
    private Heads.Range drafted; // the same; null: none

    LightFiles(StoreFiles files, StoreLayout layout, long fileBytes, QueueDirectory queues) {
        this.files = files;
        this.directory = layout.lightQueuesDir();
        this.checkpointFile = layout.lightCheckpointFile();
        this.minReplayedBytes = Math.min(MIN_REPLAYED_BYTES, fileBytes);
        this.queues = queues;
        this.entries = new EntryLog(files, directory, fileBytes);
        this.heads = new Heads(files, directory);
    }

    EntryLog entries() {
        return entries;
    }

    /** Whether the store has ever had a light queue. Either of the two shows that the other is lost. */
    boolean exist() {
        return files.exists(directory) || files.exists(checkpointFile);
    }

    Optional<LightCheckpoint> readCheckpoint() {
        try {
            return LightCheckpoint.read(files, checkpointFile);
        } catch (IOException e) {
            log.warn("the checkpoint of light queues can't be read file={}", checkpointFile, e);
            return Optional.empty();
        }
    }

    /** Makes the next start rebuild the light queues. */
    void distrust() throws IOException {
        files.deleteDurably(checkpointFile);
    }

    // ---- restoring

    /** Makes the files of a store whose first light queue begins at a physical offset. */
    void create(long physicalOffset) throws IOException {
        files.createDirectories(directory);
        entries.open(0, 0);
        write(new LightCheckpoint(physicalOffset, 0, 0));
    }

    /**
     * Restores the queues as they were before the record at a physical offset, and drops later entries.
     *
     * @return false if the files are damaged
     */
    boolean restore(LightCheckpoint found, long limit) throws IOException {
        Optional<Heads.Range> range = readHeads(limit);
        boolean isUsable =
                range.isPresent()
                        && range.get().newest() < limit
                        && range.get().replayFrom() >= found.start()
                        && range.get().replayFrom() <= found.end();
        snapshot = isUsable ? range.get() : Heads.Range.NOTHING;
        newest = Math.max(newest, snapshot.newest());
        long end;
        try {
            requireFiles(found);
            end = replay(isUsable ? snapshot.replayFrom() : found.start(), found.end(), limit);
        } catch (IOException e) {
            log.warn("light queues are damaged directory={} why={}", directory, e.getMessage());
            return false;
        }
        write(new LightCheckpoint(limit, found.start(), end));
        open(found.start(), end, !isUsable);
        return true;
    }

    /** Starts over. It keeps what can be read of the queues whose records have all expired. */
    void reset(long logMin) throws IOException {
        files.createDirectories(directory);
        distrust();
        readHeads(logMin);
        NavigableSet<Long> starts = EntryWalk.starts(files, directory);
        if (!starts.isEmpty()) {
            try {
                replay(starts.first(), starts.last() + lengthOf(starts.last()), logMin);
            } catch (IOException e) {
                log.debug("the entry log is read up to its damage", e);
            }
        }
        queues.all().forEach(queue -> queue.last = queue.last.detached());
        heads.draft(queues.all(), 0, () -> newest);
        heads.publish(); // before the entry log goes, which may have been their only source
        open(0, 0, false);
        snapshot = Heads.Range.NOTHING;
        write(new LightCheckpoint(logMin, 0, 0));
    }

    private Optional<Heads.Range> readHeads(long limit) {
        queues.beginRestoring();
        newest = -1;
        drafted = null;
        try {
            return heads.read(
                    stored -> {
                        if (stored.entry().physicalOffset < limit) {
                            apply(stored);
                        }
                    });
        } catch (IOException e) {
            log.warn("the snapshot of light queues is damaged directory={}", directory, e);
            return Optional.empty();
        }
    }

    /** The older files are not read, but they must be there. */
    private void requireFiles(LightCheckpoint found) throws IOException {
        long at = found.start();
        for (long start : EntryWalk.starts(files, directory).subSet(at, found.end())) {
            if (start == at) {
                at += lengthOf(start);
            } else {
                throw new IOException("no file begins at position '" + at + "'");
            }
        }
        if (at < found.end()) {
            throw new IOException("the entries from position '" + at + "' on are missing");
        }
    }

    private long lengthOf(long start) throws IOException {
        return files.length(directory.resolve(StoreLayout.segmentName(start)));
    }

    /** Returns the position of the first entry that is not applied. */
    private long replay(long from, long to, long limit) throws IOException {
        try (EntryWalk walk = new EntryWalk(files, directory, from, to)) {
            while (walk.hasNext()) {
                StoredEntry stored = walk.next();
                if (stored.entry().physicalOffset >= limit) {
                    return stored.entry().position;
                }
                apply(stored);
            }
            return to;
        }
    }

    private void apply(StoredEntry stored) {
        newest = Math.max(newest, stored.entry().physicalOffset);
        queues.apply(stored);
    }

    private void open(long start, long end, boolean needsSnapshot) throws IOException {
        if (needsSnapshot) { // the old one may have entries whose positions are about to be reused
            snapshot = heads.draft(queues.all(), end, () -> newest);
            heads.publish();
        }
        entries.open(start, end);
        appliedBelow = end;
        queues.endRestoring();
    }

    // ---- appending

    /** Physical offset of the newest entry. */
    long newest() {
        return newest;
    }

    /** Stores an entry and applies it, or throws and does neither. */
    void append(StoredEntry stored) throws IOException {
        entries.append(stored);
        apply(stored);
        appliedBelow = entries.end();
    }

    // ---- saving

    /** Flushes the entries of all records below a physical offset. */
    void flush(long completeBelow) throws IOException {
        write(new LightCheckpoint(completeBelow, entries.start(), entries.flush()));
    }

    /**
     * Deletes the entries of expired records, and renews the snapshot when the entry log has grown by its
     * size. So a start reads at most twice that. Call it after {@link #flush}.
     */
    void compact(long logMin) throws IOException {
        if (drafted != null) {
            if (drafted.newest() >= saved.completeBelow()) {
                return; // a start could not use it yet
            }
            Heads.Range range = drafted;
            drafted = null;
            heads.publish();
            snapshot = range;
        }
        long needed = entries.firstNeeded(logMin);
        if (needed > entries.start() && needed <= snapshot.replayFrom()) {
            write(new LightCheckpoint(saved.completeBelow(), needed, saved.end()));
            entries.deleteBelow(needed);
        }
        long applied = appliedBelow;
        if (needed > snapshot.replayFrom()
                || applied - snapshot.replayFrom() > Math.max(minReplayedBytes, snapshot.bytes())) {
            drafted = heads.draft(queues.all(), applied, () -> newest);
        }
    }

    private void write(LightCheckpoint checkpoint) throws IOException {
        if (!checkpoint.equals(saved) || !files.exists(checkpointFile)) {
            saved = null;
            checkpoint.write(files, checkpointFile);
            saved = checkpoint;
        }
    }
}
