package io.apogeemq.e2e.replication;

import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_HA_STATUS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** RocketMQ's mqadmin sends a change of users to all members of a group, in any order. */
@Live
@GateOnly
class UserChangesAtSlavesTest {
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
    void aSlaveAnswersWhatItsMasterHasConfirmed() {
        BrokerServer master = group.startMaster("a", settings("root"));
        BrokerServer slave = group.startSlave("b", 1, settings("root", "accessLogOnly=true"));
        awaitFollowing(master, slave, "root");

        for (String[] step :
                new String[][] {
                    {"createUser -u shop -p hush-shop", "listUser", "shop"},
                    {"updateUser -u shop -s disable", "getUser -u shop", "disable"},
                    {"createAcl -s User:shop -r Topic:a -a Pub -d Allow", "listAcl", "Topic:a"},
                    {"updateAcl -s User:shop -r Topic:a -a Pub -d Deny", "listAcl", "Deny"}
                }) {
            done(slave, step[0]);
            assertTrue(done(master, step[1]).contains(step[2]), step[0]);
            done(master, step[0]);
        }
        refused("root", slave, "createUser -u shop -p other", "exists already");
        refused("stranger", slave, "deleteUser -u shop", "is a slave");
        done(slave, "deleteAcl -s User:shop");
        assertFalse(done(master, "listAcl").contains("Topic:a"));
        done(slave, "deleteUser -u shop");
        assertFalse(done(master, "listUser").contains("shop"));

        group.stop("a");
        assertNotEquals(0, run("root", slave, "deleteUser -u shop").exitCode());
    }

    @Test
    void theAddressOfASlaveGivesNoRight() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("plain_acl.yml"),
                        "globalWhiteRemoteAddresses: [127.0.0.1]");
        BrokerServer master =
                group.startMaster("a", settings("root", "aclEnable=true", "plainAclFile=" + file));
        BrokerServer slave = group.startSlave("b", 1, settings("local"));
        awaitFollowing(master, slave, "local");

        refused("local", slave, "createUser -u shop -p hush-shop", "super user of the master");

        assertFalse(done(master, "listUser").contains("shop"));
    }

    private static String[] settings(String initialUser, String... more) {
        String[] usual =
                Patience.with(
                        "authorizationEnabled=true",
                        "authenticationWhitelist=" + GET_BROKER_HA_STATUS, // for the fixture
                        "authorizationWhitelist=" + GET_BROKER_HA_STATUS,
                        "initAuthenticationUser={\"username\":\"%s\",\"password\":\"hush-%1$s\"}"
                                .formatted(initialUser),
                        "innerClientAuthenticationCredentials={\"accessKey\":\"inner\",\"secretKey\":\"hush-inner\"}");
        return Stream.concat(Stream.of(usual), Stream.of(more)).toArray(String[]::new);
    }

    private void awaitFollowing(BrokerServer master, BrokerServer slave, String user) {
        group.awaitMaster(master, 1);
        Deadline.await(
                () -> !run(user, slave, "deleteUser -u nobody").err().contains("is a slave"),
                () -> "the slave passes no change on");
    }

    private String done(BrokerServer member, String line) {
        CommandLineRun run = run("root", member, line);
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }

    private void refused(String user, BrokerServer member, String line, String why) {
        CommandLineRun run = run(user, member, line);
        assertTrue(run.exitCode() != 0 && run.err().contains(why), run::toString);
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
