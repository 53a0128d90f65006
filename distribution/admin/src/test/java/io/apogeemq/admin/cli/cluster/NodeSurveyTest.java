package io.apogeemq.admin.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Plan;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import io.apogeemq.remoting.protocol.controller.Electability;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import io.apogeemq.remoting.protocol.controller.SickNode;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Group;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Replica;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class NodeSurveyTest {
    private static final List<String> NODES = List.of("mq1", "mq2", "mq3");
    private static final List<String> FOUR = List.of("mq1", "mq2", "mq3", "mq4");

    @Test
    void anyNodeOfAWholeClusterMayStop() {
        NodeSurvey whole = survey(true, "");

        assertEquals(List.of(), whole.gaps(NODES));
        NODES.forEach(it -> assertEquals(List.of(), whole.againstStopOf(it)));
    }

    @Test
    void onlyTheNodeThatIsDownMayStop() {
        NodeSurvey degraded = survey(false, "");

        assertTrue(degraded.gaps(NODES).contains("a at mq3:1 (id 3) is down"));
        assertEquals(List.of(), degraded.againstStopOf("mq3"));
        assertEquals(
                List.of(
                        "the other controllers would have no majority",
                        "a needs 2 in sync, and would have 1"),
                degraded.againstStopOf("mq2"));
    }

    @Test
    void aLeadReturnsBeforeTheNextNodeStops() {
        List<String> expected = List.of("the lead of a has yet to return to mq3:1");

        assertEquals(expected, survey(true, "mq3:1").gaps(NODES));
        assertEquals(expected, survey(true, "mq3:1").againstStopOf("mq1"));
    }

    @Test
    void aControllerThatStillCopiesTheDataDoesNotCount() {
        for (boolean isNewcomer : List.of(true, false)) {
            var told =
                    new ControllerMetadataResponseHeader(
                            "g", "n0", "mq1:2", false, "", 1, isNewcomer);
            assertEquals(!isNewcomer, NodeSurvey.canVote(told));
        }
    }

    @Test
    void aSetThatHasNotBegunHoldsUpNoRestart() {
        NodeSurvey whole = survey(true, "");
        var first = List.of(new Replica("b", 1, "mq1:3", true, Electability.UNKNOWN));
        var added = new Group(-1, "", 0, ElectionReason.UNKNOWN, 0, List.of(), first, "");
        var sets = Map.of("a", whole.sets().get("a"), "b", added);

        var growing =
                new NodeSurvey(
                        whole.controllers(),
                        whole.nameServers(),
                        sets,
                        whole.minCopies(),
                        Optional.empty(),
                        List.of());

        assertEquals(List.of(), growing.againstStopOf("mq2"));
    }

    @Test
    void aMistypedNodeGetsNoYes() {
        assertThrows(UsageProblem.class, () -> survey(true, "").againstStopOf("mq"));
    }

    @Test
    void aMemberThatThePlanHasDroppedIsNoCopyToCountOn() {
        List<String> next = List.of("mq1", "mq2", "mq4");
        NodeSurvey moving = planned(layout(next, NODES), layout(next, NODES));

        assertEquals(
                List.of("broker-a needs 2 in sync, and would have 1"), moving.againstStopOf("mq1"));
        assertEquals(List.of(), moving.againstStopOf("mq3"));
        assertEquals(
                List.of("broker-a has yet to start on mq4", "broker-a has yet to leave mq3"),
                moving.gaps(NODES));
    }

    @Test
    void controllersThatMoveNeedAMajorityInTheirNextGroupToo() {
        ClusterPlan goal = layout(NODES, List.of("mq2", "mq3", "mq4"));
        NodeSurvey before = planned(layout(NODES, NODES), goal);
        NodeSurvey moving = planned(layout(NODES, FOUR), goal);

        assertEquals(List.of(), before.againstStopOf("mq2"));
        assertEquals(
                List.of("the controllers are moving, and the new group would have no majority"),
                moving.againstStopOf("mq2"));
        assertEquals(List.of(), moving.againstStopOf("mq1"));
    }

    @Test
    void aRemovedNodeMayStop() {
        ClusterPlan layout = layout(NODES, NODES);

        assertEquals(List.of(), planned(layout, layout).againstStopOf("mq0"));
    }

    @Test
    void aSickNodeIsAGapEvenWhileItIsInSyncButMayStop() {
        NodeSurvey well = survey(true, "");
        var hung = new SickNode("mq3", SickNode.Symptom.HUNG, List.of(), true);
        var sick =
                new NodeSurvey(
                        well.controllers(),
                        well.nameServers(),
                        well.sets(),
                        well.minCopies(),
                        well.plan(),
                        List.of(hung));

        assertEquals(1, sick.gaps(NODES).size());
        assertEquals(List.of(), sick.againstStopOf("mq3"));
        assertEquals(List.of("a needs 2 in sync, and would have 1"), sick.againstStopOf("mq2"));
    }

    private static ClusterPlan layout(List<String> members, List<String> controllers) {
        return new ClusterPlan(
                FOUR,
                List.of(new ClusterPlan.ReplicaSet("broker-a", 1, members, "")),
                controllers.stream().collect(Collectors.toMap(it -> it, it -> "n" + it.charAt(2))));
    }

    /** The three first nodes have a controller that votes, and a member in sync. */
    private static NodeSurvey planned(ClusterPlan now, ClusterPlan goal) {
        var servers =
                NODES.stream().collect(Collectors.toMap(ClusterPlan::controllerOf, it -> true));
        var members =
                NODES.stream()
                        .map(
                                it ->
                                        new Replica(
                                                "broker-a",
                                                NODES.indexOf(it),
                                                it + ":1",
                                                true,
                                                Electability.UNKNOWN))
                        .toList();
        var set = new Group(0, "mq1:1", 1, ElectionReason.FIRST, 1, members, List.of(), "");
        var plan = new Plan(2, now, goal, List.of(), Map.of("mq0", 0), 5);
        return new NodeSurvey(
                servers,
                servers,
                Map.of("broker-a", set),
                Map.of("broker-a", 2),
                Optional.of(plan),
                List.of());
    }

    private static NodeSurvey survey(boolean isThirdUp, String returnsTo) {
        var servers = Map.of("mq1:2", true, "mq2:2", true, "mq3:2", isThirdUp);
        var members =
                List.of(
                        new Replica("a", 1, "mq1:1", true, Electability.UNKNOWN),
                        new Replica("a", 2, "mq2:1", true, Electability.UNKNOWN),
                        new Replica("a", 3, "mq3:1", isThirdUp, Electability.UNKNOWN));
        var set = new Group(1, "mq1:1", 1, ElectionReason.FIRST, 1, members, List.of(), returnsTo);
        return new NodeSurvey(
                servers, servers, Map.of("a", set), Map.of("a", 2), Optional.empty(), List.of());
    }
}
