package io.apogeemq.broker.transaction;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.protocol.transaction.ListTransactionsRequestHeader;
import io.apogeemq.remoting.protocol.transaction.OpenTransaction;
import io.apogeemq.remoting.protocol.transaction.OpenTransactionList;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Timers, delayed messages and transactions whose topic changes while they wait. */
@Live
class ChangedTargetTest {
    private static final String TOPIC = "Orders";
    private static final String TIMER = "TIMER_DELAY_SEC\0013600\2";
    private static final String FAR_TIMER = "TIMER_DELAY_SEC\001200000\2";
    private static final String LEVEL = "DELAY\00117\2";

    @TempDir Path directory;
    private BrokerFixture broker;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory);
        broker.createTopic(TOPIC, 8, 6);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @ParameterizedTest(name = "{index}")
    @ValueSource(strings = {TIMER, FAR_TIMER, LEVEL})
    void deliversToTheQueuesThatAreLeft(String delay) {
        for (int i = 0; i < 80; i++) {
            broker.send(TOPIC, i % 8, delay);
        }

        broker.createTopic(TOPIC, 4, 6);
        broker.restartAfter(Duration.ofHours(60));

        for (int queueId = 0; queueId < 4; queueId++) {
            broker.awaitVisible(TOPIC, queueId, 20);
            assertEquals(0, broker.maxOffset(TOPIC, queueId + 4));
        }
    }

    @Test
    void commitsToAQueueThatIsLeft() {
        try (TestProducer producer = new TestProducer(broker, "PG")) {
            TestProducer.Half half = producer.send(TOPIC, 7, "A");
            broker.createTopic(TOPIC, 4, 6);

            assertEquals(ResponseCode.SUCCESS, producer.end(half, TestProducer.COMMIT).code());

            assertEquals(List.of("A"), keysIn(3));
        }
    }

    @ParameterizedTest(name = "{index}")
    @ValueSource(strings = {TIMER, FAR_TIMER, LEVEL})
    void dropsWhatWaitedForADeletedTopic(String delay) {
        broker.send(TOPIC, 0, delay + "UNIQ_KEY\1old\2");
        recreateTopic();
        broker.send(TOPIC, 0, delay + "UNIQ_KEY\1new\2");

        broker.restartAfter(Duration.ofHours(60));

        assertEquals(List.of("new"), keysIn(0));
    }

    @Test
    void refusesTheCommitOfATransactionWhoseTopicWasDeleted() {
        try (TestProducer producer = new TestProducer(broker, "PG")) {
            TestProducer.Half old = producer.send(TOPIC, 0, "old");
            recreateTopic();

            Answer refused = producer.end(old, TestProducer.COMMIT);
            producer.end(producer.send(TOPIC, 0, "new"), TestProducer.COMMIT);

            assertEquals(ResponseCode.TOPIC_NOT_EXIST, refused.code());
            assertEquals(List.of("new"), keysIn(0));
            assertEquals(List.of(), openTransactions());
        }
    }

    @Test
    void endsATransactionWhoseTopicWasDeletedWithoutItsProducer() {
        try (TestProducer producer = new TestProducer(broker, "PG")) {
            producer.send(TOPIC, 0, "old");
        }
        recreateTopic();

        broker.restartAfter(Duration.ofHours(2));

        await().until(() -> openTransactions().isEmpty());
        assertEquals(1, broker.maxOffset(TopicName.TRANSACTION_HALF, 0), "it was not moved");
    }

    private void recreateTopic() {
        Answer deleted = broker.call(RequestCode.DELETE_TOPIC_IN_BROKER, new TopicHeader(TOPIC));
        assertEquals(ResponseCode.SUCCESS, deleted.code());
        broker.createTopic(TOPIC, 8, 6);
    }

    private List<OpenTransaction> openTransactions() {
        return WireJson.read(
                        broker.call(
                                        RequestCode.LIST_TRANSACTIONS,
                                        new ListTransactionsRequestHeader(0, 10))
                                .body(),
                        OpenTransactionList.class)
                .transactions();
    }

    private List<String> keysIn(int queueId) {
        return broker.pullStored(TOPIC, queueId, 0).messages().stream()
                .map(MessageExt::msgId)
                .toList();
    }
}
