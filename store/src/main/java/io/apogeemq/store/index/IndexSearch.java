package io.apogeemq.store.index;

import io.apogeemq.store.commitlog.KeyHash;
import io.apogeemq.store.time.Timeline;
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

    private final List<IndexFile> files;
    private final Consumer<IndexFile> onDamage;
    private int looked;

    IndexSearch(List<IndexFile> files, Consumer<IndexFile> onDamage) {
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
            if (!file.isSearchable() || file.isEmpty() || !file.tryLease()) {
                continue;
            }
            try {
                // The times of a file with a step are out of order, or clamped to its first.
                boolean hasStep =
                        times.hasStepBetween(file.physicalOffset(1), file.endPhysicalOffset());
                long begin = hasStep ? Long.MIN_VALUE : beginTimestamp;
                long end = hasStep ? Long.MAX_VALUE : endTimestamp;
                boolean mayHave =
                        file.beginTimestamp() - MARGIN_MILLIS <= end
                                && file.endTimestamp() + MARGIN_MILLIS >= begin;
                if (mayHave && !walk(file, hash, begin, end, visitor)) {
                    return;
                }
            } finally {
                file.release();
            }
        }
    }

    private boolean walk(IndexFile file, int hash, long begin, long end, LongPredicate visitor) {
        int entry = file.newest(hash);
        while (entry != 0) {
            int found = file.hash(entry);
            if (!file.isSameChain(hash, found)) {
                return damaged(file, entry);
            }
            if (file.latest(entry) + MARGIN_MILLIS < begin) {
                return true;
            }
            boolean isInTime = file.earliest(entry) - MARGIN_MILLIS <= end;
            if (found == hash && isInTime && !visitor.test(file.physicalOffset(entry))) {
                return false;
            }
            if (++looked >= MAX_ENTRIES) {
                log.warn(
                        "search stopped early, too many messages have this key entries={}", looked);
                return false;
            }
            int older = file.older(entry);
            if (older < 0 || older >= entry) {
                return damaged(file, entry);
            }
            entry = older;
        }
        return true;
    }

    private boolean damaged(IndexFile file, int entry) {
        log.error(
                "index file is damaged, rebuilding it from the log file={} entry={}",
                file.path(),
                entry);
        onDamage.accept(file);
        return true;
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
