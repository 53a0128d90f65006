package io.apogeemq.store.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.io.AtomicFile;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClockGraceTest {
    /** The log is no witness then: it is lost, or its newest record has the wrong time too. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJumpAndAKillRightAfterTheFirstStartAgeNothing(boolean isLogLost, @TempDir Path store) {
        var file = new AtomicFile(store.resolve("clockGrace"));
        var clock = new ManualClock();
        new ClockGrace(file, clock, 0).keepUp();

        clock.setMillis(clock.millis() + Duration.ofDays(730).toMillis());
        var restarted = new ClockGrace(file, clock, isLogLost ? 0 : clock.millis());

        assertEquals(ManualClock.START_MILLIS - 1000, restarted.timeAgo(1000));
    }
}
