package io.apogeemq.node;

import io.apogeemq.node.ClusterPlan.ReplicaSet;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Which nodes may fail together. A node whose zone is not known counts as a zone of its own. No {@link Plan} has the zones:
 * each node tells its own. Immutable.
 *
 * @param byNode without the nodes that have no zone
 */
public record Zones(Map<String, String> byNode) {
    public static final Zones NONE = new Zones(Map.of());

    /** The value of a label in Kubernetes. */
    private static final Pattern NAME = Pattern.compile("\\p{Alnum}([\\w.-]{0,61}\\p{Alnum})?");

    public Zones {
        Map<String, String> named = new HashMap<>(byNode);
        named.values().removeIf(String::isEmpty);
        byNode = Map.copyOf(named);
    }

    public static Zones toldBy(Collection<NodeState> nodes) {
        Map<String, String> told = new HashMap<>();
        nodes.forEach(it -> told.put(it.name(), it.zone()));
        return new Zones(told);
    }

    /** What the name of a zone should be, if it is wrong. */
    public static Optional<String> expectedOf(String zone) {
        return NAME.matcher(zone).matches()
                ? Optional.empty()
                : Optional.of(
                        "1 to 63 letters, digits, '-', '_' and '.', with a letter or digit at each end");
    }

    /** Where both have a node, the later one counts. */
    public Zones and(Zones later) {
        Map<String, String> both = new HashMap<>(byNode);
        both.putAll(later.byNode);
        return new Zones(both);
    }

    public boolean isEmpty() {
        return byNode.isEmpty();
    }

    public Optional<String> of(String node) {
        return Optional.ofNullable(byNode.get(node));
    }

    /** Those of the nodes that have a zone, by its name. */
    public SortedMap<String, List<String>> group(List<String> nodes) {
        SortedMap<String, List<String>> groups = new TreeMap<>();
        for (String node : nodes) {
            of(node).ifPresent(
                            it -> groups.computeIfAbsent(it, any -> new ArrayList<>()).add(node));
        }
        return groups;
    }

    /** Those of the nodes that have none. */
    public List<String> lackedBy(List<String> nodes) {
        return nodes.stream().filter(it -> !byNode.containsKey(it)).toList();
    }

    /** Whether the nodes are in three zones or more. */
    public boolean areInThree(List<String> nodes) {
        return count(nodes) >= ClusterPlan.COPIES;
    }

    /** The names of the sets that the loss of one zone would stop. A fourth member does not count, since it is still copying. */
    public List<String> setsAtRisk(List<ReplicaSet> sets) {
        return sets.stream()
                .filter(it -> !areInThree(it.nodes().stream().limit(ClusterPlan.COPIES).toList()))
                .map(ReplicaSet::brokerName)
                .toList();
    }

    /** Whether no zone has two members of a set, or two controllers. */
    public boolean isSafe(ClusterPlan layout) {
        return setsAtRisk(layout.sets()).isEmpty() && areInThree(layout.controllerNodes());
    }

    /** In how many zones the nodes are. */
    long count(Collection<String> nodes) {
        return nodes.stream().map(this::keyOf).distinct().count();
    }

    /** How many of the nodes are in the zone of this one. */
    long inZoneOf(String node, Collection<String> nodes) {
        return nodes.stream().map(this::keyOf).filter(keyOf(node)::equals).count();
    }

    /** Names that differ only in case are a slip, which must not make a layout look safe. */
    private String keyOf(String node) {
        return of(node).map(it -> it.toLowerCase(Locale.ROOT)).orElseGet(() -> '@' + node);
    }
}
