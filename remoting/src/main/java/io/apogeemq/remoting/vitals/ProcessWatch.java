package io.apogeemq.remoting.vitals;

import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.FailingTasks;
import io.apogeemq.remoting.protocol.inspect.Vitals;
import io.apogeemq.remoting.tls.TlsSettings;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** What the servers of one process share of their vitals. Threads: safe for any thread. */
public final class ProcessWatch {
    /** A task that fails for a shorter time may be waiting for a server that restarts. */
    private static final Duration TASK_PATIENCE = Duration.ofSeconds(30);

    private final Clock clock;
    private final long startMillis;
    private final long startNanos;
    private final RefusalCounts refusals;
    private final FailingTasks tasks;
    private final Rehearsal rehearsal;

    public ProcessWatch(Clock clock, MemoryBudget budget, TlsSettings tls) {
        this.clock = clock;
        this.startMillis = clock.millis();
        this.startNanos = clock.nanoTime();
        this.refusals = new RefusalCounts(clock);
        this.tasks = new FailingTasks(clock);
        this.rehearsal = new Rehearsal(clock, tls);
        budget.onRefusal(refusals::countLimit);
    }

    /** On the monotonic clock. */
    public long startNanos() {
        return startNanos;
    }

    public RefusalCounts refusals() {
        return refusals;
    }

    /** Those that belong to no store. */
    public FailingTasks tasks() {
        return tasks;
    }

    /** The problems of those tasks that keep failing, by their names. */
    public Map<String, String> lastingProblems() {
        return tasks.problemsLasting(TASK_PATIENCE);
    }

    public Rehearsal rehearsal() {
        return rehearsal;
    }

    /** The vitals of one server of this process. Reads files. */
    public Vitals vitals(
            boolean isAlive, boolean isReady, String state, Optional<FailingTasks> ofServer) {
        return vitals(isAlive, isReady, state, ofServer, rehearsal.run());
    }

    /** The same for the regular report of a gateway. On a node it reads no files, since the doctor asks the other servers there. */
    public Vitals vitalsOfGateway() {
        Vitals.NextStart nextStart =
                rehearsal.isOfNode() ? Vitals.NextStart.UNTRIED : rehearsal.run();
        return vitals(true, true, "serving gRPC", Optional.empty(), nextStart);
    }

    private Vitals vitals(
            boolean isAlive,
            boolean isReady,
            String state,
            Optional<FailingTasks> ofServer,
            Vitals.NextStart nextStart) {
        Map<String, String> failing = lastingProblems();
        ofServer.ifPresent(it -> failing.putAll(it.problemsLasting(TASK_PATIENCE)));
        return new Vitals(
                startMillis + "-" + startNanos,
                TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startNanos),
                isAlive,
                isReady,
                state,
                failing,
                nextStart,
                refusals.all());
    }
}
