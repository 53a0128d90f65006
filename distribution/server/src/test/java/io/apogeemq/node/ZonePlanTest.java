package io.apogeemq.node;

import static io.apogeemq.node.ModelCluster.names;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.TestSeed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Goals and steps for nodes in zones. */
class ZonePlanTest {
    @Test
    void nineNodesThatWereListedZoneByZoneKeepTheirMastersAndTheFirstController() {
        ModelCluster cluster = inZones("aaabbbccc");
        assertFalse(cluster.zones.isSafe(cluster.plan.now()));

        spread(cluster);

        assertEquals(18, cluster.copies);
        assertEquals(names(1, 9), cluster.leaders());
        assertEquals(
                Map.of("mq1", "n0", "mq4", "n3", "mq7", "n4"), cluster.plan.now().controllerIds());
        assertEquals(0, cluster.spread(it -> cluster.plan.now().setsOn(it).size()));
    }

    @Test
    void safetyGoesBeforeBalance() {
        ModelCluster cluster = inZones("aaaabbbbc");

        spread(cluster);

        assertEquals(9, cluster.plan.now().setsOn("mq9").size());
    }

    @Test
    void aNewNodeInEachZoneMovesNothing() {
        ModelCluster cluster = inZones("abc");
        cluster.zones = inZones("abcabc").zones;

        cluster.reaches(Planner.add(cluster.plan, names(4, 6), cluster.zones));

        assertEquals(0, cluster.copies);
        assertSpread(cluster);
    }

    @Test
    void aZoneInTwoSpellingsMakesNoLayoutSafe() {
        ModelCluster cluster = inZones("aAb");

        assertFalse(cluster.zones.isSafe(cluster.plan.now()));
    }

    @Test
    void oneZoneIsPlannedLikeNone() {
        Plan plan = inZones("aaaaa").plan;
        Zones one = inZones("aaaaaaa").zones;

        assertEquals(
                Planner.add(plan, names(6, 7), Zones.NONE), Planner.add(plan, names(6, 7), one));
        assertEquals(
                Planner.remove(plan, names(1, 2), Zones.NONE),
                Planner.remove(plan, names(1, 2), one));
        assertEquals(plan, Planner.spread(plan, one));
    }

    @Test
    void everyGoalUsesAllZonesThatItCanAndNoStepLosesOne() {
        long seed = TestSeed.get();
        System.out.println("ZonePlanTest -Dseed=" + seed);
        var random = new Random(seed);
        for (int round = 0; round < Integer.getInteger("rounds", 20); round++) {
            int zones = round % 5 + 1;
            int size = random.nextInt(3, round % 4 == 0 ? ClusterPlan.MAX_NODES + 1 : 10);
            var cluster =
                    new ModelCluster(size, random.nextBoolean() ? size : random.nextInt(size) + 1);
            place(cluster, names(1, size), zones, random);
            spread(cluster);
            for (int change = 0; change < 6; change++) {
                int unused = 100 + 10 * change;
                List<String> fresh = names(unused, unused + random.nextInt(3));
                place(cluster, fresh, zones, random);
                change(cluster, fresh, random);
                assertSpread(cluster);
            }
        }
    }

    private static void change(ModelCluster cluster, List<String> fresh, Random random) {
        List<String> nodes = new ArrayList<>(cluster.plan.now().nodes());
        Collections.shuffle(nodes, random);
        int kind = random.nextInt(3);
        if (kind == 0 && nodes.size() + fresh.size() <= ClusterPlan.MAX_NODES) {
            cluster.reaches(Planner.add(cluster.plan, fresh, cluster.zones));
            assertEquals(cluster.plan, Planner.spread(cluster.plan, cluster.zones));
        } else if (kind == 1 && nodes.size() - fresh.size() >= ClusterPlan.COPIES) {
            cluster.dead.addAll(nodes.subList(0, random.nextInt(2)));
            cluster.reaches(
                    Planner.remove(cluster.plan, nodes.subList(0, fresh.size()), cluster.zones));
        } else {
            cluster.replace(nodes.get(0), fresh.get(0));
            cluster.plan = Planner.spread(cluster.plan, cluster.zones);
            cluster.play(random.nextInt(12));
            cluster.reaches(
                    cluster.plan.isDone()
                            ? cluster.plan
                            : Planner.stop(cluster.plan, cluster.voters));
            spread(cluster);
        }
    }

    private static void spread(ModelCluster cluster) {
        String first = cluster.plan.now().controllerNodes().get(0);
        cluster.reaches(Planner.spread(cluster.plan, cluster.zones));
        assertSpread(cluster);
        assertTrue(cluster.plan.now().controllerNodes().contains(first));
        assertEquals(cluster.plan, Planner.spread(cluster.plan, cluster.zones), "a second repair");
    }

    private static void assertSpread(ModelCluster cluster) {
        ClusterPlan now = cluster.plan.now();
        Zones zones = cluster.zones;
        int most = Math.min(3, zones.group(now.nodes()).size());
        String shown = zones + " " + now;
        assertEquals(most, zones.group(now.controllerNodes()).size(), shown);
        now.sets().forEach(it -> assertEquals(most, zones.group(it.nodes()).size(), shown));
        assertEquals(most == 3, zones.isSafe(now), shown);
    }

    private static void place(ModelCluster cluster, List<String> nodes, int zones, Random random) {
        for (String node : nodes) {
            cluster.zones = cluster.zones.and(new Zones(Map.of(node, "z" + random.nextInt(zones))));
        }
    }

    /** Each letter is the zone of one node. */
    private static ModelCluster inZones(String letters) {
        var cluster = new ModelCluster(letters.length(), letters.length());
        for (int i = 1; i <= letters.length(); i++) {
            cluster.zones =
                    cluster.zones.and(new Zones(Map.of("mq" + i, letters.substring(i - 1, i))));
        }
        return cluster;
    }
}
