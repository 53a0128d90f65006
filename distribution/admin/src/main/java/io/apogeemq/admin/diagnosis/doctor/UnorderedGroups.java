package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection.Unordered;
import java.util.LinkedHashMap;
import java.util.Map;

/** Concurrent groups that pop a FIFO topic, or read messages that have a message group. */
final class UnorderedGroups implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        Map<Unordered, String> clusterNames = new LinkedHashMap<>();
        for (BrokerFacts master : cluster.masters()) {
            master.inspection().neededFor(Kind.FIFO_OUT_OF_ORDER, findings).stream()
                    .flatMap(it -> it.unordered().stream())
                    .forEach(it -> clusterNames.putIfAbsent(it, master.node().cluster()));
        }
        clusterNames.forEach((it, clusterName) -> findings.add(finding(it, clusterName)));
    }

    private static Finding.Builder finding(Unordered reader, String clusterName) {
        About about = About.group(reader.group()).inTopic(reader.topic());
        Finding.Builder finding = Finding.of(Kind.FIFO_OUT_OF_ORDER, Severity.WARNING, about);
        return reader.isPulled()
                ? finding.variant("pulled")
                : finding.command(
                        "updateSubGroup", "-c", clusterName, "-g", reader.group(), "-o", "true");
    }
}
