package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.operations.growth.QueueChange.Queues;
import io.apogeemq.remoting.protocol.growth.GroupOffsets;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.TopicChange;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Adds queues to a topic. Consumers learn of them before producers do, so nobody skips their first
 * messages. To keep order it is the other way round, and consumers get the new queues only when they
 * have read all that the keys of those queues left in the old ones.
 *
 * <p>Every step gives each group an offset at the beginning of the new queues, unless it has one. That
 * covers groups that are offline, and those that appear between two steps.
 */
public final class Expansion implements Operation {
    // Names of notes; those with a dot are followed by the name of a broker.
    static final String CHANGE = "change.";
    static final String KEEPS_ORDER = "keepsOrder";
    private static final String OLD_ENDS = "oldEnds.";

    private static final int ENDS_NOTED = 2; // a step

    private final Session session;
    private final Brokers brokers;
    private final RecordedPlan recorded;
    private final String topic;
    private final boolean keepsOrder;
    private final SortedMap<String, QueueChange> changes = new TreeMap<>(); // by broker

    public Expansion(Session session, RecordedPlan recorded) {
        this.session = session;
        this.brokers = session.brokers();
        this.recorded = recorded;
        GrowthPlan plan = recorded.plan();
        this.topic = plan.topic();
        this.keepsOrder = Boolean.parseBoolean(plan.note(KEEPS_ORDER));
        for (String broker : plan.brokers()) {
            if (!plan.note(CHANGE + broker).isEmpty()) {
                changes.put(broker, QueueChange.of(recorded.plan().numbers(CHANGE + broker)));
            }
        }
    }

    /** Whether the topic has the queues already. */
    boolean isEmpty() {
        return changes.isEmpty();
    }

    @Override
    public Plan describe() {
        if (isEmpty()) {
            return new Plan("leave topic '" + topic + "' as it is", List.of(), List.of("nothing"));
        }
        String queues =
                changes.entrySet().stream()
                        .map(
                                it ->
                                        "from %d to %d queues on '%s'"
                                                .formatted(
                                                        it.getValue().before().writable(),
                                                        it.getValue().after().write(),
                                                        it.getKey()))
                        .collect(Collectors.joining(", "));
        return new Plan(
                        "expand topic '" + topic + "' " + queues,
                        steps().stream().map(Step::words).toList(),
                        keepsOrder
                                ? List.of(
                                        "keys that move to a new queue wait for the slowest group",
                                        "each producer's messages with one key stay in order",
                                        "broadcasting consumers may skip the first messages of new queues")
                                : List.of(
                                        "consumers rebalance; no send is refused",
                                        "keys move to other queues, so their order is lost (see --keepOrder)",
                                        "a backlog stays in its queues (see topicDivert)"))
                .warningOf(effectsOfItsType());
    }

    private List<String> effectsOfItsType() {
        var effects = new Effects(brokers);
        List<String> warnings = new ArrayList<>();
        changes.forEach(
                (broker, change) -> {
                    String model = isNew(broker) ? recorded.plan().brokers().get(0) : broker;
                    warnings.addAll(
                            effects.onBroker(
                                    model, topic, broker, OptionalInt.of(change.after().write())));
                });
        return warnings;
    }

    @Override
    public List<String> accessGaps() {
        List<String> added = changes.keySet().stream().filter(this::isNew).toList();
        return added.isEmpty()
                ? List.of()
                : brokers.namesInRoute(topic).stream()
                        .filter(it -> !added.contains(it))
                        .limit(1)
                        .flatMap(source -> brokers.accessGaps(source, added).stream())
                        .toList();
    }

    /** Whether it took no messages of the topic before. */
    private boolean isNew(String broker) {
        return changes.containsKey(broker) && changes.get(broker).before().writable() == 0;
    }

    private List<Step> steps() {
        String wait = "wait " + session.routeWaitWords() + " for routes, then ";
        if (!keepsOrder) {
            return List.of(
                    new Step(
                            "make the new queues readable, with an offset for each group",
                            plan -> plan,
                            changeTo(QueueChange::readable)),
                    new Step(
                            wait + "make them writable",
                            Step.after(session::awaitRoutes),
                            changeTo(QueueChange::after)));
        }
        return List.of(
                new Step(
                        "make the new queues writable, with an offset for each group",
                        plan -> plan,
                        changeTo(QueueChange::writable)),
                new Step(
                        wait + "note where the old queues end",
                        this::noteOldEnds,
                        changeTo(QueueChange::writable)),
                new Step(
                        "wait until every group has passed those ends, then make the new queues readable",
                        Step.after(() -> recorded.await(this::unreadOldMessages)),
                        changeTo(QueueChange::after)));
    }

    @Override
    public Remaining waitingFor() {
        return keepsOrder && recorded.plan().step() == ENDS_NOTED
                ? unreadOldMessages()
                : Remaining.NOTHING;
    }

