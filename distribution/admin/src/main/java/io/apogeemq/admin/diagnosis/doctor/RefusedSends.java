package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.store.append.RefusalReason;
import java.util.Optional;

/** Masters that take no messages, or to which no route leads any. A disk above its limit has a finding of its own. */
final class RefusedSends implements Check {
    private static final String TOO_FEW_COPIES = "refusing messages: ";

    static boolean saysItRefuses(BrokerFacts master) {
        return master.row().text(StatusKeys.STORE_STATE).startsWith(StatusKeys.STORE_REFUSES)
                || saysItLacksCopies(master);
    }

    static boolean saysItLacksCopies(BrokerFacts master) {
        return master.replication()
                .answer()
                .map(HaStatus::state)
                .orElse("")
                .startsWith(TOO_FEW_COPIES);
    }

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (BrokerFacts master : cluster.masters()) {
            String address = master.node().address();
            String store =
                    master.status()
                            .neededFor(
                                    Kind.SENDS_REFUSED,
                                    findings,
                                    it ->
                                            Optional.ofNullable(
                                                    it.rows().get(StatusKeys.STORE_STATE)))
                            .orElse("");

            Finding.Builder finding =
                    Finding.of(Kind.SENDS_REFUSED, Severity.CRITICAL, master.about());
            if (store.startsWith(StatusKeys.STORE_REFUSES)
                    && !store.contains(RefusalReason.DISK_SPACE_LOW.name())) {
                findings.add(
                        finding.text("reason", store.substring(StatusKeys.STORE_REFUSES.length()))
                                .command("brokerStatus", "-b", address));
            } else if (saysItLacksCopies(master)) {
                findings.add(
                        finding.variant("copies")
                                .text(
                                        "minInSyncReplicas",
                                        master.setting(ReplicationKeys.MIN_IN_SYNC_REPLICAS))
                                .command("haStatus", "-b", address));
            } else if (cluster.closedClusters().contains(master.node().cluster())) {
                findings.add(
                        finding.variant("closed")
                                .text("cluster", master.node().cluster())
                                .command("addWritePerm", "-b", master.node().brokerName()));
            }
        }
    }
}
