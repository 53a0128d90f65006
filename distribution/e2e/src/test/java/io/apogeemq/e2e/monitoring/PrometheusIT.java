package io.apogeemq.e2e.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Programs;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A real Prometheus scrapes a NameServer, a controller, a master and its slave under traffic. */
@Nightly
class PrometheusIT {
    private static final Path FOLDER = Install.folderFor(PrometheusIT.class);
    private static final String PORT_KEY = "metricsPromExporterPort";
    private static final Duration POLL = Duration.ofMillis(200);

    private final Install install = Install.shared();
    private final Path shipped = install.home().resolve("conf/monitoring");
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final List<Integer> ports =
            List.of(TestPorts.next(), TestPorts.next(), TestPorts.next(), TestPorts.next());
    private Prometheus prometheus;

    @AfterEach
    void stop() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    @Test
    void dashboardAndAlertsSeeTheCluster() throws Exception {
        Path program = Programs.require("prometheus", "prometheus");
        Path rules = shipped.resolve("alerts.yml");
        prometheus = keep(new Prometheus(program, FOLDER.resolve("prometheus"), rules, ports));
        String nameServer =
                keep(ServerProcess.namesrv(install, FOLDER.resolve("namesrv"), port(0))).address();
        String controller =
                keep(ServerProcess.controller(install, FOLDER.resolve("controller"), port(1)))
                        .address();
        List<ServerProcess> brokers =
                List.of(broker(2, nameServer, controller), broker(3, nameServer, controller));
        for (int port : ports) {
            Deadline.await(() -> Http.get(port, "/readyz").status() == 200, () -> "not ready");
        }
        prometheus.awaitReady();

        try (OurClients clients = new OurClients(nameServer)) {
            Runnable traffic = traffic(clients);
            awaitData(dashboardQueries(), traffic);
            awaitData(metricsOf(rules), traffic);
        }
        for (int port : ports) {
            assertEquals(List.of(), complaintsAboutOurNames(port));
        }
        prometheus.assertThatNoRuleFails();

        brokers.forEach(ServerProcess::kill);

        awaitData(
                List.of(
                        "ALERTS{alertname='ApogeeNoMaster', broker_name='broker-a'}",
                        "ALERTS{alertname='ApogeeServerDown', instance='127.0.0.1:%d'}"
                                .formatted(ports.get(2)),
                        "apogee_controller_masters == 0"),
                () -> {});
    }

    private Map<String, String> port(int server) {
        return Map.of(PORT_KEY, ports.get(server).toString());
    }

    private ServerProcess broker(int server, String nameServer, String controller) {
        Map<String, String> settings = new HashMap<>(port(server));
        settings.put("enableControllerMode", "true");
        settings.put("controllerAddr", controller);
        settings.put("brokerIP2", "127.0.0.1");
        settings.put("archiveLocation", FOLDER.toAbsolutePath().toString()); // for its metrics
        Path folder = FOLDER.resolve("member-" + server).resolve("broker-a");
        return keep(ServerProcess.broker(install, folder, nameServer, settings));
    }

    /** Each run sends three messages, of which one becomes a dead letter. */
    private static Runnable traffic(OurClients clients) {
        String topic = "orders";
        Producer producer = clients.producer();
        OurClients.send(producer, topic, 0, 1); // creates the topic
        clients.pushConsumer(
                "billing",
                builder ->
                        builder.subscribe(topic)
                                .listener(
                                        message ->
                                                message.keys().contains("k0")
                                                        ? ConsumeResult.DEAD_LETTER
                                                        : ConsumeResult.SUCCESS));
        return () -> OurClients.send(producer, topic, 0, 3);
    }

    /** The queries of all panels and variables, as Grafana sends them if "All" is selected. */
    private List<String> dashboardQueries() throws IOException {
        JsonObject dashboard =
                WireJson.file(Files.readAllBytes(shipped.resolve("grafana-dashboard.json")));
        List<String> queries = new ArrayList<>();
        for (JsonObject panel : dashboard.arrayOrEmpty("panels").toObjects(it -> it)) {
            queries.addAll(panel.arrayOrEmpty("targets").toObjects(it -> it.requireString("expr")));
        }
        for (JsonObject variable :
                dashboard.requireObject("templating").arrayOrEmpty("list").toObjects(it -> it)) {
            if (variable.requireString("type").equals("query")) {
                queries.add(
                        variable.requireString("query")
                                .replaceFirst(
                                        "label_values\\((.*), (\\w+)\\)",
                                        "count by ($2) ($1) unless on ($2) vector(0)"));
            }
        }
        return queries.stream()
                .map(it -> it.replace("$__rate_interval", "1m").replaceAll("\\$[a-z]+", ".*"))
                .toList();
    }

    /** A rule with a misspelt name would pass its rule test, and never fire. */
    private static Set<String> metricsOf(Path rules) throws IOException {
        Set<String> names = new TreeSet<>();
        Pattern.compile("\\b(apogee_|rocketmq_|role)\\w*(\\{[^}]*})?")
                .matcher(Files.readString(rules))
                .results()
                .map(MatchResult::group)
                .forEach(names::add);
        assertTrue(names.remove("apogee_consumer_lost_messages")); // exists only after a loss
        assertTrue(names.remove("apogee_standby_lag_seconds")); // StandbySiteTest sees it
        assertTrue(names.remove("apogee_unread_room_bytes")); // FullDiskTest sees it
        assertTrue(names.remove("apogee_plan_waiting")); // PlanMetricsTest sees it
        assertTrue(names.remove("apogee_controller_node_sick")); // SickNodeIT sees it
        // VitalsMetricsTest sees it.
        assertTrue(names.remove("apogee_certificate_expiry_timestamp_seconds"));
        names.removeIf(it -> it.startsWith("apogee_consumer_in_trouble")); // FaultsIT raises it
        return names;
    }

    private void awaitData(Collection<String> queries, Runnable meanwhile) {
        assertFalse(queries.isEmpty());
        Set<String> empty = new TreeSet<>(queries);
        Deadline.await(
                POLL,
                () -> {
                    meanwhile.run();
                    for (String query : List.copyOf(empty)) {
                        if (prometheus.hasData(query)) {
                            empty.remove(query);
                        }
                    }
                    return empty.isEmpty();
                },
                () -> "no data for\n" + String.join("\n", empty));
    }

    /** RocketMQ's names break some of Prometheus' conventions, and have to stay. */
    private static List<String> complaintsAboutOurNames(int port) throws Exception {
        String name = "lint-" + port;
        String promtool = Programs.require("promtool", "prometheus").toString();
        Http.Answer scrape = Http.get(port, "/metrics");
        assertEquals(200, scrape.status(), scrape.text());
        try (OsProcess lint =
                OsProcess.start(name, FOLDER, Map.of(), List.of(promtool, "check", "metrics"))) {
            lint.writeLine(scrape.text());
            lint.closeInput();
            lint.awaitExit(Deadline.LONG);
            return lint.err().stream()
                    .filter(line -> !line.matches("(rocketmq_|request_latency_)\\w+ .*"))
                    .toList();
        }
    }

    private <T extends AutoCloseable> T keep(T part) {
        open.push(part);
        return part;
    }
}
