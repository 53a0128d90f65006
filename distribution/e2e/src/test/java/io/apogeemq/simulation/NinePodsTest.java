package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.setup.PlanEditor;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.common.GateOnly;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Zones;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Nodes that begin, join and return as the chart's pods do. */
@GateOnly
class NinePodsTest {

    @Test
    void theFirstThreeShareAZoneAndAreErased() {
        NodeScenario.playFirstStart(
                new NodeScenario.Shape(3, 3, MASTER_FLUSH),
                it -> {
                    List<NodeHost> founders = List.copyOf(it.cluster.hosts);
                    Plan original = it.cluster.newest();
                    founders.forEach(host -> host.configure("nodeZone=a"));
                    it.awaitPlan();
                    assertTrue(it.operator.createTopic());
                    assertEquals(9, it.ledger.send(3));
                    List.of(5, 4, 9, 6, 7, 8).forEach(pod -> join(it, pod, pod <= 6 ? "b" : "c"));
                    assertTrue(it.operator.createTopic());
                    assertEquals(27, it.ledger.send(3));
                    Set<String> confirmed = Set.copyOf(it.ledger.copies().keySet());

                    founders.forEach(NodeHost::cutPower);
                    founders.forEach(host -> host.givePlan(original));
                    it.accidents.replace(founders);
                    it.pass(15);

                    assertEquals(27, it.ledger.send(3));
                    founders.forEach(NodeHost::start);
                    assertTrue(it.operator.awaitWhole(90));
                    Map<String, Long> copies = it.ledger.copies();
                    confirmed.forEach(name -> assertEquals(3L, copies.get(name), name));
                    assertEquals(Set.of(), it.ledger.unreadable());
                });
    }

    private static void join(NodeScenario it, int number, String zone) {
        String name = NodeCluster.nameOf(number);
        Terminal command =
                it.cluster.start(
                        "addNode --nodes " + name + '@' + zone,
                        admin -> {
                            var editor = new PlanEditor(admin, new Fanout(Runnable::run));
                            editor.record(
                                    editor.adding(List.of(name), new Zones(Map.of(name, zone))));
                        });
        assertTrue(command.endWithin(90 * Timeline.SECOND).hasSucceeded(), command::output);
        it.machines.writeFiles();
        it.cluster.hosts.get(it.cluster.hosts.size() - 1).configure("nodeZone=" + zone);
        it.awaitPlan();
    }
}
