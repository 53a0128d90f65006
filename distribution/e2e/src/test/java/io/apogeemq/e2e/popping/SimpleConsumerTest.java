package io.apogeemq.e2e.popping;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.FilterExpression;
import io.apogeemq.client.consumer.LeasedMessage;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientClosedException;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.examples.PopExample;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Received;
import io.apogeemq.e2e.replication.BrokerGroup;
import io.apogeemq.remoting.code.ResponseCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Live
class SimpleConsumerTest {
    private static final Duration BRIEFLY = Duration.ofMillis(100);
    private static PopCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new PopCluster(folder);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static List<LeasedMessage> receive(SimpleConsumer consumer, int count)
            throws InterruptedException {
        List<LeasedMessage> all = new ArrayList<>();
        while (all.size() < count) {
            List<LeasedMessage> some =
                    consumer.receive(Math.min(32, count - all.size()), Deadline.LONG);
            assertTrue(!some.isEmpty(), "only " + all);
            all.addAll(some);
        }
        return all;
    }

    private static List<String> keys(List<LeasedMessage> messages) {
        return messages.stream().map(it -> PopCluster.key(it.message())).toList();
    }

    /** Returns when the receive is waiting. */
    private static FutureTask<List<LeasedMessage>> waitingReceive(SimpleConsumer consumer) {
        var receive = new FutureTask<>(() -> consumer.receive(1, Duration.ofDays(1)));
        Thread thread = new Thread(receive);
        thread.start();
        Deadline.await(
                () -> thread.getState() == Thread.State.TIMED_WAITING, () -> "it does not wait");
        return receive;
    }

    @Test
    void receivesEachMessageOfAllTopicsAndMastersOnce() throws Exception {
        String topic = cluster.topic("all", 2, 3);
        String other = cluster.topic("all-other", 1, 1);
        cluster.send(topic, 0, 90);
        cluster.send(other, 90, 100);
        try (SimpleConsumer consumer = cluster.simple(topic).subscribe(other).build()) {
            List<LeasedMessage> received = receive(consumer, 100);
            received.stream().map(consumer::ackAsync).toList().forEach(CompletableFuture::join);

            assertEquals(100, Set.copyOf(keys(received)).size());
            assertEquals(List.of(), consumer.receive(32, BRIEFLY));
            cluster.awaitNoLag(topic);
        }
    }

    @Test
    void aWaitingReceiveEndsWithAMessageOrWithTheConsumer() throws Exception {
        String topic = cluster.topic("waits", 2, 1);
        SimpleConsumer consumer = cluster.simple(topic).build();
        byte[] compressible = new byte[50_000];

        var first = waitingReceive(consumer);
        cluster.producer().send(Message.of(topic, compressible));
        assertArrayEquals(compressible, first.get().get(0).message().body());

        var second = waitingReceive(consumer);
        consumer.close();
        assertEquals(List.of(), second.get());
        assertThrows(ClientClosedException.class, () -> consumer.receive(1, BRIEFLY));
    }

    @Test
    void aMessageComesAgainWhenItsTimeIsOver() throws Exception {
        String topic = cluster.topic("again", 1, 1);
        cluster.send(topic, 0, 1);
        try (SimpleConsumer slow = cluster.simple(topic).invisibleTime(BRIEFLY).build();
                SimpleConsumer other = cluster.simple(topic).build()) {
            LeasedMessage first = receive(slow, 1).get(0);

            MessageExt second = receive(other, 1).get(0).message();

            assertEquals(first.message().msgId(), second.msgId());
            assertEquals(topic, second.topic());
            assertEquals(1, second.reconsumeTimes());
            var late = assertThrows(BrokerRefusedException.class, () -> slow.ack(first));
            assertEquals(ResponseCode.RECEIPT_EXPIRED, late.code());
        }
    }

    @Test
    void extensionsAndTheAcknowledgementNeedNotWaitForEachOther() throws Exception {
        String topic = cluster.topic("extended", 1, 1);
        cluster.send(topic, 0, 2);
        try (SimpleConsumer consumer = cluster.simple(topic).build()) {
            List<LeasedMessage> both = receive(consumer, 2);

            consumer.extendAsync(both.get(0), Duration.ofHours(2));
            consumer.extendAsync(both.get(0), Duration.ofHours(3));
            consumer.ack(both.get(0));
            consumer.extend(both.get(1), Duration.ZERO);

            assertEquals(List.of("k1"), keys(receive(consumer, 1)));
            assertEquals(List.of(), consumer.receive(32, BRIEFLY));
        }
    }

    @Test
    void closingWaitsForAcknowledgementsUnderWay() throws Exception {
        String topic = cluster.topic("closing", 1, 1);
        cluster.send(topic, 0, 1);
        CompletableFuture<Void> ack;
        try (SimpleConsumer consumer = cluster.simple(topic).build()) {
            LeasedMessage leased = receive(consumer, 1).get(0);
            for (int i = 0; i < 100; i++) { // each is a round trip before the acknowledgement
                consumer.extendAsync(leased, Duration.ofHours(2));
            }
            ack = consumer.ackAsync(leased);
        }

        assertTrue(ack.isDone());
        cluster.awaitNoLag(topic);
    }

