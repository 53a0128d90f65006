package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.bodies;
import static io.apogeemq.gateway.Stubs.handle;
import static io.apogeemq.gateway.Stubs.message;
import static io.apogeemq.gateway.Stubs.receiving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.replication.Patience;
import io.apogeemq.grpc.Gateway;
import io.apogeemq.grpc.message.Times;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Masters that come and go behind a gateway that stays, and a gateway that stops. */
@Live
@GateOnly
class GatewayFailoverTest {
    @TempDir Path directory;

    @Test
    void aSlaveServesClientsAndGoesOnAsTheMaster() {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE)) {
            String[] settings = Patience.with(GatewayCluster.ANY_GRPC_PORT);
            BrokerServer first = cluster.servers.startElected("first", settings);
            cluster.servers.awaitMaster(first, 0);
            BrokerServer second = cluster.servers.startElected("second", settings);
            cluster.servers.awaitMaster(first, 1);
            cluster.topic("T", 1, first);
            try (var client = new Stubs(cluster.gatewayOf(second))) {
                client.send(message("T", "before"));

                cluster.servers.stop("first");
                // The first may meet the closed connection, and an SDK would repeat it.
                int attempts = client.trySend(message("T", "during")).getCode() == Code.OK ? 1 : 2;
                if (attempts == 2) {
                    client.send(message("T", "during"));
                }

                List<Message> got = client.receive(receiving("G", "T", "group"), 2);
                assertEquals(List.of("before", "during"), bodies(got));
                assertCode(
                        Code.OK,
                        client.ack("G", "T", handle(got.get(0)), handle(got.get(1))).getStatus());
            }
        }
    }

    @Test
    @Nightly
    void aStandbyRefusesSendsAndServesClientsOnceItIsActive() {
        try (var east = new GatewayCluster(directory.resolve("east"), Credentials.NONE);
                var west = new GatewayCluster(directory.resolve("west"), Credentials.NONE)) {
            BrokerServer primary = east.master("a");
            east.topic("T", 1, primary);
            BrokerServer standby = west.master("a", "standbyOf=" + east.servers.nameServers());
            try (var old = new Stubs(east.gatewayOf(primary));
                    var client = new Stubs(west.gatewayOf(standby))) {
                old.send(message("T", "before"));
                west.awaitStored("T", 1);
                Deadline.await(() -> standby.health().isReady(), () -> standby.health().toString());
                assertTrue(client.trySend(message("T", "early")).getMessage().contains("standby"));
                var held = client.call().receiveMessage(receiving("G", "T", "a").build());

                west.servers.admin("standbyPromote", "-b", standby.address());

                assertCode(Code.OK, held.next().getStatus());
                assertEquals("before", held.next().getMessage().getBody().toStringUtf8());
                assertNotEquals(Code.OK, old.trySend(message("T", "late")).getCode());
                Deadline.await(
                        () -> client.trySend(message("T", "after")).getCode() == Code.OK,
                        () -> "the new site takes no message");
                assertEquals(List.of("after"), bodies(client.receive(receiving("G", "T", "a"), 1)));
            }
        }
    }

    @Test
    void aGatewayThatStopsEndsWaitingCallsWell() throws InterruptedException {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE)) {
            BrokerServer broker = cluster.master("a");
            cluster.topic("T", 1, broker);
            Gateway gateway = cluster.gatewayOf(broker);
            try (var client = new Stubs(gateway)) {
                client.route("T"); // connects
                var waiting =
                        client.call()
                                .receiveMessage(
                                        receiving("G", "T", "a")
                                                .setLongPollingTimeout(Times.duration(60_000))
                                                .build());
                Stubs.TelemetryStream stream = client.asConsumer("G", "T");
                stream.next();
                client.route("T"); // on the same connection, so the others have arrived

                gateway.close();

                assertCode(Code.MESSAGE_NOT_FOUND, waiting.next().getStatus());
                assertTrue(stream.awaitEnd().isOk());
            }
        }
    }
}
