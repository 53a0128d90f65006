package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.inspect.Vitals;

/** Certificates that Java accepts, and clients in other languages refuse. */
final class IncompleteCertificates implements Check {

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (var server : cluster.vitals().ofProcesses().entrySet()) {
            Vitals.NextStart files = server.getValue().nextStart();
            About process = cluster.vitals().processOf(server.getValue());
            files.withoutName().forEach(it -> findings.add(finding(process, it)));
            files.withoutRoot().forEach(it -> findings.add(finding(process, it).variant("root")));
        }
    }

    private static Finding.Builder finding(About server, String file) {
        return Finding.of(Kind.CERTIFICATE_INCOMPLETE, Severity.WARNING, server).text("file", file);
    }
}
