package io.apogeemq.node;

import static io.apogeemq.node.ModelCluster.LOG_BYTES;
import static io.apogeemq.node.ModelCluster.names;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.TestSeed;
import io.apogeemq.remoting.protocol.inspect.PlanProgress.Stage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Goals, and the steps that lead there, against a cluster that does what it is told. */
class PlanTest {
    private static void assertRefused(String words, Executable change) {
        String message = assertThrows(IllegalArgumentException.class, change).getMessage();
        assertTrue(message.contains(words), message);
    }

    @Test
    void aFourthNodeGetsItsShareAndASetOfItsOwn() {
        var cluster = new ModelCluster(3, 3);
        cluster.plan = Planner.add(cluster.plan, List.of("mq4"), Zones.NONE);
        assertEquals(2 * LOG_BYTES, cluster.steps().bytesLeft());

        cluster.reaches(cluster.plan);

        assertEquals(2, cluster.copies);
        assertEquals(names(1, 4), cluster.leaders());
        assertEquals(0, cluster.spread(it -> cluster.plan.now().setsOn(it).size()));
        assertEquals("broker-a", cluster.plan.now().set("broker-d").orElseThrow().model());
    }

    /** Only its slaves show that a node is slow. */
    @Test
    void aLeavingNodeKeepsItsSlavesWhileItLeads() {
        for (String node : ModelCluster.names(1, 9)) {
            var cluster = new ModelCluster(9, 9);
            cluster.plan = Planner.remove(cluster.plan, List.of(node), Zones.NONE);

            for (int i = 0; i < 100 && cluster.leaders().contains(node); i++) {
                assertEquals(3, cluster.plan.now().setsOn(node).size(), node);
                cluster.play(1);
            }
            cluster.reaches(cluster.plan);
        }
    }

    @Test
    void aJoiningNodeHasItsSlavesBeforeItLeads() {
        for (String former : ModelCluster.names(1, 4)) {
            var cluster = new ModelCluster(4, 4);
            cluster.reaches(Planner.remove(cluster.plan, List.of(former), Zones.NONE));
            cluster.plan = Planner.add(cluster.plan, List.of("mq5"), Zones.NONE);

            for (int i = 0; i < 100 && !cluster.leaders().contains("mq5"); i++) {
                cluster.play(1);
            }

            assertTrue(cluster.leaders().contains("mq5"));
            assertEquals(3, cluster.plan.now().setsOn("mq5").size(), former);
        }
    }

    @Test
    void aCopyThatAnEarlierReleaseHasBegunEndsBeforeTheNext() {
        var cluster = new ModelCluster(4, 4);
        Plan plan = Planner.remove(cluster.plan, List.of("mq3"), Zones.NONE);
        cluster.inSync.get("broker-a").put("mq4", false);

        cluster.reaches(plan.at(plan.now().with(plan.now().sets().get(0).plus("mq4"))));
    }

    @Test
    void threeMoreNodesMoveNothing() {
        var cluster = new ModelCluster(3, 3);

        cluster.reaches(Planner.add(cluster.plan, names(4, 6), Zones.NONE));

        assertEquals(0, cluster.copies);
        assertEquals(names(1, 6), cluster.leaders());
    }

    @Test
    void oneNodeNeedsASecondCopyOnlyWhenItHasOne() {
        var cluster = new ModelCluster(1, 1);
        cluster.plan = Planner.add(cluster.plan, names(2, 3), Zones.NONE);

        while (cluster.inSync.get("broker-a").values().stream().filter(it -> it).count() < 3) {
            assertEquals(1, cluster.plan.now().minInSyncReplicas());
            cluster.play(1);
        }

        assertEquals(2, cluster.reaches(cluster.plan).plan.now().minInSyncReplicas());
        assertEquals(names(1, 3), cluster.leaders());
    }

    @Test
    void theSetOfARemovedNodeGoesToTheNextNewOne() {
        var cluster = new ModelCluster(4, 4);
        cluster.reaches(Planner.remove(cluster.plan, List.of("mq1"), Zones.NONE));
        assertEquals(Set.of("n1", "n2", "n3"), cluster.voters);

        cluster.reaches(Planner.add(cluster.plan, List.of("mq1"), Zones.NONE));

        assertEquals(Set.copyOf(names(1, 4)), Set.copyOf(cluster.leaders()));
        assertEquals(4, cluster.plan.now().replicaSets());
        assertEquals(1, cluster.plan.generation("mq1"));
    }

    @Test
    void waitsForANewNodeAndForItsRoom() {
        var cluster = new ModelCluster(3, 3);
        cluster.plan = Planner.add(cluster.plan, List.of("mq4"), Zones.NONE);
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
        var cluster = new ModelCluster(5, 1);
        cluster.plan = Planner.remove(cluster.plan, List.of("mq1"), Zones.NONE);
        while (!cluster.plan.now().setsOn("mq1").isEmpty()) {
            cluster.play(1);
        }
        cluster.dead.add("mq2");

        assertEquals(
                Optional.of(new Steps.Wait(Stage.AWAITS_NODE, "broker-a", "mq2")), cluster.play(9));
        cluster.plan = Planner.stop(cluster.plan, cluster.voters);
        cluster.reaches(Planner.remove(cluster.plan, List.of("mq1", "mq2"), Zones.NONE));
    }

