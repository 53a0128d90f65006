package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.json.JsonOut;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What the commands for nodes say about the zones of their goal. Without zones, that is nothing. Immutable. */
record ZoneText(ClusterPlan goal, Zones zones) {

    void write(JsonOut json) {
        if (count() > 0) {
            Map<String, String> byNode = new TreeMap<>(zones.byNode());
            byNode.keySet().retainAll(goal.nodes());
            json.texts("zones", byNode).member("anyZoneMayFail", anyMayFail());
        }
    }

    void print(PrintStream out) {
        zones.group(goal.nodes())
                .forEach(
                        (zone, nodes) ->
                                out.println(
                                        "Zone " + zone + " has " + String.join(", ", nodes) + "."));
        if (anyMayFail()) {
            out.println("With this layout, any one zone may fail.");
        }
        int even = (ClusterPlan.COPIES * goal.replicaSets() - 1) / goal.nodes().size() + 1;
        for (String node : goal.nodes()) {
            int brokers = goal.setsOn(node).size();
            if (count() > 1 && brokers > even) {
                out.println(
                        "%s runs %d brokers, and needs the disk and memory for them. With zones of equal size it would run %d."
                                .formatted(node, brokers, even));
            }
        }
    }

    void warn(Invocation call) {
        List<String> unknown = zones.lackedBy(goal.nodes());
        if (count() > 0 && !unknown.isEmpty()) {
            call.warn(
                    "No zone is known of %s. When all nodes run with their nodeZone, 'mqadmin doctor' says whether a zone may fail."
                            .formatted(String.join(", ", unknown)));
        } else if (count() > 1 && !anyMayFail()) {
            call.warn(
                    "The loss of one zone can stop %s. %s"
                            .formatted(
                                    String.join(", ", ZoneRules.atRisk(goal, zones)),
                                    count() < ClusterPlan.COPIES
                                            ? "Two zones can't be safe, so use a third zone or a standby site."
                                            : "Run 'mqadmin spreadZones' when the cluster is whole."));
        }
    }

    private boolean anyMayFail() {
        return count() > 1 && zones.lackedBy(goal.nodes()).isEmpty() && zones.isSafe(goal);
    }

    private int count() {
        return zones.group(goal.nodes()).size();
    }
}
