package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import io.apogeemq.remoting.protocol.copyjob.QueueProgress;
import io.apogeemq.remoting.protocol.growth.GroupOffsets;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.TopicChange;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import io.apogeemq.remoting.protocol.growth.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Moves the queues of a topic from one broker to another, with their messages and the groups' offsets.
 *
 * <pre>
 * after step   source   target       the copy job
 *   1, 2       open     closed       none yet
 *   3          closed   closed       has nearly caught up
 *   4          closed   writable     has copied all; --stop is too late
 *   5          closed   open         copies what is still delivered at the source
 *   6          deleted  open         is complete
 * </pre>
 *
 * The source records each step but step 5 first. So while it has not recorded step 4, no send can have reached
 * the target.
 */
public final class Move implements Operation {
    public static final String ACCEPT_LOSS = "acceptLoss"; // a flag

    // Names of notes. All but the first have a queue offset for each queue.
    public static final String PERM = "perm";
    private static final String TARGET_BEGINS = "targetBegins"; // not 0 if it had the topic once
    private static final String FIRST_COPIED = "firstCopied";
    private static final String COPIED_BELOW = "copiedBelow";

    // Steps
    private static final int SOURCE_CLOSED = 3;
    private static final int TARGET_WRITABLE = 4;
    private static final int TARGET_OPEN = GrowthPlan.MOVED;

    /** The source is closed when catching up takes no longer than this. */
    private static final Duration SHORT_ROUND = Duration.ofSeconds(3);

    private final Session session;
    private final Brokers brokers;
    private final RecordedPlan recorded;
    private final String topic;
    private final String source;
    private final String target;
    private final int perm;
    private final Copying copying;

    public Move(Session session, RecordedPlan recorded) {
        this.session = session;
        this.brokers = session.brokers();
        this.recorded = recorded;
        GrowthPlan plan = recorded.plan();
        this.topic = plan.topic();
        this.source = plan.brokers().get(0);
        this.target = plan.brokers().get(1);
        this.perm = Integer.parseInt(plan.note(PERM));
        this.copying =
                new Copying(session, target, CopyOrder.MOVE_PREFIX + topic + ":" + plan.id());
    }

    /** Fails unless the target can copy all that the source has now. */
    public void checkCopying() {
        int queues = brokers.topic(source, topic).ends().size();
        copying.check(order(wholeQueues(queues), session.options().rate()));
    }

    /** Fails if a feature of the source holds something that can't follow the topic, unless the operator accepts that. */
    public void requireNoLoss() {
        Remaining lost = Remaining.ofWork(brokers.work(source, topic, Work.Fate.LOST).stream());
        if (!lost.isNothing() && !session.call().has(ACCEPT_LOSS)) {
            throw new CommandFailed(
                    "the move would lose %s. Go on with --%s, or end a move that has begun with --stop"
                            .formatted(lost.words(), ACCEPT_LOSS));
        }
    }

    @Override
    public Plan describe() {
        boolean isAlone = List.of(source, target).containsAll(brokers.namesInRoute(topic));
        return new Plan(
                        "move topic '%s' from '%s' to '%s'".formatted(topic, source, target),
                        steps().stream().map(Step::words).toList(),
                        List.of(
                                "sends to these queues are refused in step 4, and until a producer has the new route",
                                "consumers pause in steps 4 and 5, and may get some messages again",
                                isAlone
                                        ? "the messages of each queue stay in order"
                                        : "the topic is on other brokers too, so keys change queues and lose their order",
                                "messages get new offsets and store times; offsets that clients keep themselves, as in broadcasting, are not translated"))
                .warningOf(
                        new Effects(brokers).onBroker(source, topic, target, OptionalInt.empty()));
    }

    @Override
    public List<String> accessGaps() {
        return brokers.accessGaps(source, List.of(target));
    }

    private List<Step> steps() {
        return List.of(
                new Step(
                        "create the topic and its groups at the target, closed",
                        plan -> plan,
                        on(target, this::creation)),
                Step.of("note where the queues of the target begin", this::noteTargetBegins),
                new Step(
                        "copy until nearly caught up, then close the source",
                        Step.after(this::catchUp),
                        on(source, () -> withPerm(source, 0))),
                new Step(
                        "copy the rest and compare counts, then open the target for writing",
                        this::copyTail,
                        on(target, this::openingForWriting)),
                new Step(
                        "wait %s for routes and until queue locks end, then set the groups' offsets and open the target for reading"
                                .formatted(session.routeWaitWords()),
                        Step.after(this::awaitConsumers),
                        on(target, this::opening)),
                Step.of(
                        "with --finish: wait until nothing is unfinished, then delete the topic at the source",
                        Step.after(this::copyLateArrivals)));
    }

