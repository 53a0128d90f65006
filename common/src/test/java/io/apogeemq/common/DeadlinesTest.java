package io.apogeemq.common;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static io.apogeemq.common.Deadlines.assertFasterThan;
import static io.apogeemq.common.Deadlines.awaitServers;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Test;
import org.opentest4j.AssertionFailedError;

@Live
class DeadlinesTest {
    private static final Duration SHORT = Duration.ofMillis(20);

    @Test
    void aWaitForServersTimesOutWithAMissedDeadline() {
        var wait = awaitServers().alias("a leader").atMost(SHORT).ignoreExceptions();

        var missed = assertThrows(MissedDeadline.class, () -> wait.until(() -> false));

        assertTrue(missed.getMessage().contains("a leader"), missed::getMessage);
    }

    @Test
    void aPlainWaitKeepsItsOwnTimeout() {
        awaitServers().until(() -> true);

        assertThrows(
                ConditionTimeoutException.class, () -> await().atMost(SHORT).until(() -> false));
    }

    @Test
    void aFailedAssertionIsNoMissedDeadline() {
        assertThrows(AssertionFailedError.class, () -> awaitServers().until(() -> fail("lost")));
        assertThrows(
                AssertionFailedError.class,
                () -> assertFasterThan(Duration.ZERO, () -> fail("lost")));
    }

    @Test
    void onlyWorkThatReachesItsLimitMissesTheDeadline() {
        assertEquals("done", assertFasterThan(PATIENCE, () -> "done"));
        assertThrows(MissedDeadline.class, () -> assertFasterThan(Duration.ZERO, () -> "done"));
    }
}
