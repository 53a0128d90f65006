package io.apogeemq.broker.growth;

import static io.apogeemq.remoting.code.RequestRefused.invalid;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.offset.Reader;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Sight;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.growth.GroupOffsets;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.GrowthPlanList;
import io.apogeemq.remoting.protocol.growth.GrowthStep;
import io.apogeemq.remoting.protocol.growth.TopicChange;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles GET_GROWTH_PLANS (30070) and RECORD_GROWTH_STEP (30071). A step, the topic's new settings and
 * the groups' offsets go into one record, so no crash separates them and no repetition redoes them.
 *
 * <pre>
 * the broker has      step n of the plan             end of the plan at step n
 *   no plan             recorded if n is 1             nothing to do
 *   another plan        refused                        nothing to do
 *   step n - 1          recorded                       removed
 *   step n              nothing to do                  removed
 *   a later step        nothing to do                  refused
 *   an earlier step     refused                        removed
 *   ended it at n       nothing to do                  nothing to do
 *   ended it later      nothing to do                  refused
 *   ended it earlier    refused                        nothing to do
 * </pre>
 *
 * <p>Threads: admin.
 */
final class StepProcessor {
    private static final Logger log = LoggerFactory.getLogger(StepProcessor.class);

    private static final int MAX_PLANS = 10_000;
    private static final int MAX_PLAN_BYTES = 1 << 20;

    private final GrowthPlans plans;
    private final StateFeature state;
    private final TopicFeature topics;
    private final Progress progress;
    private final MessageStore store;

    StepProcessor(Core core, GrowthPlans plans) {
        this.plans = plans;
        this.state = core.state();
        this.topics = core.topics();
        this.progress = core.progress();
        this.store = core.host().store();
    }

    void list(RemotingCommand request, Reply reply) {
        String topic = request.fields().stringOrNull("topic"); // empty is the whole broker's plan
        GrowthPlanList found =
                state.journal()
                        .read(
                                () ->
                                        topic == null
                                                ? plans.all()
                                                : new GrowthPlanList(
                                                        plans.find(topic).stream().toList()));
        Sight sight = reply.rights().sight();
        reply.succeedWith(
                new GrowthPlanList(
                        found.plans().stream()
                                .flatMap(it -> visible(it, sight).stream())
                                .toList()));
    }

    /** A plan for the whole broker concerns everybody. Notes can name any topic or group. */
    private static Optional<GrowthPlan> visible(GrowthPlan plan, Sight sight) {
        if (sight.isWhole()) {
            return Optional.of(plan);
        }
        return Optional.of(plan)
                .filter(
                        it ->
                                it.topic().equals(GrowthPlan.WHOLE_BROKER)
                                        || sight.hasTopic(it.topic()))
                .map(
                        it ->
                                new GrowthPlan(
                                        it.command(),
                                        it.topic(),
                                        it.id(),
                                        it.brokers(),
                                        it.step(),
                                        it.intake(),
                                        Map.of(),
                                        it.recordedMillis()));
    }

    void record(RemotingCommand request, Reply reply) {
        GrowthStep step = WireJson.read(request.bodyBytes(), GrowthStep.class);
        GrowthPlan plan = step.plan();
        requireValid(plan);
        state.confirmations().requireReplicas();
        if (state.journal().read(() -> apply(step))) {
            log.info(
                    "{} command={} topic={} step={} peer={}",
                    step.isEnd() ? "plan ended" : "step of a plan recorded",
                    plan.command(),
                    plan.topic(),
                    plan.step(),
                    reply.connection().remoteAddress());
        }
        topics.answerWhenRegistered(reply);
    }

    /** What groups have finished follows in records of its own. A crash before those only repeats messages. */
    private boolean apply(GrowthStep step) {
        boolean isNew = state.journal().change(() -> step.isEnd() ? ending(step) : recording(step));
        if (isNew && step.change().isPresent()) {
            for (GroupOffsets group : step.change().get().groups()) {
                progress.of(group.group(), step.plan().topic()).finish(group.finished());
            }
        }
        return isNew;
    }

