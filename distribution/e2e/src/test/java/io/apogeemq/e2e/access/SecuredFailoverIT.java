package io.apogeemq.e2e.access;

import static io.apogeemq.e2e.access.Settings.ADMIN;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.error.MqException;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.remoting.tls.KeyFiles;
import io.apogeemq.remoting.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/**
 * Masters are killed under Apache's clients, with access control and enforced TLS in the files of all
 * servers. The witness's {@code Ledger} checks what the clients have seen.
 */
@Nightly
class SecuredFailoverIT {
    private static final Path FOLDER = Install.folderFor(SecuredFailoverIT.class);
    private static final String SCENARIO = "failover";
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

    @Test
    void nothingIsLostDoubledReorderedOrSkipped() throws IOException {
        TestAuthority authority = new TestAuthority(Files.createDirectories(FOLDER), "authority");
        KeyFiles keys = authority.issue("server", "127.0.0.1", "localhost");
        Settings secured =
                Settings.USERS
                        .with("bindAddress", "127.0.0.1")
                        .with("tlsServerMode", "enforcing")
                        .with("tlsServerCertPath", keys.certificate().toString())
                        .with("tlsServerKeyPath", keys.key().toString())
                        .with("tlsClientTrustCertPath", authority.certificate().toString());
        ClientTls tls = ClientTls.trusting(authority.certificate());
        Install install = Install.shared();
        try (var namesrv =
                        ServerProcess.namesrv(
                                install, FOLDER.resolve("namesrv"), secured.values());
                var controller =
                        ServerProcess.controller(
                                install, FOLDER.resolve("controller"), secured.values());
                var first = broker("first", namesrv, controller, secured);
                var second = broker("second", namesrv, controller, secured);
                var admin =
                        AdminClient.connect(
                                namesrv.address(), it -> it.credentials(ADMIN).tls(tls));
                var clients =
                        PeerProcess.start(
                                Peer.ROCKETMQ_5,
                                FOLDER.resolve("clients"),
                                namesrv.address(),
                                Settings.tlsOfApache(authority))) {
            awaitWhole(admin, controller);
            clients.administerAs(ADMIN);
            clients.signAs(ADMIN);
            clients.begin(SCENARIO);
            awaitTraffic(clients);

            for (int round = 0; round < 2; round++) {
                ServerProcess master =
                        awaitWhole(admin, controller).equals(first.address()) ? first : second;
                master.kill();
                awaitTraffic(clients);
                master.start();
            }

            awaitWhole(admin, controller);
            clients.say("stop");
            System.out.println(clients.end(SCENARIO));
        }
    }

    private static ServerProcess broker(
            String name, ServerProcess namesrv, ServerProcess controller, Settings secured) {
        Map<String, String> settings =
                secured.and(Settings.PATIENT)
                        .with("brokerIP2", "127.0.0.1")
                        .with("enableControllerMode", "true")
                        .with("controllerAddr", controller.address())
                        .values();
        return ServerProcess.broker(
                Install.shared(),
                FOLDER.resolve(name).resolve("group"),
                namesrv.address(),
                settings,
                QUICK_START);
    }

    /** Waits until both members are in sync, and returns the address of the master. */
    private static String awaitWhole(AdminClient admin, ServerProcess controller) {
        AtomicReference<String> master = new AtomicReference<>();
        Deadline.await(
                Duration.ofMillis(100),
                () -> {
                    try {
                        Optional<SyncStateData.Group> group =
                                Optional.ofNullable(
                                                admin.controllers()
                                                        .groups(
                                                                controller.address(),
                                                                List.of("group"))
                                                        .replicasInfoTable()
                                                        .get("group"))
                                        .filter(
                                                it ->
                                                        it.inSyncReplicas().size() == 2
                                                                && !it.masterAddress().isEmpty());
                        group.ifPresent(it -> master.set(it.masterAddress()));
                        return group.isPresent()
                                && admin.cluster().haStatus(master.get()).inSyncReplicas() == 1;
                    } catch (MqException e) {
                        return false; // a server starts, or changes its role
                    }
                },
                () -> "the group is not whole");
        return master.get();
    }

    private static void awaitTraffic(PeerProcess clients) {
        long before = clients.lastNoted(SCENARIO, "each=");
        Deadline.await(() -> clients.lastNoted(SCENARIO, "each=") > before + 30, clients::toString);
    }
}
