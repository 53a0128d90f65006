package io.apogeemq.testkit;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

@WithEmbeddedBroker(
        topics = {"levels", "timers", "payments", "ordered"},
        settings = {
            "timerMaxDelaySec=31536000",
            "transactionCheckInterval=3600000",
            "transactionCheckMax=10000" // every step asks, however slow the answer is
        })
@Live
class AdvanceClockTest {
    private final EmbeddedBroker broker;

    AdvanceClockTest(EmbeddedBroker broker) {
        this.broker = broker;
    }

    @Test
    void deliversWhatIsDueAndNothingElse() {
        try (Producer producer = sending("shop").build()) {
            producer.send(Message.builder("levels").body("in 1 hour").delayLevel(17).build());
            producer.send(Message.builder("levels").body("in 2 hours").delayLevel(18).build());
            for (int days : new int[] {1, 30}) { // the second is beyond the timer wheel
                Duration delay = Duration.ofDays(days);
                producer.send(Message.builder("timers").body("x").deliverAfter(delay).build());
            }
        }

        broker.advanceClock(Duration.ofHours(1));
        awaitCounts(1, 0);
        broker.advanceClock(Duration.ofDays(29));
        awaitCounts(2, 1);
        broker.advanceClock(Duration.ofDays(1));
        awaitCounts(2, 2);
    }

    @Test
    void asksTheProducerAboutAnOpenTransaction() {
        try (TransactionProducer producer =
                TransactionProducer.builder()
                        .sending(sending("payments"))
                        .checker(half -> TransactionState.COMMIT)
                        .build()) {
            producer.send(
                    Message.builder("payments").body("paid").build(),
                    id -> TransactionState.UNKNOWN);
            assertEquals(0, broker.messageCount("payments"));

            broker.advanceClockUntil(
                    Duration.ofSeconds(1), () -> broker.messageCount("payments") > 0);
        }
    }

    @Test
    void keepsConnectionsMembersAndRoutes() {
        AtomicInteger consumed = new AtomicInteger();
        try (ClientConnections connections = ClientConnections.builder().build();
                AdminClient admin = AdminClient.over(connections, Duration.ofSeconds(30));
                Producer producer = sending("shop").build();
                PushConsumer consumer =
                        PushConsumer.builder()
                                .connections(connections)
                                .group("ledger")
                                .subscribe("ordered")
                                .orderly(
                                        message -> {
                                            consumed.incrementAndGet();
                                            return ConsumeResult.SUCCESS;
                                        })
                                .build()) {
            await().atMost(30, SECONDS).until(() -> !consumer.progress().isEmpty());
            var connection = connections.openConnection(broker.brokerAddress()).orElseThrow();

            broker.advanceClock(Duration.ofDays(400));
            producer.send(Message.builder("ordered").body("x").build());

            await().atMost(30, SECONDS).until(() -> consumed.get() == 1);
            assertSame(
                    connection, connections.openConnection(broker.brokerAddress()).orElseThrow());
            assertFalse(admin.groups().members(broker.brokerAddress(), "ledger").isEmpty());
        }
    }

    @Test
    void refusesToGoBackOrTooFar() {
        assertThrows(
                IllegalArgumentException.class, () -> broker.advanceClock(Duration.ofSeconds(-1)));
        assertThrows(
                IllegalArgumentException.class, () -> broker.advanceClock(Duration.ofDays(4000)));
    }

    private Producer.Builder sending(String group) {
        return Producer.builder()
                .nameServers(broker.nameServerAddress())
                .group(group)
                .sendTimeout(Duration.ofSeconds(30));
    }

    private void awaitCounts(long levels, long timers) {
        await().atMost(30, SECONDS)
                .during(Duration.ofMillis(100))
                .untilAsserted(
                        () -> {
                            assertEquals(levels, broker.messageCount("levels"));
                            assertEquals(timers, broker.messageCount("timers"));
                        });
    }
}
