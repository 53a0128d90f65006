package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.protocol.growth.GroupOffsets;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.TopicChange;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/**
 * Sends a topic's new messages to the nodes in place of the old brokers, or the other way. It copies no message: the source
 * stays readable. Only the nodes record the steps, and the old brokers are changed as a step is prepared.
 *
 * <pre>
 * after step   source      target     with order
 *   1          open        closed
 *   2          open        readable
 *   3          open        open       both are paused in the routes
 *   4          readable    open       the groups have finished the source
 * </pre>
 *
 * The last broker of the plan sets the pause, and lifts it with the last record. So producers never see a part of the queues.
 */
public final class Switch implements Operation {
    // Names of notes. The first three list brokers.
    public static final String OLD = "old";
    public static final String OLD_WRITABLE = "oldWritable";
    public static final String CREATED_ON = "createdOn";
    public static final String QUEUES = "queues";
    public static final String IS_BACK = "isBack";
    public static final String KEEPS_ORDER = "keepsOrder";
    public static final String IS_THERE = "isThere";

    private static final int DECISIVE = 3; // a step
    private static final int MOST_NAMED = 5;
    private static final Duration LEAST_PATIENCE = Duration.ofSeconds(10);
    private static final IntUnaryOperator AS_IT_IS = perm -> perm;
    private static final IntUnaryOperator READABLE = perm -> perm | QueuePermission.READ;
    private static final IntUnaryOperator OPEN =
            perm -> (perm & QueuePermission.INHERIT) | QueuePermission.READ_WRITE;
    private static final IntUnaryOperator CLOSED =
            perm -> perm & ~(QueuePermission.WRITE | QueuePermission.PRIORITY);

    private final Session session;
    private final RecordedPlan recorded;
    private final List<String> allNodeSets;
    private final String topic;
    private final boolean isBack;
    private final boolean keepsOrder;
    private final Side nodes;
    private final Side old;
    private final SwitchingGroups groups;

    public Switch(Session session, RecordedPlan recorded, List<String> allNodeSets) {
        this.session = session;
        this.recorded = recorded;
        this.allNodeSets = allNodeSets;
        GrowthPlan plan = recorded.plan();
        this.topic = plan.topic();
        this.isBack = Boolean.parseBoolean(plan.note(IS_BACK));
        this.keepsOrder = Boolean.parseBoolean(plan.note(KEEPS_ORDER));
        this.nodes = new Side(session.brokers(), topic, plan.brokers());
        this.old = new Side(session.brokers(), topic, ClusterPlan.split(plan.note(OLD)));
        this.groups = new SwitchingGroups(session, isBack ? nodes : old, isBack ? old : nodes);
    }

    private boolean isThere() {
        return Boolean.parseBoolean(recorded.plan().note(IS_THERE));
    }

    @Override
    public Plan describe() {
        if (isThere()) {
            return new Plan("leave topic '" + topic + "' as it is", List.of(), List.of("nothing"));
        }
        return new Plan(
                "switch topic '%s' from %s to %s"
                        .formatted(topic, groups.source().names(), groups.target().names()),
                steps().stream().map(Step::words).toList(),
                List.of(
                        keepsOrder
                                ? "sends fail in step 4: for %s, and until the slowest group has finished the source"
                                        .formatted(session.routeWaitWords())
                                : "no send is refused, but keys change their queues and lose their order (see --keepOrder)",
                        "consumers rebalance, and may get some messages again",
                        "until the old brokers are gone, about half of a group's members may hold only drained queues",
                        "stopped broadcasting consumers can't be seen, and skip what arrives at the target before their next start"));
    }

    @Override
    public List<String> accessGaps() {
        return List.of(); // the nodes only log what they would refuse
    }

