package io.apogeemq.node;

import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.StoredPlan;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * What runs on the machines of a cluster, and what shall. The controllers keep it from the first {@code addNode} or {@code
 * removeNode} on. {@link Planner} sets the goal, and {@link Steps} lead there. Immutable.
 *
 * @param version 0 for the layout of {@code node.conf}, which nobody has recorded
 * @param joining the nodes that the present goal adds
 * @param generations the {@code nodeGeneration} of the latest machine of each name, also of those that have left
 * @param nextController the number in the id of the next new controller, since no id is used twice
 */
public record Plan(
        long version,
        ClusterPlan now,
        ClusterPlan goal,
        List<String> joining,
        Map<String, Integer> generations,
        int nextController)
        implements BoundBody {

    /** A member that a set is still to get. */
    public record Copy(String set, String node) {}

    public Plan {
        joining = List.copyOf(joining);
        generations = Map.copyOf(generations);
    }

    /** Version 0. */
    public static Plan unrecorded(ClusterPlan written, Replacements replacements) {
        ClusterPlan layout = replacements.appliedTo(written);
        Map<String, Integer> generations = new HashMap<>();
        for (int position = 0; position < layout.nodes().size(); position++) {
            List<String> names = replacements.at(position);
            names.forEach(name -> generations.put(name, names.lastIndexOf(name)));
            generations.put(layout.nodes().get(position), replacements.generation(position));
        }
        return new Plan(0, layout, layout, List.of(), generations, ClusterPlan.COPIES);
    }

    /** @throws RuntimeException if the text is no plan */
    public static Plan parse(String text) {
        return WireJson.read(text.getBytes(StandardCharsets.UTF_8), Plan.class);
    }

    /** Empty if no node has told a plan. */
    public static Optional<Plan> newestOf(List<NodeState> nodes) {
        return nodes.stream()
                .map(NodeState::plan)
                .filter(it -> !it.isEmpty())
                .distinct() // most nodes have the same plan, and parsing is costly
                .map(Plan::parse)
                .reduce((one, other) -> other.isNewerThan(one) ? other : one);
    }

    public String text() {
        return WireJson.text(this);
    }

    public StoredPlan stored() {
        return new StoredPlan(version, text());
    }

    /** An unrecorded plan is never the newer one. */
    public boolean isNewerThan(Plan other) {
        return isRecorded() && !equals(other) && stored().isNewerThan(other.stored());
    }

    public boolean isRecorded() {
        return version > 0;
    }

    public boolean isDone() {
        return now.equals(goal);
    }

    /** Whether servers move, but no node joins or leaves. */
    public boolean isRearranging() {
        return !isDone() && joining.isEmpty() && leaving().isEmpty();
    }

    /** The nodes that the present goal removes. */
    public List<String> leaving() {
        return now.nodes().stream().filter(it -> !goal.nodes().contains(it)).toList();
    }

    /** Whether the name is or was that of a node. */
    public boolean knows(String node) {
        return generations.containsKey(node);
    }

    /** Whether a controller had this id, and has left the group for good. */
    boolean hasRetired(String controllerId) {
        return IntStream.range(0, nextController).anyMatch(it -> controllerId.equals("n" + it))
                && !now.controllerIds().containsValue(controllerId)
                && !goal.controllerIds().containsValue(controllerId);
    }

    public int generation(String node) {
        return generations.getOrDefault(node, 0);
    }

    /** Those that have not begun. A new set needs none. */
    public List<Copy> copies() {
        List<Copy> copies = new ArrayList<>();
        for (ClusterPlan.ReplicaSet set : now.sets()) {
            goal.set(set.brokerName()).orElseThrow().nodes().stream()
                    .filter(node -> !set.nodes().contains(node))
                    .forEach(node -> copies.add(new Copy(set.brokerName(), node)));
        }
        return copies;
    }

    /** The next version, one step further. */
    Plan at(ClusterPlan reached) {
        return new Plan(
                version + 1,
                reached,
                goal,
                reached.equals(goal) ? List.of() : joining,
                generations,
                nextController);
    }
}
