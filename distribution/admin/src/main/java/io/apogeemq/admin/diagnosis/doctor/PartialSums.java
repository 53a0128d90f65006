package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Marks the sums of earlier checks that lack a replica set. */
final class PartialSums implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        findings.markPartial(
                setsWithout(cluster, it -> it.toldGroups().isPresent()),
                Set.of(Kind.NO_MEMBER, Kind.GROUP_IN_TROUBLE, Kind.OPEN_DEAD_LETTERS));
        findings.markPartial(
                setsWithout(cluster, it -> it.inspection().answer().isPresent()),
                Set.of(Kind.DEAD_LETTERS_GROWING, Kind.SET_ASIDE));
    }

    private static List<String> setsWithout(
            ClusterSnapshot cluster, Predicate<BrokerFacts> hasTold) {
        Set<String> sets = new TreeSet<>();
        ClusterHealth.serversOf(cluster).forEach(it -> sets.addAll(it.down()));
        for (List<BrokerFacts> members : cluster.byName()) {
            BrokerFacts first = members.get(0);
            if (hasTold.test(first)) {
                sets.remove(first.node().brokerName());
            } else {
                sets.add(first.node().brokerName());
            }
        }
        return List.copyOf(sets);
    }
}
