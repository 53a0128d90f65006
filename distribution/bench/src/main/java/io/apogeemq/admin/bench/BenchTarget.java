package io.apogeemq.admin.bench;

import io.apogeemq.admin.CommandFailed;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.route.QueueData;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** The broker under load: the first master that the NameServers know. Errors: see {@link AdminClient}. */
final class BenchTarget {
    /** A broker under load answers late. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final BenchOptions options;
    private final AdminClient admin;
    private final BrokerNode master;
    private final BrokerContents contents;

    BenchTarget(BenchOptions options, AdminClient cluster) {
        this.options = options;
        this.admin = AdminClient.over(cluster.connections(), TIMEOUT);
        this.master = findMaster();
        this.contents = admin.cluster().contents(master.address());
    }

    /** Asks each NameServer in turn: one that has just started knows no broker yet. */
    private BrokerNode findMaster() {
        for (String nameServer : admin.nameServers().addresses()) {
            try (AdminClient one =
                    AdminClient.connect(
                            nameServer,
                            it -> it.credentials(options.credentials()).tls(options.tls()))) {
                List<BrokerNode> masters = one.cluster().masters();
                if (!masters.isEmpty()) {
                    return masters.get(0);
                }
            }
        }
        throw new CommandFailed(
                "no broker is registered at '"
                        + options.nameServers()
                        + "'; start one with bin/mqbroker -n "
                        + options.nameServers());
    }

    InetSocketAddress broker() {
        String address = master.address();
        return new InetSocketAddress(address.substring(0, address.lastIndexOf(':')), port());
    }

    int port() {
        String address = master.address();
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /** The max offset of each queue. */
    long[] maxOffsets() {
        return IntStream.range(0, options.queues())
                .mapToLong(id -> contents.maxOffset(options.topic(), id))
                .toArray();
    }

    /** The number of log fsyncs, if the broker reports it. */
    OptionalLong forces() {
        String forces = admin.cluster().brokerStatus(master.address()).get("apogee.forces");
        return forces == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(forces));
    }

    /** Creates a topic, or adds the queues that it lacks. Taking some away would hide their messages. */
    void provideTopic(String topic) {
        int wanted = options.queues();
        // The route first: a user who may only send can read it.
        if (queuesOf(topic)
                .filter(had -> Math.min(had.readQueueNums(), had.writeQueueNums()) >= wanted)
                .isPresent()) {
            return;
        }
        TopicConfig had = contents.topic(topic).orElse(newTopic(topic));
        admin.topics()
                .update(
                        master.address(),
                        had.withQueueNums(
                                Math.max(wanted, had.readQueueNums()),
                                Math.max(wanted, had.writeQueueNums())),
                        "");
    }

    private Optional<QueueData> queuesOf(String topic) {
        return admin.topics().findRoute(topic).stream()
                .flatMap(route -> route.queueDatas().stream())
                .filter(queues -> queues.brokerName().equals(master.brokerName()))
                .findFirst();
    }

    /** Creates a topic as {@code updateTopic} does. */
    void createTopic(String topic) {
        admin.topics().update(master.address(), newTopic(topic));
    }

    /** Creates topics with one request; false if the broker refuses that, as older ones do. */
    boolean createTopics(List<String> topics) {
        try {
            contents.updateTopics(topics.stream().map(this::newTopic).toList());
            return true;
        } catch (BrokerRefusedException e) {
            return false;
        }
    }

    private TopicConfig newTopic(String name) {
        return TopicConfig.of(name, options.queues(), options.queues(), QueuePermission.READ_WRITE);
    }

    /** Deletes a topic as {@code deleteTopic} does. */
    void deleteTopic(String topic) {
        admin.topics().delete(master.address(), topic);
        admin.topics().deleteRoute("", topic);
    }
}