    private List<Step> steps() {
        String routes = "wait " + session.routeWaitWords() + " for routes";
        Step prepare =
                step(
                        "give the target the topic and its groups, and check that the topic's clients reach it",
                        () -> groups.copySettings(isBack ? old.names() : allNodeSets),
                        AS_IT_IS);
        Step read = step("open the target for reading", () -> {}, READABLE);
        if (!keepsOrder) {
            return List.of(
                    prepare,
                    read,
                    step(routes + ", then open the target for writing", this::awaitConsumers, OPEN),
                    Step.of(
                            "close the source for writing",
                            Step.after(
                                    () -> {
                                        session.awaitSends();
                                        old.changePerm(isBack ? AS_IT_IS : CLOSED);
                                    })));
        }
        return List.of(
                prepare,
                read,
                new Step(
                        routes + " and until the groups have caught up, then pause the sends",
                        Step.after(this::awaitCatchingUp),
                        broker ->
                                Optional.of(
                                        change(
                                                broker,
                                                broker.equals(pausing())
                                                        ? perm -> QueuePermission.PAUSED
                                                        : AS_IT_IS))),
                new Step(
                        routes
                                + " and until the groups have finished the source, then open the target for writing",
                        Step.after(this::drainSource),
                        broker -> Optional.of(change(broker, isBack ? CLOSED : OPEN))));
    }

    /** A step that changes the permission of the target. */
    private Step step(String words, Runnable before, IntUnaryOperator perm) {
        return new Step(
                words,
                Step.after(
                        () -> {
                            before.run();
                            changeOldTarget(perm);
                        }),
                broker -> isBack ? Optional.empty() : Optional.of(change(broker, perm)));
    }

    private void changeOldTarget(IntUnaryOperator perm) {
        if (isBack) {
            old.admit(nodes.sharingGroups());
            old.changePerm(perm);
        }
    }

    private String pausing() {
        return nodes.names().get(nodes.names().size() - 1);
    }

    /** Each step gives offsets, which covers stopped groups, and those that have appeared since the last one. */
    private TopicChange change(String broker, IntUnaryOperator perm) {
        TopicConfig now = nodes.find(broker).orElseGet(this::created);
        List<Long> begins =
                Collections.nCopies(
                        Math.max(now.readQueueNums(), now.writeQueueNums()),
                        GroupOffsets.BEGIN_IF_NONE);
        return new TopicChange(
                now.withPerm(perm.applyAsInt(now.perm())),
                isBack
                        ? List.of()
                        : old.sharingGroups().stream()
                                .map(it -> new GroupOffsets(it, begins))
                                .toList());
    }

    private TopicConfig created() {
        int queues = Integer.parseInt(recorded.plan().note(QUEUES));
        return old.config(old.names().get(0)).withQueueNums(queues, queues).withPerm(0);
    }

    private void awaitConsumers() {
        session.awaitRoutes();
        recorded.await(groups::broadcastersWithoutTarget);
        if (!isBack) {
            recorded.await(groups::poppersWithoutTarget);
        }
    }

    /** A stopped group then holds up the plan, and not the producers. */
    private void awaitCatchingUp() {
        awaitConsumers();
        var ends = groups.source().ranges();
        recorded.await(() -> groups.unread(ends));
    }

    /** Apache's brokers take sends for a read-only topic, so only queues that stay still show that all producers have stopped. */
    private void drainSource() {
        old.changePerm(isBack ? AS_IT_IS : CLOSED);
        session.awaitRoutes();
        // The target may have been open before, and its keys then change their queues too.
        Side both = old.on(Stream.concat(old.names().stream(), nodes.names().stream()));
        var readers = new SwitchingGroups(session, both, groups.target());
        recorded.await(
                () -> {
                    var ends = both.ranges();
                    Remaining unread = readers.unread(ends);
                    if (!unread.isNothing()) {
                        return unread;
                    }
                    session.awaitSends();
                    return QueueRanges.unread(both.ranges(), it -> ends.get(it).maxOffset()) == 0
                            ? Remaining.NOTHING
                            : new Remaining(1, "messages still arrive at the source");
                });
        changeOldTarget(OPEN);
        if (isBack) {
            session.awaitSends(); // the old brokers register their change meanwhile
        }
    }

    @Override
    public Remaining waitingFor() {
        int step = recorded.plan().step();
        return keepsOrder && step >= DECISIVE - 1 && step <= DECISIVE
                ? groups.unread(groups.source().ranges())
                : Remaining.NOTHING;
    }

