package io.apogeemq.e2e.replication;

import static io.apogeemq.e2e.replication.GrowingCluster.sorted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code mqadmin brokerDrain}. */
@Live
class BrokerDrainTest extends TwoBrokerFixture {
    private static final String DRAIN = "brokerDrain -b a";
    private static final String ACCEPTED = "accepted";

    @Test
    void takesLateSendsUntilTheyAreConsumedAndStaysClosedUntilStopped() {
        assertEquals(ACCEPTED, sendWithOldRoute("early"));
        cluster.runUntil("Step 4", DRAIN);
        assertEquals(ACCEPTED, sendWithOldRoute("late"));

        assertEquals("a:R--:2/2 b:RW-:2/2", cluster.route("Orders"));
        cluster.awaitStatus(DRAIN, "group 'G' has not consumed 2 messages of 'Orders'");
        List<String> consumed = new ArrayList<>();
        Deadline.await(
                () -> {
                    consumed.addAll(cluster.consume("G", "Orders"));
                    return consumed.equals(List.of("early", "late"));
                },
                consumed::toString);
        assertTrue(cluster.run(DRAIN).contains("safe to stop"));
        String refusal = sendWithOldRoute("refused");
        assertTrue(refusal.contains("brokerDrain"), refusal);

        cluster.disturb("a");
        cluster.createTopic("a", "New", 1);
        assertEquals("a:R--:2/2 b:RW-:2/2", cluster.route("Orders"));
        assertEquals("a:R--:1/1", cluster.route("New"));
        cluster.assertRefused("topicExpand -t Orders -q 4 -b a", "is being drained");

        cluster.run(DRAIN + " --stop");
        assertEquals(4, cluster.send("Orders", 1).size());
    }

    @Test
    void waitsForTimersLevelsAndTransactions() {
        try (Producer producer = cluster.producer();
                TransactionProducer transactions =
                        TransactionProducer.builder()
                                .sending(
                                        Producer.builder()
                                                .nameServers(cluster.nameServers())
                                                .group("T"))
                                .checker(half -> TransactionState.UNKNOWN)
                                .build()) {
            producer.send(message("timer").deliverAfter(Duration.ofHours(1)).build());
            producer.send(message("level").delayLevel(2).build());
            transactions.send(message("half").build(), id -> TransactionState.UNKNOWN);
        }

        cluster.runUntil("Step 4", DRAIN);

        cluster.awaitStatus(DRAIN, "2 delayed messages or retries are not due yet");
        cluster.awaitStatus(DRAIN, "1 transactions are open");
    }

    @Test
    void waitsForTopicsThatNobodyReadsAndForGroupsThatOnlyOtherBrokersKnow() {
        cluster.createTopic("a", "Audit", 1);
        cluster.send("Audit", 3);
        cluster.send("Orders", 1);
        cluster.runUntil("Step 4", DRAIN);
        cluster.consume("G", "Orders");
        cluster.admin().cluster().contents(cluster.master("b")).commit("Far", "Orders", 0, 0);

        cluster.awaitStatus(DRAIN, "no group has consumed the 3 messages of 'Audit'");
        cluster.awaitStatus(DRAIN + " --ignoreTopic Audit", "group 'Far' has not consumed 2");
        assertTrue(cluster.run(DRAIN + " --ignoreTopic Audit --ignoreGroup Far").contains("safe"));
    }

    @Test
    void neitherADrainNorAMoveLeavesUnreadMessagesOfRemovedQueuesBehind() {
        cluster.createTopic("a", "Audit", 2);
        cluster.send("Audit", 1);
        cluster.admin().cluster().contents(cluster.master("a")).commit("G", "Audit", 0, 1);
        cluster.admin()
                .topics()
                .update(
                        cluster.master("a"),
                        TopicConfig.named("Audit").withQueueNums(1, 1),
                        "",
                        true);

        cluster.assertRefused("topicMove -t Audit --to b", "removed queues");
        cluster.runUntil("Step 4", DRAIN);
        cluster.awaitStatus(DRAIN, "removed queues");
        assertTrue(cluster.run(DRAIN + " --ignoreTopic Audit").contains("safe"));
    }

