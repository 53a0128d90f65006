package io.apogeemq.broker.offset;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.ResetOffsetBody;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestRefused;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.TimeBoundary;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * INVOKE_BROKER_TO_RESET_OFFSET (222): resets a group to a time or an offset. The new offsets apply
 * at once; connected consumers learn of them by their waiting or next pull, and no consumer needs to be
 * connected.
 *
 * <p>Threads: the admin executor; the request is answered when the reset is confirmed.
 */
public final class OffsetReset {
    private static final Logger log = LoggerFactory.getLogger(OffsetReset.class);
    private static final int ALL_QUEUES = -1;

    private final ConsumerOffsets offsets;
    private final StateJournal journal;
    private final Confirmations confirmations;
    private final GroupConfigs groups;
    private final TopicConfigs topics;
    private final MessageReads store;
    private final String brokerName;
    private final ConsumerGroups consumers;
    private final BiConsumer<String, String> wakePulls;

    /** @param wakePulls ends the waiting pulls of a group in a topic */
    public OffsetReset(
            ConsumerOffsets offsets,
            StateJournal journal,
            Confirmations confirmations,
            GroupConfigs groups,
            TopicConfigs topics,
            MessageReads store,
            String brokerName,
            ConsumerGroups consumers,
            BiConsumer<String, String> wakePulls) {
        this.offsets = requireNonNull(offsets, "offsets");
        this.journal = requireNonNull(journal, "journal");
        this.confirmations = requireNonNull(confirmations, "confirmations");
        this.groups = requireNonNull(groups, "groups");
        this.topics = requireNonNull(topics, "topics");
        this.store = requireNonNull(store, "store");
        this.brokerName = requireNonNull(brokerName, "brokerName");
        this.consumers = requireNonNull(consumers, "consumers");
        this.wakePulls = requireNonNull(wakePulls, "wakePulls");
    }

    /** Handles the request; the answer has the new offset of each queue. */
    public void reset(RemotingCommand request, Reply reply) {
        var header = ResetOffsetRequestHeader.read(request.fields());
        TopicConfig topic =
                topics.find(header.topic())
                        .orElseThrow(
                                () ->
                                        new RequestRefused(
                                                ResponseCode.TOPIC_NOT_EXIST,
                                                "Topic " + header.topic() + " not exist!"));
        if (groups.findOrNull(header.group()) == null) {
            throw new RequestRefused(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "subscription group [" + header.group() + "] does not exist");
        }
        SortedMap<MessageQueue, Long> table = new TreeMap<>();
        confirmations.requireReplicas();
        move(header, targets(header, topic))
                .forEach(
                        (queueId, offset) ->
                                table.put(
                                        new MessageQueue(header.topic(), brokerName, queueId),
                                        offset));
        log.info(
                "offsets reset by an administrator group={} topic={} peer={} offsets={}",
                header.group(),
                header.topic(),
                reply.connection().remoteAddress(),
                table.values());
        Confirmations.answer(confirmations.confirm(), reply, new ResetOffsetBody(table).toJson());
    }

    private SortedMap<Integer, Long> targets(ResetOffsetRequestHeader header, TopicConfig topic) {
        SortedMap<Integer, Long> targets = new TreeMap<>();
        if (header.queueId() == ALL_QUEUES) {
            for (int queueId = 0; queueId < topic.readQueueNums(); queueId++) {
                targets.put(queueId, atTime(header, queueId));
            }
            return targets;
        }
        if (!OffsetProcessor.hasQueue(topic, header.queueId())) {
            throw new RequestRefused(
                    ResponseCode.INVALID_PARAMETER,
                    "queueId '"
                            + header.queueId()
                            + "' is not a queue of topic '"
                            + header.topic()
                            + "'");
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

    /** Without force a group can only go back; returns its new offsets. */
    private Map<Integer, Long> move(ResetOffsetRequestHeader header, Map<Integer, Long> targets) {
        ConsumerGroup group = consumers.find(header.group());
        Map<Integer, Long> after = new TreeMap<>(targets);
        Map<Integer, Long> moved = new TreeMap<>();
        targets.forEach(
                (queueId, target) -> {
                    // What a broadcasting group has here is an earlier reset, not its progress.
                    long now =
                            group.isBroadcasting()
                                    ? ConsumerOffsets.NO_OFFSET
                                    : offsets.committed(header.group(), header.topic(), queueId);
                    if (!header.force() && now != ConsumerOffsets.NO_OFFSET && target > now) {
                        after.put(queueId, now);
                    } else {
                        moved.put(queueId, target);
                    }
                });
        var reset = new GroupReset(offsets, consumers, header.group(), header.topic(), moved);
        journal.change(reset::entries);
        reset.redirectConsumers(wakePulls);
        return after;
    }
}
