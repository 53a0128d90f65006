package io.apogeemq.monitoring;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.broker.metrics.BrokerMetricRows;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Histogram;
import io.apogeemq.docs.ReferencePage;
import io.apogeemq.namesrv.controller.ControllerStatus;
import io.apogeemq.namesrv.controller.ControllerStatus.Group;
import io.apogeemq.namesrv.controller.ControllerStatus.Outcomes;
import io.apogeemq.namesrv.controller.raft.RaftConfig;
import io.apogeemq.namesrv.metrics.ControllerMetrics;
import io.apogeemq.namesrv.metrics.NamesrvMetrics;
import io.apogeemq.namesrv.route.RegistryLimits;
import io.apogeemq.namesrv.route.RegistryStatus;
import io.apogeemq.namesrv.route.RegistryStatus.BrokerName;
import io.apogeemq.remoting.protocol.controller.SickNode;
import io.apogeemq.remoting.protocol.inspect.PlanProgress;
import io.apogeemq.remoting.server.RequestTimes.Result;
import io.apogeemq.remoting.server.RequestTimes.Row;
import io.apogeemq.remoting.tls.TestAuthority;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.vitals.ProcessWatch;
import io.apogeemq.server.GrpcMetrics;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.Label;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The {@link ReferencePage} of metrics has every alert, and every metric as it is scraped. Each
 * source gets a state in which all its metrics have a sample, since only samples show the labels.
 */
class MetricsReferenceTest {
    private static final Path ALERTS = Path.of("conf/monitoring/alerts.yml");

    /** The page names these once for a whole table. */
    private static final Set<String> COMMON_LABELS =
            Set.of("node_type", "address", "group", "peer_id", "otel_scope_name");

    private static final List<Row> REQUESTS =
            List.of(new Row(0, 0, false, Result.SUCCESS, new Histogram(new long[] {1}).snapshot()));

    @Test
    void isWhatAScrapeAndTheRulesSay(@TempDir Path folder) throws IOException {
        var page =
                new ReferencePage("metrics.md")
                        .put("broker", BrokerMetricRows.all())
                        .put("gateway", rows(out -> GrpcMetrics.collect(0, 0, Map.of("", 1L), out)))
                        .put("process", rows(process(folder)))
                        .put("nameServer", rows(MetricsReferenceTest::nameServer))
                        .put("controller", rows(out -> controller(folder, out)))
                        .put("node", rows(node()));
        putAlerts(page);
        page.check();
    }

    private static void putAlerts(ReferencePage page) throws IOException {
        for (String rule : Files.readString(ALERTS).split("(?=- alert: )", -1)) {
            Optional<String> severity = value("severity", rule);
            String time = value("for", rule).orElse("");
            value("- alert", rule)
                    .ifPresent(
                            it ->
                                    page.put(
                                            it,
                                            "`%s` | %s | %s"
                                                    .formatted(it, severity.orElseThrow(), time)));
        }
    }

    private static Optional<String> value(String key, String rule) {
        return Pattern.compile(key + ": (\\w+)")
                .matcher(rule)
                .results()
                .map(it -> it.group(1))
                .findFirst();
    }

    private static MetricSource process(Path folder) throws IOException {
        MetricSnapshot build = Exposition.buildInfo();
        var budget = new MemoryBudget(1 << 20, 1 << 20);
        var user = budget.ofUser("user");
        user.add(Holding.TOPICS, 1 << 20);
        assertFalse(user.hasRoom(Holding.TOPICS, 1));
        var authority = new TestAuthority(folder, "ca");
        var tls = TlsSettings.of(authority.settings(authority.issue("own", "127.0.0.1")));
        var watch = new ProcessWatch(Clock.SYSTEM, budget, tls);
        return out -> {
            out.accept(build);
            out.accept(Exposition.readiness(true));
            new BudgetMetrics(budget).collect(out);
            user.giveBack(Holding.TOPICS, 1 << 20); // the budget forgets a user that nobody holds
            new VitalsMetrics(watch).collect(out);
        };
    }

    private static void nameServer(Consumer<MetricSnapshot> out) {
        List<BrokerName> names = List.of(new BrokerName("cluster", "set", true, 1));
        var registry = new RegistryStatus(1, 1, 1, new RegistryLimits(1, 1, 1), names);
        NamesrvMetrics.collect(registry, REQUESTS, Map.of(), out);
    }

    private static void controller(Path folder, Consumer<MetricSnapshot> out) {
        var peers = new TreeMap<>(Map.of("n0", "127.0.0.1:9878"));
        var raft = new RaftConfig("group", "n0", peers, folder, RaftConfig.Start.LISTED);
        var set = new Group("cluster", "set", 1, true, 1, 1, new Outcomes(1, 0));
        var sick = new SickNode("mq1", SickNode.Symptom.SLOW, List.of(), true);
        ControllerMetrics.collect(
                new ControllerStatus(raft, true, true, 1, List.of(set), List.of(sick), REQUESTS),
                Map.of(),
                out);
    }

    private static MetricSource node() {
        var progress = new PlanProgress(PlanProgress.Stage.COPYING, "set", "node", 1, 1);
        return new PlanMetrics(() -> Optional.of(progress), Map.of());
    }

    private static String rows(MetricSource source) {
        var rows = new StringBuilder();
        source.collect(family -> rows.append(row(family)));
        return rows.toString();
    }

    private static String row(MetricSnapshot family) {
        String name = family.getMetadata().getName();
        String type = family instanceof HistogramSnapshot ? "histogram" : "gauge";
        if (family instanceof CounterSnapshot) {
            name += "_total";
            type = "counter";
        } else if (family instanceof InfoSnapshot) {
            name += "_info";
        }
        assertFalse(family.getDataPoints().isEmpty(), name + " needs a sample in this test");
        String labels =
                family.getDataPoints().get(0).getLabels().stream()
                        .map(Label::getName)
                        .filter(it -> !COMMON_LABELS.contains(it))
                        .collect(Collectors.joining(", "));
        return ReferencePage.row("`" + name + "`", type, labels, family.getMetadata().getHelp());
    }
}
