package io.apogeemq.testkit.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.testkit.EmbeddedBroker;
import io.apogeemq.testkit.WithEmbeddedBroker;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

@WithEmbeddedBroker(
        topics = {"reminders", "invoices"},
        groups = "billing")
@Live
class ReminderTest {
    @Test
    void remindsAfterTwoHours(EmbeddedBroker broker) throws Exception {
        String address = broker.nameServerAddress();
        try (var producer = Producer.builder().nameServers(address).group("shop").build();
                var consumer = PullConsumer.builder().nameServers(address).group("mail").build()) {
            consumer.assign(consumer.queuesOf("reminders"));
            Duration delay = Duration.ofHours(2);
            producer.send(Message.builder("reminders").body("pay").deliverAfter(delay).build());
            assertEquals(0, broker.messageCount("reminders"));

            broker.advanceClock(delay);

            assertEquals(1, consumer.poll(Duration.ofSeconds(30)).size());
        }
    }

    @Test
    void givesUpAfterSixteenRetries(EmbeddedBroker broker) {
        AtomicInteger deliveries = new AtomicInteger();
        PushConsumer failing =
                PushConsumer.builder()
                        .nameServers(broker.nameServerAddress())
                        .group("billing")
                        .subscribe("invoices")
                        .listener(
                                message -> {
                                    deliveries.incrementAndGet();
                                    return ConsumeResult.RETRY_LATER;
                                })
                        .build();
        try (failing;
                Producer producer = Producer.builder().group("shop").build()) {
            producer.send(Message.builder("invoices").body("4711").build());

            broker.advanceClockUntil(
                    Duration.ofHours(2), () -> broker.messageCount("%DLQ%billing") == 1);

            assertEquals(1 + 16, deliveries.get());
        }
    }
}
