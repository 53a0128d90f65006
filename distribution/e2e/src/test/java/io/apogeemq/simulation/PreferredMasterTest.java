package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.Nightly;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import io.apogeemq.store.crash.ManySeeds;
import io.apogeemq.store.crash.SeedRuns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** The last broker has {@code preferredMaster=true}, and starts after another one was elected. */
class PreferredMasterTest {
    private static final Layout THREE =
            new Layout(Layout.Kind.ELECTED, 3, 2, MASTER_FLUSH, false, false);

    @Test
    void noSendWithAnOldRouteFailsWhileTheLeadReturns() {
        play(
                (cluster, preferred) -> {
                    failOver(cluster, preferred);
                    int sent = 0;
                    for (long end = cluster.time.now() + 13 * Timeline.SECOND;
                            cluster.time.now() < end;
                            sent++) {
                        BrokerHost asked = cluster.brokers.get(sent % 3);
                        assertTrue(cluster.trySend(asked).isPresent(), "refused by " + asked);
                        cluster.time.sleep(10 * Timeline.MILLISECOND);
                    }

                    assertTrue(cluster.isElected(preferred));
                    cluster.awaitMessages(preferred, sent);
                });
    }

    @Test
    void plannedHandOversLogNoWarningButADeadMasterDoes() {
        play(
                (cluster, preferred) -> {
                    cluster.send(preferred, 1);
                    for (long id : List.of(1L, 2L, 3L, 2L, 1L, 3L)) {
                        var header =
                                new ElectMasterRequestHeader(
                                        BrokerHost.CLUSTER, BrokerHost.NAME, id, true);
                        Runnable handOver =
                                () -> {
                                    cluster.tellController(
                                            RequestCode.CONTROLLER_ELECT_MASTER, header);
                                    cluster.pass(4);
                                };
                        assertEquals(List.of(), SimulationLog.warningsOf(handOver));
                    }

                    cluster.restartControllers(10 * Timeline.SECOND);
                    preferred.kill(ScriptedCluster.FOR_GOOD);

                    String warnings = SimulationLog.warningsOf(() -> cluster.pass(4)).toString();
                    assertTrue(warnings.contains("not following a master"), warnings);
                    assertTrue(warnings.contains("no decision from the controller"), warnings);
                });
    }

    @Test
    void oneWaySendsArriveOnceAndInOrderWhileTheLeadReturns() {
        for (boolean asksPreferred : List.of(false, true)) {
            play(
                    (cluster, preferred) -> {
                        BrokerHost deputy = failOver(cluster, preferred);
                        cluster.pass(7);
                        assertTrue(cluster.isElected(deputy));
                        List<String> sent = new ArrayList<>();
                        while (sent.size() < 500) {
                            sent.add(cluster.sendOneWay(asksPreferred ? preferred : deputy));
                            cluster.time.sleep(10 * Timeline.MILLISECOND);
                        }
                        cluster.pass(1);

                        assertTrue(cluster.isElected(preferred));
                        assertEquals(sent, cluster.queue(preferred));
                    });
        }
    }

    @Test
    void noSendFailsWhileTheLeadReturnsWithoutTheThirdMember() {
        play(
                (cluster, preferred) -> {
                    BrokerHost deputy = failOver(cluster, preferred);
                    cluster.brokers
                            .get(1 - cluster.brokers.indexOf(deputy))
                            .kill(ScriptedCluster.FOR_GOOD);
                    cluster.pass(7);
                    assertTrue(cluster.isElected(deputy));

                    for (int sent = 0; sent < 100; sent++) {
                        assertTrue(cluster.trySend(deputy).isPresent());
                        cluster.time.sleep(50 * Timeline.MILLISECOND);
                    }

                    assertTrue(cluster.isElected(preferred));
                    cluster.awaitMessages(preferred, 100);
                });
    }

    @Test
    void anOrderlyPopKeepsItsQueueUnderAMasterWhoseClockIsAhead() {
        play(
                (cluster, preferred) -> {
                    cluster.brokers
                            .subList(0, 2)
                            .forEach(it -> it.setClockError(Duration.ofSeconds(20)));
                    cluster.send(preferred, 1);
                    assertTrue(cluster.popOrderly(preferred));

                    BrokerHost deputy = failOver(cluster, preferred);

                    assertFalse(cluster.popOrderly(deputy));
                    cluster.await("the lease ends", () -> cluster.popOrderly(deputy));
                });
    }

    @Test
    void aMachineThatFailsAgainWaitsLonger() {
        play(
                (cluster, preferred) -> {
                    cluster.pass(1); // both report the same log end, so the lower id wins twice
                    BrokerHost deputy = failOver(cluster, preferred);
                    cluster.pass(12);
                    assertTrue(cluster.isElected(preferred));

                    assertEquals(deputy, failOver(cluster, preferred));
                    cluster.pass(15);

                    assertTrue(cluster.isElected(deputy));
                    cluster.await("the lead returns", () -> cluster.isElected(preferred));
                });
    }

    @Test
    void theChoiceOfAnOperatorStays() {
        play(
                (cluster, preferred) -> {
                    cluster.tellController(
                            RequestCode.CONTROLLER_ELECT_MASTER,
                            new ElectMasterRequestHeader(
                                    BrokerHost.CLUSTER, BrokerHost.NAME, 1, true));

                    cluster.pass(30);

                    assertEquals(1, cluster.group().master());
                });
    }

    @Test
    void aMasterIsReplacedBeforeItStops() {
        play(
                (cluster, preferred) -> {
                    preferred.stop(ScriptedCluster.FOR_GOOD);

                    cluster.await("another broker leads", () -> !cluster.isElected(preferred));

                    assertEquals(ElectionReason.MASTER_LEFT, cluster.group().reason());
                    assertTrue(cluster.trySend(cluster.brokers.get(0)).isPresent());
                });
    }

    @Test
    void allMembersCanStopAtOnce() {
        play(
                (cluster, preferred) -> {
                    cluster.send(preferred, 5);

                    cluster.brokers.forEach(it -> it.stop(6 * Timeline.SECOND));
                    cluster.pass(5);

                    assertTrue(cluster.brokers.stream().allMatch(BrokerHost::isDown));
                    cluster.awaitMessages(preferred, 5);
                });
    }

    @Test
    @ManySeeds
    void noPromiseIsBrokenUnderRandomFaults() {
        Long replayed = Long.getLong("crash.seed");
        if (replayed != null) {
            Scenario.playWithPreferredMaster(replayed, true);
            return;
        }
        SeedRuns.playEach(
                "preferred",
                Nightly.IS_ON ? 300 : 3,
                seed -> Scenario.playWithPreferredMaster(seed, false));
    }

    private static void play(BiConsumer<ScriptedCluster, BrokerHost> script) {
        ScriptedCluster.play(
                THREE,
                BrokerHost::preferLast,
                cluster -> {
                    BrokerHost preferred = cluster.brokers.get(2);
                    cluster.pass(3);
                    assertTrue(cluster.isElected(preferred), "it leads soon after the first start");
                    cluster.createTopic(preferred);
                    script.accept(cluster, preferred);
                });
    }

    /** Returns the new master, once the old one is in sync again. */
    private static BrokerHost failOver(ScriptedCluster cluster, BrokerHost master) {
        master.kill(2 * Timeline.SECOND);
        cluster.pass(2);
        cluster.await("it is back", () -> cluster.group().inSync().size() == 3);
        return cluster.brokers.stream().filter(cluster::isElected).findFirst().orElseThrow();
    }
}
