package io.apogeemq.simulation;

import static io.apogeemq.simulation.DamagedLogs.Kind.LOST_FILE;
import static io.apogeemq.simulation.DamagedLogs.Kind.SHORTENED_FILE;
import static io.apogeemq.simulation.DamagedLogs.Kind.ZEROED_PAGE;
import static io.apogeemq.simulation.Deployment.LONG_LOG;
import static io.apogeemq.simulation.Deployment.SHORT_LOG;
import static io.apogeemq.simulation.Layout.Kind.ASYNC_MASTER;
import static io.apogeemq.simulation.Layout.Kind.ELECTED;
import static io.apogeemq.simulation.Layout.Kind.SYNC_MASTER;
import static io.apogeemq.simulation.Timeline.SECOND;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.SYNC_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.Nightly;
import io.apogeemq.simulation.Deployment.Plan;
import io.apogeemq.simulation.Deployment.Topic;
import io.apogeemq.store.crash.SimulatedDisk;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Mishaps after which the members differ in what they have, or in what they know of it. */
class ReplicaMishapsTest {
    @Test
    void aSlaveUploadsWhatHasVanishedSinceItsMasterDeletedIt() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 2, MASTER_FLUSH, true, SHORT_LOG),
                it -> {
                    it.traffic.pauseConsumer(ScriptedCluster.FOR_GOOD);
                    awaitDeletion(it);
                    it.mishaps.loseObject(objectsOf(it, Topic.KEPT).get(0));
                    it.pass(4);
                    assertEquals(
                            1,
                            it.copies.objects().stream()
                                    .filter(name -> name.contains("-00"))
                                    .count());
                });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aStandbyThatStartsOverUploadsOnlyWhatHasVanished(int vanished) {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, true, SHORT_LOG),
                it -> {
                    it.pass(4);
                    it.deployment.standby().orElseThrow().master().kill(25 * SECOND);
                    it.pass(24);
                    objectsOf(it, Topic.KEPT).subList(0, vanished).forEach(it.mishaps::loseObject);
                    it.remedies.heal();
                    assertEquals(
                            vanished,
                            objectsOf(it, Topic.KEPT).stream()
                                    .filter(name -> name.contains("-00"))
                                    .count());
                });
    }

    @Test
    void replicasUploadNothingToAWholeArchive() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 2, MASTER_FLUSH, true, SHORT_LOG),
                it -> {
                    awaitDeletion(it);
                    it.pass(4);
                    it.deployment.brokers().forEach(each -> assertTrue(each.log().firstKey() > 0));
                    assertTrue(
                            it.copies.objects().stream().noneMatch(name -> name.contains("-00")));
                });
    }

    @Test
    void eachLogFileOfASeriesIsComparedWithTheArchive() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, false, SHORT_LOG),
                it -> {
                    it.fillLog(3);
                    it.pass(3);
                    it.deployment.mountArchive(false);
                    it.pass(14);
                    it.deployment.mountArchive(true);
                    awaitDeletion(it);
                    it.mishaps.loseObject(objectsOf(it, Topic.KEPT).get(2));
                });
    }

    @Test
    void doctorCountsAVanishedObjectBesideOtherProblems() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, false, SHORT_LOG),
                it -> {
                    awaitDeletion(it);
                    it.pass(6);
                    it.mishaps.loseObject(objectsOf(it, Topic.KEPT).get(1));
                    it.deployment.run(it.deployment.active(), "archiveStatus");
                    objectsOf(it, Topic.BRIEF).forEach(it.mishaps::loseObject);
                    it.deployment.master().kill(0);
                });
    }

    private static void awaitDeletion(MishapScenario it) {
        while (it.deployment.master().disk().has(BrokerHost.logFile(0))) {
            assertTrue(it.time.now() < Remedies.PATIENCE);
            it.time.sleep(10 * Timeline.MILLISECOND);
        }
    }

    private static List<String> objectsOf(MishapScenario it, Topic topic) {
        return it.copies.objects().stream().filter(name -> name.contains(topic.name())).toList();
    }

    @Test
    void theSlaveOfAStandbyKeepsWhatBothMastersHaveLost() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 2, MASTER_FLUSH, true, LONG_LOG),
                it -> {
                    it.remedies.promote(it.deployment.standby().orElseThrow(), false);
                    long newest = it.fillLog(2);
                    it.pass(2);
                    it.deployment.sites.forEach(
                            site -> it.mishaps.damage(site.master(), LOST_FILE, newest, 0, 0));
                });
    }

    @Test
    void aRestoreAtAReplacedSiteIsNoConsentForItsSlave() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 2, MASTER_FLUSH, true, LONG_LOG),
                it -> {
                    BrokerHost old = it.deployment.master();
                    it.mishaps.forceSwitch(it.deployment.standby().orElseThrow(), 5 * SECOND);
                    it.pass(10);
                    it.mishaps.backUp();
                    it.mishaps.restore(old);
                });
    }

    @Test
    void doctorCountsWhatIsRepairedInATailThatTheMasterLacks() {
        MishapScenario.play(
                new Plan(SYNC_MASTER, 2, MASTER_FLUSH, true, LONG_LOG),
                it -> {
                    it.fillLog(2);
                    it.pass(12);
                    it.deployment.active().slaves().get(0).kill(8 * SECOND);
                    it.mishaps.damage(
                            it.deployment.standby().orElseThrow().master(),
                            SHORTENED_FILE,
                            0,
                            30_000,
                            2 * SECOND);
                    it.remedies.empty(it.deployment.master());
                    it.pass(10);
                    it.deployment
                            .standby()
                            .orElseThrow()
                            .master()
                            .kill(0); // a start tries the repair again
                });
    }

    @Test
    void aMasterDoesNotGoOnBehindADamagedEndThatItHasFetched() {
        MishapScenario.play(
                new Plan(SYNC_MASTER, 2, SYNC_FLUSH, true, LONG_LOG),
                it -> {
                    BrokerHost slave = it.deployment.active().slaves().get(0);
                    it.traffic.stop();
                    it.pass(5);
                    SimulatedDisk older = it.deployment.master().disk().afterKill(0);
                    for (int i = 0; i < 10; i++) {
                        assertTrue(it.traffic.send(Topic.PLAIN));
                    }

                    it.pass(12);
                    it.deployment.standby().orElseThrow().master().kill(5 * SECOND);
                    it.mishaps.damage(slave, SHORTENED_FILE, 0, end(slave) - 100, 0);
                    it.deployment.master().kill(SECOND);
                    it.mishaps.replaceDisk(it.deployment.master(), older);
                    it.pass(3);
                    assertTrue(it.traffic.send(Topic.PLAIN));
                });
    }

    @Test
    void aSlaveQueuesTheMessagesThatHaveGotTheOffsetsOfDamagedOnes() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 2, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    BrokerHost master = it.deployment.master();
                    it.traffic.stop();
                    master.process().stall("checkpoint", ScriptedCluster.FOR_GOOD);
                    it.pass(12); // one that was planned before still happens
                    int at = end(master);
                    for (int i = 0; i < 10; i++) {
                        assertTrue(it.traffic.send(i == 0 ? Topic.PLAIN : Topic.BRIEF));
                    }
                    it.pass(12); // only the slave keeps their entries
                    it.deployment
                            .brokers()
                            .forEach(each -> it.mishaps.damage(each, ZEROED_PAGE, 0, at, 0));
                    it.remedies.heal();
                    it.pass(12);
                    it.deployment.active().promoteSlave();
                    it.pass(3);
                    it.traffic.consumeAll();
                });
    }

    private static int end(BrokerHost broker) {
        return Mishaps.usedBytes(broker.log().get(broker.log().lastKey()));
    }

    @Test
    void aSlaveKeepsTheBeginningOfAnEpochThatIsDamagedAtItsMaster() {
        MishapScenario.play(
                new Plan(ELECTED, 2, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    BrokerHost slave = it.deployment.active().slaves().get(0);
                    it.pass(2);
                    slave.kill(15 * SECOND);
                    slave.disk()
                            .damage(
                                    BrokerHost.STORE.resolve("confirmedOffset"),
                                    0,
                                    new byte[Long.BYTES]);
                    it.fillLog(3);
                    it.mishaps.damage(it.deployment.master(), LOST_FILE, 0, 0, 0);
                });
    }

    @Test
    @Nightly
    void anElectedMasterThatWaitsForARepairIsNotTakenForHung() {
        MishapScenario.play(
                new Plan(ELECTED, 2, MASTER_FLUSH, true, LONG_LOG),
                it -> {
                    BrokerHost master = it.deployment.master();
                    long second = it.fillLog(2);
                    it.fillLog(4);
                    master.addSetting("logRepairTimeout=60s"); // the old addresses never answer
                    it.mishaps.damage(master, LOST_FILE, second, 0, 3 * SECOND);
                    it.mishaps.loseTable(master, "archive.json", 0);
                    for (BrokerHost other : it.deployment.brokers()) {
                        if (other != master) {
                            other.cutPower(2 * SECOND);
                            other.moveTo(other.ip().replace("127.0.", "127.2."), 0);
                            it.remedies.empty(other);
                        }
                    }
                    it.pass(25);
                    for (int i = 0; i < 700; i++) {
                        assertTrue(
                                it.deployment
                                        .active()
                                        .controllers
                                        .group()
                                        .orElseThrow()
                                        .hasMaster());
                        it.time.sleep(SECOND / 10);
                    }
                });
    }
}
