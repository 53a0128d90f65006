package io.apogeemq.broker.pop;

import static io.apogeemq.broker.pop.Popper.HOUR;
import static io.apogeemq.broker.pop.Popper.bodies;
import static io.apogeemq.broker.pop.Popper.counted;
import static io.apogeemq.remoting.code.ResponseCode.RECEIPT_EXPIRED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an orderly group gets again. Messages and counts are those that Apache's broker 5.5.1 gives. */
@Live
class OrderlyPopTest extends WithOneBroker {
    @Test
    void allFromTheFirstOpenMessageComesAgainWhenTheTimeEnds() {
        Popper group = Popper.of(broker, "Expiry", 1);
        group.send(0, "m0", "m1", "m2");
        group.ackAll(pop(group, 32, "a").subList(1, 3));
        group.send(0, "m3");
        endTime();

        List<PoppedMessage> second = pop(group, 32, "b");

        assertEquals("m0:1 m1:1 m2:1 m3:0", counted(second));
        group.ackAll(List.of(second.get(3), second.get(1)));
        group.send(0, "m4");
        endTime();
        List<PoppedMessage> third = pop(group, 32, "c");
        assertEquals("m0:2 m1:2 m2:2 m3:1 m4:0", counted(third));
        group.ackAll(third.subList(0, 1));
        assertEquals(1, group.committed(0));
        endTime();
        assertEquals("m1:3 m2:3 m3:2 m4:1", counted(pop(group, 32, "")));
    }

    @Test
    void whatASmallerPopLeavesOutIsNewAgain() {
        Popper group = Popper.of(broker, "Smaller", 1);
        group.send(0, "m0", "m1", "m2", "m3");
        List<PoppedMessage> first = pop(group, 3, "a");
        group.ackAll(first.subList(1, 2));
        endTime();

        List<PoppedMessage> second = pop(group, 1, "b");

        assertEquals("m0:1", counted(second));
        assertEquals(RECEIPT_EXPIRED, group.ack(first.get(2).receipt()));
        group.ackAll(second);
        assertEquals("m1:0 m2:0 m3:0", counted(pop(group, 32, "c")));
    }

    @Test
    void theQueueWaitsForTheLongestChangedTime() {
        Popper group = Popper.of(broker, "Changed", 1);
        group.send(0, "m0", "m1", "m2");
        List<PoppedMessage> first = pop(group, 32, "a");
        group.ackAll(first.subList(1, 2));
        group.change(first.get(2).receipt(), 9 * HOUR);
        group.send(0, "m3");
        endTime();
        assertEquals(List.of(), group.pop("order", true, "pollTime", 300));

        group.fail(first.get(2));

        assertEquals("m0:1 m1:1 m2:1 m3:0", counted(pop(group, 32, "b")));
    }

    @Test
    void aRepeatedAttemptGetsAllFromTheFirstOpenMessageAndCountsNothing() {
        Popper group = Popper.of(broker, "Repeat", 1);
        group.send(0, "m0", "m1", "m2");
        group.ackAll(pop(group, 32, "a").subList(1, 2));
        group.send(0, "m3");

        assertEquals("m0:0 m1:0 m2:0 m3:0", counted(pop(group, 32, "a")));
        assertEquals("m0:0 m1:0", counted(pop(group, 2, "a")));
        endTime();
        assertEquals("m0:0 m1:0 m2:0 m3:0", counted(pop(group, 32, "a")));
        endTime();
        assertEquals("m0:1 m1:1 m2:1 m3:1", counted(pop(group, 32, "b")));
        assertEquals("m0:1 m1:1 m2:1 m3:1", counted(pop(group, 32, "b")));
    }

    @Test
    void messagesComeAgainAtTheLimitOfLeases(@TempDir Path directory) {
        try (BrokerFixture own = new BrokerFixture(directory, "maxPopLeases=2")) {
            Popper group = Popper.of(own, "Limited", 1);
            group.send(0, "m0", "m1", "m2");
            assertEquals("m0:0 m1:0", counted(pop(group, 32, "a")));

            own.skip(Duration.ofHours(2));

            assertEquals("m0:1 m1:1", counted(pop(group, 32, "b")));
        }
    }

    @Test
    void aSlowConsumerThatNeverFailsGetsNoDeadLetter() {
        Popper group = Popper.of(broker, "Slow", 1);
        group.setGroup("'retryMaxTimes':1");
        group.send(0, "m0", "m1", "m2", "m3");

        for (int round = 0; round < 4; round++) {
            List<PoppedMessage> popped = pop(group, 32, "");
            assertEquals("m" + round, bodies(popped).get(0));
            group.ackAll(popped.subList(0, 1));
            endTime();
        }

        assertEquals(0, broker.maxOffset("%DLQ%SlowGroup", 0));
    }

    private static List<PoppedMessage> pop(Popper group, int max, String attemptId) {
        return group.next("order", true, "maxMsgNums", max, "attemptId", attemptId);
    }

    private static void endTime() {
        broker.skip(Duration.ofHours(2));
    }
}