    @Override
    public Outcome run() {
        String place = isBack ? "the old brokers" : "the nodes";
        if (isThere()) {
            return new Outcome(
                    "done", "Topic '%s' takes its messages on %s already.".formatted(topic, place));
        }
        List<Step> steps = steps();
        if (recorded.plan().step() <= 1) {
            recorded.advance(steps, 1, session.report()::step);
            groups.copySettingsInTopic();
            requireSeeingClients();
        }
        recorded.advance(steps, steps.size(), session.report()::step);
        nodes.names().forEach(broker -> recorded.end(broker, Optional::empty));
        if (isBack) {
            nodes.changePerm(
                    CLOSED); // without a plan, they take the sends of an old route for a while
        }
        return new Outcome(
                "done",
                "Topic '%s' takes its messages on %s. Its groups still read what the other side has."
                        .formatted(topic, place));
    }

    /** Apache's clients fetch routes and send heartbeats every 30 s. */
    private void requireSeeingClients() {
        var clients = new BlindClients(groups);
        Duration patience =
                session.options().routeWait().multipliedBy(3).dividedBy(2).plus(LEAST_PATIENCE);
        Deadline end = Deadline.after(patience, session.clock());
        recorded.await(() -> end.hasPassed() ? Remaining.NOTHING : clients.find());
        Remaining blind = clients.find();
        if (!blind.isNothing() && end.hasPassed()) {
            stop();
            throw new CommandFailed(
                    "the topic stays where it is: %s. %s"
                            .formatted(
                                    blind.words(),
                                    isBack
                                            ? "Only remoting clients that reach the old brokers can go back"
                                            : "Restart these clients with the nodes' NameServers, and repeat the command"));
        }
        SortedSet<String> doubtful = clients.doubtful();
        if (!doubtful.isEmpty()) {
            session.report()
                    .say(
                            "warning: %d other producers are not connected to the target, such as %s. Their connections have sent none of the last %d messages of each queue. If one can't see the target and sends to this topic later, that fails."
                                    .formatted(
                                            doubtful.size(),
                                            doubtful.stream().limit(MOST_NAMED).toList(),
                                            BlindClients.MESSAGES_OF_QUEUE));
        }
    }

    @Override
    public Outcome stop() {
        int step = recorded.plan().step();
        if (session.call().has("force")) {
            return openOnNodes();
        }
        if (step > DECISIVE || (step == DECISIVE && !keepsOrder)) {
            throw new CommandFailed(
                    "too late to stop, the target may have taken messages: run the command to its end, and then switch the topic back");
        }
        // First, since this is refused if another mqadmin has gone on meanwhile.
        nodes.names().forEach(broker -> recorded.end(broker, Optional::empty));
        List<String> wereOpen = ClusterPlan.split(recorded.plan().note(OLD_WRITABLE));
        if (step >= DECISIVE - 1) { // a pause still hides this
            old.on(wereOpen.stream()).changePerm(OPEN);
            old.on(old.names().stream().filter(it -> !wereOpen.contains(it))).changePerm(CLOSED);
        }
        nodes.changePerm(
                perm ->
                        perm == QueuePermission.PAUSED
                                ? (isBack ? OPEN : CLOSED).applyAsInt(perm)
                                : perm);
        for (String broker : ClusterPlan.split(recorded.plan().note(CREATED_ON))) {
            if (nodes.find(broker)
                    .filter(it -> !it.isWritable())
                    .isPresent()) { // so it has no message
                session.brokers()
                        .tell(broker, it -> session.brokers().admin().topics().delete(it, topic));
            }
        }
        return new Outcome(
                "stopped", "Stopped. Topic '" + topic + "' takes its messages where it did.");
    }

    /** Asks no old broker, since that may be gone. */
    private Outcome openOnNodes() {
        for (String broker : nodes.names()) {
            recorded.end(
                    broker,
                    () ->
                            Optional.of(
                                    TopicChange.of(
                                            nodes.config(broker)
                                                    .withPerm(QueuePermission.READ_WRITE))));
        }
        return new Outcome("stopped", "Stopped. Topic '" + topic + "' is open on the nodes.");
    }
}
