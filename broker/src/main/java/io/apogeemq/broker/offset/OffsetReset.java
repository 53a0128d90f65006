package io.apogeemq.broker.offset;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.history.DeliveryNotes;
import io.apogeemq.broker.history.Note;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.ClientQuirk;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.ResetOffsetBody;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.admin.SkipMessageRequestHeader;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.lag.CloneGroupOffsetRequestHeader;
import io.apogeemq.remoting.protocol.lag.OffsetMove;
import io.apogeemq.remoting.protocol.lag.OffsetMoves;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.TimeBoundary;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a group: to a time or an offset (INVOKE_BROKER_TO_RESET_OFFSET, 222), or to the offsets of
 * another group (CLONE_GROUP_OFFSET, 314). The new offsets apply at once; connected consumers learn of
 * them by their waiting or next pull, and no consumer needs to be connected.
 *
 * <p>Each has a preview, which makes the same {@link ResetPlan} and does not apply it. Previews have
 * codes of their own, because RocketMQ's broker would ignore a flag and move the group.
 *
 * <p>Threads: the admin executor; a change is answered when it is confirmed.
 */
public final class OffsetReset {
    private static final Logger log = LoggerFactory.getLogger(OffsetReset.class);
    private static final int ALL_QUEUES = -1;
    private static final long ANYWHERE = -1;
    private static final int MAX_ANSWER_BYTES =
            FrameDecoder.MAX_FRAME_BYTES - 4096; // less a header

    private final ConsumerOffsets offsets;
    private final StateJournal journal;
    private final Confirmations confirmations;
    private final GroupConfigs groups;
    private final Progress progress;
    private final DeliveryNotes notes;
    private final Function<String, Optional<TopicConfig>> topics;
    private final MessageReads store;
    private final String brokerName;
    private final ConsumerGroups consumers;
    private final BiConsumer<String, String> wakePulls;

    OffsetReset(
            FeatureHost host,
            StateFeature state,
            GroupFeature groups,
            OffsetFeature offsets,
            DeliveryNotes notes,
            Function<String, Optional<TopicConfig>> topics) {
        this.offsets = offsets.committed();
        this.progress = offsets.progress();
        this.notes = notes;
        this.journal = state.journal();
        this.confirmations = state.confirmations();
        this.groups = groups.configs();
        this.topics = requireNonNull(topics, "topics");
        this.store = host.store();
        this.brokerName = host.identity().brokerName();
        this.consumers = groups.consumers();
        this.wakePulls = offsets::wakePulls;
    }

    public void reset(RemotingCommand request, Reply reply) {
        apply(planReset(request), ANYWHERE, reply);
    }

    /** Has a code of its own, because RocketMQ's broker would ignore the condition. */
    public void skip(RemotingCommand request, Reply reply) {
        apply(planReset(request), SkipMessageRequestHeader.read(request.fields()).ifAt(), reply);
    }

    public void previewReset(RemotingCommand request, Reply reply) {
        show(planReset(request), reply);
    }

    public void cloneGroup(RemotingCommand request, Reply reply) {
        ResetPlan plan = planClone(request);
        groups.findOrCreate(plan.group(), reply);
        apply(plan, ANYWHERE, reply);
    }

    public void previewClone(RemotingCommand request, Reply reply) {
        show(planClone(request), reply);
    }

    /** Moves a group forward in any of its queues, also light ones. The caller has the change confirmed. */
    public void skipTo(String group, Map<MessageQueue, Long> targets, Reply reply) {
        ResetPlan plan = new ResetPlan(progress, group, false);
        targets.forEach((queue, target) -> plan.move(queue, target, true));
        journal.change(
                () -> {
                    List<StateEntry> entries = new ArrayList<>();
                    plan.targets().keySet().removeIf(it -> topics.apply(it).isEmpty());
                    plan.targets()
                            .forEach((it, to) -> entries.addAll(progress.of(group, it).moveTo(to)));
                    return entries;
                });
        plan.moves().forEach(move -> note(group, move, reply));
        plan.targets().keySet().forEach(topic -> wakePulls.accept(group, topic));
    }

    private ResetPlan planReset(RemotingCommand request) {
        var header = request.fields().as(ResetOffsetRequestHeader.class);
        TopicConfig topic = requireTopic(header.topic());
        requireGroup(header.group());
        progress.of(header.group(), header.topic()).requireMovable();
        ResetPlan plan = newPlan(header.group());
        boolean maySkip =
                header.force() || (header.queueId() != ALL_QUEUES && header.offset() >= 0);
        targets(header, topic)
                .forEach(
                        (queueId, target) ->
                                plan.move(
                                        new MessageQueue(header.topic(), brokerName, queueId),
                                        target,
                                        maySkip));
        return plan;
    }

