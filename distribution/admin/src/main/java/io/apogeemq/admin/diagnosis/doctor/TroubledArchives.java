package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.StatusRows;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import java.util.List;

/** Brokers that can't use their archive, or whose archive needs a decision of the operator. */
final class TroubledArchives implements Check {

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (BrokerFacts broker : cluster.brokers()) {
            broker.status().answer().ifPresent(status -> check(broker, status, findings));
        }
    }

    /** A finding cuts a long text, so each count of lost messages gets its own. */
    private static List<String> problems(StatusRows status) {
        String all = status.text(StatusKeys.ARCHIVE_PROBLEM);
        return all.isEmpty() ? List.of() : List.of(all.split("; (?=the archive lacks )", -1));
    }

    private static void check(BrokerFacts broker, StatusRows status, Findings findings) {
        String address = broker.node().address();
        for (String problem : problems(status)) {
            findings.add(
                    Finding.of(Kind.ARCHIVE_FAILS, Severity.CRITICAL, broker.about())
                            .text("problem", problem)
                            .command("brokerStatus", "-b", address));
        }
        long foreign = status.number(StatusKeys.ARCHIVE_FOREIGN_OBJECTS).orElse(0.0).longValue();
        if (Boolean.parseBoolean(status.text(StatusKeys.ARCHIVE_RESTORED))) {
            var restored =
                    Finding.of(Kind.ARCHIVE_FAILS, Severity.WARNING, broker.about())
                            .variant("restored");
            // After the release, nothing can be adopted into the restored topics.
            findings.add(
                    foreign > 0
                            ? restored.command("archiveAdopt", "-b", address, "--all")
                            : restored.command("archiveRelease", "-b", address));
        }
        String expired = status.text(StatusKeys.ARCHIVE_MOSTLY_EXPIRED);
        if (!expired.isEmpty()) {
            findings.add(
                    Finding.of(Kind.ARCHIVE_FAILS, Severity.WARNING, broker.about())
                            .variant("expired")
                            .text("topics", expired)
                            .command("archiveStatus", "-b", address));
        }
        long rescued = status.number(StatusKeys.ARCHIVE_RESCUED_MESSAGES).orElse(0.0).longValue();
        if (rescued > 0) {
            findings.add(
                    Finding.of(Kind.ARCHIVE_FAILS, Severity.WARNING, broker.about())
                            .variant("vanished")
                            .count("messages", rescued));
        }
        long skipped = status.number(StatusKeys.ARCHIVE_SKIPPED_MESSAGES).orElse(0.0).longValue();
        if (skipped > 0) {
            findings.add(
                    Finding.of(Kind.ARCHIVE_FAILS, Severity.WARNING, broker.about())
                            .variant("skipped")
                            .count("messages", skipped));
        }
        if (foreign > 0) {
            String messages = status.text(StatusKeys.ARCHIVE_FOREIGN_MESSAGES);
            findings.add(
                    Finding.of(Kind.FOREIGN_OBJECTS, Severity.NOTE, broker.about())
                            .variant(messages.isEmpty() ? "" : "counted")
                            .count("objects", foreign)
                            .text("messages", messages)
                            .command("archiveStatus", "-b", address));
        }
    }
}
