package io.apogeemq.simulation;

import static io.apogeemq.simulation.ScriptedCluster.FOR_GOOD;
import static io.apogeemq.simulation.Timeline.SECOND;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.SYNC_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.state.RecentCut;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.salvage.SalvageList;
import io.apogeemq.store.crash.ManySeeds;
import io.apogeemq.store.crash.SeedRuns;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.flush.FlushConfig.FlushMode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The controllers of three brokers forget or double decisions. Since two copies confirm, the logs know better. */
class WrongDecisionsTest {
    private ScriptedCluster cluster;
    private BrokerHost first;
    private BrokerHost second;
    private BrokerHost third;

    /** {@code -Dcrash.wrongDecisions} plays more seeds, and {@code -Dcrash.seed} one with the logs of all servers. */
    @Test
    @ManySeeds
    void noConfirmedMessageIsLostOrStaysHidden() {
        Long replayed = Long.getLong("crash.seed");
        if (replayed != null) {
            playSeed(replayed);
        } else {
            SeedRuns.playEach("wrongDecisions", Nightly.IS_ON ? 40 : 3, this::playSeed);
        }
    }

    private void playSeed(long seed) {
        Scenario.play(
                layout(seed % 2 == 0 ? SYNC_FLUSH : MASTER_FLUSH),
                seed,
                Scenario::misleadControllers);
    }

    @Test
    void theLogWithAllConfirmedMessagesLeads() {
        play(
                () -> {
                    electTheThirdWrongly();
                    cluster.consume(third);
                    writeAlone();

                    reconnect(first, second);

                    requireCorrected();
                    cluster.awaitSync();
                });
    }

    /** A new master doubts the offsets of its last 10,000 messages anyway. */
    @Test
    void aConsumerSkipsNothingThoughTheWrongMasterHasDeliveredATimer() {
        play(
                () -> {
                    cluster.time.sleep(
                            RecentCut.KEPT_TIME.toNanos()); // a new set doubts all offsets
                    var timer =
                            MessageProperties.builder()
                                    .put("UNIQ_KEY", "T100000")
                                    .put("TIMER_DELAY_MS", "120000");
                    cluster.call(
                            first.address(),
                            Producers.request(first.process().millis(), 0, timer, "T100000"));
                    int before = letTheThirdFallBehind();
                    cluster.send(first, 10_000);
                    electTheThirdAsAt(before);
                    cluster.pass(120);
                    cluster.consume(third);
                    cluster.assertConsumed(third, 6);

                    reconnect(first, second);
                    cluster.pass(15);

                    for (int round = 0; round < 10; round++) {
                        cluster.consume(cluster.leader());
                    }
                    cluster.assertConsumed(cluster.leader(), 10_016);
                });
    }

    @Test
    void theMastersOwnTailIsNoDoubtWhileAMemberIsDown() {
        play(
                () -> {
                    electTheThirdWrongly();
                    writeAlone();
                    second.kill(FOR_GOOD);

                    reconnect(first);

                    requireCorrected();
                });
    }

    @Test
    void aTailFromBeforeItsRestartIsInDoubtUntilAllAreHeard() {
        play(
                () -> {
                    electTheThirdWrongly();
                    writeAlone();
                    third.kill(SECOND);
                    second.kill(FOR_GOOD);
                    cluster.pass(5);

                    reconnect(first);
                    requireThatTheThirdStays(5);

                    second.start();
                    reconnect(second);
                    requireCorrected();
                });
    }

    /** The second has the last message, but never hears that it was confirmed. It meets the wrong master before the first does. */
    @Test
    void aSlaveWhoseMarkLagsLetsTheLogsDecide() {
        play(
                () -> {
                    cluster.send(first, 14);
                    int before = cluster.controllers.decisions();
                    cluster.separate(third, List.of(first.ip(), second.ip()), FOR_GOOD);
                    cluster.await("it is out of sync", () -> cluster.group().inSync().size() == 2);
                    cluster.pass(1);
                    assertTrue(cluster.trySend(first).isPresent());
                    first.cutPower(FOR_GOOD);
                    cluster.separate(second, List.of(first.ip()), FOR_GOOD);
                    cluster.separate(second, ControllerGroup.HOSTS, FOR_GOOD);
                    cluster.controllers.forget(cluster.controllers.decisions() - before);
                    cluster.await("the third is elected", () -> cluster.isElected(third));
                    cluster.pass(4);

                    reconnect(second);

                    requireCorrected();
                });
    }

    @Test
    void twoHistoriesStopNoSend() {
        play(
                () -> {
                    electTheThirdWrongly();
                    second.replaceDisk(new SimulatedDisk(2));
                    reconnect(second);
                    cluster.send(third, 3);

                    reconnect(first);

                    for (int sends = 0; sends < 50; sends++) {
                        assertTrue(cluster.trySend(third).isPresent());
                        cluster.time.sleep(SECOND / 5);
                    }
                    requireThatTheThirdStays(58);
                });
    }