    private static void requireValid(GrowthPlan plan) {
        if (!TopicName.hasLegalCharacters(plan.command())) {
            throw invalid("the command of a plan must be a plain name");
        }
        if (!plan.topic().equals(GrowthPlan.WHOLE_BROKER)) {
            TopicName.problem(plan.topic())
                    .ifPresent(
                            problem -> {
                                throw invalid(problem);
                            });
        }
        if (plan.toJson().length > MAX_PLAN_BYTES) {
            throw invalid("a plan may have at most " + MAX_PLAN_BYTES + " bytes");
        }
    }

    private List<StateEntry> recording(GrowthStep step) {
        GrowthPlan plan = step.plan();
        int stepsAtEnd = plans.stepsAtEnd(plan);
        if (stepsAtEnd > 0 && plan.step() <= stepsAtEnd) {
            return List.of();
        }
        Optional<GrowthPlan> present = plans.find(plan.topic());
        if (present.isPresent() && !present.get().isSameAs(plan)) {
            throw refused(plan, "another 'mqadmin " + present.get().command() + "' is under way");
        }
        int recorded = present.map(GrowthPlan::step).orElse(0);
        if (plan.step() <= recorded) {
            return List.of();
        }
        if (plan.step() > recorded + 1) {
            throw refused(
                    plan,
                    recorded == 0
                            ? "the plan was stopped, or its topic deleted"
                            : "this broker is at step " + recorded + "; run the command again");
        }
        if (present.isEmpty() && plans.size() >= MAX_PLANS) {
            throw refused(plan, "this broker has " + MAX_PLANS + " plans; complete or stop some");
        }
        return withChange(GrowthPlans.entry(plan.recordedAt(store.now())), step);
    }

    private List<StateEntry> ending(GrowthStep step) {
        GrowthPlan plan = step.plan();
        Optional<GrowthPlan> present = plans.find(plan.topic()).filter(plan::isSameAs);
        int recorded = present.map(GrowthPlan::step).orElseGet(() -> plans.stepsAtEnd(plan));
        if (recorded > plan.step()) {
            throw refused(plan, "another mqadmin has gone on to step " + recorded);
        }
        return present.isEmpty() ? List.of() : withChange(GrowthPlans.removal(plan.topic()), step);
    }

    private List<StateEntry> withChange(StateEntry ofPlan, GrowthStep step) {
        List<StateEntry> entries = new ArrayList<>(List.of(ofPlan));
        if (step.change().isPresent()) {
            TopicChange change = step.change().get();
            TopicConfig topic = change.config();
            if (!topic.topicName().equals(step.plan().topic())) {
                throw invalid("a step may change only the topic of its plan");
            }
            entries.addAll(topics.entriesForQueues(topic));
            change.groups().forEach(group -> entries.addAll(entriesFor(group, topic)));
        }
        return entries;
    }

    private List<StateEntry> entriesFor(GroupOffsets wanted, TopicConfig config) {
        String group = wanted.group();
        String topic = config.topicName();
        GroupName.problem(ClientGroup.parentOf(group))
                .ifPresent(
                        problem -> {
                            throw invalid(problem);
                        });
        Reader reader = progress.of(group, topic);
        Map<Integer, Long> targets = new HashMap<>();
        int queues = config.maxQueueNums();
        for (int queueId = 0; queueId < queues; queueId++) {
            long offset = wanted.offset(queueId);
            if (offset > store.nextOffset(topic, queueId)) {
                throw invalid("offset " + offset + " is beyond the end of queue " + queueId);
            }
            if (offset >= 0) {
                targets.put(queueId, offset);
            } else if (offset == GroupOffsets.BEGIN_IF_NONE
                    && !reader.standing(queueId).hasOffset()) {
                targets.put(queueId, store.minOffset(topic, queueId));
            }
        }
        for (CopyRange range : wanted.finished()) {
            if (!targets.containsKey(range.queueId())
                    || range.fromOffset() >= range.endOffset()
                    || range.endOffset() > store.nextOffset(topic, range.queueId())) {
                throw invalid("a finished range is not within queue " + range.queueId());
            }
        }
        return reader.moveTo(targets);
    }

    private static RequestRefused refused(GrowthPlan plan, String why) {
        return RequestRefused.illegalOperation(
                "step " + plan.step() + " of " + plan.command() + " is not recorded: " + why);
    }
}
