package io.apogeemq.namesrv.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.namesrv.FakeConnection;
import io.apogeemq.namesrv.controller.model.ApplyBrokerId;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.Command;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.model.ElectMaster;
import io.apogeemq.namesrv.controller.model.LiveMember;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Condition;
import io.apogeemq.remoting.protocol.register.BrokerHeartbeatRequestHeader;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Members 1, the master, and 2. */
class HeartbeatsTest {
    private static final Duration LIMIT = Duration.ofMillis(1500);

    private final ManualClock clock = new ManualClock();
    private final Heartbeats heartbeats = new Heartbeats(clock);
    private final FakeConnection one = new FakeConnection();
    private final FakeConnection two = new FakeConnection();
    private final BrokerGroup group = group();
    private final long leadingSince = clock.nanoTime();

    private static BrokerGroup group() {
        LiveMember first = new LiveMember(1, 0, 0, 0, LiveMember.Condition.READY, true);
        ControllerState state = ControllerState.EMPTY;
        for (Command command :
                List.of(
                        new ApplyBrokerId("c", "a", 1, "x"),
                        new ApplyBrokerId("c", "a", 2, "y"),
                        new ElectMaster(
                                "a",
                                BrokerGroup.NO_BROKER,
                                false,
                                List.of(first),
                                new TreeSet<>()))) {
            state = state.apply(command).state();
        }
        return state.group("a").orElseThrow();
    }

    private void heartbeat(long id, FakeConnection connection) {
        heartbeats.onHeartbeat(
                PlainHeartbeat.of(
                        new BrokerHeartbeatRequestHeader(
                                "c", "h:1", "a", id, 1, 7, 7, LIMIT.toMillis(), 0),
                        Condition.READY,
                        true,
                        ControllerHeartbeatRequestHeader.Room.TIGHT),
                connection);
    }

    private List<Long> forElection(long since) {
        return heartbeats.forElection(group, since, clock.nanoTime()).stream()
                .map(LiveMember::id)
                .toList();
    }

    @Test
    void aMasterFailsBySilenceAndOthersAtOnceWithTheirConnection() {
        heartbeat(1, one);
        heartbeat(2, two);

        one.close();
        two.close();
        assertEquals(List.of(1L), forElection(leadingSince));

        clock.advance(LIMIT.minusMillis(1));
        assertEquals(List.of(1L), forElection(leadingSince));
        clock.advance(Duration.ofMillis(1));
        assertEquals(List.of(), forElection(leadingSince));
    }

    @Test
    void theSilenceOfAMasterDoesNotGrowWhileTheControllerStandsStill() {
        heartbeat(1, one);
        long beforeTheStall = clock.nanoTime();
        clock.advance(LIMIT.multipliedBy(2));

        assertEquals(1, heartbeats.forElection(group, leadingSince, beforeTheStall).size());
    }

    @Test
    void aNewLeaderCountsTheSilenceOfAMasterFromItsOwnBeginning() {
        heartbeat(1, one);
        clock.advance(LIMIT);

        assertEquals(List.of(1L), forElection(clock.nanoTime()));
        assertEquals(List.of(), forElection(leadingSince));

        Heartbeats empty = new Heartbeats(clock);
        assertEquals(1, empty.forElection(group, clock.nanoTime(), clock.nanoTime()).size());
        long since = clock.nanoTime();
        clock.advance(Heartbeats.DEFAULT_LIMIT);
        assertEquals(0, empty.forElection(group, since, clock.nanoTime()).size());
    }

    @Test
    void aMasterWhoseProcessHasEndedFailsAtOnceUnlessItIsBack() {
        heartbeat(1, one);
        assertFalse(heartbeats.checkEnd("a", 1, () -> true), "its connection is open");

        one.close();
        assertFalse(heartbeats.checkEnd("a", 1, () -> false), "its port is open");
        boolean hasEnded =
                heartbeats.checkEnd(
                        "a",
                        1,
                        () -> {
                            heartbeat(
                                    1,
                                    two); // a new process, while the port of the old one is checked
                            return true;
                        });
        assertFalse(hasEnded);
        assertEquals(List.of(1L), forElection(leadingSince));

        two.close();
        assertTrue(heartbeats.checkEnd("a", 1, () -> true));
        assertEquals(List.of(), forElection(leadingSince));
    }

    @Test
    void whatAnEarlierProcessSaidAboutItsLogDoesNotCount() {
        heartbeat(2, two);

        heartbeats.onRegister("a", 2, "h:2", two);

        assertTrue(heartbeats.isFirstAwaited("a", 2));
        assertEquals(List.of(1L), forElection(leadingSince));
        heartbeat(2, two);
        assertFalse(heartbeats.isFirstAwaited("a", 2));
        assertEquals(List.of(1L, 2L), forElection(leadingSince));
    }
}
