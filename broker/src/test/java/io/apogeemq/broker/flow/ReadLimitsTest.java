package io.apogeemq.broker.flow;

import static io.apogeemq.broker.BrokerFixture.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.DeleteSubscriptionGroupRequestHeader;
import io.apogeemq.remoting.protocol.group.GroupForbidden;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pulls of a group that has a quota, or is paused. */
@Live
class ReadLimitsTest {
    private static final int STORED = 60;
    private static final long LONG_WAIT = 60_000;

    @TempDir Path directory;
    private BrokerFixture broker;
    private FlowCalls calls;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory);
        calls = new FlowCalls(broker);
        calls.topic("T", "");
        calls.topic("U", "");
        IntStream.range(0, STORED).forEach(n -> get(calls.send("T", n, 1000)));
        broker.awaitVisible("T", 0, STORED);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aQuotaFeedsItsGroupInSmallPortionsWithoutErrors() {
        long start = System.nanoTime();
        calls.group("+quota.messagesPerSecond", "100");

        for (long offset = 0; offset < STORED; ) {
            Answer answer = get(pull("T", offset, LONG_WAIT));
            assertEquals(5, answer.messages().size(), answer.remark());
            offset = answer.number("nextBeginOffset");
        }

        assertTrue(System.nanoTime() - start >= 550_000_000 - RateLimit.BURST_NANOS);
    }

    @Test
    void aThrottledPullWaitsUntilTheQuotaIsLifted() {
        useUpQuota();
        var held = pull("T", 1, LONG_WAIT);
        FlowCalls.until(() -> broker.parkedPulls() == 1);

        calls.group("-quota.bytesPerSecond", "");

        assertFalse(get(held).messages().isEmpty());
        assertEquals(1, calls.status("apogee.pullsThrottled"));
    }

    @Test
    void aThrottledPullWhoseTimeIsOverStaysAtItsOffset() {
        calls.group("+quota.bytesPerSecond", "1");
        broker.restart();
        assertEquals(1, broker.pull("T", 0, 0).messages().size());

        Answer answer = get(pull("T", 1, 20));

        assertEquals(ResponseCode.PULL_NOT_FOUND, answer.code());
        assertEquals(1, answer.number("nextBeginOffset"));
        assertEquals(STORED, answer.number("maxOffset"));
    }

    @Test
    void anInvalidQuotaIsRefused() {
        assertTrue(
                calls.group("+quota.bytesPerSecond", "much").remark().contains("expected a size"));
        assertTrue(calls.group("+quota.messages", "5").remark().contains("is not known"));
    }

    @Test
    void aPauseIsKeptThroughARestartAndAChangeOfSettings() {
        assertTrue(state(calls.readable("T", "")));
        assertFalse(state(calls.readable("T", "false")));

        calls.group("+owner", "billing");
        broker.restart();

        assertFalse(state(calls.readable("T", "")));
        assertPaused(broker.pull("T", 0, 0));
        assertEquals(ResponseCode.PULL_NOT_FOUND, broker.pull("U", 0, 0).code());
        assertTrue(state(calls.readable("T", "true")));
        assertEquals(32, broker.pull("T", 0, 0).messages().size());
    }

    @Test
    void aPullThatWaitedBeforeThePauseDeliversNothing() {
        var parked = pull("T", STORED, LONG_WAIT);
        FlowCalls.until(() -> broker.parkedPulls() == 1);

        calls.readable("T", "false");
        get(calls.send("T", STORED, 8));

        assertPaused(get(parked));
    }

    @Test
    void aLongPollIsHeldUntilItsOwnTopicIsResumed() {
        calls.readable("T", "false");
        calls.readable("U", "false");
        assertPaused(get(pull("T", 0, 20)));
        var held = pull("T", 0, LONG_WAIT);
        FlowCalls.until(() -> broker.parkedPulls() == 1);

        calls.readable("U", "true");
        calls.readable("T", "true");

        assertEquals(32, get(held).messages().size());
    }

    @Test
    void deletingAGroupEndsItsPausesAndItsQuota() {
        useUpQuota();
        calls.readable("T", "false");

        broker.call(
                RequestCode.DELETE_SUBSCRIPTIONGROUP,
                new DeleteSubscriptionGroupRequestHeader("CG", false));

        assertEquals(32, broker.pull("T", 0, 0).messages().size());
    }

    @Test
    void anInvalidPauseIsRefused() {
        assertEquals(ResponseCode.INVALID_PARAMETER, calls.readable("no topic", "false").code());
        assertEquals(ResponseCode.INVALID_PARAMETER, calls.readable("T", "perhaps").code());
        assertTrue(state(calls.readable("T", "")));
    }

    private void useUpQuota() {
        calls.group("+quota.bytesPerSecond", "1");
        assertEquals(1, broker.pull("T", 0, 0).messages().size());
    }

    private CompletableFuture<Answer> pull(String topic, long offset, long suspendMillis) {
        return broker.pullWaiting(topic, 0, offset, suspendMillis, "*");
    }

    private static boolean state(Answer answer) {
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return WireJson.read(answer.body(), GroupForbidden.class).readable();
    }

    private static void assertPaused(Answer answer) {
        assertEquals(ResponseCode.NO_PERMISSION, answer.code());
        assertEquals(5, answer.number("forbiddenType"));
    }
}
