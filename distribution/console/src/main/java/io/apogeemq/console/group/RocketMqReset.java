package io.apogeemq.console.group;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.lag.OffsetMove;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;

/**
 * Previews and makes a reset on one of RocketMQ's brokers, which have no previews.
 *
 * <p>RocketMQ 4 ignores the queue and the offset of a reset request, and would move all queues to
 * their end. So does RocketMQ 5 without {@code useServerSideResetOffset}. There the offsets are
 * committed instead, which holds only while the group has no members.
 *
 * <p>Threads: confined to one request.
 */
final class RocketMqReset {
    private final AdminClient admin;
    private final BrokerNode broker;
    private final String group;
    private final String topic;
    private final TopicReader reader;
    private final SortedMap<MessageQueue, TopicOffset> ranges;
    private final Map<Integer, Long> committed = new HashMap<>();
    private final boolean resetsSingleQueues;

    RocketMqReset(AdminClient admin, BrokerNode broker, String group, String topic) {
        this.admin = admin;
        this.broker = broker;
        this.group = group;
        this.topic = topic;
        // They create a group that they are asked about.
        if (!admin.cluster().contents(broker.address()).groups().containsKey(group)) {
            throw new MqException(
                    ErrorCategory.CALLER,
                    "broker '" + broker.brokerName() + "' knows no group '" + group + "'");
        }
        this.reader = admin.reader(topic);
        this.ranges = reader.ranges(broker.brokerName());
        this.resetsSingleQueues =
                Boolean.parseBoolean(
                        admin.cluster()
                                .brokerConfig(broker.address())
                                .get("useServerSideResetOffset"));
        for (TopicLag lag : admin.backlog().onBroker(broker.address(), group, topic)) {
            lag.queues().forEach(it -> committed.put(it.queueId(), it.progress().consumerOffset()));
        }
    }

    /** What a reset to this time would do now. */
    List<OffsetMove> preview(long millis) {
        List<OffsetMove> moves = new ArrayList<>();
        ranges.forEach(
                (queue, range) -> {
                    long offset =
                            millis == Reset.LATEST
                                    ? range.maxOffset()
                                    : reader.offsetAt(queue, millis);
                    moves.add(
                            move(
                                    queue,
                                    Math.max(
                                            range.minOffset(),
                                            Math.min(offset, range.maxOffset()))));
                });
        return moves;
    }

    /** Refuses an offset that can't be set. */
    void check(MessageQueue queue, long offset) {
        TopicOffset range = ranges.get(queue);
        if (range == null || offset < range.minOffset() || offset > range.maxOffset()) {
            throw new HttpError(
                    400,
                    "plan: queue %d of broker '%s' has no offset %d; preview again"
                            .formatted(queue.queueId(), queue.brokerName(), offset));
        }
        if (!resetsSingleQueues && admin.groups().members(broker.address(), group).isPresent()) {
            throw new HttpError(
                    409,
                    "broker '"
                            + broker.brokerName()
                            + "' can't move a running group to exact offsets, so nothing was changed; stop its members, or use 'mqadmin resetOffsetByTime'");
        }
    }

    OffsetMove apply(MessageQueue queue, long offset) {
        if (resetsSingleQueues) {
            admin.backlog().reset(broker.address(), Reset.header(group, queue, offset));
        } else {
            admin.cluster()
                    .contents(broker.address())
                    .commit(group, topic, queue.queueId(), offset);
        }
        return move(queue, offset);
    }

    private OffsetMove move(MessageQueue queue, long offset) {
        long first = ranges.get(queue).minOffset();
        long from = committed.getOrDefault(queue.queueId(), first);
        long distance = offset - Math.max(from, first);
        return new OffsetMove(
                queue,
                OptionalLong.of(from),
                offset,
                OptionalLong.of(Math.max(0, distance)),
                OptionalLong.of(Math.max(0, -distance)));
    }
}
