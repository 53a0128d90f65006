package io.apogeemq.e2e.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cluster.ClusterWatch;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Verdict;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.replication.BrokerGroup;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.ConnectionOptions;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.remoting.vitals.Stakes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Walks the reasons for a refusal, and finds each in the doctor. {@code VitalsTest} shows the times that a doctor with patience takes. */
@Live
@GateOnly
class RefusalWalkTest {
    @TempDir Path directory;
    private BrokerGroup servers;
    private Patient patient;
    private Caller client;

    @BeforeEach
    void start() {
        servers = new BrokerGroup(directory);
        patient = new Patient(servers.nameServers());
        client = Machine.of(servers.loops()).client();
    }

    @AfterEach
    void stop() {
        client.close();
        patient.close();
        servers.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyErrorCodeOfAFeatureThatKnowsNothingOfTheDoctor(boolean isOnAnotherThread) {
        RequestProcessor refuse =
                (request, reply) -> reply.fail(request.fields().requireInt("answer"), "because");
        ProcessorTable.Builder table =
                isOnAnotherThread
                        ? ProcessorTable.builder()
                                .on(RequestCode.SEND_MESSAGE, refuse, ForkJoinPool.commonPool())
                        : ProcessorTable.builder().on(RequestCode.SEND_MESSAGE, refuse);
        try (RemotingServer feature = listen(servers.loops(), table.build(), 100)) {
            int times = 10; // the most frequent are listed first
            for (int code : ResponseCode.names().keySet()) {
                ask(
                        "127.0.0.1:" + feature.port(),
                        RequestCode.SEND_MESSAGE,
                        Map.of("answer", "" + code, "topic", "T", "producerGroup", "P"),
                        times++);
                String said = said(impatientDoctor());
                assertEquals(
                        !Stakes.isResult(code),
                        said.contains(
                                "with "
                                        + ResponseCode.nameOf(code)
                                        + " (topic T, group P, user -). The latest came from 127.0.0.1"),
                        said);
            }
        }
    }

    @Test
    void everyLimitOfMemory() {
        var account = servers.loops().budget().ofUser("greedy");
        for (Holding holding : Holding.values()) {
            account.add(holding, 1);
            for (int i = 0; i < 3; i++) {
                assertFalse(account.hasRoom(holding, 1L << 50));
            }
            awaitSaid(holding + " 3 times with MEMORY_LIMIT", "user 'greedy'");
        }
    }

    @Test
    void connections() throws IOException {
        try (RemotingServer full = listen(servers.loops(), ProcessorTable.NONE, 1);
                RemotingServer open = listen(servers.loops(), ProcessorTable.NONE, 100)) {
            patient.admin().cluster().brokers(); // takes the only place
            for (int i = 0; i < 3; i++) {
                sayAndAwaitEnd(full.port(), new byte[] {127, 0, 0, 0, 0, 0, 0, 0});
                sayAndAwaitEnd(open.port(), new byte[] {127, 0, 0, 0, 0, 0, 0, 0});
                sayAndAwaitEnd(open.port(), new byte[] {22, 3, 1, 0, 4, 99, 0, 0, 0});
            }
        }
        awaitSaid("with TOO_MANY", "with BAD_FRAME", "with TLS");
    }

    @Test
    void theWordsOfAClientStayTextInATerminal() {
        String broker = servers.start("a").address();

        ask(broker, RequestCode.SEND_MESSAGE, Map.of("topic", "T\033[2J\nCritical"), 10);

        String printed = patient.run("doctor").out();
        assertTrue(printed.contains("[2J"), printed);
        assertFalse(printed.contains("\033") || printed.contains("\nCritical"), printed);
    }

    @Test
    void theReplicationPort() throws IOException {
        int port = TestPorts.next();
        servers.start("a", "haListenPort=" + port, "adminAddresses=127.0.0.2");

        for (int i = 0; i < 3; i++) {
            sayAndAwaitEnd(port, new byte[Long.BYTES]);
        }

        awaitSaid("REPLICATION 3 times with NO_PERMISSION", "adminAddresses");
    }

    @Test
    void everyKindOfServer() {
        BrokerServer broker = servers.startElected("a");
        servers.awaitMaster(broker, 0);
        ask(broker.address(), RequestCode.PULL_MESSAGE, Map.of("consumerGroup", "G"), 3);
        ask(broker.address(), 29_999, Map.of(), 3);
        ask(
                servers.nameServers(),
                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                Map.of("topic", "Absent"),
                3);
        ask(servers.controllerAddress(), RequestCode.CONTROLLER_REGISTER_BROKER, Map.of(), 3);

        awaitSaid("group G", "29999 3 times", "topic Absent", "CONTROLLER_REGISTER_BROKER");
    }

    @Test
    void popsThatGetNothingBecauseOfTheLeasesInAnotherTopic() {
        String broker = servers.start("a", "maxPopLeasesPerGroup=32").address();
        for (String topic : List.of("Mails", "Orders")) {
            patient.createTopic(topic, 1);
            patient.send(topic, 32);
        }
        var leased = new AtomicInteger(); // a pop may come before the queue has all messages
        Deadline.await(() -> leased.addAndGet(pop(broker, "Mails")) == 32, leased::toString);

        for (int i = 0; i < 3; i++) {
            assertEquals(0, pop(broker, "Orders"));
        }

        awaitSaid("TOO_MANY_LEASES (topic Orders, group G");
    }

    @Test
    void aTenantSeesNoNamesOfAnother() {
        try (var cluster =
                ConsoleCluster.guarded(directory.resolve("guarded"), "maxMessageSize=2000")) {
            cluster.createTopic("Salaries", 1);
            Rule watching = Rule.allow(Resource.parse("Cluster:*"), Action.GET, Action.LIST);
            Credentials payroll =
                    cluster.createUser(
                            "payroll",
                            watching,
                            Rule.allow(Resource.parse("Topic:Salaries"), Action.PUB));
            try (var own = AdminClient.connect(cluster.nameServers(), payroll);
                    var other =
                            AdminClient.connect(
                                    cluster.nameServers(), cluster.createUser("shop", watching));
                    var producer =
                            Producer.builder()
                                    .connections(own.connections())
                                    .group("Payer")
                                    .build()) {
                for (int i = 0; i < 10; i++) {
                    assertThrows(
                            MqException.class,
                            () -> producer.send(Message.of("Salaries", new byte[3000])));
                }

                for (AdminClient allowed : List.of(own, cluster.admin())) {
                    assertTrue(
                            said(new Doctor(allowed))
                                    .contains("topic Salaries, group Payer, user payroll"));
                }
                assertTrue(said(new Doctor(other)).contains("10 times with MESSAGE_ILLEGAL"));
                String told =
                        new Inspections(other.connections(), Deadline.LONG)
                                .vitals(other.cluster().masters().get(0).address())
                                .toString();
                assertFalse(told.matches("(?s).*(Salaries|Payer|payroll).*"), told);

                cluster.createTopic("Bonuses", 1);
                assertThrows(
                        MqException.class, () -> producer.send(Message.of("Bonuses", new byte[1])));

                for (AdminClient allowed : List.of(own, cluster.admin())) {
                    assertTrue(said(new Doctor(allowed)).contains("Bonuses"));
                }
                told =
                        said(new Doctor(other))
                                + other.cluster()
                                        .brokerStatus(other.cluster().masters().get(0).address());
                assertTrue(told.contains("has just refused a producer"), told);
                assertFalse(told.matches("(?s).*(Bonuses|payroll).*"), told);
            }
        }
    }

    @Test
    void aNameServerThatIgnoresWhatItDoesNotKnowIsHealthy() {
        servers.start("a");
        RequestProcessor relay =
                (request, reply) ->
                        client.call(
                                        servers.nameServers(),
                                        RemotingCommand.request(
                                                request.code(), request.fields().copy()),
                                        Deadline.LONG)
                                .thenApply(Response::take)
                                .thenAccept(it -> reply.succeed(null, it.body()));
        ProcessorTable.Builder table = ProcessorTable.builder();
        RequestCode.names()
                .keySet()
                .forEach(code -> table.on(code, code < 30_000 ? relay : (request, reply) -> {}));
        try (RemotingServer old = listen(servers.loops(), table.build(), 100);
                var operator = new Patient("127.0.0.1:" + old.port())) {
            assertEquals(Verdict.HEALTHY, operator.examined(Kind.LIMITED_NAMESERVER).verdict());
        }
    }

    private static RemotingServer listen(
            EventLoops loops, ProcessorTable table, int maxConnections) {
        var server =
                new RemotingServer(
                        new ServerConfig(
                                "127.0.0.1", List.of(0), maxConnections, ConnectionOptions.DEFAULT),
                        loops,
                        table,
                        ConnectionListener.NONE);
        server.start();
        return server;
    }

    private static void sayAndAwaitEnd(int port, byte[] bytes) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) Deadline.LONG.toMillis());
            socket.getOutputStream().write(bytes);
            socket.getInputStream().readAllBytes();
        }
    }

    private void ask(String address, int code, Map<String, String> fields, int times) {
        for (int i = 0; i < times; i++) {
            client.call(
                            address,
                            RemotingCommand.request(code, out -> fields.forEach(out::put)),
                            Deadline.LONG)
                    .join()
                    .release();
        }
    }

    private int pop(String broker, String topic) {
        var header =
                new PopMessageRequestHeader(
                        "G", topic, 0, 32, 600_000, 0, 0, 0, "", "*", false, "", false);
        var request = RemotingCommand.request(RequestCode.POP_MESSAGE, header);
        byte[] records = Response.take(client.call(broker, request, Deadline.LONG).join()).body();
        return RecordDecoder.decodeAll(records).size();
    }

    private void awaitSaid(String... parts) {
        Doctor doctor = impatientDoctor();
        Deadline.await(() -> Stream.of(parts).allMatch(said(doctor)::contains), () -> said(doctor));
    }

    private Doctor impatientDoctor() {
        return new Doctor(new ClusterWatch(patient.admin(), new Fanout()), Duration.ZERO);
    }

    private static String said(Doctor doctor) {
        return doctor.examine().findings().stream()
                .map(it -> it.evidence(Locale.ENGLISH))
                .collect(Collectors.joining("\n"));
    }
}
