package io.apogeemq.node;

import static io.apogeemq.node.ClusterPlan.COPIES;

import io.apogeemq.node.ClusterPlan.ReplicaSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Chooses where the members and controllers of a cluster go when its machines change. It counts members, not their bytes.
 * Keeping them in different {@link Zones} goes before an even load. Each method returns the next version of the plan.
 *
 * <p>Threads: pure functions. Errors: {@link IllegalArgumentException} with a sentence for the operator.
 */
public final class Planner {
    private final List<String> nodes;
    private final Zones zones;
    private final List<ReplicaSet> sets = new ArrayList<>();
    private final Map<String, String> controllers;
    private int nextController;

    /** Begins with what these nodes have now. */
    private Planner(Plan plan, List<String> nodes, Zones zones) {
        this.nodes = nodes;
        this.zones = zones;
        this.controllers = new HashMap<>(plan.now().controllerIds());
        this.nextController = plan.nextController();
        controllers.keySet().retainAll(nodes);
        plan.now().sets().forEach(set -> sets.add(set.on(within(nodes, set.nodes()))));
    }

    /** If each node leads a set, so will each new one. */
    public static Plan add(Plan plan, List<String> names, Zones zones) {
        requireDone(plan, names);
        ClusterPlan now = plan.now();
        for (String name : names) {
            if (now.nodes().stream().anyMatch(name::equalsIgnoreCase)) {
                throw new IllegalArgumentException("'" + name + "' is a node already");
            }
        }
        List<String> all = Stream.concat(now.nodes().stream(), names.stream()).toList();
        if (all.size() == 2) {
            throw new IllegalArgumentException(
                    "two nodes would stop when either fails, so add two at once");
        }
        ClusterPlan wider = now.withNodes(all);
        var next = new Planner(plan, all, zones);
        if (now.replicaSets() >= now.nodes().size()) {
            names.stream().limit(Math.max(0, all.size() - now.replicaSets())).forEach(next::addSet);
        }
        next.repair();
        Map<String, Integer> generations = new HashMap<>(plan.generations());
        names.forEach(name -> generations.put(name, plan.generation(name) + 1));
        return new Plan(
                plan.version() + 1, wider, next.goal(), names, generations, next.nextController);
    }

    /** Their sets live on. */
    public static Plan remove(Plan plan, List<String> names, Zones zones) {
        requireDone(plan, names);
        names.forEach(name -> requireNode(plan, name));
        List<String> left = plan.now().nodes().stream().filter(it -> !names.contains(it)).toList();
        if (left.size() < COPIES) {
            throw new IllegalArgumentException(
                    "fewer than three nodes would be left, and those stop when one fails; add a node first, or use replaceNode");
        }
        var next = new Planner(plan, left, zones);
        next.fill();
        return next.after(plan);
    }

    /** Puts each set and the controllers into as many zones as there are. Returns the same plan if nothing has to move. */
    public static Plan spread(Plan plan, Zones zones) {
        requireDone(plan, plan.now().nodes());
        if (plan.now().nodes().size() < COPIES) {
            return plan;
        }
        var next = new Planner(plan, plan.now().nodes(), zones);
        next.repair();
        Plan spread = next.after(plan);
        return spread.isDone() ? plan : spread;
    }

    /** Whether each set and the controllers are in as many zones as they can be. */
    public static boolean isSpread(ClusterPlan layout, Zones zones) {
        long most = Math.min(COPIES, zones.count(layout.nodes()));
        return zones.count(layout.controllerNodes()) >= most
                && layout.sets().stream().allMatch(it -> zones.count(it.nodes()) >= most);
    }

    /**
     * Keeps what has moved, and takes back the step that is under way. New nodes that have got nothing leave again.
     *
     * @param voters the ids of the controllers that are members of their group
     */
    public static Plan stop(Plan plan, Set<String> voters) {
        if (plan.isDone()) {
            throw new IllegalArgumentException("no node is being added or removed");
        }
        Map<String, String> controllers = new HashMap<>(plan.now().controllerIds());
        controllers.values().retainAll(voters);
        if (controllers.size() != voters.size()) {
            throw new IllegalArgumentException("the controllers are moving; try again in a moment");
        }
        // In the middle of their move there are more than three. The newest leave again.
        voters.stream()
                .sorted(Comparator.comparingInt(id -> Integer.parseInt(id.substring(1))))
                .skip(COPIES)
                .forEach(controllers.values()::remove);
        // The member that joined last is the last of its list. A single node stays one.
        int copies = Math.min(COPIES, controllers.size());
        List<ReplicaSet> sets =
                plan.now().sets().stream()
                        .map(set -> set.on(set.nodes().stream().limit(copies).toList()))
                        .toList();
        ClusterPlan now = new ClusterPlan(plan.now().nodes(), sets, plan.now().controllerIds());
        List<String> nodes = new ArrayList<>(now.nodes());
        nodes.removeIf(
                it ->
                        (copies == 1 || plan.joining().contains(it))
                                && now.setsOn(it).isEmpty()
                                && !controllers.containsKey(it));
        return new Plan(
                plan.version() + 1,
                now,
                new ClusterPlan(nodes, sets, controllers),
                within(nodes, plan.joining()),
                plan.generations(),
                plan.nextController());
    }

