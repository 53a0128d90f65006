package io.apogeemq.e2e.diagnosis;

import static io.apogeemq.e2e.diagnosis.Patient.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.cluster.Unknown;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Verdict;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.Message;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.remoting.tls.KeyFiles;
import io.apogeemq.remoting.tls.TestAuthority;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clusters whose access control or TLS is not what it should be. */
@Live
@GateOnly
class AccessDoctorTest {
    /** Not loopback, and yet it leads nowhere but to this machine. */
    private static final String[] ON_NETWORK = {"bindAddress=0.0.0.0", "brokerIP1=0.0.0.0"};

    @TempDir Path home;

    @Test
    void aBrokerOnANetworkIsOpenWhileAdminAddressesHasAll() {
        try (var cluster = new ConsoleCluster(home, "bindAddress=0.0.0.0")) {
            examined(cluster.admin());

            String address =
                    cluster.startBroker("open", ON_NETWORK[0], ON_NETWORK[1], "adminAddresses=*");
            assertSays(found(cluster, Kind.OPEN_ACCESS), "Whoever reaches " + address);

            cluster.stopBroker("open");
            cluster.startBroker(
                    "open", ON_NETWORK[0], ON_NETWORK[1], "adminAddresses=127.0.0.0/8,::1");
            examined(cluster.admin());
        }
    }

    @Test
    void aListOfAllAddressesUndoesAccessControl() {
        try (var cluster =
                ConsoleCluster.guarded(
                        home, ON_NETWORK[0], ON_NETWORK[1], "trustedServerAddresses=*")) {
            assertSays(
                    found(cluster, Kind.OPEN_ACCESS),
                    "trustedServerAddresses lets every address in");
        }
    }

    @Test
    void logOnlyModeIsFoundUntilItsRemedyEndsIt() {
        try (var cluster = ConsoleCluster.guarded(home, "accessLogOnly=true")) {
            Finding finding = found(cluster, Kind.ACCESS_LOG_ONLY);

            var operator =
                    Map.of(
                            Credentials.ACCESS_KEY_VARIABLE,
                            ConsoleCluster.ROOT.accessKey(),
                            Credentials.SECRET_KEY_VARIABLE,
                            ConsoleCluster.ROOT.secretKey());
            CommandLineRun run =
                    CommandLineRun.in(operator, finding.arguments().toArray(String[]::new));

            assertEquals(0, run.exitCode(), run::toString);
            examined(cluster.admin());
        }
    }

    @Test
    void aRefusedProducerIsAWarningAndARefusedOperatorIsNot() {
        try (var cluster = ConsoleCluster.guarded(home)) {
            cluster.createTopic("Orders", 1);
            Credentials user = cluster.createUser("billing");
            String broker = cluster.admin().cluster().masters().get(0).address();
            try (AdminClient operator = AdminClient.connect(cluster.nameServers(), user);
                    Producer producer =
                            Producer.builder()
                                    .connections(operator.connections())
                                    .group("P")
                                    .build()) {
                assertThrows(MqException.class, () -> operator.cluster().brokerStatus(broker));
                examined(cluster.admin());

                assertThrows(
                        MqException.class,
                        () -> producer.send(Message.builder("Orders").body("x").build()));

                Diagnosis diagnosis = new Doctor(cluster.admin()).examine();
                assertEquals(1, diagnosis.findings().size());
                assertSays(diagnosis.findings().get(0), "user 'billing'", "Pub on topic 'Orders'");
            }
        }
    }

    @Test
    void brokersThatLetInWhomAnotherKeepsOut() {
        try (var cluster = ConsoleCluster.guarded(home)) {
            String lax = cluster.startBroker("lax", "authorizationEnabled=false");
            assertSays(found(cluster, Kind.UNLIKE_ACCESS), lax + " has no access control");

            cluster.stopBroker("lax");
            cluster.startBroker("lax", "authorizationEnabled=false", "authenticationEnabled=true");
            assertSays(found(cluster, Kind.UNLIKE_ACCESS), "lets every user do everything");
        }
    }

    @Test
    void anAclFileWithAnError() throws IOException {
        Path file = home.resolve("plain_acl.yml");
        Files.writeString(file, "accounts: []\n");
        try (var cluster = ConsoleCluster.guarded(home, "aclEnable=true", "plainAclFile=" + file)) {
            Files.writeString(file, "accounts: [\n");

            assertSays(found(cluster, Kind.RULES_NOT_LOADED), "plain_acl.yml");
        }
    }

    @Test
    void saysWhatAUserMayNotAskAndFindsNothingFromThat() {
        try (var cluster = ConsoleCluster.guarded(home)) {
            Credentials watcher =
                    cluster.createUser(
                            "watcher",
                            Rule.allow(Resource.parse("Cluster:*"), Action.GET, Action.LIST));
            try (var admin = AdminClient.connect(cluster.nameServers(), watcher)) {
                examined(admin);
            }

            try (var admin = AdminClient.connect(cluster.nameServers(), Credentials.NONE)) {
                Diagnosis diagnosis =
                        Patient.await(
                                new Doctor(admin)::examine,
                                it ->
                                        it.unchecked().stream()
                                                .allMatch(
                                                        gap ->
                                                                gap.reason()
                                                                        == Unknown.NOT_ALLOWED));

                assertEquals(Verdict.INCOMPLETE, diagnosis.verdict());
                assertEquals(List.of(), diagnosis.findings());
                assertTrue(
                        diagnosis
                                .unchecked()
                                .get(0)
                                .text(Locale.ENGLISH)
                                .contains("for lack of rights"));
            }

            // A user without rights on the cluster sees only its own part.
            try (var admin =
                    AdminClient.connect(cluster.nameServers(), cluster.createUser("guest"))) {
                Diagnosis diagnosis =
                        Patient.await(new Doctor(admin)::examine, it -> it.unchecked().isEmpty());

                assertEquals(Verdict.HEALTHY, diagnosis.verdict());
                assertEquals(
                        List.of(Kind.LIMITED_VIEW),
                        diagnosis.findings().stream().map(Finding::kind).toList());
            }
        }
    }

