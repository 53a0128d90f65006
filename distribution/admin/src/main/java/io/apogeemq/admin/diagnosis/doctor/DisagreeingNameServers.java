package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.client.admin.BrokerNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** NameServers share nothing, so a client's routes depend on the one that it happens to ask. */
final class DisagreeingNameServers implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        Map<String, Set<String>> brokers = new TreeMap<>();
        for (Asked<List<BrokerNode>> asked : cluster.registry().answers()) {
            asked.answer()
                    .map(
                            all ->
                                    all.stream()
                                            .map(DisagreeingNameServers::text)
                                            .collect(Collectors.toSet()))
                    .ifPresent(all -> brokers.put(asked.server(), all));
        }
        if (compare(brokers, "brokers", findings)) {
            return; // the topics differ for the same reason
        }
        Map<String, Set<String>> topics = new TreeMap<>();
        for (Asked<Set<String>> asked : cluster.topics()) {
            asked.neededFor(Kind.NAMESERVERS_DISAGREE, findings)
                    .ifPresent(all -> topics.put(asked.server(), all));
        }
        compare(topics, "topics", findings);
    }

    private static String text(BrokerNode broker) {
        return broker.brokerName() + "#" + broker.brokerId() + "@" + broker.address();
    }

    private static boolean compare(
            Map<String, Set<String>> byServer, String variant, Findings findings) {
        SortedSet<String> all = new TreeSet<>();
        byServer.values().forEach(all::addAll);
        boolean differs = false;
        for (Map.Entry<String, Set<String>> server : byServer.entrySet()) {
            List<String> missing =
                    all.stream().filter(it -> !server.getValue().contains(it)).toList();
            if (!missing.isEmpty()) {
                differs = true;
                findings.add(
                        Finding.of(
                                        Kind.NAMESERVERS_DISAGREE,
                                        Severity.WARNING,
                                        About.server(server.getKey()))
                                .variant(variant)
                                .names("missing", missing)
                                .command(
                                        variant.equals("brokers") ? "clusterList" : "topicList",
                                        "-n",
                                        server.getKey()));
            }
        }
        return differs;
    }
}
