package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.node.Plan;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The first three nodes of a cluster that has grown lose their disks, and start from folders that know only those three.
 * {@link NodeScenario} checks that they found no second cluster, and that all remaining messages are readable in the end.
 */
class ErasedFoundersTest {
    private static final NodeScenario.Shape THREE = new NodeScenario.Shape(3, 2, MASTER_FLUSH);
    private static final String LATER_NODES = "laterNodes=127.0.1.4,127.0.1.5";

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void oneAddedNodeThatRunsBringsThePlanInTime(int secondsDown) {
        NodeScenario.play(
                THREE,
                it -> {
                    List<NodeHost> founders = growAndErase(it);
                    it.cluster.hosts.get(4).kill();
                    it.pass(secondsDown);

                    founders.forEach(NodeHost::start);

                    requireWaitingFor(it, "127.0.1.5");
                });
    }

    @Test
    void theyWaitForLaterNodesThatAreDown() {
        NodeScenario.play(
                THREE,
                it -> {
                    List<NodeHost> founders = growAndErase(it);
                    it.cluster.hosts.forEach(NodeHost::kill);
                    founders.forEach(host -> host.configure(LATER_NODES));

                    founders.forEach(NodeHost::start);

                    requireWaitingFor(it, "127.0.1.4, 127.0.1.5");
                    it.startAll();
                    assertTrue(it.operator.awaitWhole(90));
                });
    }

    @Test
    void aClusterThatTheyFoundUnawareHidesNoMessage() {
        NodeScenario.play(
                THREE,
                it -> {
                    List<NodeHost> founders = growAndErase(it);
                    List<NodeHost> others = List.copyOf(it.cluster.hosts.subList(3, 5));
                    others.forEach(NodeHost::kill);
                    it.cluster.hosts.removeAll(others); // the scenario would forbid the founding

                    founders.forEach(NodeHost::start);
                    it.pass(30);
                    it.operator.createTopic();

                    assertEquals(40, it.ledger.send(20));
                    it.cluster.hosts.addAll(others);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"--without 127.0.1.5", "--force"})
    void aNewClusterBeginsWhenNoLaterNodeCanHaveData(String decision) {
        NodeScenario.playFirstStart(
                THREE,
                it -> {
                    it.cluster.hosts.forEach(host -> host.configure(LATER_NODES));
                    it.startAll();
                    it.pass(10);

                    it.cluster.run("foundCluster --without 127.0.1.4");

                    requireWaitingFor(it, "127.0.1.5");
                    assertTrue(
                            it.cluster
                                    .run("foundCluster --without 127.0.1.3")
                                    .output()
                                    .contains("is a node of the cluster"));
                    it.cluster.run("foundCluster " + decision);
                });
    }

    private static List<NodeHost> growAndErase(NodeScenario it) {
        List<NodeHost> founders = List.copyOf(it.cluster.hosts);
        Plan original = it.cluster.newest();
        assertTrue(it.machines.add(4, 5).hasSucceeded());
        it.awaitPlan();
        assertEquals(6, it.ledger.send(3));
        founders.forEach(NodeHost::kill);
        founders.forEach(host -> host.givePlan(original));
        it.accidents.replace(founders);
        return founders;
    }

    private static void requireWaitingFor(NodeScenario it, String nodes) {
        it.pass(20);
        assertFalse(it.cluster.controllers.hasLeader());
        String listed = it.cluster.run("foundCluster").output();
        assertTrue(listed.contains("waits for " + nodes + ", which"), listed);
    }
}
