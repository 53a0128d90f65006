package io.apogeemq.admin.diagnosis.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Each log grows by 100 bytes an hour. */
class DiskForecastTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();

    @Test
    void logsThatWouldEachFitFillTheDiskTogether() {
        assertEquals(Optional.empty(), DiskForecast.of(List.of(log(72)), 13_800));
        assertEquals(
                Optional.of(new DiskForecast(300, 13_800, 46 * HOUR, 47 * HOUR, 72 * HOUR)),
                DiskForecast.of(List.of(log(72), log(72), log(72)), 13_800));
    }

    @Test
    void aShortRetentionLeavesItsRoomToTheOthers() {
        List<DiskForecast.Growth> logs = List.of(log(72), log(2));

        assertEquals(Optional.empty(), DiskForecast.of(logs, 7200));
        assertEquals(50 * HOUR, DiskForecast.of(logs, 5000).orElseThrow().keptMillis());
    }

    private static DiskForecast.Growth log(int reservedHours) {
        return new DiskForecast.Growth(100, HOUR, 100, reservedHours * HOUR);
    }
}
