package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Plans of growth while others change their topics, copy jobs or stores. */
@Live
@GateOnly
class DisturbedGrowthTest extends TwoBrokerFixture {
    private static final String MOVE = "topicMove -t Orders --to b";
    private static final String DRAIN = "brokerDrain -b a";

    @Test
    void aDrainWaitsForTheCopyJobsOfItsBroker() {
        startDiverting();

        cluster.runUntil("Step 4", DRAIN);

        assertStatus(DRAIN, "copy job 'divert' has not ended");
        cluster.admin().copyJobs().finish(cluster.master("a"), "divert");
        assertTrue(cluster.run(DRAIN).contains("safe to stop"));
    }

    @Test
    void aDrainWaitsForATopicThatMovesAway() {
        cluster.createTopic("a", "Audit", 1);
        cluster.start("c");
        cluster.runUntil("Step 4", DRAIN + " --to c");

        cluster.runUntil("Step 3", "topicMove -t Audit --from a --to b");

        assertStatus(DRAIN, "'mqadmin topicMove -t Audit' is not complete");
    }

    /** Its offsets continue, although its queues look new. */
    @Test
    void plansWaitForNoMessagesOfATopicThatWasDeletedAndCreatedAgain() {
        cluster.send("Orders", 3);
        cluster.admin().topics().delete(cluster.master("a"), "Orders");
        cluster.createTopic("a", "Orders", 2);
        cluster.admin().cluster().contents(cluster.master("a")).commit("G", "Orders", 0, 0);

        cluster.runUntil("Step 4", DRAIN);
        assertStatus(DRAIN, "The next needs the command to run");
        cluster.run(DRAIN + " --stop");
        cluster.start("c");
        cluster.run("topicMove -t Orders --from a --to c --finish");

        assertEquals("b:RW-:2/2 c:RW-:2/2", cluster.route("Orders"));
    }

    @Test
    void aDrainPassesOverAClosedTopic() {
        cluster.admin().topics().update(cluster.master("a"), TopicConfig.of("Closed", 1, 1, 0));

        assertTrue(cluster.run(DRAIN).contains("safe to stop"));
    }

    @Test
    void aMoveKeepsItsSourceForTheCopyJobsThere() {
        startDiverting();

        cluster.run(MOVE);

        assertStatus(MOVE, "copy job 'divert' has not ended");
        cluster.admin().copyJobs().finish(cluster.master("a"), "divert");
        cluster.run(MOVE + " --finish");
    }

    private void assertStatus(String command, String words) {
        String status = cluster.run(command + " --status");
        assertTrue(status.contains(words), status);
    }

    /** A job like that of a divert, which ends only when told to. */
    private void startDiverting() {
        cluster.createTopic("a", "Backlog", 2);
        List<CopyRange> ranges = List.of(CopyRange.following(0));
        var order = new CopyOrder("divert", "a", "Orders", "Backlog", true, ranges, 0);
        cluster.admin().copyJobs().start(cluster.master("a"), order);
    }

    @Test
    void aMoveLeavesATopicAloneThatWasCreatedAtItsTargetMeanwhile() {
        cluster.runUntil("  broker 'a' has recorded step 1", MOVE);
        cluster.createTopic("b", "Orders", 2);
        List<String> sent = cluster.send("Orders", 1);

        cluster.assertRefused(MOVE, "has changed on broker 'b'");
        cluster.run(MOVE + " --stop");

        assertEquals(sent, cluster.history("Orders"));
    }

    @Test
    void anExpansionHidesNoQueuesThatWereCreatedMeanwhile() {
        String expand = "topicExpand -t Orders -b b";
        cluster.runUntil("  broker 'a' has recorded step 1", expand);
        cluster.createTopic("b", "Orders", 4);

        cluster.assertRefused(expand, "has changed on broker 'b'");
        cluster.run(expand + " --stop");

        assertEquals("a:RW-:2/2 b:RW-:4/4", cluster.route("Orders"));
    }

    @Test
    void aPausedGroupStaysPausedIfAnExpansionIsStoppedAndBegunAgain() {
        var flow = cluster.admin().flowControl();
        flow.pause(cluster.master("a"), "G", "Orders");
        cluster.runUntil("Step 2", "topicExpand -t Orders -b b");
        cluster.run("topicExpand -t Orders --stop");

        cluster.run("topicExpand -t Orders -b b");

        assertEquals(Set.of("Orders"), flow.pausedTopics(cluster.master("b"), "G"));
    }

