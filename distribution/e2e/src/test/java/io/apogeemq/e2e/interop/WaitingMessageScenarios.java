package io.apogeemq.e2e.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionReceipt;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Received;
import io.apogeemq.e2e.Servers;
import io.apogeemq.remoting.code.ResponseCode;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Messages that wait at the broker, with our client library: delayed, timed, transactional and failed
 * ones. The same on whosever servers.
 */
abstract class WaitingMessageScenarios {
    /** Short waits; open transactions are checked every second, until somebody answers. */
    static final Map<String, String> BROKER_SETTINGS =
            Map.of(
                    "messageDelayLevel", "1s 2s 1s 1s 1s 1s",
                    "transactionTimeOut", "1000",
                    "transactionCheckInterval", "1000",
                    "transactionCheckMax", "1000",
                    "recallMessageEnable", "true");

    private static final int QUEUES = 2;

    private final Received received = new Received();
    private OurClients clients;

    abstract Servers servers();

    @BeforeEach
    void prepareClients() {
        clients = new OurClients(servers().nameServers());
    }

    @AfterEach
    void closeClients() {
        clients.close();
    }

    @Test
    void deliversWhenTheDelayIsOver() {
        String topic = clients.newTopic(QUEUES);
        Producer producer = clients.producer();
        clients.consumer(clients.name("group"), topic, received);

        producer.send(message(topic, "level").delayLevel(2).build());
        producer.send(message(topic, "now").build());

        received.awaitExactly(Set.of("level", "now"));
        expectToHaveWaited(Set.of("level"));
    }

    @Test
    void deliversAtTheTime() {
        String topic = clients.newTopic(QUEUES);
        Producer producer = clients.producer();
        clients.consumer(clients.name("group"), topic, received);
        Duration delay = Duration.ofSeconds(3);

        producer.send(message(topic, "at").deliverAt(Instant.now().plus(delay)).build());
        producer.send(message(topic, "after").deliverAfter(delay).build());
        producer.send(message(topic, "late").deliverAt(Instant.now().minus(delay)).build());

        received.awaitExactly(Set.of("at", "after", "late"));
        expectToHaveWaited(Set.of("at", "after"));
    }

    private void expectToHaveWaited(Set<String> delayed) {
        for (MessageExt message : received.messages()) {
            long waited = message.storeTimestamp() - message.bornTimestamp();
            boolean isInTime = waited >= 1000 || !delayed.contains(message.keys().get(0));
            assertTrue(isInTime, message + " waited only " + waited + " ms");
        }
    }

    @Test
    void recallsATimedMessage() {
        String topic = clients.newTopic(QUEUES);
        Producer producer = clients.producer();
        clients.consumer(clients.name("group"), topic, received);
        Duration delay = Duration.ofSeconds(5);

        SendReceipt wrong = producer.send(message(topic, "wrong").deliverAfter(delay).build());
        producer.recall(topic, wrong.recallHandle().orElseThrow());
        SendReceipt right = producer.send(message(topic, "right").deliverAfter(delay).build());

        received.awaitExactly(Set.of("right"));
        BrokerRefusedException tooLate =
                assertThrows(
                        BrokerRefusedException.class,
                        () -> producer.recall(topic, right.recallHandle().orElseThrow()));
        assertEquals(ResponseCode.ILLEGAL_OPERATION, tooLate.code());
    }

    @Test
    void deliversWhatIsCommittedAndNothingElse() {
        String topic = clients.newTopic(QUEUES);
        Set<String> asked = ConcurrentHashMap.newKeySet();
        TransactionProducer producer =
                clients.transactionProducer(
                        clients.name("payments"),
                        half -> {
                            asked.add(half.keys().get(0));
                            return half.keys().contains("later")
                                    ? TransactionState.COMMIT
                                    : TransactionState.ROLLBACK;
                        });
        clients.consumer(clients.name("group"), topic, received);

        TransactionReceipt paid =
                producer.send(message(topic, "paid").build(), id -> TransactionState.COMMIT);
        TransactionReceipt failed =
                producer.send(message(topic, "failed").build(), id -> TransactionState.ROLLBACK);
        TransactionReceipt later =
                producer.send(message(topic, "later").build(), id -> TransactionState.UNKNOWN);
        assertThrows(
                IllegalStateException.class,
                () ->
                        producer.send(
                                message(topic, "thrown").build(),
                                id -> {
                                    throw new IllegalStateException("as scripted");
                                }));

        received.awaitExactly(Set.of("paid", "later"));
        Deadline.await(() -> asked.size() == 2, () -> "asked about " + asked);
        assertEquals(Set.of("later", "thrown"), asked);
        assertEquals(TransactionState.COMMIT, paid.state());
        assertEquals(TransactionState.ROLLBACK, failed.state());
        assertEquals(TransactionState.UNKNOWN, later.state());
        assertEquals(
                Set.of(paid.messageId(), later.messageId()),
                new HashSet<>(received.messages().stream().map(MessageExt::msgId).toList()));
    }

