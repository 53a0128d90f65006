package io.apogeemq.admin.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.admin.cli.bench.CpuReading.ThreadTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class WarmUpTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final int LIMIT_SECONDS = 30;

    private long seconds;

    @Test
    void endsWhenAllCompilersHaveBeenQuietForTwoSeconds() {
        assertEquals(12, secondsOf(List.of(compilingUntil(4), compilingUntil(10))));
    }

    @Test
    void endsAtItsLimitIfACompilerStaysBusy() {
        assertEquals(LIMIT_SECONDS, secondsOf(List.of(compilingUntil(100))));
    }

    @Test
    void takesItsWholeTimeIfAProcessCannotBeSeen() {
        assertEquals(
                LIMIT_SECONDS, secondsOf(List.of(compilingUntil(0), () -> CpuReading.UNKNOWN)));
    }

    @Test
    void takesItsWholeTimeUnlessToldToWatchCompilers() {
        assertEquals(LIMIT_SECONDS, secondsOf(List.of()));
    }

    /** Its compiler mostly waits for a processor, as on a saturated machine. */
    private Supplier<CpuReading> compilingUntil(long lastSecond) {
        return () -> {
            long busy = Math.min(seconds, lastSecond) * SECOND;
            return new CpuReading(0, Map.of("1", new ThreadTime(true, busy / 100, busy / 2)));
        };
    }

    private long secondsOf(List<Supplier<CpuReading>> processes) {
        var warmUp =
                new WarmUp(Duration.ofSeconds(LIMIT_SECONDS), processes, () -> seconds * SECOND);
        while (!warmUp.isOver()) {
            seconds++;
        }
        return seconds;
    }
}
