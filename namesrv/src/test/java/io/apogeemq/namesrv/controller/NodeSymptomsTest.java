package io.apogeemq.namesrv.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.namesrv.FakeConnection;
import io.apogeemq.namesrv.controller.SickNodes.Members;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Condition;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Room;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Standing;
import io.apogeemq.remoting.protocol.controller.FlushTimes;
import io.apogeemq.remoting.protocol.controller.SickNode;
import io.apogeemq.remoting.protocol.controller.SickNode.Symptom;
import io.apogeemq.remoting.protocol.register.BrokerHeartbeatRequestHeader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The sets a, b and c have the member with id n on the node mqn. */
class NodeSymptomsTest {
    private static final List<String> SETS = List.of("a", "b", "c");
    private static final String GROUP =
"""
{"cluster":"c","epoch":1,"inSync":[1,2,3],"inSyncEpoch":2,"master":%d,"name":"%s","nextId":5,"members":{
1:{"address":"mq1:1","checkCode":"x"},2:{"address":"mq2:1","checkCode":"y"},3:{"address":"mq3:1","checkCode":"z"},
            4:{"address":"","checkCode":"new disk of mq1"}}}
""";

    private final ManualClock clock = new ManualClock();
    private final Heartbeats heartbeats = new Heartbeats(clock);
    private final SickNodes sick = new SickNodes(heartbeats, clock);
    private ControllerState state;
    private long limitMillis = 60_000;
    private Set<Long> suspected = Set.of(); // in the next heartbeats

    @Test
    void aNodeThatTwoMastersHaveDroppedIsSick() {
        lead(1, 2, 3);
        beat("b", 2, 0, 1L);
        assertEquals(Members.NONE, inA());
        assertEquals(
                List.of(new SickNode("mq1", Symptom.SLOW, List.of("mq2"), false)), sick.reports());

        beat("c", 3, 0, 1L);
        assertEquals(new Members(Set.of(1L), Set.of(), false), inA());
        assertEquals(List.of("mq1:9878"), sick.among(List.of("mq1:9878", "mq2:9878")));

        clock.advance(Duration.ofSeconds(4));
        assertEquals(new Members(Set.of(1L), Set.of(), true), inA());
    }

    @Test
    void aSuspicionCountsOnlyBesideTheVerdictOfAnotherNode() {
        lead(1, 2, 3);
        suspected = Set.of(1L);
        beat("b", 2, 0, 1L);
        assertEquals(Members.NONE, inA());

        beat("b", 2, 0);
        beat("c", 3, 0);
        assertEquals(Members.NONE, inA());
        assertEquals(List.of(), sick.reports());

        beat("b", 2, 0, 1L);
        assertEquals(Set.of(1L), inA().ids());
    }

    @Test
    void oneWitnessIsEnoughIfThereIsNoOtherAndTheLinkIsNotTheCause() {
        lead(1, 2, 3);
        beat("c", 3, 0, 1L);
        assertEquals(Members.NONE, laterInA());

        lead(1, 1, 3);
        beat("c", 3, 0, 1L);
        assertEquals(Members.NONE, inA());
        beat("a", 1, 0, 3L);
        assertEquals(Members.NONE, laterInA());

        beat("a", 1, 0);
        assertEquals(Set.of(1L), laterInA().ids());

        lead(2, 2, 3);
        beat("c", 3, 0, 1L);
        assertEquals(Set.of(1L), laterInA().ids(), "it stays sick after its hand-over");
    }

    @Test
    void aNodeWithANewDiskIsNotBlamedForItsFormerIds() {
        lead(2, 2, 3);
        beat("b", 2, 0, 1L);
        beat("c", 3, 0, 1L);
        assertEquals(Set.of(1L), inA().ids());

        SETS.forEach(set -> beat(set, 4, 0));

        assertEquals(Members.NONE, inA());
    }

