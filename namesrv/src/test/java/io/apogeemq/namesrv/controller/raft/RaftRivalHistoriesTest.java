package io.apogeemq.namesrv.controller.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.namesrv.controller.model.ControllerState;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** More ways in which a member comes to have decisions that the other two lack. */
@Live
@GateOnly
class RaftRivalHistoriesTest extends RaftRollbackFixture {
    /** Without a snapshot, as after a power cut, the member replays its log. */
    @Test
    void aMemberThatHasCrashedFollowsToo() throws IOException {
        stopAndCopyThePair();
        peers.keySet().forEach(this::start);
        write("lost", 0, 2);
        copy("n2", "crashed");
        stopAndRollBackThePair();
        rollBack("n2", "crashed");
        PAIR.forEach(this::start);
        ControllerState served = write("new", 0, 2);

        start("n2");

        assertEquals(served, awaitOneState());
        assertGoesOnWithout("n0");
    }

    @Test
    void aStallOfTheLeaderDoesNotLetTheOtherHistoryWin() throws IOException {
        stopAndCopyThePair();
        peers.keySet().forEach(this::start);
        write("lost", 2, 1);
        stopAndRollBackThePair();
        PAIR.forEach(this::start);
        ControllerState served = write("new", 0, 1);
        PAIR.forEach(id -> running.get(id).mute(true));
        await().atMost(LONG)
                .until(() -> running.values().stream().noneMatch(it -> it.node.isLeading()));

        start("n2");
        await().during(Duration.ofSeconds(3))
                .atMost(LONG)
                .until(() -> !running.get("n2").node.division().getInfo().isLeader());
        PAIR.forEach(id -> running.get(id).mute(false));

        assertEquals(served, awaitOneState());
    }

    @Test
    void twoHistoriesBecomeOneIfNeitherIsServed() throws IOException {
        stopAndCopyThePair();
        peers.keySet().forEach(this::start);
        write("later", 3, 1);
        stopAndRollBackThePair();
        PAIR.forEach(this::start);
        write("earlier", 0, 1);
        stopAll();

        start("n2");
        PAIR.forEach(this::start);

        awaitOneState();
        assertGoesOnWithout("n2");
    }

    @Test
    void aMemberThatWasOnlyCutOffFollowsToo() throws IOException {
        stopAndCopyThePair();
        peers.keySet().forEach(this::start);
        write("lost", 0, 2);
        running.get("n2").cutOff(true);
        for (String id : PAIR) {
            stop(id);
            rollBack(id, "old-" + id);
        }
        PAIR.forEach(this::start);
        await().atMost(LONG).until(() -> !running.get("n2").node.isLeading());
        commit("new");

        running.get("n2").cutOff(false);

        awaitOneState();
        assertGoesOnWithout("n0");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aMemberFollowsAGroupThatWasFoundedAnew(int oldTerms) throws IOException {
        write("lost", oldTerms, 1);
        stopAll();
        for (String id : PAIR) {
            delete(id);
        }
        PAIR.forEach(this::start);
        ControllerState served = write("new", 0, 2);

        start("n2");

        assertEquals(served, awaitOneState());
        assertKeepsItsOldData("n2", "lost0");
        assertGoesOnWithout("n0");
    }

    @Test
    void theNewestOfThreeAgesFollowsIfItComesLate() throws IOException {
        copyAtThreeMoments();
        stopAndRollBackThePair();
        rollBack("n2", "old-n2");
        PAIR.forEach(this::start);
        ControllerState served = write("new", 0, 0);

        start("n2");

        assertEquals(served, awaitOneState());
        assertKeepsItsOldData("n2", "before-n2");
    }
}
