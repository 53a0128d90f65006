package io.apogeemq.namesrv.controller.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.namesrv.controller.model.ApplyBrokerId;
import io.apogeemq.namesrv.controller.model.ControllerState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members come back from snapshots of their disks. */
@Live
class RaftRollbackTest extends RaftRollbackFixture {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRolledBackFollowerCatchesUpInAQuietGroup(boolean isLogPurged) throws IOException {
        String follower = leaderId().equals("n0") ? "n1" : "n0";
        stop(follower);
        copy(follower, "old");
        for (int i = 0; isLogPurged && i < 2; i++) {
            commit("b");
            restartAll();
        }
        start(follower);
        commit("c");
        ControllerState expected = awaitOneState();

        stop(follower);
        rollBack(follower, "old");
        start(follower);

        assertEquals(expected, awaitOneState());
        assertEquals(List.of(), membersThatGaveUp());
    }

    @Test
    @GateOnly
    void threeMembersOfDifferentAgesElectTheNewest() throws IOException {
        copyAtThreeMoments();
        commit("forgotten");
        stopAll();
        for (String id : peers.keySet()) {
            rollBack(id, "old-" + id);
        }

        start("n2");
        running.get("n2").mute(true);
        PAIR.forEach(this::start);
        await().during(Duration.ofSeconds(3))
                .atMost(LONG)
                .until(() -> running.values().stream().noneMatch(it -> it.node.isLeading()));
        running.get("n2").mute(false);

        assertEquals(
                Set.of("a", "before-n0", "before-n1", "before-n2"),
                awaitOneState().groups().keySet());
        assertEquals(List.of(), membersThatGaveUp());
    }

    /** Each restart begins a term, and each command makes the log longer. */
    @ParameterizedTest
    @CsvSource({"0,1,0,1", "0,6,0,1", "2,1,0,9", "0,9,2,1"})
    void aMemberWithAnotherHistoryFollowsThePairThatServes(
            int lostTerms, int lostCommands, int newTerms, int newCommands) throws IOException {
        stopAndCopyThePair();
        peers.keySet().forEach(this::start);
        write("lost", lostTerms, lostCommands);
        stopAndRollBackThePair();
        PAIR.forEach(this::start);
        ControllerState served = write("new", newTerms, newCommands);

        start("n2");

        assertEquals(served, awaitOneState());
        assertEquals(List.of("n2"), membersThatGaveUp());
        assertKeepsItsOldData("n2", "lost0");
        assertGoesOnWithout("n0");
    }

    @Test
    void aHealthyGroupGivesUpNothing() {
        for (int round = 0; round < 6; round++) {
            String leader = leaderId();
            RaftMember former = running.get(leader);
            former.cutOff(true);
            former.node.submit(new ApplyBrokerId("c", "unconfirmed" + round, 1, "code"));
            commit("b" + round);
            if (round % 2 == 0) {
                former.cutOff(false);
            } else {
                stop(leader);
                start(leader);
            }
            commit("c" + round);
        }

        awaitOneState();
        assertEquals(List.of(), membersThatGaveUp());
    }
}