    private static Function<String, Optional<TopicChange>> on(
            String changing, Supplier<TopicChange> change) {
        return broker -> broker.equals(changing) ? Optional.of(change.get()) : Optional.empty();
    }

    @Override
    public Remaining waitingFor() {
        if (!recorded.isOn(source) || !recorded.isOn(target)) {
            return Remaining.NOTHING;
        }
        int step = recorded.plan().step();
        if (step == TARGET_WRITABLE) {
            return inHand();
        }
        if (step == TARGET_OPEN) {
            return copying.hasEndedEarly(brokers.topic(source, topic))
                    ? new Remaining(1, "the copy job has ended early; --finish starts another")
                    : lateArrivals();
        }
        return step <= SOURCE_CLOSED && copying.find().isPresent()
                ? copying.behind(brokers.topic(source, topic))
                : Remaining.NOTHING;
    }

    @Override
    public Outcome run() {
        List<Step> steps = steps();
        if (!session.call().has("finish") && recorded.plan().step() < steps.size()) {
            recorded.advance(steps, TARGET_OPEN, session.report()::step);
            return new Outcome(
                    "moved",
                    "Topic '%s' is served by '%s'. 'mqadmin %s -t %s --finish' deletes it on '%s'."
                                    .formatted(
                                            topic,
                                            target,
                                            GrowthPlan.MOVE,
                                            ShellQuoting.nested(topic),
                                            source)
                            + brokers.leftOn(source, topic));
        }
        recorded.advance(steps, steps.size(), session.report()::step);
        if (recorded.isOn(source) && !recorded.isOn(target)) {
            throw new CommandFailed(
                    "the topic was deleted on '"
                            + target
                            + "'; --stop opens it at the source again");
        }
        copying.discard();
        String left = recorded.isOn(source) ? brokers.leftOn(source, topic) : "";
        recorded.deleteTopic(source);
        recorded.end(target, Optional::empty);
        return new Outcome(
                "done",
                "Topic '%s' is moved to '%s', and deleted on '%s'.".formatted(topic, target, source)
                        + left);
    }

    @Override
    public Outcome stop() {
        boolean mayHaveSends = recorded.plan().step() >= TARGET_WRITABLE;
        if (mayHaveSends && recorded.isOn(source) && recorded.isOn(target)) {
            throw new CommandFailed(
                    "too late to stop, '%s' may have taken messages: complete the move with --finish, then move the topic back"
                            .formatted(target));
        }
        if (!recorded.isOn(target)) {
            // If that is gone, its copy job can't do this.
            brokers.tell(source, it -> brokers.admin().copyJobs().release(it, copying.name()));
        }
        recorded.end(source, () -> Optional.of(withPerm(source, perm)));
        if (!recorded.isOn(target)) {
            if (isConfirmed(() -> copying.find().isPresent())) {
                copying.discard(); // it may outlive the plan, and would hold the source again
            }
            return new Outcome("stopped", "Stopped. Topic '" + topic + "' is open at the source.");
        }
        copying.discard();
        if (mayHaveSends) {
            recorded.end(target, () -> Optional.of(withPerm(target, perm)));
            return new Outcome("stopped", "Stopped. Topic '" + topic + "' is open at the target.");
        }
        // The route may name a broker for two minutes after its death.
        if (!isConfirmed(() -> brokers.findTopic(source, topic).isPresent())) {
            recorded.end(target, Optional::empty);
            return new Outcome(
                    "stopped",
                    "Stopped. The source is gone, so the copies stay, in closed queues.");
        }
        recorded.deleteTopic(target);
        copying.discard(); // another mqadmin may have started it meanwhile
        return new Outcome(
                "stopped",
                "Stopped. Topic '" + topic + "' is open at the source; the copies are deleted.");
    }

    /** False also if the broker that is asked is down. */
    private static boolean isConfirmed(BooleanSupplier question) {
        try {
            return question.getAsBoolean();
        } catch (ClientException e) {
            return false;
        }
    }

    // ---- the steps

