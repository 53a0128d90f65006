package io.apogeemq.namesrv.controller.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.concurrent.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ElectionTimeoutTest {
    private static final Set<String> OTHERS = Set.of("a", "b");

    private final ManualClock clock = new ManualClock(0);
    private final ElectionTimeout timeout = new ElectionTimeout(clock, ids -> !ids.isEmpty());

    @Test
    void aSlowMemberCountsOnlyWhileItIsNeeded() {
        timeout.onAnswer("a", 1_000);
        clock.advance(Duration.ofSeconds(1));
        timeout.onAnswer("a", 1_000);
        assertEquals(300, timeout.millis(OTHERS));

        timeout.onFailure("b");
        assertEquals(1_900, timeout.millis(OTHERS));

        clock.advance(Duration.ofSeconds(10));
        assertEquals(300, timeout.millis(OTHERS));
    }

    @Test
    void onePauseOrDeadMembersChangeNothing() {
        OTHERS.forEach(id -> timeout.onAnswer(id, 1_000));
        assertEquals(300, timeout.millis(OTHERS));

        OTHERS.forEach(timeout::onFailure);
        assertEquals(300, timeout.millis(OTHERS));
    }

    @Test
    void itGrowsWithEachFailedElectionUntilOneLeads() {
        long term = 7;
        for (long expected : List.of(300, 300, 900, 2_700, 5_000, 5_000)) {
            timeout.onTerm(term++, false);
            assertEquals(expected, timeout.millis(OTHERS));
        }

        timeout.onTerm(term, true);

        assertEquals(300, timeout.millis(OTHERS));
    }
}
