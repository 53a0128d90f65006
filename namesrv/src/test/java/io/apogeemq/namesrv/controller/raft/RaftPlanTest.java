package io.apogeemq.namesrv.controller.raft;

import static io.apogeemq.common.Deadlines.awaitServers;
import static io.apogeemq.namesrv.controller.raft.RaftConfig.Start.FOUND;
import static io.apogeemq.namesrv.controller.raft.RaftConfig.Start.JOIN;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.error.MqException;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.model.PutPlan;
import io.apogeemq.remoting.protocol.controller.StoredPlan;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The controllers of nodes, whose plan lists the old and the new members during a change. */
@Live
class RaftPlanTest extends RaftGroupFixture {

    @Test
    @GateOnly
    void aGroupGrowsSwapsAndShrinksByOneRequestEach() throws Exception {
        ControllerState expected = stoppedSingleMember();
        start("n0", JOIN);
        join("n1", "n2");
        set("n0", "n1", "n2");

        stop("n2"); // a dead member is swapped
        join("n3");
        set("n0", "n1", "n3");

        join("n4", "n5", "n6"); // and so are all three, with the leader
        List<String> former = List.of("n0", "n1", "n3");
        tellFirst(former, "n4");
        set("n4", "n5", "n6");
        for (String removed : former) {
            running.get(removed).node.ended().get(60, TimeUnit.SECONDS);
        }

        set("n5");
        assertEquals("n5", leaderId());
        assertEquals(expected, confirmedState());
    }

    @Test
    @GateOnly
    void newMembersFoundNoGroupWhileTheOldOneIsDown() {
        ControllerState expected = stoppedSingleMember();
        start("n0", JOIN);
        join("n1", "n2");
        stop("n0");
        stop("n2");

        assertMentions("has no data", assertThrows(MqException.class, () -> start("n2", JOIN)));
        assertEquals(Map.of(), running.get("n1").node.members());

        start("n0", JOIN);
        startJoining("n2");
        set("n0", "n1", "n2");
        stop("n0");
        assertEquals(expected, confirmedState());
    }

    /** The leader has logged a step of the change, which nobody else has, and needs a new member's vote. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @GateOnly
    void allMembersRestartInTheMiddleOfAChange(boolean isFirstStep) throws Exception {
        ControllerState expected = stoppedSingleMember();
        start("n0", JOIN);
        join("n1", "n2");
        RaftMember old = leader();
        // After a pause one of them could take the lead, and finish the change.
        List.of("n1", "n2").forEach(id -> running.get(id).mute(true));
        CompletableFuture<Void> logged =
                old.withhold(
                        (to, entry) ->
                                entry.getConfigurationEntry().getPeersCount() == 3
                                        && (entry.getConfigurationEntry().getOldPeersCount() > 0)
                                                == isFirstStep);
        // On a busy machine a change may be refused, or be given up before it is logged.
        await().atMost(LONG).until(() -> old.node.setMembers(peers), attempt -> logged.isDone());
        assertFails("", old.node.setMembers(peers)); // not done, though it names these members
        assertFails("are moving", old.node.submit(new PutPlan(0, new StoredPlan(1, "next"))));
        stopAll();

        peers.keySet().forEach(this::startJoining);

        assertEquals(expected, confirmedState());
        set("n0", "n1", "n2");
    }

    /** No member that stays gets the entry that begins to drop the leader, until all have restarted. */
    @Test
    @GateOnly
    void allMembersRestartWhileTheLeaderIsReplaced() {
        ControllerState expected = stoppedSingleMember();
        start("n0", JOIN);
        join("n1");
        BiPredicate<String, LogEntryProto> dropsOne =
                (to, entry) ->
                        entry.getConfigurationEntry().getPeersCount() == 1
                                && entry.getConfigurationEntry().getOldPeersCount() > 0;
        var logged =
                CompletableFuture.anyOf(
                        running.get("n0").withhold(dropsOne), running.get("n1").withhold(dropsOne));
        await().atMost(LONG)
                .until(
                        () -> leader().node.setMembers(peers.tailMap("n1")),
                        attempt -> logged.isDone());

        stopAll();
        peers.keySet().forEach(this::startJoining);

        set("n1");
        assertEquals(expected, confirmedState());
    }

    @Test
    @GateOnly
    void anAddedMemberMayLeadAfterARestartInTheMiddleOfAChange() {
        ControllerState expected = stoppedSingleMember();
        start("n0", JOIN);
        join("n1", "n2");
        List.of("n1", "n2").forEach(id -> running.get(id).mute(true));
        RaftMember old = leader();
        old.lose(to -> false, to -> old.node.members().size() == 3);
        await().atMost(LONG)
                .until(
                        () -> old.node.setMembers(peers),
                        attempt -> running.get("n1").node.members().size() == 3);
        await().atMost(LONG).until(() -> !running.get("n1").node.isNewcomer());
        stopAll();

        start("n0", JOIN);
        running.get("n0").mute(true);
        startJoining("n1");

        assertEquals(expected, confirmedState());
    }

