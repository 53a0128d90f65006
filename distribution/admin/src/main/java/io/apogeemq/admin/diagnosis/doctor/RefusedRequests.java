package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.VitalFacts;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.inspect.Refused;
import io.apogeemq.remoting.protocol.inspect.Vitals;
import java.time.Duration;

/** Requests and connections that a server keeps refusing, whatever the reason. */
record RefusedRequests(Duration patience) implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        cluster.vitals()
                .ofProcesses()
                .values()
                .forEach(vitals -> report(cluster.vitals(), vitals, findings));
    }

    private void report(VitalFacts servers, Vitals vitals, Findings findings) {
        for (Refused row : vitals.refusals()) {
            if (row.isNotable(patience)) {
                findings.add(finding(servers.serverAt(vitals, row.subject().port()), row));
            }
        }
    }

    private Finding.Builder finding(About server, Refused row) {
        Refused.Subject subject = row.subject();
        // The names are a client's words, and may be of nothing that a page could show.
        return Finding.of(
                        Kind.REQUESTS_REFUSED,
                        row.isAlarming(patience) ? Severity.WARNING : Severity.NOTE,
                        server)
                .variant(row.client().isEmpty() && row.text().isEmpty() ? "hidden" : "")
                .text("request", subject.request())
                .text("reason", subject.reason())
                .text("topicName", orDash(subject.topic()))
                .text("groupName", orDash(subject.group()))
                .text("user", orDash(subject.user()))
                .text("client", orDash(row.client()))
                .text("answer", row.text())
                .count("count", row.count())
                .millis("quietMillis", row.quietMillis());
    }

    private static String orDash(String name) {
        return name.isEmpty() ? "-" : name;
    }
}
