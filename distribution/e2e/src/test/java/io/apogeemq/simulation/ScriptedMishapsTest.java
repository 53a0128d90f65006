package io.apogeemq.simulation;

import static io.apogeemq.simulation.DamagedLogs.Kind.LOST_FILE;
import static io.apogeemq.simulation.Deployment.LONG_LOG;
import static io.apogeemq.simulation.Deployment.SHORT_LOG;
import static io.apogeemq.simulation.Layout.Kind.ASYNC_MASTER;
import static io.apogeemq.simulation.Layout.Kind.SYNC_MASTER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.simulation.Deployment.Plan;
import io.apogeemq.store.crash.SimulatedDisk;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Sequences that few seeds of {@link MishapsTest} play. After each, the cluster must heal and keep the same promises. */
class ScriptedMishapsTest {
    @Test
    void aLogFileStaysUntilTheArchiveCanBeListed() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, false, false, SHORT_LOG),
                it -> {
                    it.pass(10);
                    List<String> objects =
                            it.copies.objects().stream()
                                    .filter(name -> name.contains("KEPT"))
                                    .toList();
                    it.mishaps.loseObject(objects.get(0));
                    it.deployment.mountArchive(false);
                    it.pass(40);
                    it.deployment.mountArchive(true);
                });
    }

    @Test
    void newMessagesCanBeReadAfterTheNewestLogFileIsLost() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, false, false, LONG_LOG),
                it -> {
                    long newest = it.fillLog(2);
                    it.pass(2); // the next file is made in advance
                    it.mishaps.damage(it.deployment.master(), LOST_FILE, newest, 0, 0);
                });
    }

    @Test
    void aGroupGetsFromTheArchiveWhatTheLogHasLost() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, false, false, LONG_LOG),
                it -> {
                    it.traffic.pauseConsumer(ScriptedCluster.FOR_GOOD);
                    long second = it.fillLog(2);
                    it.fillLog(4);
                    it.mishaps.damage(it.deployment.master(), LOST_FILE, second, 0, 0);
                });
    }

    @Test
    void aNewSlaveAndABackupPassAFileThatTheMasterHasLost() {
        MishapScenario.play(
                new Plan(SYNC_MASTER, 2, false, false, LONG_LOG),
                it -> {
                    long second = it.fillLog(2);
                    it.fillLog(4);
                    it.mishaps.damage(
                            it.deployment.master(), LOST_FILE, second, 0, Timeline.SECOND);
                    it.remedies.empty(it.deployment.active().slaves().get(0));
                    it.remedies.heal();
                    it.mishaps.backUp();
                });
    }

    @Test
    void aRestoredSlaveKeepsWhatItsMasterHasLost() {
        MishapScenario.play(
                new Plan(SYNC_MASTER, 2, false, false, LONG_LOG),
                it -> {
                    long second = it.fillLog(2);
                    it.pass(2);
                    it.mishaps.backUp();
                    it.fillLog(4);
                    it.mishaps.damage(
                            it.deployment.master(), LOST_FILE, second, 0, Timeline.SECOND);
                    it.mishaps.restore(it.deployment.active().slaves().get(0));
                });
    }

    @Test
    void aSlaveWhoseLogHasNothingButDamageCopiesItAgain() {
        MishapScenario.play(
                new Plan(SYNC_MASTER, 2, false, false, LONG_LOG),
                it -> {
                    BrokerHost slave = it.deployment.active().slaves().get(0);
                    it.pass(3);
                    slave.stop(5 * Timeline.SECOND);
                    it.pass(3);
                    it.mishaps.damage(slave, DamagedLogs.Kind.SHORTENED_FILE, 0, 1, 0);
                });
    }

    @Test
    void aMasterStartsAlthoughTheLogOfItsSlaveEndsInDamage() {
        MishapScenario.play(
                new Plan(SYNC_MASTER, 2, false, false, LONG_LOG),
                it -> {
                    BrokerHost master = it.deployment.master();
                    BrokerHost slave = it.deployment.active().slaves().get(0);
                    long newest = it.fillLog(2);
                    it.pass(2);
                    master.stop(20 * Timeline.SECOND);
                    slave.stop(20 * Timeline.SECOND);
                    it.pass(3);
                    it.mishaps.damage(slave, DamagedLogs.Kind.SHORTENED_FILE, newest, 5000, 0);
                    it.mishaps.damage(master, LOST_FILE, newest, 0, 10 * Timeline.SECOND);
                });
    }

    @Test
    void aReplicaDoesNotTakeTheLossOfTheOnlyLogFileForRetention() {
        MishapScenario.play(
                new Plan(SYNC_MASTER, 2, false, true, LONG_LOG),
                it -> {
                    it.pass(3);
                    it.mishaps.damage(it.deployment.master(), LOST_FILE, 0, 0, 0);
                    it.remedies.heal();
                    assertEquals(Set.of(), it.copies.setAside());
                });
    }

    @Test
    void anAsynchronousSlaveKeepsWhatAShortenedFileOfItsMasterLacks() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 2, false, false, LONG_LOG),
                it -> {
                    long newest = it.fillLog(2);
                    it.pass(2);
                    it.deployment.active().slaves().get(0).kill(3 * Timeline.SECOND);
                    it.mishaps.damage(
                            it.deployment.master(),
                            DamagedLogs.Kind.SHORTENED_FILE,
                            newest,
                            5000,
                            0);
                });
    }

    @Test
    void aSlaveKeepsAnOldestFileThatItsMasterCannotTake() {
        MishapScenario.play(
                new Plan(SYNC_MASTER, 2, false, false, LONG_LOG),
                it -> {
                    BrokerHost slave = it.deployment.active().slaves().get(0);
                    long newest = it.fillLog(2);
                    it.pass(2);
                    it.mishaps.damage(slave, LOST_FILE, newest, 0, 0);
                    it.mishaps.damage(it.deployment.master(), LOST_FILE, 0, 0, Timeline.SECOND);
                });
    }

    @Test
    void doctorCountsWhatOnlyAForeignObjectHas() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, false, false, LONG_LOG),
                it -> {
                    it.pass(4);
                    SimulatedDisk snapshot = it.deployment.master().disk().afterKill(0);
                    it.pass(6);
                    it.mishaps.replaceDisk(it.deployment.master(), snapshot);
                    it.pass(3);
                });
    }

    @Test
    void aSiteThatRejoinsLateReportsAllThatItGivesUp() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, false, true, SHORT_LOG),
                it -> {
                    it.pass(2);
                    BrokerHost old = it.deployment.master();
                    it.mishaps.forceSwitch(
                            it.deployment.standby().orElseThrow(), 5 * Timeline.SECOND);
                    old.kill(30 * Timeline.SECOND);
                    it.pass(30);
                });
    }
}
