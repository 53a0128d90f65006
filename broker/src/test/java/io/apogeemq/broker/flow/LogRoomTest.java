package io.apogeemq.broker.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.store.flush.FlushBacklog;
import java.time.Duration;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class LogRoomTest {
    private static final long MIB = 1 << 20;
    private static final long START = 5L << 31;

    private final ManualClock clock = new ManualClock();
    private final OffsetWatermark confirmed = new OffsetWatermark("confirmed", START);
    private final Log log = new Log();
    // Nobody waits in these tests, so the scheduler never starts its thread.
    private final LogRoom room =
            new LogRoom(
                    log,
                    confirmed,
                    () -> true,
                    64 * MIB,
                    () -> this.brokers,
                    Executors.newScheduledThreadPool(0),
                    clock);

    private int brokers = 1;

    @Test
    void theBrokersOfANodeDivideTheLimitAsTheyComeAndGo() {
        writeConfirmed(30 * MIB);
        assertTrue(room.hasRoom());

        brokers = 3;
        assertFalse(room.hasRoom());
        assertFalse(room.hasReserve());

        brokers = 2;
        assertTrue(room.hasRoom());
    }

    @Test
    void aReserveLiesBeyondTheWindow() {
        long window = room.windowBytes();
        log.written += window - 1;
        assertTrue(room.hasRoom());

        log.written++;
        assertFalse(room.hasRoom());
        assertTrue(room.hasReserve());
        assertEquals("flushing or the slaves are too slow", room.shortage());

        log.written += window / 2;
        assertFalse(room.hasReserve());
    }

    @Test
    void theFlushIsHurriedFromHalfTheLimitAndAReserveLiesBeyondIt() {
        writeConfirmed(31 * MIB);
        assertTrue(room.hasRoom());
        assertFalse(log.isHurried);

        writeConfirmed(MIB);
        assertTrue(room.hasRoom());
        assertTrue(log.isHurried);

        writeConfirmed(32 * MIB);
        assertFalse(room.hasRoom());
        assertTrue(room.hasReserve());

        writeConfirmed(16 * MIB);
        assertFalse(room.hasReserve());
    }

    @Test
    void theRoomOfOneFlushIsHandedOutUntilTheNextIsDue() {
        writeConfirmed(64 * MIB);
        clock.advance(Duration.ofMillis(200));
        log.forced += 4 * MIB;
        assertFalse(room.hasRoom());
        assertEquals("the disk is too slow", room.shortage());

        for (int quarter = 0; quarter < 4; quarter++) {
            clock.advance(Duration.ofMillis(50));
            writeConfirmed(MIB - 1);
            assertTrue(room.hasRoom());
            writeConfirmed(1);
            assertFalse(room.hasRoom());
        }
    }

    @Test
    void mostOfALargeFlushIsRoomAtOnce() {
        writeConfirmed(64 * MIB);
        clock.advance(Duration.ofHours(1));
        log.forced += 32 * MIB;

        writeConfirmed(32 * MIB - FlushSteps.MAX_SLOPE_BYTES - 1);
        assertTrue(room.hasRoom());
        writeConfirmed(FlushSteps.MAX_SLOPE_BYTES);
        assertFalse(room.hasRoom());
        clock.advance(Duration.ofNanos(FlushSteps.MAX_SLOPE_NANOS));
        assertTrue(room.hasRoom());
    }

    private void writeConfirmed(long bytes) {
        log.written += bytes;
        confirmed.advance(log.written);
    }

    private static final class Log implements FlushBacklog {
        long written = START;
        long forced = START;
        boolean isHurried;

        @Override
        public long writtenOffset() {
            return written;
        }

        @Override
        public long forcedOffset() {
            return forced;
        }

        @Override
        public void hurry() {
            isHurried = true;
        }
    }
}
