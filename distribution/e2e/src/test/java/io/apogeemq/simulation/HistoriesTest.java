package io.apogeemq.simulation;

import io.apogeemq.e2e.Nightly;
import io.apogeemq.store.crash.ManySeeds;
import io.apogeemq.store.crash.SeedRuns;
import org.junit.jupiter.api.Test;

/**
 * The history of a message never contradicts the consumers of a cluster under faults. {@code -Dcrash.histories} plays
 * more seeds, and {@code -Dcrash.seed} one with the logs of all servers.
 */
class HistoriesTest {

    @Test
    @ManySeeds
    void theHistoryIsTrueOrSaysUnknown() {
        Long replayed = Long.getLong("crash.seed");
        if (replayed != null) {
            Scenario.playWithHistory(replayed, true);
            return;
        }
        SeedRuns.playFixed(
                "histories",
                Nightly.IS_ON ? 100 : 4,
                number -> {
                    // Only some seeds have groups that pop.
                    Scenario.playWithHistory(number % 2 == 0 ? number : 4 * number + 3, false);
                    return 1;
                });
    }
}
