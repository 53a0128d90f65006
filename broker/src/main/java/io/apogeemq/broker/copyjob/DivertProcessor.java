package io.apogeemq.broker.copyjob;

import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.remoting.code.RequestRefused.invalid;

import io.apogeemq.broker.copier.CopyEngine;
import io.apogeemq.broker.copier.Job;
import io.apogeemq.broker.copier.JobProgress;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.OffsetFeature;
import io.apogeemq.broker.offset.QueueStanding;
import io.apogeemq.broker.offset.Reader;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.group.GroupKind;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.copyjob.CopyJobList;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import io.apogeemq.remoting.protocol.copyjob.DivertOrder;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * DIVERT_BACKLOG (30063): one record of the journal starts a job for what a group has not consumed, and moves the group behind
 * it. So no crash can leave messages to neither or to both. A repeated request continues that job, also after a stop.
 *
 * <p>Threads: the admin executor.
 */
final class DivertProcessor implements RequestProcessor {
    static final Permission PERMISSION =
            Permission.changing(
                    "Update on both groups, Sub on the topic, and Pub on the target",
                    (request, rights) -> {
                        DivertOrder order = WireJson.read(request.bodyBytes(), DivertOrder.class);
                        rights.noteDryRun(order.dryRun());
                        rights.requireGroup(order.group(), List.of(UPDATE));
                        rights.requireGroup(order.targetGroup(), List.of(UPDATE));
                        rights.requireTopic(order.topic(), Rights.SUB);
                        rights.requireTopic(order.targetTopic(), Rights.PUB);
                    });

    private final CopyEngine engine;
    private final CopyRules rules;
    private final MessageStore store;
    private final CopySpace space;
    private final StateFeature state;
    private final TopicConfigs topics;
    private final GroupFeature groups;
    private final OffsetFeature offsets;

    DivertProcessor(Core core, CopyEngine engine, CopyRules rules) {
        this.engine = engine;
        this.rules = rules;
        this.store = core.host().store();
        this.space = new CopySpace(store);
        this.state = core.state();
        this.topics = core.topics().configs();
        this.groups = core.groups();
        this.offsets = core.offsets();
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        DivertOrder order = WireJson.read(request.bodyBytes(), DivertOrder.class);
        state.confirmations().requireReplicas();
        Optional<Job> existing = engine.find(order.jobName());
        CopyOrder planned =
                existing.isPresent()
                        ? existing.get().spec().order().withRate(order.messagesPerSecond())
                        : backlog(order);
        rules.check(planned);
        checkGroups(order);
        readerOf(order).requireMovable();
        if (existing.isEmpty()) {
            check(order, planned);
        }
        if (order.dryRun()) {
            CopyStatus status = existing.map(Job::status).orElseGet(() -> unstarted(planned));
            reply.succeedWith(new CopyJobList(List.of(status)));
            return;
        }
        start(order, planned, reply.rights());
        var started =
                new CopyJobList(engine.find(order.jobName()).stream().map(Job::status).toList());
        Confirmations.answer(state.confirmations().confirm(), reply, started.toJson());
    }

    /** From the group's offset to the end of each queue. Of a queue without an offset, nothing counts as consumed. */
    private CopyOrder backlog(DivertOrder order) {
        String topic = order.topic();
        rules.checkTopic(topic);
        Reader reader = readerOf(order);
        List<CopyRange> ranges = new ArrayList<>();
        List<CopyRange> finished = new ArrayList<>();
        for (int queueId = 0, queues = require(topic).readQueueNums();
                queueId < queues;
                queueId++) {
            QueueStanding at = reader.standing(queueId);
            finished.addAll(reader.finished(queueId));
            long from = at.within(at.firstOpen());
            ranges.add(new CopyRange(queueId, from, topics.isMirror(topic) ? from : at.end()));
        }
        return new CopyOrder(
                order.jobName(),
                engine.brokerName(),
                topic,
                order.targetTopic(),
                true,
                CopyRange.without(ranges, finished),
                order.messagesPerSecond());
    }

    private Reader readerOf(DivertOrder order) {
        return offsets.progress().of(order.group(), order.topic());
    }

    private TopicConfig require(String topic) {
        return topics.require(topic, "topic '%s' does not exist on this broker");
    }

    private static void checkGroups(DivertOrder order) {
        for (String name : List.of(order.group(), order.targetGroup())) {
            Optional<String> problem = GroupName.problem(name);
            if (problem.isPresent()) {
                throw invalid(problem.get());
            }
        }
    }

    private void check(DivertOrder order, CopyOrder planned) {
        if (GroupName.ofRetryOrDeadLetterTopic(order.targetTopic()).isPresent()) {
            throw invalid(
                    "topic '" + order.targetTopic() + "' belongs to a group: name a new topic");
        }
        String group = order.group();
        if (groups.consumers().find(group).isBroadcasting()) {
            throw invalid(
                    "group '"
                            + group
                            + "' broadcasts: each consumer has a backlog of its own, which brokers don't know");
        }
        engine.requireRoom(false);
        if (store.state() instanceof StoreState.NotWritable closed) {
            throw RequestRefused.unavailable("this broker takes no copies: " + closed.detail());
        }
        if (order.force()) {
            return;
        }
        SubscriptionGroupConfig config = groups.configs().findOrNull(group);
        if (groups.locks().isLocked(group, order.topic())
                || (config != null && GroupKind.of(config, order.topic()) != GroupKind.PLAIN)) {
            throw invalid(
                    "group '"
                            + group
                            + "' consumes in order, which a divert does not keep: use --force to accept that");
        }
        space.require(
                space.estimatedBytes(planned), "use --force if old files are about to expire");
    }

    private static CopyStatus unstarted(CopyOrder planned) {
        return new CopyStatus(
                planned,
                CopyStatus.State.RUNNING,
                0,
                0,
                JobProgress.initial(planned, 0).queues(),
                "");
    }

    private void start(DivertOrder order, CopyOrder planned, Rights starter) {
        Map<Integer, Long> ends =
                planned.ranges().stream()
                        .collect(
                                Collectors.toMap(
                                        CopyRange::queueId, CopyRange::endOffset, Math::max));
        engine.change(
                () -> {
                    engine.claim(planned.name(), false, starter);
                    Optional<Job> existing = engine.find(planned.name());
                    if (existing.isPresent()) {
                        placeTargetGroup(order); // it may be another one this time
                        return existing.get().progress().state() == CopyStatus.State.STOPPED
                                ? engine.restarting(existing.get(), order.messagesPerSecond())
                                : engine.starting(planned);
                    }
                    List<StateEntry> entries = new ArrayList<>(engine.starting(planned));
                    entries.addAll(readerOf(order).moveTo(ends));
                    placeTargetGroup(order);
                    return entries;
                });
        offsets.wakePulls(order.group(), order.topic());
    }

    /** A new consumer starts at the end of a queue unless its group has an offset. That offset precedes the job in the log. */
    private void placeTargetGroup(DivertOrder order) {
        ConsumerOffsets committed = offsets.committed();
        String target = order.targetTopic();
        for (int queueId = 0; queueId < topics.queuesInUse(target); queueId++) {
            if (committed.committed(order.targetGroup(), target, queueId)
                    == ConsumerOffsets.NO_OFFSET) {
                committed.commit(
                        order.targetGroup(), target, queueId, store.minOffset(target, queueId));
            }
        }
        state.journal().tick();
    }
}
