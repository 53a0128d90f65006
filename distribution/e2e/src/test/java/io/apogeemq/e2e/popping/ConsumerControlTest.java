package io.apogeemq.e2e.popping;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.ConsumerBuilder;
import io.apogeemq.client.consumer.ConsumerState;
import io.apogeemq.client.consumer.FilterExpression;
import io.apogeemq.client.consumer.GroupConsumer;
import io.apogeemq.client.consumer.LeasedMessage;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientClosedException;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.error.NoRouteException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.ResponseCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** State, pauses, subscriptions, queues and retries of running consumers, in every way to consume. */
@Live
@GateOnly
class ConsumerControlTest {
    private static final Duration BRIEFLY = Duration.ofMillis(100);

    private static ConsoleCluster cluster;
    private static Producer producer;

    private final String topic = "t" + UUID.randomUUID();
    private final BlockingQueue<MessageExt> heard = new LinkedBlockingQueue<>();
    private final List<ClientException> errors = new CopyOnWriteArrayList<>();
    private volatile ConsumeResult firstResult = ConsumeResult.SUCCESS;
    private volatile int failures = 1;
    @TempDir private Path folder;

    @BeforeAll
    static void start(@TempDir Path home) {
        cluster = ConsoleCluster.guarded(home, "messageDelayLevel=1h");
        producer =
                Producer.builder()
                        .connections(cluster.admin().connections())
                        .group("shop")
                        .sendTimeout(Deadline.LONG)
                        .build();
    }

    @AfterAll
    static void stop() {
        producer.close();
        cluster.close();
    }

