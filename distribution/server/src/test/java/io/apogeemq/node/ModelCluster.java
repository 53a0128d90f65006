package io.apogeemq.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.node.ClusterPlan.ReplicaSet;
import io.apogeemq.remoting.protocol.controller.Electability;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Group;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Replica;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.protocol.inspect.PlanProgress.Stage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Takes the steps of a plan. Its members catch up and leave when a step waits for them. */
final class ModelCluster {
    static final long LOG_BYTES = 1000;

    final Set<String> dead = new HashSet<>();
    final Map<String, Long> room = new HashMap<>();
    final Map<String, Map<String, Boolean>> inSync = new HashMap<>(); // by set and node
    Zones zones = Zones.NONE;
    Plan plan;
    Set<String> voters;
    int copies;

    ModelCluster(int nodes, int sets) {
        plan =
                Plan.unrecorded(
                        new ClusterPlan(names(1, nodes), sets, ClusterPlan.USUAL_PREFIX),
                        Replacements.NONE);
        voters = Set.copyOf(plan.now().controllerIds().values());
        startMembers();
    }

    private void startMembers() {
        for (ReplicaSet set : plan.now().sets()) {
            boolean isNew = !inSync.containsKey(set.brokerName());
            var members = inSync.computeIfAbsent(set.brokerName(), any -> new HashMap<>());
            set.nodes().forEach(node -> members.putIfAbsent(node, isNew));
        }
    }

    Steps steps() {
        Map<String, Group> sets = new HashMap<>();
        inSync.forEach((set, members) -> sets.put(set, group(set, members)));
        Map<String, NodeState> nodes = new HashMap<>();
        for (String node : plan.now().nodes()) {
            Map<String, Long> logs = new HashMap<>();
            inSync.forEach(
                    (set, members) ->
                            logs.put(set, members.getOrDefault(node, false) ? LOG_BYTES : 0));
            nodes.put(
                    node,
                    new NodeState(node, List.of(), "", true, true, "", Map.of(), false, List.of())
                            .inZone(zones.of(node).orElse(""))
                            .withPlan(
                                    "",
                                    room.getOrDefault(node, LOG_BYTES),
                                    logs,
                                    Optional.empty()));
        }
        nodes.keySet().removeAll(dead);
        return new Steps(plan, voters, sets, nodes);
    }

    private Group group(String set, Map<String, Boolean> members) {
        List<Replica> current = new ArrayList<>();
        List<Replica> behind = new ArrayList<>();
        members.forEach(
                (node, isInSync) ->
                        (isInSync && !dead.contains(node) ? current : behind)
                                .add(
                                        new Replica(
                                                set,
                                                node.hashCode(),
                                                node + ":1",
                                                !dead.contains(node),
                                                Electability.UNKNOWN)));
        long master = current.isEmpty() ? -1 : current.get(0).brokerId();
        return new Group(master, "", 1, ElectionReason.UNKNOWN, 1, current, behind, "");
    }

    /** Returns what it still waits for. */
    Optional<Steps.Step> play(int most) {
        for (int i = 0; i < most; i++) {
            Optional<Steps.Step> step = steps().next();
            if (step.isEmpty() || (step.get() instanceof Steps.Wait it && it.stage().isWait())) {
                return step;
            }
            take(step.get());
        }
        return steps().next();
    }

    private void take(Steps.Step step) {
        if (step instanceof Steps.Advance advance) {
            List<Long> before = plan.now().sets().stream().map(this::copiesOf).toList();
            requireNoZoneLost(advance.to());
            copies += plan.copies().size() - plan.at(advance.to()).copies().size();
            plan = Plan.parse(plan.at(advance.to()).text());
            startMembers();
            requireSound(before);
        } else if (step instanceof Steps.MoveControllers) {
            voters = Set.copyOf(plan.goal().controllerIds().values());
            assertTrue(plan.now().controllerIds().values().containsAll(voters));
        } else if (step instanceof Steps.Forget forget) {
            inSync.get(forget.member().brokerName())
                    .remove(forget.member().brokerAddress().replace(":1", ""));
        } else if (step instanceof Steps.Wait wait && wait.stage() == Stage.COPYING) {
            inSync.get(wait.set()).put(wait.node(), true);
        } else if (step instanceof Steps.Wait wait) {
            ReplicaSet set = plan.now().set(wait.set()).orElseThrow();
            if (copiesOf(set) == set.nodes().size()) { // as Departure demands
                inSync.get(wait.set()).remove(wait.node());
            }
        }
    }

    private void requireSound(List<Long> before) {
        List<ReplicaSet> sets = plan.now().sets();
        for (int i = 0; i < before.size(); i++) {
            long kept = Math.min(before.get(i), plan.goal().sets().get(i).nodes().size());
            assertTrue(copiesOf(sets.get(i)) >= kept, plan::text);
        }
        assertTrue(sets.stream().filter(it -> it.nodes().size() > 3).count() <= 1, plan::text);
    }

    private void requireNoZoneLost(ClusterPlan next) {
        for (int i = 0; i < plan.now().replicaSets(); i++) {
            long kept = Math.min(livingZones(plan.now(), i), livingZones(plan.goal(), i));
            assertTrue(livingZones(next, i) >= kept, () -> zones + plan.text());
        }
    }

    private long livingZones(ClusterPlan layout, int set) {
        return zones.count(
                layout.sets().get(set).nodes().stream().filter(it -> !dead.contains(it)).toList());
    }

    /** The new machine has its copies at once. */
    void replace(String former, String next) {
        plan = Planner.replace(plan, former, next);
        inSync.clear();
        startMembers();
    }

    private long copiesOf(ReplicaSet set) {
        return set.nodes().stream()
                .filter(it -> inSync.get(set.brokerName()).get(it) && !dead.contains(it))
                .count();
    }

    ModelCluster reaches(Plan next) {
        plan = next;
        assertEquals(Optional.empty(), play(1000), plan::text);
        assertTrue(plan.isDone());
        assertEquals(voters, Set.copyOf(plan.now().controllerIds().values()));
        for (ReplicaSet set : plan.now().sets()) {
            assertEquals(Set.copyOf(set.nodes()), inSync.get(set.brokerName()).keySet());
            assertEquals(Math.min(3, plan.now().nodes().size()), copiesOf(set), plan::text);
        }
        return this;
    }

    long spread(ToLongFunction<String> ofNode) {
        LongSummaryStatistics all =
                plan.now().nodes().stream().mapToLong(ofNode).summaryStatistics();
        return all.getMax() - all.getMin();
    }

    List<String> leaders() {
        return plan.now().sets().stream().map(ReplicaSet::preferredNode).toList();
    }

    static List<String> names(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(it -> "mq" + it).toList();
    }
}
