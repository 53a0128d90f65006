package io.apogeemq.admin.cli.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Replacements;
import io.apogeemq.remoting.protocol.controller.Electability;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Group;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Replica;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplaceNodeTest {
    private static final Replica DEAD =
            new Replica("broker-a", 1, "mq1:10911", false, Electability.UNKNOWN);
    private static final Replica RUNNING =
            new Replica("broker-a", 2, "mq10:10911", true, Electability.UNKNOWN);

    @Test
    void forgetsOnlyTheBrokersOfTheDeadNode() {
        assertEquals(List.of(DEAD), ReplaceNode.lostMembers("mq1", set(RUNNING, DEAD)));
    }

    @Test
    void refusesANodeThatMayHaveTheLastCopy() {
        assertRefused("last copy", "mq1", set(DEAD, RUNNING));
    }

    @Test
    void refusesANodeThatOnlyTheControllersReach() {
        assertRefused("still hear", "mq10", set(RUNNING, DEAD));
    }

    @Test
    void aNodeThatHasMissedSeveralReplacementsGetsTheLastName() {
        Replacements first = Replacements.NONE.plus(2, "mq3", "mq4");
        Replacements last =
                Replacements.of(first.plus(2, "mq4", "mq4").plus(2, "mq4", "mq5").table());

        assertEquals(last, last.and(first));
        assertEquals(3, last.generation(2));
        assertEquals(
                List.of("mq1", "mq2", "mq5"),
                last.appliedTo(new ClusterPlan(List.of("mq1", "mq2", "mq3"))).nodes());
    }

    private static void assertRefused(String reason, String node, Map<String, Group> sets) {
        String text =
                assertThrows(CommandFailed.class, () -> ReplaceNode.lostMembers(node, sets))
                        .getMessage();
        assertTrue(text.contains(reason), text);
    }

    private static Map<String, Group> set(Replica master, Replica behind) {
        return Map.of(
                "broker-a",
                new Group(
                        master.brokerId(),
                        master.brokerAddress(),
                        1,
                        ElectionReason.UNKNOWN,
                        1,
                        List.of(master),
                        List.of(behind),
                        ""));
    }
}
