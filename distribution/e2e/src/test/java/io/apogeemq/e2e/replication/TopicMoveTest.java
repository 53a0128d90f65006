package io.apogeemq.e2e.replication;

import static io.apogeemq.e2e.replication.GrowingCluster.sorted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.lock.LockBatchRequestBody;
import io.apogeemq.remoting.protocol.lock.LockBatchResponseBody;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** {@code mqadmin topicMove}. */
@Live
class TopicMoveTest extends TwoBrokerFixture {
    private static final String MOVE = "topicMove -t Orders --to b";

    @Test
    void movesHistoryAndOffsetsThereAndBack() {
        cluster.send("Orders", 20);
        cluster.consume("G", "Orders");
        List<String> unread = cluster.send("Orders", 5);
        List<String> history = cluster.history("Orders");

        cluster.run(MOVE);
        assertEquals("a:---:2/2 b:RW-:2/2", cluster.route("Orders"));
        cluster.assertRefused("topicMove -t Orders --stop", "too late");
        cluster.run("topicMove -t Orders --finish");
        assertEquals("b:RW-:2/2", cluster.route("Orders"));
        assertEquals(Map.of(0, 20L, 1, 20L), cluster.offsets("b", "G", "Orders"));
        cluster.run("topicMove -t Orders --to a --finish");

        assertEquals("a:RW-:2/2", cluster.route("Orders"));
        assertEquals(history, cluster.history("Orders"));
        assertEquals(unread, cluster.consume("G", "Orders"));
        assertEquals(List.of(), cluster.plans("a"));
        assertEquals(List.of(), cluster.admin().copyJobs().list(cluster.master("b")));
    }

    @Test
    void theHistoryOfAMovedMessageNeverDeniesWhatHappenedAtItsSource() {
        String id;
        try (Producer producer = cluster.producer()) {
            id = producer.send(Message.builder("Orders").body("x").build()).messageId();
        }
        cluster.consume("G", "Orders");

        cluster.run(MOVE);

        String both = cluster.timeline(id);
        assertTrue(both.contains("sent from") && both.contains("copied to Orders on b"), both);
        cluster.run("topicMove -t Orders --finish");
        String atTarget = cluster.timeline(id);
        assertTrue(atTarget.matches("(?s).*G +unknown: .*the group is past it.*"), atTarget);
    }

    @Test
    void aGroupThatPopsGetsItsRetriesAndOpenMessagesAtTheTarget() {
        List<String> sent = cluster.send("Orders", 2);
        var source = new PoppingGroup(cluster.admin(), cluster.master("a"));
        List<PoppedMessage> popped = source.pop(sent.size());
        source.fail(popped.get(0));

        cluster.run(MOVE + " --finish");

        assertEquals(
                Map.of(0, 0L),
                cluster.offsets("b", "P", PoppingGroup.RETRIES),
                "they are the group's");
        var target = new PoppingGroup(cluster.admin(), cluster.master("b"));
        assertEquals(
                PoppingGroup.ids(popped),
                PoppingGroup.ids(target.pop(PoppingGroup.ids(popped).size())));
        assertEquals(List.of(), cluster.admin().copyJobs().list(cluster.master("b")));
    }

    @Test
    void aProducerThatIsRefusedReadsOfTheMove() {
        try (Producer withOldRoute = cluster.producer()) {
            Message message = Message.builder("Orders").body("x").build();
            withOldRoute.send(message);
            cluster.runUntil("Step 4", MOVE);

            try (Producer withNewRoute = cluster.producer()) {
                for (Producer producer : List.of(withOldRoute, withNewRoute)) {
                    var refused = assertThrows(ClientException.class, () -> producer.send(message));
                    assertTrue(refused.getMessage().contains("topicMove"), refused::getMessage);
                }
            }
        }
    }

    @Test
    void waitsForABrokerThatIsAwayForAMoment() {
        List<String> sent = cluster.send("Orders", 3);
        cluster.runUntil("Step 4", MOVE);
        cluster.stop("b");
        cluster.assertRefused(MOVE + " --status", "Try again");
        var isAway = new AtomicBoolean(true);

        cluster.run(
                line -> {
                    if (line.endsWith("trying again") && isAway.getAndSet(false)) {
                        cluster.start("b");
                    }
                },
                MOVE);

        assertEquals(sent, cluster.consume("G", "Orders"));
    }

    @Test
    void runningItAgainLeavesTheOffsetsAtTheTargetAlone() {
        List<String> sent = cluster.send("Orders", 2);
        cluster.run(MOVE);
        assertEquals(sent, cluster.consume("G", "Orders"));

        cluster.run(MOVE);

        assertEquals(List.of(), cluster.consume("G", "Orders"));
    }

    @Test
    void aPausedGroupStaysPausedOnNewBrokers() {
        var flow = cluster.admin().flowControl();
        flow.pause(cluster.master("a"), "G", "Orders");

        cluster.run(MOVE + " --finish");
        cluster.start("c");
        cluster.run("topicExpand -t Orders -b c");

        assertEquals(Set.of("Orders"), flow.pausedTopics(cluster.master("b"), "G"));
        assertEquals(Set.of("Orders"), flow.pausedTopics(cluster.master("c"), "G"));
    }

