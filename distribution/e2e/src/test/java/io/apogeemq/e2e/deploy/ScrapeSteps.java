package io.apogeemq.e2e.deploy;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.e2e.Programs;
import io.apogeemq.e2e.monitoring.Prometheus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.yaml.snakeyaml.Yaml;

/**
 * Lets a real Prometheus scrape a release, both as the manual and as the PodMonitor say. It stands in for the
 * Prometheus Operator, and for the discovery of pods, which Debian's Prometheus lacks.
 */
record ScrapeSteps(Stage stage, ControlPlane cluster, Kubelet kubelet) {
    private static final Path PAGE = Path.of("../../docs/reference/charts.md");
    private static final String META = "__meta_kubernetes_pod_";
    private static final String DEFINITION =
            """
            ---
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: %2$s.monitoring.coreos.com}
            spec:
              group: monitoring.coreos.com
              scope: Namespaced
              names: {kind: %1$s, plural: %2$s}
              versions:
                - name: v1
                  served: true
                  storage: true
                  schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
            """;

    void defineTheOperatorsKinds() throws IOException {
        cluster.create(
                DEFINITION.formatted("PodMonitor", "podmonitors")
                        + DEFINITION.formatted("PrometheusRule", "prometheusrules"));
        kubelet.runUntil(
                () ->
                        cluster.run("kubectl api-resources")
                                .matches("(?s).*PodMonitor.*PrometheusRule.*"),
                () -> "the API server lacks the operator's kinds");
    }

    void scrape(int pods) throws IOException, InterruptedException {
        cluster.write("rules.yml", new Yaml().dump(specOf("prometheusrules").value()));
        cluster.write("mq-ca.pem", entry("mq-ca", "ca.crt"));
        String config =
                "global: {scrape_interval: 10s, evaluation_interval: 2s}\nrule_files: [rules.yml]\n"
                        + new Yaml()
                                .dump(
                                        Map.of(
                                                "scrape_configs",
                                                List.of(ofManual(), ofPodMonitor())));
        Path program = Programs.require("prometheus", "prometheus");
        try (var prometheus = new Prometheus(program, stage.folder(), config)) {
            prometheus.awaitReady();
            for (String query :
                    List.of(
                            "count(apogee_server_ready{job='apogeemq', instance=~'mq-.'}) == "
                                    + pods,
                            "count(apogee_server_ready{job='shop/mq', instance=~'mq-.'}) == "
                                    + pods,
                            "absent(ALERTS{alertname='ApogeePodsMissing'})",
                            "ALERTS{alertname='ApogeeBackupTooOld'}")) {
                kubelet.runUntil(() -> prometheus.hasData(query), () -> "no result of " + query);
            }
            assertFalse(prometheus.hasData("count(up) != " + 2 * pods), "other ports are scraped");
            prometheus.assertThatNoRuleFails();
        }
    }

    private Map<String, Object> ofManual() throws IOException {
        String block = Files.readString(PAGE).split("scrape_configs:\n", -1)[1].split("```", -1)[0];
        List<Map<String, Object>> jobs = new Yaml().load(block.replace("default", "shop"));
        Map<String, Object> job = jobs.get(0);
        job.remove("kubernetes_sd_configs");
        job.put("static_configs", discovered());
        return job;
    }

    private Map<String, Object> ofPodMonitor() throws IOException {
        Node monitor = specOf("podmonitors");
        Node endpoint = monitor.all("podMetricsEndpoints").get(0);
        Node authority = endpoint.at("tlsConfig", "ca", "secret");
        cluster.write("monitor-ca.pem", entry(authority.text("name"), authority.text("key")));

        List<Object> rules = new ArrayList<>();
        Map<String, String> wanted = metaLabels(monitor.at("selector", "matchLabels"));
        wanted.put(META + "container_port_name", endpoint.text("port"));
        wanted.forEach(
                (label, value) ->
                        rules.add(
                                Map.of(
                                        "action",
                                        "keep",
                                        "source_labels",
                                        List.of(label),
                                        "regex",
                                        value)));
        for (Node rule : endpoint.all("relabelings")) {
            rules.add(new Yaml().load(new Yaml().dump(rule.value()).replace("Label", "_label")));
        }
        String name = endpoint.text("tlsConfig", "serverName");
        return Map.of(
                "job_name", "monitor",
                "scheme", endpoint.text("scheme"),
                "tls_config", Map.of("ca_file", "monitor-ca.pem", "server_name", name),
                "relabel_configs", rules,
                "static_configs", discovered());
    }

    /** A target for each port of each pod. */
    private List<Object> discovered() {
        List<Object> targets = new ArrayList<>();
        for (PodSandbox running : kubelet.running()) {
            Node pod = cluster.api().get("shop/pods/" + running.name()).orElseThrow();
            for (Node port : pod.at("spec").all("containers").get(0).all("ports")) {
                Map<String, String> labels = metaLabels(pod.at("metadata", "labels"));
                labels.put(META + "name", running.name());
                labels.put(META + "container_port_name", port.text("name"));
                String address = running.host().ip() + ":" + port.text("containerPort");
                targets.add(Map.of("targets", List.of(address), "labels", labels));
            }
        }
        return targets;
    }

    private static Map<String, String> metaLabels(Node labels) {
        Map<String, String> all = new HashMap<>();
        labels.keys()
                .forEach(
                        it ->
                                all.put(
                                        META + "label_" + it.replaceAll("\\W", "_"),
                                        labels.text(it)));
        return all;
    }

    private Node specOf(String kind) {
        return cluster.list("shop", kind).get(0).at("spec");
    }

    private String entry(String secret, String key) {
        return PodInputs.decoded(
                cluster.api().get("shop/secrets/" + secret).orElseThrow().text("data", key));
    }
}
