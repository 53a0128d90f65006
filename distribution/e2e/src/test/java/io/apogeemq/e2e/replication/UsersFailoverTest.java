package io.apogeemq.e2e.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.CommandLineRun;
import io.apogeemq.admin.store.MqStore;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.RequestCode;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users, and their revocation, outlive their master. */
@Live
class UsersFailoverTest {
    private static final String[] SETTINGS =
            Patience.with(
                    "authorizationEnabled=true",
                    "authenticationWhitelist="
                            + RequestCode.GET_BROKER_HA_STATUS, // for the fixture
                    "authorizationWhitelist=" + RequestCode.GET_BROKER_HA_STATUS,
                    "initAuthenticationUser={\"username\":\"first\",\"password\":\"hush-first\"}",
                    "innerClientAuthenticationCredentials={\"accessKey\":\"inner\",\"secretKey\":\"hush-inner\"}");

    @TempDir Path directory;
    private BrokerGroup group;

    @BeforeEach
    void start() {
        group = new BrokerGroup(directory);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void revokedUsersStayRevokedAfterAFailoverARestartAndARestore() {
        BrokerServer a = group.startElected("a", SETTINGS);
        group.awaitMaster(a, 0);
        done(
                "first",
                a,
                "createUser -u early -p hush-early -t Super"); // reaches the slave with the tables
        BrokerServer b = group.startElected("b", SETTINGS);
        group.awaitSuccessor(a);
        await().atMost(Deadline.LONG).until(() -> isKnown("early", b));
        done(
                "early",
                a,
                "createUser -u late -p hush-late -t Super"); // and this one through the log
        done("late", a, "deleteUser -u first");
        done("late", a, "updateUser -u early -s disable");

        group.admin(
                "electMaster",
                "-a",
                group.controllerAddress(),
                "-c",
                "Cluster",
                "-bn",
                "group",
                "-b",
                "2");
        group.awaitMaster(b, 1);
        assertOnlyLateIsLeft(b);
        assertOnlyLateIsLeft(a);
        assertFalse(new String(group.log("b"), ISO_8859_1).contains("hush-"));

        done("late", b, "backup -d " + directory.resolve("backups"));
        group.stopAll();
        String[] restore = {
            "restore", directory + "/c/data/store", "--from", directory + "/backups/group"
        };
        assertEquals(0, MqStore.run(restore, System.out, System.err));
        assertOnlyLateIsLeft(group.start("c", SETTINGS));
    }

    private void assertOnlyLateIsLeft(BrokerServer member) {
        await().atMost(Deadline.LONG)
                .until(() -> isKnown("late", member) && !isKnown("early", member));
        CommandLineRun first = run("first", member, "listUser");
        assertTrue(first.err().contains("NO_PERMISSION"), first::toString);
    }

    private boolean isKnown(String user, BrokerServer member) {
        return run(user, member, "listUser").exitCode() == 0;
    }

    private void done(String user, BrokerServer member, String line) {
        CommandLineRun run = run(user, member, line);
        assertEquals(0, run.exitCode(), run::toString);
    }

    private CommandLineRun run(String user, BrokerServer member, String line) {
        return CommandLineRun.in(
                Map.of(
                        "NAMESRV_ADDR",
                        group.nameServers(),
                        "ROCKETMQ_ACCESS_KEY",
                        user,
                        "ROCKETMQ_SECRET_KEY",
                        "hush-" + user),
                (line + " -b " + member.address()).split(" "));
    }
}
