package io.apogeemq.namesrv.controller.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaderDiskTest {
    private final ManualClock clock = new ManualClock(0);
    private long flushedByOthers = 4;
    private final LeaderDisk stall = new LeaderDisk(clock, index -> index <= flushedByOthers);

    @Test
    void aLeaderIsStalledTwoSecondsAfterTheOthersHaveFlushed() {
        assertFalse(isStalledAfter(0));
        flushedByOthers = 5;

        assertFalse(isStalledAfter(10));
        assertFalse(isStalledAfter(1_900));
        assertTrue(isStalledAfter(200));
        assertFalse(stall.isStalled(1, 5, 6));
    }

    @Test
    void slowFollowersGiveItMoreTime() {
        assertFalse(isStalledAfter(0));
        assertFalse(isStalledAfter(60_000));
        flushedByOthers = 5;

        assertFalse(isStalledAfter(0));
        assertFalse(isStalledAfter(11_000));
        assertTrue(isStalledAfter(2_000));
        assertFalse(stall.isStalled(2, 4, 5));
    }

    private boolean isStalledAfter(long millis) {
        clock.advance(Duration.ofMillis(millis));
        return stall.isStalled(1, 4, 5);
    }
}
