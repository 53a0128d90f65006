package io.apogeemq.server;

import static io.apogeemq.remoting.code.RequestCode.GET_ALL_TOPIC_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER;
import static io.apogeemq.remoting.code.RequestCode.GET_ROUTEINFO_BY_TOPIC;
import static io.apogeemq.remoting.code.RequestCode.PULL_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.SEND_MESSAGE_V2;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.balancer.Balancer;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Whom servers without access control serve. A balancer on loopback names each client. */
@Live
@EnabledOnOs(OS.LINUX)
class StrangersTest {
    private static final String BALANCER = "127.0.0.2";
    private static final String TRUSTING = "trustedBalancerAddresses=" + BALANCER;
    private static final String PUBLIC = "203.0.113.7";
    private static final String PUBLIC_V6 = "2001:db8::7";
    private static final String NAMED = "203.0.113.8";
    private static final String ADMIN = "203.0.113.9";
    private static final String PRIVATE = "10.201.7.7";
    private static final String PRIVATE_V6 = "fd77::7";
    private static final CommandHeader TOPIC = out -> out.put("topic", "TBW102");

    private final EventLoops loops = new EventLoops("client", 1, EventLoops.Transport.NIO);
    private Programs programs;
    private int broker;

    @BeforeEach
    void prepare(@TempDir Path home) {
        programs = new Programs(home);
        broker = programs.brokerPort;
    }

    @AfterEach
    void stop() {
        programs.close();
        loops.close();
    }

    @Test
    void standaloneServesOnlyItsMachineAlsoWithTheFileOfAnEarlierRelease() throws IOException {
        List<String> lines =
                programs.standalone(
                        Map.of(),
                        TRUSTING,
                        "clientAddresses=" + NAMED,
                        "adminAddresses=127.0.0.0/8,::1,10.0.0.0/8,172.16.0.0/12,192.168.0.0/16,100.64.0.0/10,fc00::/7,"
                                + ADMIN);

        assertRefused(PUBLIC, PUBLIC_V6, PRIVATE, PRIVATE_V6);
        assertServed("127.0.0.9", "::1", NAMED, ADMIN);
        assertNamesTheSetting(
                refusal(PRIVATE, programs.nameServerPort, GET_ALL_TOPIC_LIST_FROM_NAMESERVER));
        assertTrue(String.join("\n", lines).contains("NAT"), lines::toString);
    }

    @Test
    void standaloneInTheImageAlsoServesPrivateNetworks() throws IOException {
        Map<String, String> image =
                Files.readAllLines(Path.of("deploy/docker/Dockerfile")).stream()
                        .filter(it -> it.startsWith("ENV APOGEE_SERVE"))
                        .map(it -> it.substring("ENV ".length()).split("=", 2))
                        .collect(Collectors.toMap(it -> it[0], it -> it[1]));
        programs.standalone(image, TRUSTING);

        assertServed(PRIVATE, PRIVATE_V6);
        assertRefused(PUBLIC);
    }

    @Test
    void aBrokerServesPrivateNetworksAndTakesChangesOnlyFromThem() throws IOException {
        List<String> lines = programs.broker(TRUSTING, "clientAddresses=" + NAMED);

        assertServed(PRIVATE, PRIVATE_V6, NAMED);
        assertRefused(PUBLIC, PUBLIC_V6);
        int delete = RequestCode.DELETE_TOPIC_IN_BROKER;
        CommandHeader orders = out -> out.put("topic", "orders");
        assertTrue(refusal(NAMED, broker, delete, orders).contains("adminAddresses"));
        assertEquals("", refusal(PRIVATE, broker, delete, orders));
        assertTrue(String.join("\n", lines).contains("NAT"), lines::toString);
    }

    @Test
    void aRequestThatIsPassedOnNeedsBothItsAddresses() throws IOException {
        programs.broker(TRUSTING, "adminAddresses=127.0.0.1," + ADMIN);

        assertEquals("", passedOn(ADMIN, PRIVATE));
        assertNamesTheSetting(passedOn(PRIVATE, PUBLIC));
        assertNamesTheSetting(passedOn(PRIVATE, PUBLIC_V6));
        assertNamesTheSetting(passedOn(PUBLIC, "127.0.0.1"));
    }

    @Test
    void aNameServerTellsStrangersOnlyRoutesOnBothPorts() throws IOException {
        int external = TestPorts.next();
        programs.nameServer(TRUSTING, "externalListenPort=" + external);

        for (int port : List.of(programs.nameServerPort, external)) {
            assertEquals("", refusal(PRIVATE, port, GET_ALL_TOPIC_LIST_FROM_NAMESERVER));
            assertNamesTheSetting(refusal(PUBLIC, port, GET_ALL_TOPIC_LIST_FROM_NAMESERVER));
            assertNamesTheSetting(refusal(PUBLIC, port, RequestCode.GET_KVLIST_BY_NAMESPACE));
            assertEquals("", refusal(PUBLIC, port, GET_ROUTEINFO_BY_TOPIC));
        }
        assertNamesTheSetting(
                refusal(PUBLIC, programs.nameServerPort, RequestCode.REGISTER_BROKER));
    }

    @Test
    void accessControlDecidesWithoutRegardToTheAddress() throws IOException {
        programs.standalone(
                Map.of(),
                TRUSTING,
                "authenticationEnabled=true",
                "initAuthenticationUser={\"username\":\"admin\",\"password\":\"secret-of-admin\"}");

        String refusal = refusal(PUBLIC, broker, PULL_MESSAGE);

        assertTrue(refusal.contains("not signed"), refusal);
        assertFalse(refusal.contains("clientAddresses"), refusal);
    }

    private void assertServed(String... clients) throws IOException {
        for (String client : clients) {
            assertEquals("", refusal(client, broker, GET_ALL_TOPIC_CONFIG), client);
        }
    }

    private void assertRefused(String... clients) throws IOException {
        for (String client : clients) {
            for (int code : List.of(SEND_MESSAGE_V2, PULL_MESSAGE, GET_ALL_TOPIC_CONFIG)) {
                assertNamesTheSetting(refusal(client, broker, code));
            }
        }
    }

    private static void assertNamesTheSetting(String refusal) {
        assertTrue(refusal.contains("clientAddresses"), "the refusal is '" + refusal + "'");
    }

    private String passedOn(String gateway, String client) throws IOException {
        return refusal(
                gateway,
                broker,
                RequestCode.GET_TOPIC_CONFIG,
                new Forwarded(client, "", "", "").around(TOPIC));
    }

    private String refusal(String client, int port, int code) throws IOException {
        return refusal(client, port, code, TOPIC);
    }

    /** Empty unless the permission is refused. */
    private String refusal(String from, int port, int code, CommandHeader header)
            throws IOException {
        try (var balancer = new Balancer(BALANCER, port, Balancer.version1(from));
                var client =
                        new RemotingClient(
                                ClientConfig.DEFAULT,
                                loops,
                                ProcessorTable.NONE,
                                ConnectionListener.NONE)) {
            RemotingCommand answer =
                    client.call(
                                    balancer.address(),
                                    RemotingCommand.request(code, header),
                                    Deadline.LONG)
                            .join();
            String refusal = answer.code() == ResponseCode.NO_PERMISSION ? answer.remark() : "";
            answer.release();
            return refusal;
        }
    }
}
