package io.apogeemq.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.node.ClusterPlan.ReplicaSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterPlanTest {
    private static ClusterPlan of(int nodes) {
        return new ClusterPlan(IntStream.range(0, nodes).mapToObj(i -> "mq" + i).toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 4, 5, 6, 7, 26})
    void givesEachNodeOneLeadAndAsManyCopiesAsTheOthers(int nodes) {
        ClusterPlan plan = of(nodes);

        assertEquals(plan.nodes(), plan.sets().stream().map(ReplicaSet::preferredNode).toList());
        plan.nodes().forEach(node -> assertEquals(Math.min(3, nodes), plan.setsOn(node).size()));
    }

    @Test
    void movesNothingForThreeMoreNodes() {
        assertEquals(of(3).sets(), of(6).sets().subList(0, 3));
        assertEquals(of(3).controllerPeers(), of(6).controllerPeers());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a,b", "a,b,A", "a:9876", "0.0.0.0", "../a"})
    void refusesAListThatMakesNoCluster(String nodes) {
        assertThrows(
                IllegalArgumentException.class, () -> new ClusterPlan(ClusterPlan.split(nodes)));
    }
}
