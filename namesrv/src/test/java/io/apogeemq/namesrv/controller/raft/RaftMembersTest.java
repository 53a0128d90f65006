package io.apogeemq.namesrv.controller.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.namesrv.controller.model.ApplyBrokerId;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.remoting.server.TestPorts;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members are added to a group and removed from it. */
@Live
class RaftMembersTest extends RaftGroupFixture {
    @Test
    void aGroupChangesOnlyInWaysThatLeaveAMajority() throws Exception {
        ControllerState expected = stoppedSingleMember(); // so there is a snapshot to install
        start("n0");
        RaftNode first = leader().node;
        peers.put("n1", "127.0.0.1:" + TestPorts.next());
        peers.put("n2", "127.0.0.1:" + TestPorts.next());
        assertFails("last controller", first.removeMember("n0"));
        assertFails("none of the controllers", first.removeMember("n1"));
        assertFails("start it first", first.addMember("n1", peers.get("n1")));
        start("n1");
        start("n2");
        awaitRefusal("is controller 'n2'", () -> first.addMember("n1", peers.get("n2")));
        assertFails("choose another id", first.addMember("n0", peers.get("n2")));

        for (String id : List.of("n1", "n2")) {
            add(id);
        }
        awaitVoters();
        stop("n0");
        assertEquals(expected, confirmedState());
        awaitRefusal("no majority", () -> leader().node.removeMember("n1"));

        await().atMost(LONG)
                .until(
                        () -> {
                            RaftNode node = leader().node;
                            return !node.removeMember("n0")
                                    .handle((done, failure) -> node.members())
                                    .get()
                                    .containsKey("n0");
                        });
        start("n0");
        running.get("n0").skip(LONG); // it learns of its removal only when it asks for votes
        running.get("n0").node.ended().get(60, TimeUnit.SECONDS);

        RaftNode last = leader().node;
        stop(last.equals(running.get("n1").node) ? "n2" : "n1");
        assertFails("not the leader", last.confirmedState());
    }

    @Test
    @GateOnly
    void aMemberThatHasMissedAChangeVotesForTheNewOne() {
        startThree();
        stop("n0");
        peers.put("n3", "127.0.0.1:" + TestPorts.next());
        start("n3", RaftConfig.Start.JOIN);
        peers.remove("n2");
        await().atMost(LONG)
                .ignoreException(ExecutionException.class)
                .untilAsserted(() -> leader().node.setMembers(peers).get());
        stop("n2");
        commit("b");
        awaitVoters();

        stop("n1");
        start("n0", RaftConfig.Start.JOIN);

        commit("c");
        assertEquals(Set.of("a", "b", "c"), confirmedState().groups().keySet());
        awaitAgreement();
    }

    /** As leader it would ignore each change until its log had reached that index. */
    @Test
    void aSnapshotBringsNoMembersFromBeyondTheLog() {
        stoppedSingleMember();
        start("n0");
        peers.put("n1", "127.0.0.1:" + TestPorts.next());
        start("n1");
        var joiner = running.get("n1").node.division();
        leader().withhold((to, entry) -> true);

        await().atMost(LONG)
                .until(
                        () -> {
                            leader().node.addMember("n1", peers.get("n1"));
                            return joiner.getRaftConf().getLogEntryIndex() >= 0;
                        });

        assertEquals(
                joiner.getRaftLog().getSnapshotIndex(), joiner.getRaftConf().getLogEntryIndex());
    }

    /** No command follows, whose answer would tell the leader how far the new member is. */
    @ParameterizedTest
    @CsvSource({"false,1", "false,2", "false,3", "true,1", "true,2", "true,3"})
    @GateOnly
    void anIdleGroupAddsAMemberWhoseAnswerIsLost(boolean hasSnapshot, int lostAnswer) {
        if (hasSnapshot) {
            stoppedSingleMember();
        } else {
            choosePorts(1);
        }
        start("n0");
        commit("b");
        peers.put("n1", "127.0.0.1:" + TestPorts.next());
        start("n1");
        leader().loseAnswer(lostAnswer);

        add("n1");

        awaitVoters();
        assertEquals(peers, leader().node.members());
    }

    private void add(String id) {
        await().atMost(LONG)
                .ignoreException(ExecutionException.class)
                .untilAsserted(() -> leader().node.addMember(id, peers.get(id)).get());
    }

    @Test
    void aLeaderThatRemovesItselfAnswersTheCommandsThatComeMeanwhile() throws Exception {
        choosePorts(3);
        peers.keySet().forEach(this::start);
        commit("a");
        awaitVoters();
        String id = leaderId();
        RaftNode leaving = running.get(id).node;
        FutureTask<Void> commands =
                new FutureTask<>(
                        () -> {
                            while (!leaving.ended().isDone()) {
                                leaving.submit(new ApplyBrokerId("c", "a", 1, "code"));
                                LockSupport.parkNanos(1_000_000);
                            }
                        },
                        null);
        Thread thread = new Thread(commands, "commands");
        thread.setDaemon(true);
        thread.start();

        await().atMost(LONG)
                .ignoreException(ExecutionException.class)
                .until(
                        () -> {
                            if (leader().node.members().containsKey(id)) {
                                leader().node.removeMember(id).get();
                            }
                            return leaving.ended().isDone();
                        });

        commands.get(LONG.toSeconds(), TimeUnit.SECONDS);
    }
}
