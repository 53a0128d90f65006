package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What {@code mqadmin status} shows of nodes. */
class NodeStatusTest {
    @Test
    void showsADeadNodeAndWhoLeadsInItsPlace() {
        NodeScenario.play(
                new NodeScenario.Shape(3, 3, MASTER_FLUSH),
                it -> {
                    it.cluster.controllers.startHeartbeats();
                    assertStates(it, "up", "up", "up");

                    it.cluster.hosts.get(0).kill();
                    it.pass(20);

                    String text = assertStates(it, "down", "up", "up");
                    assertTrue(text.contains("NameServers: 2 of 3 up"), text);
                });
    }

    private static String assertStates(NodeScenario scenario, String... states) {
        String text = scenario.cluster.run("status").output();

        List<String[]> rows = text.lines().skip(1).limit(3).map(it -> it.split(" {2,}")).toList();

        assertEquals(List.of(states), rows.stream().map(it -> it[2]).toList(), text);
        assertEquals(
                scenario.cluster.sets(),
                rows.stream()
                        .flatMap(it -> Stream.of(it[4].split(",")))
                        .filter(it -> !it.equals("-"))
                        .sorted()
                        .toList(),
                text);
        return text;
    }
}
