package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.Quorum;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.protocol.controller.MemberLog;
import io.apogeemq.remoting.protocol.controller.Undecided;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import java.util.Locale;

/** Nodes that wait for the data of their cluster, and replica sets whose logs leave the choice to an operator. */
final class WaitingNodes implements Check {

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (NodeState node : cluster.nodes()) {
            About about = About.server(ClusterPlan.nameServerOf(node.name()));
            if (node.isWaiting()) {
                findings.add(
                        Finding.of(Kind.NODE_WAITING, Severity.CRITICAL, about)
                                .variant(node.absent().isEmpty() ? "" : "absent")
                                .text("node", node.name())
                                .names("absent", node.absent())
                                .command("foundCluster"));
            }
            if (!node.markerProblem().isEmpty()) {
                findings.add(
                        Finding.of(Kind.NODE_UNMARKED, Severity.NOTE, about)
                                .text("node", node.name())
                                .text("problem", node.markerProblem()));
            }
        }
        for (Quorum controllers : cluster.controllers()) {
            String controller = controllers.elections().server();
            controllers
                    .undecided()
                    .forEach((name, set) -> findings.add(finding(name, set, controller)));
        }
    }

    private static Finding.Builder finding(String name, Undecided set, String controller) {
        MemberLog best = set.logs().get(0);
        Finding.Builder finding =
                Finding.of(
                                Kind.LOGS_UNDECIDED,
                                Severity.CRITICAL,
                                About.broker(name, best.address()))
                        .variant(set.obstacle().name().toLowerCase(Locale.ROOT))
                        .names("absent", set.absent())
                        .names("logs", set.logs().stream().map(MemberLog::summary).toList());
        if (set.obstacle() == Undecided.Obstacle.ABSENT && set.hasRestoredBesideLonger()) {
            return finding.variant("both").command("foundCluster", "--longest");
        }
        return switch (set.obstacle()) {
            case PARTED ->
                    finding.command(
                            "electMaster",
                            "-a",
                            controller,
                            "-c",
                            set.cluster(),
                            "-bn",
                            name,
                            "-b",
                            Long.toString(best.id()));
            case RESTORED -> finding.command("foundCluster", "--longest");
            case COMPARING, ABSENT, EMPTY, BEHIND -> finding.command("foundCluster");
        };
    }
}
