package com.example;

import static org.awaitility.Awaitility.await;

import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.message.Message;
import io.apogeemq.testkit.WithEmbeddedBroker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Has the same application context and broker as {@link BillingTest}. */
@SpringBootTest
@ExtendWith(OutputCaptureExtension.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@WithEmbeddedBroker(topics = "orders", groups = "billing", shared = true)
class BothClientsTest {
    @Test
    void billsTheFirstOrder(@Autowired ApplicationRunner firstOrder, CapturedOutput output)
            throws Exception {
        firstOrder.run(null);

        await().until(() -> BillingTest.deliveries(output, "order 1") > 0);
    }

    @Test
    void apachesListenerGetsWhatOurProducerSends(
            @Value("${rocketmq.name-server}") String address, CapturedOutput output) {
        try (Producer producer = Producer.builder().nameServers(address).group("ours").build()) {
            producer.send(Message.builder("orders").body("4712").build());
        }

        await().until(() -> BillingTest.deliveries(output, "4712") == 1);
    }
}
