package io.apogeemq.broker.transaction;

import static io.apogeemq.broker.transaction.TestProducer.COMMIT;
import static io.apogeemq.broker.transaction.TestProducer.ROLLBACK;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.transaction.TestProducer.Half;
import io.apogeemq.broker.transaction.TestProducer.Question;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.message.TransactionType;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.RefusingFiles;
import io.apogeemq.store.append.SourceOffset;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.replica.NextOffset;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transactions on a running broker. */
@Live
class TransactionsTest {
    private static final String[] FAST = {"transactionTimeOut=0", "transactionCheckInterval=100"};

    @TempDir Path directory;

    @Test
    void aCommittedMessageOpensATransactionAgainOnlyForItsOwnGroup() {
        try (BrokerFixture target = new BrokerFixture(directory)) {
            target.createTopic("On", 1, 6);
            String own = BrokerFixture.sendHeader("On", 0).producerGroup();

            for (String group : List.of(own, "other")) {
                for (String trace : List.of("__transactionId__\1k", "REAL_TOPIC\1Orders")) {
                    target.send("On", 0, "TRAN_MSG\1true\2PGROUP\1" + group + "\2" + trace);
                }
            }
            target.awaitVisible("On", 0, target.send("On", 0).number("queueOffset") + 1);

            assertEquals(
                    List.of("other", "other", ""),
                    target.pull("On", 0, 0).messages().stream()
                            .map(message -> message.properties().getOr("PGROUP", ""))
                            .toList());
        }
    }

