package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.ClusterWatch;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.console.broker.BrokerDirectory;
import io.apogeemq.node.ClusterPlan;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What {@code checkNodes}, {@code doctor} and the console say while nodes are added and removed. */
class ChangingNodesTest {
    private static final String FIRST = "127.0.1.1";

    @Test
    void aNewNodeThatIsNotStartedIsOneWarningAndItsCopiesAreNone() {
        NodeScenario.play(
                new NodeScenario.Shape(3, 3, MASTER_FLUSH, true),
                it -> {
                    ClusterPlan stale = it.cluster.plan;
                    assertTrue(it.machines.add(4).hasSucceeded());
                    assertFalse(it.cluster.isWhole());
                    it.pass(10);

                    Finding waiting = only(it, Kind.NODES_CHANGING);
                    assertEquals(List.of("addNode", "--stop"), commandOf(waiting));
                    assertTrue(waiting.remedy(Locale.SIMPLIFIED_CHINESE).contains("127.0.1.4"));
                    String said =
                            it.cluster.run("checkNodes -a " + FIRST + ":9878 --wait 5").output();
                    assertEquals(
                            1, said.lines().filter(line -> line.contains("Waiting")).count(), said);
                    assertTrue(said.contains("Start mqnode on 127.0.1.4"), said);
                    assertFalse(isWholeIfNoNodeTellsItsPlan(it, stale));

                    it.startAll();
                    it.pass(2);
                    assertEquals(Set.of(), alarmsUntilWhole(it));
                });
    }

    @Test
    void oneNodeBecomesThreeWithoutAnAlarm() {
        NodeScenario.play(
                new NodeScenario.Shape(1, 1, MASTER_FLUSH, true),
                it -> {
                    assertTrue(it.machines.add(2, 3).hasSucceeded());
                    it.startAll();
                    it.pass(2);
                    assertEquals(Set.of(), alarmsUntilWhole(it));
                });
    }

    @Test
    void aRemovedNodeIsNoFaultForToolsThatStillListIt() {
        NodeScenario.play(
                new NodeScenario.Shape(4, 2, MASTER_FLUSH),
                it -> {
                    String stale = it.cluster.plan.nameServers();
                    ClusterWatch console = it.cluster.survey(stale);
                    BrokerDirectory.read(console);

                    assertTrue(it.machines.remove(1).hasSucceeded());
                    assertEquals(Set.of(), alarmsUntilWhole(it));
                    it.machines.switchOffRemoved();
                    it.pass(10);

                    Diagnosis diagnosis = it.cluster.diagnosis(stale);
                    assertEquals(List.of(), NodeCluster.worthAttention(diagnosis));
                    assertEquals(List.of(), diagnosis.unchecked());
                    assertEquals(List.of(), BrokerDirectory.read(console).down());
                    assertTrue(it.cluster.run("checkNodes -a " + FIRST + ":9878").hasSucceeded());
                });
    }

    @Test
    void aDeadNodeMayBeRemovedAndIsThenNotToBeReplaced() {
        NodeScenario.play(
                new NodeScenario.Shape(4, 1, MASTER_FLUSH),
                it -> {
                    it.machines.destroy(it.cluster.hosts.get(1));
                    it.pass(20);
                    assertTrue(
                            only(it, Kind.NODE_DOWN).remedy(Locale.ENGLISH).contains("removeNode"));

                    assertTrue(it.machines.remove(2).hasSucceeded());
                    it.pass(2); // until the nodes have the first plan
                    Set<String> alarms = alarmsUntilWhole(it);
                    alarms.removeIf(alarm -> alarm.contains("don't replace it"));
                    assertEquals(Set.of(), alarms);
                });
    }

    /** The first question to each node times out, and all later ones are answered. */
    private static boolean isWholeIfNoNodeTellsItsPlan(NodeScenario scenario, ClusterPlan context) {
        NodeCluster cluster = scenario.cluster;
        ClusterPlan present = cluster.plan;
        cluster.plan = context;
        long nanos = context.nodes().size() * Asked.TIMEOUT.toNanos();
        context.nodes().forEach(it -> cluster.network.cut("127.0.4.3", it, nanos));
        boolean isWhole = cluster.isWhole();
        cluster.plan = present;
        return isWhole;
    }

    private static Finding only(NodeScenario scenario, Kind kind) {
        List<Finding> found = scenario.cluster.findings();
        assertEquals(List.of(kind), found.stream().map(Finding::kind).toList());
        return found.get(0);
    }

    private static List<String> commandOf(Finding finding) {
        return finding.arguments().stream()
                .filter(it -> !it.equals("-n") && !it.contains(":9876"))
                .toList();
    }

    private static Set<String> alarmsUntilWhole(NodeScenario scenario) {
        NodeCluster cluster = scenario.cluster;
        Set<String> alarms = new TreeSet<>();
        for (int looks = 0; !cluster.newest().isDone() || !cluster.isWhole(); looks++) {
            assertTrue(looks < 400, alarms::toString);
            Diagnosis diagnosis = cluster.diagnosis(cluster.plan.nameServers());
            NodeCluster.worthAttention(diagnosis)
                    .forEach(
                            it ->
                                    alarms.add(
                                            it.evidence(Locale.ENGLISH)
                                                    + ' '
                                                    + it.remedy(Locale.ENGLISH)));
            diagnosis.unchecked().forEach(it -> alarms.add(it.toString()));
            scenario.time.sleep(Timeline.SECOND / 2);
        }
        return alarms;
    }
}
