package com.example;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.testkit.EmbeddedBroker;
import io.apogeemq.testkit.WithEmbeddedBroker;
import java.time.Duration;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@WithEmbeddedBroker(topics = "orders", groups = "billing", shared = true)
class BillingTest {
    @Autowired RocketMQTemplate template;
    @Autowired Billing billing;

    @Test
    void billsAnOrderAfterTwoHours(EmbeddedBroker broker) {
        template.syncSendDelayTimeSeconds("orders", "4711", 2 * 60 * 60);
        assertEquals(0, billing.deliveriesOf("4711"));

        broker.advanceClock(Duration.ofHours(2));

        await().until(() -> billing.deliveriesOf("4711") == 1);
    }

    @Test
    void givesUpAfterSixteenRetries(EmbeddedBroker broker) {
        template.syncSend("orders", "unpayable");

        broker.advanceClockUntil(
                Duration.ofHours(2), () -> broker.messageCount("%DLQ%billing") == 1);

        assertEquals(1 + 16, billing.deliveriesOf("unpayable"));
    }
}
