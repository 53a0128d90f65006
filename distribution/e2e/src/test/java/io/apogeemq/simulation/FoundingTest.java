package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.node.Founding;
import io.apogeemq.node.JoinMarker;
import io.apogeemq.node.NodeSettings;
import io.apogeemq.node.Plan;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.store.crash.SimulatedDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A node without data must not found a cluster while others may have a plan for it. */
class FoundingTest implements Founding.Servers {
    private boolean runsController;

    @Test
    void aFolderWithoutThePlanJoinsTheNodesThatWereAdded() {
        NodeScenario.play(
                new NodeScenario.Shape(1, 1, MASTER_FLUSH),
                it -> {
                    NodeHost first = it.cluster.hosts.get(0);
                    Plan original = first.plan();
                    assertTrue(it.machines.add(2, 3).hasSucceeded());
                    it.awaitPlan();
                    it.ledger.send(3);

                    first.givePlan(original);
                    it.accidents.replace(List.of(first));
                    it.cluster.hosts.get(1).kill(); // so no leading controller reaches it first
                    it.pass(15);
                    first.start();
                    it.pass(15);

                    assertEquals(it.cluster.newest(), first.plan());
                });
    }

    /** {@link NodeScenario} checks afterwards that all confirmed messages are readable. */
    @Test
    void aClusterThatSuchAFolderFoundsAloneHidesNoMessage() {
        NodeScenario.play(
                new NodeScenario.Shape(1, 1, MASTER_FLUSH),
                it -> {
                    NodeHost first = it.cluster.hosts.get(0);
                    Plan original = first.plan();
                    assertTrue(it.machines.add(2, 3).hasSucceeded());
                    it.awaitPlan();
                    it.ledger.send(3);
                    it.cluster.hosts.forEach(NodeHost::kill);
                    first.givePlan(original);
                    it.accidents.replace(List.of(first));

                    List<NodeHost> others = List.copyOf(it.cluster.hosts.subList(1, 3));
                    it.cluster.hosts.removeAll(others); // the scenario would forbid the founding
                    first.start();
                    it.pass(20);
                    it.cluster.run(
                            "updateTopic -b 127.0.1.1:10911 -r 1 -w 1 -t " + NodeLedger.TOPIC);
                    assertEquals(20, it.ledger.send(20)); // its log is now the longer one
                    it.cluster.hosts.addAll(others);
                });
    }

    @Test
    void aNodeWaitsForOneWhosePlanItCannotReadAndGoesOnAfterwards() {
        assertWaitsWhileOthersAnswer(name -> name, plan -> "{\"version\":");
    }

    @Test
    void aNodeWaitsForOneAtWhoseAddressAnotherAnswers() {
        assertWaitsWhileOthersAnswer(name -> "127.0.1.2", plan -> plan);
    }

    private void assertWaitsWhileOthersAnswer(
            UnaryOperator<String> wrongName, UnaryOperator<String> wrongPlan) {
        var time = new Timeline(1);
        var network = new Network(time);
        List<String> names = List.of("127.0.1.1", "127.0.1.2", "127.0.1.3");
        String settings = "nodeName=" + names.get(0) + "\nnodes=" + String.join(",", names);
        var node =
                NodeSettings.of(
                        Path.of("/node"), ConfigFile.parse("", settings), ConfigFile.parse("", ""));
        String plan = node.recorded().text();
        var isMended = new AtomicBoolean();
        time.run(
                () -> {
                    for (String name : names.subList(1, 3)) {
                        var right = emptyNode(name, names, plan);
                        var wrong = emptyNode(wrongName.apply(name), names, wrongPlan.apply(plan));
                        Fleet.serveRoutes(
                                new SimulatedProcess(time, network, name),
                                (any, reply) -> reply.succeedWith(isMended.get() ? right : wrong),
                                Set.of());
                    }
                    var marker = new JoinMarker(new SimulatedDisk(1), () -> node);
                    new Founding(
                                    () -> node,
                                    marker,
                                    this,
                                    new SimulatedProcess(time, network, names.get(0)))
                            .start();

                    time.sleep(10 * Timeline.SECOND);
                    assertFalse(runsController);
                    isMended.set(true);
                    time.sleep(10 * Timeline.SECOND);
                    assertTrue(runsController);
                });
    }

    private static NodeState emptyNode(String name, List<String> names, String plan) {
        return new NodeState(name, names, "", false, false, "", Map.of(), false, List.of())
                .withPlan(plan, 0, Map.of(), Optional.empty());
    }

    @Override
    public boolean hasControllerData() {
        return false;
    }

    @Override
    public void runController(boolean runs) {
        runsController = runs;
    }

    @Override
    public Map<String, Long> logEnds() {
        return Map.of();
    }
}