    @Test
    void keepsAskingAProducerWhoseCommitsAFullDiskRefuses(@TempDir Path own) throws Exception {
        RefusingFiles disk = new RefusingFiles();
        try (BrokerFixture full =
                        new BrokerFixture(
                                disk,
                                own,
                                "transactionTimeOut=0",
                                "transactionCheckInterval=100",
                                "transactionCheckMax=3");
                TestProducer asked = new TestProducer(full, "PG")) {
            byte[] large = new byte[BrokerFixture.MAX_MESSAGE_BYTES];
            full.createTopic("Orders", 1, 6);
            full.send("Orders", 0, "TRAN_MSG\1true\2PGROUP\1PG", large);
            disk.fillDisk();
            await().pollInterval(Duration.ofMillis(1))
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> full.send("Orders", 0, "", large).code() != ResponseCode.SUCCESS);
            asked.connect();

            for (int i = 0; i < 4; i++) {
                assertEquals(
                        ResponseCode.SERVICE_NOT_AVAILABLE,
                        asked.answer(asked.awaitQuestion(), COMMIT).code());
            }
            disk.heal();
        }
    }

    @Test
    void deliversAMessageWhenItIsCommitted() {
        try (BrokerFixture broker = new BrokerFixture(directory);
                TestProducer producer = new TestProducer(broker, "PG")) {
            broker.createTopic("Orders", 2, 6);

            Half half = producer.send("Orders", 1, "order-1", "KEYS\1k7\2TAGS\1T\2");
            Answer committed = producer.end(half, COMMIT);

            assertEquals(ResponseCode.SUCCESS, committed.code(), committed.remark());
            MessageExt message = broker.pullStored("Orders", 1, 0).messages().get(0);
            assertEquals("order-1", text(message));
            assertEquals(
                    SourceOffset.encode(half.physicalOffset()),
                    message.preparedTransactionOffset());
            assertEquals(TransactionType.COMMIT, SysFlag.transactionType(message.sysFlag()));
            assertEquals("k7", message.properties().getOr(PropertyKeys.KEYS, ""));
            assertEquals("order-1", message.properties().getOr(PropertyKeys.TRANSACTION_ID, ""));
            assertFalse(message.properties().has(PropertyKeys.REAL_TOPIC));
            assertFalse(message.properties().has(PropertyKeys.REAL_QUEUE_ID));
        }
    }

    /** Like a former slave that joined when all half messages of its master had expired. */
    @Test
    void goesOnBehindMillionsOfHalfMessagesThatItNeverHad() throws IOException {
        try (MessageStore store =
                MessageStore.open(
                                BrokerFixture.config(directory).store(),
                                ArrivalListener.NONE,
                                new ManualClock())
                        .start()) {
            store.raiseNextOffsets(
                    List.of(new NextOffset(TopicName.TRANSACTION_HALF, 0, 3_000_000)));
        }
        try (BrokerFixture broker = new BrokerFixture(directory);
                TestProducer producer = new TestProducer(broker, "PG")) {
            broker.createTopic("Orders", 1, 6);

            producer.end(producer.send("Orders", 0, "first"), COMMIT);
            producer.end(producer.send("Orders", 0, "second"), COMMIT);

            broker.awaitVisible("Orders", 0, 2);
            assertEquals(List.of("first", "second"), texts(broker, "Orders"));
        }
    }

    @Test
    void storesAHalfMessageAsRocketMqDoes() {
        try (BrokerFixture broker = new BrokerFixture(directory);
                TestProducer producer = new TestProducer(broker, "PG")) {
            broker.createTopic("Orders", 2, 6);

            producer.send("Orders", 1, "order-1");

            MessageExt half = broker.pullStored(TopicName.TRANSACTION_HALF, 0, 0).messages().get(0);
            assertEquals("Orders", half.properties().getOr(PropertyKeys.REAL_TOPIC, ""));
            assertEquals("1", half.properties().getOr(PropertyKeys.REAL_QUEUE_ID, ""));
            assertEquals("order-1", half.properties().getOr(PropertyKeys.TRANSACTION_ID, ""));
            assertEquals(0, half.sysFlag());
            assertEquals(0, broker.maxOffset("Orders", 1));
        }
    }

    @Test
    void letsTheFirstDecisionCount() {
        try (BrokerFixture broker = new BrokerFixture(directory);
                TestProducer producer = new TestProducer(broker, "PG")) {
            broker.createTopic("Orders", 1, 6);
            Half committed = producer.send("Orders", 0, "committed");
            Half rolledBack = producer.send("Orders", 0, "rolled back");

            assertEquals(ResponseCode.SUCCESS, producer.end(committed, COMMIT).code());
            assertEquals(ResponseCode.SUCCESS, producer.end(committed, COMMIT).code());
            assertEquals(ResponseCode.ILLEGAL_OPERATION, producer.end(committed, ROLLBACK).code());
            assertEquals(ResponseCode.SUCCESS, producer.end(rolledBack, ROLLBACK).code());
            assertEquals(ResponseCode.SUCCESS, producer.end(rolledBack, ROLLBACK).code());
            assertEquals(ResponseCode.ILLEGAL_OPERATION, producer.end(rolledBack, COMMIT).code());
            Half last = producer.send("Orders", 0, "last");
            producer.end(last, COMMIT);

            broker.awaitVisible("Orders", 0, 2);
            assertEquals(List.of("committed", "last"), texts(broker, "Orders"));
        }
    }

    @Test
    void letsTheFirstDecisionCountAfterARestart() {
        try (BrokerFixture broker = new BrokerFixture(directory);
                TestProducer producer = new TestProducer(broker, "PG")) {
            broker.createTopic("Orders", 1, 6);
            Half committed = producer.send("Orders", 0, "committed");
            Half rolledBack = producer.send("Orders", 0, "rolled back");
            producer.end(committed, COMMIT);
            producer.end(rolledBack, ROLLBACK);

            broker.restart();

            // Until the index is complete, nobody knows and either decision succeeds.
            await().until(
                            () ->
                                    producer.end(committed, ROLLBACK).code()
                                            == ResponseCode.ILLEGAL_OPERATION);
            assertEquals(ResponseCode.SUCCESS, producer.end(committed, COMMIT).code());
            assertEquals(ResponseCode.ILLEGAL_OPERATION, producer.end(rolledBack, COMMIT).code());
            assertEquals(ResponseCode.SUCCESS, producer.end(rolledBack, ROLLBACK).code());
            assertEquals(1, broker.maxOffset("Orders", 0));
        }
    }

    @Test
    void refusesAnEndThatDoesNotFitTheHalfMessage() {
        try (BrokerFixture broker = new BrokerFixture(directory);
                TestProducer producer = new TestProducer(broker, "PG");
                TestProducer other = new TestProducer(broker, "Other")) {
            broker.createTopic("Orders", 1, 6);
            Half half = producer.send("Orders", 0, "A");
            Half second = producer.send("Orders", 0, "B");
            Answer plain =
                    broker.send(
                            "Orders",
                            0,
                            "PGROUP\1PG\2REAL_TOPIC\1Orders\2REAL_QID\0010\2UNIQ_KEY\1A\2");
            assertEquals(0, plain.code(), plain.remark());

            assertRefused("The producer group wrong", other.end(half, COMMIT));
            assertRefused(
                    "The transaction state table offset wrong",
                    producer.end(
                            new Half("A", second.queueOffset(), half.physicalOffset()), COMMIT));
            assertRefused(
                    "The message id wrong",
                    producer.end(new Half("C", half.queueOffset(), half.physicalOffset()), COMMIT));
            assertRefused(
                    "Find prepared transaction message failed",
                    producer.end(
                            new Half("A", half.queueOffset(), half.physicalOffset() + 1), COMMIT));
            assertRefused(
                    "Find prepared transaction message failed",
                    producer.end(new Half("A", half.queueOffset(), Long.MIN_VALUE), COMMIT));
            long ofPlain = MessageId.parse(plain.fields().get("msgId")).physicalOffset();
            assertRefused(
                    "Find prepared transaction message failed",
                    producer.end(new Half("A", 0, ofPlain), COMMIT));
            broker.send("Orders", 0, "", "last".getBytes(StandardCharsets.UTF_8));
            broker.awaitVisible("Orders", 0, 2);
            assertEquals(List.of("hello", "last"), texts(broker, "Orders"));
        }
    }

    private static void assertRefused(String remark, Answer answer) {
        assertEquals(ResponseCode.SYSTEM_ERROR, answer.code(), answer.remark());
        assertTrue(answer.remark().startsWith(remark), answer.remark());
    }

    @Test
    void endsATransactionThatNobodyWaitsFor() {
        try (BrokerFixture broker = new BrokerFixture(directory);
                TestProducer producer = new TestProducer(broker, "PG")) {
            broker.createTopic("Orders", 1, 6);
            Half half = producer.send("Orders", 0, "one-way");

            broker.client()
                    .oneway(
                            broker.address(),
                            RemotingCommand.request(
                                    RequestCode.END_TRANSACTION, producer.endHeader(half, COMMIT)));

            broker.awaitVisible("Orders", 0, 1);
        }
    }

    @Test
    void refusesADelayedTransaction() {
        try (BrokerFixture broker = new BrokerFixture(directory);
                TestProducer producer = new TestProducer(broker, "PG")) {
            broker.createTopic("Orders", 1, 6);

            Answer answer = producer.trySend("Orders", 0, "A", "DELAY\0013\2");

            assertEquals(ResponseCode.MESSAGE_ILLEGAL, answer.code());
            assertTrue(answer.remark().contains("can't be delayed"), answer.remark());
        }
    }

    @Test
    void refusesATransactionThatNobodyCouldEnd() {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("Orders", 1, 6);

            Answer answer = broker.send("Orders", 0, "TRAN_MSG\1true\2UNIQ_KEY\1A\2");

            assertEquals(ResponseCode.MESSAGE_ILLEGAL, answer.code());
            assertTrue(answer.remark().contains("PGROUP"), answer.remark());
        }
    }

    @Test
    void aShorterIntervalCountsAtOnce() throws InterruptedException {
        try (BrokerFixture broker =
                        new BrokerFixture(
                                directory,
                                "transactionCheckInterval=24h",
                                "transactionTimeOut=24h");
                TestProducer producer = new TestProducer(broker, "PG").connect()) {
            broker.createTopic("Orders", 1, 6);
            producer.send("Orders", 0, "A");

            broker.set("transactionCheckInterval=100", "transactionTimeOut=0");

            producer.awaitQuestion();
        }
    }

    @Test
    void refusesTransactionsIfTheSettingsSaySo() {
        try (BrokerFixture broker = new BrokerFixture(directory, "rejectTransactionMessage=true");
                TestProducer producer = new TestProducer(broker, "PG")) {
            broker.createTopic("Orders", 1, 6);

            Answer answer = producer.trySend("Orders", 0, "A", "");

            assertEquals(ResponseCode.NO_PERMISSION, answer.code());
        }
    }

    @Test
    void asksAProducerThatSaysNothing() throws Exception {
        try (BrokerFixture broker = new BrokerFixture(directory, FAST);
                TestProducer producer = new TestProducer(broker, "PG").connect()) {
            broker.createTopic("Orders", 2, 6);

            Half half = producer.send("Orders", 1, "forgotten");
            Question question = producer.awaitQuestion();
            Answer answer = producer.answer(question, COMMIT);

            assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
            assertEquals(half.queueOffset(), question.header().tranStateTableOffset());
            assertEquals(half.physicalOffset(), question.header().commitLogOffset());
            assertEquals("Orders", question.message().topic());
            assertEquals(1, question.message().queueId());
            assertEquals("forgotten", text(question.message()));
            assertEquals(
                    "1",
                    question.message()
                            .properties()
                            .getOr(PropertyKeys.TRANSACTION_CHECK_TIMES, ""));
            broker.awaitVisible("Orders", 1, 1);
        }
    }

    @Test
    void forgetsAHalfMessageThatWasSentAgain() throws Exception {
        try (BrokerFixture broker = new BrokerFixture(directory, FAST);
                TestProducer producer = new TestProducer(broker, "PG")) {
            broker.createTopic("Orders", 1, 6);
            producer.send("Orders", 0, "A"); // the answer gets lost
            Half second = producer.send("Orders", 0, "A");
            producer.end(second, COMMIT);
            producer.send("Orders", 0, "B");

            producer.connect();

            // A round that has already begun may still ask about A, then B. The next one does not.
            String asked = "";
            String previous;
            do {
                previous = asked;
                asked = producer.awaitQuestion().header().msgId();
            } while (!previous.equals("B") || !asked.equals("B"));
            assertEquals(1, broker.maxOffset("Orders", 0));
        }
    }

    @Test
    void asksAnotherProducerAboutEachTransactionTheNextTime() throws Exception {
        try (BrokerFixture broker = new BrokerFixture(directory, FAST);
                TestProducer silent = new TestProducer(broker, "PG");
                TestProducer other = new TestProducer(broker, "PG")) {
            broker.createTopic("Orders", 1, 6);
            silent.send("Orders", 0, "A");
            silent.send("Orders", 0, "B");

            silent.connect();
            other.connect();

            other.awaitQuestion(); // the round in which it joined may ask it about any of them
            Set<String> asked = new TreeSet<>();
            for (int i = 0; i < 4; i++) {
                asked.add(other.awaitQuestion().header().msgId());
            }
            assertEquals(Set.of("A", "B"), asked);
        }
    }

    @Test
    void asksNobodyDuringTheImmunityTime() throws Exception {
        try (BrokerFixture broker = new BrokerFixture(directory, FAST);
                TestProducer producer = new TestProducer(broker, "PG").connect()) {
            broker.createTopic("Orders", 1, 6);

            producer.send("Orders", 0, "immune", "CHECK_IMMUNITY_TIME_IN_SECONDS\001600\2");
            producer.send("Orders", 0, "ofCloud", "CheckImmunityTimeInSeconds\001600\2");
            producer.send("Orders", 0, "asked");

            assertEquals("asked", producer.awaitQuestion().header().msgId());
            assertEquals("asked", producer.awaitQuestion().header().msgId());
        }
    }

    @Test
    void givesUpAfterTheLastQuestionAndCountsNoneWithoutAProducer() throws Exception {
        try (BrokerFixture broker =
                        new BrokerFixture(
                                directory,
                                "transactionTimeOut=0",
                                "transactionCheckInterval=100",
                                "transactionCheckMax=2");
                TestProducer producer = new TestProducer(broker, "PG");
                TestProducer other = new TestProducer(broker, "Other").connect()) {
            broker.createTopic("Orders", 1, 6);
            producer.send("Orders", 0, "unknown");
            // Each round that asks about this transaction has passed the earlier one.
            other.send("Orders", 0, "later");
            broker.awaitVisible(TopicName.TRANSACTION_CHECK_EXHAUSTED, 0, 1);
            assertEquals(1, broker.maxOffset(TopicName.TRANSACTION_CHECK_EXHAUSTED, 0));

            producer.connect();

            broker.awaitVisible(TopicName.TRANSACTION_CHECK_EXHAUSTED, 0, 2);
            assertEquals(2, producer.questionsWaiting());
            MessageExt given =
                    broker.pull(TopicName.TRANSACTION_CHECK_EXHAUSTED, 0, 1).messages().get(0);
            assertEquals("unknown", text(given));
            assertEquals("Orders", given.properties().getOr(PropertyKeys.REAL_TOPIC, ""));
        }
    }

    @Test
    void knowsOpenAndEndedTransactionsAfterARestart() throws Exception {
        try (BrokerFixture broker = new BrokerFixture(directory, FAST);
                TestProducer producer = new TestProducer(broker, "PG")) {
            broker.createTopic("Orders", 1, 6);
            Half open = producer.send("Orders", 0, "open");
            producer.end(producer.send("Orders", 0, "committed"), COMMIT);
            producer.end(producer.send("Orders", 0, "rolled back"), ROLLBACK);
            Half late = producer.send("Orders", 0, "late");

            broker.restart();
            producer.connect();

            for (int i = 0; i < 4; i++) { // two rounds
                String asked = producer.awaitQuestion().header().msgId();
                assertTrue(List.of("open", "late").contains(asked), asked);
            }
            assertEquals(ResponseCode.SUCCESS, producer.end(late, COMMIT).code());
            assertEquals(ResponseCode.SUCCESS, producer.end(open, COMMIT).code());
            broker.awaitVisible("Orders", 0, 3);
            assertEquals(List.of("committed", "late", "open"), texts(broker, "Orders"));
        }
    }

    private static List<String> texts(BrokerFixture broker, String topic) {
        return broker.pull(topic, 0, 0).messages().stream().map(TransactionsTest::text).toList();
    }

    private static String text(MessageExt message) {
        return new String(message.body(), StandardCharsets.UTF_8);
    }
}