    /** Should the source be lost before step 5, these offsets make groups repeat rather than skip. */
    private TopicChange creation() {
        if (brokers.findTopic(target, topic).isPresent()) {
            recorded.requireBegunOn(target);
        }
        TopicWork work = brokers.topic(source, topic);
        new Handover(session, target).groups(topic, work.readers(), source);
        List<Long> begins = Collections.nCopies(work.ends().size(), GroupOffsets.BEGIN_IF_NONE);
        return new TopicChange(
                work.config().withPerm(0),
                work.groups().stream()
                        .filter(GroupOffsets::hasAny)
                        .map(it -> new GroupOffsets(it.group(), begins))
                        .toList());
    }

    private GrowthPlan noteTargetBegins(GrowthPlan plan) {
        return plan.withNote(TARGET_BEGINS, RecordedPlan.note(brokers.topic(target, topic).ends()));
    }

    private void catchUp() {
        startCopying(session.options().rate());
        Deadline round;
        do {
            round = Deadline.after(SHORT_ROUND, session.clock());
            TopicWork now = brokers.topic(source, topic);
            recorded.await(() -> copying.behind(now));
        } while (round.hasPassed());
        requireNoLoss();
    }

    /** Without a limit of the rate: clients are waiting. */
    private GrowthPlan copyTail(GrowthPlan plan) {
        startCopying(CopyOrder.UNLIMITED);
        session.awaitSends();
        TopicWork closed = brokers.topic(source, topic);
        recorded.await(() -> copying.behind(closed));
        List<QueueProgress> queues =
                copying.status().queues().stream()
                        .sorted(Comparator.comparingInt(QueueProgress::queueId))
                        .toList();
        compareCounts(queues);
        requireNoLoss();
        return plan.withNote(
                        GrowthPlan.COPIES_END,
                        RecordedPlan.note(brokers.topic(target, topic).ends()))
                .withNote(
                        FIRST_COPIED,
                        RecordedPlan.note(queues.stream().map(QueueProgress::firstOffset).toList()))
                .withNote(
                        COPIED_BELOW,
                        RecordedPlan.note(queues.stream().map(QueueProgress::nextOffset).toList()));
    }

    private void startCopying(int rate) {
        startCopying(wholeQueues(recorded.plan().numbers(TARGET_BEGINS).size()), rate);
    }

    private void startCopying(List<CopyRange> ranges, int rate) {
        copying.start(order(ranges, rate));
    }

    private CopyOrder order(List<CopyRange> ranges, int rate) {
        return new CopyOrder(copying.name(), source, topic, topic, false, ranges, rate);
    }

    private static List<CopyRange> wholeQueues(int count) {
        return IntStream.range(0, count).mapToObj(CopyRange::following).toList();
    }

    /** Offsets can be translated only if each message has exactly one copy. Delayed ones may still arrive. */
    private void compareCounts(List<QueueProgress> queues) {
        List<Long> begins = recorded.plan().numbers(TARGET_BEGINS);
        List<Long> targetEnds = brokers.topic(target, topic).ends();
        List<Long> sourceEnds = brokers.topic(source, topic).ends();
        for (QueueProgress queue : queues) {
            int id = queue.queueId();
            long passed = queue.nextOffset() - queue.firstOffset();
            long stored = targetEnds.get(id) - begins.get(id);
            if (queue.copied() != passed
                    || stored < passed
                    || stored > sourceEnds.get(id) - queue.firstOffset()) {
                throw copying.failed(
                        "has passed %d messages of queue %d and copied %d, and the target has %d; the topic is closed until --stop opens it at the source"
                                .formatted(passed, id, queue.copied(), stored));
            }
        }
    }

    private TopicChange openingForWriting() {
        if (recorded.stepOn(target) < TARGET_WRITABLE) {
            restoreCopies();
            copySettings(); // from now on, --stop opens the target if the source is lost
        }
        return withPerm(target, perm & ~QueuePermission.READ);
    }

    /** A target that was restored, or has lost the end of its log, lacks copies that the notes count. */
    private void restoreCopies() {
        List<Long> below = recorded.plan().numbers(COPIED_BELOW);
        Predicate<QueueProgress> isCopied = it -> it.nextOffset() >= below.get(it.queueId());
        if (copying.find().filter(job -> job.queues().stream().allMatch(isCopied)).isEmpty()) {
            TopicWork closed = brokers.topic(source, topic);
            startCopying(CopyOrder.UNLIMITED);
            recorded.await(() -> copying.behind(closed));
        }
        List<Long> firsts = recorded.plan().numbers(FIRST_COPIED);
        if (copying.find().stream()
                .flatMap(job -> job.queues().stream())
                .anyMatch(it -> it.firstOffset() != firsts.get(it.queueId()))) {
            throw copying.failed(
                    "has lost copies of messages that have expired since, so offsets can't be translated: delete the topic there, and use --stop");
        }
    }

