package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.MissingGroup;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.MissingGroups;
import io.apogeemq.admin.diagnosis.finding.SetAsideMessages;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.lag.Symptom;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Groups in which a master sees a symptom. */
final class TroubledGroups implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        Map<String, GroupSummary> groups = new TreeMap<>();
        cluster.brokers().stream()
                .flatMap(it -> it.groups().stream())
                .flatMap(
                        asked ->
                                asked.neededFor(Kind.GROUP_IN_TROUBLE, findings, it -> it).stream())
                .forEach(
                        rows ->
                                rows.forEach(
                                        it -> groups.merge(it.group(), it, GroupSummary::plus)));
        for (BrokerFacts broker : cluster.brokers()) {
            broker.gapRows().forEach(it -> groups.merge(it.group(), it, GroupSummary::plus));
            reportMissing(broker, findings);
        }
        groups.values().stream()
                .filter(it -> worst(it).isPresent())
                .sorted(Comparator.comparingLong(it -> -it.lag().behind()))
                .forEach(it -> findings.add(finding(it)));
        SetAsideMessages.report(
                cluster.byName().stream()
                        .flatMap(members -> members.get(0).inspection().answer().stream())
                        .flatMap(it -> it.setAside().stream()),
                findings);
    }

    private static void reportMissing(BrokerFacts broker, Findings findings) {
        broker.gaps().ifPresent(it -> it.neededFor(Kind.GROUP_MISSING, findings));
        Map<String, GroupSummary> missing = new TreeMap<>();
        broker.gapRows()
                .filter(it -> it.symptoms().contains(Symptom.MISSING))
                .forEach(it -> missing.merge(it.group(), it, GroupSummary::plus));
        missing.values().stream()
                .sorted(Comparator.comparingLong(it -> -it.lag().behind()))
                .map(
                        it ->
                                MissingGroups.finding(
                                        new MissingGroup(broker.node(), it.group()),
                                        it.topics(),
                                        it.lag().behind()))
                .forEach(findings::add);
    }

    private static Optional<Symptom> worst(GroupSummary group) {
        return group.symptoms().stream().filter(it -> it != Symptom.MISSING).findFirst();
    }

    /** Only the members know whether a stalled queue is blocked, or waits for its turn. */
    private static Finding.Builder finding(GroupSummary group) {
        Symptom worst = worst(group).orElseThrow();
        if (worst == Symptom.NO_MEMBER) {
            return Finding.of(Kind.NO_MEMBER, Severity.WARNING, About.group(group.group()))
                    .variant("cluster")
                    .count("behind", group.lag().behind());
        }
        return Finding.of(
                        Kind.GROUP_IN_TROUBLE,
                        worst.isMild() ? Severity.WARNING : Severity.CRITICAL,
                        About.group(group.group()))
                .variant(worst.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .count("behind", group.lag().behind())
                .command("explainConsumer", "-g", group.group());
    }
}
