package io.apogeemq.common;

import java.time.Duration;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionEvaluationListener;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.EvaluatedCondition;
import org.awaitility.core.IgnoredException;
import org.awaitility.core.TimeoutEvent;

/** Limits on real time. The methods fail with {@link MissedDeadline}. */
public final class Deadlines {
    /** The timeout for whatever must not time out. A busy machine can stall for many seconds. */
    public static final Duration PATIENCE = Duration.ofSeconds(60);

    private Deadlines() {}

    /**
     * Waits for a start, a registration, a route, an election or an in-sync set. Never wait for a
     * message with it: a second try could hide a loss.
     */
    public static ConditionFactory awaitServers() {
        return Awaitility.await().atMost(PATIENCE).conditionEvaluationListener(new OnTimeout());
    }

    public static void assertFasterThan(Duration limit, Duration elapsed) {
        if (elapsed.compareTo(limit) >= 0) {
            throw new MissedDeadline(
                    "took " + elapsed.toMillis() + " ms, the limit is " + limit.toMillis() + " ms");
        }
    }

    /** Runs the work to its end, and returns its result. */
    public static <T> T assertFasterThan(Duration limit, Supplier<T> work) {
        long start = System.nanoTime();
        T result = work.get();
        assertFasterThan(limit, Duration.ofNanos(System.nanoTime() - start));
        return result;
    }

    private static final class OnTimeout implements ConditionEvaluationListener<Object> {
        private Throwable lastIgnored; // null: none

        @Override
        public void conditionEvaluated(EvaluatedCondition<Object> condition) {}

        @Override
        public void exceptionIgnored(IgnoredException ignored) {
            lastIgnored = ignored.getThrowable();
        }

        @Override
        public void onTimeout(TimeoutEvent timeout) {
            throw new MissedDeadline(timeout.getDescription(), lastIgnored);
        }
    }
}
