package io.apogeemq.store.index;

import io.apogeemq.store.commitlog.KeyHash;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.time.Timeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A search through the index files, newest entry first.
 *
 * <p>Entries only hold the hash of a key and a time in seconds, so the caller must check the
 * records. Times are searched with a margin, because a record stored after the clock went back is
 * indexed with the start time of its file.
 *
 * <p>Threads: any; a search is confined to its thread.
 */
public final class IndexSearch {

    private static final Logger log = LoggerFactory.getLogger(IndexSearch.class);

    /** For steps of the clock that the timeline lacks: those in RocketMQ's stores. */
    private static final long MARGIN_MILLIS = 60_000;

    /** Takes about half a second; only a key of millions of messages reaches it. */
    private static final int MAX_ENTRIES = 5_000_000;

    private static final int SCANNED_AT_ONCE = 1024;

    private final StoreFiles disk;
    private final List<IndexFile> files;
    private final Consumer<IndexFile> onDamage;
    private int looked;

    IndexSearch(StoreFiles disk, List<IndexFile> files, Consumer<IndexFile> onDamage) {
        this.disk = disk;
        this.files = files;
        this.onDamage = onDamage;
    }

    /**
     * Finds the records that may have a key.
     *
     * @param visitor receives the physical offset of each, newest first; returns whether to
     *     continue
     */
    public void find(
            String topic,
            String key,
            long beginTimestamp,
            long endTimestamp,
            Timeline times,
            LongPredicate visitor) {
        int hash = KeyHash.of(topic, key);
        for (int i = files.size() - 1; i >= 0; i--) {
            IndexFile file = files.get(i);
            if (file.isEmpty()) {
                continue;
            }
            // The times of a file with a step are out of order, or clamped to its first.
            boolean hasStep =
                    times.hasStepBetween(file.beginPhysicalOffset(), file.endPhysicalOffset());
            long begin = hasStep ? Long.MIN_VALUE : beginTimestamp;
            long end = hasStep ? Long.MAX_VALUE : endTimestamp;
            boolean mayHave =
                    file.beginTimestamp() - MARGIN_MILLIS <= end
                            && file.endTimestamp() + MARGIN_MILLIS >= begin;
            if (mayHave && !search(file, new Wanted(hash, begin, end, visitor))) {
                return;
            }
        }
    }

    private record Wanted(int hash, long begin, long end, LongPredicate visitor) {}

    /** Returns whether to continue. Opens the file again, since an interrupt would close it. */
    private boolean search(IndexFile file, Wanted wanted) {
        try (StoreFile handle = disk.openToRead(file.path())) {
            IndexChains.Head head = file.chains().head(handle, wanted.hash());
            return scan(file, handle, head.linkedBelow(), wanted)
                    && walk(file, handle, head.newest(), wanted);
        } catch (DamagedIndex e) {
            log.error("index file is damaged, rebuilding it from the log file={}", file.path(), e);
            onDamage.accept(file);
        } catch (IOException e) {
            if (disk.exists(file.path())) { // else it has just expired
                throw new UncheckedIOException(e);
            }
        }
        return true;
    }

    /** Goes through the entries that are in no chain yet. */
    private boolean scan(IndexFile file, StoreFile handle, int from, Wanted wanted)
            throws IOException {
        int next = file.nextEntry();
        IndexEntries.Cursor cursor =
                file.entries().cursor(handle, Math.min(next - from, SCANNED_AT_ONCE));
        for (int entry = next - 1; entry >= from; entry--) {
            cursor.moveTo(entry);
            if (cursor.hash() < 0 || cursor.seconds() < 0) {
                throw new DamagedIndex(entry);
            }
            if (cursor.hash() == wanted.hash()
                    && !isTooOld(file, cursor, wanted)
                    && !offer(file, cursor, wanted)) {
                return false;
            }
        }
        return true;
    }

    private boolean walk(IndexFile file, StoreFile handle, int newest, Wanted wanted)
            throws IOException {
        IndexEntries.Cursor cursor = file.entries().cursor(handle, IndexEntries.SMALL_BLOCK);
        int entry = newest;
        while (entry != 0) {
            if (!file.isSameChain(wanted.hash(), cursor.moveTo(entry).hash())) {
                throw new DamagedIndex(entry);
            }
            if (isTooOld(file, cursor, wanted)) {
                return true;
            }
            if (!offer(file, cursor, wanted)) {
                return false;
            }
            int older = entry == 1 ? 0 : cursor.older();
            if (older < 0 || older >= entry) {
                throw new DamagedIndex(entry);
            }
            entry = older;
        }
        return true;
    }

    private static boolean isTooOld(IndexFile file, IndexEntries.Cursor entry, Wanted wanted) {
        return file.earliest(entry) + 999 + MARGIN_MILLIS < wanted.begin();
    }

    private boolean offer(IndexFile file, IndexEntries.Cursor entry, Wanted wanted) {
        boolean fits =
                entry.hash() == wanted.hash()
                        && file.earliest(entry) - MARGIN_MILLIS <= wanted.end();
        if (fits && !wanted.visitor().test(entry.physicalOffset())) {
            return false;
        }
        if (++looked >= MAX_ENTRIES) {
            log.warn("search stopped early, too many messages have this key entries={}", looked);
            return false;
        }
        return true;
    }

    /** Whether its limit has ended the search. */
    public boolean isCut() {
        return looked >= MAX_ENTRIES;
    }

    /** Store time of the newest indexed record; 0 if the index is empty. */
    public long lastTimestamp() {
        return newest().map(IndexFile::endTimestamp).orElse(0L);
    }

    /** Physical offset of the newest indexed record; 0 if the index is empty. */
    public long lastPhysicalOffset() {
        return newest().map(IndexFile::endPhysicalOffset).orElse(0L);
    }

    private Optional<IndexFile> newest() {
        for (int i = files.size() - 1; i >= 0; i--) {
            if (!files.get(i).isEmpty()) {
                return Optional.of(files.get(i));
            }
        }
        return Optional.empty();
    }
}
