package io.apogeemq.admin.operations.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupRetentionTest {
    private static final long NOW = Duration.ofDays(20_000).toMillis();

    @ParameterizedTest
    @CsvSource({
        // Hours: the original retention, the ages of the first message and of the backup, given,
        // needed
        "72, 90, 1, 72, 72",
        "720, 10, 1, 72, 720",
        "72, 300, 240, 72, 373",
        "72, 300, 240, 373, 373",
        ", 90, 1, 72, 163",
        ", 60, 30, 72, 72"
    })
    void aBackupNeedsItsRetentionAndAnOldOneItsAgeToo(
            Long original, long oldest, long backup, long given, long needed) {
        var retention =
                new BackupRetention(
                        Optional.ofNullable(original).map(Duration::ofHours),
                        ago(oldest),
                        ago(backup));

        assertEquals(Duration.ofHours(needed), retention.needed(Duration.ofHours(given), NOW));
    }

    private static long ago(long hours) {
        return NOW - Duration.ofHours(hours).toMillis();
    }
}
