package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.node.ClusterPlan;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Machines are added and removed while an application sends. {@link NodeScenario} checks the promises meanwhile and afterwards. */
class ScriptedMachinesTest {
    private static final Path STORE = NodeHost.DATA.resolve("broker-a");
    private static final NodeScenario.Shape THREE = new NodeScenario.Shape(3, 1, MASTER_FLUSH);
    private static final NodeScenario.Shape FOUR = new NodeScenario.Shape(4, 1, MASTER_FLUSH);

    @Test
    void oneNodeBecomesThreeWhoseNewSetsHaveItsSettings() {
        play(
                new NodeScenario.Shape(1, 1, MASTER_FLUSH, true),
                it -> {
                    require(it.changes.raiseRetention());
                    require(it.changes.createUser());
                    require(it.machines.add(2, 3));
                    it.awaitPlan();
                    assertEquals(List.of("broker-a", "broker-b", "broker-c"), it.cluster.sets());
                    assertEquals(3, layout(it).controllerNodes().size());
                });
    }

    @Test
    void aNodeWithAControllerLeavesAndJoinsAgain() {
        play(
                THREE,
                it -> {
                    require(it.machines.add(4));
                    it.awaitPlan();
                    NodeHost first = it.cluster.hosts.get(0);
                    require(it.machines.remove(1));
                    it.awaitPlan();
                    assertFalse(first.disk().has(STORE));
                    assertEquals(layout(it).nodes(), layout(it).controllerNodes());
                    require(it.machines.add(1));
                    it.awaitPlan();
                    assertEquals(4, layout(it).nodes().size());
                });
    }

    @Test
    void aMemberStaysWhileOneOfTheOthersIsDown() {
        play(
                FOUR,
                it -> {
                    require(it.machines.remove(3));
                    while (layout(it).setsOn(NodeCluster.nameOf(3)).size() == 1) {
                        it.time.sleep(Timeline.SECOND / 10);
                    }
                    it.cluster.hosts.get(1).kill();
                    it.pass(30);
                    assertTrue(it.cluster.hosts.get(2).disk().has(STORE));
                    it.awaitPlan();
                });
    }

