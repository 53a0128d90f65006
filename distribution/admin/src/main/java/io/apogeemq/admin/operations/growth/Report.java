package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.JobContext;
import io.apogeemq.admin.operations.WaitProgress;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.JsonOut;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Tells the operator the plan of a long operation, its progress with the time left, and its result.
 * With {@code --output json}, plan and progress go to standard error, and standard output gets one
 * object at the end.
 *
 * <p>Threads: confined to the main thread.
 */
public final class Report {
    private static final Duration MIN_PAUSE = Duration.ofMillis(50);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(2);
    private static final Duration MIN_REPORT_INTERVAL = Duration.ofSeconds(2);
    private static final Duration MAX_REPORT_INTERVAL = Duration.ofMinutes(1);
    // Longer than a failover or a restart.
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final JobContext call;
    private Optional<Plan> plan = Optional.empty();

    public Report(JobContext call) {
        this.call = call;
    }

    /** Shows the plan, which also becomes part of a JSON result. */
    public void show(Plan shown) {
        plan = Optional.of(shown);
        shown.lines().forEach(call::detail);
    }

    /** Announces a step of the plan that was shown, counted from 0. */
    public void step(int index) {
        var steps = plan.orElseThrow().steps();
        call.detail("Step " + (index + 1) + " of " + steps.size() + ": " + steps.get(index));
    }

    /** Prints a line of progress. */
    public void say(String text) {
        call.say(text);
    }

    /**
     * Asks until nothing remains, however long that takes. A request that fails is repeated, since a
     * broker may be restarting or failing over: {@code remaining} should look up its address anew.
     *
     * @throws CommandFailed if requests have failed for two minutes, or the thread is interrupted
     */
    public void await(Supplier<Remaining> remaining) {
        var timeLeft = new TimeLeft();
        Duration pause = MIN_PAUSE;
        Duration reportInterval = MIN_REPORT_INTERVAL;
        Deadline report = Deadline.after(reportInterval, clock());
        Deadline patience = Deadline.after(PATIENCE, clock());
        while (true) {
            String words;
            try {
                Remaining now = remaining.get();
                if (now.isNothing()) {
                    return;
                }
                patience = Deadline.after(PATIENCE, clock());
                words =
                        now.words()
                                + timeLeft.estimate(clock().nanoTime(), now.count())
                                        .map(time -> "; about " + TimeLeft.words(time) + " left")
                                        .orElse("");
            } catch (ClientException e) {
                if (e instanceof BrokerRefusedException refused
                        && refused.code() == ResponseCode.NO_PERMISSION) {
                    throw e;
                }
                if (patience.hasPassed()) {
                    throw new CommandFailed(
                            e.getMessage() + "; run the command again to continue", e);
                }
                boolean isStalled =
                        patience.remainingNanos()
                                <= PATIENCE.minus(WaitProgress.STALL_TIME).toNanos();
                words =
                        (isStalled ? call.withAdvice(e.getMessage()) : "a server is not ready")
                                + "; trying again";
            }
            if (report.hasPassed()) {
                say("  " + words);
                reportInterval = min(reportInterval.multipliedBy(2), MAX_REPORT_INTERVAL);
                report = Deadline.after(reportInterval, clock());
            }
            sleep(pause);
            pause = min(pause.plus(pause.dividedBy(4)), MAX_PAUSE);
        }
    }

    /** Does work that can be repeated, and repeats it as {@link #await} does if a request fails. */
    public void retrying(Runnable work) {
        await(
                () -> {
                    work.run();
                    return Remaining.NOTHING;
                });
    }

    /** The same for work with a result. */
    public <T> T persistently(Supplier<T> work) {
        var result = new AtomicReference<T>();
        retrying(() -> result.set(work.get()));
        return result.get();
    }

    /**
     * Prints the result.
     *
     * @param state one word for scripts, such as "planned", "running", "stopped" or "done"
     * @param summary one line for the operator
     * @param members writes further members of the JSON object
     */
    public void end(String state, String summary, Consumer<JsonOut> members) {
        call.result(
                json -> {
                    json.beginObject();
                    members.accept(json);
                    plan.ifPresent(shown -> json.member("plan", shown));
                    json.member("state", state).member("summary", summary).endObject();
                },
                summary);
    }

    public void end(String state, String summary) {
        end(state, summary, json -> {});
    }

    /** The result of {@code --dryRun}. */
    public void endDryRun() {
        end("planned", "Dry run: nothing was changed.");
    }

    Clock clock() {
        return call.clock();
    }

    void sleep(Duration time) {
        Deadline end = Deadline.after(time, clock());
        while (!end.hasPassed()) {
            if (Thread.currentThread().isInterrupted()) {
                throw new CommandFailed("interrupted; run the command again to continue");
            }
            call.pause(Math.min(end.remainingNanos(), MAX_PAUSE.toNanos()));
        }
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }
}
