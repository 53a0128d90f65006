package io.apogeemq.client.admin;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.compress.UnpackedMessages;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.offset.GetMaxOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.OffsetResponseHeader;
import io.apogeemq.remoting.protocol.offset.QueueHeader;
import io.apogeemq.remoting.protocol.offset.SearchOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageResponseHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Reads the queues of a topic at any offset, without joining a group or changing offsets. Uses the
 * route at the time of its creation.
 *
 * <p>Threads: safe for any thread; each operation waits for its response.
 */
public final class TopicReader {
    static final int PULL_BATCH = 32;

    private final AdminCalls calls;
    private final String topic;
    private final String group;
    private final Map<String, String> addressByBroker = new HashMap<>(); // filled once
    private final List<MessageQueue> queues;

    TopicReader(AdminCalls calls, String topic, String group, TopicRouteData route) {
        this.calls = calls;
        this.topic = requireNonNull(topic, "topic");
        this.group = requireNonNull(group, "group");
        for (BrokerData broker : route.brokerDatas()) {
            if (!broker.brokerAddrs().isEmpty()) {
                addressByBroker.put(broker.brokerName(), Topics.addressOf(broker));
            }
        }
        List<MessageQueue> readable = new ArrayList<>();
        for (QueueData data : route.queueDatas()) {
            if (QueuePermission.isReadable(data.perm())
                    && addressByBroker.containsKey(data.brokerName())) {
                for (int id = 0; id < data.readQueueNums(); id++) {
                    readable.add(new MessageQueue(topic, data.brokerName(), id));
                }
            }
        }
        readable.sort(null);
        this.queues = List.copyOf(readable);
    }

    /** For one queue of one broker, which needs no route. */
    TopicReader(AdminCalls calls, MessageQueue queue, String group, String address) {
        this.calls = calls;
        this.topic = queue.topic();
        this.group = group;
        this.queues = List.of(queue);
        addressByBroker.put(queue.brokerName(), address);
    }

    /** The readable queues, sorted. */
    public List<MessageQueue> queues() {
        return queues;
    }

    /** The offsets of the readable queues on one broker, with one request. */
    public SortedMap<MessageQueue, TopicOffset> ranges(String brokerName) {
        String address = addressOf(new MessageQueue(topic, brokerName, 0));
        var ranges = new TreeMap<>(new BrokerContents(calls, address).queues(topic));
        ranges.keySet().retainAll(new HashSet<>(queues));
        return ranges;
    }

    /** The minimum offset. */
    public long minOffset(MessageQueue queue) {
        return offset(
                "the first offset of " + words(queue),
                queue,
                RequestCode.GET_MIN_OFFSET,
                new QueueHeader(topic, queue.queueId()));
    }

    /** The maximum offset, which the next message will get. */
    public long maxOffset(MessageQueue queue) {
        return offset(
                "the end of " + words(queue),
                queue,
                RequestCode.GET_MAX_OFFSET,
                new GetMaxOffsetRequestHeader(topic, queue.queueId(), true));
    }

    /** The offset of the first message stored at that time or later. */
    public long offsetAt(MessageQueue queue, long timestampMillis) {
        return offset(
                "the offset of time " + timestampMillis + " in " + words(queue),
                queue,
                RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                new SearchOffsetRequestHeader(
                        topic,
                        queue.queueId(),
                        timestampMillis,
                        SearchOffsetRequestHeader.Boundary.LOWER));
    }

    /**
     * Reads the messages of a range in order.
     *
     * @param end offset behind the last one
     * @param reader takes a message, and says whether it wants the next one
     */
    public void read(MessageQueue queue, long begin, long end, Predicate<MessageExt> reader) {
        long offset = begin;
        while (offset < end) {
            PulledMessages pulled = pull(queue, offset, PULL_BATCH);
            for (MessageExt message : pulled.messages()) {
                if (message.queueOffset() >= end || !reader.test(message)) {
                    return;
                }
            }
            if (pulled.nextOffset() <= offset) {
                return; // no progress: the end moved, or the broker returns no more
            }
            offset = pulled.nextOffset();
        }
    }

    /** Pulls stored messages from an offset; returns immediately if there are none. */
    public PulledMessages pull(MessageQueue queue, long offset, int maxMessages) {
        return pull(
                queue,
                offset,
                maxMessages,
                Integer.MAX_VALUE,
                SubscriptionData.TAG,
                SubscriptionData.ALL);
    }

    /**
     * The same with a filter. Brokers compare only the hashes of tags.
     *
     * @param maxBytes does not hold for the first message
     * @param filterType {@code TAG} or {@code SQL92}
     */
    public PulledMessages pull(
            MessageQueue queue,
            long offset,
            int maxMessages,
            int maxBytes,
            String filterType,
            String filter) {
        var header =
                new PullMessageRequestHeader(
                        group,
                        topic,
                        queue.queueId(),
                        offset,
                        maxMessages,
                        PullSysFlag.SUBSCRIPTION,
                        0,
                        0,
                        filter,
                        0,
                        filterType,
                        maxBytes,
                        -1,
                        "");
        String what = "a pull of " + words(queue) + " at offset " + offset;
        RemotingCommand response =
                calls.answer(
                        what,
                        addressOf(queue),
                        RemotingCommand.request(RequestCode.PULL_MESSAGE, header));
        try {
            return switch (response.code()) {
                case ResponseCode.SUCCESS ->
                        pulled(
                                response,
                                RecordDecoder.decodeAll(response.bodyBytes()),
                                offset,
                                maxMessages);
                case ResponseCode.PULL_NOT_FOUND,
                        ResponseCode.PULL_RETRY_IMMEDIATELY,
                        ResponseCode.PULL_OFFSET_MOVED ->
                        pulled(response, List.of(), offset, maxMessages);
                default ->
                        throw new BrokerRefusedException(
                                what, addressOf(queue), response.code(), response.remark());
            };
        } finally {
            response.release();
        }
    }

    /** Our brokers unpack the batches of packed topics for this pull. Apache's don't. */
    private static PulledMessages pulled(
            RemotingCommand response, List<MessageExt> records, long offset, int maxMessages) {
        PullMessageResponseHeader header = PullMessageResponseHeader.read(response.fields());
        UnpackedMessages unpacked = UnpackedMessages.of(records, offset, header.nextBeginOffset());
        List<MessageExt> messages = unpacked.messages();
        boolean isCut = messages.size() > maxMessages;
        return new PulledMessages(
                isCut ? messages.subList(0, maxMessages) : messages,
                isCut ? messages.get(maxMessages).queueOffset() : unpacked.nextOffset(),
                header.minOffset(),
                header.maxOffset());
    }

    private long offset(String what, MessageQueue queue, int code, CommandHeader header) {
        return calls.ask(what, addressOf(queue), code, header)
                .fields()
                .as(OffsetResponseHeader.class)
                .offset();
    }

    private String addressOf(MessageQueue queue) {
        String address = addressByBroker.get(queue.brokerName());
        if (address == null) {
            throw new NotFoundException(
                    "broker '" + queue.brokerName() + "' does not have topic '" + topic + "'");
        }
        return address;
    }

    private static String words(MessageQueue queue) {
        return "queue "
                + queue.queueId()
                + " of topic '"
                + queue.topic()
                + "' on broker '"
                + queue.brokerName()
                + "'";
    }
}
