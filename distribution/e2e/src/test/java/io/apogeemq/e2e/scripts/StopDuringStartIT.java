package io.apogeemq.e2e.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** SIGTERM stops a server cleanly, also before it has finished its start. */
@GateOnly
class StopDuringStartIT {
    private static final String LOCAL =
            " bindAddress=127.0.0.1 brokerIP1=127.0.0.1 brokerIP2=127.0.0.1";
    private static final String BROKER = "mqbroker listenPort=0" + LOCAL + ", data/store";
    private static final String NODE = "mqnode ., data/broker-a";

    @TempDir Path folder;

    @BeforeEach
    void writeFiles() throws IOException {
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
        Files.writeString(folder.resolve("secrets.conf"), "");
        Files.writeString(folder.resolve("password.key"), "k".repeat(44));
        Files.writeString(
                folder.resolve("node.conf"),
                """
                nodeName=127.0.9.9
                nodes=127.0.9.9
                authorizationEnabled=false
                tlsServerMode=disabled
                """);
    }

    @ParameterizedTest
    @CsvSource({
        "mqnode .",
        "mqbroker",
        "mqstandalone",
        "mqnamesrv",
        "mqcontroller",
        "mqproxy -n 127.0.0.1:1"
    })
    void whileItWaitsForItsName(String command) {
        try (OsProcess server = start(command + " bindAddress=unknown.test")) {
            Deadline.await(
                    () -> server.err().toString().contains("the start waits"), server::toString);

            assertStops(server);
            assertFalse(server.out().toString().contains("not finished"), server::toString);
        }
    }

    @ParameterizedTest
    @CsvSource({NODE, BROKER, "mqstandalone --ports auto" + LOCAL + ", data/store"})
    void whileItOpensItsStore(String command, String store) {
        Path isOpen = folder.resolve(store).resolve("abort");
        try (OsProcess server = start(command)) {
            Deadline.await(Duration.ofMillis(2), () -> Files.exists(isOpen), server::toString);

            assertStops(server);
            assertFalse(Files.exists(isOpen), server::toString);
        }
    }

    /** Reading from a pipe stands in for a recovery that takes longer than a supervisor waits. */
    @Nightly
    @ParameterizedTest
    @CsvSource({NODE, BROKER})
    void whileARecoveryGoesOnAndOn(String command, String store) throws Exception {
        Path pipe =
                Files.createDirectories(folder.resolve(store + "/lightqueues")).resolve("heads");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        try (OsProcess server = start(command)) {
            Deadline.await(() -> Files.exists(folder.resolve(store + "/abort")), server::toString);

            assertStops(server);
            assertTrue(server.out().toString().contains("not finished"), server::toString);
        }
    }

    private static void assertStops(OsProcess server) {
        server.signal("TERM");
        assertEquals(0, server.awaitExit(Deadline.LONG), server::toString);
        assertTrue(server.out().toString().contains("stopped millis="), server::toString);
        assertFalse(server.err().toString().contains("Exception"), server::toString);
    }

    private OsProcess start(String line) {
        List<String> command = new ArrayList<>(List.of(line.split(" ", -1)));
        command.set(0, Install.shared().script(command.get(0)).toString());
        command.add("metricsExporterType=DISABLE");
        Map<String, String> environment =
                Map.of(
                        "APOGEE_STATE_DIR", folder.toString(),
                        "APOGEE_LOG_TO", "stdout",
                        "APOGEE_IO_THREADS", "4",
                        "APOGEE_CLASS_ARCHIVE", "off",
                        "JAVA_OPT", "-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=hosts");
        return OsProcess.start("server", folder, environment, command);
    }
}
