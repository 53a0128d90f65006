package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.NodeInventory;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The node or zone of which checkNodes is asked whether it may stop. Immutable.
 *
 * @param subject how a sentence about it begins
 * @param silent the nodes that may be in the zone too, since they don't tell theirs
 */
record PlannedStop(String subject, List<String> nodes, List<String> silent) {

    /** Empty if the question is whether the cluster is whole. */
    static Optional<PlannedStop> of(Invocation call, NodeInventory inventory) {
        if (call.arguments().has("stop")) {
            String node = call.arguments().require("stop");
            return Optional.of(new PlannedStop(node, List.of(node), List.of()));
        }
        if (call.arguments().has("stopZone")) {
            call.nameServers(); // only they tell the zones
            return Optional.of(ofZone(call.arguments().require("stopZone"), inventory));
        }
        return Optional.empty();
    }

    private static PlannedStop ofZone(String zone, NodeInventory inventory) {
        Zones zones = inventory.zones();
        List<String> answering = inventory.states().stream().map(NodeState::name).toList();
        if (!zones.lackedBy(answering).isEmpty()) {
            throw new CommandFailed(
                    "no zone is known of %s; set nodeZone in node.conf there, and restart one node at a time with --stop"
                            .formatted(String.join(", ", zones.lackedBy(answering))));
        }
        Map<String, List<String>> groups = zones.group(answering);
        List<String> nodes = groups.getOrDefault(zone, List.of());
        if (nodes.isEmpty() && !answering.isEmpty() && inventory.absent().isEmpty()) {
            throw new UsageProblem(
                    "--stopZone: no node is in '%s'; the zones are %s"
                            .formatted(zone, String.join(", ", groups.keySet())));
        }
        String list = nodes.isEmpty() ? "" : " (" + String.join(", ", nodes) + ")";
        return new PlannedStop("Zone " + zone + list, nodes, inventory.absent());
    }

    List<String> obstaclesIn(NodeSurvey survey) {
        return nodes.isEmpty()
                ? List.of("no node that answers is in this zone")
                : survey.againstStopOf(
                        Stream.concat(nodes.stream(), silent.stream()).toArray(String[]::new));
    }
}
