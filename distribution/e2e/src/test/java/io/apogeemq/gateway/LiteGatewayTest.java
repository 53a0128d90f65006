package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.bodies;
import static io.apogeemq.gateway.Stubs.handle;
import static io.apogeemq.gateway.Stubs.named;
import static io.apogeemq.gateway.Stubs.receiving;
import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.LiteSubscriptionAction;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SyncLiteSubscriptionRequest;
import com.google.common.util.concurrent.Futures;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.replication.Patience;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lite topics over gRPC, with a client that repeats nothing. */
@Live
@GateOnly
class LiteGatewayTest {
    @TempDir Path directory;

    private static void create(GatewayCluster cluster, BrokerServer master) {
        cluster.admin
                .topics()
                .update(
                        master.address(),
                        TopicConfig.of("T", 1, 1, QueuePermission.READ_WRITE),
                        "+message.type=LITE");
        cluster.admin
                .groups()
                .update(
                        master.address(),
                        SubscriptionGroupConfig.builder("G")
                                .attributes(Map.of("+" + LiteAttributes.BIND_TOPIC, "T"))
                                .build());
        Deadline.await(() -> cluster.admin.topics().findRoute("T").isPresent(), () -> "no route");
    }

    private static Message.Builder message(String channel, String body) {
        return Stubs.message("T", body, it -> it.setLiteTopic(channel));
    }

    private static Status subscribe(Stubs client, String... channels) {
        return client.call()
                .syncLiteSubscription(
                        SyncLiteSubscriptionRequest.newBuilder()
                                .setAction(LiteSubscriptionAction.COMPLETE_ADD)
                                .setGroup(named("G"))
                                .setTopic(named("T"))
                                .addAllLiteTopicSet(List.of(channels))
                                .build())
                .getStatus();
    }

