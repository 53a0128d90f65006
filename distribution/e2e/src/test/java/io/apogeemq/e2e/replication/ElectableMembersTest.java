package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.CommandLineRun;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.Live;
import io.apogeemq.store.StoreFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who leads when stores are restored or copied, disks fill, and members stop one by one. */
@Live
class ElectableMembersTest {
    private static final String[] PATIENT = Patience.with();
    private static final String[] TWO_COPIES = Patience.with("minInSyncReplicas=2");
    private static final String[] SMALL_FILES =
            Patience.with(
                    "mappedFileSizeCommitLog=71680",
                    "maxMessageSize=3500",
                    "cleanResourceInterval=100");

    @TempDir Path directory;
    private BrokerGroup group;
    private Traffic traffic;

    @BeforeEach
    void start() {
        group = new BrokerGroup(directory);
        traffic = new Traffic(group.nameServers());
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void aRestoredMemberLeadsOnlyWhenItHasCaughtUp() throws Exception {
        List<String> sent = backUpTheSlaveHalfway();

        group.startElected("backup", PATIENT);
        awaitNoElection();
        group.stop("backup");
        BrokerServer restored = group.startElected("backup", PATIENT);
        awaitNoElection();
        group.awaitSuccessor(group.startElected("a", PATIENT));
        group.stop("a");

        group.awaitMaster(restored, 0);
        assertEquals(sent, traffic.consume(sent.size()));
    }

    @Test
    void anOperatorTakesAGroupBackToABackup() throws Exception {
        backUpTheSlaveHalfway();
        BrokerServer restored = group.startElected("backup", PATIENT);
        awaitNoElection();

        CommandLineRun.assertDone(elect(2));
        group.awaitMaster(restored, 0);
        group.stop("backup"); // the other member misses the forced election
        restored = group.startElected("backup", PATIENT);
        group.awaitMaster(restored, 0);
        BrokerServer other = group.startElected("a", PATIENT);

        group.awaitSuccessor(restored);
        soon().untilAsserted(() -> assertEquals(20, group.messages(other, "Orders", 4)));
    }

    @Test
    void aSnapshotFromAfterTheLastStartIsNoticedByItsLog() throws Exception {
        BrokerServer master = startPair(TWO_COPIES);
        traffic.send(0, 5);
        stopLastSlave("b");
        copy("b", "backup");
        group.startElected("b", TWO_COPIES);
        group.awaitSuccessor(master);
        String generation = "/data/store/brokerIdentity-generation";
        Files.copy(
                directory.resolve("b" + generation),
                directory.resolve("backup" + generation),
                StandardCopyOption.REPLACE_EXISTING);
        traffic.send(5, 5);
        long end = group.status(master).replicas().get(0).logEnd();
        soon().until(() -> group.reportedOffset(group.member("b"), 2) >= end);
        stopLastSlave("b");
        group.stop("a");

        group.startElected("backup", TWO_COPIES);

        awaitNoElection();
    }

    private List<String> backUpTheSlaveHalfway() throws IOException {
        BrokerServer master = startPair(PATIENT);
        List<String> sent = new ArrayList<>(traffic.send(0, 20));
        stopLastSlave("b");
        copy("b", "backup");
        group.startElected("b", PATIENT);
        group.awaitSuccessor(master);
        sent.addAll(traffic.send(20, 20));
        group.stopAll();
        return sent;
    }

    @Test
    void aCopyOfARunningMemberIsRefusedUntilItsIdIsDeleted() throws Exception {
        group.awaitMaster(group.startElected("a", PATIENT), 0);
        traffic.send(0, 5);
        group.stop("a");
        copy("a", "copy");
        BrokerServer master = group.startElected("a", PATIENT);
        group.awaitMaster(master, 0);
        String before = inSyncSet();

        group.startElected("copy", Patience.with("cleanResourceInterval=100"));
        group.disk("copy").awaitRetention(); // time for several attempts
        assertEquals(before, inSyncSet());

        group.stop("copy");
        Files.delete(directory.resolve("copy/data/store/brokerIdentity"));
        group.startElected("copy", PATIENT);
        group.awaitSuccessor(master);
    }

    @Test
    void slavesThatStoppedBeforeTheirMasterLeadWithoutIt() throws Exception {
        BrokerServer master = startPair(TWO_COPIES);
        group.startElected("c", TWO_COPIES);
        group.awaitMaster(master, 2);
        List<String> sent = new ArrayList<>(traffic.send(0, 20));
        group.stop("b");
        group.awaitSuccessor(master);
        sent.addAll(traffic.send(20, 20));
        stopLastSlave("c");
        group.stop("a");

        group.startElected("b", TWO_COPIES);
        group.awaitSuccessor(group.startElected("c", TWO_COPIES));

        sent.addAll(traffic.send(40, 5));
        assertEquals(sent, traffic.consume(sent.size()));
    }

    @Test
    void aSlaveThatHasMissedALockIsNotEligible() {
        BrokerServer master = startPair(TWO_COPIES);
        traffic.send(0, 1);
        stopLastSlave("b");

        soon().until(() -> group.lock(master, "first", 0), Optional.of(List.of(0))::equals);
        group.stop("a");

        assertTrue(inSyncSet().contains("#SyncStateSetNums\t1"), this::inSyncSet);
    }

    private void stopLastSlave(String folder) {
        group.stop(folder);
        soon().until(() -> inSyncSet().contains("#SyncStateSetNums\t1"));
    }

    @Test
    void aFullMasterHandsOverAndDeletesOnlyIfNobodyHasRoom() throws Exception {
        startPair(SMALL_FILES);
        List<String> sent = new ArrayList<>(traffic.send(0, 500));

        try (var live = new LiveTraffic(group.nameServers())) {
            live.awaitAll();
            group.disk("a").fillTo(87);
            soon().until(() -> !hasFirstFile("a") || group.status(group.member("b")).isMaster());
            live.awaitAll();
            assertEquals(Set.of(), live.failures());
        }
        group.disk("a").fillTo(95);
        group.awaitSuccessor(group.member("b"));
        assertTrue(hasFirstFile("a"));
        sent.addAll(traffic.send(500, 5));
        assertEquals(sent, traffic.consume(sent.size()));
        assertTrue(elect(1).err().contains("short of disk space"));

        group.disk("b").fillTo(87);
        soon().until(() -> !hasFirstFile("a") && !hasFirstFile("b"));
        assertTrue(group.status(group.member("b")).isMaster());
    }

    @Test
    void aConfiguredSlaveWithRoomKeepsWhatItsFullMasterDeletes() {
        BrokerServer master = group.startMaster("a", SMALL_FILES);
        group.startSlave("b", 1, SMALL_FILES);
        group.awaitMaster(master, 1);
        traffic.send(0, 500);

        group.disk("a").fillTo(95);
        soon().until(() -> !hasFirstFile("a"));
        group.stop("b");
        group.awaitMaster(master, 0);
        group.startSlave("b", 1, SMALL_FILES); // learns the master's start when it connects
        group.awaitMaster(master, 1);
        group.disk("b").awaitRetention();
        assertTrue(hasFirstFile("b"));

        group.disk("b").fillTo(87);
        soon().until(() -> !hasFirstFile("b"));
    }

    /** Starts the master "a" with id 1 and its slave "b" with id 2. */
    private BrokerServer startPair(String... settings) {
        BrokerServer master = group.startElected("a", settings);
        group.awaitMaster(master, 0);
        group.startElected("b", settings);
        group.awaitSuccessor(master);
        return master;
    }

    /** Waits until the controller has heard from a member, and has passed it over. */
    private void awaitNoElection() {
        String answer =
                soon().until(
                                group::askForMaster,
                                it -> it.contains("older") || it.contains("id 2 is the master"));
        assertTrue(answer.contains("stores of [2] are older"), answer);
    }

    private CommandLineRun elect(long id) {
        return CommandLineRun.in(
                Map.of(),
                "electMaster",
                "-a",
                group.controllerAddress(),
                "-b",
                "" + id,
                "-bn",
                "group",
                "-c",
                "Cluster");
    }

    private String inSyncSet() {
        return group.admin("getSyncStateSet", "-a", group.controllerAddress(), "-b", "group");
    }

    private boolean hasFirstFile(String folder) {
        return Files.exists(
                directory.resolve(folder).resolve("data/store/commitlog/" + "0".repeat(20)));
    }

    private void copy(String folder, String to) throws IOException {
        StoreFixture.copyTree(directory.resolve(folder), directory.resolve(to));
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(60)).ignoreExceptions();
    }
}
