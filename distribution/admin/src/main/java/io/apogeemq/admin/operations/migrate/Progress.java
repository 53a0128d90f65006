package io.apogeemq.admin.operations.migrate;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.JobContext;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits for the conditions of a migration, and tells the operator about them. */
public final class Progress {
    private static final Duration MIN_PAUSE = Duration.ofMillis(100);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

    private final JobContext call;
    private final Duration timeout;

    /** @param timeout of each wait */
    public Progress(JobContext call, Duration timeout) {
        this.call = call;
        this.timeout = timeout;
    }

    /** Prints a line. With JSON output it goes to standard error: the operator may have to act. */
    void say(String text) {
        call.say(text);
    }

    public void warn(String text) {
        call.warn("warning: " + text);
    }

    /**
     * Waits until there is no problem. A request that fails is one: a broker may be restarting.
     *
     * @throws CommandFailed with the last problem, after the timeout
     */
    void await(String subject, Supplier<Optional<String>> problem) {
        Deadline end = Deadline.after(timeout, Clock.SYSTEM);
        Deadline report = Deadline.after(REPORT_INTERVAL, Clock.SYSTEM);
        while (true) {
            long begin = System.nanoTime();
            Optional<String> now = ask(problem);
            if (now.isEmpty()) {
                say("  ok: " + subject);
                return;
            }
            if (end.hasPassed() || Thread.currentThread().isInterrupted()) {
                throw new CommandFailed(subject + ": " + now.get());
            }
            if (report.hasPassed()) {
                say("  waiting: " + subject + ": " + now.get());
                report = Deadline.after(REPORT_INTERVAL, Clock.SYSTEM);
            }
            // Large tables are compared less often.
            LockSupport.parkNanos(Math.max(MIN_PAUSE.toNanos(), System.nanoTime() - begin));
        }
    }

    /** Waits for periodic work of Apache's broker that can't be observed. */
    static void pause(Duration time) {
        Deadline end = Deadline.after(time, Clock.SYSTEM);
        while (!end.hasPassed()) {
            LockSupport.parkNanos(end.remainingNanos());
        }
    }

    static Optional<String> unless(boolean isFine, String problem) {
        return isFine ? Optional.empty() : Optional.of(problem);
    }

    private static Optional<String> ask(Supplier<Optional<String>> problem) {
        try {
            return problem.get();
        } catch (ClientException e) {
            return Optional.of(e.getMessage());
        }
    }
}
