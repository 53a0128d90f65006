package io.apogeemq.store.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.store.append.WriteGate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FilePreallocatorTest implements FilePreallocator.Progress {
    private static final int FILE_BYTES = 32 << 20;
    private static final int WINDOW_BYTES = 8 << 20;
    private static final Duration STEP_TIME = Duration.ofMillis(100);

    private final ManualClock clock = new ManualClock();
    @TempDir private Path folder;
    private MappedFile file;
    private FilePreallocator preallocator;
    private Loop.Turn turn;
    private long appendedOffset;
    private Duration stepTime = STEP_TIME;

    @AfterEach
    void close() {
        preallocator.close();
        file.release();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fillsTheWindowInStepsWithPauses(boolean forces) throws Exception {
        open(forces);
        long pause =
                forces
                        ? FilePreallocator.PAUSE_PER_FORCED_STEP * STEP_TIME.toNanos()
                        : FilePreallocator.PAUSE_NANOS;

        while (file.allocatedEnd() < WINDOW_BYTES) {
            int before = file.allocatedEnd();
            long wait = takeTurn();

            int end = file.allocatedEnd();
            assertTrue(end > before && end - before <= 2 << 20, before + " to " + end);
            assertEquals(end < WINDOW_BYTES ? pause : 0, wait);
        }
        takeTurn(); // creates the next file
        assertEquals(Loop.UNTIL_WOKEN, takeTurn());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leavesTheBlocksToAppendersWhileTheLogOutrunsIt(boolean forces) throws Exception {
        open(forces);
        takeTurn();

        for (int round = 0; round < 2; round++) {
            int chunksEnd = (int) appendedOffset + (3 << 20);
            appendedOffset = chunksEnd - 100L;
            preallocator.require(file, (int) appendedOffset);
            takeTurn();

            appendedOffset = chunksEnd;
            assertEquals(chunksEnd, file.allocatedEnd());
        }
        assertTrue(Files.exists(folder.resolve(StoreLayout.segmentName(FILE_BYTES))));

        takeTurn();
        assertTrue(file.allocatedEnd() > appendedOffset, "it works again when the log is slower");
    }

    @Test
    void returnsSoonAfterAFirstStepThatStalled() throws Exception {
        open(true);
        stepTime = Duration.ofSeconds(30);

        assertEquals(FilePreallocator.MAX_PAUSE_NANOS, takeTurn());
    }

    /** Takes a turn, and lets the pause pass that follows it. */
    private long takeTurn() throws Exception {
        long wait = turn.take();
        if (wait > 0 && wait != Loop.UNTIL_WOKEN) {
            assertEquals(wait, turn.take(), "a wake-up does not end the pause");
            clock.advance(Duration.ofNanos(wait));
        }
        return wait;
    }

    private void open(boolean forces) throws IOException {
        StoreFiles files = StoreFiles.onDisk();
        file = MappedFile.create(files, folder.resolve(StoreLayout.segmentName(0)), FILE_BYTES);
        Loops byHand =
                (name, work, onFailure) -> {
                    turn = work;
                    return Loops.threads().loop(name, work, onFailure); // never started
                };
        preallocator =
                new FilePreallocator(
                        files, folder, FILE_BYTES, WINDOW_BYTES, () -> forces, this, clock, byHand);
    }

    @Override
    public MappedFile currentFile() {
        return file;
    }

    @Override
    public boolean mayGrow() {
        return true;
    }

    @Override
    public boolean grow(WriteGate.Growth step) throws IOException {
        step.run();
        clock.advance(stepTime);
        return true;
    }

    @Override
    public long appendedOffset() {
        return appendedOffset;
    }

    @Override
    public void onForceFailed(ForceFailed cause) {
        throw new AssertionError(cause);
    }
}
