package io.apogeemq.e2e.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A Prometheus server on the loopback address. */
public final class Prometheus implements AutoCloseable {
    private final int port = TestPorts.next();
    private final OsProcess process;

    /** Scrapes twice a second. */
    Prometheus(Path program, Path folder, Path rules, List<Integer> targets) throws IOException {
        this(
                program,
                folder,
                "global: {scrape_interval: 500ms, evaluation_interval: 500ms}\n",
                rules,
                targets.stream().map(it -> "127.0.0.1:" + it).toList());
    }

    /** With the rules and intervals of an install. */
    static Prometheus asShipped(Path program, Path folder, Path home, List<String> targets)
            throws IOException {
        String shipped = Files.readString(home.resolve("conf/monitoring/prometheus.yml"));
        return new Prometheus(
                program,
                folder,
                shipped.substring(0, shipped.indexOf("rule_files:")),
                home.resolve("conf/monitoring/alerts.yml"),
                targets);
    }

    private Prometheus(Path program, Path folder, String global, Path rules, List<String> targets)
            throws IOException {
        this(
                program,
                folder,
                """
                %s
                rule_files: ['%s']
                scrape_configs: [{job_name: test, static_configs: [{targets: %s}]}]
                """
                        .formatted(
                                global,
                                rules,
                                targets.stream().map(it -> "'" + it + "'").toList()));
    }

    /** @param config its paths begin at the folder */
    public Prometheus(Path program, Path folder, String config) throws IOException {
        Files.createDirectories(folder);
        Files.writeString(folder.resolve("prometheus.yml"), config);
        process =
                OsProcess.start(
                        "prometheus",
                        folder,
                        Map.of(),
                        List.of(
                                program.toString(),
                                "--config.file=prometheus.yml",
                                "--storage.tsdb.path=data",
                                "--web.listen-address=127.0.0.1:" + port));
    }

    public void awaitReady() {
        Deadline.awaitServers(() -> Http.get(port, "/-/ready").status() == 200, process::toString);
    }

    /** Whether the query has a result that is a number. */
    public boolean hasData(String query) throws IOException, InterruptedException {
        Http.Answer answer =
                Http.get(port, "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8));
        assertEquals(200, answer.status(), () -> query + ": " + answer.text());
        return WireJson.object(answer.text().getBytes(UTF_8))
                .requireObject("data")
                .arrayOrEmpty("result")
                .toObjects(series -> series.arrayOrEmpty("value").toList(it -> it).get(1))
                .stream()
                .map(JsonValue::asString)
                .anyMatch(value -> !value.equals("NaN"));
    }

    /** The name and the summary of each alert that fires, with its broker if it has one. */
    List<String> firing() throws IOException, InterruptedException {
        return WireJson.object(Http.get(port, "/api/v1/alerts").text())
                .requireObject("data")
                .arrayOrEmpty("alerts")
                .toObjects(it -> it)
                .stream()
                .filter(it -> it.requireString("state").equals("firing"))
                .map(
                        it ->
                                it.requireObject("labels").requireString("alertname")
                                        + ": "
                                        + it.requireObject("annotations").requireString("summary")
                                        + " "
                                        + it.requireObject("labels").stringOr("node_id", ""))
                .toList();
    }

    public void assertThatNoRuleFails() throws IOException, InterruptedException {
        String rules = Http.get(port, "/api/v1/rules").text();
        assertTrue(rules.contains("\"health\":\"ok\"") && !rules.contains("lastError"), rules);
    }

    @Override
    public void close() {
        process.close();
    }
}
