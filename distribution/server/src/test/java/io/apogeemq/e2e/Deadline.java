package io.apogeemq.e2e;

import io.apogeemq.common.Deadlines;
import io.apogeemq.common.MissedDeadline;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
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
        await(slowingPoll(), condition, otherwise, AssertionError::new);
    }

    /** The same for what {@link Deadlines#awaitServers} is for, so never for a message. */
    public static void awaitServers(Callable<Boolean> condition, Supplier<String> otherwise) {
        await(slowingPoll(), condition, otherwise, MissedDeadline::new);
    }

    /** The same at a fixed interval. */
    public static void awaitServers(
            Duration poll, Callable<Boolean> condition, Supplier<String> otherwise) {
        await(new FixedPollInterval(poll), condition, otherwise, MissedDeadline::new);
    }

    private static PollInterval slowingPoll() {
        return new IterativePollInterval(Deadline::longer, FIRST_POLL);
    }

    private static Duration longer(Duration poll) {
        return poll.compareTo(LONGEST_POLL) < 0 ? poll.plus(poll.dividedBy(6)) : poll;
    }

    /** As {@link #await(Callable, Supplier)}, at a fixed interval. */
    public static void await(
            Duration poll, Callable<Boolean> condition, Supplier<String> otherwise) {
        await(new FixedPollInterval(poll), condition, otherwise, AssertionError::new);
    }

    private static void await(
            PollInterval poll,
            Callable<Boolean> condition,
            Supplier<String> otherwise,
            BiFunction<String, Throwable, AssertionError> failure) {
        try {
            Awaitility.await().atMost(LONG).pollInterval(poll).until(condition);
        } catch (ConditionTimeoutException e) {
            throw failure.apply("after " + LONG + " still: " + otherwise.get(), e);
        }
    }
}
