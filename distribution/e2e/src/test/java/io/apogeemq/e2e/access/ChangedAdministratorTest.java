package io.apogeemq.e2e.access;

import static io.apogeemq.e2e.access.SecuredCluster.await;
import static io.apogeemq.e2e.access.Settings.ADMIN;
import static io.apogeemq.e2e.access.Settings.INNER;
import static io.apogeemq.e2e.access.Settings.USERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.ResponseCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One change of a super user reaches every server, and no restart undoes it. */
@Live
@GateOnly
class ChangedAdministratorTest {
    private static final Credentials CHANGED =
            new Credentials(ADMIN.accessKey(), "n3w:p#ss=\\wörd");
    private static final String CHANGE = "updateUser -u administrator -p " + CHANGED.secretKey();

    @TempDir Path directory;
    private SecuredCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new SecuredCluster(directory);
        cluster.startNameServer(USERS);
        Files.write(
                directory.resolve("context.conf"),
                List.of(
                        "namesrvAddr=" + cluster.nameServers(),
                        "controllerAddr=" + cluster.address("n0"),
                        "clusterName=DefaultCluster",
                        "accessKey=" + ADMIN.accessKey(),
                        "secretKey=" + ADMIN.secretKey()));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void theOldPasswordStaysEndedWhenServersRestartWithoutBrokers() throws IOException {
        cluster.startController("n0", List.of("n0"), USERS);
        Settings elected =
                USERS.and(Settings.PATIENT)
                        .with("enableControllerMode", "true")
                        .with("controllerAddr", cluster.address("n0"));
        startBroker("a", elected);

        succeed(CHANGE);
        awaitOnly(CHANGED, "a", "namesrv", "n0");
        succeed("wipeWritePerm -b a");
        assertFalse(mqadmin("doctor").out().contains("old password"));

        cluster.stop("a");
        cluster.startNameServer(USERS);
        cluster.startController("n0", List.of("n0"), USERS);
        assertFalse(takes("namesrv", ADMIN));
        assertFalse(takes("n0", ADMIN));

        String elect = "electMaster -bn a -b 1";
        await(
                "the way out is named",
                () -> mqadmin(elect).err().contains("innerClientAuthenticationCredentials"));
        Files.write(directory.resolve("secrets.conf"), Settings.NONE.signingAs(INNER).words());
        String answer = mqadmin(elect).err();
        assertTrue(answer.contains("servers' secret") && !answer.contains("NO_PERMISSION"), answer);

        startBroker("a", elected);
        awaitOnly(CHANGED, "a", "namesrv", "n0");
    }

    @Test
    void replicaSetsThatAreNewOrWereDownCatchUp() {
        var second = new Credentials("second", "secret-of-the-second");
        startBroker("a", USERS);
        startBroker("b", USERS);
        succeed("createUser -u second -t Super -p " + second.secretKey());
        await("the new one is known", () -> takes("namesrv", second));
        cluster.stop("b");
        for (String revocation : List.of("deleteUser -u second", CHANGE)) {
            CommandLineRun run = mqadmin(revocation);
            assertEquals(1, run.exitCode(), run::toString);
            assertTrue(run.err().contains("replica set 'b'"), run::toString);
        }

        startBroker("b", USERS);
        startBroker("c", USERS);

        awaitOnly(CHANGED, "a", "b", "c", "namesrv");
        assertFalse(takes("b", second));
        assertFalse(takes("namesrv", second));
    }

    @Test
    void theCommandAndTheDoctorNameAServerThatKeepsTheOldPassword() {
        cluster.startNameServer(
                USERS.with("innerClientAuthenticationCredentials", "")
                        .with("trustedServerAddresses", "127.0.0.1"));
        startBroker("a", USERS);

        String warnings = succeed(CHANGE).err();

        assertTrue(takes("namesrv", ADMIN));
        assertTrue(warnings.contains(cluster.nameServers() + " may still take"), warnings);
        String findings = mqadmin("doctor --output json").out();
        assertTrue(findings.contains(cluster.nameServers() + " lacks the last change"), findings);
    }

    @Test
    void aMasterThatCannotStoreTheChangeStillEndsTheOldPassword() {
        startBroker("a", USERS);
        succeed(CHANGE);

        cluster.startBroker(
                "b",
                USERS.with("brokerName", "b")
                        .with("brokerRole", "SYNC_MASTER")
                        .with("totalReplicas", "2")
                        .with("inSyncReplicas", "2")
                        .with("minInSyncReplicas", "2"));

        awaitOnly(CHANGED, "b");
        assertEquals(
                1, mqadmin("createUser -u any -p secret -b " + cluster.address("b")).exitCode());
    }

    @Test
    void aMasterThatOnlyLogsMakesNoSuperUserForOtherServers() {
        var second = new Credentials("second", "secret-of-the-second");
        startBroker("a", USERS.with("accessLogOnly", "true"));

        succeed("createUser -u second -t Super -p " + second.secretKey());

        assertFalse(takes("namesrv", second));
        assertTrue(takes("namesrv", ADMIN));
        succeed("updateBrokerConfig -c DefaultCluster -k accessLogOnly -v false");
        await("it is shared", () -> takes("namesrv", second));
    }

    private void startBroker(String name, Settings settings) {
        BrokerServer broker = cluster.startBroker(name, settings.with("brokerName", name));
        await(name + " is registered", () -> broker.health().isReady());
    }

    private void awaitOnly(Credentials valid, String... servers) {
        for (String server : servers) {
            await(server + " takes the new password", () -> takes(server, valid));
            assertFalse(takes(server, ADMIN), server);
        }
    }

    private boolean takes(String server, Credentials user) {
        try (AdminClient admin = AdminClient.connect(cluster.nameServers(), user)) {
            return new Inspections(admin.connections(), Deadline.LONG)
                    .identity(cluster.address(server))
                    .isSuperUser();
        } catch (BrokerRefusedException e) {
            assertEquals(ResponseCode.NO_PERMISSION, e.code());
            return false;
        }
    }

    private CommandLineRun succeed(String command) {
        CommandLineRun run = mqadmin(command);
        assertEquals(0, run.exitCode(), run::toString);
        return run;
    }

    private CommandLineRun mqadmin(String command) {
        return CommandLineRun.watched(
                Map.of("APOGEE_CONTEXT", directory.toString()), line -> {}, command.split(" ", -1));
    }
}
