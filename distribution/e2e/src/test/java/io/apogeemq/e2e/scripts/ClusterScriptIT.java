package io.apogeemq.e2e.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** {@code bin/cluster} runs the layouts of {@code conf/} on one machine. */
@GateOnly
class ClusterScriptIT {
    private static final Path FOLDER = Install.folderFor(ClusterScriptIT.class);
    private static final String LAYOUT = "2m-2s-sync";
    private static final Duration LONG = Deadline.LONG.multipliedBy(3); // five servers start

    private static Install install;
    private static int runs;

    @BeforeAll
    static void unpack() {
        install = Install.in(FOLDER.resolve("a folder with spaces"));
    }

    @AfterAll
    static void stopAll() {
        cluster(0, "stop");
    }

    @Test
    void aKilledMemberComesBack() {
        List<String> started = cluster(0, "start", LAYOUT);
        assertEquals("Starting the servers ...", started.get(0));
        assertRole(started, "broker-a", "master");
        assertRole(started, "broker-a-s", "slave");
        assertFalse(Files.exists(install.home().resolve("data")));

        cluster(0, "kill", "broker-a");
        assertRole(cluster(0, "status"), "broker-a", "stopped");
        assertRole(cluster(0, "start", LAYOUT), "broker-a", "master");

        cluster(2, "start", "2m-noslave"); // another one is running
        cluster(2, "start", "unknown");
        cluster(2, "kill", "unknown");
        cluster(0, "stop");
        assertRole(cluster(0, "status"), "namesrv", "stopped");
    }

    private static void assertRole(List<String> status, String member, String role) {
        assertTrue(
                status.stream().anyMatch(it -> it.matches(member + " +127[.0-9:]+ +" + role)),
                () -> member + " is not " + role + ": " + status);
    }

    private static List<String> cluster(int exitCode, String... words) {
        runs++;
        try (OsProcess process =
                OsProcess.start(
                        "cluster-" + runs,
                        FOLDER,
                        Map.of(
                                "APOGEE_CLASS_ARCHIVE",
                                "off",
                                "APOGEE_STATE_DIR",
                                FOLDER.resolve("its state").toString()),
                        command(words))) {
            assertEquals(exitCode, process.awaitExit(LONG), process::toString);
            return process.out();
        }
    }

    private static List<String> command(String... words) {
        String script = install.script("cluster").toString();
        return Stream.concat(Stream.of("sh", script), Stream.of(words)).toList();
    }
}
