package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.StatusRows;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import java.time.Duration;

/** Standbys that are missing, far behind or could not serve their users, and switches that were not completed. */
final class TroubledStandbys implements Check {
    private static final Duration MAX_LAG = Duration.ofSeconds(30);

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (BrokerFacts broker : cluster.brokers()) {
            if (broker.isStandby()) {
                examine(broker, broker.status().answer().orElseThrow(), findings);
            } else {
                broker.status().answer().ifPresent(it -> examineActive(broker, it, findings));
            }
        }
    }

    private static void examineActive(BrokerFacts master, StatusRows rows, Findings findings) {
        String state = rows.text(StatusKeys.STANDBY_MISSING);
        if (Boolean.parseBoolean(rows.text(StatusKeys.OTHER_SITE_ACTIVE))) {
            findings.add(
                    Finding.of(Kind.STANDBY_MISSING, Severity.CRITICAL, master.about())
                            .variant("active")
                            .text("state", state));
        } else if (!state.isEmpty()) {
            findings.add(
                    Finding.of(Kind.STANDBY_MISSING, Severity.WARNING, master.about())
                            .text("state", state));
        }
    }

    private static void examine(BrokerFacts standby, StatusRows rows, Findings findings) {
        String address = standby.node().address();
        long lagMillis = Math.round(1000 * rows.number(StatusKeys.STANDBY_LAG_SECONDS).orElse(0.0));
        String problems = rows.text(StatusKeys.STANDBY_PROBLEMS);
        String state = standby.replication().answer().map(HaStatus::state).orElse("-");
        if (Boolean.parseBoolean(rows.text(StatusKeys.STANDBY_REPLACED))) {
            findings.add(
                    Finding.of(Kind.SITE_REPLACED, Severity.CRITICAL, standby.about())
                            .text("state", state)
                            .command(
                                    "standbyRejoin",
                                    "-n",
                                    rows.text(StatusKeys.STANDBY_OF),
                                    "-b",
                                    address));
        } else if (Boolean.parseBoolean(rows.text(StatusKeys.STANDBY_HANDED_OVER))) {
            findings.add(
                    finding(standby, Severity.CRITICAL)
                            .variant("handed")
                            .command("standbyPromote", "-b", address));
        } else if (!Boolean.parseBoolean(rows.text(StatusKeys.STANDBY_CONNECTED))
                || lagMillis > MAX_LAG.toMillis()) {
            findings.add(
                    finding(standby, Severity.WARNING)
                            .millis("lag", lagMillis)
                            .text("state", state)
                            .command("standbyStatus", "-b", address));
        }
        if (!problems.isEmpty()) {
            findings.add(
                    finding(standby, Severity.WARNING).variant("problem").text("reason", problems));
        }
    }

    private static Finding.Builder finding(BrokerFacts standby, Severity severity) {
        return Finding.of(Kind.STANDBY_NOT_READY, severity, standby.about());
    }
}
