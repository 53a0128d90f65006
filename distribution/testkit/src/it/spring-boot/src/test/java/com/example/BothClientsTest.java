package com.example;

import static org.awaitility.Awaitility.await;

import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.message.Message;
import io.apogeemq.testkit.WithEmbeddedBroker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;

/** Has the same application context and broker as {@link BillingTest}. */
@SpringBootTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@WithEmbeddedBroker(topics = "orders", groups = "billing", shared = true)
class BothClientsTest {
    @Autowired Billing billing;

    @Test
    void apachesListenerGetsWhatOurProducerSends(@Value("${rocketmq.name-server}") String address) {
        try (Producer producer = Producer.builder().nameServers(address).group("ours").build()) {
            producer.send(Message.builder("orders").body("4712").build());
        }

        await().until(() -> billing.deliveriesOf("4712") == 1);
    }
}
