package io.apogeemq.e2e.popping;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.idempotent.IdempotentListener;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Received;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
@Live
@GateOnly
class PoppingPushConsumerTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static PopCluster cluster;

    private final Deque<PushConsumer> started = new ArrayDeque<>();
    private final CountDownLatch release = new CountDownLatch(1);
    private final Received received = new Received();

    @BeforeAll
    static void startCluster(@TempDir Path folder) {
        cluster = new PopCluster(folder);
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @AfterEach
    void closeConsumers() {
        release.countDown();
        started.forEach(PushConsumer::close);
    }

    private PushConsumer start(PushConsumer.Builder builder) {
        started.push(builder.build());
        return started.peek();
    }

    private MessageListener hanging(Received begun) {
        return message -> {
            begun.add(message);
            release.await();
            return ConsumeResult.SUCCESS;
        };
    }

    private static void awaitSize(Received messages, int size) {
        Deadline.await(
                () -> messages.messages().size() >= size, () -> "only " + messages.timesByKey());
    }

    private List<MessageExt> deadLetters(String group, Set<String> keys) {
        Received dead = new Received();
        start(
                cluster.push(GroupName.deadLetterTopic(group))
                        .group(group + "-dead")
                        .listener(dead::take));
        dead.awaitExactly(keys);
        return dead.messages();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SimpleCQ", "BatchCQ"})
    void withOrderByKeyAnOrderlyListenerWorksOnOtherKeysWhileOneHangs(String queueType) {
        String topic = "keys" + queueType;
        cluster.admin()
                .topics()
                .update(
                        cluster.admin().cluster().master("a").address(),
                        TopicConfig.of(topic, 1, 1, QueuePermission.READ_WRITE),
                        "+queue.type=" + queueType);
        Deadline.await(
                () -> cluster.admin().topics().findRoute(topic).isPresent(), () -> "no route");
        cluster.brokers()
                .admin(
                        "updateSubGroup",
                        "-b",
                        cluster.admin().cluster().master("a").address(),
                        "-g",
                        topic,
                        "--attributes",
                        "+order=key");
        cluster.producer()
                .send(
                        Stream.of("a1", "b1", "a2", "b2", "b3")
                                .map(
                                        it ->
                                                Message.builder(topic)
                                                        .keys(it)
                                                        .messageGroup(it.substring(0, 1))
                                                        .body(it)
                                                        .build())
                                .toList());

        start(
                cluster.push(topic)
                        .pop(LONG)
                        .orderly(
                                message -> {
                                    if (PopCluster.key(message).equals("a1")) {
                                        release.await();
                                    }
                                    return received.take(message);
                                }));

        awaitSize(received, 3);
        release.countDown();
        awaitSize(received, 5);
        assertEquals(
                List.of("b1", "b2", "b3", "a1", "a2"),
                received.messages().stream().map(PopCluster::key).toList());
    }

    @Test
    void consumesBatchesFromAllMasters() {
        String topic = cluster.topic("batches", 2, 2);
        Set<String> keys = cluster.send(topic, 0, 200);

        PushConsumer consumer =
                start(
                        cluster.push(topic)
                                .pop(LONG)
                                .listener(
                                        5,
                                        messages -> {
                                            received.addAll(
                                                    messages.size() <= 5 ? messages : List.of());
                                            return ConsumeResult.SUCCESS;
                                        }));

        received.awaitExactly(keys);
        cluster.awaitNoLag(topic);
        assertEquals(
                ConsumeType.CONSUME_POP,
                cluster.admin().groups().members(topic).orElseThrow().consumeType());
        assertTrue(
                cluster.admin()
                        .groups()
                        .runningInfo(topic, consumer.clientId())
                        .statusTable()
                        .containsKey(topic));
    }

    @Test
    void moreMembersThanQueuesAllGetWork() {
        String topic = cluster.topic("crowd", 1, 1);
        List<Received> members = List.of(new Received(), new Received(), new Received());
        members.forEach(
                it -> start(cluster.push(topic).pop(LONG).threads(1).listener(hanging(it))));

        cluster.send(topic, 0, 10);

        members.forEach(it -> awaitSize(it, 1));
    }

    @Test
    void aMemberThatHangsGivesBackWhatItHasNotBegun() {
        String topic = cluster.topic("hangs", 1, 1);
        Set<String> keys = new HashSet<>(cluster.send(topic, 0, 10));
        Received stuck = new Received();
        start(cluster.push(topic).pop(Duration.ofMillis(400)).threads(1).listener(hanging(stuck)));
        awaitSize(stuck, 1);

        start(cluster.push(topic).pop(LONG).listener(received::take));

        keys.remove(PopCluster.key(stuck.messages().get(0)));
        received.awaitAll(keys);
    }

    /** A busy machine may delay a renewal too long; then a longer time is tried. */
    @Test
    void aMessageStaysInvisibleWhileItsListenerWorks() throws Exception {
        for (Duration invisible = Duration.ofMillis(500); ; invisible = invisible.multipliedBy(3)) {
            assertTrue(invisible.toSeconds() < 20, "messages always come again");
            String topic = cluster.topic("renewed-" + invisible.toMillis(), 1, 1);
            cluster.send(topic, 0, 1);
            Received begun = new Received();
            start(cluster.push(topic).pop(invisible).listener(hanging(begun)));
            awaitSize(begun, 1);

            try (SimpleConsumer other = cluster.simple(topic).build()) {
                if (other.receive(1, invisible.multipliedBy(3)).isEmpty()
                        && begun.messages().size() == 1) {
                    return;
                }
            }
        }
    }

    @Test
    void aCallThatTakesTooLongCountsAsFailed() {
        String topic = cluster.topic("late", 1, 1);
        cluster.send(topic, 0, 1);

        start(
                cluster.push(topic)
                        .pop(LONG)
                        .consumeTimeout(Duration.ofMillis(50))
                        .retryLevel(1)
                        .listener(hanging(received)));

        Deadline.await(
                () -> received.messages().stream().anyMatch(it -> it.reconsumeTimes() == 1),
                () -> "only " + received.messages());
    }

    @Test
    void failedMessagesComeAgainAndEndAsDeadLetters() {
        String topic = cluster.topic("fails", 1, 1);
        cluster.send(topic, 0, 3);

        start(
                cluster.push(topic)
                        .pop(LONG)
                        .maxRetries(1)
                        .retryLevel(1)
                        .listener(
                                message -> {
                                    received.add(message);
                                    return switch (PopCluster.key(message)
                                            + "#"
                                            + message.reconsumeTimes()) {
                                        case "k0#1" -> ConsumeResult.SUCCESS;
                                        case "k2#0" -> ConsumeResult.DEAD_LETTER;
                                        default -> ConsumeResult.RETRY_LATER;
                                    };
                                }));

        for (MessageExt dead : deadLetters(topic, Set.of("k1", "k2"))) {
            assertEquals(Optional.of(topic), dead.property(PropertyKeys.RETRY_TOPIC));
        }
        awaitSize(received, 5);
        assertEquals(Map.of("k0", 2, "k1", 2, "k2", 1), received.timesByKey());
        received.messages().forEach(message -> assertEquals(topic, message.topic()));
    }

    @Test
    void orderlyMembersKeepTheOrderOfEachQueueThroughFailures() {
        String topic = cluster.topic("in-order", 1, 2);
        Map<Integer, List<Long>> byQueue = new ConcurrentHashMap<>();
        MessageListener listener =
                message -> {
                    if (message.queueOffset() % 20 == 7 && message.reconsumeTimes() == 0) {
                        return ConsumeResult.RETRY_LATER;
                    }
                    byQueue.computeIfAbsent(message.queueId(), id -> new CopyOnWriteArrayList<>())
                            .add(message.queueOffset());
                    return received.take(message);
                };
        for (int i = 0; i < 3; i++) {
            start(
                    cluster.push(topic)
                            .pop(LONG)
                            .suspendTime(Duration.ofMillis(10))
                            .orderly(listener));
        }

        received.awaitExactly(cluster.send(topic, 0, 200));

        byQueue.values()
                .forEach(it -> assertEquals(LongStream.range(0, it.size()).boxed().toList(), it));
    }

    @Test
    void anOrderlyQueueGoesOnBehindADeadLetter() {
        String topic = cluster.topic("order-dead", 1, 1);
        cluster.send(topic, 0, 3);

        start(
                cluster.push(topic)
                        .pop(LONG)
                        .maxRetries(1)
                        .suspendTime(Duration.ofMillis(10))
                        .orderly(
                                message -> {
                                    received.add(message);
                                    return PopCluster.key(message).equals("k1")
                                            ? ConsumeResult.RETRY_LATER
                                            : ConsumeResult.SUCCESS;
                                }));

        deadLetters(topic, Set.of("k1"));
        awaitSize(received, 4);
        assertEquals(
                List.of("k0", "k1", "k1", "k2"),
                received.messages().stream().map(PopCluster::key).toList());
    }

    @Test
    void closingGivesBackWhatTheListenerHasNotConsumed() {
        String topic = cluster.topic("closed", 1, 1);
        Set<String> keys = cluster.send(topic, 0, 5);
        Received begun = new Received();
        PushConsumer first =
                start(
                        cluster.push(topic)
                                .pop(LONG)
                                .closeTimeout(Duration.ZERO)
                                .orderly(hanging(begun)));
        awaitSize(begun, 1);

        first.close();
        start(cluster.push(topic).pop(LONG).orderly(received::take));

        received.awaitExactly(keys);
        received.messages().forEach(message -> assertEquals(0, message.reconsumeTimes()));
    }

    @Test
    void goesOnWhereAPullingMemberEndedAndTakesItsRetries() {
        String topic = cluster.topic("switched", 1, 2);
        Received pulled = new Received();
        PushConsumer puller =
                start(
                        cluster.push(topic)
                                .maxRetries(1000)
                                .retryLevel(1)
                                .listener(
                                        message -> {
                                            pulled.add(message);
                                            return PopCluster.key(message).equals("k3")
                                                    ? ConsumeResult.RETRY_LATER
                                                    : ConsumeResult.SUCCESS;
                                        }));
        pulled.awaitAll(cluster.send(topic, 0, 10));
        puller.close();
        cluster.awaitNoLag(topic);
        Set<String> expected = new HashSet<>(cluster.send(topic, 10, 20));
        expected.add("k3");
        mqadmin("setConsumeMode -c Cluster -g switched -m PULL -t switched"); // not for our members

        start(cluster.push(topic).pop(LONG).listener(received::take));

        received.awaitAll(expected);
        assertEquals(expected, received.timesByKey().keySet());
    }

    @Test
    void interceptorsTracesAndTheIdempotentListenerWork() {
        String topic = cluster.topic("wrapped", 1, 1);
        AtomicInteger intercepted = new AtomicInteger();
        start(
                cluster.push(topic)
                        .pop(LONG)
                        .trace()
                        .interceptor(
                                (group, messages, next) -> {
                                    ConsumeResult result = next.consume(messages);
                                    intercepted.incrementAndGet();
                                    return result;
                                })
                        .orderly(IdempotentListener.inMemory(10, received::take)));
        String id = cluster.producer().send(OurClients.message(topic, 0)).messageId();
        awaitSize(received, 1);

        cluster.producer().send(received.messages().get(0).toMessage(topic));

        Deadline.await(() -> intercepted.get() == 2, () -> intercepted + " intercepted");
        received.awaitExactly(Set.of("k0"));
        Deadline.await(
                Duration.ofMillis(100),
                () ->
                        mqadmin("queryMsgTraceById -i " + id)
                                .out()
                                .matches("(?s).*Sub +" + topic + ".*"),
                () -> mqadmin("queryMsgTraceById -i " + id).toString());
    }

    @Test
    void setConsumeModeAnswersAsApachesCommandDoes() {
        String topic = cluster.topic("mode", 2, 1);
        mqadmin("updateSubGroup -c Cluster -g mode");

        CommandLineRun set = mqadmin("setConsumeMode -c Cluster -g mode -m POP -q 4 -t " + topic);
        CommandLineRun unknownMode =
                mqadmin("setConsumeMode -c Cluster -g mode -m PUSH -t " + topic);
        CommandLineRun unknownTopic =
                mqadmin("setConsumeMode -c Cluster -g mode -m POP -t missing");

        List<String> lines = set.out().lines().toList();
        assertEquals(3, lines.size(), set::toString);
        assertTrue(
                lines.get(0).matches("set consume mode to 127.0.0.1:\\d+ success\\."),
                set::toString);
        assertEquals("topic[mode] group[mode] consume mode[POP] popShareQueueNum[4]", lines.get(2));
        assertTrue(unknownMode.err().contains("use PULL or POP"), unknownMode::toString);
        assertEquals(1, unknownTopic.exitCode(), unknownTopic::toString);
    }

    private static CommandLineRun mqadmin(String line) {
        return CommandLineRun.in(
                Map.of("NAMESRV_ADDR", cluster.brokers().nameServers()), line.split(" "));
    }

    @Test
    void refusesWhatCannotPop(@TempDir Path offsets) {
        for (PushConsumer.Builder builder :
                List.of(
                        cluster.push("bad")
                                .messageModel(MessageModel.BROADCASTING)
                                .offsetDirectory(offsets),
                        cluster.push("bad").consumeFrom(Instant.now()))) {
            assertThrows(
                    ClientConfigException.class, builder.pop().listener(received::take)::build);
        }
    }
}