    /** Another machine takes all places of a dead one, also while the plan is under way. */
    public static Plan replace(Plan plan, String dead, String next) {
        requireNode(plan, dead);
        if (!next.equals(dead) && plan.now().nodes().stream().anyMatch(next::equalsIgnoreCase)) {
            throw new IllegalArgumentException("'" + next + "' is another node; choose a new name");
        }
        UnaryOperator<String> rename = name -> name.equals(dead) ? next : name;
        Map<String, Integer> generations = new HashMap<>(plan.generations());
        generations.put(next, Math.max(plan.generation(dead), plan.generation(next)) + 1);
        return new Plan(
                plan.version() + 1,
                plan.now().renamed(rename),
                plan.goal().renamed(rename),
                plan.joining().stream().map(rename).toList(),
                generations,
                plan.nextController());
    }

    private static void requireDone(Plan plan, List<String> names) {
        if (names.isEmpty()) {
            throw new IllegalArgumentException("name at least one node");
        }
        if (!plan.isDone()) {
            throw new IllegalArgumentException(
                    "another change of the nodes is under way; wait for it with 'checkNodes --wait', or end it with --stop");
        }
    }

    private static void requireNode(Plan plan, String name) {
        if (!plan.now().nodes().contains(name)) {
            throw new IllegalArgumentException(
                    "'" + name + "' is none of the nodes " + String.join(", ", plan.now().nodes()));
        }
    }

    private static List<String> within(Collection<String> allowed, List<String> names) {
        return names.stream().filter(allowed::contains).toList();
    }

    private void addSet(String leader) {
        ReplicaSet first = sets.get(0);
        sets.add(
                ReplicaSet.numbered(
                        first.prefix(), sets.size(), List.of(leader), first.brokerName()));
    }

    /** While a node lacks its zone, a move could as well do harm. */
    private void repair() {
        if (zones.lackedBy(nodes).isEmpty()) {
            for (int i = 0; i < sets.size(); i++) {
                sets.set(i, sets.get(i).on(withoutSurplus(sets.get(i).nodes())));
            }
            controllers.keySet().retainAll(withoutSurplus(within(controllers.keySet(), nodes)));
        }
        fill();
        while (spreadOneMember()) {
            // Each turn makes the members more even, so this ends.
        }
    }

    /** Frees a place for each zone that could have one. The first stays: it leads its set, or contexts name its controller. */
    private List<String> withoutSurplus(List<String> places) {
        List<String> kept = new ArrayList<>(places);
        long unusedZones = Math.min(COPIES, zones.count(nodes)) - zones.count(places);
        while (kept.size() + unusedZones > COPIES) {
            kept.remove(
                    kept.stream()
                            .skip(1)
                            .filter(it -> zones.inZoneOf(it, kept) > 1)
                            .max(Comparator.comparingLong(this::members))
                            .orElseThrow());
        }
        return kept;
    }

    /** Gives each set and the controllers three nodes. */
    private void fill() {
        for (int i = 0; i < sets.size(); i++) {
            while (sets.get(i).nodes().size() < COPIES) {
                sets.set(i, sets.get(i).plus(nextBeside(sets.get(i).nodes(), this::members)));
            }
        }
        while (controllers.size() < COPIES) {
            controllers.put(
                    nextBeside(controllers.keySet(), nodes::indexOf), "n" + nextController++);
        }
    }

    /** The node of the lowest rank in the zones that these use least. */
    private String nextBeside(Collection<String> taken, ToLongFunction<String> rank) {
        return nodes.stream()
                .filter(it -> !taken.contains(it))
                .min(
                        Comparator.comparingLong((String it) -> zones.inZoneOf(it, taken))
                                .thenComparingLong(rank))
                .orElseThrow();
    }

    private boolean spreadOneMember() {
        Comparator<String> byMembers = Comparator.comparingLong(this::members);
        List<String> idlestFirst = nodes.stream().sorted(byMembers).toList();
        for (String from : nodes.stream().sorted(byMembers.reversed()).toList()) {
            for (String to : idlestFirst) {
                if (members(from) - members(to) <= 1) {
                    break;
                }
                if (moveMember(from, to)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A node that leads too many sets gives one of them away, and otherwise only slaves move. No set loses a zone. */
    private boolean moveMember(String from, String to) {
        Optional<ReplicaSet> set =
                sets.stream()
                        .filter(it -> it.nodes().contains(from) && !it.nodes().contains(to))
                        .filter(
                                it ->
                                        zones.count(it.minus(from).plus(to).nodes())
                                                >= zones.count(it.nodes()))
                        .max(
                                Comparator.comparing((ReplicaSet it) -> leadsFewer(to, it))
                                        .thenComparing(it -> !it.preferredNode().equals(from)));
        set.ifPresent(it -> sets.set(sets.indexOf(it), it.minus(from).plus(to)));
        return set.isPresent();
    }

    private Plan after(Plan plan) {
        return new Plan(
                plan.version() + 1,
                plan.now(),
                goal(),
                List.of(),
                plan.generations(),
                nextController);
    }

    private ClusterPlan goal() {
        while (spreadOneLead()) {
            // Each turn makes the leads more even, so this ends.
        }
        return new ClusterPlan(nodes, sets, controllers);
    }

    private boolean spreadOneLead() {
        for (ReplicaSet set : sets) {
            Optional<String> idle =
                    set.nodes().stream().filter(it -> leadsFewer(it, set)).findFirst();
            if (idle.isPresent()) {
                sets.set(sets.indexOf(set), set.ledBy(idle.get()));
                return true;
            }
        }
        return false;
    }

    /** Whether the leads would be more even if the node led this set. */
    private boolean leadsFewer(String node, ReplicaSet set) {
        return leads(node) + 1 < leads(set.preferredNode());
    }

    private long members(String node) {
        return sets.stream().filter(it -> it.nodes().contains(node)).count();
    }

    private long leads(String node) {
        return sets.stream().filter(it -> it.preferredNode().equals(node)).count();
    }
}
