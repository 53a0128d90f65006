package io.apogeemq.e2e.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.e2e.ApacheServers;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.OurServers;
import io.apogeemq.e2e.Peer;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What monitors Apache's broker can monitor ours. */
@Nightly
class MetricsLikeApacheIT {
    private static final String GROUP = "readers";
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");

    /** As the reference page lists them. */
    private static final Pattern NOT_OFFERED =
            Pattern.compile(
                    "rocketmq_(pop_.*|.*_create_execution_time_.*|timer_message_snapshot"
                            + "|delay_message_latency_.*)");

    /** The values of these labels tell what kind of series it is, and must be alike too. */
    private static final Set<String> FIXED =
            Set.of(
                    "le",
                    "node_type",
                    "otel_scope_name",
                    "protocol_type",
                    "storage_type",
                    "storage_medium",
                    "message_type",
                    "consume_mode",
                    "language",
                    "version");

    private final Path folder = Install.folderFor(MetricsLikeApacheIT.class);

    @Test
    void theSameLoadGivesTheSameNamesLabelsAndBuckets() throws IOException {
        int apachePort = TestPorts.next();
        Map<String, Set<String>> expected;
        try (var servers = new ApacheServers(folder.resolve("apache"), exporter(apachePort));
                var clients = new OurClients(servers.nameServers())) {
            load(clients, apachePort);
            expected = shapes(scrape(apachePort));
        }
        expected.keySet().removeIf(NOT_OFFERED.asMatchPredicate());
        assertTrue(expected.size() > 30, expected.toString());

        int port = TestPorts.next();
        try (var servers =
                        OurServers.start(Install.shared(), folder.resolve("ours"), exporter(port));
                var clients = new OurClients(servers.nameServers())) {
            load(clients, port);
            Map<String, Set<String>> ours = shapes(scrape(port));

            assertEquals(expected.keySet(), ours.keySet());
            expected.forEach((name, labels) -> assertEquals(labels, ours.get(name), name));
        }
    }

    @Test
    void apachesAdminLibraryGetsAllThatTheExporterReads() {
        int port = TestPorts.next();
        try (var servers =
                        OurServers.start(
                                Install.shared(), folder.resolve("polled"), exporter(port));
                var clients = new OurClients(servers.nameServers())) {
            String topic = load(clients, port);

            List<String> figures = poll(servers, topic);

            for (String figure :
                    List.of(
                            "SNDBCK_PUT_NUMS 2",
                            "TOPIC_PUT_NUMS 11",
                            "consumeFailedMsgs 1",
                            "diff 0")) {
                assertTrue(figures.contains(figure), figure + " in " + figures);
            }
            assertEquals(13, figures.stream().filter(it -> it.startsWith("pmdt")).count());
            assertEquals(List.of(), servers.broker().logged("ERROR"));
        }
    }

    private List<String> poll(OurServers servers, String topic) {
        List<String> command =
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Duser.home=" + folder.resolve("home"),
                        "-cp",
                        Peer.ROCKETMQ_5.clientClassPath(),
                        Path.of("peers/exporter/ExporterPoll.java").toAbsolutePath().toString(),
                        servers.nameServers(),
                        servers.broker().address(),
                        topic,
                        GROUP);
        try (OsProcess exporter = OsProcess.start("exporter", folder, Map.of(), command)) {
            exporter.awaitLine("done"::equals, "that it is done");
            return exporter.out();
        }
    }

    private static Map<String, String> exporter(int port) {
        return Map.of(
                "metricsExporterType", "PROM",
                "metricsPromExporterHost", "127.0.0.1",
                "metricsPromExporterPort", Integer.toString(port),
                "metricsLabel", "env:test");
    }

    /** Messages of each type, of which one becomes a dead letter. Returns their topic. */
    private static String load(OurClients clients, int port) {
        String topic = clients.newTopic(1);
        Producer producer = clients.producer();
        OurClients.send(producer, topic, 0, 5);
        producer.send(List.of(OurClients.message(topic, 5), OurClients.message(topic, 6)));
        producer.send(
                Message.builder(topic).body("soon").deliverAfter(Duration.ofSeconds(2)).build());
        producer.send(Message.builder(topic).body("far").deliverAfter(Duration.ofHours(2)).build());
        Message ordered = Message.builder(topic).body("ordered").build();
        producer.send(
                ordered.withProperties(ordered.properties().with(PropertyKeys.SHARDING_KEY, "k")));
        TransactionProducer transactions =
                clients.transactionProducer("payers", half -> TransactionState.UNKNOWN);
        for (TransactionState state : TransactionState.values()) {
            transactions.send(Message.builder(topic).body("half").build(), id -> state);
        }
        clients.pushConsumer(
                GROUP,
                it ->
                        it.subscribe(topic)
                                .retryLevel(1)
                                .maxRetries(1)
                                .listener(
                                        message ->
                                                message.keys().contains("k1")
                                                        ? ConsumeResult.RETRY_LATER
                                                        : ConsumeResult.SUCCESS));
        awaitSeries(port, "rocketmq_send_to_dlq_messages_total", topic, "1.0");
        awaitSeries(port, "rocketmq_timer_dequeue_total", topic, "1.0");
        awaitSeries(port, "rocketmq_messages_out_total", topic, "10.0");
        awaitSeries(port, "rocketmq_consumer_lag_messages", topic, "0.0");
        return topic;
    }

    private static void awaitSeries(int port, String name, String topic, String value) {
        Deadline.await(
                () ->
                        scrape(port).stream()
                                .filter(
                                        it ->
                                                it.startsWith(name + "{")
                                                        && it.contains('"' + topic + '"'))
                                .anyMatch(it -> it.endsWith(" " + value)),
                () -> name + " is not " + value);
    }

    private static List<String> scrape(int port) throws IOException {
        URLConnection http =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openConnection();
        http.setReadTimeout((int) Deadline.LONG.toMillis());
        try (InputStream in = http.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    /** The labels of each of RocketMQ's names. */
    private static Map<String, Set<String>> shapes(List<String> lines) {
        Map<String, Set<String>> shapes = new TreeMap<>();
        for (String line : lines) {
            if (line.startsWith("rocketmq_") || line.startsWith("target_info")) {
                Set<String> labels =
                        shapes.computeIfAbsent(line.split("[{ ]", 2)[0], any -> new TreeSet<>());
                LABEL.matcher(line)
                        .results()
                        .forEach(
                                it ->
                                        labels.add(
                                                FIXED.contains(it.group(1))
                                                        ? it.group()
                                                        : it.group(1)));
            }
        }
        return shapes;
    }
}
