package io.apogeemq.broker.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.concurrent.OffsetWatermark;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Producers that never stop, with a disk that makes one flush after another, or with a slave. */
class ConfirmWindowTest {
    private static final long MIB = 1 << 20;
    private static final long START = 5L << 31;

    private final ManualClock clock = new ManualClock();
    private final OffsetWatermark confirmed = new OffsetWatermark("confirmed", START);
    private final ConfirmWindow window = new ConfirmWindow(confirmed, () -> 256 * MIB, clock);
    private long written = START;
    private long sendBytes = 1024;

    @ParameterizedTest
    @CsvSource({"20, 5, 100", "200, 1, 50", "100, 20, 340", "100, 100, 400"})
    void keepsTheDiskBusyWithAShortBacklog(int mibPerSecond, int seekMillis, int backlogMillis) {
        overload(mibPerSecond, seekMillis, 5);

        double busyShare = overload(mibPerSecond, seekMillis, 30);

        assertTrue(busyShare > Math.min(0.8, 0.9 - seekMillis / 200.0), "busy: " + busyShare);
        long most = mibPerSecond * MIB * backlogMillis / 1000;
        assertTrue(window.bytes() <= most, window.bytes() + " above " + most);
    }

    @Test
    void widensWhenTheDiskGetsSlowerDuringTheOverload() {
        overload(100, 1, 5);
        overload(100, 20, 15);

        assertTrue(overload(100, 20, 30) > 0.8);
    }

    @Test
    void staysWithinWhatIsConfirmedInTimeButNeverCloses() {
        overload(1, 5, 60);

        assertEquals(ConfirmWindow.MIN_BYTES, window.bytes());
        assertEquals(ConfirmWindow.MIN_BYTES, window.timelyBytes());
    }

    @Test
    void sendsLargerThanTheWindowKeepTheDiskBusy() {
        sendBytes = 4 * MIB;

        assertTrue(overload(20, 5, 30) > 0.9);
    }

    @ParameterizedTest
    @CsvSource({"100, 1", "100, 50", "100, 55", "100, 100"})
    void keepsTheLinkToASlaveBusy(int mibPerSecond, int roundTripMillis) {
        double busyShare = replicate(mibPerSecond, roundTripMillis, 60);

        assertTrue(busyShare > 0.9, "busy: " + busyShare);
    }

    /** Unlike a disk, a link sends on while it waits. Returns the share of it that was used. */
    private double replicate(int mibPerSecond, int roundTripMillis, int seconds) {
        long bytesPerMilli = mibPerSecond * MIB / 1000;
        long[] underWay = new long[roundTripMillis];
        Arrays.fill(underWay, START);
        long sent = START;
        for (int milli = 0; milli < seconds * 1000; milli++) {
            while (milli % 2 == 0 && window.hasRoom(written)) { // as often as LogRoom polls
                written += 16 * sendBytes;
            }
            sent = Math.min(written, sent + bytesPerMilli);
            underWay[milli % roundTripMillis] = sent;
            clock.advanceMillis(1);
            confirmed.advance(underWay[(milli + 1) % roundTripMillis]);
        }
        return (double) (sent - START) / (bytesPerMilli * seconds * 1000);
    }

    /** Returns the share of the disk's bandwidth that was used. */
    private double overload(int mibPerSecond, int seekMillis, int seconds) {
        double nanosPerByte = 1e9 / (mibPerSecond * MIB);
        long from = confirmed.value();
        long start = clock.nanoTime();
        while (clock.nanoTime() - start < Duration.ofSeconds(seconds).toNanos()) {
            if (written == confirmed.value() && window.hasRoom(written)) {
                written += sendBytes; // wakes the flush
            }
            long flushing = written;
            while (window.hasRoom(written)) {
                written += sendBytes;
            }
            long transferNanos = (long) ((flushing - confirmed.value()) * nanosPerByte);
            clock.advance(Duration.ofMillis(seekMillis).plusNanos(transferNanos));
            confirmed.advance(flushing);
        }
        return (confirmed.value() - from) * nanosPerByte / (clock.nanoTime() - start);
    }
}
