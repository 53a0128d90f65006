package io.apogeemq.simulation;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.simulation.ZoneScenario.Fault;
import io.apogeemq.simulation.ZoneScenario.Move;
import io.apogeemq.simulation.ZoneScenario.Outage;
import io.apogeemq.store.crash.ManySeeds;
import io.apogeemq.store.crash.SeedRuns;
import org.junit.jupiter.api.Test;

/** A cluster in three zones outlasts each of them. {@code -Dcrash.outages} sets the number of seeds, and {@code -Dcrash.seed} replays one. */
class ZoneOutagesTest {
    private static final Long REPLAYED = Long.getLong("crash.seed");

    private static void play(long seed, Outage outage) {
        ZoneScenario.play(REPLAYED == null ? seed : REPLAYED, outage, REPLAYED != null);
    }

    @Test
    void aZoneWithHalfOfTheNodesIsCutOff() {
        play(1, new Outage(4, "a", Fault.CUT_OFF, Move.NONE));
    }

    @Test
    @GateOnly
    void theDisksOfAZoneHangWhileASetHasTwoMembersThere() {
        play(1, new Outage(4, "a", Fault.HUNG_DISKS, Move.REMOVE));
    }

    /** The node that leaves still has slaves while its master moves, so it is found slow. */
    @Test
    @GateOnly
    void theLinksOfAZoneTurnSlowWhileAMasterMoves() {
        play(904_752_908, new Outage(9, "c", Fault.SLOW_LINKS, Move.REMOVE));
    }

    /** The two nodes of the zone find each other on time, and the healthy ones late. */
    @Test
    @GateOnly
    void theLinksOfAZoneTurnSlowWhileItsNodesJudgeEachOther() {
        play(1095, new Outage(4, "a", Fault.SLOW_LINKS, Move.REMOVE));
    }

    @Test
    @Nightly
    @ManySeeds
    void allSetsOutlastAnyZone() {
        if (REPLAYED == null) {
            SeedRuns.playEach(
                    "outages", Fault.values().length, seed -> ZoneScenario.play(seed, false));
        } else {
            ZoneScenario.play(REPLAYED, true);
        }
    }
}
