package io.apogeemq.namesrv;

import static io.apogeemq.namesrv.RunningNamesrv.broker;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.controller.BrokerNameHeader;
import io.apogeemq.remoting.protocol.namesrv.GetTopicsByClusterRequestHeader;
import io.apogeemq.remoting.protocol.register.RegisterBrokerBody;
import io.apogeemq.remoting.protocol.route.ExternalLookup;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.NodeLookup;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The name servers of two nodes, of which each hears only one master. */
@Live
class NodeRoutesTest {
    private static final CommandHeader EPOCHS = out -> out.put(NodeLookup.EPOCH_OF + "b", 1);

    @TempDir Path home;
    private RunningNamesrv own;
    private RunningNamesrv peer;

    @BeforeEach
    void start() {
        Map<String, String> settings = Map.of("orderMessageEnable", "true");
        own = new RunningNamesrv(home.resolve("own"), settings);
        peer = new RunningNamesrv(home.resolve("peer"), settings);
        own.requireRegistered(broker("a", 0, "self:1"), 1, "Both", "a");
        own.requireRegistered(broker("b", 1, "127.0.0.1:2"), 1, "Both", "Deleted");
        peer.requireRegistered(broker("b", 0, "far:2", "outside:2"), 1, "Both", "New");
    }

    @AfterEach
    void stop() {
        own.close();
        peer.close();
    }

    @Test
    void eachLookupHasTheSetThatOnlyThePeerHears() {
        own.watch(peer.address(), "a", "b");
        peer.watch(own.address(), "a", "b");
        peer.call(
                RequestCode.PUT_KV_CONFIG,
                out -> {
                    out.put("namespace", "ORDER_TOPIC_CONFIG");
                    out.put("key", "New");
                    out.put("value", "b:4");
                });
        CommandHeader external =
                out -> {
                    out.put("topic", "New");
                    out.put(ExternalLookup.FIELD, true);
                };

        soon(() -> assertEquals(List.of("self:1", "far:2"), masters(own.requireRoute("Both"))));
        soon(() -> assertEquals(own.requireRoute("Both"), peer.requireRoute("Both")));
        soon(() -> assertEquals("b:4", own.requireRoute("New").orderTopicConf()));
        soon(() -> assertEquals(ResponseCode.TOPIC_NOT_EXIST, own.route("Deleted").code()));
        soonHas("outside:2", RequestCode.GET_ROUTEINFO_BY_TOPIC, external);
        soonHas("outside:2", RequestCode.GET_BROKER_CLUSTER_INFO, external);
        soonHas("far:2", RequestCode.GET_BROKER_MEMBER_GROUP, new BrokerNameHeader("C", "b"));
        soonHas(
                "[\"Both\",\"New\",\"a\"]",
                RequestCode.GET_TOPICS_BY_CLUSTER,
                new GetTopicsByClusterRequestHeader("C"));
    }

    @Test
    void theHigherEpochWinsAtBoth() {
        var topics = Stream.of("Both", "a").map(it -> TopicConfig.of(it, 4, 4, 6)).toList();
        peer.register(
                broker("a", 0, "far:1"),
                RegisterBrokerBody.of(TopicConfigTable.of(new DataVersion(2, 0, 1), topics))
                        .toJson());

        own.watch(peer.address(), "a");
        peer.watch(own.address(), "a");

        soon(() -> assertEquals(List.of("far:1"), masters(own.requireRoute("a"))));
        assertEquals(List.of("far:1"), masters(peer.requireRoute("a")));
    }

    @Test
    void aLenderThatRefusesRoutesLeavesTheOwnOnes() {
        byte[] info = peer.call(RequestCode.GET_BROKER_CLUSTER_INFO, CommandHeader.EMPTY).body();
        var table =
                ProcessorTable.builder()
                        .on(
                                RequestCode.GET_BROKER_CLUSTER_INFO,
                                (any, reply) -> reply.succeed(EPOCHS, info))
                        .build();
        try (var loops = new EventLoops("lender-io", 1, EventLoops.Transport.AUTO);
                var lender =
                        new RemotingServer(
                                ServerConfig.onPort(0), loops, table, ConnectionListener.NONE)) {
            lender.start();
            own.watch("127.0.0.1:" + lender.port(), "b");

            soonHas("far:2", RequestCode.GET_BROKER_CLUSTER_INFO, CommandHeader.EMPTY);
            assertEquals(List.of("self:1"), masters(own.requireRoute("Both")));
        }
    }

    @Test
    void aLenderLearnsWhetherTheAskerWantsRealMasters() {
        byte[] info = peer.call(RequestCode.GET_BROKER_CLUSTER_INFO, CommandHeader.EMPTY).body();
        RequestProcessor echo =
                (request, reply) -> {
                    String wish =
                            "real="
                                    + GetRouteInfoRequestHeader.read(request.fields())
                                            .realMasters();
                    reply.succeed(
                            null,
                            new TopicRouteData(wish, List.of(), List.of(), Map.of(), Map.of())
                                    .toJson());
                };
        var table =
                ProcessorTable.builder()
                        .on(
                                RequestCode.GET_BROKER_CLUSTER_INFO,
                                (any, reply) -> reply.succeed(EPOCHS, info))
                        .on(RequestCode.GET_ROUTEINFO_BY_TOPIC, echo)
                        .build();
        try (var loops = new EventLoops("lender-io", 1, EventLoops.Transport.AUTO);
                var lender =
                        new RemotingServer(
                                ServerConfig.onPort(0), loops, table, ConnectionListener.NONE)) {
            lender.start();
            own.watch("127.0.0.1:" + lender.port(), "b");

            int code = RequestCode.GET_ROUTEINFO_BY_TOPIC;
            soonHas("real=false", code, out -> out.put("topic", "Both"));
            soonHas("real=true", code, new GetRouteInfoRequestHeader("Both", true, "", false));
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX) // for a second loopback address
    void aRefusingFirewallCutsANodeOffToo() throws IOException {
        own.watch(peer.address(), "b");
        soon(() -> own.requireRoute("New"));
        try (var client =
                new Socket(
                        "127.0.0.1",
                        own.port(),
                        InetAddress.getByAddress(new byte[] {127, 0, 0, 2}),
                        0)) {
            client.setSoTimeout((int) RunningNamesrv.TIMEOUT.toMillis());

            peer.close();

            assertEquals(-1, client.getInputStream().read());
            assertEquals(
                    Health.notReady("this node is cut off: no other node answers"), own.health());
            own.requireRoute("Both");
            assertTrue(own.route("Both").fields().containsKey(NodeLookup.CUT_OFF));
            assertTrue(own.route("Unknown").fields().containsKey(NodeLookup.CUT_OFF));
        }
    }

    private void soonHas(String text, int code, CommandHeader header) {
        soon(
                () -> {
                    String body = new String(own.call(code, header).body(), UTF_8);
                    assertTrue(body.contains(text), body);
                });
    }

    private static void soon(ThrowingRunnable check) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(10))
                .atMost(RunningNamesrv.TIMEOUT)
                .untilAsserted(check);
    }

    private static List<String> masters(TopicRouteData route) {
        return route.brokerDatas().stream().flatMap(it -> it.masterAddress().stream()).toList();
    }
}