    @Test
    void handsOverAGroupThatHasNotStartedWithTheTimeOfItsCreation() {
        var later = SubscriptionGroupConfig.builder("Later").retryMaxTimes(3).build();
        cluster.admin().groups().update(cluster.master("a"), later);
        SubscriptionGroupConfig created = groupsOf("a").get("Later");

        assertTrue(cluster.run(DRAIN).contains("safe to stop"));

        assertEquals(created, groupsOf("b").get("Later"));
        assertEquals(created.start(), groupsOf("b").get("Later").start());
    }

    private Map<String, SubscriptionGroupConfig> groupsOf(String broker) {
        return cluster.admin().cluster().contents(cluster.master(broker)).groups();
    }

    @Test
    void waitsUntilTheOperatorVouchesForABroadcastingGroup(@TempDir Path offsets) {
        var consumer =
                PushConsumer.builder()
                        .nameServers(cluster.nameServers())
                        .group("Caches")
                        .subscribe("Orders")
                        .messageModel(MessageModel.BROADCASTING)
                        .offsetDirectory(offsets)
                        .listener(message -> ConsumeResult.SUCCESS)
                        .build();
        try (consumer) {
            Deadline.await(() -> consumer.progress().size() == 2, () -> "it has no queues");
            cluster.send("Orders", 1);
            cluster.consume("G", "Orders");
            cluster.runUntil("Step 4", DRAIN);

            cluster.awaitStatus(DRAIN, "--ignoreGroup Caches");
            assertTrue(cluster.run(DRAIN + " --ignoreGroup Caches").contains("safe"));
        }
    }

    @Test
    void addsItsDeadLettersToThoseOfAnotherBroker() {
        List<String> dead = cluster.makeDeadLetters(5, "a", "b");

        cluster.run(DRAIN);
        cluster.run(DRAIN);
        cluster.admin().topics().delete(cluster.master("a"), GrowingCluster.DEAD_LETTERS);

        assertEquals(dead, sorted(cluster.history(GrowingCluster.DEAD_LETTERS)));
        assertEquals(List.of(), cluster.admin().copyJobs().list(cluster.master("b")));
    }

    @Test
    void seesMoreTopicsThanOneAnswerHolds() {
        List<TopicConfig> many =
                IntStream.range(0, 1100).mapToObj(i -> TopicConfig.of("T" + i, 1, 1, 6)).toList();
        var request =
                RemotingCommand.request(
                        RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                        CommandHeader.EMPTY,
                        new TopicConfigList(many).toJson());
        String a = cluster.master("a");
        cluster.admin().connections().call(a, request, Deadline.LONG).join().release();

        assertEquals(
                sorted(
                        Stream.concat(
                                        Stream.of("Orders"),
                                        many.stream().map(TopicConfig::topicName))
                                .toList()),
                cluster.admin().growth().topics(a).stream().map(TopicWork::topic).toList());
    }

    @Test
    void refusesToDrainTheLastBroker() {
        cluster.run("brokerDrain -b b");

        cluster.assertRefused(DRAIN, "no other broker of its cluster takes messages");
        cluster.assertRefused(DRAIN + " --to b", "is being drained");
        cluster.assertRefused(DRAIN + " --to a", "another broker");
        assertEquals(List.of(), cluster.plans("a"));
    }

    /** Without a producer, which would refresh its route after a second. */
    private String sendWithOldRoute(String body) {
        RemotingCommand send =
                StateCalls.message("Orders", "", body.getBytes(StandardCharsets.UTF_8));
        RemotingCommand answer =
                cluster.admin().connections().call(cluster.master("a"), send, Deadline.LONG).join();
        try {
            return answer.code() == ResponseCode.SUCCESS ? ACCEPTED : answer.remark();
        } finally {
            answer.release();
        }
    }

    private static Message.Builder message(String body) {
        return Message.builder("Orders").body(body);
    }
}
