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

/** Brokers of a cluster whose users differ: one is new, was down during a change, or has other ACL files. */
final class UnlikeUsers implements Check {
    /** What one broker told. */
    record Facts(BrokerNode broker, BrokerUsers users) {}

    @Override
    public void run(ClusterFacts cluster, Findings findings) {
        for (Facts one : cluster.users()) {
            String clusterName = one.broker().cluster();
            Facts fullest =
                    Collections.max(
                            cluster.users().stream()
                                    .filter(it -> it.broker().cluster().equals(clusterName))
                                    .toList(),
                            Comparator.comparingInt(it -> it.users().count()));
            List<String> names = one.users().unlike(fullest.users());
            if (!names.isEmpty()) {
                About about = About.broker(one.broker().brokerName(), one.broker().address());
                findings.add(
                        Finding.of(Kind.UNLIKE_USERS, Severity.WARNING, about)
                                .text("other", fullest.broker().address())
                                .names("users", names)
                                .command("listUser", "-c", clusterName));
            }
        }
    }
}
