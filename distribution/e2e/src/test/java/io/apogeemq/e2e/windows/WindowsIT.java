package io.apogeemq.e2e.windows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Received;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;

/** The zip under Wine: its scripts, its test kit, and a store under the rules that Windows has for files. */
@Nightly
@EnabledOnOs(architectures = "amd64")
class WindowsIT {
    private static Path folder;
    private static Install install;
    private static Wine wine;

    private final int nameServerPort = TestPorts.next();
    private final int brokerPort = TestPorts.next();
    private final String nameServer = "127.0.0.1:" + nameServerPort;
    private final Path store = folder.resolve("store-" + brokerPort);

    @BeforeAll
    static void unpack() throws IOException {
        folder = Install.folderFor(WindowsIT.class);
        install = Install.fromZip(folder.resolve("My Programs (x86)"));
        wine = new Wine(folder, install.home().resolve("bin"));
    }

    @AfterEach
    void stop() {
        wine.killAll();
    }

    @Test
    void theTestKitDeliversAndLeavesNothingBehind() throws IOException {
        String source =
                """
        import io.apogeemq.client.producer.Producer;
        import io.apogeemq.common.message.Message;
        import io.apogeemq.testkit.EmbeddedBroker;
        import java.time.Duration;

        class Kit {
            public static void main(String[] args) {
                var broker = EmbeddedBroker.builder().topics("orders").start();
                try (broker; var producer = Producer.builder().group("shop")
                        .nameServers(broker.nameServerAddress()).sendTimeout(Duration.ofMinutes(1)).build()) {
                    producer.send(Message.builder("orders").body("late").deliverAfter(Duration.ofHours(1)).build());
                    broker.advanceClockUntil(Duration.ofHours(1), () -> broker.messageCount("orders") == 1);
                }
                System.out.println("left " + broker.directory().toFile().exists());
            }
        }
        """;
        Files.writeString(folder.resolve("Kit.java"), source);
        String jars;
        try (Stream<Path> files = Files.walk(install.home())) {
            jars =
                    files.filter(
                                    it ->
                                            it.getFileName()
                                                    .toString()
                                                    .matches(
                                                            "(apogeemq-(testkit|client-shaded)|slf4j-api|zstd|lz4)-.*jar"))
                            .map(Wine::path)
                            .collect(Collectors.joining(";"));
        }

        assertEnds(0, "left false", wine.java("-XX:TieredStopAtLevel=1", "-cp", jars, "Kit.java"));
    }

    @Test
    void theScriptsRunAClusterThatRefusesNamesWithoutAFolder() throws IOException {
        awaitBoot(
                wine.script(
                        "mqnamesrv",
                        "listenPort=" + nameServerPort,
                        "bindAddress=127.0.0.1",
                        "metricsExporterType=DISABLE"));
        awaitBoot(wine.script("mqbroker", "-n", nameServer, "-c", settings()));

        assertEnds(
                0,
                "(ApogeeMQ) " + install.home().getFileName().toString().replace("apogeemq-", ""),
                wine.script("mqadmin", "--version"));
        assertEnds(5, "is in use", wine.script("mqbroker", "-c", settings(), "listenPort=0"));
        assertEnds(
                0,
                "Orders",
                wine.script(
                        "mqadmin",
                        "updateTopic",
                        "-n",
                        nameServer,
                        "-c",
                        "DefaultCluster",
                        "-t",
                        "Orders"));
        try (var clients = new OurClients(nameServer)) {
            Producer producer = clients.producer();
            for (String topic : List.of("orders", "a|b", "NUL")) {
                var refusal =
                        assertThrows(
                                MqException.class,
                                () -> producer.send(OurClients.message(topic, 0)),
                                topic);
                assertTrue(refusal.getMessage().contains("file system"), refusal::getMessage);
            }
            Received received = new Received();
            clients.consumer("billing", "Orders", received);
            received.awaitExactly(OurClients.send(producer, "Orders", 0, 10).keySet());
        }
        assertEnds(
                0,
                "Orders",
                wine.script(
                        "mqadmin",
                        "deleteTopic",
                        "--dropUnconsumed",
                        "-n",
                        nameServer,
                        "-c",
                        "DefaultCluster",
                        "-t",
                        "Orders"));
        assertFalse(Files.exists(store.resolve("consumequeue/Orders")));
    }

    @Test
    void recoversAfterAKillAndDeletesExpiredFiles() throws IOException {
        startStandalone(72);
        Set<String> sent = new HashSet<>();
        String topic;
        try (var clients = new OurClients(nameServer)) {
            topic = clients.newTopic(1);
            Producer producer = clients.producer();
            for (int i = 0; i < 1200; i++) {
                producer.send(Message.builder(topic).keys("k" + i).body(new byte[3000]).build());
                sent.add("k" + i);
            }
        }

        wine.killAll();
        assertTrue(Files.exists(store.resolve("abort")));
        startStandalone(72);

        try (var clients = new OurClients(nameServer)) {
            sent.addAll(OurClients.send(clients.producer(), topic, 1200, 1210).keySet());
            Received received = new Received();
            clients.consumer("billing", topic, received);
            received.awaitExactly(sent);
        }
        for (Path file : expireOldestFiles(topic)) {
            Deadline.await(() -> !Files.exists(file), () -> file + " is there");
        }
        assertEquals(
                List.of(),
                Files.readAllLines(install.home().resolve("logs/standalone.log")).stream()
                        .filter(it -> it.contains(" ERROR "))
                        .toList());
    }

    private List<Path> expireOldestFiles(String topic) throws IOException {
        List<Path> oldest = new ArrayList<>();
        for (String kind : List.of("commitlog", "index", "consumequeue/" + topic + "/0")) {
            try (Stream<Path> files = Files.list(store.resolve(kind))) {
                oldest.add(files.sorted().findFirst().orElseThrow());
            }
        }
        wine.killAll();
        startStandalone(0);
        return oldest;
    }

    private void startStandalone(int retentionHours) throws IOException {
        awaitBoot(
                wine.script(
                        "mqstandalone",
                        "-n",
                        Integer.toString(nameServerPort),
                        "--consolePort",
                        "0",
                        "-c",
                        settings(),
                        "grpcServerPort=0",
                        "fileReservedTime=" + retentionHours));
    }

    private String settings() throws IOException {
        String allHours =
                IntStream.range(0, 24).mapToObj(Integer::toString).collect(Collectors.joining(";"));
        List<String> lines =
                List.of(
                        "bindAddress=127.0.0.1",
                        "brokerIP1=127.0.0.1",
                        "brokerIP2=127.0.0.1",
                        "listenPort=" + brokerPort,
                        "metricsExporterType=DISABLE",
                        "storePathRootDir=" + Wine.path(store).replace('\\', '/'),
                        "maxMessageSize=64k",
                        "mappedFileSizeCommitLog=1m",
                        "mappedFileSizeConsumeQueue=2000",
                        "maxHashSlotNum=100",
                        "maxIndexNum=400",
                        "cleanResourceInterval=200",
                        "cleanFileForciblyEnable=false",
                        "diskSpaceWarningLevelRatio=100",
                        "deleteWhen=" + allHours);
        return Wine.path(Files.write(folder.resolve("my broker.conf"), lines));
    }

    private static void awaitBoot(OsProcess server) {
        server.awaitLine(line -> line.contains("boot success"), "of the start");
    }

    private static void assertEnds(int exitCode, String printed, OsProcess process) {
        try (process) {
            assertEquals(exitCode, process.awaitExit(Deadline.LONG), process::toString);
            assertTrue((process.out() + " " + process.err()).contains(printed), process::toString);
        }
    }
}
