package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.store.MqStore;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.store.StoreFixture;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member returns with a store that is older than those of the others. */
@Live
class StaleStoresTest {
    private static final String REFUSAL = ".*(lacks confirmed|has none of our) messages.*";
    private static final String GENERATION = "brokerIdentity-generation";
    private static final String[] PATIENT = Patience.with();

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
    void aSlaveKeepsWhatARestoredMasterLacksUntilItIsForced() throws Exception {
        BrokerServer master = group.startMaster("a");
        BrokerServer slave = group.startSlave("b", 1);
        group.awaitMaster(master, 1);
        traffic.send(0, 50);
        group.stop("a");
        copy("a", "restored");
        group.awaitMaster(group.startMaster("a"), 1);
        List<String> later = traffic.send(50, 40);
        awaitMessages(slave, 90);
        group.stop("a");
        group.stop("b");

        master = group.startMaster("restored");
        slave = group.startSlave("b", 1);

        awaitDecision(slave);
        assertEquals(90, group.messages(slave, "Orders", 4));

        group.stop("b");
        Files.delete(store("b").resolve("confirmedOffset"));
        slave = group.startSlave("b", 1);
        group.awaitMaster(master, 1);
        awaitMessages(slave, 50);
        assertEquals(later, truncatedBodies("b"));
    }

    @Test
    void anElectedMemberKeepsWhatARestoredOneLacks() throws Exception {
        byte[] confirmed = backUpTheLastMasterHalfway();
        // Like a snapshot of the running member, which a restarted controller can't tell apart.
        Files.copy(
                store("b").resolve(GENERATION),
                store("restored").resolve(GENERATION),
                StandardCopyOption.REPLACE_EXISTING);
        group.awaitMaster(group.startElected("restored", PATIENT), 0);

        BrokerServer healthy = group.startElected("a", PATIENT);

        awaitDecision(healthy);
        assertTrue(group.status(healthy).state().matches(REFUSAL));
        assertArrayEquals(confirmed, Arrays.copyOf(group.log("a"), confirmed.length));
    }

    @Test
    void anOperatorNamesTheMemberThatHasWhatARestoredMasterLacks() throws Exception {
        backUpTheLastMasterHalfway();
        BrokerServer restored = group.startElected("restored", PATIENT);
        BrokerServer healthy = group.startElected("a", PATIENT);
        await().atMost(Deadline.LONG)
                .ignoreExceptions()
                .until(() -> group.askForMaster().contains("are older than"));

        await().atMost(Deadline.LONG) // until the controller has heard from it
                .untilAsserted(this::electFirstMember);

        group.awaitMaster(healthy, 1);
        awaitMessages(restored, 90);
    }

    /** Stops everything with "b" alone in the in-sync set, and returns the log of all 90 messages. */
    private byte[] backUpTheLastMasterHalfway() throws IOException {
        BrokerServer master = group.startElected("a", PATIENT);
        group.awaitMaster(master, 0);
        group.startElected("b", PATIENT);
        group.awaitSuccessor(master);
        traffic.send(0, 50);
        group.stop("b");
        copy("b", "restored");
        group.awaitMaster(master, 0);
        BrokerServer successor = group.startElected("b", PATIENT);
        group.awaitSuccessor(master);
        traffic.send(50, 40);
        int end = (int) group.status(master).logEnd();
        group.stop("a");
        group.awaitMaster(successor, 0);
        await().atMost(Deadline.LONG).until(group::inSyncMembers, it -> it.size() == 1);
        group.stopAll();
        return Arrays.copyOf(group.log("a"), end);
    }

    private void electFirstMember() {
        String controller = group.controllerAddress();
        group.admin("electMaster", "-a", controller, "-b", "1", "-bn", "group", "-c", "Cluster");
    }