    /** Runs the first step only, so that several topics can share the wait for routes. */
    void begin() {
        recorded.advance(steps(), 1, index -> {});
    }

    @Override
    public Outcome run() {
        if (isEmpty()) {
            return new Outcome("done", "Topic '" + topic + "' has these queues already.");
        }
        complete(session.report()::step);
        return new Outcome("done", "Topic '" + topic + "' is expanded.");
    }

    void complete(IntConsumer announce) {
        List<Step> steps = steps();
        recorded.advance(steps, steps.size(), announce);
        end(broker -> Optional.empty());
    }

    /** Queues that may hold messages become readable. Others stay empty, and do no harm. */
    @Override
    public Outcome stop() {
        end(keepsOrder ? changeTo(QueueChange::after) : broker -> Optional.empty());
        return new Outcome(
                "stopped",
                keepsOrder
                        ? "Stopped. The new queues are in use; keys that moved may be out of order."
                        : "Stopped. Queues that were not writable yet stay so; a new topicExpand opens them.");
    }

    /** The first broker comes last: a drain looks for its expansions there. */
    private void end(Function<String, Optional<TopicChange>> change) {
        List<String> names = recorded.plan().brokers();
        for (int i = names.size() - 1; i >= 0; i--) {
            String broker = names.get(i);
            recorded.end(broker, () -> change.apply(broker));
        }
    }

    private Function<String, Optional<TopicChange>> changeTo(Function<QueueChange, Queues> stage) {
        return broker ->
                Optional.ofNullable(changes.get(broker))
                        .map(change -> change(broker, change, stage.apply(change)));
    }

    private TopicChange change(String broker, QueueChange planned, Queues wanted) {
        SortedMap<String, TopicWork> placement = placement();
        if (placement.containsKey(broker)
                && !Queues.of(placement.get(broker).config()).equals(planned.before())) {
            recorded.requireBegunOn(broker);
        }
        String first = recorded.plan().brokers().get(0);
        if (isNew(broker)) {
            new Handover(session, broker)
                    .settings(
                            topic,
                            placement.values().stream()
                                    .flatMap(it -> it.readers().stream())
                                    .toList(),
                            recorded.plan().brokers().stream()
                                    .filter(it -> placement.containsKey(it) && !isNew(it))
                                    .toList());
        }
        List<Long> offsets =
                IntStream.range(0, Math.max(wanted.read(), wanted.write()))
                        .mapToObj(
                                id ->
                                        id < planned.firstNewQueue()
                                                ? GroupOffsets.NONE
                                                : GroupOffsets.BEGIN_IF_NONE)
                        .toList();
        String model = placement.containsKey(broker) ? broker : first;
        return new TopicChange(
                wanted.applyTo(brokers.topic(model, topic).config()),
                groups(placement).stream().map(group -> new GroupOffsets(group, offsets)).toList());
    }

    private GrowthPlan noteOldEnds(GrowthPlan plan) {
        session.awaitRoutes();
        GrowthPlan noted = plan;
        for (String broker : plan.brokers()) {
            List<Long> ends = brokers.topic(broker, topic).ends();
            int old =
                    changes.containsKey(broker) ? changes.get(broker).firstNewQueue() : ends.size();
            if (old > 0) {
                noted = noted.withNote(OLD_ENDS + broker, RecordedPlan.note(ends.subList(0, old)));
            }
        }
        return noted;
    }

    private Remaining unreadOldMessages() {
        SortedMap<String, TopicWork> placement = placement();
        SortedSet<String> groups = groups(placement);
        groups.removeAll(session.names("ignoreGroup"));
        List<Remaining> behind = new ArrayList<>();
        for (String group : groups) {
            long unread = 0;
            for (Map.Entry<String, TopicWork> placed : placement.entrySet()) {
                String note = OLD_ENDS + placed.getKey();
                if (!recorded.plan().note(note).isEmpty()) {
                    TopicWork work = placed.getValue();
                    unread += work.unread(work.offsetsOf(group), recorded.plan().numbers(note));
                }
            }
            behind.add(Remaining.unread(group, topic, unread));
        }
        return Remaining.of(behind);
    }

    /** The topic on the brokers that have the plan, or are about to. */
    private SortedMap<String, TopicWork> placement() {
        SortedMap<String, TopicWork> placement = new TreeMap<>();
        boolean isStopping = session.options().mode() == PlanOptions.Mode.STOP;
        for (String broker : recorded.plan().brokers()) {
            if (!isStopping || recorded.isOn(broker)) {
                brokers.findTopic(broker, topic).ifPresent(work -> placement.put(broker, work));
            }
        }
        return placement;
    }

    private static SortedSet<String> groups(Map<String, TopicWork> placement) {
        SortedSet<String> groups = new TreeSet<>();
        placement.values().forEach(work -> work.groups().forEach(it -> groups.add(it.group())));
        placement.values().forEach(work -> work.broadcasting().forEach(groups::remove));
        return groups;
    }
}
