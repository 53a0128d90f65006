package io.apogeemq.admin.diagnosis.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.remoting.protocol.controller.SickNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How the reports of the controllers become faults. */
class NodeFaultTest {
    @Test
    void twoNodesThatBlameEachOtherAreOneLink() {
        assertOnly(NodeFault.Cause.SLOW_LINK, slow("a", false, "b"), slow("b", false, "a"));
    }

    @Test
    void oneWitnessLeavesOpenWhetherItIsTheLink() {
        assertOnly(NodeFault.Cause.SUSPECTED, slow("a", false, "b"));
    }

    @Test
    void aSickNodeIsNoWitness() {
        assertOnly(NodeFault.Cause.SLOW, slow("b", false, "a"), slow("a", true, "b", "c"));
        assertOnly(NodeFault.Cause.SUSPECTED, slow("b", false, "a"), slow("a", false, "b", "c"));
    }

    @Test
    void aNodeThatIsDownIsNotSick() {
        assertOnly(NodeFault.Cause.SLOW, slow("down", true, "b", "c"), slow("a", true, "b", "c"));
    }

    private static SickNode slow(String name, boolean isConfirmed, String... seenBy) {
        return new SickNode(name, SickNode.Symptom.SLOW, List.of(seenBy), isConfirmed);
    }

    private static void assertOnly(NodeFault.Cause cause, SickNode... reports) {
        List<NodeFault> faults = NodeFault.reported(List.of("a", "b", "c"), List.of(reports));
        assertEquals(List.of(cause), faults.stream().map(NodeFault::cause).toList());
        assertEquals("a", faults.get(0).node());
    }
}
