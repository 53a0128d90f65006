package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.KnownAdministrators;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.guard.AdministratorVersions.Entry;
import java.util.List;

/** Servers that a change of a super user has not reached. */
final class OldPasswords implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (KnownAdministrators server : cluster.administrators()) {
            List<String> missed = server.missed(cluster.administrators());
            if (!missed.isEmpty() && !server.versions().isSilent()) {
                findings.add(
                        Finding.of(Kind.OLD_PASSWORD, Severity.WARNING, server.about())
                                .names("users", missed));
            }
            for (Entry first : server.unchangedElsewhere()) {
                findings.add(
                        Finding.of(Kind.OLD_PASSWORD, Severity.NOTE, server.about())
                                .variant("shared")
                                .text("user", first.name())
                                .text("cluster", first.cluster()));
            }
        }
    }
}
