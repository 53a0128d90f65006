package io.apogeemq.admin.cli.migrate;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.DiagnosisOutput;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Unknown;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.admin.operations.migrate.Advice;
import io.apogeemq.admin.operations.migrate.Member;
import io.apogeemq.admin.operations.migrate.OldCluster;
import io.apogeemq.admin.operations.migrate.RouteOrder;
import io.apogeemq.admin.operations.migrate.Survey;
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
            Asked<List<Advice>> survey =
                    Asked.of(broker.address(), () -> Survey.of(call.admin(), broker, set, zone));
            OldCluster.requireAdmitted(survey);
            survey.neededFor(Kind.MIGRATION_WAY, findings)
                    .orElse(List.of())
                    .forEach(
                            it ->
                                    sets.computeIfAbsent(it, same -> new TreeSet<>())
                                            .add(broker.brokerName()));
        }
        MissingSets.find(call)
                .keySet()
                .forEach(it -> findings.unchecked(Kind.MIGRATION_WAY, Unknown.NO_ANSWER, it));
        sets.forEach((advice, names) -> findings.add(advice.finding().names("brokerNames", names)));
        RouteOrder.check(call.admin(), call.fanout(), brokers, findings);
        output.answer(findings.diagnosis(call.nameServers()));
    }
}
