package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.route.NodeLookup;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.server.Health;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the NameServer of a node tells clients while it can't hear other nodes. */
@GateOnly
class CutOffRoutesTest {
    private static final NodeScenario.Shape THREE = new NodeScenario.Shape(3, 3, MASTER_FLUSH);

    /** The leader of the controllers is at an end of two of these links. */
    @ParameterizedTest
    @CsvSource({"1,2,3,true", "2,3,1,true", "3,1,2,true", "1,2,3,false"})
    void bothEndsOfABrokenLinkNameTheMastersThatTheThirdHears(
            int one, int other, int third, boolean isBothWays) {
        play(
                it -> {
                    cut(it, one, other, isBothWays, 30);
                    it.pass(15);

                    assertEquals(3, masters(it, third).size());
                    assertEquals(masters(it, third), masters(it, one));
                    assertEquals(masters(it, third), masters(it, other));
                    assertEquals("", reason(it, third));
                    assertTrue(
                            (reason(it, one) + reason(it, other)).contains("can't reach a master"));
                    it.pass(15);
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeThatIsCutOffServesOnlyItsMachineForAMinute(boolean isBothWays) {
        play(
                it -> {
                    cut(it, 1, 2, isBothWays, 75);
                    cut(it, 1, 3, isBothWays, 75);
                    it.pass(10);

                    assertTrue(lookUp(it.cluster.client()).isEmpty());
                    assertTrue(reason(it, 1).contains("cut off"));
                    var tool =
                            new SimulatedProcess(
                                    it.cluster.time, it.cluster.network, NodeCluster.nameOf(1));
                    assertTrue(
                            lookUp(new RoutedClient(it.cluster.time, it.cluster.network, tool))
                                    .isPresent());
                    it.pass(60);
                    assertTrue(isMarked(it));
                    assertEquals("", reason(it, 2) + reason(it, 3));
                    it.pass(20);
                    assertFalse(isMarked(it));
                });
    }

    @Test
    void theLastNodeServesIfItSawAnotherEnd() {
        play(
                it -> {
                    it.cluster.hosts.get(1).kill();
                    requireUndisturbed(it);
                    it.cluster.hosts.get(2).cutPower();
                    requireUndisturbed(it);
                });
    }

    @Test
    void theLastNodeServesIfTheOthersVanishedOneByOne() {
        play(
                it -> {
                    it.cluster.hosts.get(1).cutPower();
                    requireUndisturbed(it);
                    it.cluster.hosts.get(2).cutPower();
                    requireUndisturbed(it);
                });
    }

    @Test
    void aNodeThatStartsCutOffAnswersButSaysSo() {
        play(
                it -> {
                    cut(it, 1, 2, true, 30);
                    cut(it, 1, 3, true, 30);
                    it.cluster.hosts.get(0).kill();
                    it.cluster.hosts.get(0).start();
                    it.pass(15);

                    assertTrue(isMarked(it));
                    it.pass(15);
                });
    }

    @Test
    void twoOfFiveAreCutOffTogetherAndNotTakenForDead() {
        play(
                new NodeScenario.Shape(5, 5, MASTER_FLUSH),
                it -> {
                    for (int other : List.of(2, 3, 4)) {
                        cut(it, 1, other, true, 60);
                        cut(it, 5, other, true, 60);
                    }
                    it.pass(25);

                    assertTrue(reason(it, 1).contains("cut off"));
                    assertTrue(reason(it, 5).contains("cut off"));
                    assertEquals("", reason(it, 2) + reason(it, 3) + reason(it, 4));
                    String answer = it.cluster.run("foundCluster --force").output();
                    assertTrue(answer.contains("is alive at"), answer);
                    it.pass(35);
                });
    }

    @Test
    void aPauseOfTheProcessIsNoCut() {
        play(
                it -> {
                    it.cluster.hosts.get(0).freeze(12 * Timeline.SECOND);
                    for (int second = 0; second < 20; second++) {
                        it.pass(1);
                        assertFalse(reason(it, 1).contains("cut off"));
                        assertEquals("", reason(it, 2) + reason(it, 3));
                    }
                });
    }

    @Test
    void onlyANodeWithAHungDiskTurnsUnready() {
        play(
                it -> {
                    DiskPace disk = it.cluster.hosts.get(0).pace();
                    disk.slowDown(40 * Timeline.SECOND, false);
                    it.ledger.send(2);
                    it.pass(10);

                    assertFalse(
                            reason(it, 1).isEmpty() || reason(it, 1).contains("cut off"),
                            reason(it, 1));
                    assertEquals("", reason(it, 2) + reason(it, 3));
                    disk.mend();
                });
    }

    private static void play(Consumer<NodeScenario> script) {
        play(THREE, script);
    }

    private static void play(NodeScenario.Shape shape, Consumer<NodeScenario> script) {
        NodeScenario.play(
                shape,
                it -> {
                    it.cluster.controllers.startHeartbeats();
                    it.pass(5);
                    script.accept(it);
                    it.startAll();
                    assertTrue(it.operator.awaitWhole(120), () -> "" + it.cluster.findings());
                });
    }

    private static void requireUndisturbed(NodeScenario it) {
        for (int second = 0; second < 15; second++) {
            it.pass(1);
            assertEquals("", reason(it, 1));
        }
        assertFalse(isMarked(it));
    }

    private static void cut(NodeScenario it, int from, int to, boolean isBothWays, int seconds) {
        it.cluster.network.cut(
                NodeCluster.nameOf(from), NodeCluster.nameOf(to), seconds * Timeline.SECOND);
        if (isBothWays) {
            cut(it, to, from, false, seconds);
        }
    }

    private static String reason(NodeScenario it, int node) {
        return it.cluster.hosts.get(node - 1).peers().health().map(Health::reason).orElse("");
    }

    private static List<String> masters(NodeScenario it, int node) {
        return RoutedClient.masters(it.cluster.client().route(nameServer(node), NodeHost.CLUSTER));
    }

    private static boolean isMarked(NodeScenario it) {
        return lookUp(it.cluster.client()).orElseThrow().fields().has(NodeLookup.CUT_OFF);
    }

    private static Optional<RemotingCommand> lookUp(RoutedClient client) {
        return client.call(
                nameServer(1),
                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                new TopicHeader(NodeHost.CLUSTER));
    }

    private static String nameServer(int node) {
        return ClusterPlan.nameServerOf(NodeCluster.nameOf(node));
    }
}