    @Test
    void aMasterThatHasGivenUpTheTopicIsNoError() throws Exception {
        String topic = cluster.topic("moved", 2, 1);
        try (SimpleConsumer consumer = cluster.simple(topic).build()) {
            cluster.closeQueuesOfSecondMaster(topic); // the consumer still has the old route
            cluster.send(topic, 0, 2);

            assertEquals(List.of("k0"), keys(receive(consumer, 1)));
            assertEquals(List.of("k1"), keys(receive(consumer, 1)));
            assertEquals(List.of(), consumer.receive(1, BRIEFLY));
        }
    }

    @Test
    void anOrderlyQueueWaitsForItsAcknowledgements() throws Exception {
        String topic = cluster.topic("ordered", 1, 1);
        cluster.send(topic, 0, 3);
        try (SimpleConsumer one = cluster.simple(topic).orderly().build();
                SimpleConsumer other = cluster.simple(topic).orderly().build()) {
            List<LeasedMessage> first = receive(one, 1);
            assertEquals(List.of(), other.receive(32, BRIEFLY));

            one.ack(first.get(0));

            assertEquals(List.of("k0"), keys(first));
            assertEquals(List.of("k1", "k2"), keys(receive(other, 2)));
        }
    }

    @Test
    void filtersByTheTextOfTagsAndBySql() throws Exception {
        String topic = cluster.topic("filtered", 1, 1);
        for (String tag : List.of("BB", "Aa", "other")) { // the first two have the same hash
            cluster.producer().send(Message.builder(topic).keys(tag).tags(tag).body(tag).build());
        }
        try (SimpleConsumer byTag =
                        cluster.simple(topic)
                                .subscribe(topic, FilterExpression.tags("Aa"))
                                .build();
                SimpleConsumer bySql =
                        cluster.simple(topic)
                                .group("by-sql")
                                .subscribe(topic, FilterExpression.sql("TAGS = 'other'"))
                                .build()) {
            assertEquals(List.of("Aa"), keys(receive(byTag, 1)));
            assertEquals(List.of("other"), keys(receive(bySql, 1)));
        }
    }

    @Test
    void saysWhyABrokerRefuses() {
        String topic = cluster.topic("refused", 1, 1);
        cluster.brokers().admin("updateSubGroup", "-c", "Cluster", "-g", topic, "-s", "false");
        try (SimpleConsumer consumer = cluster.simple(topic).build()) {
            var refusal =
                    assertThrows(
                            BrokerRefusedException.class, () -> consumer.receive(1, Deadline.LONG));

            assertEquals(ResponseCode.NO_PERMISSION, refusal.code());
            assertThrows(ClientConfigException.class, () -> consumer.receive(33, BRIEFLY));
        }
    }

    @Test
    void refusesWhatCannotWork() {
        for (SimpleConsumer.Builder builder :
                List.of(
                        SimpleConsumer.builder().group("no-topic"),
                        SimpleConsumer.builder().subscribe("no-group"),
                        cluster.simple("bad").invisibleTime(Duration.ofMillis(99)),
                        cluster.simple("bad").consumeFrom(ConsumeFrom.CONSUME_FROM_TIMESTAMP))) {
            assertThrows(ClientConfigException.class, builder::build);
        }
    }

    @Test
    void followsItsTopicToANewMaster(@TempDir Path folder) throws Exception {
        try (BrokerGroup brokers = new BrokerGroup(folder);
                OurClients clients = new OurClients(brokers.nameServers())) {
            brokers.start("only");
            String topic = clients.newTopic(1);
            try (SimpleConsumer consumer =
                    SimpleConsumer.builder()
                            .nameServers(brokers.nameServers())
                            .group("follows")
                            .subscribe(topic)
                            .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                            .build()) {
                var receive = waitingReceive(consumer);

                brokers.stop("only");
                brokers.awaitMaster(brokers.start("only"), 0); // on another port
                OurClients.send(clients.producer(), topic, 0, 1);

                assertEquals(List.of("k0"), keys(receive.get()));
            }
        }
    }

    @Test
    void theExamplesOfTheGuideWork() throws Exception {
        cluster.send(cluster.topic("uploads", 2, 1), 0, 2);
        String nameServers = cluster.brokers().nameServers();
        Received rendered = new Received();
        Received scanned = new Received();

        try (var thumbnails = PopExample.startThumbnails(nameServers, rendered::add)) {
            PopExample.scan(
                    nameServers,
                    () -> scanned.messages().size() < 3,
                    message -> {
                        scanned.add(message);
                        return PopCluster.key(message).equals("k0") || message.reconsumeTimes() > 0;
                    });
            rendered.awaitAll(Set.of("k0", "k1"));
            assertEquals("thumbnails", thumbnails.group());
        }

        assertEquals(Map.of("k0", 1, "k1", 2), scanned.timesByKey());
    }

    @Test
    void anOrderlyAcknowledgementIsRepeatedUntilAMasterTakesIt() throws InterruptedException {
        String topic = cluster.topic("patient", 2, 1);
        cluster.send(topic, 0, 4);
        try (SimpleConsumer consumer = cluster.simple(topic).orderly().build()) {
            List<LeasedMessage> batches = receive(consumer, 4);
            List<CompletableFuture<Void>> acks = new ArrayList<>();

            cluster.restartSecondMaster(
                    () -> batches.forEach(it -> acks.add(consumer.ackAsync(it))));

            acks.forEach(CompletableFuture::join);
            assertEquals(cluster.send(topic, 4, 8), Set.copyOf(keys(receive(consumer, 4))));
        }
    }
}
