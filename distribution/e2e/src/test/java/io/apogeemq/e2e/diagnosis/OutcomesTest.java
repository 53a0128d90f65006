package io.apogeemq.e2e.diagnosis;

import static io.apogeemq.e2e.diagnosis.Patient.assertSays;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.explain.ConsumerExplainer;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.admin.diagnosis.finding.Verdict;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.replication.BrokerGroup;
import io.apogeemq.e2e.replication.Patience;
import io.apogeemq.remoting.machine.ForwardingMachine;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.tls.KeyFiles;
import io.apogeemq.remoting.tls.TestAuthority;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the doctor finds by what happens, without knowing a cause. */
@Live
@GateOnly
class OutcomesTest {
    @TempDir Path directory;
    private BrokerGroup servers;
    private Patient patient;

    @BeforeEach
    void start() {
        servers = new BrokerGroup(directory);
        patient = new Patient(servers.nameServers());
    }

    @AfterEach
    void stop() {
        patient.close();
        servers.close();
    }

    @Test
    void sendsThatAreTooLargeOrForADeletedTopic() {
        servers.start("a", "maxMessageSize=2000", "autoCreateTopicEnable=false");
        patient.createTopic("Orders", 1);
        patient.createTopic("Old", 1);
        patient.send("Old", 1);
        patient.operate("deleteTopic --dropUnconsumed -c Cluster -t Old");
        for (int i = 0; i < 20; i++) {
            assertThrows(MqException.class, () -> patient.send("Orders", "x".repeat(3000)));
            assertThrows(MqException.class, () -> patient.send("Old", 1));
        }

        assertSays(
                warning("requests-refused", "Orders"),
                "20 times",
                "MESSAGE_ILLEGAL",
                "127.0.0.1",
                "group P");
        assertSays(warning("requests-refused", "Old"), "TOPIC_NOT_EXIST");
    }

    @Test
    void aFindingNamesOnlyTheBrokerOfAProcessThatItConcerns() {
        servers.start("a", "brokerName=a");
        String b = servers.start("b", "brokerName=b", "maxMessageSize=2000").address();
        patient.createTopic("Orders", 1, "b");
        for (int i = 0; i < 20; i++) {
            assertThrows(MqException.class, () -> patient.send("Orders", "x".repeat(3000)));
            servers.loops().watch().refusals().countSurplusConnection(null);
        }

        assertEquals(About.broker("b", b), warning("requests-refused", "Orders").about());
        assertEquals(About.server("127.0.0.1"), warning("requests-refused", "TOO_MANY").about());
    }

    @Test
    void aGroupThatConsumesATenthOfWhatArrives() {
        servers.setTime(System.currentTimeMillis());
        String broker = servers.start("a").address();
        patient.createTopic("Orders", 1);
        try (SimpleConsumer consumer = popper("slow").subscribe("Orders").build()) {
            Patient.await(
                    () -> {
                        patient.send("Orders", 10);
                        assertDoesNotThrow(() -> consumer.receive(1, Duration.ofSeconds(5)))
                                .forEach(consumer::ack);
                        if (patient.admin()
                                        .backlog()
                                        .onBroker(broker, "slow", "Orders")
                                        .get(0)
                                        .lag()
                                        .oldestAgeMillis()
                                        .orElse(0)
                                < 90_000) {
                            servers.skip(Duration.ofSeconds(10));
                        }
                        return new ConsumerExplainer(patient.admin()).explain("slow");
                    },
                    it -> Patient.kinds(it).contains(Kind.TOO_SLOW));

            assertSays(warning("group-in-trouble", "slow"), "does not keep up");
        }
    }

    @Test
    void aPoppingGroupThatGetsNothingOfItsOtherTopic() throws InterruptedException {
        servers.setTime(System.currentTimeMillis());
        servers.start("a", "maxPopLeasesPerGroup=32");
        patient.createTopic("Mails", 1);
        patient.createTopic("Orders", 1);
        patient.send("Mails", 32);
        try (SimpleConsumer mails = popper("G").subscribe("Mails").build();
                SimpleConsumer orders = popper("G").subscribe("Orders").build()) {
            assertEquals(32, mails.receive(32, Duration.ofSeconds(10)).size());
            patient.send("Orders", 10);
            assertEquals(List.of(), orders.receive(10, Duration.ofMillis(200)));
            new Doctor(patient.admin()).examine();
            servers.skip(Duration.ofSeconds(35));

            assertSays(warning("group-in-trouble", "group G"), "stands still");
        }
    }

    @Test
    void aThreadThatHasEnded() {
        servers.changeMachine(
                real ->
                        new ForwardingMachine(real) {
                            @Override
                            public Loop loop(
                                    String name, Loop.Turn turn, Consumer<Throwable> onFailure) {
                                Loop.Turn broken =
                                        () -> {
                                            throw new UnsatisfiedLinkError("no zstd");
                                        };
                                return super.loop(
                                        name, name.equals("archive") ? broken : turn, onFailure);
                            }
                        });
        BrokerServer broker = servers.start("a", "archiveLocation=" + directory);
        Deadline.await(() -> !broker.health().isAlive(), () -> "the thread runs");

        assertEquals(Severity.CRITICAL, warning("server-unwell", "/healthz").severity());
        assertSays(warning("server-unwell", "no zstd"), "archive");
    }

