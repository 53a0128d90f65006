package io.apogeemq.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.TestSeed;
import io.apogeemq.node.ClusterPlan.ReplicaSet;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Group;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Replica;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.protocol.inspect.PlanProgress.Stage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Goals, and the steps that lead there, against a cluster that does what it is told. */
class PlanTest {
    private static final long LOG_BYTES = 1000;

    /** Its members catch up and leave when a step waits for them. */
    private static final class Cluster {
        final Set<String> dead = new HashSet<>();
        final Map<String, Long> room = new HashMap<>();
        final Map<String, Map<String, Boolean>> inSync = new HashMap<>(); // by set and node
        Plan plan;
        Set<String> voters;
        int copies;

        Cluster(int nodes, int sets) {
            plan = Plan.unrecorded(new ClusterPlan(names(1, nodes), sets), Replacements.NONE);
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
                        new NodeState(
                                        node, List.of(), "", true, true, "", Map.of(), false,
                                        List.of())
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
                                                    !dead.contains(node))));
            long master = current.isEmpty() ? -1 : current.get(0).brokerId();
            return new Group(master, "", 1, ElectionReason.UNKNOWN, 1, current, behind);
        }

        /** Returns what it still waits for. */
        Optional<Steps.Step> play(int most) {
            for (int i = 0; i < most; i++) {
                Optional<Steps.Step> step = steps().next();
                if (step.isEmpty()
                        || (step.get() instanceof Steps.Wait it && it.stage().isWait())) {
                    return step;
                }
                take(step.get());
            }
            return steps().next();
        }

        private void take(Steps.Step step) {
            if (step instanceof Steps.Advance advance) {
                List<Long> before = plan.now().sets().stream().map(this::copiesOf).toList();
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

        private long copiesOf(ReplicaSet set) {
            return set.nodes().stream()
                    .filter(it -> inSync.get(set.brokerName()).get(it) && !dead.contains(it))
                    .count();
        }

        Cluster reaches(Plan next) {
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
    }

    private static List<String> names(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(it -> "mq" + it).toList();
    }

    private static void assertRefused(String words, Executable change) {
        String message = assertThrows(IllegalArgumentException.class, change).getMessage();
        assertTrue(message.contains(words), message);
    }

    @Test
    void aFourthNodeGetsItsShareAndASetOfItsOwn() {
        var cluster = new Cluster(3, 3);
        cluster.plan = Planner.add(cluster.plan, List.of("mq4"));
        assertEquals(2 * LOG_BYTES, cluster.steps().bytesLeft());

        cluster.reaches(cluster.plan);

        assertEquals(2, cluster.copies);
        assertEquals(names(1, 4), cluster.leaders());
        assertEquals(0, cluster.spread(it -> cluster.plan.now().setsOn(it).size()));
        assertEquals("broker-a", cluster.plan.now().set("broker-d").orElseThrow().model());
    }

    @Test
    void threeMoreNodesMoveNothing() {
        var cluster = new Cluster(3, 3);

        cluster.reaches(Planner.add(cluster.plan, names(4, 6)));

        assertEquals(0, cluster.copies);
        assertEquals(names(1, 6), cluster.leaders());
    }

    @Test
    void oneNodeNeedsASecondCopyOnlyWhenItHasOne() {
        var cluster = new Cluster(1, 1);
        cluster.plan = Planner.add(cluster.plan, names(2, 3));

        while (cluster.inSync.get("broker-a").values().stream().filter(it -> it).count() < 3) {
            assertEquals(1, cluster.plan.now().minInSyncReplicas());
            cluster.play(1);
        }

        assertEquals(2, cluster.reaches(cluster.plan).plan.now().minInSyncReplicas());
        assertEquals(names(1, 3), cluster.leaders());
    }

    @Test
    void theSetOfARemovedNodeGoesToTheNextNewOne() {
        var cluster = new Cluster(4, 4);
        cluster.reaches(Planner.remove(cluster.plan, List.of("mq1")));
        assertEquals(Set.of("n1", "n2", "n3"), cluster.voters);

        cluster.reaches(Planner.add(cluster.plan, List.of("mq1")));

        assertEquals(Set.copyOf(names(1, 4)), Set.copyOf(cluster.leaders()));
        assertEquals(4, cluster.plan.now().replicaSets());
        assertEquals(1, cluster.plan.generation("mq1"));
    }

    @Test
    void waitsForANewNodeAndForItsRoom() {
        var cluster = new Cluster(3, 3);
        cluster.plan = Planner.add(cluster.plan, List.of("mq4"));
        String set = cluster.plan.copies().get(0).set();

        cluster.dead.add("mq4");
        assertEquals(Optional.of(new Steps.Wait(Stage.AWAITS_NODE, set, "mq4")), cluster.play(9));
        cluster.dead.clear();
        cluster.room.put("mq4", LOG_BYTES - 1);
        assertEquals(Optional.of(new Steps.Wait(Stage.AWAITS_ROOM, set, "mq4")), cluster.play(9));

        cluster.reaches(Planner.stop(cluster.plan, cluster.voters));
        assertEquals(new ClusterPlan(names(1, 3)), cluster.plan.now());
    }

    @Test
    void aMemberThatWaitsForADeadOneDoesNotKeepThatFromBeingRemoved() {
        var cluster = new Cluster(5, 1);
        cluster.plan = Planner.remove(cluster.plan, List.of("mq1"));
        while (!cluster.plan.now().setsOn("mq1").isEmpty()) {
            cluster.play(1);
        }
        cluster.dead.add("mq2");

        assertEquals(
                Optional.of(new Steps.Wait(Stage.AWAITS_NODE, "broker-a", "mq2")), cluster.play(9));
        cluster.plan = Planner.stop(cluster.plan, cluster.voters);
        cluster.reaches(Planner.remove(cluster.plan, List.of("mq1", "mq2")));
    }

    @Test
    void aStopDoesNotWaitForANewNodeThatDiedWithItsMembers() {
        var cluster = new Cluster(3, 3);
        cluster.plan = Planner.add(cluster.plan, names(4, 5));
        cluster.dead.add("mq4");
        cluster.play(99);
        cluster.dead.add("mq5");
        cluster.plan = Planner.stop(cluster.plan, cluster.voters);

        assertEquals(Optional.empty(), cluster.play(9));
        assertEquals(List.of("mq1", "mq2", "mq3", "mq5"), cluster.plan.now().nodes());
    }

    @Test
    void aSingleNodeStaysOneIfTheStopIsRepeated() {
        var cluster = new Cluster(1, 1);
        Plan stopped = Planner.stop(Planner.add(cluster.plan, names(2, 3)), cluster.voters);

        assertEquals(stopped.goal(), Planner.stop(stopped, cluster.voters).goal());
    }

    @Test
    void refusesWhatCannotWork() {
        Plan one = new Cluster(1, 1).plan;
        Plan three = new Cluster(3, 3).plan;
        Plan growing = Planner.add(three, List.of("mq4"));

        assertRefused("add two at once", () -> Planner.add(one, List.of("mq2")));
        assertRefused("is a node already", () -> Planner.add(three, List.of("MQ2")));
        assertRefused("is repeated", () -> Planner.add(three, List.of("mq4", "mq4")));
        assertRefused("without a port", () -> Planner.add(three, List.of("mq4:9876")));
        assertRefused("3 to 26", () -> Planner.add(three, names(4, 27)));
        assertRefused("fewer than three", () -> Planner.remove(three, List.of("mq1")));
        assertRefused("none of the nodes", () -> Planner.remove(three, List.of("mq9")));
        assertRefused("under way", () -> Planner.remove(growing, List.of("mq1")));
        assertRefused("under way", () -> Planner.add(growing, List.of("mq5")));
        assertRefused("no node is being", () -> Planner.stop(three, Set.of("n0", "n1", "n2")));
        assertRefused("another node", () -> Planner.replace(growing, "mq1", "mq4"));
    }

    @Test
    void aNameThatWasReplacedUnderTheLastReleaseComesBackAsALaterMachine() {
        Replacements records = Replacements.NONE.plus(2, "mq3", "mq3").plus(2, "mq3", "mq9");
        Plan plan = Plan.unrecorded(new ClusterPlan(names(1, 3)), records);

        assertEquals(2, plan.generation("mq9"));
        assertEquals(2, Planner.add(plan, List.of("mq3")).generation("mq3"));
    }

    @Test
    void anyChangesEndWithAllCopiesAndNeverHaveFewer() {
        long seed = TestSeed.get();
        System.out.println("PlanTest -Dseed=" + seed);
        var random = new Random(seed);
        for (int round = 0; round < Integer.getInteger("rounds", 60); round++) {
            int size = random.nextInt(4) == 0 ? 1 : random.nextInt(3, 8);
            var cluster = new Cluster(size, random.nextBoolean() ? size : random.nextInt(size) + 1);
            for (int change = 0; change < 5; change++) {
                change(cluster, random, 100 + 10 * change);
            }
        }
    }

    private static void change(Cluster cluster, Random random, int unusedName) {
        List<String> nodes = new ArrayList<>(cluster.plan.now().nodes());
        Collections.shuffle(nodes, random);
        boolean adds = nodes.size() <= 3 || random.nextBoolean();
        int count =
                adds
                        ? random.nextInt(nodes.size() == 1 ? 2 : 1, 4)
                        : random.nextInt(1, nodes.size() - 2);
        cluster.plan =
                adds
                        ? Planner.add(cluster.plan, names(unusedName, unusedName + count - 1))
                        : Planner.remove(cluster.plan, nodes.subList(0, count));
        if (random.nextInt(3) == 0) {
            cluster.play(random.nextInt(12));
            cluster.reaches(
                    cluster.plan.isDone()
                            ? cluster.plan
                            : Planner.stop(cluster.plan, cluster.voters));
            return;
        }
        if (!adds && random.nextBoolean()) {
            cluster.play(random.nextBoolean() ? 0 : random.nextInt(12));
            cluster.dead.add(nodes.get(0));
        }
        cluster.reaches(cluster.plan);
        assertEquals(nodes.size() + (adds ? count : -count), cluster.plan.now().nodes().size());
        assertFalse(adds && cluster.spread(it -> cluster.plan.now().setsOn(it).size()) > 1);
    }

    /** Controllers and nodes keep this text. */
    @Test
    void readsAStoredPlan() {
        String layout =
                """
                {"controllerIds":{"mq1":"n0"},"nodes":[%s],\
                "sets":[{"brokerName":"broker-a","nodes":["mq1"],"port":10911}]}""";
        String text =
                """
                {"generations":{"mq1":0,"mq2":1,"mq3":1},"goal":%s,"joining":[],\
                "nextController":5,"now":%s,"version":2}"""
                        .formatted(
                                layout.formatted("\"mq1\""),
                                layout.formatted("\"mq1\",\"mq2\",\"mq3\""));
        Plan stopped = Planner.stop(Planner.add(new Cluster(1, 1).plan, names(2, 3)), Set.of("n0"));

        assertEquals(stopped, Plan.parse(text));
        assertEquals(text, stopped.text());
        Map.of(
                        "broker-a", "../a",
                        "[\"mq1\"],\"port", "[],\"port",
                        "\"mq1\"],\"port", "\"mq9\"],\"port",
                        "10911", "70000",
                        "\"mq1\":\"n0", "\"mq9\":\"n0",
                        "n0", "n0-x:1;n1")
                .forEach(
                        (sound, wrong) ->
                                assertThrows(
                                        RuntimeException.class,
                                        () -> Plan.parse(text.replace(sound, wrong)),
                                        wrong));
    }
}
