package io.apogeemq.namesrv.controller.raft;

import static org.awaitility.Awaitility.await;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.server.TestPorts;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Three real members decide all the time, while a {@link Switchboard} mixes up their calls. It takes its seeds as {@link RaftRandomFaultsTest} does. */
@Live
@GateOnly
@Execution(ExecutionMode.CONCURRENT) // only if JUnit's parallel execution is switched on
class RaftCallOrderTest extends SupervisedGroup {
    private static final int ROUNDS = 80;
    private static final Duration TICK = Duration.ofMillis(50);

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.apogeemq.namesrv.controller.raft.RaftRandomFaultsTest#seeds")
    void eachTermHasOneLeaderAndNothingCommittedIsLost(long seed) {
        for (int i = 0; i < 3; i++) {
            wanted.put("s" + seed + "n" + i, "127.0.0.1:" + TestPorts.next());
        }
        beginChange();
        settle();
        var random = new Random(seed);
        var board = new Switchboard(random.nextLong());
        running.forEach(
                (id, member) ->
                        member.carryCallsBy(
                                (to, request, send) -> board.carry(id, to, request, send)));

        for (int round = 0; round < ROUNDS; round++) {
            var ticks = new AtomicInteger(4 + random.nextInt(14));
            await().atMost(LONG)
                    .pollInSameThread()
                    .pollInterval(TICK)
                    .until(
                            () -> {
                                work();
                                return ticks.decrementAndGet() == 0;
                            });
            board.endRound();
        }

        settle();
        assertNothingIsLost();
        assertOneLeaderInEachTerm();
    }
}
