package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.common.GateOnly;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code doctor} says about nodes that it reaches, while they don't reach each other. */
class SickNodeFindingsTest {
    private static final NodeScenario.Shape THREE = new NodeScenario.Shape(3, 3, MASTER_FLUSH);

    @GateOnly
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aCutOffNodeIsOneFindingWithOrWithoutAController(int last) {
        NodeScenario.play(
                new NodeScenario.Shape(last, 3, MASTER_FLUSH),
                it -> {
                    it.cluster.controllers.startHeartbeats();
                    for (int node : List.of(1, last)) {
                        cut(it, node, it.cluster.plan.nodes(), 600);
                        for (int seconds : List.of(15, 30, 45)) {
                            it.pass(seconds);
                            assertOnly(it, Kind.NODE_SICK, node);
                        }
                        cut(it, node, it.cluster.plan.nodes(), 0);
                        it.pass(90);
                    }
                });
    }

    @GateOnly
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aBrokenLinkIsOneFinding(int node) {
        int other = node % 3 + 1;
        NodeScenario.play(
                THREE,
                it -> {
                    it.cluster.controllers.startHeartbeats();
                    cut(it, node, List.of(NodeCluster.nameOf(other)), 90);
                    for (int seconds : List.of(15, 45)) {
                        it.pass(seconds);
                        assertOnly(it, Kind.LINK_BROKEN, node, other);
                    }
                    it.pass(60);
                });
    }

    @Test
    void aDeadNodeIsReportedBesideABrokenLink() {
        NodeScenario.play(
                new NodeScenario.Shape(5, 3, MASTER_FLUSH),
                it -> {
                    it.cluster.controllers.startHeartbeats();
                    it.cluster.hosts.get(4).kill();
                    cut(it, 1, List.of(NodeCluster.nameOf(2)), 40);
                    it.pass(20);

                    assertEquals(
                            List.of(Kind.NODE_DOWN, Kind.LINK_BROKEN),
                            it.cluster.findings().stream().map(Finding::kind).sorted().toList());
                    it.pass(60);
                });
    }

    @GateOnly
    @Test
    void aSickNodeHidesNeitherItsEndedControllerNorAMissingLeader() {
        NodeScenario.play(
                THREE,
                it -> {
                    it.cluster.controllers.startHeartbeats();
                    cut(it, 1, it.cluster.plan.nodes(), 100);
                    it.cluster.hosts.get(0).runController(false);
                    it.pass(20);
                    assertEquals(List.of(""), controllerVariants(it));

                    it.cluster.hosts.get(0).runController(true);
                    cut(it, 2, it.cluster.plan.nodes(), 80);
                    it.pass(70);
                    assertEquals(List.of("leader"), controllerVariants(it));
                    it.pass(60);
                });
    }

    private static List<String> controllerVariants(NodeScenario scenario) {
        return scenario.cluster.findings().stream()
                .filter(it -> it.kind() == Kind.CONTROLLER_UNREACHABLE)
                .map(Finding::variant)
                .toList();
    }

    @Test
    void aNodeThatAnswersLateIsSlowAndNotDown() {
        NodeScenario.play(
                new NodeScenario.Shape(1, 1, MASTER_FLUSH),
                it -> {
                    it.cluster.network.cut(NodeCluster.nameOf(1), "127.0.4.3", 4 * Timeline.SECOND);

                    Diagnosis diagnosis = it.cluster.diagnosis(it.cluster.plan.nameServers());

                    assertEquals(List.of(), NodeCluster.worthAttention(diagnosis));
                    assertTrue(
                            diagnosis.findings().stream()
                                    .anyMatch(one -> one.kind() == Kind.SERVER_SLOW));
                });
    }

    @Test
    void aDiskThatThreeLogsFillIsOneFinding() {
        NodeScenario.play(
                THREE,
                it -> {
                    String retention =
                            "updateBrokerConfig -c "
                                    + NodeHost.CLUSTER
                                    + " -k fileReservedTime -v ";
                    assertTrue(it.cluster.run(retention + 878_400).hasSucceeded());
                    it.pass(5);

                    List<Finding> found = it.cluster.findings();

                    assertEquals(
                            it.cluster.plan.nodes(),
                            found.stream().map(one -> one.text("node")).sorted().toList());
                    assertTrue(
                            found.get(0)
                                    .evidence(Locale.ENGLISH)
                                    .contains("broker-a, broker-b, broker-c share a disk"));
                    it.cluster.run(retention + 72);
                });
    }

    private static void cut(NodeScenario scenario, int number, List<String> others, int seconds) {
        String node = NodeCluster.nameOf(number);
        scenario.cluster.noteFault();
        for (String other : others) {
            if (!other.equals(node)) {
                scenario.cluster.network.cut(node, other, seconds * Timeline.SECOND);
                scenario.cluster.network.cut(other, node, seconds * Timeline.SECOND);
            }
        }
    }

    private static void assertOnly(NodeScenario scenario, Kind kind, int... nodes) {
        for (String nameServers : List.of(scenario.cluster.plan.nameServers(), "127.0.1.2:9876")) {
            Diagnosis diagnosis = scenario.cluster.diagnosis(nameServers);
            List<Finding> found = NodeCluster.worthAttention(diagnosis);
            String text =
                    nameServers + found.stream().map(it -> it.evidence(Locale.ENGLISH)).toList();
            assertEquals(List.of(kind), found.stream().map(Finding::kind).toList(), text);
            assertEquals(List.of(), diagnosis.unchecked(), text);
            for (int node : nodes) {
                for (Locale language : List.of(Locale.ENGLISH, Locale.SIMPLIFIED_CHINESE)) {
                    assertTrue(
                            found.get(0).evidence(language).contains(NodeCluster.nameOf(node)),
                            text);
                }
            }
        }
        assertFalse(scenario.cluster.isWhole());
    }
}
