package io.apogeemq.namesrv.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.namesrv.route.NodeFitness.Trouble;
import org.junit.jupiter.api.Test;

class NodeFitnessTest {
    private final NodeFitness fitness = new NodeFitness();

    @Test
    void aTroubleThatIsShortOrThatAllHaveSendsNobodyAway() {
        assertEquals(0, closedTurns(2, Trouble.STALLED, true));
        assertEquals(0, closedTurns(100, Trouble.STALLED, false));
        assertEquals(0, closedTurns(100, Trouble.SICK, false));
        assertFalse(fitness.isUnfit());
    }

    @Test
    void aStuckGatewayStaysClosedWhileItsNameServerAnswers() {
        assertEquals(98, closedTurns(100, Trouble.STALLED, true));
        assertEquals(ClientDismissal.When.NEVER, fitness.closesLookups());
    }

    @Test
    void aSlowGatewaySendsItsClientsAwayOnceInEachSpell() {
        assertEquals(10, closedTurns(100, Trouble.SICK, true));
        assertTrue(fitness.isUnfit());
        assertEquals(0, closedTurns(3, Trouble.NONE, true) + closedTurns(20, Trouble.SICK, true));
        assertEquals(
                10,
                closedTurns(10, Trouble.NONE, true) + closedTurns(20, Trouble.BROKEN_LINK, true));
    }

    @Test
    void whatMayBeTheLastOrTheFirstGatewayIsOpen() {
        assertEquals(60, closedTurns(100, Trouble.CUT_OFF, false));
        assertEquals(0, closedTurns(1, Trouble.NONE, false) + closedTurns(9, Trouble.ALONE, false));
        assertEquals(ClientDismissal.When.AFTER_ROUTE, fitness.closesLookups());
    }

    private int closedTurns(int turns, Trouble trouble, boolean hasFitPeer) {
        int closed = 0;
        for (int i = 0; i < turns; i++) {
            fitness.turn(trouble, hasFitPeer);
            closed += fitness.closesGateway() ? 1 : 0;
        }
        return closed;
    }
}