    @Test
    void aCertificateThatExpiresSoonThenHasExpiredThenIsRenewed() throws IOException {
        var authority = new TestAuthority(home, "ca");
        KeyFiles files =
                authority.issue("broker", Instant.now().plus(Duration.ofHours(73)), "127.0.0.1");
        try (var io = loops(authority.settings(files));
                var cluster = new ConsoleCluster(home)) {
            cluster.startBroker(io, "secure");
            assertSays(found(cluster, Kind.CERTIFICATE_EXPIRING), "expires in");

            authority.issue("broker", Instant.now().minus(Duration.ofMinutes(5)), "127.0.0.1");
            Patient.await(
                    new Doctor(cluster.admin())::examine,
                    it ->
                            it.verdict() == Verdict.CRITICAL
                                    && Patient.kinds(it).equals(Set.of(Kind.CERTIFICATE_EXPIRING)));

            authority.issue("broker", Instant.now().plus(Duration.ofDays(90)), "127.0.0.1");
            examined(cluster.admin());
        }
    }

    /** All certificates of a cluster end together, and then no server can be asked for its date. */
    @Test
    void anExpiredNameServerLeadsToTheRenewal() {
        var authority = new TestAuthority(home, "ca");
        KeyFiles files = authority.issue("names", Instant.now().minusSeconds(300), "127.0.0.1");
        var config = NamesrvConfig.of(home, Map.of("bindAddress", "127.0.0.1", "listenPort", "0"));
        ClientTls tls = ClientTls.trusting(authority.certificate());
        try (var io = loops(authority.settings(files));
                var nameServer = new NamesrvServer(config, io)) {
            nameServer.start();
            try (var admin =
                    AdminClient.connect("127.0.0.1:" + nameServer.port(), it -> it.tls(tls))) {
                Patient.await(
                        new Doctor(admin)::examine,
                        it ->
                                it.findings()
                                        .get(0)
                                        .remedy(Locale.ENGLISH)
                                        .contains("renewCertificates"));
            }
        }
    }

    @Test
    void aCertificateWithoutAlternativeNames() {
        var authority = new TestAuthority(home, "ca");
        try (var io = loops(authority.settings(authority.issueWithoutNames("broker")));
                var cluster = new ConsoleCluster(home)) {
            cluster.startBroker(io, "secure");
            assertSays(
                    found(cluster, Kind.CERTIFICATE_INCOMPLETE),
                    "broker.pem",
                    "no alternative name");

            authority.issue("broker", "127.0.0.1");
            examined(cluster.admin());
        }
    }

    @Test
    void aNameServerThatTakesPlaintextWhileItsBrokerDoesNot() {
        var authority = new TestAuthority(home, "ca");
        Map<String, String> settings =
                new HashMap<>(
                        authority.settings(
                                authority.issue(
                                        "all",
                                        Instant.now().plus(Duration.ofDays(90)),
                                        "127.0.0.1")));
        settings.put("tls.enable", "true");
        Map<String, String> strict = new HashMap<>(settings);
        strict.put("tls.server.mode", "enforcing");
        var config =
                NamesrvConfig.of(
                        home.resolve("lax"), Map.of("bindAddress", "127.0.0.1", "listenPort", "0"));
        try (var laxIo = loops(settings);
                var strictIo = loops(strict);
                var nameServer = new NamesrvServer(config, laxIo)) {
            nameServer.start();
            String address = "127.0.0.1:" + nameServer.port();
            var values =
                    BrokerConfigKeys.SCHEMA
                            .resolver()
                            .words(
                                    List.of(
                                            "bindAddress=127.0.0.1",
                                            "brokerIP1=127.0.0.1",
                                            "listenPort=0",
                                            "namesrvAddr=" + address,
                                            "mappedFileSizeCommitLog=16777216"))
                            .resolve();
            try (var broker =
                            new BrokerServer(
                                    BrokerConfig.of(values, Optional.empty(), home), strictIo);
                    var admin =
                            AdminClient.connect(
                                    address, it -> it.tls(TlsSettings.of(settings).client()))) {
                broker.start();

                assertSays(
                        examined(admin, Kind.UNLIKE_ACCESS).findings().get(0),
                        address + " takes connections without TLS");
            }
        }
    }

    private static EventLoops loops(Map<String, String> tls) {
        return new EventLoops("tls-io", 1, EventLoops.Transport.AUTO, TlsSettings.of(tls));
    }

    private static Finding found(ConsoleCluster cluster, Kind kind) {
        return examined(cluster.admin(), kind).findings().get(0);
    }

    private static Diagnosis examined(AdminClient admin, Kind... kinds) {
        return Patient.await(
                new Doctor(admin)::examine,
                it -> Patient.kinds(it).equals(Set.of(kinds)) && it.unchecked().isEmpty());
    }
}
