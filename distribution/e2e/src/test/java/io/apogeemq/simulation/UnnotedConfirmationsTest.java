package io.apogeemq.simulation;

import static io.apogeemq.simulation.DamagedLogs.Kind.SHORTENED_FILE;
import static io.apogeemq.simulation.DamagedLogs.Kind.ZEROED_PAGE;
import static io.apogeemq.simulation.Deployment.LONG_LOG;
import static io.apogeemq.simulation.Layout.Kind.ASYNC_MASTER;
import static io.apogeemq.simulation.Layout.Kind.ELECTED;
import static io.apogeemq.simulation.Layout.Kind.SYNC_MASTER;
import static io.apogeemq.simulation.Timeline.SECOND;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.ASYNC_FLUSH;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.SYNC_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.simulation.Deployment.Plan;
import io.apogeemq.simulation.Deployment.Topic;
import io.apogeemq.store.crash.DiskMeter;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** After a power cut, a broker may not know any more what was confirmed. Then damage strikes. */
class UnnotedConfirmationsTest {
    @Test
    void membersRepairEachOthersZeroedPages() {
        MishapScenario.play(
                new Plan(ELECTED, 2, SYNC_FLUSH, false, LONG_LOG),
                it -> {
                    int at = sendBehindCheckpoint(it, 0);
                    for (BrokerHost broker : it.deployment.brokers()) {
                        cutPower(broker, 2);
                        it.mishaps.damage(broker, ZEROED_PAGE, 0, at, 0);
                        at += 12_000;
                    }
                    it.remedies.heal();
                    assertEquals(Set.of(), it.copies.setAside());
                });
    }

    @Test
    void membersKeepWhatFollowsAPageThatAllHaveLost() {
        zeroTheSamePage(new Plan(SYNC_MASTER, 2, SYNC_FLUSH, false, LONG_LOG), SECOND / 10);
    }

    @ParameterizedTest
    @EnumSource(names = {"ELECTED", "SYNC_MASTER", "ASYNC_MASTER"})
    void membersKeepEvenTheirLastSecond(Layout.Kind kind) {
        zeroTheSamePage(new Plan(kind, 2, SYNC_FLUSH, false, LONG_LOG), 0);
    }

    @Test
    void aSingleBrokerReportsAZeroedPage() {
        zeroTheSamePage(new Plan(ASYNC_MASTER, 1, SYNC_FLUSH, false, LONG_LOG), SECOND / 10);
    }

    private static void zeroTheSamePage(Plan plan, long pauseNanos) {
        MishapScenario.play(
                plan,
                it -> {
                    int at = sendBehindCheckpoint(it, pauseNanos);
                    for (BrokerHost broker : it.deployment.brokers()) {
                        cutPower(broker, 2);
                        it.mishaps.damage(broker, ZEROED_PAGE, 0, at, 0);
                    }
                });
    }

    @Test
    void aSynchronousSlaveKeepsTheEndThatItsMasterHasLost() {
        MishapScenario.play(
                new Plan(SYNC_MASTER, 2, SYNC_FLUSH, false, LONG_LOG),
                it -> {
                    int at = sendBehindCheckpoint(it, 0);
                    cutPower(it.deployment.active().slaves().get(0), 40);
                    it.mishaps.damage(it.deployment.master(), SHORTENED_FILE, 0, at, 0);
                });
    }

    @Test
    void aSynchronousSlaveKeepsAnEndThatIsDamagedAtItsMaster() {
        MishapScenario.play(
                new Plan(SYNC_MASTER, 2, SYNC_FLUSH, false, LONG_LOG),
                it -> {
                    int at = sendBehindCheckpoint(it, 0);
                    cutPower(it.deployment.active().slaves().get(0), 80);
                    while (it.deployment.master().log().size() < 2) {
                        it.traffic.send(Topic.PLAIN);
                    }
                    it.mishaps.damage(it.deployment.master(), SHORTENED_FILE, 0, at, 0);
                });
    }

    @Test
    void aSynchronousMasterWaitsForItsSlaveSinceATornEndMayBeDamage() {
        MishapScenario.play(
                new Plan(SYNC_MASTER, 2, SYNC_FLUSH, false, LONG_LOG),
                it -> {
                    BrokerHost master = it.deployment.master();
                    sendBehindCheckpoint(it, 0);
                    cutPower(it.deployment.active().slaves().get(0), 20);
                    cutPower(master, 2);
                    it.mishaps.damage(
                            master,
                            ZEROED_PAGE,
                            0,
                            Mishaps.usedBytes(master.log().get(0L)) - 30,
                            0);
                });
    }

    @ParameterizedTest
    @EnumSource(names = {"SYNC_MASTER", "ASYNC_MASTER"})
    void doctorCountsAllThatIsSetAsideBehindAHole(Layout.Kind kind) {
        MishapScenario.play(
                new Plan(kind, 2, ASYNC_FLUSH, false, LONG_LOG),
                it -> {
                    BrokerHost master = it.deployment.master();
                    BrokerHost slave = it.deployment.active().slaves().get(0);
                    int at = sendBehindCheckpoint(it, 0);
                    it.pass(12); // all is flushed
                    for (BrokerHost broker : List.of(slave, master)) {
                        it.mishaps.cutPower(broker, (broker == slave ? 2 : 4) * SECOND);
                        forgetConfirmed(broker);
                    }
                    it.mishaps.damage(master, ZEROED_PAGE, 0, at, 0);
                    it.mishaps.damage(master, ZEROED_PAGE, 0, at + 4000, 0);
                    it.mishaps.damage(slave, SHORTENED_FILE, 0, at + 8000, 0);
                });
    }

    @Test
    void aMastersSchedulerNeverWaitsForTheNote() {
        ScriptedCluster.play(
                ELECTED,
                1,
                cluster -> {
                    BrokerHost master = cluster.brokers.get(0);
                    DiskMeter meter = master.disk().meter();
                    meter.start();

                    cluster.send(master, 3);
                    cluster.pass(2);

                    var writers =
                            meter.byThread(
                                    DiskMeter.Work.BYTES_WRITTEN,
                                    it -> it.file().endsWith("confirmedOffset"));
                    assertEquals(Set.of("replication"), writers.keySet());
                });
    }

    /** Returns the end of the log before these messages. */
    private static int sendBehindCheckpoint(MishapScenario it, long pauseNanos) {
        it.traffic.stop();
        it.pass(1);
        it.deployment
                .brokers()
                .forEach(each -> each.process().stall("checkpoint", ScriptedCluster.FOR_GOOD));
        it.pass(12); // one that was planned before still happens
        int end = Mishaps.usedBytes(it.deployment.master().log().get(0L));
        for (int i = 0; i < 20; i++) {
            assertTrue(it.traffic.send(Topic.PLAIN));
            it.time.sleep(pauseNanos);
        }
        return end;
    }

    private static void cutPower(BrokerHost broker, int seconds) {
        broker.cutPower(seconds * SECOND);
        forgetConfirmed(broker);
    }

    private static void forgetConfirmed(BrokerHost broker) {
        if (broker.disk().has(BrokerHost.STORE.resolve("confirmedOffset"))) {
            broker.disk()
                    .damage(BrokerHost.STORE.resolve("confirmedOffset"), 0, new byte[Long.BYTES]);
        }
    }
}
