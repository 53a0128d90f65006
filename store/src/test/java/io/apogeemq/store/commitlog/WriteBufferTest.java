package io.apogeemq.store.commitlog;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class WriteBufferTest {
    private static final int LARGE = 2 << 20;
    private static final int SMALL = 300;

    private final WriteBuffer buffer = new WriteBuffer();

    @Test
    void keepsItsMemoryWhileLargeRecordsComeAmongSmallOnes() {
        ByteBuffer first = write(LARGE);

        for (int i = 0; i < 3; i++) {
            writeSmall(WriteBuffer.IDLE_WRITES - 1);

            assertSame(first, write(LARGE));
        }
    }

    @Test
    void shrinksWhenLargeRecordsHaveStopped() {
        write(LARGE);

        writeSmall(WriteBuffer.IDLE_WRITES);

        assertTrue(buffer.bytes().capacity() < LARGE);
    }

    @Test
    void growsInStepsWhileRecordsGrowSlowly() {
        assertSame(write(LARGE + 1), write(LARGE + 100_000));
    }

    private void writeSmall(int times) {
        for (int i = 0; i < times; i++) {
            write(SMALL);
        }
    }

    private ByteBuffer write(int recordBytes) {
        assertTrue(buffer.hasRoom(recordBytes));
        ByteBuffer used = buffer.bytes();
        buffer.added(recordBytes);
        buffer.restart(buffer.end());
        return used;
    }
}
