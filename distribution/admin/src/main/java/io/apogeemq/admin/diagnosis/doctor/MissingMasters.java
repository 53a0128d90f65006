package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.protocol.inspect.WaitingBroker;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A cluster without brokers, brokers without a role, and broker names of which only slaves are left. */
final class MissingMasters implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        var waiting = cluster.sets().waiting();
        if (cluster.nodes().stream().anyMatch(NodeState::isWaiting)
                && cluster.brokers().isEmpty()) {
            return;
        }
        Set<String> explained = new HashSet<>(); // by WaitingNodes
        cluster.controllers().forEach(it -> explained.addAll(it.undecided().keySet()));
        waiting.values().stream()
                .filter(it -> !explained.contains(it.get(0).brokerName()))
                .forEach(it -> findings.add(waiting(it)));
        cluster.sets().leftOut().stream()
                .filter(it -> !explained.contains(it.brokerName()))
                .forEach(it -> findings.add(leftOut(it)));
        if (cluster.brokers().isEmpty()
                && waiting.isEmpty()
                && !cluster.registry().reachable().isEmpty()) {
            findings.add(
                    Finding.of(Kind.NO_BROKER, Severity.CRITICAL, About.CLUSTER)
                            .names("nameServers", cluster.registry().reachable()));
        }
        for (List<BrokerFacts> members : cluster.byName()) {
            BrokerFacts first = members.get(0);
            if (first.node().isMaster()) {
                continue;
            }
            String name = first.node().brokerName();
            Finding.Builder finding =
                    Finding.of(Kind.NO_MASTER, Severity.CRITICAL, first.about())
                            .names(
                                    "slaves",
                                    members.stream().map(it -> it.node().address()).toList());
            if (first.isElected()) {
                String controller =
                        first.setting(ReplicationKeys.CONTROLLER_ADDR).split("[;,]", -1)[0].strip();
                finding.variant("elected").command("getSyncStateSet", "-a", controller, "-b", name);
            }
            findings.add(finding);
        }
    }

    private static Finding.Builder leftOut(WaitingBroker broker) {
        return Finding.of(
                        Kind.SLAVE_OUT_OF_SYNC,
                        Severity.WARNING,
                        About.broker(broker.brokerName(), broker.address()))
                .variant("waiting")
                .text("problem", broker.problem());
    }

    private static Finding.Builder waiting(List<WaitingBroker> members) {
        WaitingBroker first = members.get(0);
        return Finding.of(
                        Kind.NO_MASTER,
                        Severity.CRITICAL,
                        About.broker(first.brokerName(), first.address()))
                .variant("waiting")
                .names(
                        "members",
                        members.stream().map(WaitingBroker::address).distinct().sorted().toList())
                .text("problem", first.problem())
                .command("getSyncStateSet", "-a", first.controller(), "-b", first.brokerName());
    }
}
