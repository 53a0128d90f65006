package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.Finding;
import io.apogeemq.admin.finding.Findings;
import io.apogeemq.admin.finding.Kind;
import io.apogeemq.admin.finding.Severity;
import io.apogeemq.remoting.protocol.growth.Setting;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Settings of a topic or group that one of its brokers has, and another has not. */
final class MissingSettings implements Check {
    @Override
    public void run(ClusterFacts cluster, Findings findings) {
        Map<String, Map<BrokerFacts, List<Setting>>> byCluster = new TreeMap<>();
        for (BrokerFacts master : cluster.masters()) {
            master.declared()
                    .flatMap(it -> it.neededFor(Kind.MISSING_SETTINGS, findings))
                    .ifPresent(
                            it ->
                                    byCluster
                                            .computeIfAbsent(
                                                    master.node().cluster(),
                                                    name -> new LinkedHashMap<>())
                                            .put(master, it));
        }
        byCluster.forEach(
                (name, masters) -> {
                    List<Setting> all =
                            masters.values().stream()
                                    .flatMap(List::stream)
                                    .filter(it -> !it.isDefault())
                                    .distinct()
                                    .toList();
                    masters.forEach(
                            (master, own) -> {
                                List<String> missing = missing(all, own);
                                if (!missing.isEmpty()) {
                                    findings.add(
                                            Finding.of(
                                                            Kind.MISSING_SETTINGS,
                                                            Severity.NOTE,
                                                            master.about())
                                                    .names("settings", missing));
                                }
                            });
                });
    }

    /** Of the topics and groups that a broker has. */
    private static List<String> missing(List<Setting> all, List<Setting> own) {
        Set<Setting> present = new HashSet<>(own);
        Set<String> topics = new HashSet<>();
        Set<String> groups = new HashSet<>();
        own.stream()
                .filter(it -> it.kind().equals(Setting.TOPIC))
                .forEach(it -> topics.add(it.topic()));
        own.forEach(it -> groups.add(it.group()));
        return all.stream()
                .filter(
                        it ->
                                it.topic().isEmpty()
                                        ? groups.contains(it.group())
                                        : topics.contains(it.topic()))
                .filter(it -> !present.contains(it))
                .map(Setting::name)
                .distinct()
                .toList();
    }
}