    @Test
    void asksAnotherMemberWhenTheProducerIsGone() {
        String topic = clients.newTopic(QUEUES);
        String group = clients.name("payments");
        TransactionProducer first =
                clients.transactionProducer(group, half -> TransactionState.UNKNOWN);
        first.send(message(topic, "orphan").build(), id -> TransactionState.UNKNOWN);
        first.close();
        clients.consumer(clients.name("group"), topic, received);

        clients.transactionProducer(group, half -> TransactionState.COMMIT); // sends nothing

        received.awaitExactly(Set.of("orphan"));
    }

    @Test
    void endsATransactionAfterTheBrokerWasRestarted() {
        String topic = clients.newTopic(QUEUES);
        TransactionProducer producer =
                clients.transactionProducer(
                        clients.name("payments"), half -> TransactionState.COMMIT);
        clients.consumer(clients.name("group"), topic, received);

        producer.send(
                message(topic, "paid").build(),
                id -> {
                    servers().restartBroker();
                    return TransactionState.COMMIT;
                });

        received.awaitAll(Set.of("paid"));
    }

    @Test
    void deliversAFailedMessageAgainUntilItIsADeadLetter() {
        String topic = clients.newTopic(QUEUES);
        String group = clients.name("group");
        List<Integer> attempts = new CopyOnWriteArrayList<>();
        clients.pushConsumer(
                group,
                builder ->
                        builder.subscribe(topic)
                                .maxRetries(2)
                                .listener(
                                        message -> {
                                            if (!message.keys().contains("poison")) {
                                                return received.take(message);
                                            }
                                            assertEquals(topic, message.topic());
                                            attempts.add(message.reconsumeTimes());
                                            return attempts.size() == 1
                                                    ? ConsumeResult.retryAtLevel(1)
                                                    : ConsumeResult.RETRY_LATER;
                                        }));

        Producer producer = clients.producer();
        producer.send(message(topic, "poison").build());
        producer.send(message(topic, "good").build());

        Deadline.await(() -> attempts.size() == 3, () -> "only these attempts: " + attempts);
        expectDeadLetters(group, Set.of("poison"));
        assertEquals(List.of(0, 1, 2), attempts);
        received.awaitExactly(Set.of("good"));
    }

    @Test
    void anOrderlyConsumerGoesOnBehindADeadLetter() {
        String topic = clients.newTopic(1);
        String group = clients.name("group");
        List<Integer> attempts = new CopyOnWriteArrayList<>();
        Producer producer = clients.producer();
        producer.send(message(topic, "poison").build());
        producer.send(message(topic, "good").build());
        producer.send(message(topic, "useless").build());
        producer.send(message(topic, "better").build());

        clients.pushConsumer(
                group,
                builder ->
                        builder.subscribe(topic)
                                .maxRetries(2)
                                .suspendTime(Duration.ofMillis(50))
                                .orderly(
                                        message -> {
                                            if (message.keys().contains("useless")) {
                                                return ConsumeResult.DEAD_LETTER;
                                            }
                                            if (message.keys().contains("poison")) {
                                                attempts.add(message.reconsumeTimes());
                                                return ConsumeResult.RETRY_LATER;
                                            }
                                            return received.take(message);
                                        }));

        received.awaitExactly(Set.of("good", "better"));
        assertEquals(List.of(0, 1, 2), attempts);
        expectDeadLetters(group, Set.of("poison", "useless"));
    }

    private void expectDeadLetters(String group, Set<String> keys) {
        Received dead = new Received();
        clients.consumer(clients.name("reader"), "%DLQ%" + group, dead);
        dead.awaitExactly(keys);
    }

    private static Message.Builder message(String topic, String key) {
        return Message.builder(topic).keys(key).body("body of " + key);
    }
}