    private void awaitConsumers() {
        session.awaitRoutes();
        recorded.await(this::inHand);
        // The topic is closed, so no more of this is added.
        for (Work work : brokers.work(source, topic, Work.Fate.CARRIED)) {
            String name = copying.name() + ":" + Integer.toHexString(work.topic().hashCode());
            var job = new Copying(session, target, name);
            new Handover(session, target).carry(source, work, job, CopyOrder.UNLIMITED, recorded);
            job.discard();
        }
    }

    /** A group that has consumed all that was copied has nothing in hand. */
    private Remaining inHand() {
        TopicWork work = brokers.topic(source, topic);
        List<Long> ends = recorded.plan().numbers(COPIED_BELOW);
        return Remaining.ofWork(
                brokers.work(source, topic, Work.Fate.IN_HAND).stream()
                        .filter(it -> work.unread(work.offsetsOf(it.group()), ends) > 0));
    }

    private TopicChange opening() {
        TopicWork work = brokers.topic(source, topic);
        if (recorded.stepOn(target) < TARGET_OPEN) {
            copySettings();
        }
        return new TopicChange(
                work.config().withPerm(perm),
                work.groups().stream().filter(GroupOffsets::hasAny).map(this::translate).toList());
    }

    private void copySettings() {
        new Handover(session, target)
                .settings(topic, brokers.topic(source, topic).readers(), List.of(source));
    }

    /** Behind what was copied in step 4, copies are mixed with new sends: no offset may point there. */
    private GroupOffsets translate(GroupOffsets atSource) {
        List<Long> begins = recorded.plan().numbers(TARGET_BEGINS);
        List<Long> firsts = recorded.plan().numbers(FIRST_COPIED);
        List<Long> ends = recorded.plan().numbers(COPIED_BELOW);
        BiFunction<Integer, Long, Long> atTarget =
                (id, offset) ->
                        begins.get(id)
                                + Math.max(0, Math.min(offset, ends.get(id)) - firsts.get(id));
        List<CopyRange> finished = new ArrayList<>();
        for (CopyRange range : atSource.finished()) {
            int id = range.queueId();
            long from = atTarget.apply(id, range.fromOffset());
            long to = atTarget.apply(id, range.endOffset());
            if (from < to) {
                finished.add(new CopyRange(id, from, to));
            }
        }
        return new GroupOffsets(
                atSource.group(),
                IntStream.range(0, begins.size())
                        .mapToObj(id -> atTarget.apply(id, atSource.offset(id)))
                        .toList(),
                finished);
    }

    private void copyLateArrivals() {
        TopicWork work = brokers.topic(source, topic);
        if (copying.hasEndedEarly(work)) {
            replaceJob(work);
        } else {
            startCopying(CopyOrder.UNLIMITED); // in case it has halted
        }
        recorded.await(this::lateArrivals);
        copying.finish();
        recorded.await(copying::incomplete);
    }

    /**
     * Repeats all that arrived after step 4. The old job may have been stopped because the source had
     * lost messages, and given their offsets to others.
     */
    private void replaceJob(TopicWork atSource) {
        List<Long> from = new ArrayList<>(recorded.plan().numbers(COPIED_BELOW));
        for (QueueProgress queue : copying.find().map(CopyStatus::queues).orElse(List.of())) {
            int id = queue.queueId();
            long copiedBelow = Math.min(queue.nextOffset(), atSource.ends().get(id));
            from.set(id, Math.min(from.get(id), copiedBelow));
        }
        session.report().say("  the copy job has ended early; a new one repeats what came late");
        copying.forget();
        startCopying(
                IntStream.range(0, from.size())
                        .mapToObj(id -> new CopyRange(id, from.get(id), CopyRange.OPEN))
                        .toList(),
                CopyOrder.UNLIMITED);
    }

    private Remaining lateArrivals() {
        return Remaining.of(
                List.of(
                        brokers.awaited(source, topic),
                        copying.behind(brokers.topic(source, topic))));
    }

    private TopicChange withPerm(String broker, int wanted) {
        TopicConfig config = brokers.topic(broker, topic).config();
        return TopicChange.of(config.withPerm(wanted));
    }
}
