package io.apogeemq.store.index;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.commitlog.RecordKeys;
import io.apogeemq.store.dispatch.CatchUpTarget;
import io.apogeemq.store.dispatch.DispatchRecord;
import io.apogeemq.store.dispatch.LastStop;
import io.apogeemq.store.dispatch.LogReplay;
import io.apogeemq.store.dispatch.RecordRun;
import io.apogeemq.store.file.ForceFailed;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds messages by key: each record has an entry for its unique key, then one for each of its
 * keys.
 *
 * <p>On an error (full or failing disk, damaged file) the index falls behind: it skips records,
 * retries after a while, and then catches up. An invalid file is deleted with all newer ones and
 * rebuilt from the log. None of this blocks the dispatch.
 *
 * <p>Threads: written by the opening thread, then by the dispatch thread; flushed by the checkpoint
 * thread; searched by any thread; old files are deleted by the retention thread.
 */
public final class MessageIndex implements CatchUpTarget {

    private static final Logger log = LoggerFactory.getLogger(MessageIndex.class);
    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final StoreFiles files;
    private final Path directory;
    private final IndexSize size;
    private final LongUnaryOperator storeTimes;
    private final LogReplay replay;
    private final Clock clock;
    private final Runnable onDamage;
    private final IndexDirectory indexFiles;
    private final LongAdder failures = new LongAdder();
    private final AtomicLong completeBelow = new AtomicLong(); // written by: dispatch

    private IndexFile current; // confined to the dispatch thread; null before the first record
    private volatile boolean behind = true; // written by: dispatch
    private volatile Optional<String> trouble = Optional.empty(); // the same
    private volatile IndexFile distrusted; // set by whoever notices, cleared by dispatch
    private volatile Runnable waker = () -> {}; // set once, by the dispatch thread's owner
    private long retryAt; // confined to the dispatch thread
    private long retryNanos; // the same
    private PartOfRecord partOfRecord = PartOfRecord.NONE; // the same

    /**
     * @param storeTimes store time of the record at a physical offset, negative if unknown
     * @param replay to check for missing files while loading
     * @param onDamage runs when a file was lost or damaged, and is rebuilt
     */
    public MessageIndex(
            StoreFiles files,
            Path directory,
            IndexConfig config,
            Clock clock,
            LongUnaryOperator storeTimes,
            LogReplay replay,
            Runnable onDamage) {
        this.onDamage = onDamage;
        this.files = files;
        this.directory = directory;
        this.size = config.size();
        this.clock = clock;
        this.storeTimes = storeTimes;
        this.replay = replay;
        this.indexFiles = new IndexDirectory(files, directory, size, clock);
    }

    @Override
    public String name() {
        return "index";
    }

    // ---- opening

    @Override
    public long load(LastStop stop) throws IOException {
        IndexLoader.Loaded loaded =
                new IndexLoader(files, directory, size, stop, storeTimes, replay).load();
        if (loaded.wasDamaged()) {
            onDamage.run();
        }
        indexFiles.set(loaded.files());
        current = newest().orElse(null);
        completeBelow.set(Math.max(stop.logMinOffset(), loaded.completeBelow()));
        partOfRecord = PartOfRecord.atEndOf(indexFiles.all(), completeBelow.get());
        return completeBelow.get();
    }

    @Override
    public void truncate(long logEnd) throws IOException {
        if (completeBelow.get() <= logEnd) {
            return;
        }
        List<IndexFile> all = indexFiles.all();
        for (IndexFile file : all) {
            if (file.isEmpty() ? all.size() > 1 : file.beginPhysicalOffset() >= logEnd) {
                indexFiles.dropFrom(file);
                break;
            }
        }
        current = newest().orElse(null);
        if (current != null) {
            current.truncate(logEnd);
        }
        completeBelow.set(logEnd);
        partOfRecord = PartOfRecord.NONE;
        behind = true;
    }

