package io.apogeemq.gateway;

import static io.apogeemq.gateway.Listener.broadcasting;
import static io.apogeemq.gateway.Listener.letItAge;
import static io.apogeemq.gateway.Listener.metric;
import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.bodies;
import static io.apogeemq.gateway.Stubs.message;
import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.Code;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.replication.Patience;
import io.apogeemq.grpc.Gateway;
import io.apogeemq.grpc.message.Times;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients of a broadcasting group while masters, gateways and other clients come and go. */
@Live
@GateOnly
class BroadcastFailoverTest {
    private static final String CLIENTS = "apogee_broadcast_clients";

    @TempDir Path directory;

    @Test
    void aClientSkipsNothingWhenItsMasterAndItsGatewayGo() throws InterruptedException {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE)) {
            String[] settings = Patience.with(GatewayCluster.ANY_GRPC_PORT);
            BrokerServer first = cluster.servers.startElected("first", settings);
            cluster.servers.awaitMaster(first, 0);
            BrokerServer second = cluster.servers.startElected("second", settings);
            cluster.servers.awaitMaster(first, 1);
            cluster.admin.groups().update(first.address(), broadcasting("G").build());
            cluster.topic("T", 2, first);
            Gateway going = cluster.gatewayOf(first);
            try (var sender = new Stubs(going);
                    var busy = Listener.start(going, "G", "T")) {
                sender.send(message("T", "1"));
                busy.expect("T", "1");
                letItAge();
                try (var idle = Listener.start(going, "G", "T")) {
                    sender.send(message("T", "2"));
                    sender.send(message("T", "3"));
                    letItAge();

                    going.close();
                    cluster.servers.stop("first");
                    cluster.servers.awaitMaster(second, 0);
                    Gateway staying = cluster.gatewayOf(second);
                    busy.moveTo(staying);
                    idle.moveTo(staying);

                    busy.expect("T", "2", "3");
                    idle.expect("T", "2", "3");
                }
            }
        }
    }

    @Test
    void aSetThatWasDownAtTheStartLearnsOfItThroughAnotherGateway() throws InterruptedException {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE)) {
            BrokerServer a = cluster.master("a");
            BrokerServer b = cluster.master("b");
            cluster.admin.groups().update(a.address(), broadcasting("G").build());
            cluster.admin.groups().update(b.address(), broadcasting("G").build());
            cluster.topic("T", 1, b);
            Gateway going = cluster.gatewayOf(a);
            try (var sender = new Stubs(going)) {
                sender.send(message("T", "old"));
            }
            going.close();
            letItAge();
            cluster.servers.stop("b");
            going = cluster.gatewayOf(a);

            try (var client = Listener.start(going, "G", "T")) {
                Deadline.await(
                        () -> {
                            client.heartbeat();
                            return metric(a, CLIENTS) == 1;
                        },
                        () -> "the other set has not heard of it");
                going.close();
                cluster.servers.stop("a");
                cluster.master("a");
                BrokerServer back = cluster.master("b");
                cluster.topic("T", 1, back);
                Deadline.await(
                        () -> cluster.admin.cluster().masters().size() == 2,
                        () -> "no two masters");
                Gateway other = cluster.gatewayOf(back);
                try (var sender = new Stubs(other)) {
                    sender.send(message("T", "1"));
                    sender.send(message("T", "2"));
                }
                letItAge();
                client.moveTo(other);

                client.expect("T", "1", "2");
            }
        }
    }

    @Test
    void aSilentClientIsForgottenAndOneWithHeartbeatsIsNot() throws InterruptedException {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE)) {
            cluster.servers.setTime(System.currentTimeMillis());
            BrokerServer a = cluster.master("a");
            cluster.admin.groups().update(a.address(), broadcasting("G").build());
            cluster.topic("T", 1, a);
            Gateway gateway = cluster.gatewayOf(a);
            try (var sender = new Stubs(gateway);
                    var alive = Listener.start(gateway, "G", "T")) {
                try (var crashing = Listener.start(gateway, "G", "T")) {
                    sender.send(message("T", "1"));
                    crashing.stubs.receive(crashing.from("T"), 1);
                }
                alive.moveTo(gateway);

                cluster.servers.skip(Duration.ofMinutes(9));
                alive.heartbeat();
                cluster.servers.skip(Duration.ofMinutes(2));

                Deadline.await(
                        () -> metric(a, CLIENTS) == 1 && metric(a, "apogee_pop_leases") == 0,
                        () -> metric(a, CLIENTS) + " clients");
                assertEquals(
                        1,
                        cluster
                                .admin
                                .cluster()
                                .contents(a.address())
                                .offsetTable()
                                .offsetTable()
                                .keySet()
                                .stream()
                                .filter(ClientGroup::is)
                                .count());
                alive.expect("T", "1");
            }
        }
    }

    @Test
    void rightsOnTheGroupSufficeAndUsersWithOneIdShareNothing() throws Exception {
        try (var cluster =
                new GatewayCluster(directory, new Credentials("root", "secret-of-root"))) {
            BrokerServer a =
                    cluster.master(
                            "a",
                            "authenticationEnabled=true",
                            "authorizationEnabled=true",
                            "initAuthenticationUser={\"username\":\"root\",\"password\":\"secret-of-root\"}",
                            "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"secret-of-servers\"}");
            cluster.admin.groups().update(a.address(), broadcasting("shop%G").build());
            cluster.topic("shop%T", 1, a);
            Gateway gateway = cluster.gatewayOf(a);
            try (var one = member(cluster, a, gateway, "one", "shop%G").subscribe("shop%T");
                    var other = member(cluster, a, gateway, "other", "shop%G").subscribe("shop%T");
                    var stranger = member(cluster, a, gateway, "stranger", "bank%G")) {
                var waiting =
                        Stubs.meanwhile(
                                () ->
                                        one.stubs.receive(
                                                one.from("shop%T")
                                                        .setAutoRenew(true)
                                                        .setLongPollingTimeout(
                                                                Times.duration(60_000))));
                Deadline.await(() -> a.parkedPulls() == 1, () -> "no pop waits");
                one.stubs.send(message("shop%T", "1"));

                assertEquals(List.of("1"), bodies(Stubs.soon(waiting).messages()));
                assertCode(
                        Code.FORBIDDEN, stranger.stubs.receive(stranger.from("shop%T")).status());
                one.terminate();
                other.expect("shop%T", "1");
            }
        }
    }

    private static Listener member(
            GatewayCluster cluster,
            BrokerServer broker,
            Gateway gateway,
            String user,
            String allowedGroup)
            throws Exception {
        String secret = "secret-of-" + user;
        cluster.admin.users().create(broker.address(), user, Secret.of(secret), UserType.NORMAL);
        cluster.admin
                .users()
                .putRules(
                        broker.address(),
                        user,
                        List.of(
                                allow("Topic:shop%T", Action.PUB, Action.SUB),
                                allow("Group:" + allowedGroup, Action.SUB)));
        return new Listener(
                Listener.withId(new Stubs(gateway), "same").signedBy(user, secret, Instant.now()),
                "shop%G");
    }

    private static Rule allow(String resource, Action... actions) {
        return Rule.allow(Resource.parse(resource), actions);
    }
}
