package io.apogeemq.e2e;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.pollinterval.FixedPollInterval;
import org.awaitility.pollinterval.IterativePollInterval;
import org.awaitility.pollinterval.PollInterval;

/** Waiting for something that has to happen; generous, because test machines may be busy. */
public final class Deadline {
    public static final Duration LONG = Duration.ofSeconds(90);
    private static final Duration FIRST_POLL = Duration.ofMillis(10);
    private static final Duration LONGEST_POLL = Duration.ofMillis(250);

    private Deadline() {}

    /**
     * Waits until the condition holds; else fails with what the supplier says. It asks less and less often,
     * since many conditions are requests, which would take the CPU from other tests.
     */
    public static void await(Callable<Boolean> condition, Supplier<String> otherwise) {
        await(new IterativePollInterval(Deadline::longer, FIRST_POLL), condition, otherwise);
    }

    private static Duration longer(Duration poll) {
        return poll.compareTo(LONGEST_POLL) < 0 ? poll.plus(poll.dividedBy(6)) : poll;
    }

    /** The same at a fixed interval. */
    public static void await(
            Duration poll, Callable<Boolean> condition, Supplier<String> otherwise) {
        await(new FixedPollInterval(poll), condition, otherwise);
    }

    private static void await(
            PollInterval poll, Callable<Boolean> condition, Supplier<String> otherwise) {
        try {
            Awaitility.await().atMost(LONG).pollInterval(poll).until(condition);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("after " + LONG + " still: " + otherwise.get(), e);
        }
    }
}
