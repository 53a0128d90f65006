package io.apogeemq.broker.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class MetricsReferenceTest {
    @Test
    void theFirstTableOfThePageListsAllMetrics() throws IOException {
        String table =
                Files.readAllLines(Path.of("../docs/reference/metrics.md")).stream()
                        .dropWhile(line -> !line.startsWith("| `"))
                        .takeWhile(line -> line.startsWith("| `"))
                        .collect(Collectors.joining("\n"));

        assertEquals(
                Arrays.stream(Metric.values())
                        .map(MetricsReferenceTest::row)
                        .collect(Collectors.joining("\n")),
                table);
    }

    private static String row(Metric metric) {
        return "| `%s` | %s | %s | %s |"
                .formatted(
                        metric.fullName,
                        metric.type.name().toLowerCase(Locale.ROOT),
                        String.join(", ", metric.labels()),
                        metric.help);
    }
}
