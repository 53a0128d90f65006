package io.apogeemq.testkit;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Retries that wait longer than any delay level. */
@WithEmbeddedBroker(settings = "timerMaxDelaySec=3d")
@Live
class RetryAfterTest {
    @ParameterizedTest
    @CsvSource({"5, 5", "100, 72"})
    void theBrokerWaitsAsLongAsAskedUpToItsLimit(int askedHours, int hours, EmbeddedBroker broker) {
        String topic = "orders" + hours;
        broker.createTopic(topic, 1);
        List<MessageExt> heard = new CopyOnWriteArrayList<>();
        MessageListener listener =
                message -> {
                    heard.add(message);
                    return ConsumeResult.retryAfter(Duration.ofHours(askedHours));
                };
        try (Producer producer =
                        Producer.builder()
                                .nameServers(broker.nameServerAddress())
                                .group("shop")
                                .sendTimeout(Duration.ofMinutes(1))
                                .build();
                PushConsumer consumer =
                        PushConsumer.builder()
                                .nameServers(broker.nameServerAddress())
                                .group(topic)
                                .subscribe(topic)
                                .listener(listener)
                                .build()) {
            producer.send(Message.builder(topic).body("m").build());
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> consumer.progress().containsValue(1L));

            broker.advanceClock(Duration.ofHours(hours));

            await().atMost(Duration.ofMinutes(1)).until(() -> heard.size() == 2);
        }
        long due = Long.parseLong(heard.get(1).property(PropertyKeys.TIMER_OUT_MS).orElseThrow());
        assertEquals(hours, Duration.ofMillis(due - heard.get(0).storeTimestamp()).toHours());
    }
}
