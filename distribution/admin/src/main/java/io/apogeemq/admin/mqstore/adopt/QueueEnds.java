package io.apogeemq.admin.mqstore.adopt;

import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.common.config.ByteSize;
import io.apogeemq.common.io.Crc;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Where the log and the queues of a running broker ended. The log does not show the end of a queue
 * whose messages have all expired. Immutable.
 *
 * @param isSlave its topics may be older than its log
 * @param logEnd the queues had all records below this physical offset
 * @param markOffset physical offset of a record by which the log is recognized; -1 if it is empty
 * @param nextOffsets by topic, in the order of the queue ids
 */
record QueueEnds(
        @Wire.Name("exportTime") long millis,
        @Wire.Name("slave") boolean isSlave,
        long logEnd,
        long markOffset,
        long markCrc,
        Map<String, List<Long>> nextOffsets)
        implements BoundBody {
    static final String NEXT_OFFSETS = "nextOffsets";

    /** Queues that a broker may have without listing their topic. */
    private static final List<String> UNLISTED =
            List.of(TopicName.TIMER_WHEEL, TopicName.TRANSACTION_HALF, TopicName.TRANSACTION_OP);

    static QueueEnds of(Cluster cluster, String address) {
        BrokerContents broker = cluster.contents(address);
        Map<String, String> settings = cluster.brokerConfig(address);
        long fileBytes = ByteSize.parse(settings.get("mappedFileSizeCommitLog")).orElseThrow();
        long millis = System.currentTimeMillis();
        Map<String, String> status = cluster.brokerStatus(address);
        long end =
                Math.max(
                        0,
                        number(status, "commitLogMaxOffset")
                                - number(status, "dispatchBehindBytes"));
        long mark = end == 0 ? -1 : (end - 1) / fileBytes * fileBytes;
        long crc = mark < 0 ? 0 : crcOf(ByteBuffer.wrap(broker.record(mark)));
        Map<String, List<Long>> next = new TreeMap<>();
        UNLISTED.forEach(topic -> next.put(topic, List.of(broker.nextOffset(topic, 0))));
        broker.topics().forEach((name, topic) -> next.put(name, nextOffsets(broker, topic)));
        return new QueueEnds(
                millis, "SLAVE".equals(settings.get("brokerRole")), end, mark, crc, next);
    }

    private static long number(Map<String, String> status, String key) {
        return Math.max(0, Long.parseLong(status.getOrDefault(key, "0")));
    }

    private static List<Long> nextOffsets(BrokerContents broker, TopicConfig topic) {
        Map<Integer, Long> known = new TreeMap<>();
        broker.queues(topic.topicName())
                .forEach((queue, range) -> known.put(queue.queueId(), range.maxOffset()));
        List<Long> next = new ArrayList<>();
        for (int id = 0; id < Math.max(topic.readQueueNums(), topic.writeQueueNums()); id++) {
            // The statistics leave out read-only queues, and a first message that is being
            // dispatched.
            long end = known.getOrDefault(id, 0L);
            next.add(end > 0 ? end : Math.max(0, broker.nextOffset(topic.topicName(), id)));
        }
        return next;
    }

    static long crcOf(ByteBuffer record) {
        return Integer.toUnsignedLong(Crc.of(record));
    }

    /** Empty for a queue that the broker did not list. */
    OptionalLong next(String topic, int queueId) {
        List<Long> queues = nextOffsets.getOrDefault(topic, List.of());
        return queueId < queues.size()
                ? OptionalLong.of(queues.get(queueId))
                : OptionalLong.empty();
    }
}