    @Test
    void aCertificateThatWasRenewedWithTheWrongKey() throws IOException {
        var authority = new TestAuthority(directory, "ca");
        KeyFiles files = authority.issue("broker", "127.0.0.1");
        try (var io =
                new EventLoops(
                        "tls-io",
                        1,
                        EventLoops.Transport.AUTO,
                        TlsSettings.of(authority.settings(files)))) {
            servers.changeMachine(plain -> Machine.of(io));
            servers.start("a");
            patient.examined();

            Files.write(files.key(), Files.readAllBytes(authority.issue("other").key()));
            assertSays(
                    patient.found(Kind.RESTART_WOULD_FAIL),
                    "broker.key",
                    "is not the key of the certificate");

            authority.issue("broker", Instant.now().plus(Duration.ofDays(25)), "127.0.0.1");
            assertEquals(Severity.NOTE, patient.found(Kind.CERTIFICATE_EXPIRING).severity());
            servers.stop("a");
        }
    }

    @Test
    void aReplicaWithoutAnExternalAddress() {
        BrokerServer master =
                servers.startElected("a", Patience.with("externalAddress=127.0.0.2:10911"));
        servers.awaitMaster(master, 0);
        String slave =
                servers.startElected("b", Patience.with("defaultTopicQueueNums=3")).address();
        servers.awaitMaster(master, 1);

        assertEquals(slave, warning("unlike-settings", "externalAddress").about().address());
        assertTrue(patient.run("doctor").out().contains("defaultTopicQueueNums"));
    }

    @Test
    void aReplicaWhoseAclFileLacksAnAccount() throws IOException {
        String ofBoth =
                "globalWhiteRemoteAddresses: [127.0.0.1]\naccounts:\n- {accessKey: operator, secretKey: secret-one, admin: true}\n";
        Path whole =
                Files.writeString(
                        directory.resolve("a.yml"),
                        ofBoth + "- {accessKey: payroll, secretKey: secret-two}\n");
        Path lacking = Files.writeString(directory.resolve("b.yml"), ofBoth);
        BrokerServer master = servers.startMaster("a", "aclEnable=true", "plainAclFile=" + whole);
        String slave =
                servers.startSlave("b", 1, "aclEnable=true", "plainAclFile=" + lacking).address();
        servers.awaitMaster(master, 1);

        try (var admin =
                AdminClient.connect(
                        servers.nameServers(), new Credentials("operator", "secret-one"))) {
            assertSays(
                    Patient.of(new Doctor(admin).examine(), Kind.UNLIKE_USERS), slave, "payroll");
        }
    }

    @Test
    void aBrokerThatWaitsForAnElectionIsNotToldToStart() throws IOException {
        BrokerServer master = servers.startElected("a");
        servers.awaitMaster(master, 0);
        patient.createTopic("Orders", 1);
        servers.stopAll();
        Files.move(directory.resolve("controller"), directory.resolve("lost"));
        BrokerServer waiting = servers.startElected("a");

        Finding finding = patient.found(Kind.NO_MASTER);
        assertSays(finding, waiting.address(), "waits");
        assertTrue(finding.remedy(Locale.ENGLISH).contains("electMaster"));
        patient.paste(finding);
    }

    @Test
    void mistypedCommandsRaiseNoAlarm() {
        try (var cluster = ConsoleCluster.guarded(directory.resolve("guarded"))) {
            cluster.createTopic("Orders", 1);
            var mistyped =
                    Map.of(
                            "NAMESRV_ADDR",
                            cluster.nameServers(),
                            Credentials.ACCESS_KEY_VARIABLE,
                            "rot",
                            Credentials.SECRET_KEY_VARIABLE,
                            "secret");
            for (String line :
                    List.of(
                            "sendMessage -t Orders -p x",
                            "consumeMessage -t Orders",
                            "queryMsgByOffset -t Orders -b broker-a -i 0 -o 0",
                            "topicStatus -t Oders")) {
                assertEquals(1, CommandLineRun.in(mistyped, line.split(" ")).exitCode(), line);
                assertEquals(List.of(), new Doctor(cluster.admin()).examine().findings(), line);
            }
        }
    }

    @Test
    void withTlsAUserWhoMayGetAndListLacksNoRight() {
        var authority = new TestAuthority(directory, "ca");
        var tls = TlsSettings.of(authority.settings(authority.issue("broker", "127.0.0.1")));
        try (var io = new EventLoops("tls-io", 1, EventLoops.Transport.AUTO, tls);
                var cluster = ConsoleCluster.guarded(directory.resolve("guarded"))) {
            cluster.startBroker(io, "secure");
            Credentials watcher =
                    cluster.createUser(
                            "watcher",
                            Rule.allow(Resource.parse("Cluster:*"), Action.GET, Action.LIST));
            try (var admin = AdminClient.connect(cluster.nameServers(), watcher)) {
                Diagnosis diagnosis = new Doctor(admin).examine();
                assertEquals(Verdict.HEALTHY, diagnosis.verdict(), diagnosis::toString);
            }
        }
    }

    private SimpleConsumer.Builder popper(String group) {
        return SimpleConsumer.builder()
                .nameServers(servers.nameServers())
                .group(group)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .invisibleTime(Duration.ofMinutes(2));
    }

    private Finding warning(String kind, String words) {
        Diagnosis diagnosis =
                Patient.await(new Doctor(patient.admin())::examine, it -> it.unchecked().isEmpty());
        return diagnosis.findings().stream()
                .filter(it -> it.kind().id().equals(kind) && it.severity() != Severity.NOTE)
                .filter(it -> it.evidence(Locale.ENGLISH).contains(words))
                .findFirst()
                .orElseThrow(
                        () ->
                                new AssertionError(
                                        "no " + kind + " with '" + words + "' in " + diagnosis));
    }
}