    @Test
    void aSlaveThatRetentionHasPassedStartsOver() throws Exception {
        BrokerServer master = group.startMaster("a", "fileReservedTime=0");
        BrokerServer slave = group.startSlave("b", 1);
        group.awaitMaster(master, 1);
        traffic.send(0, 50);
        awaitMessages(slave, 50);
        group.stop("b");
        int fillers = expireFirstFile(master);

        slave = group.startSlave("b", 1);

        group.awaitMaster(master, 1);
        traffic.send(50, 10);
        awaitMessages(slave, 60);
        await().atMost(Deadline.LONG)
                .until(() -> group.messages(group.member("b"), "Large", 4) == fillers);
        group.stop("a");
        group.stop("b");
        assertArrayEquals(group.log("a"), group.log("b"));
        mqstore("verify", store("b").toString());
    }

    @Test
    void aMemberThatStartsOverBringsBackNoTopicThatWasDeletedMeanwhile() {
        String[] settings = Patience.with("fileReservedTime=0");
        BrokerServer master = group.startElected("a", settings);
        group.awaitMaster(master, 0);
        group.startElected("b", settings);
        group.awaitSuccessor(master);
        traffic.send(0, 50);
        group.stop("b");
        group.awaitMaster(master, 0);
        group.admin("deleteTopic", "-c", "Cluster", "-t", "Orders");
        expireFirstFile(master);
        BrokerServer successor = group.startElected("b", settings);
        group.awaitSuccessor(master);

        group.stop("a");
        group.awaitMaster(successor, 0);

        String topics = group.admin("topicList");
        assertTrue(topics.contains("Large") && !topics.contains("Orders"), topics);
    }

    @Test
    void aStoreThatMayHaveTheOnlyCopyDoesNotStartOver() throws Exception {
        BrokerServer lost = group.startMaster("lost");
        group.startSlave("b", 1);
        group.awaitMaster(lost, 1);
        traffic.send(0, 50);
        group.stop("lost");
        group.stop("b");
        BrokerServer wiped = group.startMaster("a", "fileReservedTime=0");
        awaitDecision(group.startSlave("b", 1));
        group.stop("b");
        expireFirstFile(wiped);

        BrokerServer slave = group.startSlave("b", 1);

        awaitDecision(slave);
        assertEquals(50, group.messages(slave, "Orders", 4));
    }

    /** Returns how many messages were sent to fill it. */
    private int expireFirstFile(BrokerServer master) {
        int sent = 0;
        try (Producer producer = traffic.producer()) {
            for (; group.status(master).logEnd() <= BrokerGroup.LOG_FILE_BYTES; sent++) {
                byte[] incompressible = new byte[90_000];
                new Random(sent).nextBytes(incompressible);
                producer.send(Message.builder("Large").body(incompressible).build());
            }
        }
        await().atMost(Deadline.LONG)
                .until(
                        () -> {
                            group.admin("deleteExpiredCommitLog", "-b", master.address());
                            return !group.rows(master).get("commitLogMinOffset").equals("0");
                        });
        return sent;
    }

    private void awaitDecision(BrokerServer member) {
        await().atMost(Deadline.LONG)
                .ignoreExceptions()
                .until(
                        () -> group.status(member),
                        it ->
                                it.isMaster()
                                        || it.state().equals("following")
                                        || it.state().matches(REFUSAL));
    }

    private void awaitMessages(BrokerServer member, long count) {
        await().atMost(Deadline.LONG)
                .ignoreExceptions()
                .until(() -> group.messages(member, "Orders", 4) == count);
    }

    private Path store(String folder) {
        return directory.resolve(folder).resolve("data/store");
    }

    private void copy(String folder, String to) throws IOException {
        StoreFixture.copyTree(directory.resolve(folder), directory.resolve(to));
    }

    /** What {@code mqstore dump} prints of the only truncation, while the broker runs. */
    private List<String> truncatedBodies(String folder) throws IOException {
        List<Path> kept;
        try (Stream<Path> all = Files.list(store(folder).resolve("truncated"))) {
            kept = all.toList();
        }
        assertEquals(1, kept.size(), kept::toString);
        return mqstore("dump", kept.get(0).toString(), "-t", "Orders")
                .lines()
                .map(it -> it.replaceAll(".*\"body\":\"(\\w+)\".*", "$1"))
                .toList();
    }

    private static String mqstore(String... words) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        int exitCode = MqStore.run(words, out, out);
        String printed = bytes.toString(StandardCharsets.UTF_8);
        assertEquals(0, exitCode, printed);
        return printed;
    }
}