    /** The other two vote for it, but never hear of the change. */
    @Test
    void aLeaderThatIsElectedInTheMiddleOfAShrinkCannotLeadBesideTheFormerMembers() {
        startThree();
        running.values()
                .forEach(
                        it ->
                                it.withhold(
                                        (to, entry) ->
                                                entry.getConfigurationEntry().getOldPeersCount()
                                                        > 0));
        RaftMember first = running.get("n0");
        List<RaftMember> others = List.of(running.get("n1"), running.get("n2"));
        await().atMost(LONG)
                .until(
                        () -> {
                            running.values().forEach(it -> it.node.setMembers(peers.headMap("n1")));
                            return first.node.members().size() < 3;
                        });
        others.forEach(it -> it.cutOff(true));
        stop("n0");
        start("n0", JOIN);
        RaftMember staying = running.get("n0");
        staying.withhold((to, entry) -> true);
        others.forEach(it -> it.mute(true));
        others.forEach(it -> it.cutOff(false));
        awaitServers().until(() -> staying.node.division().getInfo().isLeader());

        staying.cutOff(true);
        others.forEach(it -> it.mute(false));
        awaitServers().until(() -> others.stream().anyMatch(it -> it.node.isLeading()));

        assertFails("not the leader", staying.node.confirmedState());
    }

    @Test
    void twoEmptiedMembersFollowTheThirdThoughThePlanListsAFourth() throws IOException {
        list("n1", "n4", "n7");
        peers.keySet().forEach(id -> start(id, FOUND));
        commit("a");
        ControllerState expected = confirmedState();
        awaitVoters();
        await().atMost(LONG).until(() -> running.get("n7").node.state().equals(expected));
        stopAll();
        delete("n1");
        delete("n4");

        list("n8");
        List.of("n7", "n8", "n1", "n4").forEach(this::startJoining);

        assertEquals(expected, confirmedState());
    }

    @Test
    void aLaterIdKeepsTheDataOfTheFormerOneAside() throws IOException {
        stoppedSingleMember();
        peers.clear();
        list("n1");
        start("n1", FOUND);
        commit("b");
        Files.move(folder.resolve("n0"), folder.resolve("n2"));
        list("n2");
        var later = new RaftConfig("test", "n2", peers, folder.resolve("n2"), JOIN);
        assertFalse(RaftNode.hasData(later));

        startJoining("n2");
        set("n2");

        assertEquals(List.of("b"), List.copyOf(confirmedState().groups().keySet()));
        assertTrue(RaftNode.hasData(later));
        assertEquals(1, folder.resolve("n2/removed").toFile().list().length);
    }

    @Test
    void aMemberGivesUpDataThatNamesOnlyFormerMembers() throws IOException {
        list("n0", "n1", "n2");
        peers.keySet().forEach(id -> start(id, FOUND));
        commit("a");
        awaitVoters();
        stopAll();
        peers.keySet().retainAll(List.of("n0"));
        list("n3", "n4");
        peers.keySet().forEach(this::startJoining);

        RaftMember stuck = running.get("n0");
        stuck.node.giveUpData("it is stuck");

        assertFails("it is stuck; its next start", stuck.node.ended());
        stopAll();
        peers.keySet().forEach(id -> start(id, FOUND));
        commit("b");
        assertEquals(List.of("b"), List.copyOf(confirmedState().groups().keySet()));
        assertEquals(peers, leader().node.members());
        assertEquals(1, folder.resolve("n0/diverged").toFile().list().length);
    }

    /**
     * Only these members get the change that adds that one, until they all have it. A removed member that has missed it
     * knows nobody who could tell it later.
     */
    private void tellFirst(List<String> ids, String added) {
        List<String> addresses = ids.stream().map(peers::get).toList();
        List<RaftMember> members = ids.stream().map(running::get).toList();
        BiPredicate<String, LogEntryProto> isTooEarly =
                (to, entry) ->
                        !addresses.contains(to)
                                && entry.getConfigurationEntry().getPeersList().stream()
                                        .anyMatch(it -> it.getId().toStringUtf8().equals(added))
                                && !members.stream()
                                        .allMatch(it -> it.node.members().containsKey(added));
        members.forEach(it -> it.withhold(isTooEarly));
    }

    private void list(String... ids) {
        for (String id : ids) {
            peers.put(id, "127.0.0.1:" + TestPorts.next());
        }
    }

    private void join(String... ids) {
        list(ids);
        List.of(ids).forEach(this::startJoining);
    }

    /** Tries again as a node does, since the member with the data may answer too late. */
    private void startJoining(String id) {
        await().atMost(LONG)
                .pollInSameThread()
                .ignoreException(MqException.class)
                .untilAsserted(() -> start(id, JOIN));
    }

    /** Repeats the change until a leader among these members confirms it. */
    private void set(String... ids) {
        SortedMap<String, String> members = new TreeMap<>(peers);
        members.keySet().retainAll(List.of(ids));
        await().atMost(LONG)
                .ignoreExceptionsMatching(
                        it ->
                                it instanceof ExecutionException
                                        || it instanceof IllegalStateException)
                .untilAsserted(
                        () -> {
                            String leader = leaderId();
                            running.get(leader).node.setMembers(members).get();
                            assertTrue(members.containsKey(leader));
                            assertEquals(members, running.get(leader).node.members());
                        });
        awaitVoters();
    }
}
