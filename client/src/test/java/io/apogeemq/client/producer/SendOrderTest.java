package io.apogeemq.client.producer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.fake.FakeBroker;
import io.apogeemq.client.fake.FakeNameServer;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What one thread sends to one place arrives in order, whatever the kind of message and of call. */
@Live
class SendOrderTest {
    private static final List<String> BODIES =
            IntStream.range(0, 100).mapToObj(i -> "m" + i).toList();

    private final EventLoops loops = new EventLoops("fake-io", 1, EventLoops.Transport.AUTO);
    private final FakeNameServer nameServer = new FakeNameServer(loops);
    private final FakeBroker broker = new FakeBroker("broker-a", loops);
    private final Producer.Builder builder =
            Producer.builder()
                    .nameServers(nameServer.address())
                    .group("g")
                    .sendTimeout(Duration.ofSeconds(30));

    @BeforeEach
    void start() {
        nameServer.addTopic("chats", 4, broker);
    }

    @AfterEach
    void stop() {
        broker.close();
        nameServer.close();
        loops.close();
    }

    private static Message message(String kind, String name, String body) {
        Message.Builder message = Message.builder("chats").body(body);
        switch (kind) {
            case "lite" -> message.liteTopic(name);
            case "group" -> message.messageGroup(name);
            case "light" -> message.property(PropertyKeys.INNER_MULTI_DISPATCH, "%LMQ%" + name);
            case "priority" -> message.priority(1);
            case "delay" -> message.delayLevel(1);
            default -> message.keys(name);
        }
        return message.build();
    }

    private void assertArrivedInOneQueue(int refused) {
        await().until(() -> broker.sentBodies().size() == BODIES.size() + refused);
        assertEquals(
                BODIES,
                broker.sentBodies().stream()
                        .skip(refused)
                        .map(it -> new String(it, UTF_8))
                        .toList());
        assertEquals(1, broker.sends().stream().map(it -> it.queueId()).distinct().count());
    }

    @ParameterizedTest
    @ValueSource(strings = {"lite", "group", "light"})
    void aMessageThatNamesItsPlaceNeedsNoSelector(String kind) {
        broker.next(FakeBroker.refuse(ResponseCode.SYSTEM_BUSY, "busy"));
        try (Producer producer = builder.build()) {
            BODIES.forEach(body -> producer.sendAsync(message(kind, "a", body)));
            assertArrivedInOneQueue(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lite", "group", "light"})
    void soDoesAOnewayMessage(String kind) {
        try (Producer producer = builder.build()) {
            BODIES.forEach(body -> producer.sendOneway(message(kind, "a", body)));
            assertArrivedInOneQueue(0);
        }
    }

    @Test
    void aSelectedQueueKeepsTheOrderOfAllKindsAndCalls() {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        var random = new Random(seed);
        List<String> kinds = List.of("plain", "lite", "group", "priority");
        var options = SendOptions.DEFAULT.withSelector(QueueSelector.byKey("a"));
        broker.next(FakeBroker.refuse(ResponseCode.SYSTEM_BUSY, "busy"));
        try (Producer producer = builder.build()) {
            for (String body : BODIES) {
                Message message = message(kinds.get(random.nextInt(kinds.size())), body, body);
                switch (body.equals("m0") ? 2 : random.nextInt(6)) {
                    case 0 -> producer.sendOneway(message, options);
                    case 1 -> producer.sendAsync(List.of(message("plain", body, body)), options);
                    default -> producer.sendAsync(message, options);
                }
            }
            assertArrivedInOneQueue(1);
        }
    }

    @Test
    void liteTopicsOfOneQueueDoNotAllWaitForEachOther() {
        nameServer.addTopic("chats", 1, broker);
        broker.next(FakeBroker.silence());
        try (Producer producer = builder.build()) {
            var unanswered = producer.sendAsync(message("lite", "a", "m"));
            await().until(() -> broker.sends().size() == 1);

            producer.send(message("lite", "b", "m"));

            assertFalse(unanswered.isDone());
            broker.hangUpOnAll();
        }
    }

    @Test
    void allLightQueuesOfATopicAreOnOneBroker() {
        try (var other = new FakeBroker("broker-b", loops);
                Producer producer = builder.build()) {
            nameServer.addTopic("chats", 4, broker, other);

            BODIES.forEach(name -> producer.send(message("light", name, "m")));

            assertEquals(List.of(), other.sends());
        }
    }

    @Test
    void aTimeoutMayBeEndless() {
        var endless = SendOptions.DEFAULT.withTimeout(Duration.ofMillis(Long.MAX_VALUE));
        try (Producer producer = builder.build()) {
            assertEquals(0, producer.send(message("plain", "a", "m"), endless).queueOffset());
        }
    }

    @Test
    void aFlushEndsTheLingerAndAwaitsEveryOutcome() {
        broker.always(broker.storeLater(loops, Duration.ofMillis(20)));
        try (Producer producer = builder.linger(Duration.ofSeconds(30)).build()) {
            for (int round = 0; round < 2; round++) { // without and with the route
                List<CompletableFuture<SendReceipt>> sends = new ArrayList<>();
                for (String kind : List.of("plain", "lite", "lite", "group", "delay")) {
                    sends.add(producer.sendAsync(message(kind, "a", "m")));
                }
                var failing = producer.sendAsync(message("plain", "a", "m").withTopic("unknown"));

                producer.flush();

                assertTrue(sends.stream().allMatch(it -> it.getNow(null) != null));
                assertTrue(failing.isCompletedExceptionally());
            }
        }
    }
}
