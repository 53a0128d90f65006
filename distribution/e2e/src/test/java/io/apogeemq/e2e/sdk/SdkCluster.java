package io.apogeemq.e2e.sdk;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Received;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** A cluster that SDKs are tried on, and what the tests do there with our own clients. Confined to the test's thread. */
abstract class SdkCluster implements AutoCloseable {
    /** Settings of brokers, with which open transactions are soon asked about. On a busy machine many checks go by. */
    static final Map<String, String> QUICK_CHECKS =
            Map.of(
                    "transactionTimeOut",
                    "1000",
                    "transactionCheckInterval",
                    "1000",
                    "transactionCheckMax",
                    "1000");

    private static final int QUEUES = 2;

    /** Their addresses. */
    abstract List<String> masters();

    abstract AdminClient admin();

    abstract Producer producer(UnaryOperator<Producer.Builder> settings);

    /** Starts a push consumer that takes every message of a topic. */
    abstract void consume(String group, String topic, Received into);

    @Override
    public abstract void close();

    void createTopicsBySending(boolean isAllowed) {
        Map<String, String> change = Map.of("autoCreateTopicEnable", "" + isAllowed);
        masters().forEach(master -> admin().cluster().updateBrokerConfig(master, change));
    }

    /** Creates a topic of a message type on all masters. */
    String topic(String name, String type) {
        return topic(name, type, masters(), QUEUES);
    }

    private String topic(String name, String type, List<String> masters, int queues) {
        for (String master : masters) {
            admin().topics()
                    .update(
                            master,
                            TopicConfig.of(name, queues, queues, QueuePermission.READ_WRITE),
                            "+message.type=" + type);
        }
        Deadline.awaitServers(
                () ->
                        admin().topics()
                                .findRoute(name)
                                .filter(it -> it.queueDatas().size() == masters.size())
                                .isPresent(),
                () -> "no whole route of " + name);
        return name;
    }

    /** Creates a topic on the second master only. */
    String remoteTopic(String name) {
        return topic(name, "NORMAL", masters().subList(1, 2), QUEUES);
    }

    /** Creates a priority topic on one master, since masters don't compare their messages. */
    String priorityTopic(String name, int levels) {
        return topic(name, "PRIORITY", masters().subList(0, 1), levels);
    }

    /** Creates a group whose failed messages come once more, and soon. */
    void groupWithOneRetry(String name, boolean isOrderly) {
        groupWithOneRetry(name, isOrderly, Map.of());
    }

    void groupWithOneRetry(String name, boolean isOrderly, Map<String, String> attributes) {
        SubscriptionGroupConfig config =
                SubscriptionGroupConfig.builder(name)
                        .consumeMessageOrderly(isOrderly)
                        .retryMaxTimes(1)
                        .attributes(attributes)
                        .groupRetryPolicy(new GroupRetryPolicy.Customized(List.of(100L)))
                        .build();
        masters().forEach(master -> admin().groups().update(master, config));
    }

    /** How many messages of the topic each master has, by its name. */
    Map<String, Long> stored(String topic) {
        Map<String, Long> counts = new HashMap<>();
        admin().topics()
                .stats(topic)
                .offsetTable()
                .forEach(
                        (queue, offsets) ->
                                counts.merge(queue.brokerName(), offsets.maxOffset(), Long::sum));
        return counts;
    }

    long storedInAll(String topic) {
        return stored(topic).values().stream().mapToLong(Long::longValue).sum();
    }

    /** Waits until the group has acknowledged everything. */
    void awaitNoLag(String group, String topic) {
        Deadline.await(
                () -> admin().groups().progress(group, topic).behind() == 0,
                () -> admin().groups().progress(group, topic).toString());
    }

    void awaitNoOpenTransaction() {
        for (String master : masters()) {
            Deadline.await(
                    () -> admin().transactions().open(master, 0, 1).open() == 0,
                    () -> "still open: " + admin().transactions().open(master, 0, 10));
        }
    }

    void awaitDeadLetter(String group, String... keys) {
        String topic = GroupName.deadLetterTopic(group);
        Deadline.await(() -> admin().topics().findRoute(topic).isPresent(), () -> "no " + topic);
        Received dead = new Received();
        consume(group + "-dead", topic, dead);
        dead.awaitExactly(Set.of(keys));
    }
}
