package io.apogeemq.admin.operations.migrate;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A finding of {@code migrateCheck} without its brokers, so that equal ones can be merged. Immutable.
 *
 * @param names the topics, groups or settings that it concerns
 */
public record Advice(
        Kind kind,
        Severity severity,
        String variant,
        List<String> names,
        Map<String, String> texts) {
    static Advice way(String name) {
        return new Advice(Kind.MIGRATION_WAY, Severity.NOTE, name, List.of(), Map.of());
    }

    static Advice step(String name) {
        return new Advice(Kind.MIGRATION_STEP, Severity.WARNING, name, List.of(), Map.of());
    }

    static Advice missing(String feature, List<String> usedBy) {
        return new Advice(Kind.MISSING_FEATURE, Severity.CRITICAL, feature, usedBy, Map.of());
    }

    static Advice setting(Severity severity, String how, Map<String, String> texts) {
        return new Advice(Kind.SETTING_DIFFERS, severity, how, List.of(), texts);
    }

    public Finding.Builder finding() {
        Finding.Builder finding =
                Finding.of(kind, severity, About.CLUSTER).variant(variant).text("case", variant);
        new TreeMap<>(texts).forEach(finding::text);
        return names.isEmpty() ? finding : finding.names("names", names);
    }
}
