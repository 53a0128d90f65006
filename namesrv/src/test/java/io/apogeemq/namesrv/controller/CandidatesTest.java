package io.apogeemq.namesrv.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.namesrv.FakeConnection;
import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.Command;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.model.ElectMaster;
import io.apogeemq.namesrv.controller.model.RegisterBroker;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Condition;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Room;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Standing;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import io.apogeemq.remoting.protocol.controller.FlushTimes;
import io.apogeemq.remoting.protocol.register.BrokerHeartbeatRequestHeader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Members 1, the master, 2 and 3, all in sync, from a snapshot without generations. */
class CandidatesTest {
    private static final String SNAPSHOT =
"""
{"groups":[{"cluster":"c","epoch":1,"inSync":[1,2,3],"inSyncEpoch":2,"master":1,"name":"a","nextId":4,"members":{
1:{"address":"h:1","checkCode":"x"},2:{"address":"h:2","checkCode":"y"},3:{"address":"h:3","checkCode":"z"}}}]}
""";

    private final ManualClock clock = new ManualClock();
    private final Heartbeats heartbeats = new Heartbeats(clock);
    private SickNodes.Members sick = SickNodes.Members.NONE;
    private ControllerState state =
            ControllerState.read(WireJson.file(SNAPSHOT.getBytes(StandardCharsets.UTF_8)));

    @Test
    void aMasterShortOfSpaceHandsOverOnlyToAMemberWithAmpleRoom() {
        report(1, 9, Condition.READY, Room.SHORT);
        report(2, 9, Condition.READY, Room.TIGHT);
        report(3, 8, Condition.RECOVERING, Room.AMPLE);
        assertEquals(1, elect());

        report(3, 8, Condition.READY, Room.AMPLE);
        assertTrue(candidates().mustMasterYield());
        assertEquals(1, elect()); // it has time for that

        sick = sick.withOverdueMaster();
        assertEquals(3, elect());
        assertEquals(Set.of(1L, 2L, 3L), group().inSync());
        assertEquals(Set.of(1L), candidates().absent());
        assertEquals(ElectionReason.MASTER_LEFT, group().reason());
    }

    @Test
    void theLeadReturnsWhileAllDisksAreNearTheirLimit() {
        var broker = new BrokerHeartbeatRequestHeader("c", "h:3", "a", 3, 1, 9, 0, 1500, 0);
        heartbeats.onHeartbeat(
                new ControllerHeartbeatRequestHeader(
                        broker,
                        Condition.READY,
                        true,
                        Room.TIGHT,
                        Set.of(),
                        true,
                        false,
                        Standing.ELSEWHERE,
                        0,
                        Set.of(),
                        Set.of(),
                        0,
                        FlushTimes.UNKNOWN,
                        0,
                        0),
                new FakeConnection());
        report(1, 9, Condition.READY, Room.AMPLE);
        assertEquals(Optional.empty(), candidates().returnsTo());

        report(1, 9, Condition.READY, Room.TIGHT);
        assertEquals(Optional.of(3L), candidates().returnsTo());
    }

    @Test
    void aMasterThatIsStuckHandsOverToAnyMemberBelowItsLimit() {
        sick = sick.withOverdueMaster();
        report(1, 9, Condition.READY, Room.STUCK);
        report(2, 9, Condition.READY, Room.SHORT);
        assertEquals(1, elect());

        report(3, 8, Condition.READY, Room.TIGHT);
        assertEquals(3, elect());
    }

    @Test
    void onlyAHungMasterGivesWayToAFullDisk() {
        report(1, 9, Condition.READY, Room.AMPLE);
        report(2, 9, Condition.READY, Room.STUCK);
        sick = new SickNodes.Members(Set.of(1L), Set.of(), true);
        assertEquals(1, elect());

        sick = new SickNodes.Members(Set.of(1L), Set.of(1L), true);
        assertEquals(2, elect());
    }

    @Test
    void aSlowMasterHasTimeToYield() {
        report(1, 9, Condition.READY, Room.AMPLE);
        report(2, 9, Condition.READY, Room.TIGHT);
        sick = new SickNodes.Members(Set.of(1L), Set.of(), false);
        assertEquals(1, elect());

        sick = new SickNodes.Members(Set.of(1L), Set.of(), true);
        assertEquals(2, elect());

        sick = new SickNodes.Members(Set.of(1L), Set.of(), false);
        assertEquals(2, elect());
        assertTrue(candidates().absent().contains(1L));
    }

    @Test
    void aSickMemberLeadsOnlyIfNoOtherCan() {
        heartbeats.checkEnd("a", 1, () -> true);
        sick = new SickNodes.Members(Set.of(2L), Set.of(), false);
        report(2, 9, Condition.READY, Room.AMPLE);
        report(3, 8, Condition.READY, Room.TIGHT);
        assertEquals(3, elect());

        report(3, 8, Condition.LEAVING, Room.TIGHT);
        assertEquals(2, elect());

        sick = new SickNodes.Members(Set.of(2L), Set.of(), true);
        assertEquals(2, elect());
    }

