package io.apogeemq.broker.growth;

import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.state.Holdings;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.broker.topic.TopicDependent;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.Remarks;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.GrowthPlan.Intake;
import io.apogeemq.remoting.protocol.growth.GrowthPlanList;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * The plans in which this broker takes part; stored in {@code config/growthPlans.json}. An entry of
 * the journal has the topic and the plan as JSON. The plan for the whole broker takes effect as it is
 * applied, so also after a start, and on a slave before it takes over.
 *
 * <p>It remembers where the latest plans have ended, since a second mqadmin may still be at work on one.
 *
 * <p>Threads: any thread reads the plans. All else is under the lock of the journal.
 */
final class GrowthPlans extends StateTable implements TopicDependent {
    private static final String NAME = "growth-plans";
    private static final int MAX_ENDED = 1000;

    private final Map<String, GrowthPlan> byTopic = new ConcurrentSkipListMap<>();
    private final Deque<GrowthPlan> ended = new ArrayDeque<>(); // the latest last
    private final TopicConfigs topics;
    private final LiveConfig live;
    private final String brokerName;

    GrowthPlans(TopicConfigs topics, LiveConfig live, String brokerName) {
        super(NAME, "growthPlans.json", Trait.CAN_BE_REBUILT);
        this.topics = topics;
        this.live = live;
        this.brokerName = brokerName;
        topics.addDependent(this);
    }

    Optional<GrowthPlan> find(String topic) {
        return Optional.ofNullable(byTopic.get(topic));
    }

    /** The number of steps with which this plan has ended here; 0 if it has not. */
    int stepsAtEnd(GrowthPlan plan) {
        return ended.stream().filter(plan::isSameAs).mapToInt(GrowthPlan::step).max().orElse(0);
    }

    /** If a plan has closed the topic for writing, that was by its last step at the latest. */
    Holdings.Scope scope(String topic) {
        boolean isClosed = topics.find(topic).filter(it -> !it.isWritable()).isPresent();
        return new Holdings.Scope(
                topic,
                find(topic)
                        .filter(plan -> isClosed)
                        .map(GrowthPlan::recordedMillis)
                        .orElse(Long.MAX_VALUE));
    }

    int size() {
        return byTopic.size();
    }

    GrowthPlanList all() {
        return new GrowthPlanList(List.copyOf(byTopic.values()));
    }

    static StateEntry entry(GrowthPlan plan) {
        return new StateEntry(NAME, plan.topic(), plan.toJson());
    }

    static StateEntry removal(String topic) {
        return StateEntry.removal(NAME, topic);
    }

    // ---- the topics' side

    /** A script that sets up topics would otherwise open a queue that a plan keeps closed. */
    @Override
    public void checkChange(TopicConfig present, TopicConfig wanted) {
        GrowthPlan plan = byTopic.get(present.topicName());
        if (plan != null
                && (wanted.perm() != present.perm()
                        || wanted.readQueueNums() != present.readQueueNums()
                        || wanted.writeQueueNums() != present.writeQueueNums())) {
            throw RequestRefused.illegalOperation(
                    "queues and permission of topic '"
                            + plan.topic()
                            + "' can't be changed until its 'mqadmin "
                            + plan.command()
                            + "' is complete or stopped");
        }
    }

    @Override
    public String whyRestricted(String topic) {
        return find(topic)
                .map(
                        plan ->
                                " while 'mqadmin %s' is under way on brokers %s; %s"
                                        .formatted(plan.command(), plan.brokers(), Remarks.MOVING))
                .orElse("");
    }

    @Override
    public boolean fences(String topic) {
        return byTopic.containsKey(topic);
    }

    @Override
    public boolean allowsDeletion(String topic, HeaderFields request) {
        long planId = request.longOr(GrowthPlan.ID_FIELD, 0);
        return planId == 0 || find(topic).filter(plan -> plan.id() == planId).isPresent();
    }

    @Override
    public boolean isMirror(String topic) {
        return find(topic).filter(it -> it.isMirrorOn(brokerName)).isPresent();
    }

    @Override
    public List<Long> mirroredBelow(String topic) {
        return find(topic)
                .filter(it -> it.step() < GrowthPlan.MOVED && it.isMirrorOn(brokerName))
                .map(it -> it.numbers(GrowthPlan.COPIES_END))
                .orElse(List.of());
    }

    List<StateEntry> entriesForDeleted(String topic) {
        return byTopic.containsKey(topic) ? List.of(removal(topic)) : List.of();
    }

    // ---- the journal's side

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        for (StateEntry entry : entries) {
            if (entry.isRemoval()) {
                topics.graces().end(entry.key()); // what the plan has closed stays so
                Optional.ofNullable(byTopic.remove(entry.key())).ifPresent(this::remember);
            } else {
                byTopic.put(entry.key(), WireJson.read(entry.value(), GrowthPlan.class));
            }
        }
        applyIntake();
    }

    private void remember(GrowthPlan plan) {
        ended.add(
                GrowthPlan.of(plan.command(), plan.topic(), plan.id(), List.of())
                        .withNote(GrowthPlan.GOAL, plan.note(GrowthPlan.GOAL))
                        .withStep(plan.step()));
        if (ended.size() > MAX_ENDED) {
            ended.remove();
        }
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        GrowthPlanList underWay = all();
        List<GrowthPlan> over = List.copyOf(ended);
        return out -> underWay.writeMembers(out.objects("ended", over));
    }

    @Override
    public void restore(JsonObject snapshot) {
        List<GrowthPlan> read = snapshot.as(GrowthPlanList.class).plans();
        List<GrowthPlan> over = snapshot.arrayOrEmpty("ended").toObjects(GrowthPlan.class);
        ended.clear();
        ended.addAll(over);
        byTopic.clear();
        read.forEach(plan -> byTopic.put(plan.topic(), plan));
        applyIntake();
    }

    /** Also without a file: the settings outlive a store that is opened again. */
    @Override
    public void loaded(boolean isComplete) {
        applyIntake();
    }

    private void applyIntake() {
        Intake intake = find(GrowthPlan.WHOLE_BROKER).map(GrowthPlan::intake).orElse(Intake.OPEN);
        live.setDrained(intake == Intake.CLOSED);
        topics.setReadOnlyInRoutes(intake != Intake.OPEN);
    }
}
