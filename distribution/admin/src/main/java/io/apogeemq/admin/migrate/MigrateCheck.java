package io.apogeemq.admin.migrate;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.DiagnosisOutput;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import io.apogeemq.admin.finding.About;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.finding.Finding;
import io.apogeemq.admin.finding.Findings;
import io.apogeemq.admin.finding.Kind;
import io.apogeemq.admin.finding.Severity;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The command {@code migrateCheck}: what it takes to replace the brokers of a running cluster. It only
 * reads. Replica sets with the same finding share it. Threads: confined to the main thread.
 */
public final class MigrateCheck {
    private MigrateCheck() {}

    public static Command command() {
        return Command.named("migrateCheck", Subject.CLUSTER)
                .readsOnly()
                .purpose(
                        "say how to replace Apache's brokers, what we lack, and which settings differ")
                .value("c", "clusterName", "only this cluster")
                .with(DiagnosisOutput.languageOption())
                .examples("-c DefaultCluster", "--output json")
                .runs(MigrateCheck::run);
    }

    private static void run(Invocation call) {
        var output = new DiagnosisOutput(call);
        Cluster cluster = call.admin().cluster();
        List<BrokerNode> brokers = Targets.registered(call, "clusterName");
        Findings findings = new Findings();
        if (brokers.isEmpty()) {
            findings.add(
                    Finding.of(Kind.NO_BROKER, Severity.CRITICAL, About.CLUSTER)
                            .text("nameServers", call.nameServers()));
        }
        Map<Advice, SortedSet<String>> sets = new LinkedHashMap<>();
        ClusterInfo info = cluster.info();
        for (BrokerNode broker : brokers) {
            String zone = Member.zoneOf(info, broker.brokerName());
            List<BrokerNode> set =
                    brokers.stream()
                            .filter(it -> it.brokerName().equals(broker.brokerName()))
                            .toList();
            Asked.of(broker.address(), () -> Survey.of(call.admin(), broker, set, zone))
                    .neededFor(Kind.MIGRATION_WAY, findings)
                    .orElse(List.of())
                    .forEach(
                            it ->
                                    sets.computeIfAbsent(it, same -> new TreeSet<>())
                                            .add(broker.brokerName()));
        }
        sets.forEach((advice, names) -> findings.add(advice.finding().names("brokerNames", names)));
        RouteOrder.check(call.admin(), call.fanout(), brokers, findings);
        output.answer(findings.diagnosis(call.nameServers()));
    }
}
