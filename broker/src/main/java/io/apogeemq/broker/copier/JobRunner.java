package io.apogeemq.broker.copier;

import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus.State;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives turns to all jobs that have work according to the table.
 *
 * <p>Threads: owns {@code copy}, which starts with the first job and may wait for the disk. Runs are added and removed under the
 * lock of the journal, so that whoever holds it sees table and runs agree.
 */
final class JobRunner implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(JobRunner.class);
    private static final String TASK = "copy";

    private final JobTable table;
    private final CopyEngine.Parts parts;
    private final Function<RedriveOrder, Selection> redrives;
    private final Map<String, JobRun> runs = new ConcurrentSkipListMap<>();
    private final Loop thread;
    private final AtomicBoolean isOutdated = new AtomicBoolean();
    private final AtomicBoolean isStarted = new AtomicBoolean();

    JobRunner(
            JobTable table,
            CopyEngine.Parts parts,
            Function<RedriveOrder, Selection> redrives,
            Loops loops) {
        this.table = table;
        this.parts = parts;
        this.redrives = redrives;
        this.thread =
                parts.store()
                        .failingTasks()
                        .watching(loops)
                        .loop(
                                TASK,
                                this::turn,
                                e -> log.error("copy jobs no longer run, restart this broker", e));
    }

    /** A job of the table, as far as it is safe. */
    Job view(Job recorded) {
        JobRun run = runs.get(recorded.name());
        return run == null || run.isOver() ? recorded : run.view(recorded.spec());
    }

    /** The table has changed. */
    void update() {
        isOutdated.set(true);
        if (table.all().stream().anyMatch(JobRunner::hasWork)
                && isStarted.compareAndSet(false, true)) {
            thread.start();
        }
        thread.wake();
    }

    private static boolean hasWork(Job job) {
        return job.progress().state() == State.RUNNING
                || (!job.hasEnded() && job.spec().wish() == JobSpec.Wish.STOP);
    }

    private long turn() {
        if (isOutdated.getAndSet(false)) {
            parts.journal().read(this::updateRuns);
        }
        long wait = Loop.UNTIL_WOKEN;
        for (Map.Entry<String, JobRun> entry : runs.entrySet()) {
            Optional<Job> job = table.find(entry.getKey());
            if (job.isPresent()) {
                wait = Math.min(wait, turn(entry.getValue(), job.get().spec()));
            }
            if (job.isEmpty() || entry.getValue().isOver()) {
                isOutdated.set(true);
                wait = 0;
            }
        }
        return wait;
    }

    private long turn(JobRun run, JobSpec spec) {
        try {
            return run.turn(spec, parts.clock().nanoTime());
        } catch (RuntimeException e) { // the boundary of a job: it is not given up
            log.debug("turn of a copy job failed name={}", spec.name(), e);
            run.waitFor(e.toString());
            return JobRun.RETRY_NANOS;
        }
    }

    private boolean updateRuns() {
        runs.entrySet()
                .removeIf(
                        entry -> entry.getValue().isOver() || table.find(entry.getKey()).isEmpty());
        table.all().stream()
                .filter(JobRunner::hasWork)
                .forEach(job -> runs.computeIfAbsent(job.name(), name -> run(job)));
        return true;
    }

    private JobRun run(Job job) {
        CopyOrder order = job.spec().order();
        boolean isLocal =
                job.spec().redrive().filter(it -> !it.order().fetches()).isPresent()
                        || order.sourceBroker().equals(parts.brokerName());
        Source source =
                isLocal
                        ? new SourceQueues(parts.store(), parts.topics(), parts.letters())
                                .of(order.sourceTopic())
                        : new RemoteSource(
                                order, parts.brokerName(), parts.nameServers(), parts.client());
        IntSupplier maxBodyBytes = isLocal ? () -> Integer.MAX_VALUE : parts.maxBodyBytes();
        Selection selection =
                job.spec()
                        .redrive()
                        .map(started -> redrives.apply(started.order()))
                        .orElseGet(() -> new EveryMessage(order, parts.topics(), maxBodyBytes));
        return new JobRun(job, source, selection, parts, thread::wake);
    }

    @Override
    public void close() {
        isStarted.set(true);
        thread.close();
    }
}