    @Test
    void aStopDoesNotWaitForANewNodeThatDiedWithItsMembers() {
        var cluster = new ModelCluster(3, 3);
        cluster.plan = Planner.add(cluster.plan, names(4, 5), Zones.NONE);
        cluster.dead.add("mq4");
        cluster.play(99);
        cluster.dead.add("mq5");
        cluster.plan = Planner.stop(cluster.plan, cluster.voters);

        assertEquals(Optional.empty(), cluster.play(9));
        assertEquals(List.of("mq1", "mq2", "mq3", "mq5"), cluster.plan.now().nodes());
    }

    @Test
    void aStopInTheMiddleOfTheirMoveLeavesThreeControllers() {
        assertEquals(Set.of("n0", "n1", "n2"), votersAfterAStopAt("n0", "n1", "n2", "n3"));
        assertEquals(Set.of("n0", "n1", "n2"), votersAfterAStopAt("n0", "n1", "n2", "n3", "n4"));
        assertEquals(Set.of("n1", "n2", "n3"), votersAfterAStopAt("n1", "n2", "n3", "n4"));
    }

    private static Set<String> votersAfterAStopAt(String... voters) {
        var cluster = new ModelCluster(5, 1);
        cluster.plan = Planner.remove(cluster.plan, names(1, 2), Zones.NONE);
        cluster.play(1);
        cluster.voters = Set.of(voters);
        cluster.reaches(Planner.stop(cluster.plan, cluster.voters));
        return cluster.voters;
    }

    @Test
    void aSingleNodeStaysOneIfTheStopIsRepeated() {
        var cluster = new ModelCluster(1, 1);
        Plan stopped =
                Planner.stop(Planner.add(cluster.plan, names(2, 3), Zones.NONE), cluster.voters);

        assertEquals(stopped.goal(), Planner.stop(stopped, cluster.voters).goal());
    }

    @Test
    void refusesWhatCannotWork() {
        Plan one = new ModelCluster(1, 1).plan;
        Plan three = new ModelCluster(3, 3).plan;
        Plan growing = Planner.add(three, List.of("mq4"), Zones.NONE);

        assertRefused("add two at once", () -> Planner.add(one, List.of("mq2"), Zones.NONE));
        assertRefused("is a node already", () -> Planner.add(three, List.of("MQ2"), Zones.NONE));
        assertRefused("is repeated", () -> Planner.add(three, List.of("mq4", "mq4"), Zones.NONE));
        assertRefused("without a port", () -> Planner.add(three, List.of("mq4:9876"), Zones.NONE));
        assertRefused("3 to 26", () -> Planner.add(three, names(4, 27), Zones.NONE));
        assertRefused("fewer than three", () -> Planner.remove(three, List.of("mq1"), Zones.NONE));
        assertRefused("none of the nodes", () -> Planner.remove(three, List.of("mq9"), Zones.NONE));
        assertRefused("under way", () -> Planner.remove(growing, List.of("mq1"), Zones.NONE));
        assertRefused("under way", () -> Planner.add(growing, List.of("mq5"), Zones.NONE));
        assertRefused("no node is being", () -> Planner.stop(three, Set.of("n0", "n1", "n2")));
        assertRefused("another node", () -> Planner.replace(growing, "mq1", "mq4"));
    }

    @Test
    void aNameThatWasReplacedUnderTheLastReleaseComesBackAsALaterMachine() {
        Replacements records = Replacements.NONE.plus(2, "mq3", "mq3").plus(2, "mq3", "mq9");
        Plan plan = Plan.unrecorded(new ClusterPlan(names(1, 3)), records);

        assertEquals(2, plan.generation("mq9"));
        assertEquals(2, Planner.add(plan, List.of("mq3"), Zones.NONE).generation("mq3"));
    }

    @Test
    void anyChangesEndWithAllCopiesAndNeverHaveFewer() {
        long seed = TestSeed.get();
        System.out.println("PlanTest -Dseed=" + seed);
        var random = new Random(seed);
        for (int round = 0; round < Integer.getInteger("rounds", 60); round++) {
            int size = random.nextInt(4) == 0 ? 1 : random.nextInt(3, 8);
            var cluster =
                    new ModelCluster(size, random.nextBoolean() ? size : random.nextInt(size) + 1);
            for (int change = 0; change < 5; change++) {
                change(cluster, random, 100 + 10 * change);
            }
        }
    }

    private static void change(ModelCluster cluster, Random random, int unusedName) {
        List<String> nodes = new ArrayList<>(cluster.plan.now().nodes());
        Collections.shuffle(nodes, random);
        boolean adds = nodes.size() <= 3 || random.nextBoolean();
        int count =
                adds
                        ? random.nextInt(nodes.size() == 1 ? 2 : 1, 4)
                        : random.nextInt(1, nodes.size() - 2);
        cluster.plan =
                adds
                        ? Planner.add(
                                cluster.plan, names(unusedName, unusedName + count - 1), Zones.NONE)
                        : Planner.remove(cluster.plan, nodes.subList(0, count), Zones.NONE);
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
        Plan stopped =
                Planner.stop(
                        Planner.add(new ModelCluster(1, 1).plan, names(2, 3), Zones.NONE),
                        Set.of("n0"));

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
