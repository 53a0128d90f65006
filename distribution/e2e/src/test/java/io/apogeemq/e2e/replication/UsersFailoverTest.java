package io.apogeemq.e2e.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.CommandLineRun;
import io.apogeemq.admin.store.MqStore;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.access.Guard;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.simulation.Reachable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.List;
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

    @Test
    void aNewMemberBlamesNoPasswordBeforeItHasTheUsers() {
        BrokerServer a = group.startElected("a", SETTINGS);
        group.awaitMaster(a, 0);
        done("first", a, "createUser -u early -p hush-early -t Super");

        String[] unableToCopy = SETTINGS.clone();
        Arrays.setAll(unableToCopy, i -> SETTINGS[i].replace("hush-inner", "hush-other"));
        BrokerServer empty = group.startElected("b", unableToCopy);
        await().atMost(Deadline.LONG)
                .until(
                        () -> run("early", empty, "listUser").err(),
                        it -> !it.contains("cannot connect"));
        CommandLineRun early = run("early", empty, "listUser");
        assertTrue(early.err().contains("may not have all users yet"), early::toString);

        group.stop("b");
        BrokerServer b = group.startElected("b", SETTINGS);
        await().atMost(Deadline.LONG)
                .until(
                        () ->
                                isKnown("early", b)
                                        && run("nobody", b, "listUser")
                                                .err()
                                                .contains("NO_PERMISSION"));
    }

    @Test
    void theRightsOfItsClientsKeepNoOldTermOfABroker() {
        BrokerServer a = group.startElected("a", SETTINGS);
        group.awaitMaster(a, 0);
        BrokerServer b = group.startElected("b", SETTINGS);
        group.awaitSuccessor(a);
        done("first", a, "updateTopic -t Orders");
        try (var admin =
                        AdminClient.connect(
                                group.nameServers(),
                                it -> it.credentials(new Credentials("first", "hush-first")));
                var consumer =
                        PushConsumer.builder()
                                .connections(admin.connections())
                                .group("G")
                                .subscribe("Orders")
                                .listener(any -> ConsumeResult.SUCCESS)
                                .build();
                var producer =
                        TransactionProducer.builder()
                                .sending(
                                        Producer.builder()
                                                .connections(admin.connections())
                                                .group("P"))
                                .checker(any -> TransactionState.COMMIT)
                                .build()) {
            assertEquals("G", consumer.group());
            for (BrokerServer next : List.of(b, a, b)) {
                await().atMost(Deadline.LONG)
                        .ignoreExceptionsInstanceOf(MqException.class)
                        .untilAsserted(
                                () ->
                                        producer.send(
                                                Message.builder("Orders").body("m").build(),
                                                any -> TransactionState.COMMIT));
                admin.controllers()
                        .electMaster(
                                group.controllerAddress(),
                                "Cluster",
                                "group",
                                next.equals(a) ? 1 : 2);
                group.awaitMaster(next, 1);
                group.awaitSuccessor(next);
            }

            await().atMost(Duration.ofSeconds(20))
                    .ignoreException(ConcurrentModificationException.class)
                    .untilAsserted(
                            () -> {
                                for (Class<?> part :
                                        List.of(
                                                FeatureHost.class,
                                                StateJournal.class,
                                                LiveConfig.class)) {
                                    List<String> paths = Reachable.pathsTo(part, a);
                                    // The shared threads lead to the other broker.
                                    assertEquals(2, paths.size(), paths::toString);
                                }
                                String guards = Reachable.pathsTo(Guard.class, a).toString();
                                assertFalse(guards.contains("/Rights/"), guards);
                            });
        }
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
