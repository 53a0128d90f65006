package io.apogeemq.broker.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.send.dedup.Deduplicator;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** More one-way sends wait behind a repeat than de-duplication takes at a time. */
@Live
class WaitingRepeatsTest {
    private static final int SENDS = 2 * Deduplicator.MAX_WAITING_REQUESTS;

    @TempDir Path directory;
    private BrokerFixture broker;
    private FlowCalls calls;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory, FlowCalls.PATIENT);
        calls = new FlowCalls(broker);
        calls.topic("T", "+quota.bytesPerSecond=1,+dedup.window=1h");
        assertEquals(ResponseCode.SUCCESS, broker.call(request(0, 10_000)).code());
        broker.client().oneway(broker.address(), request(0, 10_000));
        for (int number = 1; number < SENDS; number++) {
            broker.client().oneway(broker.address(), request(number, 8));
        }
        calls.awaitWaiting(SENDS);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void allAreStoredWhenTheQuotaIsLifted() {
        calls.topic("T", "-quota.bytesPerSecond");

        assertAllStoredOnce();
    }

    @Test
    void allAreStoredAtAStop() {
        broker.restart();

        assertAllStoredOnce();
    }

    private void assertAllStoredOnce() {
        assertEquals(IntStream.range(0, SENDS).boxed().toList(), calls.stored("T", SENDS));
    }

    private static RemotingCommand request(int number, int bytes) {
        return FlowCalls.request("T", number, bytes, "UNIQ_KEY\u0001id" + number + "\u0002");
    }
}
