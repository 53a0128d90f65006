package io.apogeemq.client.connection;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of a topic's route: its queues for sending and consuming, and their brokers.
 *
 * <p>Queues to send to: with an order configuration exactly its {@code broker:queues} entries, else
 * the write queues of every broker that has a master and lets producers write, ordered by broker
 * name. Queues to consume from: the read queues of every known broker that lets consumers read.
 * Brokers that have queues but no address are left out. Source: wire spec, client behaviour,
 * section 3, and requests-core, "Route".
 *
 * <p>Threads: immutable.
 */
public final class TopicRoute {
    /** Maximum number of queues per broker; limits damage by invalid routes. */
    private static final int MAX_QUEUES_PER_BROKER = 65_536;

    private final String topic;
    private final TopicRouteData data;
    private final boolean template;
    private final Map<String, BrokerData> brokers;
    private final List<MessageQueue> writeQueues;
    private final List<MessageQueue> publishQueues;
    private final int publishBrokers;
    private final List<MessageQueue> subscribeQueues;

    private TopicRoute(String topic, TopicRouteData data, boolean template) {
        this.topic = requireNonNull(topic, "topic");
        this.data = requireNonNull(data, "data");
        this.template = template;
        Map<String, BrokerData> byName = new HashMap<>();
        for (BrokerData broker : data.brokerDatas()) {
            if (!broker.brokerAddrs().isEmpty()) {
                byName.put(broker.brokerName(), broker);
            }
        }
        this.brokers = Map.copyOf(byName);
        List<QueueData> sorted = new ArrayList<>(data.queueDatas());
        sorted.sort(Comparator.comparing(QueueData::brokerName));
        this.writeQueues =
                data.orderTopicConf().isEmpty()
                        ? writeQueues(topic, sorted, brokers)
                        : orderedQueues(topic, data);
        this.publishQueues =
                !data.orderTopicConf().isEmpty()
                                || brokers.values().stream()
                                        .allMatch(it -> it.masterAddress().isPresent())
                        ? writeQueues
                        : writeQueues.stream()
                                .filter(
                                        it ->
                                                brokers.get(it.brokerName())
                                                        .masterAddress()
                                                        .isPresent())
                                .toList();
        this.publishBrokers =
                (int) publishQueues.stream().map(MessageQueue::brokerName).distinct().count();
        this.subscribeQueues = readQueues(topic, sorted, brokers);
    }

    /** Creates a route from a NameServer's response. */
    public static TopicRoute of(String topic, TopicRouteData data) {
        return new TopicRoute(topic, data, false);
    }

    /**
     * A route for a topic that doesn't exist yet, derived from the template topic, with at most
     * {@code maxQueues} queues per broker.
     */
    static TopicRoute fromTemplate(String topic, TopicRouteData templateData, int maxQueues) {
        List<QueueData> queues = new ArrayList<>();
        for (QueueData of : templateData.queueDatas()) {
            int count = Math.min(maxQueues, of.readQueueNums());
            queues.add(new QueueData(of.brokerName(), count, count, of.perm(), of.topicSysFlag()));
        }
        return new TopicRoute(topic, TopicRouteData.of(queues, templateData.brokerDatas()), true);
    }

    public String topic() {
        return topic;
    }

    /** The NameServer's response. */
    public TopicRouteData data() {
        return data;
    }

    /** Whether the topic doesn't exist yet: sending to a queue creates it on that broker. */
    public boolean isTemplate() {
        return template;
    }

    /** The queues to send to; empty if no broker is writable. */
    public List<MessageQueue> publishQueues() {
        return publishQueues;
    }

    /** The same with the queues of brokers that have no master now. */
    public List<MessageQueue> writeQueues() {
        return writeQueues;
    }

    /** Number of brokers with queues to send to. */
    public int publishBrokers() {
        return publishBrokers;
    }

    /** Explains why there is no queue to send to. */
    public String whyNotWritable() {
        StringBuilder why = new StringBuilder("no broker of its route takes messages:");
        for (QueueData queues : data.queueDatas()) {
            BrokerData broker = brokers.get(queues.brokerName());
            why.append(" broker '").append(queues.brokerName()).append('\'');
            if (broker == null) {
                why.append(" has no address,");
            } else if (broker.masterAddress().isEmpty()) {
                why.append(" has no master,");
            } else {
                why.append(" has permission ")
                        .append(QueuePermission.text(queues.perm()))
                        .append(" and ")
                        .append(queues.writeQueueNums())
                        .append(" write queues,");
            }
        }
        why.setLength(why.length() - 1);
        return why.append(
                        "; during a topicMove try again, else start a master or set the topic's permission (mqadmin updateTopic -p 6)")
                .toString();
    }

    /** The queues to consume from, in the order for allocation strategies. */
    public List<MessageQueue> subscribeQueues() {
        return subscribeQueues;
    }

    /** The brokers of a broker group. */
    public Optional<BrokerData> broker(String brokerName) {
        return Optional.ofNullable(brokers.get(brokerName));
    }

    /** All broker groups with an address, by name. */
    public Map<String, BrokerData> brokers() {
        return brokers;
    }

    /** Address of the master of a broker group. */
    public Optional<String> masterAddress(String brokerName) {
        BrokerData broker = brokers.get(brokerName);
        return broker == null ? Optional.empty() : broker.masterAddress();
    }

    /** Whether both routes are equal. */
    boolean isSameAs(TopicRoute other) {
        return template == other.template && data.equals(other.data);
    }

    @Override
    public String toString() {
        return "TopicRoute[topic="
                + topic
                + ", brokers="
                + brokers.keySet()
                + ", publishQueues="
                + publishQueues.size()
                + ", subscribeQueues="
                + subscribeQueues.size()
                + ']';
    }

    private static List<MessageQueue> writeQueues(
            String topic, List<QueueData> sorted, Map<String, BrokerData> brokers) {
        List<MessageQueue> queues = new ArrayList<>();
        for (QueueData data : sorted) {
            BrokerData broker = brokers.get(data.brokerName());
            if (broker != null && QueuePermission.isWritable(data.perm())) {
                addQueues(queues, topic, data.brokerName(), data.writeQueueNums());
            }
        }
        return List.copyOf(queues);
    }

    private static List<MessageQueue> readQueues(
            String topic, List<QueueData> sorted, Map<String, BrokerData> brokers) {
        List<MessageQueue> queues = new ArrayList<>();
        for (QueueData data : sorted) {
            if (brokers.containsKey(data.brokerName()) && QueuePermission.isReadable(data.perm())) {
                addQueues(queues, topic, data.brokerName(), data.readQueueNums());
            }
        }
        return List.copyOf(queues);
    }

    private static List<MessageQueue> orderedQueues(String topic, TopicRouteData data) {
        List<MessageQueue> queues = new ArrayList<>();
        data.fixedQueues().forEach((broker, count) -> addQueues(queues, topic, broker, count));
        return List.copyOf(queues);
    }

    private static void addQueues(
            List<MessageQueue> queues, String topic, String brokerName, int count) {
        int bounded = Math.min(count, MAX_QUEUES_PER_BROKER);
        for (int id = 0; id < bounded; id++) {
            queues.add(new MessageQueue(topic, brokerName, id));
        }
    }
}
