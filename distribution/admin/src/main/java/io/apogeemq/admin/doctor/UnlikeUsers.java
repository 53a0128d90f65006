package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.About;
import io.apogeemq.admin.finding.Finding;
import io.apogeemq.admin.finding.Findings;
import io.apogeemq.admin.finding.Kind;
import io.apogeemq.admin.finding.Severity;
import io.apogeemq.admin.operation.BrokerUsers;
import io.apogeemq.client.admin.BrokerNode;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Masters of a cluster whose users differ: one is new, or was down during a change. */
final class UnlikeUsers implements Check {
    /** What one master told. */
    record Facts(BrokerNode master, BrokerUsers users) {}

    @Override
    public void run(ClusterFacts cluster, Findings findings) {
        for (Facts one : cluster.users()) {
            String clusterName = one.master().cluster();
            Facts fullest =
                    Collections.max(
                            cluster.users().stream()
                                    .filter(it -> it.master().cluster().equals(clusterName))
                                    .toList(),
                            Comparator.comparingInt(it -> it.users().count()));
            List<String> names = one.users().unlike(fullest.users());
            if (!names.isEmpty()) {
                About about = About.broker(one.master().brokerName(), one.master().address());
                findings.add(
                        Finding.of(Kind.UNLIKE_USERS, Severity.WARNING, about)
                                .text("other", fullest.master().address())
                                .names("users", names)
                                .command("listUser", "-c", clusterName));
            }
        }
    }
}