    /** A lite consumer is refused when it is built. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"LITE", "SIMPLE_LITE"})
    void aRefusedConsumerSaysWhy(Mode mode) {
        for (Credentials user :
                List.of(
                        new Credentials("root", "wrong-password"),
                        cluster.createUser("without-rights-" + mode))) {
            errors.clear();
            try (GroupConsumer consumer = builder(mode).credentials(user).build()) {
                var refusal =
                        assertThrows(
                                BrokerRefusedException.class,
                                () -> consumer.awaitReady(Deadline.LONG));

                assertEquals(ResponseCode.NO_PERMISSION, refusal.code());
                assertEquals(ConsumerState.FAILING, consumer.state());
                Deadline.await(() -> !errors.isEmpty(), () -> "the listener heard nothing");
            }
        }
    }

    @Test
    void consumersFollowTheirTopicAndBroker(@TempDir Path home) throws InterruptedException {
        try (var own = new PopCluster(home);
                GroupConsumer push = own.push(topic).listener(this::hear).build();
                GroupConsumer pop =
                        own.push(topic).group("pop").pop().listener(this::hear).build()) {
            List<GroupConsumer> both = List.of(push, pop);
            both.forEach(
                    it -> assertThrows(NoRouteException.class, () -> it.awaitReady(Duration.ZERO)));

            own.topic(topic, 1, 1);
            for (GroupConsumer consumer : both) {
                consumer.awaitReady(Deadline.LONG);
            }
            own.brokers().stop("a");
            awaitState(ConsumerState.FAILING, both);
            own.brokers().start("a", "brokerName=a");
            awaitState(ConsumerState.READY, both);
        }
    }

    @Test
    void theListenerForErrorsMayCloseTheConsumer() throws Exception {
        var built = new CompletableFuture<GroupConsumer>();
        var closed = new CompletableFuture<ConsumerState>();
        built.complete(
                builder(Mode.PUSH)
                        .subscribe("missing")
                        .onError(
                                error -> {
                                    built.join().close();
                                    closed.complete(built.join().state());
                                })
                        .build());

        assertEquals(ConsumerState.CLOSED, closed.get(90, TimeUnit.SECONDS));
        assertThrows(ClientClosedException.class, () -> built.join().awaitReady(Deadline.LONG));
    }

    @ParameterizedTest
    @EnumSource
    void aPausedConsumerGetsItsMessagesAfterwards(Mode mode) throws InterruptedException {
        try (GroupConsumer consumer = ready(mode)) {
            consumer.pause();
            SendReceipt sent = send(mode, topic, "paid");
            assertNull(next(consumer, BRIEFLY));

            consumer.resume();

            MessageExt message = next(consumer, Deadline.LONG);
            MessageQueue queue = message.queue().orElseThrow();
            assertEquals(0, message.reconsumeTimes());
            assertEquals(
                    mode.isLite() ? LightQueueName.ofChannel(topic, "chat") : topic, queue.topic());
            assertEquals(sent.queue().brokerName(), queue.brokerName());
            assertEquals(Map.of(queue, 1L), consumer.endOffsets(List.of(queue)));
            assertEquals(ConsumerState.READY, consumer.state());
        }
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"LITE", "SIMPLE_LITE"})
    void subscriptionsChangeWhileItRuns(Mode mode) throws InterruptedException {
        String other = topic + "-other";
        cluster.createTopic(other, 1);
        try (GroupConsumer consumer =
                builder(mode).subscribe(topic, FilterExpression.tags("paid")).build()) {
            consumer.awaitReady(Deadline.LONG);
            consumer.subscribe(topic, FilterExpression.sql("TAGS = 'refunded'"));
            assertThrows(
                    ClientConfigException.class,
                    () -> consumer.subscribe(topic, FilterExpression.sql("a >")));
            send(mode, topic, "paid");
            assertEquals(
                    send(mode, topic, "refunded").messageId(),
                    next(consumer, Deadline.LONG).msgId());

            consumer.unsubscribe(topic);
            String missed = send(mode, topic, "refunded").messageId();
            consumer.subscribe(other);
            assertEquals(
                    send(mode, other, "any").messageId(), next(consumer, Deadline.LONG).msgId());
            assertEquals(Map.of(other, FilterExpression.ALL), consumer.subscriptions());

            consumer.subscribe(topic);
            Deadline.await(
                    () -> next(consumer, Deadline.LONG).msgId().equals(missed),
                    () -> "it was skipped");
            consumer.awaitReady(Deadline.LONG);
        }
    }

    /** Without the policy, two retries take at most 3 s or at least 40 s. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"PULL", "SIMPLE", "SIMPLE_LITE"})
    void retriesFollowThePolicyOfTheGroup(Mode mode) throws InterruptedException {
        firstResult = ConsumeResult.RETRY_LATER;
        failures = 2;
        try (GroupConsumer consumer = ready(mode)) {
            admin(
                    "updateSubGroup",
                    "-g",
                    topic,
                    "-p",
                    "{\"type\":\"CUSTOMIZED\",\"customizedRetryPolicy\":{\"next\":[100,3500]}}");
            long began = System.currentTimeMillis();
            send(mode, topic, "paid");

            for (int earlier = 0; earlier <= 2; earlier++) {
                assertEquals(earlier, next(consumer, Deadline.LONG).reconsumeTimes());
            }
            long millis = System.currentTimeMillis() - began;
            assertTrue(millis >= 3_500 && millis < 40_000, millis + " ms");
        }
    }

    /** The broker's only delay level is an hour. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"PULL", "SIMPLE", "SIMPLE_LITE"})
    void aRetryComesAfterTheTimeThatTheListenerChose(Mode mode) throws InterruptedException {
        firstResult = ConsumeResult.retryAfter(Duration.ofMillis(150));
        try (GroupConsumer consumer = ready(mode)) {
            long began = System.currentTimeMillis();
            send(mode, topic, "paid");

            assertEquals(0, next(consumer, Deadline.LONG).reconsumeTimes());
            MessageExt again = next(consumer, Deadline.LONG);
            assertEquals(1, again.reconsumeTimes());
            assertTrue(System.currentTimeMillis() - began >= 150);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PUSH", "ORDERLY", "PULL"})
    void aMemberThatUnsubscribesLeavesAllQueuesAndRetriesToTheOther(Mode mode)
            throws InterruptedException {
        firstResult = ConsumeResult.retryAfter(BRIEFLY);
        try (GroupConsumer idle = ready(mode);
                GroupConsumer busy = ready(mode)) {
            idle.unsubscribe(topic);

            for (MessageQueue queue : busy.queuesOf(topic)) {
                producer.send(
                        Message.builder(topic).body("m").build(),
                        SendOptions.DEFAULT.withSelector((all, any) -> queue));
            }

            for (int i = 0; i < (mode == Mode.PULL ? 2 : 4); i++) {
                assertNotNull(next(busy, Deadline.LONG));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PUSH", "ORDERLY", "PULL"})
    void membersHearOfTheirQueues(Mode mode) throws InterruptedException {
        List<String> events = new CopyOnWriteArrayList<>();
        try (GroupConsumer first =
                builder(mode)
                        .onAssigned((it, queues) -> events.add("+" + queues.size()))
                        .onRevoked((it, queues) -> events.add("-" + queues.size()))
                        .build()) {
            first.awaitReady(Deadline.LONG);
            assertEquals(List.of("+2"), events);
            try (GroupConsumer second = builder(mode).build()) {
                Deadline.await(() -> events.size() == 2, () -> second.state() + " " + events);
            }
            Deadline.await(() -> events.size() == 3, events::toString);
        }

        assertEquals(List.of("+2", "-1", "+1", "-2"), events);
        assertThrows(
                ClientConfigException.class,
                builder(Mode.POP).onRevoked((it, queues) -> {})::build);
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "ORDERLY_POP"})
    void aLongWaitForARetryEndsWithTheSubscription(Mode mode) throws InterruptedException {
        firstResult = ConsumeResult.retryAfter(Duration.ofSeconds(Long.MAX_VALUE));
        try (GroupConsumer consumer = ready(mode)) {
            String id = send(mode, topic, "paid").messageId();
            assertEquals(id, next(consumer, Deadline.LONG).msgId());

            consumer.subscribe(topic, FilterExpression.tags("paid"));

            assertEquals(id, next(consumer, Deadline.LONG).msgId());
        }
    }

    @Test
    void aQueueIsRevokedAfterItsListenerHasEnded() throws InterruptedException {
        List<String> events = new CopyOnWriteArrayList<>();
        var revoked = new CountDownLatch(1);
        var built = new CompletableFuture<GroupConsumer>();
        MessageListener leaving =
                message -> {
                    built.join().unsubscribe(topic);
                    events.add(revoked.await(1, TimeUnit.SECONDS) ? "too late" : "consumed");
                    return ConsumeResult.SUCCESS;
                };
        var builder = (PushConsumer.Builder) builder(Mode.PUSH);
        try (GroupConsumer consumer =
                builder.listener(leaving).onRevoked((it, queues) -> revoked.countDown()).build()) {
            built.complete(consumer);
            send(Mode.PUSH, topic, "paid");

            assertTrue(revoked.await(90, TimeUnit.SECONDS));
            assertEquals(List.of("consumed"), events);
        }
    }

    @Test
    void queueListenersSeekPauseAndCommit() throws InterruptedException {
        cluster.createTopic(topic, 2);
        List<MessageQueue> queues = producer.publishQueues(topic);
        for (MessageQueue queue : queues) {
            Message message = Message.builder(topic).body("m").build();
            producer.send(
                    List.of(message, message),
                    SendOptions.DEFAULT.withSelector((all, any) -> queue));
        }
        PullConsumer.Builder builder =
                PullConsumer.builder()
                        .connections(cluster.admin().connections())
                        .group(topic)
                        .onAssigned(
                                (it, assigned) -> {
                                    assigned.forEach(queue -> it.seek(queue, 1));
                                    it.pause(queues.subList(0, 1));
                                })
                        .onRevoked((it, revoked) -> it.commit());

        try (PullConsumer consumer = builder.build()) {
            consumer.subscribe(topic);
            MessageExt message = next(consumer, Deadline.LONG);
            assertEquals(Optional.of(queues.get(1)), message.queue());
            assertEquals(1, message.queueOffset());
            assertNull(next(consumer, BRIEFLY));
            consumer.resume(queues);
            assertEquals(Optional.of(queues.get(0)), next(consumer, Deadline.LONG).queue());
        }

        try (PullConsumer later = builder.build()) {
            queues.forEach(queue -> assertEquals(Optional.of(2L), later.committed(queue)));
        }
    }

    private ConsumerBuilder<?, ?> builder(Mode mode) {
        cluster.createTopic(topic, 2);
        if (mode.isLite()) {
            admin("updateTopic", "-t", topic, "-r", "2", "-w", "2", "-a", "+message.type=LITE");
            admin(
                    "updateSubGroup",
                    "-g",
                    topic,
                    "--attributes",
                    "+lite.bind.topic=" + topic + ",+lite.sub.wildcard=true");
        }
        return mode.builder(this::hear, folder)
                .nameServers(cluster.nameServers())
                .credentials(ConsoleCluster.ROOT)
                .group(topic)
                .subscribe(topic)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .onError(errors::add);
    }

    private GroupConsumer ready(Mode mode) throws InterruptedException {
        GroupConsumer consumer = builder(mode).build();
        consumer.awaitReady(Deadline.LONG);
        return consumer;
    }

    private ConsumeResult hear(MessageExt message) {
        heard.add(message);
        return message.reconsumeTimes() < failures ? firstResult : ConsumeResult.SUCCESS;
    }

    /** Null if none comes in time. */
    private MessageExt next(GroupConsumer consumer, Duration timeout) throws InterruptedException {
        if (consumer instanceof PushConsumer || !heard.isEmpty()) {
            return heard.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
        }
        if (consumer instanceof SimpleConsumer simple) {
            for (LeasedMessage leased : simple.receive(1, timeout)) {
                simple.ack(leased);
                heard.add(leased.message());
            }
        } else {
            heard.addAll(((PullConsumer) consumer).poll(timeout));
        }
        return heard.poll();
    }

    private static SendReceipt send(Mode mode, String topic, String tag) {
        Message.Builder message = Message.builder(topic).tags(tag).body("m");
        return producer.send((mode.isLite() ? message.liteTopic("chat") : message).build());
    }

    private static void awaitState(ConsumerState state, List<GroupConsumer> consumers) {
        consumers.forEach(
                it ->
                        Deadline.await(
                                () -> it.state() == state, () -> it.group() + " " + it.problem()));
    }

    private static void admin(String... words) {
        var root =
                Map.of(
                        Credentials.ACCESS_KEY_VARIABLE,
                        ConsoleCluster.ROOT.accessKey(),
                        Credentials.SECRET_KEY_VARIABLE,
                        ConsoleCluster.ROOT.secretKey());
        Stream<String> where =
                Stream.of(
                        "-n",
                        cluster.nameServers(),
                        "-b",
                        cluster.admin().cluster().masters().get(0).address());
        CommandLineRun run =
                CommandLineRun.in(
                        root, Stream.concat(Stream.of(words), where).toArray(String[]::new));
        assertEquals(0, run.exitCode(), run::toString);
    }
}
