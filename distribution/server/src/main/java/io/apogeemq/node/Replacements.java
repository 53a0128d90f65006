package io.apogeemq.node;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Which machines have had each position in the list of nodes. The NameServers keep this in their key-value
 * store, as in {@code 2=mq3,mq3,mq4}. The lists only grow, so the longer of two is the newer.
 *
 * @param names by position, the oldest first; none for a node that was never replaced
 */
public record Replacements(Map<Integer, List<String>> names) {
    public static final String NAMESPACE = "APOGEE_REPLACED_NODES";
    public static final Replacements NONE = new Replacements(Map.of());

    public Replacements {
        names = Map.copyOf(names);
    }

    /** Passes over entries of another form. */
    public static Replacements of(Map<String, String> table) {
        Map<Integer, List<String>> names = new HashMap<>();
        table.forEach(
                (position, text) -> {
                    List<String> line = ClusterPlan.split(text);
                    if (position.matches("\\d{1,2}") && line.size() > 1) {
                        names.put(Integer.valueOf(position), line);
                    }
                });
        return new Replacements(names);
    }

    public Map<String, String> table() {
        Map<String, String> table = new TreeMap<>();
        names.forEach((position, line) -> table.put(position.toString(), String.join(",", line)));
        return table;
    }

    public Replacements and(Replacements other) {
        Map<Integer, List<String>> newest = new HashMap<>(names);
        other.names.forEach(
                (position, line) ->
                        newest.merge(
                                position, line, (one, two) -> two.size() > one.size() ? two : one));
        return new Replacements(newest);
    }

    /** With one more replacement. */
    public Replacements plus(int position, String dead, String next) {
        List<String> line = new ArrayList<>(at(position).subList(0, generation(position)));
        line.addAll(List.of(dead, next));
        return and(new Replacements(Map.of(position, List.copyOf(line))));
    }

    public List<String> at(int position) {
        return names.getOrDefault(position, List.of());
    }

    /** How often the machine of this position was replaced. */
    public int generation(int position) {
        return Math.max(0, at(position).size() - 1);
    }

    /** The plan with the present names. A name that an operator has chosen since then stays. */
    public ClusterPlan appliedTo(ClusterPlan plan) {
        List<String> nodes = new ArrayList<>(plan.nodes());
        for (int i = 0; i < nodes.size(); i++) {
            if (at(i).contains(nodes.get(i))) {
                nodes.set(i, at(i).get(generation(i)));
            }
        }
        return new ClusterPlan(nodes, plan.replicaSets(), plan.prefix());
    }
}