    @Test
    void aMemberThatWaitsForADeadOneDoesNotHoldUpItsRemoval() {
        play(
                new NodeScenario.Shape(5, 1, MASTER_FLUSH),
                it -> {
                    require(it.machines.remove(2, 3));
                    while (layout(it).setsOn(NodeCluster.nameOf(2)).size() == 1) {
                        it.time.sleep(Timeline.SECOND / 10);
                    }
                    it.accidents.destroy(it.cluster.hosts.get(2));
                    it.awaitPlan();
                    assertEquals(
                            List.of("127.0.1.1", "127.0.1.4", "127.0.1.5"), layout(it).nodes());
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anIdThatNeverGotItsAddressIsForgotten(boolean returns) {
        play(
                FOUR,
                it -> {
                    NodeHost node = it.cluster.hosts.get(2);
                    it.accidents.empty(List.of(node));
                    node.start();
                    while (!it.cluster.controllers.hasIdWithoutAddress("broker-a")) {
                        it.time.sleep(Timeline.MILLISECOND);
                    }
                    node.kill();
                    if (returns) {
                        it.accidents.empty(List.of(node));
                    } else {
                        it.machines.destroy(node);
                        it.pass(15);
                        require(it.machines.remove(3));
                    }
                });
    }

    @Test
    void theFirstFolderOfANodeThatHasGrownFoundsNoSecondCluster() {
        play(
                new NodeScenario.Shape(1, 1, MASTER_FLUSH),
                it -> {
                    require(it.machines.add(2, 3));
                    it.awaitPlan();
                    it.cluster.hosts.forEach(NodeHost::kill);
                    it.accidents.replace(it.cluster.hosts.subList(0, 1));
                    it.cluster.hosts.get(0).start();
                    it.pass(10);
                    assertFalse(it.cluster.controllers.hasLeader());
                });
    }

    @Test
    void aPlanOutlivesTheMachineThatGetsACopy() {
        play(
                FOUR,
                it -> {
                    require(it.machines.remove(1));
                    while (layout(it).setsOn(NodeCluster.nameOf(4)).isEmpty()) {
                        it.time.sleep(Timeline.SECOND / 10);
                    }
                    it.machines.destroy(it.cluster.hosts.get(3));
                    it.pass(15);
                    require(it.machines.replace(NodeCluster.nameOf(4), NodeCluster.nameOf(5)));
                    it.awaitPlan();
                    assertEquals(
                            List.of("127.0.1.2", "127.0.1.3", "127.0.1.5"), layout(it).nodes());
                });
    }

    @Test
    void aRemovedMachineReturnsWithTheLastCopy() {
        play(
                FOUR,
                it -> {
                    List<NodeHost> others = new ArrayList<>(it.cluster.hosts);
                    NodeHost removed = others.remove(0);
                    it.accidents.takeSnapshots();
                    it.pass(5);
                    removed.kill();
                    it.pass(15);
                    require(it.machines.remove(1));
                    awaitLastStep(it);
                    it.accidents.rollBack(others);
                });
    }

    @Test
    void aRemovedMachineThatIsStartedDeletesItsStoreAndStops() {
        play(
                FOUR,
                it -> {
                    NodeHost removed = it.cluster.hosts.get(0);
                    removed.kill();
                    it.pass(15);
                    require(it.machines.remove(1));
                    awaitLastStep(it);

                    removed.start();
                    it.pass(20);

                    assertTrue(removed.hasEnded());
                    assertFalse(removed.disk().has(STORE));
                });
    }

    @Test
    void theLastDataOfTheControllersIsFromBeforeTheirMove() {
        play(
                FOUR,
                it -> {
                    it.accidents.takeSnapshots();
                    require(it.machines.remove(2));
                    it.awaitPlan();
                    it.accidents.shutDown(it.cluster.hosts);
                    it.accidents.rollBack(it.cluster.hosts.subList(0, 1));
                    it.accidents.empty(it.cluster.hosts.subList(1, 3));
                });
    }

    @Test
    void aRestoredStoreIsBesideALongerLogAndAMemberIsGone() {
        play(
                new NodeScenario.Shape(5, 3, MASTER_FLUSH), // broker-c is on the last three
                it -> {
                    it.accidents.backUp();
                    it.machines.destroy(it.cluster.hosts.get(4));
                    it.pass(15);
                    it.cluster.hosts.get(2).stop(); // so only the store that is restored is in sync
                    it.pass(15);
                    it.accidents.restore(it.cluster.hosts.subList(3, 4));
                    it.startAll();
                    it.pass(20);

                    Finding waiting =
                            it.cluster.findings().stream()
                                    .filter(found -> found.kind() == Kind.LOGS_UNDECIDED)
                                    .filter(found -> found.about().brokerName().equals("broker-c"))
                                    .findFirst()
                                    .orElseThrow();
                    assertTrue(waiting.remedy(Locale.ENGLISH).contains("add --force"));
                    require(it.cluster.run(String.join(" ", waiting.arguments()) + " --force"));
                });
    }

    @Test
    void aSlowCommandNamesTheSetThatWasAddedMeanwhile() {
        NodeScenario.play(
                new NodeScenario.Shape(3, 3, MASTER_FLUSH),
                it -> {
                    String command = "updateSubGroup -c Cluster -g billing";
                    Terminal slow = it.cluster.start(command);
                    while (slow.output().isEmpty()) {
                        it.time.sleep(Timeline.SECOND / 100_000);
                    }
                    slow.freeze(0, 90 * Timeline.SECOND);

                    require(it.machines.add(4));
                    it.awaitPlan();

                    assertFalse(slow.endWithin(180 * Timeline.SECOND).hasSucceeded());
                    assertTrue(
                            slow.output().contains("'broker-d' was added meanwhile"),
                            slow.output());
                    require(it.cluster.run(command));
                });
    }

    private static void play(NodeScenario.Shape shape, Consumer<NodeScenario> script) {
        NodeScenario.play(
                shape,
                it -> {
                    it.ledger.startSending();
                    it.pass(3);
                    script.accept(it);
                    it.ledger.stopSending();
                });
    }

    /** Starts no machine meanwhile. */
    private static void awaitLastStep(NodeScenario it) {
        do {
            it.pass(2);
        } while (!it.cluster.newest().isDone());
    }

    private static ClusterPlan layout(NodeScenario it) {
        return it.cluster.newest().now();
    }

    private static void require(Terminal command) {
        assertTrue(command.hasSucceeded(), command.output());
    }
}
