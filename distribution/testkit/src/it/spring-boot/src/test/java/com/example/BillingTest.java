package com.example;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.testkit.EmbeddedBroker;
import io.apogeemq.testkit.WithEmbeddedBroker;
import java.time.Duration;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@SpringBootTest
@ExtendWith(OutputCaptureExtension.class)
@WithEmbeddedBroker(topics = "orders", groups = "billing", shared = true)
class BillingTest {
    @Autowired RocketMQTemplate template;

    @Test
    void billsAnOrderAfterTwoHours(EmbeddedBroker broker, CapturedOutput output) {
        template.syncSendDelayTimeSeconds("orders", "4711", 2 * 60 * 60);
        assertEquals(0, deliveries(output, "4711"));

        broker.advanceClock(Duration.ofHours(2));

        await().until(() -> deliveries(output, "4711") == 1);
    }

    @Test
    void givesUpAfterSixteenRetries(EmbeddedBroker broker, CapturedOutput output) {
        template.syncSend("orders", "unpayable");

        broker.advanceClockUntil(
                Duration.ofHours(2), () -> broker.messageCount("%DLQ%billing") == 1);

        assertEquals(1 + 16, deliveries(output, "unpayable"));
    }

    static long deliveries(CapturedOutput output, String order) {
        return output.getOut().lines().filter(("billing " + order)::equals).count();
    }
}