    @Test
    void aForcedElectionStandsThoughItsEpochWasUsedBefore() {
        play(
                () -> {
                    letTheThirdFallBehind();
                    int before = cluster.controllers.decisions();
                    first.kill(FOR_GOOD);
                    cluster.await("the second leads", () -> second.startOf(2).isPresent());
                    second.kill(FOR_GOOD);
                    cluster.pass(3);
                    cluster.controllers.forget(cluster.controllers.decisions() - before);
                    cluster.pass(3);
                    cluster.tellController(
                            RequestCode.CONTROLLER_ELECT_MASTER,
                            new ElectMasterRequestHeader(
                                    BrokerHost.CLUSTER, BrokerHost.NAME, 3, true));
                    assertEquals(2, cluster.group().forcedEpoch());

                    second.start();
                    reconnect(second);

                    requireThatTheThirdStays(5);
                });
    }

    @Test
    void forgottenElectionsAreMadeUpFor() {
        play(
                () -> {
                    cluster.send(first, 5);
                    int before = cluster.controllers.decisions();
                    first.kill(5 * SECOND);
                    cluster.await("another leads", () -> cluster.group().epoch() == 2);
                    cluster.send(cluster.leader(), 10);
                    cluster.awaitSync();

                    cluster.controllers.forget(cluster.controllers.decisions() - before);

                    cluster.await("a third election", () -> cluster.group().epoch() == 3);
                    requireCorrected();
                    cluster.awaitSync();
                });
    }

    private static Layout layout(FlushMode flush) {
        return new Layout(Layout.Kind.ELECTED, 3, 2, flush, false, false);
    }

    private void play(Runnable script) {
        ScriptedCluster.play(
                layout(MASTER_FLUSH),
                it -> {
                    cluster = it;
                    first = it.brokers.get(0);
                    second = it.brokers.get(1);
                    third = it.brokers.get(2);
                    script.run();
                });
    }

    /** It has 5 of 15 messages. Returns the number of decisions at which it was still in sync. */
    private int letTheThirdFallBehind() {
        cluster.send(first, 5);
        int before = cluster.controllers.decisions();
        cluster.separate(third, List.of(first.ip(), second.ip()), FOR_GOOD);
        cluster.await("it is out of sync", () -> cluster.group().inSync().size() == 2);
        cluster.send(first, 10);
        return before;
    }

    private void electTheThirdWrongly() {
        electTheThirdAsAt(letTheThirdFallBehind());
    }

    private void electTheThirdAsAt(int before) {
        List.of(first, second).forEach(it -> cluster.separate(it, ControllerGroup.HOSTS, FOR_GOOD));
        cluster.controllers.forget(cluster.controllers.decisions() - before);
        cluster.await("the third is elected", () -> cluster.isElected(third));
        cluster.awaitMessages(third, 5);
    }

    /** A lease goes into the log, also below {@code minInSyncReplicas}. */
    private void writeAlone() {
        cluster.await("the third leases a message", () -> cluster.popOrderly(third));
        cluster.pass(2);
    }

    private void reconnect(BrokerHost... brokers) {
        for (BrokerHost broker : brokers) {
            cluster.separate(broker, List.of(third.ip()), 0);
            cluster.separate(broker, ControllerGroup.HOSTS, 0);
        }
    }

    private void requireCorrected() {
        long start = cluster.time.now();
        cluster.await("a master has all", () -> cluster.queue(cluster.leader()).size() == 15);
        cluster.send(cluster.leader(), 1);
        assertTrue(cluster.time.now() - start < 15 * SECOND);
        cluster.consume(cluster.leader());
        cluster.assertConsumed(cluster.leader(), 16);
        cluster.pass(3);
        assertFalse(isLossReported());
    }

    private void requireThatTheThirdStays(int messages) {
        int epoch = cluster.group().epoch();
        cluster.pass(20);
        assertTrue(cluster.isElected(third));
        assertEquals(epoch, cluster.group().epoch());
        assertEquals(messages, cluster.queue(third).size());
        assertTrue(isLossReported());
    }

    private boolean isLossReported() {
        return cluster.brokers.stream()
                .filter(BrokerHost::isRunning)
                .map(it -> cluster.call(it.address(), listOfLosses()).orElseThrow())
                .anyMatch(
                        it -> !WireJson.read(it.bodyBytes(), SalvageList.class).parts().isEmpty());
    }

    private static RemotingCommand listOfLosses() {
        return RemotingCommand.request(RequestCode.LIST_SALVAGE, CommandHeader.EMPTY);
    }
}
