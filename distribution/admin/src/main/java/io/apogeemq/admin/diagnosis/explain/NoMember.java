package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.group.GroupName;
import java.util.List;

/** A group without members, and a name that no broker knows. The brokers' own groups need none. */
final class NoMember implements Check {
    @Override
    public void run(GroupFacts group, Findings findings) {
        if (group.connected().isPresent() || GroupName.isSystem(group.name())) {
            return;
        }
        List<BrokerView> answering =
                group.brokers().stream()
                        .filter(it -> it.members().neededFor(Kind.NO_MEMBER, findings).isPresent())
                        .toList();
        boolean isUnknown =
                group.brokers().stream()
                        .allMatch(
                                it ->
                                        it.rules().answer().isPresent()
                                                && it.config().isEmpty()
                                                && it.lags().isEmpty());
        if (isUnknown) {
            findings.add(unknown(group.name()));
        } else if (!answering.isEmpty()) {
            long behind = group.routes().keySet().stream().mapToLong(group::behind).sum();
            findings.add(
                    Finding.of(
                                    Kind.NO_MEMBER,
                                    behind > 0 ? Severity.CRITICAL : Severity.WARNING,
                                    group.about())
                            .count("behind", behind));
        }
    }

    /** It is about nothing that could be linked. */
    static Finding.Builder unknown(String name) {
        return Finding.of(Kind.UNKNOWN_GROUP, Severity.CRITICAL, About.CLUSTER)
                .text("name", name)
                .command("consumerProgress");
    }
}
