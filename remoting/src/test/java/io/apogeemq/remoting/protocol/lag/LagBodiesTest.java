package io.apogeemq.remoting.protocol.lag;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.TestSeed;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.QueueProgress;
import io.apogeemq.remoting.protocol.admin.ResetOffsetBody;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The arithmetic of lag, and its way over the wire. */
class LagBodiesTest {
    private final long seed = TestSeed.get();
    private final Random random = new Random(seed);

    @Test
    void noOffsetsMakeALagNegative() {
        for (int i = 0; i < 1000; i++) {
            QueueProgress progress = progress();

            Lag lag = Lag.of(progress);

            assertTrue(lag.ready() >= 0 && lag.inFlight() >= 0, progress + " seed " + seed);
            assertEquals(progress.behind(), lag.behind(), progress + " seed " + seed);
        }
    }

    @Test
    void aSumKnowsOnlyWhatAllPartsKnowUnlessOneNeverCatchesUp() {
        Lag foreign = Lag.of(new QueueProgress(10, 4, 0, 5));
        Lag stuck =
                new Lag(
                        7,
                        0,
                        0,
                        0,
                        OptionalLong.of(2),
                        OptionalLong.of(9),
                        OptionalLong.of(Lag.NEVER),
                        OptionalLong.of(9));

        Lag sum = Lag.sum(Stream.of(foreign, stuck));

        OptionalLong unknown = OptionalLong.empty();
        assertEquals(
                new Lag(12, 1, 0, 0, unknown, unknown, OptionalLong.of(Lag.NEVER), unknown), sum);
    }

    @Test
    void readsWhatItWrites() {
        for (int i = 0; i < 200; i++) {
            var queue = new QueueLag(i, progress(), lag());
            var topic =
                    new TopicLag(
                            "g",
                            "t",
                            "b",
                            lag(),
                            List.of(queue),
                            random.nextBoolean(),
                            random.nextBoolean(),
                            random.nextBoolean());
            var report = new LagReport(List.of(topic), i / 4.0, random.nextBoolean());
            var moves =
                    new OffsetMoves(
                            List.of(
                                    new OffsetMove(
                                            new MessageQueue("t", "b", i),
                                            maybe(),
                                            number(),
                                            maybe(),
                                            maybe())));

            assertEquals(report, WireJson.read(report.toJson(), LagReport.class), "seed " + seed);
            assertEquals(moves, OffsetMoves.fromJson(moves.toJson()), "seed " + seed);
            assertEquals(
                    moves.withoutDetails(),
                    ResetOffsetBody.fromJson(moves.toJson()),
                    "seed " + seed);
        }
    }

    @Test
    void takesTheAnswerOfAnotherBrokerAsMovesWithoutDetails() {
        var moves = new OffsetMoves(List.of(OffsetMove.to(new MessageQueue("t", "b", 1), 7)));

        assertEquals(moves, OffsetMoves.fromJson(moves.withoutDetails().toJson()));
    }

    private QueueProgress progress() {
        return new QueueProgress(number(), number(), number(), number());
    }

    private Lag lag() {
        return new Lag(number(), number(), number(), number(), maybe(), maybe(), maybe(), maybe());
    }

    private OptionalLong maybe() {
        return random.nextBoolean()
                ? OptionalLong.empty()
                : OptionalLong.of(random.nextBoolean() ? number() : Lag.NEVER);
    }

    private long number() {
        return random.nextBoolean() ? random.nextInt(3) : random.nextLong(1L << 40);
    }
}
