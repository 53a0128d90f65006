package io.apogeemq.broker.transaction;

import static io.apogeemq.broker.transaction.TestProducer.COMMIT;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.transaction.TestProducer.Half;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ResumeCheckHalfMessageRequestHeader;
import io.apogeemq.remoting.protocol.transaction.ListTransactionsRequestHeader;
import io.apogeemq.remoting.protocol.transaction.OpenTransaction;
import io.apogeemq.remoting.protocol.transaction.OpenTransactionList;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What administrators see and do about transactions of a running broker. */
@Live
class TransactionAdminTest {
    @TempDir Path directory;

    @Test
    void listsOpenTransactionsInParts() {
        try (BrokerFixture broker = new BrokerFixture(directory);
                TestProducer producer = new TestProducer(broker, "PG")) {
            broker.createTopic("Orders", 1, 6);
            producer.send("Orders", 0, "A");
            Half ended = producer.send("Orders", 0, "B");
            producer.send("Orders", 0, "C");
            producer.end(ended, COMMIT);
            broker.awaitVisible(TopicName.TRANSACTION_HALF, 0, 3);

            OpenTransactionList first = list(broker, 0, 1);
            OpenTransactionList second = list(broker, first.nextOffset(), 10);

            assertEquals(2, first.open());
            OpenTransaction oldest = first.transactions().get(0);
            assertEquals("A", oldest.msgId());
            assertEquals("Orders", oldest.topic());
            assertEquals("PG", oldest.producerGroup());
            assertEquals(0, oldest.checks());
            assertTrue(oldest.ageMillis() >= 0 && oldest.ageMillis() < 60_000, oldest.toString());
            assertEquals(
                    List.of("C"),
                    second.transactions().stream().map(OpenTransaction::msgId).toList());
            assertEquals(OpenTransactionList.END, second.nextOffset());
        }
    }

    private static OpenTransactionList list(BrokerFixture broker, long from, int most) {
        return WireJson.read(
                broker.call(
                                RequestCode.LIST_TRANSACTIONS,
                                new ListTransactionsRequestHeader(from, most))
                        .body(),
                OpenTransactionList.class);
    }

    @Test
    void opensAGivenUpTransactionAgainButOnce() throws Exception {
        try (BrokerFixture broker =
                        new BrokerFixture(
                                directory,
                                "transactionTimeOut=0",
                                "transactionCheckInterval=1000",
                                "transactionCheckMax=1");
                TestProducer producer = new TestProducer(broker, "PG").connect()) {
            broker.createTopic("Orders", 1, 6);
            Half half = producer.send("Orders", 0, "A");
            producer.awaitQuestion();
            broker.awaitVisible(TopicName.TRANSACTION_CHECK_EXHAUSTED, 0, 1);
            await().until(
                            () ->
                                    producer.end(half, COMMIT).code()
                                            == ResponseCode.ILLEGAL_OPERATION);
            MessageExt givenUp =
                    broker.pull(TopicName.TRANSACTION_CHECK_EXHAUSTED, 0, 0).messages().get(0);

            Answer resumed = resume(broker, givenUp);
            Answer again = resume(broker, givenUp);
            Answer committed = producer.answer(producer.awaitQuestion(), COMMIT);

            assertEquals(ResponseCode.SUCCESS, resumed.code(), resumed.remark());
            assertEquals(ResponseCode.ILLEGAL_OPERATION, again.code(), again.remark());
            assertEquals(ResponseCode.SUCCESS, committed.code(), committed.remark());
            broker.awaitVisible("Orders", 0, 1);
        }
    }

    private static Answer resume(BrokerFixture broker, MessageExt givenUp) {
        return broker.call(
                RequestCode.RESUME_CHECK_HALF_MESSAGE,
                new ResumeCheckHalfMessageRequestHeader("", givenUp.offsetMsgId()));
    }
}
