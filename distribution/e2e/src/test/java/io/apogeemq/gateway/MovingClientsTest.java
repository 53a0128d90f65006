package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.bodies;
import static io.apogeemq.gateway.Stubs.handle;
import static io.apogeemq.gateway.Stubs.message;
import static io.apogeemq.gateway.Stubs.receiving;
import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.replication.Patience;
import io.apogeemq.grpc.Gateway;
import io.apogeemq.grpc.message.Times;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.server.GrpcStart;
import io.grpc.ConnectivityState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Messages that a push consumer works on while its gateway stops or its master hands over. */
@Live
@GateOnly
class MovingClientsTest {
    /** Most of a held lease. Twice this time outlasts it. */
    private static final Duration WORK = Duration.ofSeconds(40);

    @TempDir Path directory;

    @Test
    void aHeldMessageOutlastsTheStopOfItsGateway() throws InterruptedException {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE)) {
            cluster.servers.setTime(System.currentTimeMillis());
            BrokerServer broker = cluster.master("a");
            cluster.topic("T", 1, broker);
            Gateway stopping = cluster.gatewayOf(broker);
            try (var before = new Stubs(stopping);
                    var after = new Stubs(cluster.gatewayOf(broker))) {
                Message held = receiveBesideOneThatLapses(before, "a");
                before.asConsumer("G", "T").next();
                after.asConsumer("G", "T").next();
                cluster.servers.skip(WORK);

                stopping.close();

                Deadline.await(
                        () ->
                                !cluster.servers
                                        .admin(
                                                "consumerConnection",
                                                "-g",
                                                "G",
                                                "-b",
                                                broker.address())
                                        .contains(before.id),
                        () -> "the master still has the connection");
                cluster.servers.skip(WORK);
                assertStillHeld(after, "a", held);
            }
        }
    }

    @Test
    void aHeldMessageOutlastsTheHandOverOfItsMaster() {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE)) {
            cluster.servers.setTime(System.currentTimeMillis());
            String[] settings = Patience.with(GatewayCluster.ANY_GRPC_PORT);
            BrokerServer first = cluster.servers.startElected("first", settings);
            cluster.servers.awaitMaster(first, 0);
            BrokerServer second = cluster.servers.startElected("second", settings);
            cluster.servers.awaitMaster(first, 1);
            cluster.topic("T", 1, first);
            cluster.topic("Other", 1, first);
            try (var client = new Stubs(cluster.gatewayOf(second))) {
                Message held = receiveBesideOneThatLapses(client, "group");
                cluster.servers.skip(WORK);
                // The skip looks like silence, for which the slave may lose its connection.
                client.send(message("Other", "waits for the slave"));
                cluster.servers.awaitMaster(first, 1);

                first.handOver();
                cluster.servers.awaitMaster(second, 0);

                cluster.servers.skip(WORK);
                assertStillHeld(client, "group", held);
            }
        }
    }

    /** A message that a pop took while the gateway closed its connections would stay invisible. */
    @Test
    void noMessageIsLeasedToAGatewayThatHasStopped() {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE)) {
            BrokerServer broker = cluster.master("a");
            try (var after = new Stubs(cluster.gatewayOf(broker))) {
                for (int round = 0; round < 3; round++) {
                    String topic = cluster.topic("T" + round, 1, broker);
                    sendThroughAStop(broker, after, topic);
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"AUTO,false", "AUTO,true", "NIO,true"})
    void aGatewaySendsItsClientsAwayAndTakesThemAgain(
            EventLoops.Transport transport, boolean isStuck) {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE);
                var loops = new EventLoops("sick-io", 1, transport)) {
            loops.separateRouting();
            BrokerServer broker = cluster.master("a");
            cluster.topic("T", 1, broker);
            var disk = new CompletableFuture<Void>();
            try (Gateway gateway = GrpcStart.open(broker, loops);
                    var client = new Stubs(gateway)) {
                gateway.start().join();
                client.send(message("T", "before"));
                try {
                    if (isStuck) {
                        loops.group().execute(disk::join);
                    }
                    gateway.setServing(false);
                    awaitState(client, ConnectivityState.TRANSIENT_FAILURE);
                } finally {
                    disk.complete(null);
                }

                gateway.setServing(true);
                awaitState(client, ConnectivityState.READY);
                client.send(message("T", "after"));
                cluster.awaitStored("T", 2);
            }
        }
    }

    private static void awaitState(Stubs client, ConnectivityState state) {
        Deadline.await(() -> client.channel.getState(true) == state, () -> "not " + state);
    }

    private static void sendThroughAStop(BrokerServer broker, Stubs after, String topic) {
        var loops = new EventLoops("stopping-io", 1, EventLoops.Transport.AUTO);
        Gateway stopping = GrpcStart.open(broker, loops);
        stopping.start().join();
        try (var before = new Stubs(stopping)) {
            after.route(topic);
            before.receive(receiving("G", topic, "a"));
            var waiting =
                    receiving("G", topic, "a")
                            .setBatchSize(1)
                            .setLongPollingTimeout(Times.duration(60_000))
                            .build();
            var calls =
                    Stream.generate(() -> before.call().receiveMessage(waiting))
                            .limit(200)
                            .toList();
            before.heartbeat(); // on the same connections, so the others have arrived

            var stop =
                    CompletableFuture.runAsync(
                                    stopping::close, task -> new Thread(task, "stop").start())
                            .thenRun(loops::close); // as its process does
            assertCode(Code.MESSAGE_NOT_FOUND, calls.get(0).next().getStatus());
            int sent = 0;
            while (sent == 0 || (!stop.isDone() && sent < 200)) {
                after.send(message(topic, "m"));
                sent++;
            }
            Stubs.soon(stop);

            var responses = new ArrayList<ReceiveMessageResponse>();
            calls.forEach(call -> call.forEachRemaining(responses::add));
            int left =
                    sent
                            - (int)
                                    responses.stream()
                                            .filter(ReceiveMessageResponse::hasMessage)
                                            .count();
            assertEquals(left, after.receive(receiving("G", topic, "a"), left).size());
        }
    }

    private static Message receiveBesideOneThatLapses(Stubs client, String broker) {
        client.send(message("T", "held"));
        Message held = client.receive(holding(broker), 1).get(0);
        client.send(message("T", "lapses"));
        client.receive(receiving("G", "T", broker).setInvisibleDuration(Times.duration(70_000)), 1);
        return held;
    }

    private static void assertStillHeld(Stubs client, String broker, Message held) {
        assertEquals(List.of("lapses"), bodies(client.receive(holding(broker), 1)));
        assertCode(Code.OK, client.change("G", "T", handle(held), 1000).getStatus());
    }

    private static ReceiveMessageRequest.Builder holding(String broker) {
        return receiving("G", "T", broker).clearInvisibleDuration().setAutoRenew(true);
    }
}
