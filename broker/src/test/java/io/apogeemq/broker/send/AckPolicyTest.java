package io.apogeemq.broker.send;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.CodeReply;
import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.ack.Replicas;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.send.DedupFields;
import io.apogeemq.remoting.server.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When sends are acknowledged. */
@Live
class AckPolicyTest {
    private static final StoredHeader STORED =
            new StoredHeader(new byte[] {73}, 0, 0, "KEY", "R", true, "", DedupFields.OFF);

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
    private final OffsetWatermark flushed = new OffsetWatermark("flushed", 0);
    private final List<Integer> answers = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    private AckPolicy policy(boolean waitsForFlush, Duration timeout) {
        return policy(waitsForFlush, timeout, new NoReplicas());
    }

    private AckPolicy policy(boolean waitsForFlush, Duration timeout, Replicas replicas) {
        return new AckPolicy(waitsForFlush, timeout, flushed, replicas, timer, Clock.SYSTEM);
    }

    private Reply reply() {
        return new CodeReply(answers::add);
    }

    @Test
    void answersAtOnceWithoutWaitingForAFlush() {
        policy(false, Duration.ofSeconds(5)).acknowledge(100, true, reply(), STORED);
        policy(true, Duration.ofSeconds(5)).acknowledge(100, false, reply(), STORED);

        assertEquals(List.of(ResponseCode.SUCCESS, ResponseCode.SUCCESS), answers);
    }

    @Test
    void answersWhenTheMessageIsFlushed() {
        AckPolicy policy = policy(true, Duration.ofSeconds(60));
        policy.acknowledge(100, true, reply(), STORED);
        policy.acknowledge(200, true, reply(), STORED);

        flushed.advance(99);
        assertEquals(List.of(), answers);
        flushed.advance(150);
        assertEquals(List.of(ResponseCode.SUCCESS), answers);
        flushed.advance(200);
        assertEquals(2, answers.size());
    }

    @Test
    void reportsAFlushTimeoutOnce() {
        AckPolicy policy = policy(true, Duration.ofMillis(50));
        for (int i = 1; i <= 10; i++) {
            policy.acknowledge(i * 100L, true, reply(), STORED);
        }

        await().until(() -> answers.size() == 10);
        flushed.advance(1000);

        assertEquals(10, answers.size());
        assertEquals(
                List.of(ResponseCode.FLUSH_DISK_TIMEOUT), answers.stream().distinct().toList());
    }

    @Test
    void anImpatientProducerIsAnsweredBeforeThoseAheadOfIt() {
        AckPolicy policy = policy(true, Duration.ofHours(1));
        policy.acknowledge(100, true, reply(), STORED);
        policy.acknowledge(200, true, 50, reply(), STORED);

        await().until(() -> !answers.isEmpty());
        flushed.advance(200);

        assertEquals(List.of(ResponseCode.FLUSH_DISK_TIMEOUT, ResponseCode.SUCCESS), answers);
    }

    @Test
    void itsTimerSleepsUntilADeadlineIsNear() {
        AckPolicy policy = policy(true, Duration.ofMillis(500));

        policy.acknowledge(100, true, reply(), STORED);

        await().until(() -> !answers.isEmpty());
        assertTrue(timer.getCompletedTaskCount() <= 1, timer.getCompletedTaskCount() + " looks");
    }

    @Test
    void answersAtALateDeadlineAfterAnEarlyOne() {
        AckPolicy policy = policy(true, Duration.ofMillis(1200));
        policy.acknowledge(100, true, reply(), STORED);
        policy.acknowledge(200, true, 10, reply(), STORED);

        await().until(() -> answers.size() == 2);

        assertEquals(
                List.of(ResponseCode.FLUSH_DISK_TIMEOUT), answers.stream().distinct().toList());
    }

    @Test
    void reportsAPermanentFlushFailure() {
        AckPolicy policy = policy(true, Duration.ofSeconds(60));
        policy.acknowledge(100, true, reply(), STORED);

        flushed.fail(new IOException("no such device"));
        policy.acknowledge(200, true, reply(), STORED);

        assertEquals(
                List.of(ResponseCode.FLUSH_DISK_TIMEOUT, ResponseCode.FLUSH_DISK_TIMEOUT), answers);
    }

    @Test
    void waitsForReplicasAlsoWithoutAFlush() {
        FixedReplicas replicas = new FixedReplicas(true, 100);
        AckPolicy policy = policy(false, Duration.ofSeconds(60), replicas);

        policy.acknowledge(100, true, reply(), STORED);
        assertEquals(List.of(), answers);
        flushed.advance(100);

        assertEquals(List.of(ResponseCode.SUCCESS), answers);
    }

    @Test
    void saysThatNoSlaveHasTheMessage() {
        policy(false, Duration.ofSeconds(60), new FixedReplicas(false, 0))
                .acknowledge(100, true, reply(), STORED);
        AckPolicy lostItsReplica =
                policy(true, Duration.ofSeconds(60), new FixedReplicas(true, 50));
        lostItsReplica.acknowledge(100, true, reply(), STORED);
        flushed.advance(100);

        assertEquals(
                List.of(ResponseCode.SLAVE_NOT_AVAILABLE, ResponseCode.SLAVE_NOT_AVAILABLE),
                answers);
    }

    @Test
    void saysThatASlaveIsLate() {
        AckPolicy policy = policy(false, Duration.ofMillis(50), new FixedReplicas(true, 0));

        policy.acknowledge(100, true, reply(), STORED);

        await().until(() -> answers.size() == 1);
        assertEquals(List.of(ResponseCode.FLUSH_SLAVE_TIMEOUT), answers);
    }

    @Test
    void aMasterThatMayBeReplacedDoesNotReportSuccess() {
        policy(false, Duration.ofMillis(50), new FixedReplicas(true, 0))
                .acknowledge(100, true, reply(), AckPolicy.Answers.PLAIN);

        await().until(() -> answers.size() == 1);
        assertEquals(List.of(ResponseCode.SYSTEM_ERROR), answers);
    }

    /** Replicas of an elected master that have the log up to some offset. */
    private record FixedReplicas(boolean areAwaited, long end) implements Replicas {
        @Override
        public boolean have(long endOffset) {
            return endOffset <= end;
        }

        @Override
        public boolean mayDiscard(long endOffset) {
            return !have(endOffset);
        }

        @Override
        public Optional<RequestRefused> shortage() {
            return Optional.empty();
        }
    }
}
