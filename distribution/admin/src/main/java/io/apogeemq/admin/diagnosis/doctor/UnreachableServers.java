package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.Quorum;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.remoting.protocol.inspect.NodeState;

/** Servers that do not answer at the address that clients and brokers are given. */
final class UnreachableServers implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        findings.addUnreachable(cluster.registry());
        if (cluster.brokers().isEmpty()) {
            cluster.registry().answers().forEach(it -> it.neededFor(Kind.NO_BROKER, findings));
        }
        cluster.brokers().forEach(broker -> broker(broker, findings));
        // A node that waits holds its controller back, and says so.
        if (cluster.nodes().stream().noneMatch(NodeState::isWaiting)) {
            cluster.controllers().forEach(controllers -> controllers(controllers, findings));
        }
    }

    private static void broker(BrokerFacts broker, Findings findings) {
        Severity severity = broker.node().isMaster() ? Severity.CRITICAL : Severity.WARNING;
        Finding.Builder finding = Finding.of(Kind.BROKER_UNREACHABLE, severity, broker.about());
        String name = broker.setting(BrokerConfigKeys.BROKER_NAME);
        if (broker.settings().isSilent()) {
            findings.add(finding.text("problem", broker.settings().problem()));
        } else if (!name.isEmpty() && !name.equals(broker.node().brokerName())) {
            findings.add(finding.variant("other").text("other", name));
        }
    }

    private static void controllers(Quorum controllers, Findings findings) {
        for (Asked<?> member : controllers.members()) {
            if (member.answer().isEmpty()) {
                findings.add(controller(member));
            }
        }
        boolean anyAnswers = controllers.members().stream().anyMatch(it -> it.answer().isPresent());
        if (anyAnswers && controllers.elections().answer().isEmpty()) {
            findings.add(controller(controllers.elections()).variant("leader"));
        }
    }

    private static Finding.Builder controller(Asked<?> asked) {
        return Finding.of(
                        Kind.CONTROLLER_UNREACHABLE, Severity.WARNING, About.server(asked.server()))
                .text("problem", asked.problem());
    }
}