    @Test
    void aMemberShortOfSpaceIsTheLastChoice() {
        restart(1);
        report(2, 9, Condition.READY, Room.SHORT);
        report(3, 8, Condition.READY, Room.AMPLE);
        assertEquals(3, elect());

        restart(3);
        assertEquals(2, elect());
    }

    @Test
    void aRestoredGroupWaitsForAnOperatorWhoNeedNotStopIt() {
        restart(1);
        for (long id = 1; id <= 3; id++) {
            report(id, id, Condition.OUTDATED, Room.AMPLE);
        }
        assertEquals(BrokerGroup.NO_BROKER, elect());

        apply(candidates().named(2, false, new TreeSet<>()));
        assertEquals(2, elect());
        assertEquals(ElectionReason.FORCED, group().reason());
    }

    @Test
    void anOutdatedMemberNeverWinsByTheLongestLog() {
        restart(1);
        report(1, 5, Condition.OUTDATED, Room.AMPLE);
        report(2, 5, Condition.RECOVERING, Room.AMPLE);
        report(3, 4, Condition.RECOVERING, Room.AMPLE);
        assertEquals(BrokerGroup.NO_BROKER, elect());

        report(3, 6, Condition.RECOVERING, Room.AMPLE);
        assertEquals(3, elect());
    }

    @Test
    void aGenerationOutlastsSnapshotsAndBrokersThatKeepNone() {
        apply(new RegisterBroker("a", 2, "h:2", 7));
        restart(2);

        state = ControllerState.read(WireJson.file(state.toJson()));

        assertEquals(7, GroupAnswers.history(group(), 2, heartbeats).generation());
    }

    @Test
    void aControllerThatIgnoresTheCauseKeepsTheFailedMasterToo() {
        heartbeats.checkEnd("a", 1, () -> true);
        report(2, 9, Condition.READY, Room.AMPLE);
        String entry = new String(election().toJson(), StandardCharsets.UTF_8);
        BrokerGroup ofEarlierRelease = replayed(entry.replace("cause", "ignored"));

        assertEquals(2, elect());

        assertEquals(ElectionReason.MASTER_FAILED, group().reason());
        assertEquals(Set.of(1L, 2L, 3L), group().inSync());
        assertEquals(Set.of(1L, 3L), candidates().absent());
        assertEquals(
                group().toString().replace("MASTER_FAILED", "OPERATOR"),
                ofEarlierRelease.toString());
    }

    @Test
    void anElectionInAnOldLogStillDropsTheFailedMaster() {
        BrokerGroup after =
                replayed(
                        """
                        {"allowsUnclean":false,"brokerName":"a","live":[{"condition":"READY","epoch":1,"id":2,"maxOffset":9,
                        "priority":0,"waitsForInSyncSet":true}],"stopped":[],"type":"electMaster","wanted":-1}
                        """);

        assertEquals(Set.of(2L), after.inSync());
        assertEquals(ElectionReason.MASTER_FAILED, after.reason());
    }

    @Test
    void aBrokerOfRocketMqBeginsAlone() {
        heartbeats.checkEnd("a", 1, () -> true);
        report(2, 9, Condition.READY, Room.TIGHT, false);

        assertEquals(2, elect());
        assertEquals(Set.of(2L), group().inSync());
    }

    private BrokerGroup replayed(String entry) {
        return state.apply(Command.read(WireJson.object(entry))).answer().group().orElseThrow();
    }

    private void report(long id, long logEnd, Condition condition, Room room) {
        report(id, logEnd, condition, room, true);
    }

    private void report(long id, long logEnd, Condition condition, Room room, boolean isOurs) {
        var broker =
                new BrokerHeartbeatRequestHeader("c", "h:" + id, "a", id, 1, logEnd, 0, 1500, 0);
        heartbeats.onHeartbeat(
                PlainHeartbeat.of(broker, condition, isOurs, room), new FakeConnection());
    }

    private void restart(long id) {
        heartbeats.onRegister("a", id, "h:" + id, new FakeConnection());
        apply(new RegisterBroker("a", id, "h:" + id, 0));
    }

    private long elect() {
        apply(election());
        return group().master();
    }

    private ElectMaster election() {
        ElectMaster best = candidates().best(true);
        Answer expected = state.apply(best).answer();
        return expected.isSuccess()
                ? candidates().keepingTheSet(best, expected.group().orElseThrow())
                : best;
    }

    private void apply(Command command) {
        state = state.apply(Command.read(WireJson.object(command.toJson()))).state();
    }

    private Candidates candidates() {
        return new Candidates(
                group(),
                heartbeats,
                heartbeats.forElection(group(), clock.nanoTime(), clock.nanoTime()),
                sick);
    }

    private BrokerGroup group() {
        return state.group("a").orElseThrow();
    }
}
