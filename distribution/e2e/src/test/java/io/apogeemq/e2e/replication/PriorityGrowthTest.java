package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.error.InvalidMessageException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No command changes the rank of a message without saying so. Repeat a run with {@code -Dpriority.seed}. */
@Live
@GateOnly
class PriorityGrowthTest extends TwoBrokerFixture {
    private static final int LEVELS = 4;

    private final long seed = Long.getLong("priority.seed", TestSeed.get());
    private final Random random = new Random(seed);
    private final List<Integer> sent = new ArrayList<>();

    @BeforeEach
    void makeItAPriorityTopic() {
        System.out.println("priority.seed=" + seed);
        setLevels("a", "Orders", LEVELS);
        Deadline.await(() -> cluster.route("Orders").contains("4/4"), () -> "the old route");
    }

    @Test
    void messagesAndRetriesKeepTheirRankInAMove() {
        send(10);
        var atSource = new PoppingGroup(cluster.admin(), cluster.master("a"));
        atSource.pop(10).forEach(atSource::expire);
        awaitMessages("a", PoppingGroup.RETRIES, 10);
        send(10);

        String output = cluster.run("topicMove -t Orders --to b --finish");

        assertFalse(output.contains("priorit"), output);
        awaitMessages("b", PoppingGroup.RETRIES, 10);
        assertPoppedByRank("b");
    }

    @Test
    void redrivenMessagesKeepTheirRank() {
        admin("updateSubGroup -g P -r 0 -b " + cluster.master("a"));
        send(10);
        var group = new PoppingGroup(cluster.admin(), cluster.master("a"));
        group.pop(10).forEach(group::expire);
        awaitMessages("a", "%DLQ%P", 10);
        Deadline.await(
                () -> cluster.admin().topics().findRoute("%DLQ%P").isPresent(), () -> "no route");
        send(10);

        boolean isToOrigin = random.nextBoolean();
        admin("dlqRedrive -g P --all" + (isToOrigin ? " --toOrigin" : ""));

        awaitMessages("a", isToOrigin ? "Orders" : PoppingGroup.RETRIES, isToOrigin ? 30 : 10);
        assertPoppedByRank("a");
    }

    @Test
    void plansSayWhenRanksChange() {
        String expand = "topicExpand -t Orders --dryRun";
        assertFalse(cluster.run(expand + " -b b").contains("priorit"));
        assertSays("has 4 priority levels on 'a' and gets 6 on 'a'", expand + " -q 6");
        assertSays("gets 2 on 'b', so priorities of 2 and above", expand + " -b b -q 2");

        admin("updateBrokerConfig -k priorityOrderAsc -v false -b " + cluster.master("b"));
        assertSays("reversed", "topicMove -t Orders --to b --dryRun");
        assertSays("reversed", "brokerDrain -b a --dryRun");

        cluster.createTopic("b", "Orders", LEVELS);
        Deadline.await(() -> cluster.route("Orders").contains("b:"), () -> "the old route");
        assertSays("is no priority topic on 'b'", "brokerDrain -b a --dryRun");
    }

    @Test
    void aDivertKeepsRanksInAPriorityTopicAndWarnsOtherwise() {
        String divert = "topicDivert -g G -t Orders --toTopic Backlog --toGroup H -q 4 --force";
        send(20);
        assertTrue(admin(divert + " --dryRun").contains("the copies lose their priority"));
        setLevels("a", "Backlog", LEVELS);

        assertFalse(admin(divert).contains("priority"));

        awaitMessages("a", "Backlog", 20);
        assertEquals(topic("a", "Orders").ends(), topic("a", "Backlog").ends());
    }

    @Test
    void consumerProgressShowsEachLevelWithItsRetries() {
        send(List.of(3));
        var group = new PoppingGroup(cluster.admin(), cluster.master("a"));
        group.fail(group.pop(1).get(0));
        send(List.of(9, 0));

        Deadline.await(
                () ->
                        admin("consumerProgress -g P")
                                .matches("(?s).*#Priority.*Orders +3 +2 +0 .*Orders +0 +1 +0 .*"),
                () -> admin("consumerProgress -g P"));
        String json = admin("consumerProgress -g P --output json").replaceAll("\\s", "");
        assertTrue(json.contains("\"priority\":3,\"ready\":2,\"topic\":\"Orders\""), json);
    }

    @Test
    void ourProducerRefusesWhatWouldLoseItsPriority() {
        Message.Builder urgent = Message.builder("Orders").body("x").priority(3);
        try (Producer producer = cluster.producer()) {
            assertEquals(3, producer.send(urgent.build()).queue().queueId());
            assertThrows(
                    InvalidMessageException.class, () -> producer.send(List.of(urgent.build())));
            Message delayed = urgent.deliverAfter(Duration.ofHours(1)).build();
            assertThrows(InvalidMessageException.class, () -> producer.send(delayed));
        }
        assertThrows(IllegalArgumentException.class, () -> urgent.priority(-1));
    }

    private void send(int count) {
        send(random.ints(count, 0, LEVELS + 2).boxed().toList());
    }

    /** All at once, so that the producer would put them into batches. */
    private void send(List<Integer> priorities) {
        try (Producer producer = cluster.producer()) {
            priorities.stream()
                    .map(
                            it ->
                                    producer.sendAsync(
                                            Message.builder("Orders")
                                                    .body("x")
                                                    .priority(it)
                                                    .build()))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        sent.addAll(priorities);
        awaitMessages("a", "Orders", sent.size());
    }

    private void assertPoppedByRank(String broker) {
        List<PoppedMessage> popped =
                new PoppingGroup(cluster.admin(), cluster.master(broker)).pop(sent.size());

        assertEquals(
                sent.stream()
                        .map(it -> Math.min(it, LEVELS - 1))
                        .sorted(Comparator.reverseOrder())
                        .toList(),
                popped.stream()
                        .map(it -> Math.min(it.message().priority().orElseThrow(), LEVELS - 1))
                        .toList(),
                "seed " + seed);
    }

    private void assertSays(String words, String command) {
        String output = cluster.run(command);
        assertTrue(output.contains(words), output);
    }

    private void setLevels(String broker, String topic, int levels) {
        admin(
                "updateTopic -t %s -r %d -w %d -a +message.type=PRIORITY -b %s"
                        .formatted(topic, levels, levels, cluster.master(broker)));
    }

    private TopicWork topic(String broker, String topic) {
        return cluster.admin().growth().topic(cluster.master(broker), topic).orElseThrow();
    }

    private void awaitMessages(String broker, String topic, int count) {
        Deadline.await(
                () ->
                        cluster.admin()
                                .growth()
                                .topic(cluster.master(broker), topic)
                                .filter(it -> it.messages() == count)
                                .isPresent(),
                () -> topic + " has not " + count + " messages");
    }

    private String admin(String command) {
        var run =
                CommandLineRun.in(
                        Map.of("NAMESRV_ADDR", cluster.nameServers()), command.split(" "));
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }
}
