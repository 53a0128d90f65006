package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.e2e.failover.Application.Site;
import io.apogeemq.remoting.client.FaultyProxy;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * RocketMQ's clients work on a host whose packets to the brokers are dropped. They reach only the host
 * of the test, which has the NameServer and forwards two ports to each broker, as a load balancer does.
 */
@Nightly
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ExternalClientsIT {
    private static final Path FOLDER = Install.folderFor(ExternalClientsIT.class);
    private static final int VIP_BELOW = 2;

    private static final Deque<AutoCloseable> started = new ArrayDeque<>();
    private static final List<FaultyProxy> ports = new ArrayList<>();
    private static final List<FaultyProxy> vipPorts = new ArrayList<>();
    private static Network network;
    private static ElectedGroup group;
    private static Host outside;
    private static String externalNameServer;
    private static PeerProcess stranger;

    @BeforeAll
    static void startAll() {
        network = start(new Network(FOLDER.resolve("network")));
        assumeTrue(
                network.obstacle().isEmpty(),
                () -> "needs root, ip, unshare and nsenter: " + network.obstacle().orElseThrow());
        String edge = network.local().ip();
        for (int i = 0; i < ElectedGroup.MEMBERS; i++) {
            int port = TestPorts.next();
            ports.add(start(new FaultyProxy(edge, port, 0)));
            vipPorts.add(start(new FaultyProxy(edge, port - VIP_BELOW, 0)));
        }
        int externalPort = TestPorts.next();
        externalNameServer = edge + ":" + externalPort;
        group =
                start(
                        new ElectedGroup(
                                FOLDER,
                                network,
                                Map.of("externalListenPort", "" + externalPort),
                                i -> Map.of("externalAddress", ports.get(i).address())));
        outside = network.newHost();
        for (int i = 0; i < ElectedGroup.MEMBERS; i++) {
            ServerProcess broker = group.brokers().get(i);
            ports.get(i).moveTo(broker.host().ip(), broker.port());
            vipPorts.get(i).moveTo(broker.host().ip(), broker.port() - VIP_BELOW);
            network.drop(outside, broker.host());
        }
        stranger =
                start(
                        PeerProcess.start(
                                outside,
                                Peer.ROCKETMQ_5,
                                FOLDER.resolve("stranger"),
                                externalNameServer,
                                List.of()));
        group.awaitWhole();
    }

    @AfterAll
    static void stopAll() throws Exception {
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }

    @Order(1)
    @ParameterizedTest
    @ValueSource(strings = {"retry-dead", "pop-members", "query-key"})
    void aClientOutsidePlays(String scenario) {
        stranger.play(scenario);
    }

    /** The client connects to the address in the id. The manual states this limit. */
    @Order(2)
    @Test
    void aClientOutsideCannotViewAMessageByItsOffsetId() {
        var failure = assertThrows(AssertionError.class, () -> stranger.play("query-id"));

        assertTrue(failure.getMessage().contains("by the offset id"), failure.getMessage());
    }

    @Order(2)
    @Test
    void mqadminOfRocketMqReachesEachBrokerFromOutside() {
        String listed = stranger.mqadmin("clusterList");

        for (int i = 0; i < ElectedGroup.MEMBERS; i++) {
            assertTrue(listed.contains(ports.get(i).address()), listed);
            assertFalse(listed.contains(group.brokers().get(i).address()), listed);
            assertTrue(ports.get(i).accepted() > 0, listed);
        }
    }

    /** The one outside is of release 4, and uses the VIP channel as old clients do. */
    @Order(3)
    @Test
    void clientsInsideAndOutsideGoOnWhenTheMasterIsKilled() throws IOException {
        stranger.close();
        String nameServer = group.nameServers().replace(Host.LOCAL.ip(), network.local().ip());
        Site near = Site.open(network.newHost(), nameServer);
        Site far =
                Site.open(outside, externalNameServer)
                        .with("-Dcom.rocketmq.sendMessageWithVIPChannel=true");
        List<Traffic> clients =
                List.of(
                        start(group.startTraffic("inside", near.ordered(), Application.APACHE5)),
                        start(group.startTraffic("outside", far.ordered(), Application.APACHE4)));
        clients.forEach(it -> it.excuse(Excuse.Harm.NOTICED));

        ServerProcess old = group.awaitWhole();
        old.kill();
        String successor =
                group.await(
                                "the master is replaced",
                                it -> !List.of("", old.address()).contains(it.masterAddress()))
                        .masterAddress();
        for (Traffic traffic : clients) {
            traffic.playFor(Duration.ofSeconds(6)); // a check looks back so far
            traffic.check();
        }

        assertTrue(vipPorts.get(group.brokers().indexOf(group.brokerAt(successor))).accepted() > 0);
    }

    private static <T extends AutoCloseable> T start(T part) {
        started.push(part);
        return part;
    }
}
