package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.bodies;
import static io.apogeemq.gateway.Stubs.handle;
import static io.apogeemq.gateway.Stubs.meanwhile;
import static io.apogeemq.gateway.Stubs.message;
import static io.apogeemq.gateway.Stubs.receiving;
import static io.apogeemq.gateway.Stubs.soon;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.ReceiveMessageRequest;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.grpc.Gateway;
import io.apogeemq.grpc.GatewayConfig;
import io.apogeemq.grpc.message.Times;
import io.apogeemq.remoting.access.ClientAddresses;
import io.apogeemq.remoting.client.FaultyProxy;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A simple consumer names one replica set in each receive, and is served by all. */
@Live
@GateOnly
class SeveralSetsTest {
    private GatewayCluster cluster;
    private BrokerServer a;
    private BrokerServer b;
    private Gateway gateway;
    private Stubs client;
    private Producer producer;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new GatewayCluster(directory, Credentials.NONE);
        a = cluster.master("a");
        b = cluster.master("b");
        cluster.topic("T", 1, a, b);
        gateway = cluster.gatewayOf(a);
        client = new Stubs(gateway);
        producer =
                Producer.builder()
                        .group("P")
                        .nameServers(cluster.servers.nameServers())
                        .sendTimeout(Deadline.LONG)
                        .build();
    }

    @AfterEach
    void stop() {
        producer.close();
        client.close();
        cluster.close();
    }

    @Test
    void aReceiveEndsWhenAnySetGetsAMessage() {
        var waiting = waitAt("a", client);
        Deadline.await(() -> a.parkedPulls() == 1, () -> "nothing waits");

        sendTo("b", "first");
        assertEquals(List.of("first"), bodies(soon(waiting).messages()));

        waiting = waitAt("b", client);
        Deadline.await(() -> b.parkedPulls() == 1, () -> "nothing waits");
        sendTo("a", "second");
        assertEquals(List.of("second"), bodies(soon(waiting).messages()));
    }

    @Test
    void setsThatAnswerTogetherHideNoMessageAndLeaveNoWaitsBehind() {
        for (int round = 0; round < 30; round++) {
            var waiting = waitAt("a", client);
            sendTo("b", "x");
            sendTo(round % 2 == 0 ? "a" : "b", "y");

            List<Message> got = new ArrayList<>(soon(waiting).messages());
            if (got.size() < 2) {
                got.addAll(client.receive(patiently("b")).messages());
            }

            assertEquals(List.of(1, 1), attempts(got));
        }
        assertTrue(a.parkedPulls() <= 1 && b.parkedPulls() <= 1, "one wait for each client");
    }

    @Test
    void aConsumerThatIsBusyKeepsNoMessageFromOneThatWaits() {
        var first = waitAt("a", client);
        Deadline.await(() -> b.parkedPulls() == 1, () -> "nothing waits");
        sendTo("a", "for the first");
        soon(first);

        try (var second = new Stubs(gateway)) {
            var waiting = waitAt("a", second);
            Deadline.await(() -> b.parkedPulls() == 2, () -> "the second does not wait");
            sendTo("b", "for the second");

            // Far sooner than its wait would end.
            assertEquals(
                    List.of("for the second"),
                    bodies(waiting.orTimeout(40, TimeUnit.SECONDS).join().messages()));
        }
    }

    @Test
    void messageGroupsKeepTheirOrderAmongConsumers() {
        var orderly = SubscriptionGroupConfig.builder("G").consumeMessageOrderly(true).build();
        cluster.admin.groups().update(a.address(), orderly);
        cluster.admin.groups().update(b.address(), orderly);
        Map<String, List<String>> sent = new TreeMap<>();
        for (int i = 0; i < 24; i++) {
            String key = "key" + i % 8;
            client.send(message("T", "m" + i, it -> it.setMessageGroup(key)));
            sent.computeIfAbsent(key, any -> new ArrayList<>()).add("m" + i);
        }

        Map<String, List<String>> got = new TreeMap<>();
        try (var other = new Stubs(gateway)) {
            List<Message> open =
                    new ArrayList<>(client.receive(patiently("a").setBatchSize(1)).messages());
            open.addAll(other.receive(patiently("a").setBatchSize(1)).messages());
            assertCode(Code.MESSAGE_NOT_FOUND, other.receive(receiving("G", "T", "a")).status());
            for (int done = 0; done < 24; done++) {
                if (open.isEmpty()) {
                    open.addAll(other.receive(patiently("a").setBatchSize(2)).messages());
                }
                Message next = open.remove(0);
                got.computeIfAbsent(
                                next.getSystemProperties().getMessageGroup(),
                                any -> new ArrayList<>())
                        .add(next.getBody().toStringUtf8());
                assertCode(Code.OK, client.ack("G", "T", handle(next)).getStatus());
            }
        }

        assertEquals(sent, got);
    }

    @Test
    void aSetThatIsDownFailsNoReceiveAndIsAskedWhenItIsBack() {
        sendTo("b", "waits");
        client.route("T");
        cluster.servers.stop("b");

        assertCode(Code.MESSAGE_NOT_FOUND, client.receive(receiving("G", "T", "b")).status());
        sendTo("a", "x");
        assertEquals(List.of("x"), bodies(client.receive(patiently("b")).messages()));

        var waiting = waitAt("a", client);
        cluster.master("b");
        assertEquals(List.of("waits"), bodies(soon(waiting).messages()));
    }

    @Test
    void aSetThatHasJustClosedTheTopicFailsNoSend() {
        client.route("T");

        cluster.admin.topics().update(b.address(), TopicConfig.of("T", 1, 1, QueuePermission.READ));

        for (int i = 0; i < 4; i++) {
            assertEquals(ResponseCode.SUCCESS, sendToBWithoutARoute());
            assertCode(Code.OK, client.send(Stubs.message("T", "of an SDK")).getStatus());
        }
    }

    @Test
    void aSetThatHasClosedTheTopicFailsNoReceive() {
        sendTo("a", "x");
        client.route("T");
        cluster.admin
                .topics()
                .update(b.address(), TopicConfig.of("T", 1, 1, QueuePermission.WRITE));

        assertEquals(List.of("x"), bodies(client.receive(patiently("b")).messages()));

        cluster.admin
                .topics()
                .update(a.address(), TopicConfig.of("T", 1, 1, QueuePermission.WRITE));
        assertCode(Code.FORBIDDEN, client.receive(patiently("b")).status());
    }

    @Test
    void aSilentSetIsPassedOverAndItsLateAnswerGoesBackUncounted() {
        sendTo("a", "near");
        sendTo("b", "far");
        try (var line = new FaultyProxy(b.port());
                var far = gatewayReachingBThrough(line);
                var consumer = new Stubs(far)) {
            line.freeze();
            assertEquals(List.of("near"), bodies(consumer.receive(patiently("b")).messages()));

            line.thaw();
            Deadline.await(
                    () ->
                            cluster.admin
                                    .cluster()
                                    .brokerStatus(b.address())
                                    .get("apogee.popLeases")
                                    .equals("1"),
                    () -> "the late pop has taken nothing");
            List<Message> again = consumer.receive(patiently("a")).messages();

            assertEquals(List.of("far"), bodies(again));
            assertEquals(List.of(1), attempts(again));
        }
    }

    private Gateway gatewayReachingBThrough(FaultyProxy line) {
        var far =
                new Gateway(
                        new GatewayConfig(
                                new InetSocketAddress("127.0.0.1", 0),
                                () -> 1 << 20,
                                new GatewayConfig.Broker(b.address(), line.address()),
                                () -> List.of(cluster.servers.nameServers()),
                                Credentials.NONE,
                                ClientAddresses.USUAL),
                        cluster.servers.loops());
        far.start().join();
        return far;
    }

    private static ReceiveMessageRequest.Builder patiently(String broker) {
        return receiving("G", "T", broker).setLongPollingTimeout(Times.duration(60_000));
    }

    private static CompletableFuture<Stubs.Received> waitAt(String broker, Stubs consumer) {
        return meanwhile(() -> consumer.receive(patiently(broker)));
    }

    private static List<Integer> attempts(List<Message> messages) {
        return messages.stream().map(it -> it.getSystemProperties().getDeliveryAttempt()).toList();
    }

    /** A producer may renew its route at any time. */
    private int sendToBWithoutARoute() {
        var header =
                new SendMessageRequestHeader(
                        "P",
                        "T",
                        "TBW102",
                        1,
                        0,
                        0,
                        1,
                        0,
                        0,
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        false,
                        "b");
        var request =
                RemotingCommand.request(RequestCode.SEND_MESSAGE_V2, header.asV2(""), new byte[1]);
        RemotingCommand answer =
                cluster.admin.connections().call(b.address(), request, Deadline.LONG).join();
        try {
            return answer.code();
        } finally {
            answer.release();
        }
    }

    private void sendTo(String broker, String body) {
        producer.send(
                io.apogeemq.common.message.Message.builder("T").body(body).build(),
                SendOptions.DEFAULT.withSelector(
                        (queues, any) -> new MessageQueue("T", broker, 0)));
    }
}
