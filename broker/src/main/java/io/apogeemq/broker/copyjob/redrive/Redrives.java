package io.apogeemq.broker.copyjob.redrive;

import io.apogeemq.broker.copier.CopyEngine;
import io.apogeemq.broker.copier.Job;
import io.apogeemq.broker.copier.JobProgress;
import io.apogeemq.broker.copier.JobSpec;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import io.apogeemq.remoting.protocol.copyjob.QueueProgress;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.HostAddress;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Redrives as copy jobs: at most one runs for each group. Those that an earlier release has recorded are listed too, and
 * become jobs if they had not ended.
 *
 * <p>Threads: not for io threads.
 */
public final class Redrives {
    /** Begins the names of their jobs. */
    public static final String JOB_PREFIX = "redrive:";

    private static final int MAX_LISTED = 100;

    private final CopyEngine engine;
    private final MessageStore store;
    private final RedriveTargets targets;
    private final RedriveJournal oldJournal;
    private final Map<Long, RedriveStatus> inherited = new ConcurrentSkipListMap<>();

    /** @param host this broker */
    public Redrives(
            CopyEngine engine, MessageStore store, RedriveTargets targets, HostAddress host) {
        this.engine = engine;
        this.store = store;
        this.targets = targets;
        this.oldJournal = new RedriveJournal(store, host);
        List<RedriveStatus> recorded = List.copyOf(oldJournal.read());
        for (int i = 0; i < recorded.size(); i++) {
            if (recorded.get(i).isRunning() || i >= recorded.size() - MAX_LISTED) {
                inherited.put(recorded.get(i).id(), recorded.get(i));
            }
        }
    }

    /** Whether an earlier release has left a redrive running. */
    boolean hasInherited() {
        return inherited.values().stream().anyMatch(RedriveStatus::isRunning);
    }

    /**
     * Turns such redrives into jobs; call until there are none. Once a job has ended, so does the old record, which would
     * otherwise start it again when the job is forgotten.
     */
    void adoptInherited() {
        for (RedriveStatus old : inherited.values()) {
            if (old.isRunning()) {
                adopt(old);
                engine.find(jobName(old))
                        .filter(Job::hasEnded)
                        .map(Redrives::status)
                        .filter(ended -> oldJournal.append(ended).isStored())
                        .ifPresent(ended -> inherited.put(old.id(), ended));
            }
        }
    }

    private void adopt(RedriveStatus old) {
        engine.change(
                () ->
                        engine.find(jobName(old)).isPresent()
                                ? List.of()
                                : engine.starting(copyOrder(old), old));
    }

    /**
     * Starts a redrive.
     *
     * @throws RequestRefused if that is not possible
     */
    synchronized RedriveStatus start(RedriveOrder order, String requestedBy, Rights starter) {
        String deadLetters = GroupName.deadLetterTopic(order.group());
        if (!order.fetches() && !targets.exists(deadLetters)) {
            throw new RequestRefused(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "group '" + order.group() + "' has no dead letters on this broker");
        }
        String needed = order.fetches() ? order.filter().originTopic() : order.target();
        // The topic of dead letters may exist only for an earlier fetch.
        boolean hasNone = !order.fetches() && store.maxOffset(deadLetters, 0) == 0;
        String problem = needed.isEmpty() || hasNone ? "" : targets.problem(needed);
        if (!problem.isEmpty()) {
            throw RequestRefused.invalid(problem);
        }
        for (RedriveStatus other : of(order.group())) {
            if (other.isRunning()) {
                throw RequestRefused.busy(
                        "redrive "
                                + other.id()
                                + " of group '"
                                + order.group()
                                + "' is running: wait for its end or stop it");
            }
        }
        targets.create(deadLetters); // tools look for redrives in its route
        SortedMap<Long, RedriveStatus> all = all();
        RedriveStatus first =
                new RedriveStatus(
                        all.isEmpty() ? 1 : all.lastKey() + 1,
                        order,
                        requestedBy,
                        store.now(),
                        0,
                        false,
                        order.fetches() ? 0 : store.minOffset(deadLetters, 0),
                        order.fetches() ? order.sourceEnd() : store.maxOffset(deadLetters, 0),
                        store.offsets().max(),
                        0,
                        0,
                        "");
        engine.change(
                () -> {
                    engine.claim(jobName(first), true, starter);
                    return engine.starting(copyOrder(first), first);
                });
        return first;
    }

    /** The latest redrives of a group, oldest first. */
    List<RedriveStatus> of(String group) {
        return all().values().stream()
                .filter(status -> status.order().group().equals(group))
                .toList();
    }

    /** Ends the running redrive of a group soon, if there is one. */
    void stop(String group) {
        for (RedriveStatus status : of(group)) {
            if (status.isRunning()) {
                adopt(status);
                engine.tell(jobName(status), JobSpec.Wish.STOP);
            }
        }
    }

    /** By id. */
    SortedMap<Long, RedriveStatus> all() {
        SortedMap<Long, RedriveStatus> all = new TreeMap<>(inherited);
        engine.jobs().stream()
                .filter(Job::isRedrive)
                .map(Redrives::status)
                .forEach(status -> all.put(status.id(), status));
        return all;
    }

    private static String jobName(RedriveStatus status) {
        return JOB_PREFIX + status.id() + ":" + status.beganMillis();
    }

    private CopyOrder copyOrder(RedriveStatus from) {
        RedriveOrder order = from.order();
        return new CopyOrder(
                jobName(from),
                order.fetches() ? order.sourceBroker() : engine.brokerName(),
                GroupName.deadLetterTopic(order.group()),
                order.target(),
                true,
                List.of(new CopyRange(0, from.nextOffset(), from.endOffset())),
                order.dryRun() ? CopyOrder.UNLIMITED : order.messagesPerSecond());
    }

    private static RedriveStatus status(Job job) {
        RedriveStatus first = job.spec().redrive().orElseThrow();
        JobProgress progress = job.progress();
        QueueProgress queue = progress.queues().get(0);
        return new RedriveStatus(
                first.id(),
                first.order(),
                first.requestedBy(),
                first.beganMillis(),
                progress.endedMillis(),
                progress.state() == CopyStatus.State.COMPLETE,
                queue.nextOffset(),
                first.endOffset(),
                progress.copiesFrom(),
                queue.copied(),
                progress.skipped(),
                progress.problem());
    }
}
