package io.apogeemq.broker.metrics;

import io.apogeemq.broker.config.BrokerIdentity;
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
        int colon = part.indexOf(':');
        String name = part.substring(0, Math.max(0, colon)).strip().replaceAll("[.-]", "_");
        String value = part.substring(colon + 1).strip();
        return name.matches("[a-zA-Z][a-zA-Z0-9_]*")
                && !value.isEmpty()
                && !ownNames().contains(name)
                && labels.putIfAbsent(name, value) == null;
    }

    private static Set<String> ownNames() {
        Set<String> names = new HashSet<>(Set.of("le"));
        for (Metric metric : Metric.values()) {
            names.addAll(metric.labels());
        }
        return names;
    }
}
