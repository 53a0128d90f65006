package io.apogeemq.client.producer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.fake.FakeBroker;
import io.apogeemq.client.fake.FakeNameServer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeping an order costs no message, and holds up none that has no use for it. */
@Live
class SendBurstTest {
    private static final SendOptions SELECTED =
            SendOptions.DEFAULT.withSelector(QueueSelector.byKey("a"));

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

    private static Message.Builder message(String body) {
        return Message.builder("chats").body(body);
    }

    @Test
    void aLineThatMovesOutlastsTheTimeoutAndTheClose() {
        broker.always(broker.storeLater(loops, Duration.ofMillis(20)));
        List<String> bodies = IntStream.range(0, 200).mapToObj(i -> "m" + i).toList();
        List<CompletableFuture<SendReceipt>> sends = new ArrayList<>();
        try (Producer producer = builder.sendTimeout(Duration.ofSeconds(2)).build()) {
            for (int i = 0; i < bodies.size(); i++) {
                Message.Builder next = message(bodies.get(i));
                switch (i % 6) {
                    case 0 -> sends.add(producer.sendAsync(next.liteTopic("a").build(), SELECTED));
                    case 1 -> sends.add(producer.sendAsync(next.priority(1).build(), SELECTED));
                    case 2 -> sends.add(producer.sendAsync(List.of(next.build()), SELECTED));
                    case 3 -> producer.sendOneway(next.build(), SELECTED);
                    default -> sends.add(producer.sendAsync(next.build(), SELECTED));
                }
            }
        }

        sends.forEach(CompletableFuture::join);
        assertEquals(
                bodies, broker.sentBodies().stream().map(it -> new String(it, UTF_8)).toList());
    }

    @Test
    void aLineThatStandsStillTimesOut() {
        broker.next(broker.storeLater(loops, Duration.ofMillis(20)));
        broker.always(FakeBroker.silence());
        Message token = message("m").liteTopic("a").build();
        try (Producer producer = builder.retries(0).build()) {
            producer.sendAsync(token);
            var unanswered = producer.sendAsync(token);
            var behind =
                    producer.sendAsync(
                            token, SendOptions.DEFAULT.withTimeout(Duration.ofMillis(200)));

            await().until(() -> behind.isCompletedExceptionally() && broker.sends().size() == 2);

            assertFalse(unanswered.isDone());
            broker.hangUpOnAll();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"delayed", "request", "awaited", "awaited batch"})
    void theseDoNotWaitForEachOther(String kind) {
        broker.always(FakeBroker.silence());
        Message grouped = message("m").messageGroup("a").build();
        try (Producer producer = builder.retries(0).build()) {
            Runnable send =
                    switch (kind) {
                        case "delayed" ->
                                () ->
                                        producer.sendAsync(
                                                message("m").delayLevel(1).build(), SELECTED);
                        case "request" ->
                                () -> producer.requestAsync(grouped, Duration.ofSeconds(30));
                        case "awaited" -> () -> producer.send(message("m").liteTopic("a").build());
                        default -> () -> producer.send(List.of(grouped));
                    };
            for (int i = 0; i < 3; i++) {
                CompletableFuture.runAsync(send, task -> new Thread(task).start());
            }
            try {
                await().until(() -> broker.sends().size() == 3);
            } finally {
                broker.always(FakeBroker.hangUp());
                broker.hangUpOnAll();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onewayMessagesHaveArrivedAfterAFlushOrClose(boolean flushes) {
        for (int sent = 1; sent <= 10; sent++) {
            try (Producer producer = builder.build()) {
                producer.sendOneway(message("m").build());
                if (flushes) {
                    producer.flush();
                    assertEquals(sent, broker.sends().size());
                }
            }
            assertEquals(sent, broker.sends().size());
        }
    }

    @Test
    void aKeyKeepsItsQueueWhileThatHasNoMasterAndARandomChoiceAvoidsIt() {
        try (var other = new FakeBroker("broker-b", loops);
                Producer producer = builder.retries(0).build()) {
            var onlySlave =
                    BrokerData.of("C", "broker-a", new TreeMap<>(Map.of(1L, broker.address())));
            var queues =
                    List.of(
                            new QueueData("broker-a", 99, 99, 6, 0),
                            new QueueData("broker-b", 1, 1, 6, 0));
            nameServer.setRoute(
                    "chats", TopicRouteData.of(queues, List.of(onlySlave, other.data())));
            Message message = message("m").build();
            var byKey = SendOptions.DEFAULT.withSelector(QueueSelector.byKey("a"));

            await().until(producer.sendAsync(message, byKey)::isCompletedExceptionally);
            producer.send(message, SendOptions.DEFAULT.withSelector(QueueSelector.random()));

            assertEquals(1, other.sends().size());
        }
    }

    @Test
    void aMessageGroupFindsItsNextMasterSoon() {
        try (var other = new FakeBroker("broker-b", loops);
                Producer producer = builder.retries(0).build()) {
            var onlySlave =
                    BrokerData.of("C", "broker-a", new TreeMap<>(Map.of(1L, broker.address())));
            var queues =
                    List.of(
                            new QueueData("broker-a", 99, 99, 6, 0),
                            new QueueData("broker-b", 1, 1, 6, 0));
            nameServer.setRoute(
                    "chats", TopicRouteData.of(queues, List.of(onlySlave, other.data())));
            Message grouped = message("m").messageGroup("a").build();
            await().until(producer.sendAsync(grouped)::isCompletedExceptionally);
            // A new client refreshes its routes once, and then only every 30 seconds.
            var refreshed = new CompletableFuture<Void>();
            producer.connections()
                    .timer()
                    .after(Duration.ofSeconds(1), () -> refreshed.complete(null));
            refreshed.join();
            producer.connections().routes().refresh("chats").join();

            nameServer.setRoute(
                    "chats", TopicRouteData.of(queues, List.of(broker.data(), other.data())));

            await().ignoreExceptions().untilAsserted(() -> producer.send(grouped));
            assertTrue(other.sends().isEmpty());
        }
    }
}
