package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Confirmed messages that can't be read. Those that salvage brings back come first. */
final class LostMessages implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        // An acknowledgement of another loss would give these up too, or hide that they are
        // missing.
        Set<String> salvageable =
                cluster.brokers().stream()
                        .filter(LostMessages::hasSalvage)
                        .map(it -> it.node().brokerName())
                        .collect(Collectors.toSet());
        for (String cause : List.of("tail", "displaced", "end", "forced", "damaged")) {
            for (BrokerFacts broker : cluster.brokers()) {
                if (!row(broker, StatusKeys.LOST_MESSAGES + cause).isEmpty()) {
                    findings.add(
                            loss(broker, cause, salvageable.contains(broker.node().brokerName())));
                }
            }
        }
    }

    private static boolean hasSalvage(BrokerFacts broker) {
        return Stream.of(
                        StatusKeys.LOST_MESSAGES + "tail",
                        StatusKeys.LOST_MESSAGES + "displaced",
                        StatusKeys.SALVAGEABLE_END)
                .anyMatch(it -> !row(broker, it).isEmpty());
    }

    private static Finding.Builder loss(BrokerFacts broker, String cause, boolean isSalvageable) {
        String upTo = row(broker, StatusKeys.LAST_LOSS);
        String[] salvage = {"salvage", "-c", broker.node().cluster()};
        String[] acknowledge = {"acknowledgeLoss", "-b", broker.node().address(), "--upTo", upTo};
        boolean isDamage = cause.equals("damaged");
        Finding.Builder loss =
                Finding.of(Kind.MESSAGES_LOST, Severity.WARNING, broker.about())
                        .variant(isDamage ? "" : cause)
                        .text("messages", row(broker, StatusKeys.LOST_MESSAGES + cause));
        if (isSalvageable) {
            return loss.text("upTo", upTo).command(salvage).alternative(acknowledge);
        }
        loss.command(acknowledge);
        return isDamage ? loss : loss.alternative(salvage); // a member that is down may have them
    }

    private static String row(BrokerFacts broker, String name) {
        return broker.status().answer().map(it -> it.text(name)).orElse("");
    }
}