    @Test
    void waitsForTheLocksOfAGroupThatIsBehindAndDoesNotRenewThem() {
        cluster.send("Orders", 1);
        assertEquals(1, lock().size());

        cluster.runUntil("Step 5", MOVE);

        cluster.awaitStatus(MOVE, "group 'G' holds queue locks");
        assertEquals(List.of(), lock());
        var source = cluster.admin().cluster().contents(cluster.master("a"));
        source.commit("G", "Orders", 0, 1);
        source.commit("G", "Orders", 1, 1);
        assertTrue(cluster.run(MOVE).contains("is served by 'b'"));
    }

    private List<MessageQueue> lock() {
        var wanted =
                new LockBatchRequestBody(
                        "G", "c", List.of(new MessageQueue("Orders", "a", 0)), false);
        var request =
                RemotingCommand.request(
                        RequestCode.LOCK_BATCH_MQ, CommandHeader.EMPTY, wanted.toJson());
        RemotingCommand answer =
                cluster.admin()
                        .connections()
                        .call(cluster.master("a"), request, Deadline.LONG)
                        .join();
        try {
            return List.copyOf(
                    WireJson.read(answer.bodyBytes(), LockBatchResponseBody.class).lockOkMqSet());
        } finally {
            answer.release();
        }
    }

    @Test
    void aTransactionThatIsCommittedAfterTheMoveReachesTheTarget() {
        List<String> status = new ArrayList<>();
        try (TransactionProducer transactions =
                TransactionProducer.builder()
                        .sending(Producer.builder().nameServers(cluster.nameServers()).group("T"))
                        .checker(half -> TransactionState.UNKNOWN)
                        .build()) {
            transactions.send(
                    Message.builder("Orders").body("committed late").build(),
                    id -> {
                        cluster.run(MOVE);
                        status.add(cluster.run(MOVE + " --status"));
                        return TransactionState.COMMIT;
                    });
            cluster.run(MOVE + " --finish");
        }

        assertTrue(status.get(0).contains("1 transactions are open"), status::toString);
        assertEquals(List.of("committed late"), cluster.consume("G", "Orders"));
    }

    @Test
    void finishWaitsForTheDelayedMessagesOfItsTopicOnly() {
        cluster.createTopic("a", "Other", 1);
        try (Producer producer = cluster.producer()) {
            producer.send(Message.builder("Other").body("x").delayLevel(2).build());
            producer.send(
                    Message.builder("Other").body("x").deliverAfter(Duration.ofHours(1)).build());
            producer.send(Message.builder("Orders").body("level").delayLevel(1).build());
            producer.send(
                    Message.builder("Orders")
                            .body("timer")
                            .deliverAfter(Duration.ofSeconds(2))
                            .build());
        }

        cluster.run(MOVE + " --finish");

        assertEquals(List.of("level", "timer"), sorted(cluster.consume("G", "Orders")));
    }

    @Test
    void stopOpensTheSourceAgainAndDeletesTheCopies() {
        List<String> sent = cluster.send("Orders", 3);
        cluster.runUntil("Step 4", MOVE);
        assertEquals("a:---:2/2 b:---:2/2", cluster.route("Orders"));

        cluster.run("topicMove -t Orders --stop");

        assertEquals("a:RW-:2/2", cluster.route("Orders"));
        assertEquals(sent, cluster.consume("G", "Orders"));
        assertEquals(List.of(), cluster.plans("b"));
        assertEquals(List.of(), cluster.admin().copyJobs().list(cluster.master("b")));
    }

    @Test
    void keepsTheSourceIfTheTopicIsDeletedAtTheTarget() {
        List<String> sent = cluster.send("Orders", 3);
        cluster.run(MOVE);
        cluster.admin().topics().delete(cluster.master("b"), "Orders");

        cluster.assertRefused(MOVE + " --finish", "--stop ends what is left");
        cluster.run(MOVE + " --stop");

        assertEquals(sent, cluster.consume("G", "Orders"));
    }

    @Test
    void refusesAMoveForWhichTheTargetWouldDeleteUnexpiredMessages() {
        cluster.send("Orders", 20);

        cluster.disk("b").fillTo(86);
        cluster.assertRefused(MOVE, "add space");
        assertEquals(List.of(), cluster.plans("a"));

        cluster.disk("b").fillTo(84);
        cluster.run(MOVE + " --dryRun");
    }

    @Test
    void refusesAMoveThatNoCopyJobCanMake() {
        cluster.createTopic("a", "Wide", 1025);

        cluster.assertRefused("topicMove -t Wide --to b", "at most 1024 queues");

        assertEquals(List.of(), cluster.plans("a"));
    }

    @Test
    void refusesImpossibleMovesBeforeAnythingChanges() {
        cluster.assertRefused("topicMove -t Orders --finish", "--to begins one");
        cluster.assertRefused("topicMove -t Orders --to c", "broker 'c' is down");
        cluster.assertRefused("topicMove -t Orders --to a", "has topic 'Orders' already");
        cluster.createTopic("b", "Orders", 2);
        cluster.assertRefused(MOVE, "name one of them with --from");
        cluster.assertRefused(MOVE + " --from a", "has topic 'Orders' already");

        assertEquals(List.of(), cluster.plans("a"));
    }
}
