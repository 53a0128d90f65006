package io.apogeemq.broker.offset;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.ConsumeQueueEntries;
import io.apogeemq.remoting.protocol.admin.QueryConsumeQueueRequestHeader;
import io.apogeemq.remoting.protocol.admin.QueueTimeSpan;
import io.apogeemq.remoting.protocol.group.GroupTopicHeader;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Looks into queues: their time spans (303) and their entries (321). Read-only.
 *
 * <p>Threads: the admin executor, because both read the log.
 */
final class QueueAdmin {
    private final TopicConfigs topics;
    private final ConsumerGroups consumers;
    private final ConsumerOffsets offsets;
    private final MessageStore store;
    private final String brokerName;

    QueueAdmin(
            FeatureHost host,
            TopicConfigs topics,
            ConsumerGroups consumers,
            ConsumerOffsets offsets) {
        this.topics = requireNonNull(topics, "topics");
        this.consumers = requireNonNull(consumers, "consumers");
        this.offsets = requireNonNull(offsets, "offsets");
        this.store = host.store();
        this.brokerName = host.identity().brokerName();
    }

    /** Handles QUERY_CONSUME_TIME_SPAN (303). */
    void timeSpans(RemotingCommand request, Reply reply) {
        var header = request.fields().as(GroupTopicHeader.class);
        Optional<TopicConfig> topic = topics.find(header.topic());
        if (topic.isEmpty()) {
            reply.fail(ResponseCode.TOPIC_NOT_EXIST, "topic[" + header.topic() + "] not exist");
            return;
        }
        int queues = topic.get().maxQueueNums();
        List<QueueTimeSpan> spans = new ArrayList<>();
        for (int queueId = 0; queueId < queues; queueId++) {
            spans.add(timeSpan(header.group(), header.topic(), queueId));
        }
        reply.succeedWith(QueueTimeSpan.body(spans));
    }

    private QueueTimeSpan timeSpan(String group, String topic, int queueId) {
        long min = store.minOffset(topic, queueId);
        long max = store.maxOffset(topic, queueId);
        long next = Math.max(min, Math.min(max, offsets.committed(group, topic, queueId)));
        return new QueueTimeSpan(
                new MessageQueue(topic, brokerName, queueId),
                store.storeTimestamp(topic, queueId, min),
                store.storeTimestamp(topic, queueId, Math.max(min, max - 1)),
                store.storeTimestamp(topic, queueId, Math.max(min, next - 1)),
                Math.max(0, store.ageMillis(topic, queueId, next)));
    }

    /** Handles QUERY_CONSUME_QUEUE (321). An index outside the queue gets its bounds and no entries. */
    void entries(RemotingCommand request, Reply reply) {
        var header = request.fields().as(QueryConsumeQueueRequestHeader.class);
        String topic = header.topic();
        if (header.count() < 1 || header.count() > ConsumeQueueEntries.MAX_ENTRIES) {
            reply.fail(
                    ResponseCode.INVALID_PARAMETER,
                    "count '"
                            + header.count()
                            + "' must be from 1 to "
                            + ConsumeQueueEntries.MAX_ENTRIES);
            return;
        }
        if (!store.hasQueue(topic, header.queueId())) {
            reply.fail(
                    ResponseCode.SYSTEM_ERROR,
                    "queue "
                            + header.queueId()
                            + " of topic '"
                            + topic
                            + "' does not exist, or never got a message");
            return;
        }
        String group = header.consumerGroup();
        var subscription = Optional.ofNullable(consumers.find(group).subscriptionOrNull(topic));
        long min = store.minOffset(topic, header.queueId());
        long max = store.maxOffset(topic, header.queueId());
        List<ConsumeQueueEntries.Entry> entries = new ArrayList<>();
        for (long at = header.index();
                at >= min && at < max && entries.size() < header.count();
                at++) {
            entries.add(entry(topic, header.queueId(), at, subscription));
        }
        String note =
                group.isEmpty() || subscription.isPresent()
                        ? ""
                        : group + "@" + topic + " is not online!";
        reply.succeedWith(new ConsumeQueueEntries(min, max, entries, subscription, note));
    }

    private ConsumeQueueEntries.Entry entry(
            String topic, int queueId, long queueOffset, Optional<SubscriptionData> subscription) {
        var tagsCode = new AtomicLong();
        EntryFilter noting =
                code -> {
                    tagsCode.set(code);
                    return true;
                };
        ReadResult result =
                store.readWaiting(new ReadRequest(topic, queueId, queueOffset, 1, 1, noting));
        if (result instanceof ReadResult.Found found) {
            try (found) {
                if (found.nextOffset() == queueOffset + 1) { // else the read went on over damage
                    return new ConsumeQueueEntries.Entry(
                            found.slices().get(0).physicalOffset(),
                            found.bytes(),
                            tagsCode.get(),
                            subscription.filter(it -> accepts(it, tagsCode.get())).isPresent(),
                            subscription.filter(it -> !it.isTagType()).isPresent()
                                    ? "SQL92 filters are not tried here"
                                    : "");
                }
            }
        }
        return new ConsumeQueueEntries.Entry(
                -1, 0, 0, false, "the message is damaged or has expired");
    }

    private static boolean accepts(SubscriptionData subscription, long tagsCode) {
        return subscription.isTagType()
                && (subscription.codeSet().isEmpty()
                        || subscription.codeSet().contains((int) tagsCode));
    }
}
