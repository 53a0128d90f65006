package io.apogeemq.store.file;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.store.append.WriteGate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Preallocates the CommitLog in the background: zeroed blocks ahead of the write position, and the
 * next file with its first blocks before the current one is full.
 *
 * <p>Writing zeros locks the file against appends, and flushing them takes the disk from records. So
 * it works in steps with pauses, and stands aside while the log grows faster than that. Appenders
 * then allocate one chunk at a time, whose zeros are overwritten before they reach the disk. See
 * decision 21.
 *
 * <p>Threads: runs on the thread {@code preallocate}; appenders call {@link #require}, {@link
 * #prepareNext} and {@link #takeNext}. None of them holds the append lock during I/O.
 *
 * <p>Errors: on a full disk the background thread retries every second; an appender that needs
 * space at once gets the exception.
 */
public final class FilePreallocator implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(FilePreallocator.class);
    private static final int STEP_BYTES = 2 * MappedFile.CHUNK_BYTES;

    /** Light traffic writes single records, and Linux visits all blocks of a page for each write and flush. */
    private static final int LIGHT_CHUNK_BYTES = 64 * 1024;

    /** Larger, since each costs a commit of the file system's journal. */
    private static final int FORCED_STEP_BYTES = 2 << 20;

    /** Between two steps that are not flushed: 20 MiB a second at most. */
    static final long PAUSE_NANOS = 25_000_000;

    /** Flushed zeros get a fifth of the disk's time. */
    static final int PAUSE_PER_FORCED_STEP = 4;

    private static final long MIN_PAUSE_NANOS = 1_000_000;

    /** Also after a first step that stalled: the next file must not wait for long. */
    static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The state of the log, as the preallocator needs it. */
    public interface Progress {
        MappedFile currentFile();

        /** Whether the log may take space from the disk. */
        boolean mayGrow();

        /**
         * Runs a step that takes space from the disk, if that is allowed; returns whether it ran.
         */
        boolean grow(WriteGate.Growth step) throws IOException;

        long appendedOffset();

        /** Handles a failed flush of blocks or of the next file's name: what is on disk is unknown. */
        void onForceFailed(ForceFailed cause);
    }

    private final StoreFiles files;
    private final Path directory;
    private final int fileBytes;
    private final int windowBytes;
    private final BooleanSupplier forcesBlocks;
    private final Progress progress;
    private final Clock clock;
    private final Loop thread;
    private final ReentrantLock nextLock = new ReentrantLock();

    private volatile MappedFile next; // set under nextLock, taken by the holder of the append lock
    private volatile long takenOffset = -1; // written before next is cleared
    private volatile boolean failing;
    private volatile boolean isPausing; // written by: preallocate
    private long pausedAtOffset; // confined to the preallocate thread
    private long pauseEndNanos; // the same
    private long fastestStepNanos = Long.MAX_VALUE; // the same
    private volatile String trouble = ""; // written by: preallocate

    public FilePreallocator(
            StoreFiles files,
            Path directory,
            int fileBytes,
            int windowBytes,
            BooleanSupplier forcesBlocks,
            Progress progress,
            Clock clock,
            Loops loops) {
        this.files = files;
        this.directory = directory;
        this.fileBytes = fileBytes;
        this.windowBytes = Math.min(windowBytes, fileBytes);
        this.forcesBlocks = forcesBlocks;
        this.progress = progress;
        this.clock = clock;
        this.thread =
                loops.loop(
                        "preallocate",
                        this::turn,
                        e ->
                                log.error(
                                        "preallocation stopped, appends allocate blocks themselves",
                                        e));
    }

    public void start() {
        thread.start();
    }

    /** With fewer blocks than these ahead of the write position, appenders call {@link #wake}. */
    public int lowWaterBytes() {
        return windowBytes / 2;
    }

    /** Why preallocation fails now; empty if it works. */
    public String trouble() {
        return trouble;
    }

    /** Hot. Does not end a pause. */
    public void wake() {
        if (!isPausing) {
            thread.wake();
        }
    }

    /** Allocates on the calling thread, to the end of a chunk. */
    public void require(MappedFile file, int upTo) throws IOException {
        int restOfChunk = -upTo & (MappedFile.CHUNK_BYTES - 1);
        int ahead = progress.mayGrow() ? Math.min(restOfChunk, windowBytes / 16) : 0;
        grow(() -> file.allocate(Math.max(upTo, upTo + ahead), MappedFile.CHUNK_BYTES));
        wake();
    }

    /** Creates the next file unless it is ready. */
    public void prepareNext(long firstOffset) throws IOException {
        nextLock.lock();
        try {
            if (next == null && firstOffset > takenOffset) {
                Path path = directory.resolve(StoreLayout.segmentName(firstOffset));
                grow(() -> next = MappedFile.create(files, path, fileBytes));
            }
        } finally {
            nextLock.unlock();
        }
    }

    /** Hands over the prepared file that begins at an offset, if it is ready. */
    public Optional<MappedFile> takeNext(long firstOffset) {
        MappedFile ready = next;
        if (ready == null || ready.firstOffset() != firstOffset) {
            return Optional.empty();
        }
        takenOffset = firstOffset;
        next = null;
        thread.wake();
        return Optional.of(ready);
    }

    private long turn() {
        long pauseLeft = isPausing ? pauseEndNanos - clock.nanoTime() : 0;
        if (pauseLeft > 0) {
            return pauseLeft;
        }
        boolean isOutrun = isPausing && progress.appendedOffset() - pausedAtOffset > stepBytes();
        isPausing = false;
        if (!progress.mayGrow()) {
            return RETRY_NANOS;
        }
        try {
            long wait = isOutrun ? standAside() : step();
            if (failing) {
                failing = false;
                trouble = "";
                log.info("log blocks can be allocated again dir={}", directory);
            }
            return wait;
        } catch (ForceFailed e) {
            progress.onForceFailed(e);
            return Loop.UNTIL_WOKEN;
        } catch (IOException e) {
            trouble = "no blocks can be allocated for the log: " + e;
            if (!failing) {
                failing = true;
                log.warn(
                        "no new blocks for the log: messages are refused when the allocated ones are"
                                + " used up, free space on the disk dir={}",
                        directory,
                        e);
            }
            return RETRY_NANOS;
        }
    }

    private int stepBytes() {
        return forcesBlocks.getAsBoolean() ? FORCED_STEP_BYTES : STEP_BYTES;
    }

    private long standAside() throws IOException {
        prepareNext(progress.currentFile().endOffset());
        return pause();
    }

    /** One bounded piece of work: at most one step. Returns how long to wait. */
    private long step() throws IOException {
        MappedFile current = progress.currentFile();
        int position = (int) (progress.appendedOffset() - current.firstOffset());
        if (position < 0 || position > fileBytes) {
            return 0; // an appender is rolling over: retry
        }
        int target = (int) Math.min(fileBytes, wholeChunks((long) position + windowBytes));
        MappedFile ahead = next;
        boolean isNextUrgent = ahead == null && target == fileBytes;
        if (current.allocatedEnd() < target && !isNextUrgent) {
            return prepare(current, target);
        }
        if (ahead == null) {
            prepareNext(current.endOffset());
            return 0;
        }
        int aheadTarget = (int) wholeChunks((long) position + windowBytes - fileBytes);
        if (ahead.firstOffset() == current.endOffset() && ahead.allocatedEnd() < aheadTarget) {
            return prepare(ahead, aheadTarget);
        }
        return Loop.UNTIL_WOKEN;
    }

    /** Rounds down to the end of a chunk, unless the window is too small for that. */
    private long wholeChunks(long position) {
        return lowWaterBytes() > MappedFile.CHUNK_BYTES
                ? position & -MappedFile.CHUNK_BYTES
                : position;
    }

    /** Returns how long to wait. */
    private long prepare(MappedFile file, int target) throws IOException {
        long startNanos = clock.nanoTime();
        int upTo = (int) Math.min(target, (long) file.allocatedEnd() + stepBytes());
        grow(() -> file.allocate(upTo, LIGHT_CHUNK_BYTES));
        if (forcesBlocks.getAsBoolean()) {
            forceBlocks(file);
        }
        if (upTo == target) {
            return 0;
        }
        // The fastest, since one stall of the disk should not keep the thread aside for good.
        fastestStepNanos = Math.min(fastestStepNanos, clock.nanoTime() - startNanos);
        return pause();
    }

    /**
     * This may write records, too. Linux reports a lost write once for each descriptor, so it takes
     * its own: the flush thread has to see the error before it acknowledges them.
     */
    private void forceBlocks(MappedFile file) throws IOException {
        try (StoreFile own = files.open(file.path())) {
            try {
                own.force();
            } catch (IOException e) {
                throw new ForceFailed("log file '" + file.path() + "' could not be flushed", e);
            }
        }
    }

    private long pause() {
        long nanos =
                forcesBlocks.getAsBoolean()
                        ? Math.max(MIN_PAUSE_NANOS, PAUSE_PER_FORCED_STEP * fastestStepNanos)
                        : PAUSE_NANOS;
        nanos = Math.min(nanos, MAX_PAUSE_NANOS);
        pausedAtOffset = progress.appendedOffset();
        pauseEndNanos = clock.nanoTime() + nanos;
        isPausing = true;
        return nanos;
    }

    private void grow(WriteGate.Growth step) throws IOException {
        if (!progress.grow(step)) {
            throw new IOException("the remaining space is reserved for small files");
        }
    }

    /** Stops the thread and deletes the unused next file. */
    @Override
    public void close() {
        thread.close();
        MappedFile unused = next;
        next = null;
        if (unused != null) {
            unused.release();
            try {
                files.deleteDurably(unused.path());
            } catch (IOException e) {
                log.warn(
                        "unused log file can't be deleted, the next start does it file={}",
                        unused.path(),
                        e);
            }
        }
    }
}
