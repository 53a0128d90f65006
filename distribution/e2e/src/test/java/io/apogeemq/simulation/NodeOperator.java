package io.apogeemq.simulation;

import io.apogeemq.admin.diagnosis.finding.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The operator of a cluster of nodes, who knows nothing but what {@code doctor} prints. */
final class NodeOperator {
    /** Commands that change something. */
    private static final Set<String> REMEDIES =
            Set.of(
                    "salvage",
                    "foundCluster",
                    "electMaster",
                    "cleanBrokerMetadata",
                    "acknowledgeLoss",
                    "updateBrokerConfig",
                    "updateTopic");

    private final Timeline time;
    private final NodeCluster cluster;
    private final NodeChanges changes;
    private final List<String> commands = new ArrayList<>();
    private boolean isForcing;

    NodeOperator(NodeCluster cluster, NodeChanges changes) {
        this.changes = changes;
        this.time = cluster.time;
        this.cluster = cluster;
    }

    /** The remedies that were needed so far. */
    List<String> commands() {
        return commands;
    }

    /** Whether the nodes that run now were told to go on without what they wait for. */
    boolean isForcing() {
        return isForcing;
    }

    /** As a deployment does after each start, whatever has happened. */
    boolean createTopic() {
        return cluster.run(
                        "updateTopic -c %s -t %s -r 1 -w 1"
                                .formatted(NodeHost.CLUSTER, NodeLedger.TOPIC))
                .hasSucceeded();
    }

    static boolean namesRemedy(Finding finding) {
        return !finding.arguments().isEmpty() && REMEDIES.contains(finding.arguments().get(0));
    }

    /**
     * Runs the first remedy that is printed.
     *
     * @param givesUpWaiting whether absent nodes and volumes are taken for lost, where doctor leaves that choice
     */
    void follow(List<Finding> findings, boolean givesUpWaiting) {
        for (Finding finding : findings.stream().filter(NodeOperator::namesRemedy).toList()) {
            String command = String.join(" ", finding.arguments());
            if (time.oneIn(2)) {
                command = command.replace("--longest", "--restored"); // doctor names both
            }
            if (givesUpWaiting && finding.remedy(Locale.ENGLISH).contains("--force")) {
                command += " --force";
                isForcing = true;
                changes.excuseAll();
            }
            if (command.contains("--restored")) {
                changes.excuseAll(); // also those that were made since the restore
            }
            changes.noteRemedy(command);
            commands.add(command.replaceAll(" -n \\S+", ""));
            boolean hasSucceeded = cluster.run(command).hasSucceeded();
            isForcing &= !cluster.controllers.hasLeader();
            if (hasSucceeded || command.startsWith("salvage")) { // it may have changed the findings
                return;
            }
        }
    }

    /** Waits until the cluster is whole, or has had the time for it. */
    boolean awaitWhole(int seconds) {
        long deadline = time.now() + seconds * Timeline.SECOND;
        while (!cluster.isWhole()) {
            if (time.now() > deadline) {
                return false;
            }
            time.sleep(2 * Timeline.SECOND);
        }
        return true;
    }
}
