package io.apogeemq.e2e.interop;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.OurServers;
import io.apogeemq.e2e.Received;
import io.apogeemq.e2e.Servers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Messages that wait at our broker, with our client library. */
@GateOnly
class WaitingMessageIT extends WaitingMessageScenarios {
    private static OurServers servers;

    @BeforeAll
    static void startServers() {
        servers =
                OurServers.start(
                        Install.shared(),
                        Install.folderFor(WaitingMessageIT.class),
                        BROKER_SETTINGS);
    }

    @AfterAll
    static void stopServers() {
        servers.close();
        assertEquals(List.of(), servers.broker().logged("ERROR"));
    }

    @Override
    Servers servers() {
        return servers;
    }

    @Test
    void everyKindOfReceivedMessageCanBeSentOn() {
        try (OurClients first = new OurClients(servers.nameServers());
                OurClients second = new OurClients(servers.nameServers())) {
            List<MessageExt> received = receiveEveryKind(first);
            String target = second.newTopic(1);
            Producer producer = second.producer();
            List<Message> messages = new ArrayList<>();
            for (MessageExt message : received) {
                messages.add(message.toMessage(target));
                messages.add(
                        Message.of(target, message.body()).withProperties(message.properties()));
            }

            messages.forEach(producer::send);
            producer.send(messages);

            Received arrived = new Received();
            second.pushConsumer(
                    second.name("group"),
                    builder ->
                            builder.subscribe(target)
                                    .listener(
                                            message ->
                                                    message.keys().contains("retried")
                                                                    && message.reconsumeTimes() == 0
                                                            ? ConsumeResult.RETRY_LATER
                                                            : arrived.take(message)));
            Deadline.await(
                    () -> arrived.messages().size() == 2 * messages.size(),
                    () -> "only " + arrived.timesByKey());
            for (MessageExt original : received) {
                List<MessageExt> copies =
                        arrived.messages().stream()
                                .filter(copy -> copy.msgId().equals(original.msgId()))
                                .toList();
                assertEquals(4, copies.size());
                for (MessageExt copy : copies) {
                    assertEquals(target, copy.topic());
                    assertArrayEquals(original.body(), copy.body());
                    for (String name : List.of("KEYS", "own", "CLUSTER", "REPLY_TO_CLIENT")) {
                        assertEquals(original.property(name), copy.property(name));
                    }
                }
            }
        }
    }

    private static List<MessageExt> receiveEveryKind(OurClients clients) {
        String topic = clients.newTopic(1);
        String group = clients.name("group");
        Function<String, Message.Builder> kind =
                key -> Message.builder(topic).keys(key).property("own", key).body(key);
        Producer producer = clients.producer();
        List.of("plain", "retried", "dead").forEach(key -> producer.send(kind.apply(key).build()));
        producer.send(kind.apply("delayed").delayLevel(1).build());
        producer.send(kind.apply("timer").deliverAfter(Duration.ofMillis(100)).build());
        producer.send(kind.apply("compressed").body("x".repeat(10_000)).build());
        producer.requestAsync(kind.apply("request").build(), Duration.ofMinutes(1));
        clients.transactionProducer(clients.name("payments"), half -> TransactionState.UNKNOWN)
                .send(kind.apply("committed").build(), id -> TransactionState.COMMIT);
        Received received = new Received();
        MessageListener listener =
                message ->
                        switch (message.reconsumeTimes() == 0 ? message.keys().get(0) : "") {
                            case "retried" -> ConsumeResult.RETRY_LATER;
                            case "dead" -> ConsumeResult.DEAD_LETTER;
                            default -> received.take(message);
                        };
        clients.pushConsumer(group, builder -> builder.subscribe(topic).listener(listener));
        received.awaitAll(
                Set.of(
                        "plain",
                        "retried",
                        "delayed",
                        "timer",
                        "compressed",
                        "request",
                        "committed"));
        clients.consumer(clients.name("reader"), "%DLQ%" + group, received);
        received.awaitAll(Set.of("dead"));
        return received.messages();
    }
}
