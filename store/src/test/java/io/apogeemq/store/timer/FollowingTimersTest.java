package io.apogeemq.store.timer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.store.crash.DiskMeter.Work;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The timer files of a replica. Timer n is the record of 100 bytes at 100 n. */
class FollowingTimersTest {
    private static final TimerConfig CONFIG = new TimerConfig(128, 4096);

    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final StoreLayout layout = new StoreLayout(Path.of("/store"), Path.of("/store/log"));
    private final ManualClock clock = new ManualClock();
    private final long now = clock.millis() / 1000;
    private WheelFile wheelFile = new WheelFile(disk, layout);
    private final ClosedTimers closed =
            new ClosedTimers(disk, layout, clock, wheelFile, at -> at / 100);

    @Test
    void aFormerMasterKeepsATimerThatItsSuccessorHasNotTakenIn() throws IOException {
        try (TimerStore timers = asMaster(200)) {
            add(timers, 0, now + 1);
            add(timers, 1, now + 1);
            timers.finish(200);
        }
        var early = new Delivered(100, now + 5, 300);

        try (TimerStore timers = closed.openToFollow(CONFIG, early, 400)) {
            timers.follow(early);
            assertEquals(2, timers.size());
            assertEquals(0, timers.copiesFrom());

            timers.follow(new Delivered(200, now + 6, 400));
            assertEquals(0, timers.size());
            assertEquals(400, timers.copiesFrom());
        }
    }

    @Test
    void aLostWheelDoesNotBringDeliveredTimersBackToBeRead() throws IOException {
        followTwoTimers();
        disk.remove(layout.timerWheelFile());

        try (TimerStore timers = asMaster(300)) {
            assertEquals(1, timers.size());
            assertEquals(2, timers.queueOffset());
        }
    }

    /** The wheel has 37 MiB, and sends wait for a promotion. */
    @Test
    void aPromotionReadsOnlyThePagesThatHaveTimers() throws IOException {
        try (TimerStore timers = asMaster(TimerConfig.DEFAULT, 300)) {
            add(timers, 0, now + 60);
            timers.finish(300);
        }
        wheelFile = new WheelFile(disk, layout); // a restart
        try (TimerStore timers = asMaster(TimerConfig.DEFAULT, 300)) {
            add(timers, 1, now + 20 * 3600);
            add(timers, 2, now + 47 * 3600);
            timers.deliveredBefore(now + 120, 300);
            timers.finish(300);
        }

        disk.meter().start();
        try (TimerStore timers = asMaster(TimerConfig.DEFAULT, 300)) {
            assertEquals(2, timers.size());
            assertEquals(0, disk.meter().count(Work.BYTES_WRITTEN, it -> true), "it has rebuilt");
            long read = disk.meter().count(Work.BYTES_READ, "timerwheel");
            assertTrue(read <= 512 << 10, read + " bytes");
        }
    }

    /** A slave of an earlier release does that, and so does one of RocketMQ's master. */
    @Test
    void progressThatIsSavedOverAWheelReplacesIt() throws IOException {
        followTwoTimers();
        var later = new Delivered(200, now + 1, 400);
        closed.markDelivered(later, 400);

        try (TimerStore timers = closed.openToFollow(CONFIG, later, 400)) {
            assertEquals(0, timers.size());
            assertEquals(0, timers.queueOffset());
        }
    }

    @Test
    void aTruncationFallsBackOnThePreviousVersionOrDropsTheFiles() throws IOException {
        followTwoTimers();
        try (TimerStore timers = asMaster(300)) {
            timers.deliveredBefore(now + 20, 400);
            timers.finish(400);
        }

        new TimerFiles(disk, layout).truncate(300);
        try (TimerStore timers = asMaster(500)) {
            assertEquals(1, timers.size(), "its delivery was removed");
            assertEquals(2, timers.queueOffset());
        }

        new TimerFiles(disk, layout).truncate(100);
        assertFalse(disk.has(layout.timerWheelFile()) || disk.has(layout.timerCheckFile()));
    }

    @Test
    void progressAloneFlushesNeitherTheWheelNorItsLog() throws IOException {
        followTwoTimers();
        long logEnd = 1 << 20;
        var later = new Delivered(200, now + 5, logEnd);
        try (TimerStore timers = closed.openToFollow(CONFIG, later, logEnd)) {
            disk.meter().start();
            timers.follow(later);
            timers.finish(logEnd);
        }

        assertEquals(0, disk.meter().count(Work.FLUSHES, "timerwheel"));
        assertEquals(0, disk.meter().count(Work.FLUSHES, "timerlog"));
        try (TimerStore timers = asMaster(logEnd)) {
            assertEquals(1, timers.size());
            assertEquals(logEnd, timers.copiesFrom());
        }
    }

    /** The first one waits, and the second is delivered. */
    private void followTwoTimers() throws IOException {
        try (TimerStore timers = closed.openToFollow(CONFIG, new Delivered(200, now, 300), 300)) {
            add(timers, 0, now + 10);
            add(timers, 1, now - 1);
            timers.finish(300);
        }
    }

    private TimerStore asMaster(long logEnd) throws IOException {
        return asMaster(CONFIG, logEnd);
    }

    private TimerStore asMaster(TimerConfig config, long logEnd) throws IOException {
        return TimerStore.open(
                disk, layout, config, clock, wheelFile, logEnd, 0, 2, at -> at / 100);
    }

    private static void add(TimerStore timers, long number, long second) throws IOException {
        timers.add(number, second * 1000, false, false, false, number * 100, 100, 0);
    }
}
