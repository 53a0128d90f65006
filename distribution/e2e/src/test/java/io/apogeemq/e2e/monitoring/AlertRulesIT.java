package io.apogeemq.e2e.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The files for Prometheus in the archive. */
@GateOnly
class AlertRulesIT {
    private static final Path FOLDER = Install.folderFor(AlertRulesIT.class);
    private static final String RULES = "alerts.yml";
    private static final String TESTS = "alerts-test.yml";

    @BeforeAll
    static void copyFiles() throws IOException {
        for (String file : List.of(RULES, "prometheus.yml")) {
            Path shipped = Install.shared().home().resolve("conf/monitoring").resolve(file);
            Files.copy(shipped, FOLDER.resolve(file));
        }
        try (InputStream tests = AlertRulesIT.class.getResourceAsStream("/monitoring/" + TESTS)) {
            Files.copy(tests, FOLDER.resolve(TESTS));
        }
    }

    @Test
    void everyAlertHasATest() throws IOException {
        List<String> alerts = found("- alert: (\\w+)", FOLDER.resolve(RULES));

        assertFalse(alerts.isEmpty());
        assertEquals(alerts, found("alertname=\"(\\w+)\"", FOLDER.resolve(TESTS)));
    }

    @Test
    void eachAlertFiresForItsFaultOnly() {
        promtool("test", "rules", TESTS);
    }

    @Test
    void prometheusAcceptsTheConfiguration() {
        promtool("check", "config", "prometheus.yml");
    }

    private static List<String> found(String pattern, Path file) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(file))
                .results()
                .map(it -> it.group(1))
                .toList();
    }

    private static void promtool(String verb, String what, String file) {
        String program = Programs.require("promtool", "prometheus").toString();
        try (OsProcess run =
                OsProcess.start(what, FOLDER, Map.of(), List.of(program, verb, what, file))) {
            assertEquals(0, run.awaitExit(Deadline.LONG), run::toString);
        }
    }
}
