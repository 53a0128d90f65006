package io.apogeemq.broker.redrive;

import io.apogeemq.broker.copy.CopiedSources;
import io.apogeemq.broker.copy.MessageCopier;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import io.apogeemq.remoting.server.RequestRefused;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.HostAddress;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The running redrives, at most one for each group, and the latest that have ended.
 *
 * <p>Threads: safe for any. A redrive does its work in short turns on an executor.
 */
public final class Redrives implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Redrives.class);
    private static final int MAX_RUNNING = 16;
    private static final int MAX_LISTED = 100;

    /** Limits how much of the log must be read after a crash. */
    private static final long MOST_UNCOUNTED_BYTES = 64 << 20;

    private static final long RETRY_MILLIS = 10_000;
    private static final long BUSY_MILLIS = 10;

    private final MessageStore store;
    private final MessageCopier copier;
    private final RedriveTargets targets;
    private final RedriveJournal journal;
    private final ScheduledExecutorService scheduler;
    private final Executor executor;
    private final long mostUncountedBytes;
    private final ConcurrentSkipListMap<Long, RedriveRun> redrives = new ConcurrentSkipListMap<>();
    private final AtomicBoolean isInTurn = new AtomicBoolean();
    private volatile boolean isClosed;

    /**
     * Reads what is recorded. Call before the store accepts messages.
     *
     * @param host this broker
     * @param executor may wait for the disk, as dead letters are old
     */
    public Redrives(
            MessageStore store,
            MessageCopier copier,
            RedriveTargets targets,
            HostAddress host,
            ScheduledExecutorService scheduler,
            Executor executor) {
        this(store, copier, targets, host, scheduler, executor, MOST_UNCOUNTED_BYTES);
    }

    Redrives(
            MessageStore store,
            MessageCopier copier,
            RedriveTargets targets,
            HostAddress host,
            ScheduledExecutorService scheduler,
            Executor executor,
            long mostUncountedBytes) {
        this.store = store;
        this.copier = copier;
        this.targets = targets;
        this.journal = new RedriveJournal(store, host);
        this.scheduler = scheduler;
        this.executor = executor;
        this.mostUncountedBytes = mostUncountedBytes;
        for (RedriveStatus last : journal.read()) {
            add(last, last.copiesFrom());
        }
    }

    /** Continues what the last stop interrupted. */
    public void start() {
        for (RedriveRun run : redrives.values()) {
            RedriveStatus last = run.status();
            if (last.isRunning()) {
                log.info("continuing a redrive id={} group={}", last.id(), last.order().group());
                runAfter(0, run);
            }
        }
    }

    /**
     * @param copiesFrom physical offset from which on an earlier process has sent something
     */
    private void add(RedriveStatus status, long copiesFrom) {
        String deadLetters = GroupName.deadLetterTopic(status.order().group());
        CopiedSources earlier =
                new CopiedSources(
                        store, copiesFrom, copy -> RedriveRun.isRedriven(copy, deadLetters, store));
        redrives.put(
                status.id(),
                new RedriveRun(
                        status, store, copier, targets, journal, earlier, mostUncountedBytes));
        redrives.values().stream()
                .map(RedriveRun::status)
                .filter(old -> !old.isRunning())
                .limit(Math.max(0, redrives.size() - MAX_LISTED))
                .forEach(old -> redrives.remove(old.id()));
    }

    /**
     * Starts a redrive.
     *
     * @throws RequestRefused if that is not possible
     */
    synchronized RedriveStatus start(RedriveOrder order, String requestedBy) {
        String deadLetters = GroupName.deadLetterTopic(order.group());
        if (!targets.exists(deadLetters)) {
            throw new RequestRefused(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "group '" + order.group() + "' has no dead letters on this broker");
        }
        String problem = order.target().isEmpty() ? "" : targets.problem(order.target());
        if (!problem.isEmpty()) {
            throw new RequestRefused(ResponseCode.INVALID_PARAMETER, problem);
        }
        requireRoom(order.group());
        RedriveStatus first =
                new RedriveStatus(
                        redrives.isEmpty() ? 1 : redrives.lastKey() + 1,
                        order,
                        requestedBy,
                        store.now(),
                        0,
                        false,
                        store.minOffset(deadLetters, 0),
                        store.maxOffset(deadLetters, 0),
                        store.offsets().max(),
                        0,
                        0,
                        "");
        if (!order.dryRun()) {
            AppendReceipt receipt = journal.append(first);
            if (!receipt.isStored()) {
                throw new RequestRefused(
                        ResponseCode.SYSTEM_ERROR,
                        "the redrive can't be recorded now: " + receipt.detail());
            }
        }
        add(first, Long.MAX_VALUE);
        runAfter(0, redrives.get(first.id()));
        return first;
    }

    private void requireRoom(String group) {
        int running = 0;
        for (RedriveRun run : redrives.values()) {
            RedriveStatus other = run.status();
            if (other.isRunning()) {
                running++;
                if (other.order().group().equals(group)) {
                    throw new RequestRefused(
                            ResponseCode.SYSTEM_BUSY,
                            "redrive "
                                    + other.id()
                                    + " of group '"
                                    + group
                                    + "' is running: wait for its end or stop it");
                }
            }
        }
        if (running >= MAX_RUNNING) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_BUSY,
                    running + " redrives are running on this broker: wait for the end of one");
        }
    }

    /** The latest redrives of a group, oldest first. */
    List<RedriveStatus> of(String group) {
        return redrives.values().stream()
                .map(RedriveRun::status)
                .filter(status -> status.order().group().equals(group))
                .toList();
    }

    /** Ends the running redrive of a group soon, if there is one. */
    void stop(String group) {
        for (RedriveRun run : redrives.values()) {
            if (run.status().order().group().equals(group)) {
                run.stop();
            }
        }
    }

    private void runAfter(long millis, RedriveRun run) {
        scheduler.schedule(() -> hand(run), millis, TimeUnit.MILLISECONDS);
    }

    /** One turn at a time, so that the other threads of the executor are free. */
    private void hand(RedriveRun run) {
        if (!isInTurn.compareAndSet(false, true)) {
            runAfter(BUSY_MILLIS, run);
            return;
        }
        try {
            executor.execute(() -> turn(run));
        } catch (RejectedExecutionException busy) {
            isInTurn.set(false);
            runAfter(BUSY_MILLIS, run);
        }
    }

    private void turn(RedriveRun run) {
        long wait = RETRY_MILLIS;
        try {
            wait = run.turn();
            store.failingTasks().succeeded("redrive");
        } catch (RuntimeException e) { // the boundary of a redrive: it is not given up
            store.failingTasks().failed("redrive", e);
            log.warn("will retry redrive id={}", run.status().id(), e);
        } finally {
            isInTurn.set(false);
            if (run.status().isRunning() && !isClosed) {
                runAfter(wait, run);
            }
        }
    }

    /** Waits for what is being sent. The next start continues. */
    @Override
    public void close() {
        isClosed = true;
        redrives.values().forEach(RedriveRun::close);
    }
}
