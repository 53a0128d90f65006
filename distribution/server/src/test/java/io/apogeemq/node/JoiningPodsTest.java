package io.apogeemq.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The plans of the chart's pods: three begin wherever they are, and the others join one by one, in any order. */
class JoiningPodsTest {
    private static final List<String> PODS =
            IntStream.range(0, 9).mapToObj(it -> "mq-" + it).toList();

    private final Random random = new Random(1);

    @Test
    void ninePodsInThreeZonesEndSafeAndEven() {
        for (int order = 0; order < 300; order++) {
            Zones zones = scheduled("aaabbbccc");

            ClusterPlan layout = joined(zones).now();

            assertTrue(zones.isSafe(layout));
            PODS.forEach(
                    pod -> assertEquals(3, layout.setsOn(pod).size(), () -> zones + " " + layout));
        }
    }

    @Test
    void theyStaySafeWhenOneChangesItsZoneAndTheLastOnesLeave() {
        for (String places : List.of("aaabbbccc", "aaaabbbbc", "aaaaaaabc", "aabbccdde")) {
            for (int order = 0; order < 25; order++) {
                Zones before = scheduled(places);
                Zones zones = before.and(new Zones(Map.of(PODS.get(random.nextInt(9)), "b")));

                Plan plan = carriedOut(Planner.spread(joined(before), zones), zones);

                carriedOut(
                        Planner.remove(plan, PODS.subList(random.nextInt(3, 9), 9), zones), zones);
            }
        }
    }

    /** @param places a letter for the zone of each machine */
    private Zones scheduled(String places) {
        Map<String, String> zones = new HashMap<>();
        shuffled(PODS).forEach(pod -> zones.put(pod, String.valueOf(places.charAt(zones.size()))));
        return new Zones(zones);
    }

    private Plan joined(Zones zones) {
        Plan plan = Plan.unrecorded(new ClusterPlan(PODS.subList(0, 3)), Replacements.NONE);
        for (String pod : shuffled(PODS.subList(3, 9))) {
            plan = carriedOut(Planner.add(plan, List.of(pod), zones), zones);
        }
        return plan;
    }

    private static Plan carriedOut(Plan plan, Zones zones) {
        ClusterPlan goal = plan.goal();
        assertEquals(
                zones.group(goal.nodes()).size() >= 3,
                zones.isSafe(goal),
                () -> zones + " " + goal);
        assertTrue(
                goal.controllerId(PODS.get(0)).isPresent(),
                "the chart's context relies on this controller");
        return plan.at(goal);
    }

    private List<String> shuffled(List<String> pods) {
        List<String> copy = new ArrayList<>(pods);
        Collections.shuffle(copy, random);
        return copy;
    }
}
