package io.apogeemq.broker.growth;

import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.broker.topic.TopicDependent;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.GrowthPlan.Intake;
import io.apogeemq.remoting.protocol.growth.GrowthPlanList;
import io.apogeemq.remoting.server.RequestRefused;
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
 * <p>Threads: any thread reads. Changed under the lock of the journal.
 */
final class GrowthPlans implements StateTable, TopicDependent {
    private static final String NAME = "growth-plans";

    private final Map<String, GrowthPlan> byTopic = new ConcurrentSkipListMap<>();
    private final TopicConfigs topics;
    private final LiveConfig live;

    private GrowthPlans(TopicConfigs topics, LiveConfig live) {
        this.topics = topics;
        this.live = live;
    }

    static GrowthPlans open(StateJournal journal, TopicConfigs topics, LiveConfig live) {
        GrowthPlans plans = journal.open(new GrowthPlans(topics, live));
        topics.addDependent(plans);
        return plans;
    }

    Optional<GrowthPlan> find(String topic) {
        return Optional.ofNullable(byTopic.get(topic));
    }

    /** When the topic was last changed by a plan that has closed it for writing; else 2^63-1. */
    long closedSince(String topic) {
        boolean isClosed = topics.find(topic).filter(it -> !it.isWritable()).isPresent();
        return find(topic)
                .filter(plan -> isClosed)
                .map(GrowthPlan::recordedMillis)
                .orElse(Long.MAX_VALUE);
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
            throw new RequestRefused(
                    ResponseCode.ILLEGAL_OPERATION,
                    "queues and permission of topic '"
                            + plan.topic()
                            + "' can't be changed until its 'mqadmin "
                            + plan.command()
                            + "' is complete or stopped");
        }
    }

    @Override
    public List<StateEntry> entriesFor(TopicConfig topic) {
        return List.of();
    }

    @Override
    public List<StateEntry> entriesForDeleted(String topic) {
        return byTopic.containsKey(topic) ? List.of(removal(topic)) : List.of();
    }

    // ---- the journal's side

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String fileName() {
        return "growthPlans.json";
    }

    @Override
    public boolean canBeRebuilt() {
        return true;
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        for (StateEntry entry : entries) {
            if (entry.isRemoval()) {
                byTopic.remove(entry.key());
            } else {
                byTopic.put(entry.key(), GrowthPlan.fromJson(entry.value()));
            }
        }
        applyIntake();
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        return all()::writeMembers;
    }

    @Override
    public void restore(JsonObject snapshot) {
        List<GrowthPlan> read = GrowthPlanList.read(snapshot).plans();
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
