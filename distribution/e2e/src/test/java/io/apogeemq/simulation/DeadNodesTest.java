package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.console.broker.Broker;
import io.apogeemq.console.broker.BrokerDirectory;
import io.apogeemq.console.broker.Node;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What {@code doctor} and the console say while nodes are down. */
class DeadNodesTest {
    private static final NodeScenario.Shape THREE = new NodeScenario.Shape(3, 3, MASTER_FLUSH);

    @Test
    void aKilledNodeIsOneFindingWhicheverNameServersAreAsked() {
        NodeScenario.play(
                THREE,
                it -> {
                    it.cluster.hosts.get(2).kill();

                    for (int seconds : List.of(15, 45, 60)) {
                        it.pass(seconds);
                        for (String nameServers :
                                List.of(it.cluster.plan.nameServers(), "127.0.1.2:9876")) {
                            Finding finding =
                                    onlyNodes(it, nameServers, Severity.WARNING, "127.0.1.3")
                                            .get(0);
                            assertSays(
                                    finding,
                                    "fewer: broker-a, broker-b, broker-c.",
                                    "lead of broker-c",
                                    "2 of 3 controllers");
                            assertEquals("replaceNode", finding.arguments().get(0));
                        }
                    }
                });
    }

    @Test
    void aSilentNodeIsOneFindingAlsoBeforeTheOthersHaveNoticed() {
        NodeScenario.play(
                THREE,
                it -> {
                    it.cluster.hosts.get(0).cutPower();

                    for (int look = 0; look < 8; look++) {
                        assertEquals(
                                List.of("node-down"),
                                kinds(examine(it, it.cluster.plan.nameServers())));
                    }
                    onlyNodes(it, "127.0.1.3:9876", Severity.WARNING, "127.0.1.1");
                });
    }

    @Test
    void twoDeadNodesStopTheClusterAndCannotBeReplaced() {
        NodeScenario.play(
                THREE,
                it -> {
                    it.cluster.hosts.get(1).kill();
                    it.cluster.hosts.get(2).cutPower();

                    for (int seconds : List.of(15, 120)) {
                        it.pass(seconds);
                        for (String nameServers :
                                List.of(it.cluster.plan.nameServers(), "127.0.1.1:9876")) {
                            for (Finding finding :
                                    onlyNodes(
                                            it,
                                            nameServers,
                                            Severity.CRITICAL,
                                            "127.0.1.2",
                                            "127.0.1.3")) {
                                assertSays(
                                        finding,
                                        "no messages: broker-a, broker-b, broker-c.",
                                        "1 of 3 controllers");
                                assertEquals(List.of(), finding.arguments());
                            }
                        }
                    }
                });
    }

    @Test
    void aNodeWithoutAControllerCostsOnlyItsCopies() {
        NodeScenario.play(
                new NodeScenario.Shape(5, 5, MASTER_FLUSH),
                it -> {
                    it.cluster.hosts.get(4).kill();
                    it.pass(30);

                    Finding finding =
                            onlyNodes(it, "127.0.1.1:9876", Severity.WARNING, "127.0.1.5").get(0);

                    assertSays(finding, "fewer: broker-c, broker-d, broker-e.");
                    assertFalse(finding.evidence(Locale.ENGLISH).contains("controllers"));
                });
    }

    @Test
    void aConsoleThatStartsLaterListsTheBrokersOfADeadNode() {
        NodeScenario.play(
                THREE,
                it -> {
                    it.cluster.hosts.get(2).kill();
                    it.pass(30);

                    var directory =
                            BrokerDirectory.read(it.cluster.survey(it.cluster.plan.nameServers()));

                    assertEquals(
                            List.of("127.0.1.3:10911", "127.0.1.3:10921", "127.0.1.3:10931"),
                            directory.down().stream().map(Broker::address).toList());
                    List<Node> nodes = directory.nodes();
                    assertEquals(
                            new Node(
                                    "127.0.1.3",
                                    Optional.empty(),
                                    Optional.empty(),
                                    false,
                                    true,
                                    List.of(),
                                    List.of(),
                                    List.of(),
                                    it.cluster.sets()),
                            nodes.get(2));
                    assertEquals(
                            it.cluster.sets(),
                            nodes.stream()
                                    .flatMap(node -> node.leads().stream())
                                    .sorted()
                                    .toList());
                    assertEquals(
                            it.cluster.sets(),
                            nodes.stream()
                                    .flatMap(node -> node.copies().stream())
                                    .sorted()
                                    .toList());
                });
    }

    private static List<Finding> onlyNodes(
            NodeScenario scenario, String nameServers, Severity severity, String... nodes) {
        List<Finding> found = examine(scenario, nameServers);
        assertEquals(Collections.nCopies(nodes.length, "node-down"), kinds(found));
        for (int i = 0; i < nodes.length; i++) {
            assertSays(found.get(i), "Node " + nodes[i]);
            assertEquals(severity, found.get(i).severity());
            assertTrue(found.get(i).evidence(Locale.SIMPLIFIED_CHINESE).contains(nodes[i]));
        }
        return found;
    }

    private static List<Finding> examine(NodeScenario scenario, String nameServers) {
        Diagnosis diagnosis = scenario.cluster.diagnosis(nameServers);
        List<Finding> found = NodeCluster.worthAttention(diagnosis);
        assertEquals(List.of(), diagnosis.unchecked(), () -> kinds(found).toString());
        return found;
    }

    /** Any other kind comes with its evidence, for the message of a failure. */
    private static List<String> kinds(List<Finding> findings) {
        return findings.stream()
                .map(
                        it ->
                                it.kind().id().equals("node-down")
                                        ? "node-down"
                                        : it.evidence(Locale.ENGLISH))
                .toList();
    }

    private static void assertSays(Finding finding, String... parts) {
        String evidence = finding.evidence(Locale.ENGLISH);
        for (String part : parts) {
            assertTrue(evidence.contains(part), evidence);
        }
    }
}
