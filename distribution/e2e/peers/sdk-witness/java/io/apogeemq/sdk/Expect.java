package io.apogeemq.sdk;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** What must hold, at once or before a deadline; otherwise the scenario has failed. */
final class Expect {
    /** Shorter than the test's, so that it is told why. */
    private static final Duration DEADLINE = Duration.ofSeconds(75);

    private static final Duration POLL = Duration.ofMillis(10);

    private Expect() {}

    static void equal(Object expected, Object actual, String what) {
        isTrue(
                Objects.equals(expected, actual),
                what + ": expected '" + expected + "', but was '" + actual + "'");
    }

    static void isTrue(boolean condition, String what) {
        if (!condition) {
            throw new AssertionError(what);
        }
    }

    static void soon(Callable<Boolean> condition, Supplier<String> otherwise) throws Exception {
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("after " + DEADLINE + " still: " + otherwise.get());
            }
            pause();
        }
    }

    static void pause() {
        LockSupport.parkNanos(POLL.toNanos());
    }

    /** A failure with its causes, in one line. */
    static String causes(Throwable failure) {
        String text = failure.toString().replaceAll("\\s*\\n\\s*", " | ");
        return failure.getCause() == null ? text : text + " <- " + causes(failure.getCause());
    }
}
