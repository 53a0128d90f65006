package io.apogeemq.broker.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.concurrent.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Work that is pending while the whole process stands still. */
class StallTest {
    @Test
    void aPauseOfAnyLengthCountsAsOneStep() {
        var clock = new ManualClock();
        var stall = new Stall(clock);
        stall.lasts(true, 7);
        clock.advance(Duration.ofMinutes(2));
        assertEquals(Duration.ofMillis(1200), stall.lasts(true, 7));
        clock.advance(Duration.ofMillis(300));
        assertEquals(Duration.ofMillis(1500), stall.lasts(true, 7));
        assertEquals(Duration.ZERO, stall.lasts(true, 8));
    }
}
