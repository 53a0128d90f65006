package io.apogeemq.broker.transaction;

import static io.apogeemq.broker.transaction.TestProducer.COMMIT;
import static io.apogeemq.broker.transaction.TestProducer.ROLLBACK;
import static io.apogeemq.remoting.code.ResponseCode.ILLEGAL_OPERATION;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.transaction.TestProducer.Question;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whose answer counts. All come on another connection than their question, as with a broker that has a host name. */
@Live
class CheckAnswersTest {
    private BrokerFixture broker;
    private TestProducer other;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker =
                new BrokerFixture(
                        directory,
                        "transactionTimeOut=0",
                        "transactionCheckInterval=100",
                        "transactionCheckMax=10000");
        broker.createTopic("Orders", 1, 6);
        broker.createTopic("Bills", 1, 6);
        other = new TestProducer(broker, "PG").connect("other");
    }

    @AfterEach
    void stop() {
        other.close();
        broker.close();
    }

    @Test
    void anotherApplicationRollsNothingBackHoweverLateItAnswers() throws Exception {
        other.leaveOpen("Bills", "bill");
        assertEquals(SUCCESS, answer(questionAbout("bill", other), ROLLBACK, false));
        senderEnds();
        Question late = questionAbout("order", other);
        for (int round = 0; round < 20; round++) {
            assertEquals(ILLEGAL_OPERATION, answer(questionAbout("order", other), ROLLBACK, false));
        }

        try (TestProducer next = new TestProducer(broker, "PG").connect("sender")) {
            Question ofSender = questionAbout("order", next);
            assertEquals(ILLEGAL_OPERATION, answer(late, ROLLBACK, true));
            broker.restart();
            assertEquals(ILLEGAL_OPERATION, answer(late, ROLLBACK, true));
            assertEquals(SUCCESS, answer(ofSender, COMMIT, true));
        }
        broker.awaitVisible("Orders", 0, 1);
    }

    @Test
    void theSenderStillRollsBackAfterAnotherWasAsked() throws Exception {
        other.leaveOpen("Bills", "bill");
        senderEnds();
        questionAbout("order", other);

        try (TestProducer next = new TestProducer(broker, "PG").connect("sender")) {
            assertEquals(SUCCESS, answer(questionAbout("order", next), ROLLBACK, false));
        }
    }

    @Test
    void anIdleInstanceCommitsAtOnceButRollsBackOnlyAfterTheWait() throws Exception {
        broker.set("transactionCheckInterval=1000");
        try (TestProducer sender = new TestProducer(broker, "PG").connect("sender")) {
            sender.leaveOpen("Orders", "done");
            sender.leaveOpen("Orders", "undone");
        }
        Question done = questionAbout("done", other);
        assertEquals(ILLEGAL_OPERATION, answer(done, ROLLBACK, false));
        assertEquals(SUCCESS, answer(done, COMMIT, true));

        broker.set("transactionCheckInterval=100");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> answer(questionAbout("undone", other), ROLLBACK, true) == SUCCESS);
    }

    private void senderEnds() {
        try (TestProducer sender = new TestProducer(broker, "PG").connect("sender")) {
            sender.leaveOpen("Orders", "order");
        }
    }

    private static Question questionAbout(String key, TestProducer asked)
            throws InterruptedException {
        Question question = asked.awaitQuestion();
        return question.header().msgId().equals(key) ? question : questionAbout(key, asked);
    }

    private int answer(Question question, int decision, boolean repeatsId) {
        var asked = question.header();
        var end =
                new EndTransactionRequestHeader(
                        "",
                        "PG",
                        asked.tranStateTableOffset(),
                        asked.commitLogOffset(),
                        decision,
                        true,
                        asked.msgId(),
                        repeatsId ? asked.transactionId() : "");
        return broker.call(RequestCode.END_TRANSACTION, end).code();
    }
}
