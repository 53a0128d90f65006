package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.UserDifferences;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import java.util.List;

/** Brokers of a cluster whose users differ: one is new, was down during a change, or has other ACL files. */
final class UnlikeUsers implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (UserDifferences one : cluster.users()) {
            if (!one.rights().isEmpty()) {
                findings.add(
                        finding(one, one.rights())
                                .command("listUser", "-c", one.broker().cluster()));
            }
            one.passwords()
                    .neededFor(Kind.UNLIKE_USERS, findings)
                    .filter(it -> !it.isEmpty())
                    .ifPresent(it -> findings.add(finding(one, it).variant("passwords")));
        }
    }

    private static Finding.Builder finding(UserDifferences one, List<String> users) {
        return Finding.of(
                        Kind.UNLIKE_USERS,
                        Severity.WARNING,
                        About.broker(one.broker().brokerName(), one.broker().address()))
                .text("other", one.other().address())
                .names("users", users);
    }
}