    @Test
    void orderOffsetsAndSubscriptionsHoldThroughAFailover() {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE)) {
            String[] settings = Patience.with(GatewayCluster.ANY_GRPC_PORT);
            BrokerServer first = cluster.servers.startElected("first", settings);
            cluster.servers.awaitMaster(first, 0);
            BrokerServer second = cluster.servers.startElected("second", settings);
            cluster.servers.awaitMaster(first, 1);
            create(cluster, first);
            try (var client = new Stubs(cluster.gatewayOf(second))) {
                var one = receiving("G", "T", "group").setBatchSize(1);
                assertCode(Code.OK, subscribe(client, "a", "b"));
                List.of("a0", "a1", "a2").forEach(body -> client.send(message("a", body)));
                assertCode(
                        Code.OK,
                        client.ack("G", "T", handle(client.receive(one, 1).get(0))).getStatus());
                Message held =
                        client.receive(one, 1)
                                .get(0); // its record has the offset, and is on the slave

                cluster.servers.stop("first");
                cluster.servers.awaitMaster(second, 0);
                Deadline.await(
                        () -> client.receive(one).status().getCode() == Code.MESSAGE_NOT_FOUND,
                        () -> "no master answers");
                client.send(message("b", "b0"));

                assertEquals(
                        List.of("b0"), bodies(client.receive(receiving("G", "T", "group"), 1)));
                assertEquals(1, held.getSystemProperties().getQueueOffset());
                assertCode(Code.OK, client.ack("G", "T", handle(held)).getStatus());
                assertEquals(List.of("a2"), bodies(client.receive(one, 1)));
            }
        }
    }

    @Test
    void refusalsHaveTheirCodesAndADeadLetterFreesItsChannel() {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE)) {
            BrokerServer broker =
                    cluster.master("a", "maxLmqConsumeQueueNum=1", "maxLiteSubscriptionCount=1");
            create(cluster, broker);
            try (var client = new Stubs(cluster.gatewayOf(broker))) {
                var one = receiving("G", "T", "a").setBatchSize(1);
                client.send(message("a", "a0"));
                client.send(message("a", "a1"));

                assertCode(Code.ILLEGAL_LITE_TOPIC, client.trySend(message("a b", "x")));
                assertCode(Code.LITE_TOPIC_QUOTA_EXCEEDED, client.trySend(message("b", "x")));
                assertCode(
                        Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                        client.trySend(Stubs.message("T", "x")));
                assertCode(Code.ILLEGAL_LITE_TOPIC, subscribe(client, "a".repeat(65)));
                assertCode(Code.LITE_SUBSCRIPTION_QUOTA_EXCEEDED, subscribe(client, "a", "b"));
                assertCode(Code.OK, subscribe(client, "a"));
                Message hopeless = client.receive(one, 1).get(0);
                assertCode(
                        Code.OK,
                        client.deadLetter(
                                "G",
                                "T",
                                handle(hopeless),
                                hopeless.getSystemProperties().getMessageId()));
                assertEquals(List.of("a1"), bodies(client.receive(one, 1)));
                cluster.awaitStored("%DLQ%G", 1);
            }
        }
    }

    /** Python's SDK does not repeat its settings to a gateway that has restarted. */
    @Test
    void aSimpleConsumerWithoutSettingsReadsAllMasters() {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE)) {
            BrokerServer first = cluster.master("a");
            create(cluster, first);
            create(cluster, cluster.master("b"));
            Deadline.awaitServers(
                    () ->
                            cluster.admin.topics().findRoute("T").orElseThrow().queueDatas().size()
                                    == 2,
                    () -> "no whole route");
            try (var client = new Stubs(cluster.gatewayOf(first))) {
                String[] channels = {"a", "b", "c", "d", "e", "f", "g", "h"};
                assertCode(Code.OK, subscribe(client, channels));

                Stream.of(channels).forEach(it -> client.send(message(it, it)));

                assertEquals(
                        channels.length,
                        client.receive(receiving("G", "T", "a"), channels.length).size());
                assertEquals(2, cluster.stored("T").size());
            }
        }
    }

    /** Node's SDK sends its whole set, and the next change before it has the answer. */
    @Test
    void changesOfOneClientApplyInTheirOrder() {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE)) {
            BrokerServer broker = cluster.master("a");
            create(cluster, broker);
            for (String channel : List.of("a", "b", "c", "d")) {
                try (var client = new Stubs(cluster.gatewayOf(broker))) {
                    var calls = MessagingServiceGrpc.newFutureStub(client.call().getChannel());
                    var change =
                            SyncLiteSubscriptionRequest.newBuilder()
                                    .setGroup(named("G"))
                                    .setTopic(named("T"));
                    var none = change.setAction(LiteSubscriptionAction.COMPLETE_ADD).build();
                    var one =
                            change.setAction(LiteSubscriptionAction.PARTIAL_ADD)
                                    .addLiteTopicSet(channel)
                                    .build();
                    client.call().heartbeat(HeartbeatRequest.getDefaultInstance()); // connects

                    Stream.of(none, none, one)
                            .map(calls::syncLiteSubscription)
                            .toList()
                            .forEach(
                                    it ->
                                            assertCode(
                                                    Code.OK, Futures.getUnchecked(it).getStatus()));

                    client.send(message(channel, channel));
                    assertEquals(
                            List.of(channel), bodies(client.receive(receiving("G", "T", "a"), 1)));
                }
            }
        }
    }

    @Test
    void ourProducerAndTheGatewayChooseOneQueueForAMessageGroup() {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE)) {
            BrokerServer broker = cluster.master("a");
            cluster.admin
                    .topics()
                    .update(
                            broker.address(),
                            TopicConfig.of("T", 7, 7, QueuePermission.READ_WRITE),
                            "+message.type=FIFO");
            Deadline.await(
                    () -> cluster.admin.topics().findRoute("T").isPresent(), () -> "no route");
            try (var client = new Stubs(cluster.gatewayOf(broker));
                    var ours =
                            Producer.builder()
                                    .nameServers(cluster.servers.nameServers())
                                    .group("P")
                                    .build()) {
                for (int i = 0; i < 30; i++) {
                    String key = "order-" + i;
                    var message =
                            io.apogeemq.common.message.Message.builder("T")
                                    .messageGroup(key)
                                    .body("ours")
                                    .build();
                    long before = ours.send(message).queueOffset();
                    client.send(Stubs.message("T", "theirs", it -> it.setMessageGroup(key)));
                    assertEquals(before + 2, ours.send(List.of(message)).queueOffset(), key);
                }
            }
        }
    }
}
