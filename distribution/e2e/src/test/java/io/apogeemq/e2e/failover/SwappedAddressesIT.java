package io.apogeemq.e2e.failover;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Three nodes restart with each other's addresses, and DNS learns that only later. */
@GateOnly
class SwappedAddressesIT {
    private static final List<String> NAMES = List.of("mq1", "mq2", "mq3");
    private static final ClusterPlan PLAN = new ClusterPlan(NAMES);
    private static final Duration STALE =
            Duration.ofSeconds(Integer.getInteger("nodes.faultSeconds", 30));
    private static final Path FOLDERS = Install.folderFor(SwappedAddressesIT.class);

    private final Map<String, Host> hosts = new HashMap<>();
    private final Map<String, Install> releases = new HashMap<>();
    private final Map<String, Long> confirmed = new HashMap<>(); // the last queue offset, by set
    private final EventLoops loops = new EventLoops("test", 1, EventLoops.Transport.AUTO);
    private Path folder;
    private Network network;
    private ThreeNodes nodes;
    private Caller client;
    private volatile String problem = "";

    @AfterEach
    void stopAll() {
        assertAll(
                Stream.<AutoCloseable>of(client, loops, nodes, network)
                        .filter(part -> part != null)
                        .map(part -> part::close));
    }

    /** Without {@code bindAddress}, the first node finds that DNS takes its machine for another. */
    @Test
    void withTls() throws IOException {
        found("tls", ClientTls.unverified(), List.of("mq2", "mq3"));
        swapAndCorrect();
        awaitService(NAMES);
    }

    @Test
    void withoutTls() throws IOException {
        found("plain", ClientTls.OFF, NAMES);
        swapAndCorrect();
        awaitService(NAMES);
    }

    /** Release 0.7.0 keeps its wrong connections until it restarts. */
    @Test
    @EnabledIfSystemProperty(named = "upgrade.from", matches = ".+")
    void withANodeOfAnEarlierRelease() throws IOException {
        releases.put(
                "mq3",
                Install.in(FOLDERS.resolve("old"), Path.of(Install.property("upgrade.from"))));
        found("mixed", ClientTls.OFF, NAMES);
        swapAndCorrect();
        awaitService(List.of("mq1", "mq2"));
        nodes.process("mq3").kill();
        start("mq3");
        awaitService(NAMES);
    }

    private void found(String name, ClientTls tls, List<String> withBindAddress)
            throws IOException {
        folder = FOLDERS.resolve(name);
        network = new Network(folder.resolve("network"));
        network.obstacle().ifPresent(why -> abort(NOT_SHOWN + "no network namespaces: " + why));
        NAMES.forEach(it -> hosts.put(it, network.newHost()));
        nodes = new ThreeNodes(folder, network.local(), hosts);
        nodes.configure(Map.of("tlsServerMode", tls.isEnabled() ? "enforcing" : "disabled"));
        for (String node : withBindAddress) {
            nodes.configure(node, Map.of("bindAddress", "0.0.0.0"));
        }
        client =
                new RemotingClient(
                                ClientConfig.DEFAULT.withTls(tls),
                                loops,
                                ProcessorTable.NONE,
                                ConnectionListener.NONE)
                        .signingWith(nodes.administrator());
        NAMES.forEach(this::start);
        awaitService(NAMES);
        Deadline.await(
                () -> Files.exists(folder.resolve("cluster/mq1/joined")),
                () -> "mq1 has not joined");
    }

    private void start(String node) {
        nodes.moveTo(node, hosts.get(node));
        nodes.start(node, releases.getOrDefault(node, Install.shared()));
    }

    private void swapAndCorrect() throws IOException {
        NAMES.forEach(it -> nodes.process(it).kill());
        List<Host> before = NAMES.stream().map(hosts::get).toList();
        for (int i = 0; i < NAMES.size(); i++) {
            hosts.put(NAMES.get(i), before.get((i + 1) % NAMES.size()));
        }
        NAMES.forEach(this::start);
        Awaitility.await("no node ends")
                .during(STALE)
                .atMost(STALE.multipliedBy(2))
                .until(() -> NAMES.stream().allMatch(it -> nodes.process(it).isAlive()));
        ThreeNodes.writeHosts(folder, hosts);
    }

    private void awaitService(List<String> at) {
        long from = System.currentTimeMillis();
        Deadline.await(
                () ->
                        at.stream()
                                .allMatch(
                                        node ->
                                                PLAN.sets().stream()
                                                        .allMatch(set -> serves(set, node, at))),
                () -> problem);
        System.out.printf(
                "%s: %s serve after %d ms%n",
                folder.getFileName(), at, System.currentTimeMillis() - from);
    }

    /** Whether the route at this node has these members, and a master that takes a send. */
    private boolean serves(ClusterPlan.ReplicaSet set, String node, List<String> members) {
        String name = set.brokerName();
        var lookUp =
                RemotingCommand.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, new TopicHeader(name));
        Optional<Long> offset =
                call(ClusterPlan.nameServerOf(node), lookUp)
                        .map(it -> TopicRouteData.fromJson(it.body()).brokerDatas().get(0))
                        .filter(
                                it ->
                                        members.stream()
                                                .map(set::address)
                                                .allMatch(it.brokerAddrs()::containsValue))
                        .flatMap(BrokerData::masterAddress)
                        .flatMap(master -> call(master, send(name)))
                        .map(it -> it.fields().requireLong("queueOffset"));
        if (offset.isPresent()) {
            assertTrue(
                    offset.get() > confirmed.getOrDefault(name, -1L), name + " has lost messages");
            confirmed.put(name, offset.get());
        }
        return offset.isPresent();
    }

    private static RemotingCommand send(String set) {
        var header =
                new SendMessageRequestHeader(
                        "senders",
                        set,
                        "TBW102",
                        1,
                        0,
                        0,
                        System.currentTimeMillis(),
                        0,
                        0,
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        false,
                        set);
        return RemotingCommand.request(
                RequestCode.SEND_MESSAGE_V2,
                header.asV2(MessageProperties.builder().build().encode()),
                new byte[1]);
    }

    /** This JVM does not know the names. */
    private Optional<Response> call(String address, RemotingCommand request) {
        HostAndPort server = HostAndPort.parse(address);
        try {
            Response answer =
                    Response.take(
                            client.call(
                                            hosts.get(server.host()).ip() + ":" + server.port(),
                                            request,
                                            Duration.ofSeconds(3))
                                    .join());
            problem = address + " answers " + answer.remark() + new String(answer.body(), UTF_8);
            return Optional.of(answer).filter(Response::isSuccess);
        } catch (CompletionException e) {
            problem = address + ": " + e.getCause();
            return Optional.empty();
        }
    }
}
