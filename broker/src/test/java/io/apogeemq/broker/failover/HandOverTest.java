package io.apogeemq.broker.failover;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import org.junit.jupiter.api.Test;

class HandOverTest {
    private final ManualClock clock = new ManualClock();
    private final HandOver handOver = new HandOver(clock);

    @Test
    void aMasterThatHasJustStartedWaitsAWhileForSlaves() {
        handOver.onElected(true);
        handOver.onAnswer(false, false);
        assertTrue(handOver.isExpected());

        clock.advance(HandOver.PATIENCE);
        handOver.onAnswer(false, false);
        assertFalse(handOver.isExpected());
    }

    @Test
    void theControllersAnswerCountsUntilItIsTooOld() {
        handOver.onElected(true);
        handOver.onAnswer(false, true);
        assertFalse(handOver.isExpected());

        handOver.onAnswer(true, true);
        assertTrue(handOver.isExpected());

        clock.advance(HandOver.PATIENCE);
        assertFalse(handOver.isExpected());
    }
}
