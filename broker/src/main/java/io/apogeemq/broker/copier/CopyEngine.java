package io.apogeemq.broker.copier;

import io.apogeemq.broker.copier.JobSpec.Wish;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.protocol.copyjob.ClosedLetters;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus.State;
import io.apogeemq.remoting.protocol.copyjob.QueueProgress;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import io.apogeemq.store.MessageStore;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copy jobs of a master: starts, changes and lists them. Every change is a record of the journal, which the caller confirms;
 * the {@link JobRunner} then does what the table says.
 *
 * <p>Threads: not for io threads. Changes are made under the lock of the journal.
 */
public final class CopyEngine implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CopyEngine.class);

    /** Of redrives, and of other jobs. */
    private static final int MAX_UNENDED = 16;

    private static final int MAX_ENDED_REDRIVES = 100;
    private static final int MAX_ENDED_OTHERS = 1000;

    /**
     * What jobs use of their broker.
     *
     * @param maxBodyBytes of a message from another broker
     */
    public record Parts(
            String brokerName,
            MessageStore store,
            MessageCopier copier,
            TopicConfigs topics,
            LetterTable letters,
            StateJournal journal,
            Confirmations confirmations,
            IntSupplier maxBodyBytes,
            Supplier<List<String>> nameServers,
            Caller client,
            Clock clock) {}

    private final JobTable table;
    private final Parts parts;
    private final JobRunner runner;

    /** Users by the names of their jobs. Like the payers of memory, they are not stored. */
    private final Map<String, String> starters = new ConcurrentHashMap<>();

    /** @param redrives the selection of a redrive */
    public CopyEngine(
            JobTable table, Parts parts, Function<RedriveOrder, Selection> redrives, Loops loops) {
        this.table = table;
        this.parts = parts;
        this.runner = new JobRunner(table, parts, redrives, loops);
    }

    /** Continues the jobs that a stop or a failover has interrupted. Call when the journal leads. */
    public void start() {
        runner.update();
    }

    public String brokerName() {
        return parts.brokerName();
    }

    /** All jobs, by name. */
    public List<Job> jobs() {
        return parts.journal().read(() -> table.all().stream().map(runner::view).toList());
    }

    public Optional<Job> find(String name) {
        return parts.journal().read(() -> table.find(name).map(runner::view));
    }

    /**
     * Makes a change of the journal that may concern jobs, and has them follow it.
     *
     * @param plan may use {@link #find}, {@link #starting} and the like
     */
    public void change(Supplier<List<StateEntry>> plan) {
        parts.journal().change(plan);
        runner.update();
    }

    /**
     * The entries that start a job, or that give the job of this name another rate and let it continue after a halt.
     *
     * @throws RequestRefused if that is not possible
     */
    public List<StateEntry> starting(CopyOrder order) {
        Optional<Job> existing = find(order.name());
        if (existing.isPresent()) {
            return continuing(existing.get(), order);
        }
        for (CopyRange range : order.ranges()) {
            String problem = EveryMessage.problem(order, range.queueId(), parts.topics());
            if (!problem.isEmpty()) {
                throw RequestRefused.invalid(problem);
            }
        }
        return creating(order, parts.store().now(), Optional.empty());
    }

    /** The entries that start a redrive from this status. */
    public List<StateEntry> starting(CopyOrder order, RedriveStatus from) {
        List<StateEntry> entries = creating(order, from.beganMillis(), Optional.of(from));
        var queue =
                new QueueProgress(
                        0, from.nextOffset(), from.nextOffset(), from.endOffset(), from.sent());
        var progress =
                new JobProgress(
                        State.RUNNING,
                        false,
                        List.of(queue),
                        from.copiesFrom(),
                        from.skipped(),
                        from.problem(),
                        0,
                        ClosedLetters.NONE);
        entries.add(JobTable.entry(order.name(), progress));
        return entries;
    }

    /** The entries that let a stopped job go on where it was. */
    public List<StateEntry> restarting(Job stopped, int messagesPerSecond) {
        requireRoom(false);
        JobSpec old = stopped.spec();
        int slot = stopped.keepsSlot() ? old.slot() : freeSlot();
        return List.of(
                JobTable.entry(
                        new JobSpec(
                                old.order().withRate(messagesPerSecond),
                                Wish.RUN,
                                slot,
                                old.beganMillis(),
                                old.logOffset(),
                                old.redrive())),
                JobTable.entry(
                        stopped.name(), stopped.progress().resumed(parts.store().offsets().max())));
    }

    private int freeSlot() {
        BitSet used = new BitSet();
        jobs().stream().filter(Job::keepsSlot).forEach(job -> used.set(job.spec().slot()));
        return used.nextClearBit(0);
    }

    private List<StateEntry> continuing(Job job, CopyOrder order) {
        CopyOrder own = job.spec().order();
        if (!own.sourceBroker().equals(order.sourceBroker())
                || !own.sourceTopic().equals(order.sourceTopic())
                || !own.targetTopic().equals(order.targetTopic())) {
            throw RequestRefused.invalid(
                    "copy job '"
                            + own.name()
                            + "' copies topic '"
                            + own.sourceTopic()
                            + "' of broker '"
                            + own.sourceBroker()
                            + "' to '"
                            + own.targetTopic()
                            + "': choose another name");
        }
        if (job.hasEnded() || job.spec().wish() == Wish.STOP) {
            return List.of();
        }
        List<StateEntry> entries = new ArrayList<>();
        entries.add(
                JobTable.entry(
                        job.spec()
                                .with(own.withRate(order.messagesPerSecond()), job.spec().wish())));
        if (job.progress().state() == State.HALTED) {
            entries.add(
                    JobTable.entry(
                            job.name(), job.progress().resumed(parts.store().offsets().max())));
        }
        return entries;
    }

    private List<StateEntry> creating(
            CopyOrder order, long beganMillis, Optional<RedriveStatus> redrive) {
        boolean isRedrive = redrive.isPresent();
        requireRoom(isRedrive);
        List<StateEntry> entries = new ArrayList<>();
        jobs().stream()
                .filter(job -> job.hasEnded() && job.isRedrive() == isRedrive)
                .sorted(
                        Comparator.comparing(CopyEngine::mayGoOn)
                                .thenComparingLong(job -> job.spec().logOffset())
                                .reversed())
                .skip((isRedrive ? MAX_ENDED_REDRIVES : MAX_ENDED_OTHERS) - 1)
                .forEach(old -> entries.add(JobTable.removal(old)));
        long logEnd = parts.store().offsets().max();
        entries.add(
                JobTable.entry(
                        new JobSpec(order, Wish.RUN, freeSlot(), beganMillis, logEnd, redrive)));
        log.info(
                "starting a copy job name={} sourceBroker={} sourceTopic={} targetTopic={}",
                order.name(),
                order.sourceBroker(),
                order.sourceTopic(),
                order.targetTopic());
        return entries;
    }

    /** Such a job is forgotten last: a group may have been moved past what it has yet to copy. */
    private static boolean mayGoOn(Job job) {
        return job.progress().state() == State.STOPPED && !job.isRedrive() && !job.isRetired();
    }

    /** @throws RequestRefused if no more jobs of this kind can start */
    public void requireRoom(boolean isRedrive) {
        long unended =
                jobs().stream()
                        .filter(job -> !job.hasEnded() && job.isRedrive() == isRedrive)
                        .count();
        if (unended >= MAX_UNENDED) {
            throw RequestRefused.busy(
                    unended
                            + (isRedrive ? " redrives" : " copy jobs")
                            + " are running on this broker: wait for the end of one");
        }
    }

    /**
     * Counts a job for the user who is about to start it. Call in the plan of that change.
     *
     * @throws RequestRefused if the user has half of the places of this kind already
     */
    public void claim(String name, boolean isRedrive, Rights starter) {
        starters.keySet().removeIf(job -> find(job).map(Job::hasEnded).orElse(true));
        if (starter.isSuperUser() || starters.containsKey(name)) {
            return;
        }
        long own =
                jobs().stream()
                        .filter(
                                job ->
                                        job.isRedrive() == isRedrive
                                                && starter.user().equals(starters.get(job.name())))
                        .count();
        if (own >= MAX_UNENDED / 2) {
            throw RequestRefused.busy(
                    "user '%s' runs %d %s on this broker, which is its share: wait for the end of one"
                            .formatted(starter.user(), own, isRedrive ? "redrives" : "copy jobs"));
        }
        starters.put(name, starter.user());
    }

    /** Tells a job to finish or to stop, if there is one that has not ended. */
    public void tell(String name, Wish wish) {
        change(
                () ->
                        find(name)
                                .filter(
                                        job ->
                                                !job.hasEnded()
                                                        && job.spec().wish().compareTo(wish) < 0)
                                .stream()
                                .map(
                                        job ->
                                                JobTable.entry(
                                                        job.spec().with(job.spec().order(), wish)))
                                .toList());
    }

    /**
     * @param keepsName whether the job is only retired, so that it can't be started a second time
     * @throws RequestRefused if the job has not ended
     */
    public void forget(String name, boolean keepsName) {
        change(
                () ->
                        find(name).filter(job -> !job.isRetired()).stream()
                                .map(job -> forgetting(job, keepsName))
                                .toList());
    }

    private static StateEntry forgetting(Job job, boolean keepsName) {
        if (!job.hasEnded()) {
            throw RequestRefused.invalid(
                    "copy job '" + job.name() + "' has not ended: stop it first");
        }
        return keepsName
                ? JobTable.entry(job.spec().with(job.spec().order(), Wish.RETIRE))
                : JobTable.removal(job);
    }

    /** Waits for the current turn. The next master continues. */
    @Override
    public void close() {
        runner.close();
    }
}
