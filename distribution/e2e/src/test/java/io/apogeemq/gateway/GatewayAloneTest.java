package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.assertRefused;
import static io.apogeemq.gateway.Stubs.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Decision;
import io.apogeemq.common.access.PolicyType;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.grpc.Gateway;
import io.apogeemq.grpc.GatewayConfig;
import io.apogeemq.grpc.cluster.BrokerTrust.Demand;
import io.apogeemq.remoting.access.ClientAddresses;
import io.apogeemq.remoting.balancer.Balancer;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.remoting.transport.EventLoops.Transport;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A gateway without a broker in its process, as {@code mqproxy} runs it. */
@Live
@GateOnly
class GatewayAloneTest {
    private static final Credentials ROOT = new Credentials("root", "secret-of-root");
    private static final Credentials SERVERS = new Credentials("servers", "secret-of-servers");
    private static final TlsSettings ENFORCING =
            TlsSettings.of(Map.of("tls.server.mode", "enforcing"));

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private GatewayCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = add(new GatewayCluster(directory, ROOT));
    }

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void callsWithoutATopicGoToAnyBrokerThatIsUp() {
        Stubs client = add(new Stubs(gateway(Credentials.NONE, Demand.NOTHING)));
        assertRefused(Code.PROXY_TIMEOUT, "no broker", client.heartbeat());

        cluster.topic("T", 1, cluster.master("a"), cluster.master("b"));
        assertCode(Code.OK, client.heartbeat());
        assertCode(Code.OK, client.route("Absent").getStatus());

        cluster.servers.stop("a");
        assertCode(Code.OK, client.heartbeat());
        client.send(message("T", "x"));
    }

    @Test
    @EnabledOnOs(OS.LINUX) // where all of 127/8 is local
    void rulesSeeTheAddressOfTheClientAndNeverThatOfTheGateway() throws Exception {
        BrokerServer broker = guarded("a", "authorizationEnabled=true");
        cluster.topic("Far", 1, broker);
        cluster.topic("Near", 1, broker);
        cluster.admin
                .users()
                .create(broker.address(), "shop", Secret.of("secret-of-shop"), UserType.NORMAL);
        cluster.admin
                .users()
                .putRules(
                        broker.address(),
                        "shop",
                        List.of(from("127.0.0.2", "Far"), from("127.0.0.1", "Near")));
        Gateway gateway = gateway(SERVERS, Demand.AUTHORIZATION);

        for (int port : List.of(gateway.port(), gateway.sharedPort().orElseThrow())) {
            var far =
                    new NettyChannelBuilder.LocalSocketPicker() {
                        @Override
                        public SocketAddress createSocketAddress(
                                SocketAddress server, io.grpc.Attributes attributes) {
                            return new InetSocketAddress("127.0.0.2", 0);
                        }
                    };
            Stubs shop =
                    add(new Stubs(channelTo(port).usePlaintext().localSocketPicker(far)))
                            .signedBy("shop", "secret-of-shop", Instant.now());
            shop.headers.put(Stubs.key("x-forwarded-for"), "127.0.0.1");
            Stubs stranger = add(new Stubs(channelTo(port).usePlaintext()));

            shop.send(message("Far", "x"));
            assertCode(Code.FORBIDDEN, shop.trySend(message("Near", "x")));
            assertCode(Code.UNAUTHORIZED, stranger.trySend(message("Far", "x")));
            assertCode(Code.UNAUTHORIZED, stranger.route("Absent").getStatus());
        }
        Stubs root =
                add(new Stubs(
                                gateway(
                                        new Credentials("servers", "wrong-secret"),
                                        Demand.AUTHORIZATION)))
                        .signedBy("root", ROOT.secretKey(), Instant.now());
        assertRefused(
                Code.UNAUTHORIZED,
                "innerClientAuthenticationCredentials",
                root.trySend(message("Far", "x")));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void rulesSeeTheAddressThatAListedBalancerNames() throws Exception {
        BrokerServer broker = guarded("a", "authorizationEnabled=true");
        cluster.topic("T", 1, broker);
        var users = cluster.admin.users();
        users.create(broker.address(), "shop", Secret.of("secret-of-shop"), UserType.NORMAL);
        users.putRules(broker.address(), "shop", List.of(from("203.0.113.7", "T")));
        EventLoops loops = add(new EventLoops("alone", 2, Transport.AUTO));
        loops.balancers().trust(AddressSet.parse("127.0.0.2"), 100);
        Gateway gateway = gateway(SERVERS, Demand.AUTHORIZATION, loops);
        int shared = gateway.sharedPort().orElseThrow();
        byte[] text = Balancer.version1("203.0.113.7");
        byte[] binary = Balancer.version2("203.0.113.7", 9);

        for (int port : List.of(gateway.port(), shared)) {
            shopBehind("127.0.0.2", port, text, false).send(message("T", "x"));
            shopBehind("127.0.0.2", port, binary, true).send(message("T", "x".repeat(100_000)));
            assertCode(
                    Code.FORBIDDEN,
                    shopBehind("127.0.0.3", port, text, true).trySend(message("T", "x")));
            assertCode(
                    Code.FORBIDDEN,
                    shopBehind("127.0.0.3", port, binary, false).trySend(message("T", "x")));
            assertThrows(
                    StatusRuntimeException.class,
                    shopBehind("127.0.0.2", port, new byte[0], false)::heartbeat);
        }
        for (String from : List.of("127.0.0.2", "127.0.0.3")) {
            int port = add(new Balancer(from, shared, text)).port();
            assertEquals(
                    Optional.of(broker.address()), master(remoting(TlsSettings.DEFAULT), port));
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void withoutAccessControlAStrangerIsRefusedAlsoIfTheBrokerWouldServeIt() throws Exception {
        cluster.topic("T", 1, cluster.master("a", "clientAddresses=*"));
        EventLoops loops = add(new EventLoops("alone", 2, Transport.AUTO));
        loops.balancers().trust(AddressSet.parse("127.0.0.2"), 100);
        int port = gateway(Credentials.NONE, Demand.NOTHING, loops).port();

        shopBehind("127.0.0.2", port, Balancer.version1("10.201.7.7"), false)
                .send(message("T", "x"));
        Stubs stranger = shopBehind("127.0.0.2", port, Balancer.version1("203.0.113.7"), false);

        assertRefused(Code.FORBIDDEN, "clientAddresses", stranger.trySend(message("T", "x")));
        assertRefused(Code.FORBIDDEN, "clientAddresses", stranger.route("T").getStatus());
        assertRefused(Code.FORBIDDEN, "clientAddresses", stranger.route("Absent").getStatus());
        assertRefused(Code.FORBIDDEN, "clientAddresses", stranger.heartbeat());
    }

    private Stubs shopBehind(String from, int port, byte[] header, boolean isEncrypted)
            throws Exception {
        NettyChannelBuilder channel = channelTo(add(new Balancer(from, port, header)).port());
        var trusting =
                GrpcSslContexts.forClient().trustManager(InsecureTrustManagerFactory.INSTANCE);
        return add(new Stubs(
                        isEncrypted
                                ? channel.sslContext(trusting.build())
                                : channel.usePlaintext()))
                .signedBy("shop", "secret-of-shop", Instant.now());
    }

    @Test
    void aBrokerThatChecksLessThanIsDemandedGetsNoRequest() throws Exception {
        cluster.topic("Open", 1, cluster.master("open"));
        cluster.topic("Logged", 1, guarded("logged", "accessLogOnly=true"));
        cluster.topic("Unruled", 1, guarded("unruled", "authorizationEnabled=false"));
        Stubs known =
                add(new Stubs(gateway(SERVERS, Demand.AUTHENTICATION)))
                        .signedBy("root", ROOT.secretKey(), Instant.now());
        Stubs ruled =
                add(new Stubs(gateway(SERVERS, Demand.AUTHORIZATION)))
                        .signedBy("root", ROOT.secretKey(), Instant.now());

        assertRefused(Code.FORBIDDEN, "authenticationEnabled", known.trySend(message("Open", "x")));
        assertRefused(Code.FORBIDDEN, "accessLogOnly", known.trySend(message("Logged", "x")));
        assertRefused(
                Code.FORBIDDEN, "authorizationEnabled", ruled.trySend(message("Unruled", "x")));
        known.send(message("Unruled", "x"));

        assertEquals(Map.of(), cluster.stored("Open"));
    }

    @ParameterizedTest
    @EnumSource(names = {"AUTO", "NIO"})
    void theSharedPortServesBothProtocolsWithTls(Transport transport) throws Exception {
        BrokerServer broker = cluster.master("a");
        cluster.topic("T", 1, broker);
        int port =
                gateway(
                                Credentials.NONE,
                                Demand.NOTHING,
                                add(new EventLoops("alone", 2, transport, ENFORCING)))
                        .sharedPort()
                        .orElseThrow();
        var trusting =
                GrpcSslContexts.forClient()
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .build();
        Stubs plain = add(new Stubs(channelTo(port).usePlaintext()));

        add(new Stubs(channelTo(port).sslContext(trusting)))
                .send(message("T", "x".repeat(100_000)));
        assertEquals(Optional.of(broker.address()), master(remoting(ENFORCING), port));
        assertThrows(StatusRuntimeException.class, plain::heartbeat);
        assertThrows(CompletionException.class, () -> master(remoting(TlsSettings.DEFAULT), port));
    }

    @Test
    void aRemotingClientGetsExternalRoutesAndNothingElse() {
        cluster.topic("T", 1, cluster.master("a", "externalAddress=mq.invalid:30911"));
        int port = gateway(SERVERS, Demand.NOTHING).sharedPort().orElseThrow();
        RemotingClient client = remoting(TlsSettings.DEFAULT);

        assertEquals(Optional.of("mq.invalid:30911"), master(client, port));
        for (String absent : List.of("Absent", "", "x".repeat(10_000))) {
            assertEquals(
                    ResponseCode.TOPIC_NOT_EXIST,
                    code(client, port, RequestCode.GET_ROUTEINFO_BY_TOPIC, routeOf(absent)));
        }
        for (int other :
                List.of(
                        RequestCode.SEND_MESSAGE_V2,
                        RequestCode.DELETE_TOPIC_IN_NAMESRV,
                        RequestCode.REGISTER_BROKER)) {
            assertEquals(
                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                    code(client, port, other, routeOf("T")));
        }
    }

    private BrokerServer guarded(String name, String setting) {
        return cluster.master(
                name,
                "authenticationEnabled=true",
                setting,
                "initAuthenticationUser={\"username\":\"root\",\"password\":\"secret-of-root\"}",
                "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"secret-of-servers\"}");
    }

    @Test
    void theDoctorSeesWhatItRefusesAndMissesItWhenItStops() {
        cluster.topic("T", 1, cluster.master("a", "autoCreateTopicEnable=false"));
        Gateway gateway = gateway(Credentials.NONE, Demand.NOTHING);
        Stubs client = add(new Stubs(gateway));
        for (int i = 0; i < 10; i++) {
            assertCode(Code.TOPIC_NOT_FOUND, client.trySend(message("Absent", "x")));
        }
        awaitFinding(
                gateway.port()
                        + " has refused SendMessage 10 times with TOPIC_NOT_FOUND (topic Absent");

        opened.remove(gateway);
        gateway.close();
        awaitFinding(gateway.port() + " was stopped");

        gateway(Credentials.NONE, Demand.NOTHING);
        Deadline.await(Duration.ofMillis(200), () -> findings().isEmpty(), this::findings);
    }

    @Test
    void theDoctorSeesAnAddressWhoseConnectionsAreTurnedAway() throws IOException {
        cluster.master("a");
        EventLoops ofBroker = cluster.servers.loops();
        Gateway gateway = gateway(Credentials.NONE, Demand.NOTHING, ofBroker);
        ofBroker.budget().setLimit(Holding.CONNECTIONS, 0);
        for (int i = 0; i < 10; i++) {
            new Socket(InetAddress.getLoopbackAddress(), gateway.port()).close();
        }

        awaitFinding("has refused CONNECTIONS");
        assertTrue(findings().contains("from address 127.0.0.1"), this::findings);
    }

    private void awaitFinding(String words) {
        Deadline.await(Duration.ofMillis(200), () -> findings().contains(words), this::findings);
    }

    private String findings() {
        return new Doctor(cluster.admin)
                .examine().findings().stream()
                        .map(it -> it.evidence(Locale.ENGLISH))
                        .collect(Collectors.joining("\n"));
    }

    private static Rule from(String address, String topic) {
        return new Rule(
                PolicyType.CUSTOM,
                Resource.parse("Topic:" + topic),
                Set.of(Action.PUB),
                AddressSet.parse(address),
                Decision.ALLOW);
    }

    private Gateway gateway(Credentials credentials, Demand demand) {
        return gateway(credentials, demand, add(new EventLoops("alone", 2, Transport.AUTO)));
    }

    private Gateway gateway(Credentials credentials, Demand demand, EventLoops loops) {
        var anyPort = new InetSocketAddress("127.0.0.1", 0);
        List<String> nameServers = List.of(cluster.servers.nameServers());
        var config =
                new GatewayConfig(
                        anyPort,
                        Optional.of(anyPort),
                        () -> 1 << 20,
                        Optional.empty(),
                        "Other",
                        () -> nameServers,
                        credentials,
                        demand,
                        ClientAddresses.USUAL);
        Gateway gateway = add(new Gateway(config, loops));
        gateway.start().join();
        return gateway;
    }

    private static NettyChannelBuilder channelTo(int port) {
        return NettyChannelBuilder.forAddress("127.0.0.1", port);
    }

    private RemotingClient remoting(TlsSettings tls) {
        EventLoops loops = add(new EventLoops("remoting", 1, Transport.AUTO));
        return add(
                new RemotingClient(
                        ClientConfig.DEFAULT.withTls(tls.client()),
                        loops,
                        ProcessorTable.NONE,
                        ConnectionListener.NONE));
    }

    private static CommandHeader routeOf(String topic) {
        return new GetRouteInfoRequestHeader(topic, false, "", false);
    }

    private static Optional<String> master(RemotingClient client, int port) {
        RemotingCommand answer =
                call(client, port, RequestCode.GET_ROUTEINFO_BY_TOPIC, routeOf("T"));
        try {
            return TopicRouteData.fromJson(answer.bodyBytes()).brokerDatas().get(0).masterAddress();
        } finally {
            answer.release();
        }
    }

    private static int code(RemotingClient client, int port, int request, CommandHeader header) {
        RemotingCommand answer = call(client, port, request, header);
        int code = answer.code();
        answer.release();
        return code;
    }

    private static RemotingCommand call(
            RemotingClient client, int port, int request, CommandHeader header) {
        return client.call(
                        "127.0.0.1:" + port,
                        RemotingCommand.request(request, header),
                        Deadline.LONG)
                .join();
    }

    private <T extends AutoCloseable> T add(T part) {
        opened.push(part);
        return part;
    }
}
