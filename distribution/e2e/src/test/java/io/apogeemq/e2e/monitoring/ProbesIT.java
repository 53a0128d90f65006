package io.apogeemq.e2e.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The HTTP port of {@code mqstandalone}, from its start on. */
@GateOnly
class ProbesIT {
    private static final Path FOLDER = Install.folderFor(ProbesIT.class);

    @Test
    void answersWhileItOpensItsDataAndLoadsPrometheusOnlyForAScrape() throws Exception {
        Path state = FOLDER.resolve("slow");
        // Reading a pipe blocks until somebody writes: a start that takes as long as we like.
        Path pipe = Files.createDirectories(state.resolve("data/namesrv")).resolve("kvConfig.json");
        run("mkfifo", pipe.toString());
        int port = TestPorts.next();

        try (OsProcess server = standalone(state, port)) {
            server.awaitLine(line -> line.matches("\\{.*serving metrics.*}"), "as JSON");
            assertEquals(200, Http.get(port, "/healthz").status());
            assertEquals(
                    new Http.Answer(503, "opening and recovering the store\n"),
                    Http.get(port, "/readyz"));

            run("sh", "-c", "echo '{\"configTable\":{}}' >\"$0\"", pipe.toString());
            server.awaitLine(line -> line.startsWith("Metrics: http://127.0.0.1:" + port), "of it");
            Deadline.await(() -> Http.get(port, "/readyz").status() == 200, server::toString);
            assertFalse(Files.readString(state.resolve("classes")).contains("io.prometheus."));

            String metrics = Http.get(port, "/metrics").text();
            assertTrue(metrics.contains("\napogee_grpc_connections 0"), metrics);
            assertTrue(metrics.contains("\napogee_nameserver_brokers{"), metrics);
            assertTrue(metrics.contains("\napogee_broker_master{"), metrics);
            assertTrue(Files.readString(state.resolve("classes")).contains("io.prometheus."));
        }
    }

    @Test
    void stopsIfTheChosenPortIsTaken() throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
                OsProcess server = standalone(FOLDER.resolve("taken"), taken.getLocalPort())) {
            assertEquals(4, server.awaitExit(Deadline.LONG), server::toString);
            assertEquals(1, server.err().size(), server::toString);
            assertTrue(server.err().get(0).contains("metricsPromExporterPort"), server::toString);
        }
    }

    private static OsProcess standalone(Path state, int port) {
        List<String> command = new ArrayList<>();
        command.addAll(List.of("sh", Install.shared().script("mqstandalone").toString()));
        command.addAll(List.of("--ports", "auto", "metricsPromExporterPort=" + port));
        command.addAll(List.of("brokerIP1=127.0.0.1", "brokerIP2=127.0.0.1"));
        command.add("mappedFileSizeCommitLog=16m");
        return OsProcess.start(
                "standalone",
                state,
                Map.of(
                        "APOGEE_STATE_DIR", state.toString(),
                        "APOGEE_CLASS_ARCHIVE", "off",
                        "APOGEE_LOG_FORMAT", "json",
                        "APOGEE_LOG_TO", "stdout",
                        "JAVA_OPT_EXT", "-Duser.home=. -Xlog:class+load:file=classes"),
                command);
    }

    private static void run(String... command) {
        try (OsProcess process = OsProcess.start(command[0], FOLDER, Map.of(), List.of(command))) {
            assertEquals(0, process.awaitExit(Deadline.LONG), process::toString);
        }
    }
}
