package io.apogeemq.broker.budget;

import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static io.apogeemq.remoting.code.ResponseCode.SYSTEM_BUSY;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The memory for topics is used up. Only the group CG has offsets. */
@Live
class FullTopicTableTest {
    @TempDir Path directory;
    private BrokerFixture broker;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory);
        broker.createTopic("T", 1, 6);
        broker.send("T", 0);
        broker.call(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                new UpdateConsumerOffsetRequestHeader("CG", "T", 0, 0));
        broker.budget().setLimit(Holding.TOPICS, 0);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    /** That is how an orderly consumer gives up on a message. */
    @Test
    void aConsumerCanSendToItsNewRetryAndDeadLetterTopics() {
        assertEquals(SUCCESS, broker.send("%RETRY%CG", 0).code());
        assertEquals(SUCCESS, broker.send("%DLQ%CG", 0).code());
        assertEquals(SYSTEM_BUSY, broker.send("%RETRY%idle", 0).code());
    }

    @Test
    void onlyAConsumerGetsNewTopicsBySendingBack() {
        long offset = broker.pullStored("T", 0, 0).messages().get(0).physicalOffset();

        assertEquals(SUCCESS, giveUp("CG", offset));
        assertEquals(SYSTEM_BUSY, giveUp("idle", offset));
    }

    private int giveUp(String group, long offset) {
        var header = new ConsumerSendMsgBackRequestHeader(offset, group, -1, "", "T", false, -1);
        return broker.call(RequestCode.CONSUMER_SEND_MSG_BACK, header).code();
    }
}