    private SortedMap<Integer, Long> targets(ResetOffsetRequestHeader header, TopicConfig topic) {
        SortedMap<Integer, Long> targets = new TreeMap<>();
        if (header.queueId() == ALL_QUEUES) {
            for (int queueId = 0; queueId < topic.readQueueNums(); queueId++) {
                targets.put(queueId, atTime(header, queueId));
            }
            return targets;
        }
        if (!topic.hasQueue(header.queueId())) {
            throw OffsetProcessor.noQueue(header.topic(), header.queueId());
        }
        targets.put(
                header.queueId(),
                header.offset() < 0
                        ? atTime(header, header.queueId())
                        : inRange(header, header.queueId()));
        return targets;
    }

    private long atTime(ResetOffsetRequestHeader header, int queueId) {
        long end = store.maxOffset(header.topic(), queueId);
        if (header.timestamp() < 0) {
            return end;
        }
        long found =
                store.offsetByTime(header.topic(), queueId, header.timestamp(), TimeBoundary.LOWER);
        return found == MessageStore.NONE
                ? end
                : Math.max(found, store.minOffset(header.topic(), queueId));
    }

    private long inRange(ResetOffsetRequestHeader header, int queueId) {
        long begin = store.minOffset(header.topic(), queueId);
        long end = store.maxOffset(header.topic(), queueId);
        if (header.offset() < begin || header.offset() > end) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR,
                    "offset '"
                            + header.offset()
                            + "' is not in queue '"
                            + queueId
                            + "', which has "
                            + begin
                            + " to "
                            + end);
        }
        return header.offset();
    }

    /** Queues in which the source has no offset are left as they are. */
    private ResetPlan planClone(RemotingCommand request) {
        var header = request.fields().as(CloneGroupOffsetRequestHeader.class);
        requireSource(header);
        if (!groups.mayCreate(header.destGroup())) {
            requireGroup(header.destGroup());
        }
        ResetPlan plan = newPlan(header.destGroup());
        for (TopicConfig topic : clonedTopics(header)) {
            String name = topic.topicName();
            Reader reader = progress.of(header.srcGroup(), name);
            reader.requireMovable();
            progress.of(header.destGroup(), name).requireMovable();
            for (int queueId = 0; topic.hasQueue(queueId); queueId++) {
                var source = reader.standing(queueId);
                if (source.hasOffset()) {
                    plan.move(
                            new MessageQueue(name, brokerName, queueId),
                            source.within(source.firstOpen()),
                            true);
                }
            }
        }
        return plan;
    }

    private void requireSource(CloneGroupOffsetRequestHeader header) {
        String source = header.srcGroup();
        if (source.equals(header.destGroup())) {
            throw RequestRefused.invalid(
                    "group '" + source + "' is both source and destination; name two groups");
        }
        if (consumers.find(source).isBroadcasting()) {
            throw RequestRefused.invalid(
                    "group '"
                            + source
                            + "' is broadcasting, so its members keep their own offsets; reset '"
                            + header.destGroup()
                            + "' to a time instead");
        }
        if (!offsets.hasGroup(source)) {
            requireGroup(source);
        }
    }

    private List<TopicConfig> clonedTopics(CloneGroupOffsetRequestHeader header) {
        if (!header.topic().isEmpty()) {
            return List.of(requireTopic(header.topic()));
        }
        ConsumerGroup source = consumers.find(header.srcGroup());
        boolean takesAll = header.offline() || source.subscriptions().isEmpty();
        return progress.topicsOf(header.srcGroup()).stream()
                .filter(topic -> !TopicName.isRetry(topic)) // no other group reads it
                .filter(topic -> takesAll || source.subscriptionOrNull(topic) != null)
                .flatMap(topic -> topics.apply(topic).stream())
                .toList();
    }

    private ResetPlan newPlan(String group) {
        return new ResetPlan(progress, group, consumers.find(group).isBroadcasting());
    }

    private TopicConfig requireTopic(String topic) {
        return topics.apply(topic)
                .orElseThrow(
                        () ->
                                new RequestRefused(
                                        ResponseCode.TOPIC_NOT_EXIST,
                                        "Topic " + topic + " not exist!"));
    }

    private void requireGroup(String group) {
        if (groups.findOrNull(group) == null) {
            throw new RequestRefused(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "subscription group [" + group + "] does not exist");
        }
    }

    private static void show(ResetPlan plan, Reply reply) {
        reply.succeed(null, answerTo(plan));
    }

    private void apply(ResetPlan plan, long ifAt, Reply reply) {
        byte[] answer = answerTo(plan);
        if (!reply.rights().isSuperUser()) {
            plan.targets()
                    .keySet()
                    .forEach(
                            topic ->
                                    groups.charges()
                                            .pulling(plan.group(), requireTopic(topic), reply));
        }
        confirmations.requireReplicas();
        journal.read(() -> move(plan, ifAt));
        plan.moves().forEach(move -> note(plan.group(), move, reply));
        if (ifAt != ANYWHERE) {
            plan.moves().forEach(move -> tellPushConsumers(plan.group(), move));
        }
        plan.targets().forEach((topic, targets) -> redirect(plan.group(), topic, targets));
        log.info(
                "offsets reset by an administrator group={} peer={} offsets={}",
                plan.group(),
                reply.connection().remoteAddress(),
                plan.targets());
        Confirmations.answer(confirmations.confirm(), reply, answer);
    }

    private boolean move(ResetPlan plan, long ifAt) {
        // Planning reads the disk, outside the lock: either may have been deleted since.
        requireGroup(plan.group());
        plan.targets().keySet().forEach(this::requireTopic);
        if (ifAt != ANYWHERE) {
            plan.moves().forEach(move -> requireAt(plan.group(), move, ifAt));
        }
        List<StateEntry> entries = new ArrayList<>();
        Map<Reader, List<CopyRange>> finished = new HashMap<>();
        for (var topic : plan.targets().entrySet()) {
            Reader reader = progress.of(plan.group(), topic.getKey());
            Map<Integer, Long> targets = topic.getValue();
            // A skip frees what the stuck consumer holds, but repeats nothing that is finished.
            if (ifAt != ANYWHERE) {
                finished.put(
                        reader,
                        targets.keySet().stream()
                                .flatMap(id -> reader.finished(id).stream())
                                .toList());
            }
            entries.addAll(reader.moveTo(targets));
            for (String own : offsets.clientGroupsOf(topic.getKey())) {
                if (ifAt == ANYWHERE && ClientGroup.parentOf(own).equals(plan.group())) {
                    Reader client = progress.of(own, topic.getKey());
                    Map<Integer, Long> its = plan.targetsOf(client, topic.getKey());
                    entries.addAll(its.isEmpty() ? List.of() : client.moveTo(its));
                }
            }
        }
        boolean hasMoved = journal.change(() -> entries);
        finished.forEach(Reader::finish);
        return hasMoved;
    }

    private void note(String group, OffsetMove move, Reply reply) {
        long before = move.from().orElse(move.offset()); // unknown in a group that broadcasts
        notes.add(
                move.offset() < before ? Note.Kind.REWOUND : Note.Kind.SKIPPED,
                group,
                move.queue().topic(),
                move.queue().queueId(),
                Math.min(before, move.offset()),
                Math.max(before, move.offset()),
                reply,
                EntryFilter.ALL,
                0);
    }

    /** A consumer that is stuck fills its buffer and stops pulling, so no answer to a pull would reach it. */
    private void tellPushConsumers(String name, OffsetMove move) {
        ConsumerGroup group = consumers.find(name);
        if (group.consumeType() != ConsumeType.CONSUME_PASSIVELY) {
            return;
        }
        var header = new ResetOffsetRequestHeader(move.queue().topic(), name, -1, -1, -1, true);
        byte[] body =
                new ResetOffsetBody(new TreeMap<>(Map.of(move.queue(), move.offset()))).toJson();
        for (var member : group.members()) {
            if (!ClientQuirk.READS_RESETS_AS_LIST.appliesTo(member.language())) {
                member.connection()
                        .oneway(
                                RemotingCommand.request(
                                        RequestCode.RESET_CONSUMER_CLIENT_OFFSET, header, body));
            }
        }
    }

    /** Makes connected consumers follow at once. */
    private void redirect(String name, String topic, Map<Integer, Long> targets) {
        ConsumerGroup group = consumers.find(name);
        if (group.isBroadcasting()) {
            targets.forEach(
                    (id, offset) -> offsets.reset(name, topic, id, offset, group.members()));
        }
        wakePulls.accept(name, topic);
    }

    private void requireAt(String group, OffsetMove move, long wanted) {
        MessageQueue queue = move.queue();
        long next = progress.of(group, queue.topic()).standing(queue.queueId()).next();
        if (next != wanted) {
            throw RequestRefused.illegalOperation(
                    "nothing was skipped: group '" + group + "' has moved on to offset " + next);
        }
        // A stuck member still holds a message from before the reset. Passing it would undo that.
        if (move.offset() > next + 1
                && offsets.isResetPending(group, queue.topic(), queue.queueId())) {
            throw RequestRefused.illegalOperation(
                    "nothing was skipped: group '"
                            + group
                            + "' was reset to offset "
                            + next
                            + ", and its member has not followed yet; wait, or restart the member");
        }
    }

    /** A change whose answer no frame holds would be reported as failed, so it is not made. */
    private static byte[] answerTo(ResetPlan plan) {
        var moves = new OffsetMoves(plan.moves());
        byte[] answer = moves.toJson();
        if (answer.length > MAX_ANSWER_BYTES) {
            answer = moves.withoutDetails().toJson();
        }
        if (answer.length > MAX_ANSWER_BYTES) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR,
                    "nothing was changed: "
                            + plan.moves().size()
                            + " queues don't fit into an answer; name one topic, or one queue");
        }
        return answer;
    }
}
