package io.apogeemq.store.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.store.append.WriteGate;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FilePreallocatorTest implements FilePreallocator.Progress {
    private static final int FILE_BYTES = 32 << 20;
    private static final int WINDOW_BYTES = 16 << 20;

    @TempDir private Path folder;
    private MappedFile file;
    private Loop.Turn turn;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void hurriesToTheLowWaterMarkAndFillsTheRestWithPauses(boolean forces) throws Exception {
        StoreFiles files = StoreFiles.onDisk();
        file = MappedFile.create(files, folder.resolve(StoreLayout.segmentName(0)), FILE_BYTES);
        Loops byHand =
                (name, work, onFailure) -> {
                    turn = work;
                    return Loops.threads().loop(name, work, onFailure); // never started
                };
        try (var preallocator =
                new FilePreallocator(
                        files, folder, FILE_BYTES, WINDOW_BYTES, forces, this, byHand)) {
            while (file.allocatedEnd() < WINDOW_BYTES) {
                int before = file.allocatedEnd();
                long pause = turn.take();

                int end = file.allocatedEnd();
                assertTrue(end > before && end - before <= 2 << 20, before + " to " + end);
                assertEquals(end > preallocator.lowWaterBytes() && end < WINDOW_BYTES, pause > 0);
            }
            turn.take(); // creates the next file
            assertEquals(Loop.UNTIL_WOKEN, turn.take());
        } finally {
            file.release();
        }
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
        return true;
    }

    @Override
    public long appendedOffset() {
        return 0;
    }

    @Override
    public void onForceFailed(ForceFailed cause) {
        throw new AssertionError(cause);
    }
}
