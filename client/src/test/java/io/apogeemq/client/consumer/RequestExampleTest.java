package io.apogeemq.client.consumer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.examples.RequestExample;
import io.apogeemq.client.fake.FakeBroker;
import io.apogeemq.client.fake.FakeNameServer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** The price service of the guide replies to what it is asked. */
@Live
class RequestExampleTest {
    @Test
    void theServiceRepliesWithThePrice() {
        try (EventLoops loops = new EventLoops("fake-io", 1, EventLoops.Transport.AUTO);
                FakeNameServer nameServer = new FakeNameServer(loops);
                FakeBroker replies = new FakeBroker("broker-a", loops);
                ScriptedBroker questions = new ScriptedBroker();
                Producer producer =
                        Producer.builder().nameServers(nameServer.address()).group("g").build()) {
            nameServer.addTopic("C_REPLY_TOPIC", 1, replies);
            questions.addTopic("prices", 1);
            try (PushConsumer service =
                    RequestExample.startPriceService(
                            questions.address(), producer, article -> article + " costs 7")) {
                await().until(() -> !service.progress().isEmpty());
                questions.store(
                        ScriptedBroker.queue("prices", 0),
                        TestMessages.at("prices", 0, 0)
                                .withProperties(
                                        MessageProperties.parse(
                                                "CLUSTER\1C\2REPLY_TO_CLIENT\1c\2"
                                                        + "CORRELATION_ID\1id\2")));

                await().until(() -> !replies.sends().isEmpty());
            }
            FakeBroker.Received reply = replies.sends().get(0);
            assertEquals(RequestCode.SEND_REPLY_MESSAGE_V2, reply.code());
            assertEquals("body-0 costs 7", new String(reply.body(), StandardCharsets.UTF_8));
        }
    }
}
