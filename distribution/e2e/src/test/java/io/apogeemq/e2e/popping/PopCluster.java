package io.apogeemq.e2e.popping;

import static io.apogeemq.common.Deadlines.PATIENCE;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.replication.BrokerGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Two masters in this process, "a" and "b". A test's topic and group have the same name. */
final class PopCluster implements AutoCloseable {
    private final BrokerGroup brokers;
    private final List<String> addresses = new ArrayList<>();
    private final List<ClientConnections> connections = new ArrayList<>();
    private final OurClients clients;
    private final Producer producer;
    private final AdminClient admin;

    PopCluster(Path folder) {
        brokers = new BrokerGroup(folder);
        for (String name : List.of("a", "b")) {
            addresses.add(
                    brokers.start(name, "brokerName=" + name, "traceTopicEnable=true").address());
        }
        admin = AdminClient.connect(brokers.nameServers(), it -> it.requestTimeout(PATIENCE));
        clients = new OurClients(brokers.nameServers());
        producer = clients.producer();
        Deadline.awaitServers(() -> admin.cluster().masters().size() == 2, () -> "no two masters");
    }

    BrokerGroup brokers() {
        return brokers;
    }

    AdminClient admin() {
        return admin;
    }

    Producer producer() {
        return producer;
    }

    /** Creates a topic on the first so many masters. */
    String topic(String name, int masters, int queues) {
        for (String address : addresses.subList(0, masters)) {
            brokers.admin(
                    "updateTopic", "-b", address, "-t", name, "-r", "" + queues, "-w", "" + queues);
        }
        Deadline.awaitServers(
                () ->
                        admin.topics()
                                .findRoute(name)
                                .filter(it -> it.queueDatas().size() == masters)
                                .isPresent(),
                () -> "no whole route of " + name);
        return name;
    }

    /** Takes away the permissions, as the end of a move does. */
    void closeQueuesOfSecondMaster(String topic) {
        brokers.admin("updateTopic", "-b", addresses.get(1), "-t", topic, "-p", "0");
        Deadline.await(
                () ->
                        admin.topics().findRoute(topic).orElseThrow().queueDatas().stream()
                                .anyMatch(it -> it.perm() == 0),
                () -> "the route of " + topic + " is unchanged");
    }

    /** It keeps its address. */
    void restartSecondMaster(Runnable whileDown) {
        brokers.stop("b");
        whileDown.run();
        String port = addresses.get(1).replaceFirst(".*:", "");
        brokers.start("b", "brokerName=b", "traceTopicEnable=true", "listenPort=" + port);
        Deadline.awaitServers(() -> admin.cluster().masters().size() == 2, () -> "no two masters");
    }

    Set<String> send(String topic, int from, int to) {
        return OurClients.send(producer, topic, from, to).keySet();
    }

    SimpleConsumer.Builder simple(String topic) {
        return SimpleConsumer.builder()
                .connections(connect())
                .group(topic)
                .subscribe(topic)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .invisibleTime(Duration.ofHours(1));
    }

    /** It pulls unless the test says otherwise. */
    PushConsumer.Builder push(String topic) {
        return PushConsumer.builder()
                .connections(connect())
                .group(topic)
                .subscribe(topic)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET);
    }

    /** It has no queues until the test subscribes or assigns. */
    PullConsumer.Builder pull(String group) {
        return PullConsumer.builder()
                .connections(connect())
                .group(group)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET);
    }

    /** They outlive their consumer, and are patient with a busy machine. */
    private ClientConnections connect() {
        connections.add(
                ClientConnections.builder()
                        .nameServers(brokers.nameServers())
                        .requestTimeout(PATIENCE)
                        .build());
        return connections.get(connections.size() - 1);
    }

    /** Waits until the group has acknowledged everything. */
    void awaitNoLag(String topic) {
        Deadline.await(
                () ->
                        admin.backlog().ofGroup(topic, topic).topics().stream()
                                .flatMap(it -> it.queues().stream())
                                .allMatch(it -> it.progress().behind() == 0),
                () -> admin.groups().progress(topic, topic).toString());
    }

    static String key(MessageExt message) {
        return message.keys().get(0);
    }

    @Override
    public void close() {
        connections.forEach(ClientConnections::close);
        clients.close();
        admin.close();
        brokers.close();
    }
}
