package io.apogeemq.broker.metrics;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.remoting.server.ExporterKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The labels of all series: RocketMQ's, and those of the setting {@code metricsLabel}.
 *
 * @param ignored the parts of the setting that are no label; RocketMQ starts with them, too
 */
record CommonLabels(Map<String, String> byName, List<String> ignored) {

    static CommonLabels of(BrokerIdentity identity, String setting) {
        Map<String, String> labels = new TreeMap<>();
        labels.put("cluster", identity.clusterName());
        labels.put("node_type", "broker");
        labels.put("node_id", identity.brokerName());
        labels.put("otel_scope_name", "broker-meter");
        List<String> ignored = new ArrayList<>();
        for (String part : setting.split(",", -1)) {
            if (!part.isBlank() && !add(part, labels)) {
                ignored.add(part);
            }
        }
        return new CommonLabels(labels, ignored);
    }

    private static boolean add(String part, Map<String, String> labels) {
        Map<String, String> label = ExporterKeys.labels(part);
        label.keySet().removeAll(ownNames());
        label.keySet().removeAll(labels.keySet());
        labels.putAll(label);
        return !label.isEmpty();
    }

    private static Set<String> ownNames() {
        Set<String> names = new HashSet<>();
        for (Metric metric : Metric.values()) {
            names.addAll(metric.labels());
        }
        return names;
    }
}
