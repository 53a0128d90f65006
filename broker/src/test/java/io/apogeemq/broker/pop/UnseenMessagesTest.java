package io.apogeemq.broker.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Apache's push consumer lets messages expire that its listener has never seen. */
@Live
class UnseenMessagesTest {
    private BrokerFixture broker;
    private Popper group;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new BrokerFixture(directory);
        group = Popper.of(broker, "T", 1);
        group.setGroup("'retryMaxTimes':0");
        group.send(0, "m");
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void expiriesInARowNeitherCountNorMakeADeadLetter() {
        join("CONSUME_PASSIVELY");
        assertEquals(0, next(1).message().reconsumeTimes());
        assertEquals(1, next(1).message().reconsumeTimes(), "the consumer can tell a repeat");

        for (int round = 0; round < 4; round++) {
            int attempts = next(1).message().reconsumeTimes();
            assertTrue(attempts <= 2, "a quarter of an hour may begin, but it is " + attempts);
        }
    }

    @Test
    void withOrderByKeyExpiriesInARowDoNotCountEither() {
        group.setGroup("'retryMaxTimes':0,'attributes':{'+order':'key'}");

        expiriesInARowNeitherCountNorMakeADeadLetter();
    }

    @Test
    void withOrderByKeyAMessageThatExpiresForHoursFreesItsKey() {
        group.setGroup("'retryMaxTimes':0,'attributes':{'+order':'key'}");
        group.send(0, "next");
        for (int attempts = 0; attempts <= 16; attempts++) {
            join("CONSUME_PASSIVELY");
            assertEquals(attempts, next(900_000).message().reconsumeTimes());
            broker.skip(Duration.ofMinutes(15));
        }

        assertEquals(1, next(900_000).receipt().queueOffset());
        assertEquals(17, deadLetterAttempts());
    }

    @Test
    void aMessageThatExpiresForHoursBecomesADeadLetter() {
        for (int attempts = 0; attempts <= 16; attempts++) {
            join("CONSUME_PASSIVELY");
            assertEquals(attempts, next(60_000).message().reconsumeTimes());
            broker.skip(Duration.ofMinutes(15));
        }

        assertEquals(17, deadLetterAttempts());
    }

    /** The client would acknowledge the next delivery without calling its listener. */
    @Test
    void aMessageThatFailsBecomesADeadLetterAfterTheClientsRetries() {
        join("CONSUME_PASSIVELY");
        for (int attempts = 0; attempts <= 16; attempts++) {
            PoppedMessage popped = next(60_000);
            assertEquals(attempts, popped.message().reconsumeTimes());
            group.fail(popped);
        }

        assertEquals(17, deadLetterAttempts());
    }

    @Test
    void anOverloadedConsumerGetsNothingUntilAllThatItHasIsExpired() {
        join("CONSUME_PASSIVELY");
        group.send(0, "m".repeat(16).split(""));
        assertEquals(16, group.pop("maxMsgNums", 16, "invisibleTime", 30_000).size());
        assertEquals(1, group.pop("invisibleTime", 90_000).size());

        broker.skip(Duration.ofSeconds(30));
        broker.awaitVisible("%RETRY%TGroup_T", 0, 16);

        assertEquals(List.of(), group.pop());
        join("CONSUME_PASSIVELY");
        broker.skip(Duration.ofSeconds(60));
        assertFalse(group.next().isEmpty());
    }

    @Test
    void eachExpiryOfOurOwnConsumersCounts() {
        join("CONSUME_POP");

        next(1);

        assertEquals(1, deadLetterAttempts());
    }

    private void join(String consumeType) {
        group.tell(
                RequestCode.HEART_BEAT,
                "{'clientID':'c','consumerDataSet':[{'groupName':'TGroup','consumeType':'"
                        + consumeType
                        + "','messageModel':'CLUSTERING','consumeFromWhere':'CONSUME_FROM_LAST_OFFSET',"
                        + "'subscriptionDataSet':[{'topic':'T','subString':'*'}]}]}");
    }

    private PoppedMessage next(long invisibleMillis) {
        List<PoppedMessage> popped =
                group.pop("pollTime", 10_000, "invisibleTime", invisibleMillis);
        assertFalse(popped.isEmpty(), "the message was given up");
        return popped.get(0);
    }

    private int deadLetterAttempts() {
        return broker.pullStored("%DLQ%TGroup", 0, 0).messages().get(0).reconsumeTimes();
    }
}
