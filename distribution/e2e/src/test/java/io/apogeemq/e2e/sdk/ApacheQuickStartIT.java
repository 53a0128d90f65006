package io.apogeemq.e2e.sdk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The commands of RocketMQ's quick start for Compose, as processes in the working folder and with the
 * variables of our image. Further variables keep them on loopback and on free ports.
 */
@GateOnly
class ApacheQuickStartIT {
    private static final Path FOLDER = Install.folderFor(ApacheQuickStartIT.class);

    private final Path home = Install.shared().home();
    private final int namesrvPort = TestPorts.next();
    private final List<OsProcess> started = new ArrayList<>();

    @AfterEach
    void stop() {
        started.forEach(OsProcess::close);
    }

    @Test
    void servesTheJavaSdkOnBothPortsAndARemotingClientOnTheFirst() throws Exception {
        int grpcPort = TestPorts.next();
        int sharedPort = TestPorts.next();
        // Compose waits for no server to be ready, so the proxy may come first.
        OsProcess proxy =
                run(
                        "proxy",
                        "sh mqproxy",
                        Map.of(
                                "APOGEE_GRPC_SERVER_PORT",
                                "" + grpcPort,
                                "APOGEE_REMOTING_LISTEN_PORT",
                                "" + sharedPort));
        proxy.awaitLine(
                line -> line.endsWith(" rocketmq-proxy startup successfully"), "of the start");
        run("namesrv", "sh mqnamesrv", Map.of("APOGEE_LISTEN_PORT", "" + namesrvPort))
                .awaitLine(line -> line.contains("boot success"), "of the start");
        run("broker", "sh mqbroker", Map.of("APOGEE_LISTEN_PORT", "" + TestPorts.next()))
                .awaitLine(line -> line.contains("boot success"), "of the start");
        try (AdminClient admin = AdminClient.connect("127.0.0.1:" + namesrvPort)) {
            Deadline.await(() -> !admin.cluster().masters().isEmpty(), () -> "no broker");
        }
        OsProcess topic =
                run("broker", "sh mqadmin updatetopic -t orders -c DefaultCluster", Map.of());
        assertEquals(0, topic.awaitExit(Deadline.LONG), topic::toString);

        try (SdkProcess sdk = new SdkProcess(SdkProcess.NEWEST, FOLDER)) {
            for (int port : List.of(grpcPort, sharedPort)) {
                assertEquals("order 1", sdk.begin("guide", "endpoints=127.0.0.1:" + port).end());
            }
        }
        try (Producer producer =
                Producer.builder()
                        .nameServers("127.0.0.1:" + sharedPort)
                        .group("remoting")
                        .sendTimeout(Deadline.LONG)
                        .build()) {
            producer.send(Message.of("orders", new byte[1]));
        }

        assertEquals(List.of(), proxy.err());
        assertTrue(
                proxy.out().stream().noneMatch(line -> line.contains(" ERROR ")), proxy::toString);
        proxy.terminate();
        assertEquals(0, proxy.awaitExit(Deadline.LONG), proxy::toString);
    }

    /** Follows the lines of the Dockerfile that prepare the working folder and the variables. */
    private OsProcess run(String container, String command, Map<String, String> ports)
            throws IOException {
        Path state = FOLDER.resolve(container);
        Map<String, String> variables = new HashMap<>();
        List<String> script = new ArrayList<>(List.of("set -e"));
        for (String line : Files.readAllLines(home.resolve("deploy/docker/Dockerfile"))) {
            String quote = line.startsWith("ENV ") ? "" : "\""; // the others go through a shell
            String here =
                    line.replace("/var/lib/apogeemq", quote + state + quote)
                            .replace("/opt/apogeemq", quote + home + quote);
            if (line.startsWith("ENV APOGEE_")) {
                variables.put(
                        here.substring("ENV ".length(), here.indexOf('=')),
                        here.substring(here.indexOf('=') + 1));
            } else if (line.startsWith("RUN ln ") && !Files.exists(state)) {
                script.add(here.substring("RUN ".length()));
            } else if (line.startsWith("WORKDIR ")) {
                script.add(here.replace("WORKDIR ", "cd "));
            }
        }
        script.add("exec " + command);
        Files.createDirectories(state);
        variables.put("NAMESRV_ADDR", "127.0.0.1:" + namesrvPort);
        variables.putAll(ports);
        for (String address :
                List.of("BIND_ADDRESS", "BROKER_IP1", "BROKER_IP2", "METRICS_PROM_EXPORTER_HOST")) {
            variables.put("APOGEE_" + address, "127.0.0.1");
        }
        variables.put("APOGEE_METRICS_PROM_EXPORTER_PORT", "0");
        variables.put("APOGEE_MAPPED_FILE_SIZE_COMMIT_LOG", "16m");
        variables.put("APOGEE_CLASS_ARCHIVE", "off");
        variables.put("JAVA_OPT_EXT", "-server -Xms128m -Xmx128m -XX:TieredStopAtLevel=1");
        OsProcess process =
                OsProcess.start(
                        command.split(" ", -1)[1],
                        state,
                        variables,
                        List.of("sh", "-c", String.join("\n", script)));
        started.add(process);
        return process;
    }
}
