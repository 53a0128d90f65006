package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.StatusRows;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.admin.StatusKeys;

/** Brokers whose disk has lost files or parts of the log. They work again, so nothing else shows it. */
final class DamagedStores implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (BrokerFacts broker : cluster.brokers()) {
            broker.status().answer().ifPresent(status -> check(broker, status, findings));
        }
    }

    private static void check(BrokerFacts broker, StatusRows status, Findings findings) {

        long bytes =
                whole(status, StatusKeys.DAMAGED_LOG_BYTES)
                        + whole(status, StatusKeys.LOST_LOG_BYTES);
        if (bytes > 0) {
            findings.add(
                    finding(
                                    broker,
                                    Severity.ofEvent(
                                            status.since(whole(status, StatusKeys.BOOT_TIMESTAMP))))
                            .variant("log")
                            .bytes("bytes", bytes));
        }
        long repaired = whole(status, StatusKeys.REPAIRED_LOG_BYTES);
        if (repaired > 0) {
            findings.add(
                    finding(
                                    broker,
                                    Severity.ofEvent(
                                            status.since(
                                                    whole(status, StatusKeys.REPAIRED_TIMESTAMP))))
                            .variant("repaired")
                            .bytes("bytes", repaired));
        }
        long unrepaired = whole(status, StatusKeys.UNREPAIRED_LOG_BYTES);
        if (unrepaired > 0) {
            findings.add(
                    finding(broker, Severity.WARNING)
                            .variant("unrepaired")
                            .bytes("bytes", unrepaired)
                            .text("ranges", status.text(StatusKeys.UNREPAIRED_LOG)));
        }
        String awaited = status.text(StatusKeys.AWAITED_MESSAGES);
        if (!awaited.isEmpty()) {
            findings.add(
                    finding(broker, Severity.WARNING)
                            .variant("awaited")
                            .text("messages", awaited)
                            .text("members", status.text(StatusKeys.AWAITED_MEMBERS)));
        }
        String skipped = status.text(StatusKeys.SKIPPED_MESSAGES);
        if (!skipped.isEmpty()) {
            findings.add(
                    finding(broker, Severity.WARNING).variant("skipped").text("messages", skipped));
        }
        String files = status.text(StatusKeys.REBUILT_FILES);
        if (!files.isEmpty()) {
            findings.add(
                    finding(
                                    broker,
                                    Severity.ofEvent(
                                            status.since(
                                                    whole(status, StatusKeys.REBUILT_TIMESTAMP))))
                            .text("files", files));
        }
    }

    private static long whole(StatusRows status, String row) {
        return status.number(row).orElse(0.0).longValue();
    }

    private static Finding.Builder finding(BrokerFacts broker, Severity severity) {
        return Finding.of(Kind.STORE_DAMAGED, severity, broker.about())
                .command("brokerStatus", "-b", broker.node().address());
    }
}
