package io.apogeemq.e2e.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** The alerts and the backups of the chart apogeemq-nodes, as it renders them. */
@Nightly
class ChartAlertsIT {
    private static final String ENABLED = "monitoring.enabled=true,backup.enabled=true";
    private static final Path CASES = Path.of("src/test/resources/monitoring");

    @AutoClose private final Stage stage = new Stage(ChartAlertsIT.class);

    @Test
    void eachAlertFiresForItsOwnRelease() throws IOException {
        Node rules = render("monitoring", ENABLED, "PrometheusRule").at("spec");
        Files.writeString(stage.folder().resolve("alerts.yml"), new Yaml().dump(rules.value()));
        Files.copy(CASES.resolve("chart-alerts-test.yml"), stage.folder().resolve("cases.yml"));

        stage.run(
                Programs.require("promtool", "prometheus").toString(),
                "test",
                "rules",
                "cases.yml");
    }

    /** An upgrade with {@code --reuse-values} lacks the values that are newer than the release. */
    @Test
    void absentValuesMeanTheDefaults() throws IOException {
        var absent = new StringBuilder("restore=null,monitoring=null,backup.enabled=true");
        Path values = stage.deployFile("helm/apogeemq-nodes/values.yaml");
        Node.documents(Files.readString(values)).get(0).at("backup").keys().stream()
                .filter(it -> !it.equals("enabled"))
                .forEach(it -> absent.append(",backup.").append(it).append("=null"));

        for (String kind : List.of("CronJob", "PersistentVolumeClaim")) {
            assertEquals(
                    render("backup", ENABLED, kind), render("backup", absent.toString(), kind));
        }
        render(
                "monitoring",
                "backup=null,monitoring.enabled=true,monitoring.labels=null",
                "PodMonitor");
    }

    private Node render(String template, String values, String kind) {
        String objects =
                stage.run(
                        "helm",
                        "template",
                        "mq",
                        stage.deployFile("helm/apogeemq-nodes").toString(),
                        "--namespace=shop",
                        "--show-only=templates/" + template + ".yaml",
                        "--set=image=apogeemq:test," + values);
        return Node.documents(objects).stream()
                .filter(it -> it.text("kind").equals(kind))
                .findFirst()
                .orElseThrow();
    }
}