    private Optional<IndexFile> newest() {
        List<IndexFile> all = indexFiles.all();
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(all.size() - 1));
    }

    // ---- taking records

    @Override
    public long completeBelow() {
        return completeBelow.getAcquire();
    }

    /** Hot: no allocation, no lock. */
    @Override
    public Accepted accept(DispatchRecord record) {
        if (!behind) {
            acceptLate(record);
        }
        return Accepted.NOTHING_TO_DO; // no consumer waits for it
    }

    @Override
    public int acceptRun(RecordRun run, int count) {
        for (int i = 0; i < count; i++) {
            accept(run.record(i));
        }
        return count;
    }

    @Override
    public boolean acceptLate(DispatchRecord record) {
        if (record.physicalOffset() < completeBelow.getPlain()) {
            return true;
        }
        try {
            add(record);
            completeBelow.setRelease(record.physicalOffset() + record.recordBytes());
            return true;
        } catch (IOException e) {
            fallBehind(e.toString(), e);
        }
        return false;
    }

    private void add(DispatchRecord record) throws IOException {
        if (current == null) {
            current = indexFiles.add(); // records the progress even without keys
        }
        if (record.isRolledBack()) {
            return;
        }
        RecordKeys keys = record.keys();
        for (int i = 0; i < keys.count(); i++) {
            put(keys.hash(i), record.physicalOffset(), record.storeTimestamp());
        }
    }

    private void put(int hash, long physicalOffset, long storeTimestamp) throws IOException {
        if (partOfRecord.physicalOffset() == physicalOffset && partOfRecord.remove(hash)) {
            return;
        }
        if (current.isFull()) {
            current = indexFiles.add();
        }
        current.put(hash, physicalOffset, storeTimestamp);
    }

    // ---- being behind

    private void fallBehind(String why, Throwable cause) {
        failures.increment();
        behind = true;
        if (trouble.isEmpty()) {
            retryNanos = FIRST_RETRY_NANOS;
            log.warn(
                    "index can't be written, new messages are not found by key; will retry"
                            + " logOffset={}",
                    completeBelow.getPlain(),
                    cause);
        } else {
            retryNanos = Math.min(2 * retryNanos, LONGEST_RETRY_NANOS);
        }
        trouble = Optional.of(why);
        retryAt = clock.nanoTime() + retryNanos;
    }

    /** Marks a file as damaged: the dispatch thread deletes it and all newer ones. */
    void distrust(IndexFile file) {
        distrusted = file;
        waker.run();
    }

    /** Reads the log again from an offset on, in the background: a record there was repaired. */
    public void rebuildFrom(long physicalOffset) {
        List<IndexFile> all = indexFiles.all();
        all.stream()
                .filter(file -> file == distrusted || file.endPhysicalOffset() >= physicalOffset)
                .findFirst()
                .or(this::newest)
                .ifPresent(this::distrust);
    }

    @Override
    public void wakeWith(Runnable wake) {
        waker = wake;
    }

    @Override
    public boolean isLagging() {
        return behind || distrusted != null;
    }

    @Override
    public long prepare() {
        if (trouble.isPresent()) {
            long wait = retryAt - clock.nanoTime();
            if (wait > 0) {
                return wait;
            }
        }
        try {
            if (distrusted != null) {
                drop(distrusted);
            }
            partOfRecord = PartOfRecord.atEndOf(indexFiles.all(), completeBelow.getPlain());
        } catch (IOException e) {
            if (e instanceof DamagedIndex) {
                distrust(current);
            }
            fallBehind(e.toString(), e);
            return retryNanos;
        }
        return READY;
    }

    private void drop(IndexFile file) throws IOException {
        onDamage.run();
        behind = true;
        indexFiles.dropFrom(file);
        current = newest().orElse(null);
        long end = current == null ? 0 : Math.max(0, current.endPhysicalOffset());
        completeBelow.set(Math.min(completeBelow.getPlain(), end));
        distrusted = null; // last, or a checkpoint could save the old progress
    }

    @Override
    public void reached(long physicalOffset) {
        completeBelow.setRelease(Math.max(completeBelow.getPlain(), physicalOffset));
    }

    @Override
    public void follow() {
        if (trouble.isPresent()) {
            log.info("index can be written again logOffset={}", completeBelow.getPlain());
            trouble = Optional.empty();
        }
        behind = false; // last, so that stats never show trouble without a lag
    }

    // ---- durability

    @Override
    public long forceProgress(long dispatchedBelow) throws IOException {
        return force(false);
    }

    @Override
    public long finish(long dispatchedBelow) throws IOException {
        return force(true);
    }

    private long force(boolean whole) throws IOException {
        List<IndexFile> all;
        long below;
        do { // until these files have the entries of all records below
            all = indexFiles.all();
            IndexFile damaged = distrusted;
            if (damaged != null) {
                throw new IOException("index file '" + damaged.path() + "' is damaged");
            }
            below = completeBelow.getAcquire();
        } while (!all.equals(indexFiles.all()));
        for (int i = 0; i < all.size(); i++) {
            IndexFile file = all.get(i);
            if (file.tryLease()) {
                try {
                    long following = i + 1 < all.size() ? all.get(i + 1).beginPhysicalOffset() : -1;
                    file.force(files, following < 0 ? below : following, whole);
                } catch (ForceFailed | DamagedIndex e) {
                    // The content on disk is unknown: rebuild the file.
                    distrust(file);
                    failures.increment();
                    throw e;
                } finally {
                    file.release();
                }
            }
        }
        return below;
    }

    /** Deletes the files whose messages are all gone, but never the newest. */
    @Override
    public int deleteBelow(long logMinOffset) throws IOException {
        return indexFiles.deleteBelow(logMinOffset);
    }

    @Override
    public void close() {
        indexFiles.close();
    }

    // ---- reading

    /** Starts a search of the current index. */
    public IndexSearch search() {
        return new IndexSearch(files, indexFiles.all(), this::distrust);
    }

    /** @param visibleBelow end of the visible log */
    public IndexStats stats(long visibleBelow) {
        long below = completeBelow();
        return new IndexStats(
                true,
                below,
                isLagging() ? Math.max(1, visibleBelow - below) : 0,
                indexFiles.all().size(),
                failures.sum(),
                trouble);
    }
}
