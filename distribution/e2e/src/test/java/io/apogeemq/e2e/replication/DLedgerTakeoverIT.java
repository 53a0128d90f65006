package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendStatus;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.ApacheBroker;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Readiness;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Three DLedger members with users become three replicas under our controller in one outage, by the
 * steps of docs/reference/switching.md#stores-with-dledger.
 */
@Nightly
class DLedgerTakeoverIT {
    private static final Path FOLDER = Install.folderFor(DLedgerTakeoverIT.class);
    private static final Credentials ROOT = new Credentials("root", "secret-of-the-root");
    private static final Credentials SHOP = new Credentials("shop", "secret-of-the-shop");

    private final Map<ApacheBroker, Integer> metricsPorts = new HashMap<>();
    private final Map<String, OsProcess> ours = new HashMap<>(); // by address
    private Takeover set;

    @Test
    void theNewSetHasFailoverAMajorityMetricsAndTheUsers() throws Exception {
        try (Takeover takeover = new Takeover(FOLDER);
                ServerProcess controller =
                        ServerProcess.controller(
                                Install.shared(), FOLDER.resolve("controller"), Map.of());
                AdminClient root = AdminClient.connect(takeover.nameServers(), ROOT)) {
            set = takeover;
            set.export("ROCKETMQ_ACCESS_KEY", ROOT.accessKey());
            set.export("ROCKETMQ_SECRET_KEY", ROOT.secretKey());
            set.export("ROCKETMQ_ZONE", "east");
            List<ApacheBroker> members = members();
            Takeover.together(members, ApacheBroker::start);
            String first = awaitMasterBut("");
            ApacheBroker leader =
                    members.stream()
                            .filter(it -> it.address().equals(first))
                            .findAny()
                            .orElseThrow();
            List<ApacheBroker> followers = members.stream().filter(it -> it != leader).toList();
            root.users()
                    .create(first, SHOP.accessKey(), Secret.of(SHOP.secretKey()), UserType.NORMAL);
            root.topics().update(first, TopicConfig.of("Orders", 1, 1, QueuePermission.READ_WRITE));
            send(100);
            String check = set.run(4, "mqadmin", "migrateCheck");
            assertFalse(check.contains("does not accept"), check);

            // Apache's broker now writes all its defaults into its file.
            root.cluster().updateBrokerConfig(first, Map.of("timerStopEnqueue", "true"));
            for (ApacheBroker member : members) {
                set.run(
                        0,
                        "mqstore",
                        "settings %1$s/new -c %1$s/broker.conf -a %2$s --to %1$s/ours.conf"
                                .formatted(home(member), controller.address()));
            }
            set.run(0, "mqadmin", "exportMetadata -b " + first + " --users -f export");
            Takeover.together(followers, ApacheBroker::stop);
            leader.stop();
            importStore(leader, followers);
            start(leader);
            set.run(
                    0,
                    "mqadmin",
                    "electMaster -a "
                            + controller.address()
                            + " -b 1 -bn broker-a -c DefaultCluster");
            followers.forEach(this::start);
            awaitInSync(controller, 3);
            set.run(0, "mqadmin", "importMetadata -b " + first + " -f export/users.json");
            send(100);
            assertTrue(metrics(leader).contains("rocketmq_messages_in_total"));

            ours.remove(first).kill();
            String second = awaitMasterBut(first);
            awaitInSync(controller, 2);
            send(100);
            Deadline.await(
                    () -> root.cluster().contents(second).nextOffset("Orders", 0) == 300,
                    () -> "not 300 messages");
            assertEquals(
                    "east", root.cluster().info().brokerAddrTable().get(Takeover.NAME).zoneName());

            ours.remove(second);
            ours.values().forEach(OsProcess::kill);
            awaitInSync(controller, 1);
            assertThrows(ClientException.class, () -> send(1));
        }
    }

    private List<ApacheBroker> members() {
        List<String> ids = List.of("n0", "n1", "n2");
        Map<String, String> settings = new HashMap<>();
        settings.put("enableDLegerCommitLog", "true");
        settings.put("dLegerGroup", Takeover.NAME);
        settings.put(
                "dLegerPeers",
                ids.stream()
                        .map(id -> id + "-127.0.0.1:" + TestPorts.next())
                        .collect(Collectors.joining(";")));
        settings.put("authenticationEnabled", "true");
        settings.put(
                "authenticationMetadataProvider",
                "org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider");
        settings.put(
                "authorizationMetadataProvider",
                "org.apache.rocketmq.auth.authorization.provider.LocalAuthorizationMetadataProvider");
        settings.put(
                "initAuthenticationUser",
                "{\"username\":\"root\",\"password\":\"%s\"}".formatted(ROOT.secretKey()));
        settings.put(
                "innerClientAuthenticationCredentials",
                "{\"accessKey\":\"root\",\"secretKey\":\"%s\"}".formatted(ROOT.secretKey()));
        for (String id : ids) {
            int port = TestPorts.next();
            settings.put("dLegerSelfId", id);
            settings.put("metricsPromExporterPort", Integer.toString(port));
            metricsPorts.put(set.member(settings), port);
        }
        return List.copyOf(metricsPorts.keySet());
    }

    private String home(ApacheBroker member) {
        return set.word(member.configFile().getParent());
    }

    private void importStore(ApacheBroker leader, List<ApacheBroker> followers) {
        String others =
                followers.stream()
                        .map(
                                it ->
                                        set.run(
                                                0,
                                                "mqstore",
                                                "position %1$s/store -c %1$s/broker.conf"
                                                        .formatted(home(it))))
                        .collect(Collectors.joining(","));
        set.run(
                0,
                "mqstore",
                "import %1$s/new --from %1$s/store -c %1$s/broker.conf --others %2$s"
                        .formatted(home(leader), others));
    }

    private void start(ApacheBroker member) {
        ours.put(member.address(), set.startOurs(member.configFile().resolveSibling("ours.conf")));
    }

    private String awaitMasterBut(String old) {
        Deadline.await(
                () ->
                        set.admin().cluster().masters().stream()
                                .anyMatch(it -> !it.address().equals(old)),
                () -> "no new master");
        return set.admin().cluster().master(Takeover.NAME).address();
    }

    private void awaitInSync(ServerProcess controller, int count) {
        Supplier<SyncStateData.Group> group =
                () ->
                        set.admin()
                                .controllers()
                                .groups(controller.address(), List.of(Takeover.NAME))
                                .replicasInfoTable()
                                .get(Takeover.NAME);
        Deadline.await(
                () -> Readiness.isReady(group.get(), count - 1), () -> group.get().toString());
    }

    private void send(int count) {
        Deadline.await(
                () -> set.admin().topics().findRoute("Orders").isPresent(), () -> "no route");
        try (Producer producer =
                Producer.builder()
                        .nameServers(set.nameServers())
                        .credentials(SHOP)
                        .group("P")
                        .build()) {
            for (int i = 0; i < count; i++) {
                assertEquals(SendStatus.SEND_OK, producer.send(Traffic.message(i)).status());
            }
        }
    }

    private String metrics(ApacheBroker member) throws IOException {
        try (InputStream page =
                URI.create("http://127.0.0.1:" + metricsPorts.get(member) + "/metrics")
                        .toURL()
                        .openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