    @Test
    void aWriteThatHangsInOneStoreCountsForItsNode() {
        limitMillis = 1500;
        lead(1, 2, 3);
        beat("b", 1, 2999);
        assertEquals(Members.NONE, inA());

        beat("b", 1, 3000);
        assertEquals(new Members(Set.of(1L), Set.of(1L), true), inA());
        assertEquals(List.of(new SickNode("mq1", Symptom.HUNG, List.of(), true)), sick.reports());
    }

    @Test
    void nobodyIsReplacedWhileAnotherDiskHangsTooNorJustAfterwards() {
        lead(1, 2, 3);
        beat("a", 1, limitMillis);
        beat("b", 2, 2000);
        assertEquals(Members.NONE, inA());

        beat("b", 2, 0);
        assertEquals(Members.NONE, inA());

        clock.advance(Duration.ofSeconds(11));
        assertEquals(Set.of(1L), inA().ids());
    }

    @Test
    void aRaisedTimeoutAlsoHoldsForAWrite() {
        lead(1, 2, 3);
        beat("a", 1, limitMillis - 1);
        assertEquals(Members.NONE, inA());
    }

    @Test
    void aNodeIsExcusedAfterOneSilenceButNotAfterTheNext() {
        limitMillis = 1500;
        lead(1, 2, 3);
        for (Set<Long> expected : List.of(Set.<Long>of(), Set.of(1L))) {
            clock.advance(Duration.ofSeconds(2));
            beat("b", 2, 0, 1L);
            beat("c", 3, 0, 1L);
            assertEquals(Set.of(1L), inA().ids());

            beat("a", 1, 0);
            assertEquals(expected, inA().ids());
        }
    }

    @Test
    void aMasterThatDropsTwoSlavesIsNoJudgeWhileItsOwnNodeIsDropped() {
        lead(1, 2, 2);
        beat("a", 1, 0, 2L, 3L);
        assertEquals(Members.NONE, inA());
        assertEquals(List.of("mq2", "mq3"), sick.reports().stream().map(SickNode::name).toList());

        beat("b", 2, 0, 1L);
        assertEquals(Set.of(1L), laterInA().ids());
        assertEquals(List.of("mq1"), sick.reports().stream().map(SickNode::name).toList());
    }

    @Test
    void aFormerOrDeadSlaveDoesNotTurnABadLinkIntoASickNode() {
        for (long gone : List.of(9L, 2L)) {
            lead(1, 1, 3);
            clock.advance(Duration.ofMillis(2 * limitMillis));
            beat("a", 3, 0);
            beat("c", 1, 0);
            beat("c", 3, 0, 1L);
            beat("a", 1, 0, 3L, gone);

            assertEquals(Members.NONE, laterInA());
        }
    }

    private void lead(int... masters) {
        List<String> groups = new ArrayList<>();
        for (String set : SETS) {
            groups.add(GROUP.formatted(masters[groups.size()], set));
            LongStream.rangeClosed(1, 3).forEach(id -> beat(set, id, 0));
        }
        String snapshot = "{\"groups\":" + groups + "}";
        state = ControllerState.read(WireJson.file(snapshot.getBytes(StandardCharsets.UTF_8)));
    }

    private void beat(String set, long id, long stallMillis, Long... slow) {
        var broker =
                new BrokerHeartbeatRequestHeader(
                        "c", "mq" + (id == 4 ? 1 : id) + ":1", set, id, 1, 9, 9, limitMillis, 0);
        heartbeats.onHeartbeat(
                new ControllerHeartbeatRequestHeader(
                        broker,
                        Condition.READY,
                        true,
                        Room.AMPLE,
                        Set.of(),
                        false,
                        false,
                        Standing.SERVED,
                        0,
                        Set.of(slow),
                        suspected,
                        stallMillis,
                        FlushTimes.UNKNOWN,
                        2,
                        0),
                new FakeConnection());
    }

    private Members laterInA() {
        inA();
        clock.advance(Duration.ofSeconds(4));
        return inA();
    }

    private Members inA() {
        sick.update(state);
        return sick.membersOf(state.group("a").orElseThrow());
    }
}
