package io.apogeemq.store.timer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimerLogTest {
    private final TimerUnit unit = new TimerUnit();

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(longs = {(1L << 31) - 1, 1L << 31, 2_202_009_600L, (1L << 32) - 100, 1L << 32})
    void readsUnitsThatAreGigabytesApart(long far) throws IOException {
        write(0, 111);
        write(far, 222);

        try (TimerLog log = newLog()) {
            log.open();
            for (int i = 0; i < 2; i++) {
                assertTrue(log.read(far, unit));
                assertEquals(222, unit.physicalOffset());
                assertTrue(log.read(0, unit));
                assertEquals(111, unit.physicalOffset());
            }
        }
    }

    /** RocketMQ's broker takes a larger value for the end of the log. */
    @Test
    void keepsTheFlagsThatRocketMqReadsWithinFourBits() throws IOException {
        try (TimerLog log = newLog()) {
            unit.set(TimerUnit.MESSAGE | TimerUnit.CARRIED, 1000, 2000, 0, 100, 7);
            log.append(unit, TimerLog.NONE);
            log.write();

            TimerUnit read = new TimerUnit();
            assertTrue(log.read(0, read));
            assertEquals(TimerUnit.CARRIED, read.flags() & TimerUnit.CARRIED);
        }
        byte[] file = Files.readAllBytes(directory.resolve(StoreLayout.segmentName(0)));
        assertEquals(TimerUnit.MESSAGE | TimerUnit.HAS_CHECKSUM, ByteBuffer.wrap(file).getInt(12));
    }

    private void write(long position, long physicalOffset) throws IOException {
        try (TimerLog log = newLog()) {
            log.endAt(position);
            unit.set(TimerUnit.MESSAGE, 1000, 2000, physicalOffset, 100, 7);
            assertEquals(position, log.append(unit, TimerLog.NONE));
            log.write();
        }
    }

    private TimerLog newLog() {
        return new TimerLog(StoreFiles.onDisk(), directory, 4096);
    }
}
