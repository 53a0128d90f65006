package io.apogeemq.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.replication.BrokerGroup;
import io.apogeemq.grpc.Gateway;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.server.GrpcStart;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A name server, brokers, and gateways beside some of them. */
final class GatewayCluster implements AutoCloseable {
    static final String ANY_GRPC_PORT = "grpcServerPort=0";

    final BrokerGroup servers;
    final AdminClient admin;
    private final EventLoops loops = new EventLoops("gateway-io", 2, EventLoops.Transport.AUTO);
    private final List<Gateway> gateways = new ArrayList<>();

    GatewayCluster(Path directory, Credentials administrator) {
        this.servers = new BrokerGroup(directory);
        this.admin =
                AdminClient.connect(
                        servers.nameServers(),
                        it -> it.credentials(administrator).requestTimeout(Deadline.LONG));
    }

    /** Starts the only broker of this name. */
    BrokerServer master(String name, String... settings) {
        return servers.start(
                name,
                Stream.concat(Stream.of("brokerName=" + name, ANY_GRPC_PORT), Stream.of(settings))
                        .toArray(String[]::new));
    }

    Gateway gatewayOf(BrokerServer broker) {
        Gateway gateway = GrpcStart.open(broker, loops);
        gateways.add(gateway);
        gateway.start().join();
        return gateway;
    }

    String topic(String name, int queues, BrokerServer... masters) {
        return topic(TopicConfig.of(name, queues, queues, QueuePermission.READ_WRITE), masters);
    }

    String topic(TopicConfig topic, BrokerServer... masters) {
        Stream.of(masters).forEach(master -> admin.topics().update(master.address(), topic));
        Deadline.awaitServers(
                () ->
                        admin.topics()
                                .findRoute(topic.topicName())
                                .filter(it -> it.queueDatas().size() == masters.length)
                                .isPresent(),
                () -> "no route of " + topic);
        return topic.topicName();
    }

    /** What a topic holds, as a remoting client reads it; by queue. */
    Map<String, List<MessageExt>> stored(String topic) {
        TopicReader reader = admin.reader(topic);
        Map<String, List<MessageExt>> byQueue = new TreeMap<>();
        for (var queue : reader.queues()) {
            reader.read(
                    queue,
                    0,
                    reader.maxOffset(queue),
                    it ->
                            byQueue.computeIfAbsent(
                                            queue.brokerName() + '/' + queue.queueId(),
                                            any -> new ArrayList<>())
                                    .add(it));
        }
        return byQueue;
    }

    /** Waits until a topic has so many messages. */
    List<MessageExt> awaitStored(String topic, int count) {
        List<MessageExt> all = new ArrayList<>();
        Deadline.await(
                () -> {
                    all.clear();
                    if (admin.topics().findRoute(topic).isPresent()) {
                        stored(topic).values().forEach(all::addAll);
                    }
                    return all.size() >= count;
                },
                () -> topic + " has " + all);
        assertEquals(count, all.size(), all::toString);
        return all;
    }

    @Override
    public void close() {
        gateways.forEach(Gateway::close);
        admin.close();
        servers.close();
        loops.close();
    }
}
