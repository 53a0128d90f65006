package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import io.apogeemq.remoting.protocol.inspect.Refused;
import io.apogeemq.remoting.protocol.inspect.Vitals;
import java.util.List;
import java.util.Optional;

/** Producers and consumers that the access control of a broker keeps out. */
final class RefusedClients implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (BrokerFacts broker : cluster.brokers()) {
            String refusal =
                    broker.status()
                            .answer()
                            .map(it -> it.text(StatusKeys.REFUSED_CLIENT))
                            .orElse("");
            if (!refusal.isEmpty() && !isOfTool(refusal, cluster.vitals().of(broker.about()))) {
                findings.add(
                        Finding.of(Kind.CLIENT_REFUSED, Severity.WARNING, broker.about())
                                .text("refusal", refusal));
            }
        }
    }

    /** Commands send and pull too. Whoever has mistyped one has seen the error. */
    private static boolean isOfTool(String refusal, Optional<Vitals> vitals) {
        List<Refused.Subject> denied =
                vitals.stream()
                        .flatMap(it -> it.refusals().stream())
                        .filter(it -> it.quietMillis() < Refused.PATIENCE.toMillis())
                        .map(Refused::subject)
                        .filter(
                                it ->
                                        it.reason().equals("NO_PERMISSION")
                                                && refusal.startsWith(it.request() + " "))
                        .toList();
        return !denied.isEmpty()
                && denied.stream().allMatch(it -> it.stake() == Refused.Stake.NOTHING);
    }
}
