package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.error.ClientException;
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
import java.util.Set;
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
    public static final String COMMAND = "topicSwitch";

    // Names of notes. The first three list brokers.
    public static final String OLD = "old";
    public static final String OLD_WRITABLE = "oldWritable";
    public static final String CREATED_ON = "createdOn";
    public static final String QUEUES = "queues";
    public static final String IS_BACK = "isBack";
    public static final String KEEPS_ORDER = "keepsOrder";
    public static final String IS_THERE = "isThere";

    /** The option that names the old replica sets whose master is lost. */
    public static final String IGNORE_MASTER = "ignoreMaster";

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
    private final List<String> leftOut;

    /**
     * @param lacking the old brokers that have no master now
     * @param gone those of them that have no slave either
     */
    public Switch(
            Session session,
            RecordedPlan recorded,
            List<String> allNodeSets,
            Set<String> lacking,
            Set<String> gone) {
        this.session = session;
        this.recorded = recorded;
        this.allNodeSets = allNodeSets;
        GrowthPlan plan = recorded.plan();
        this.topic = plan.topic();
        this.isBack = Boolean.parseBoolean(plan.note(IS_BACK));
        this.keepsOrder = Boolean.parseBoolean(plan.note(KEEPS_ORDER));
        this.nodes = new Side(session.brokers(), topic, plan.brokers());
        List<String> planned = ClusterPlan.split(plan.note(OLD));
        // Without order, it only matters that a topic opens on the nodes. A stop must reach all
        // that it has closed.
        boolean needsMasters =
                isBack || keepsOrder || session.options().mode() == PlanOptions.Mode.STOP;
        List<String> spared =
                planned.stream()
                        .filter(it -> !needsMasters || session.names(IGNORE_MASTER).contains(it))
                        .toList();
        session.brokers().readFromSlaves(spared);
        this.leftOut = spared.stream().filter(lacking::contains).toList();
        this.old =
                new Side(
                        session.brokers(),
                        topic,
                        planned.stream()
                                .filter(it -> !(spared.contains(it) && gone.contains(it)))
                                .toList());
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
                "switch topic '%s' from %s to %s%s"
                        .formatted(
                                topic,
                                groups.source().names(),
                                groups.target().names(),
                                keepsOrder ? ", in order" : ""),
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
        return List.of(); // the first step finds the clients that the target refuses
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
        String model =
                old.names().stream()
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new CommandFailed(
                                                "the old brokers of the topic are down; start one, or end the plan with --stop"));
        return old.config(model).withQueueNums(queues, queues).withPerm(0);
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
        var readers =
                new SwitchingGroups(
                        session, drained(groups.source().names().stream()), groups.target());
        var ends = readers.source().ranges();
        recorded.await(() -> readers.unread(ends));
    }

    /** An orderly consumer reads no slave, since only a master locks queues. */
    private Side drained(Stream<String> brokers) {
        return old.on(brokers.filter(it -> !leftOut.contains(it)));
    }

    /** Apache's brokers take sends for a read-only topic, so only queues that stay still show that all producers have stopped. */
    private void drainSource() {
        old.changePerm(isBack ? AS_IT_IS : CLOSED);
        session.awaitRoutes();
        // The target may have been open before, and its keys then change their queues too.
        Side both = drained(Stream.concat(old.names().stream(), nodes.names().stream()));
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
                    "done",
                    "Topic '%s' takes its messages on %s already.".formatted(topic, place)
                            + ofMissingMasters());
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
                                .formatted(topic, place)
                        + ofMissingMasters());
    }

    private String ofMissingMasters() {
        List<String> open =
                Stream.concat(
                                leftOut.stream(),
                                old.names().stream()
                                        .filter(it -> session.brokers().standIn(it).isPresent()))
                        .distinct()
                        .toList();
        return open.isEmpty()
                ? ""
                : " It is still writable on %s, so repeat this command when the master is back."
                        .formatted(String.join(", ", open));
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
            session.call()
                    .detail(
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
        // The plan goes last, so that a stop which fails here can be repeated. A pause still hides
        // the change.
        restoreOld(step);
        try {
            nodes.names().forEach(broker -> recorded.end(broker, () -> unpaused(broker)));
        } catch (CommandFailed e) {
            if (hasChangedOld(step) && !(e.getCause() instanceof ClientException)) {
                old.changePerm(isBack ? OPEN : CLOSED); // another mqadmin has gone on
            }
            throw e;
        }
        restoreOld(step); // such a one may have repeated its change instead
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

    /** The step that follows this one may have been prepared. */
    private boolean hasChangedOld(int step) {
        return step >= (isBack ? DECISIVE - 1 : DECISIVE);
    }

    private void restoreOld(int step) {
        if (!hasChangedOld(step)) {
            return;
        }
        List<String> wereOpen = ClusterPlan.split(recorded.plan().note(OLD_WRITABLE));
        try {
            old.on(old.names().stream().filter(wereOpen::contains)).changePerm(OPEN);
            old.on(old.names().stream().filter(it -> !wereOpen.contains(it))).changePerm(CLOSED);
        } catch (ClientException e) {
            throw new CommandFailed(
                    e.getMessage()
                            + ". Repeat --stop when that broker is back. To send to the nodes at once, whatever the order, use --stop --force",
                    e);
        }
    }

    private Optional<TopicChange> unpaused(String broker) {
        return nodes.find(broker)
                .filter(it -> it.perm() == QueuePermission.PAUSED)
                .map(
                        it ->
                                TopicChange.of(
                                        it.withPerm(
                                                (isBack ? OPEN : CLOSED).applyAsInt(it.perm()))));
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