    @Test
    void aMoveCanBeFinishedAfterItsCopyJobWasStopped() {
        List<String> sent = new ArrayList<>(cluster.send("Orders", 2));
        try (TransactionProducer transactions =
                TransactionProducer.builder()
                        .sending(Producer.builder().nameServers(cluster.nameServers()).group("T"))
                        .checker(half -> TransactionState.UNKNOWN)
                        .build()) {
            transactions.send(
                    Message.builder("Orders").body("z, committed late").build(),
                    id -> {
                        cluster.run(MOVE);
                        stopJobAtTarget();
                        return TransactionState.COMMIT;
                    });
            assertStatus(MOVE, "--finish starts another");
            cluster.run(MOVE + " --finish");
        }

        sent.add("z, committed late");
        assertEquals(sent, GrowingCluster.sorted(cluster.consume("G", "Orders")));
    }

    private void stopJobAtTarget() {
        var jobs = cluster.admin().copyJobs();
        String b = cluster.master("b");
        jobs.stop(b, jobs.list(b).get(0).order().name());
        Deadline.await(
                () -> jobs.list(b).get(0).state() == CopyStatus.State.STOPPED, () -> "it runs");
    }

    @Test
    void stopLeavesNoJobThatHoldsTheSourceIfTheTopicIsDeletedAtTheTarget() {
        cluster.run(MOVE);
        cluster.admin().topics().delete(cluster.master("b"), "Orders");

        cluster.run(MOVE + " --stop");

        assertEquals(List.of(), cluster.admin().copyJobs().list(cluster.master("b")));
        assertEquals(List.of(), cluster.admin().copyJobs().holds(cluster.master("a")));
    }

    @Test
    void deletingAMovingTopicLeavesNoJobForLaterPlansToWaitFor() {
        cluster.run(MOVE);

        cluster.admin().topics().delete(cluster.master("a"), "Orders");
        cluster.admin().topics().delete(cluster.master("b"), "Orders");

        assertEquals(List.of(), cluster.admin().copyJobs().list(cluster.master("b")));
        assertEquals(List.of(), cluster.admin().copyJobs().holds(cluster.master("a")));
    }

    @Test
    void aPlanThatItsFirstBrokerHasLostAtTheFirstStepSaysHowToEndIt() {
        cluster.createTopic("b", "Orders", 2);
        cluster.runUntil("Step 2", "topicExpand -t Orders -q 3");
        cluster.admin().topics().delete(cluster.master("a"), "Orders");

        cluster.assertRefused("topicExpand -t Orders", "--stop ends what is left");
        cluster.run("topicExpand -t Orders --stop");

        assertEquals(List.of(), cluster.plans("b"));
    }

    @Test
    void aMoveUsesTheNotesOfTheCommandThatWasFirst() {
        List<String> sent = cluster.send("Orders", 3);

        cluster.run(
                line -> {
                    if (line.startsWith("Step 2")) {
                        cluster.runUntil("Step 4", MOVE);
                    }
                },
                MOVE);

        assertEquals(sent, cluster.consume("G", "Orders"));
    }

    @Test
    void forceKeepsTheCopiesOfASourceThatIsGoneButStillInTheRoute() {
        cluster.send("Orders", 3);
        cluster.runUntil("Step 4", MOVE);
        stopJobAtTarget(); // later it would try for 30 s to release its source
        cluster.stop("a");
        Deadline.await(() -> cluster.route("Orders").startsWith("b:"), () -> "still registered");
        String address = "127.0.0.1:" + TestPorts.next();
        var closed = TopicConfig.of("Orders", 2, 2, 0);
        cluster.register("a", 0, address, List.of(closed, TopicConfig.named("Other")));
        assertEquals("a:---:2/2 b:---:2/2", cluster.route("Orders"));

        cluster.run("topicMove -t Orders --stop --force");

        var kept = cluster.admin().growth().topic(cluster.master("b"), "Orders");
        assertEquals(6, kept.orElseThrow().messages());
    }

    @Test
    void aTargetThatIsRestoredToAnEarlierStepGetsItsCopiesAgain() throws IOException {
        cluster.send("Orders", 3);
        cluster.consume("G", "Orders");
        List<String> unread = cluster.send("Orders", 2);
        List<String> history = cluster.history("Orders");
        cluster.runUntil("Step 3", MOVE);
        cluster.stop("b");
        copy(directory.resolve("b"), directory.resolve("backup"));
        cluster.start("b");
        cluster.run(MOVE);
        cluster.stop("b");
        Files.move(directory.resolve("b"), directory.resolve("lost"));
        Files.move(directory.resolve("backup"), directory.resolve("b"));
        cluster.start("b");

        cluster.run(MOVE + " --finish");

        assertEquals(history, cluster.history("Orders"));
        assertEquals(unread, cluster.consume("G", "Orders"));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }
}
