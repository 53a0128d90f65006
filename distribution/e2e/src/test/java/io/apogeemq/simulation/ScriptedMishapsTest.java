package io.apogeemq.simulation;

import static io.apogeemq.simulation.DamagedLogs.Kind.LOST_FILE;
import static io.apogeemq.simulation.Deployment.LONG_LOG;
import static io.apogeemq.simulation.Deployment.SHORT_LOG;
import static io.apogeemq.simulation.Layout.Kind.ASYNC_MASTER;
import static io.apogeemq.simulation.Layout.Kind.SYNC_MASTER;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.simulation.Deployment.Plan;
import io.apogeemq.simulation.Deployment.Topic;
import io.apogeemq.store.crash.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sequences that few seeds of {@link MishapsTest} play. After each, the cluster must heal and keep the same promises. */
class ScriptedMishapsTest {
    @Test
    void aLogFileStaysUntilTheArchiveCanBeListed() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, false, SHORT_LOG),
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
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    long newest = it.fillLog(2);
                    it.pass(2); // the next file is made in advance
                    it.mishaps.damage(it.deployment.master(), LOST_FILE, newest, 0, 0);
                });
    }

    @Test
    void aGroupGetsFromTheArchiveWhatTheLogHasLost() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    it.traffic.pauseConsumer(ScriptedCluster.FOR_GOOD);
                    long second = it.fillLog(2);
                    it.fillLog(4);
                    it.mishaps.damage(it.deployment.master(), LOST_FILE, second, 0, 0);
                });
    }

    @Test
    void aLateGroupGetsFromTheArchiveWhatHasExpiredInTheLog() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, false, SHORT_LOG),
                it -> {
                    it.traffic.pauseConsumer(ScriptedCluster.FOR_GOOD);
                    long third = it.fillLog(3);
                    while (it.deployment.master().log().firstKey() < third) {
                        it.time.check(it.time.now() < Remedies.PATIENCE, () -> "nothing expires");
                        it.pass(1);
                    }
                    it.pass(30); // an object that expired with them would be deleted by now
                });
    }

    @Test
    void doctorCountsTheTailThatAnAsynchronousFailoverSetsAside() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 2, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    it.pass(2);
                    it.mishaps.isolate(it.deployment.master(), 20 * Timeline.SECOND);
                    it.time.check(it.traffic.send(Topic.PLAIN), () -> "the send fails");

                    it.mishaps.promoteSlave();

                    it.remedies.heal();
                    it.time.check(!it.copies.setAside().isEmpty(), () -> "nothing is set aside");
                });
    }

    @Test
    void aNewSlaveAndABackupPassAFileThatTheMasterHasLost() {
        MishapScenario.play(
                new Plan(SYNC_MASTER, 2, MASTER_FLUSH, false, LONG_LOG),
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
                new Plan(SYNC_MASTER, 2, MASTER_FLUSH, false, LONG_LOG),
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
                new Plan(SYNC_MASTER, 2, MASTER_FLUSH, false, LONG_LOG),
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
                new Plan(SYNC_MASTER, 2, MASTER_FLUSH, false, LONG_LOG),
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
                new Plan(SYNC_MASTER, 2, MASTER_FLUSH, true, LONG_LOG),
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
                new Plan(ASYNC_MASTER, 2, MASTER_FLUSH, false, LONG_LOG),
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
                new Plan(SYNC_MASTER, 2, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    BrokerHost slave = it.deployment.active().slaves().get(0);
                    long newest = it.fillLog(2);
                    it.pass(2);
                    it.mishaps.damage(slave, LOST_FILE, newest, 0, 0);
                    it.mishaps.damage(it.deployment.master(), LOST_FILE, 0, 0, Timeline.SECOND);
                });
    }

    @Test
    void anAdoptionBringsBackWhatAnOlderStoreLacks() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    it.pass(4);
                    SimulatedDisk snapshot = it.deployment.master().disk().afterKill(0);
                    it.pass(6);
                    it.mishaps.replaceDisk(it.deployment.master(), snapshot);
                    it.pass(3);
                    assertTrue(it.reports.count(Kind.FOREIGN_OBJECTS, Topic.KEPT) > 0);
                });
    }

    @Test
    void aSiteThatRejoinsLateReportsAllThatItGivesUp() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, true, SHORT_LOG),
                it -> {
                    it.pass(2);
                    BrokerHost old = it.deployment.master();
                    it.mishaps.forceSwitch(
                            it.deployment.standby().orElseThrow(), 5 * Timeline.SECOND);
                    old.kill(30 * Timeline.SECOND);
                    it.pass(30);
                });
    }

    @Test
    void aMasterBringsBackWhatWasDamagedWithTheRecordOfItsUpload() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    BrokerHost master = it.deployment.master();
                    it.traffic.pauseConsumer(ScriptedCluster.FOR_GOOD);
                    it.pass(4);
                    it.traffic.stop();
                    it.pass(4);
                    master.stop(3 * Timeline.SECOND);
                    it.pass(1);
                    it.mishaps.loseTable(master, "archive.json", 0);
                    it.mishaps.damage(master, DamagedLogs.Kind.SHORTENED_FILE, 0, 5000, 0);
                    assertConsumesArchive(it);
                });
    }

    @Test
    void onlyAnOperatorAppendsOldMessagesToAFifoTopic() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    assertTrue(
                            it.deployment.run(
                                    it.deployment.active(),
                                    "updateTopic -r 1 -w 1 -t KEPT -a +message.type=FIFO"));
                    long second = it.fillLog(2);
                    it.fillLog(4);
                    it.traffic.stop();
                    it.mishaps.loseObject(it.copies.objects().get(0));
                    it.mishaps.damage(it.deployment.master(), LOST_FILE, second, 0, 0);
                    it.pass(6);

                    List<String> stored =
                            it.copies.inLog(it.deployment.master()).stream()
                                    .filter(name -> name.startsWith("K"))
                                    .toList();
                    assertEquals(stored.stream().sorted().toList(), stored);
                });
    }

    /** Queues that are built again have no entries for the lost file. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVanishedObjectCostsNoLaterMessageThatIsDamagedInTheLog(boolean losesQueues) {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    it.traffic.pauseConsumer(ScriptedCluster.FOR_GOOD);
                    long second = it.fillLog(2);
                    it.fillLog(4);
                    it.traffic.stop();
                    it.mishaps.loseObject(it.copies.objects().get(0));
                    BrokerHost master = it.deployment.master();
                    it.mishaps.damage(master, LOST_FILE, second, 0, 0);
                    if (losesQueues) {
                        master.disk().remove(BrokerHost.STORE.resolve("consumequeue"));
                    }
                    assertConsumesArchive(it);
                });
    }

    @Test
    void theLogReplacesTheLostTableOfAQuietArchive() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, false, SHORT_LOG),
                it -> {
                    it.traffic.pauseConsumer(ScriptedCluster.FOR_GOOD);
                    it.pass(3);
                    it.traffic.stop();
                    it.pass(4);
                    sendPlain(it, 100);
                    it.pass(40);
                    it.mishaps.loseTable(it.deployment.master(), "archive.json", 0);
                    assertConsumesArchive(it);
                });
    }

    @Test
    void aTopicIsStillArchivedWhenOnlyItsObjectsKnowItsRetention() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, false, SHORT_LOG),
                it -> {
                    BrokerHost master = it.deployment.master();
                    it.pass(6);
                    it.mishaps.loseTable(master, "topics.json", 0);
                    it.pass(3);
                    for (long file : List.copyOf(master.log().keySet())) {
                        it.mishaps.damage(master, LOST_FILE, file, 0, Timeline.SECOND);
                    }
                    it.mishaps.loseTable(master, "archive.json", Timeline.SECOND);
                    it.pass(60);
                });
    }

    /** Before any operator helps. */
    private static void assertConsumesArchive(MishapScenario it) {
        it.pass(6);
        Set<String> skipped = it.copies.inArchive();
        skipped.removeIf(name -> !name.startsWith("K"));
        assertTrue(skipped.size() > 1);
        skipped.removeAll(it.traffic.consumeAll());
        assertEquals(Set.of(), skipped);
    }

    private static void sendPlain(MishapScenario it, int messages) {
        for (int i = 0; i < messages; i++) {
            assertTrue(it.traffic.send(Topic.PLAIN));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LOST_FILE", "SHORTENED_FILE"})
    void anAsynchronousSlaveKeepsAFileFromTheMiddleOfItsMastersLog(DamagedLogs.Kind kind) {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 2, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    long second = it.fillLog(2);
                    long third = it.fillLog(3);
                    it.pass(1);
                    it.mishaps.damage(
                            it.deployment.master(), kind, second, 60_000, Timeline.SECOND);
                    it.mishaps.damage(
                            it.deployment.active().slaves().get(0), LOST_FILE, third, 0, 0);
                });
    }

    @Test
    void anAsynchronousSlaveKeepsWhatItsMasterTakesForATornEnd() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 2, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    it.traffic.stop();
                    sendPlain(it, 1);
                    it.time.sleep(50 * Timeline.MILLISECOND);
                    BrokerHost master = it.deployment.master();
                    it.deployment.active().slaves().get(0).kill(5 * Timeline.SECOND);
                    it.mishaps.damage(
                            master,
                            DamagedLogs.Kind.ZEROED_PAGE,
                            0,
                            Mishaps.usedBytes(master.log().get(0L)) - 30,
                            0);
                });
    }

    @ParameterizedTest
    @CsvSource({"false,false", "true,false", "false,true", "true,true"})
    void aConsumerLearnsOfReusedOffsetsAfterAnotherStartOrAFailover(
            boolean failsOver, boolean keepsOwnOffsets) {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 2, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    if (keepsOwnOffsets) {
                        it.traffic.keepOwnOffsets();
                    }
                    reuseOffsetsBehindTheConsumer(it);
                    if (failsOver) {
                        it.deployment.active().promoteSlave();
                    } else {
                        it.deployment.master().kill(0);
                    }
                });
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aSlaveTellsAConsumerOfReusedOffsetsToo(boolean keepsOwnOffsets) {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 2, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    if (keepsOwnOffsets) {
                        it.traffic.keepOwnOffsets();
                    }
                    reuseOffsetsBehindTheConsumer(it);
                    BrokerHost slave = it.deployment.active().slaves().get(0);
                    var answer = it.traffic.consumeAt(slave, Topic.PLAIN).orElseThrow();
                    assertEquals(ResponseCode.PULL_OFFSET_MOVED, answer.code());
                    it.deployment.active().promoteSlave();
                });
    }

    private static void reuseOffsetsBehindTheConsumer(MishapScenario it) {
        it.traffic.stop();
        BrokerHost master = it.deployment.master();
        int end = Mishaps.usedBytes(master.log().get(0L));
        sendPlain(it, 3);
        it.time.sleep(50 * Timeline.MILLISECOND);
        it.traffic.consume(Topic.PLAIN); // asks for its offset
        it.traffic.consume(Topic.PLAIN);
        it.deployment
                .brokers()
                .forEach(
                        each ->
                                it.mishaps.damage(
                                        each, DamagedLogs.Kind.SHORTENED_FILE, 0, end, 0));
        it.remedies.heal();
        sendPlain(it, 5);
        it.pass(1);
    }

    @Test
    void aNewSlavePassesSeveralFilesWithoutAnIntactRecord() {
        MishapScenario.play(
                new Plan(SYNC_MASTER, 2, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    long second = it.fillLog(2);
                    it.fillLog(4);
                    it.mishaps.damage(
                            it.deployment.master(),
                            DamagedLogs.Kind.SHORTENED_FILE,
                            0,
                            1,
                            Timeline.SECOND);
                    it.mishaps.damage(it.deployment.master(), LOST_FILE, second, 0, 0);
                    it.remedies.empty(it.deployment.active().slaves().get(0));
                });
    }

    @Test
    void aCorrectionOfTheClockThatOvershootsMakesNothingExpireAtTheNextMaster() {
        MishapScenario.play(
                new Plan(SYNC_MASTER, 2, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    it.traffic.pauseConsumer(ScriptedCluster.FOR_GOOD);
                    for (Duration error :
                            List.of(Duration.ofDays(730), Duration.ofHours(-8), Duration.ZERO)) {
                        it.deployment.master().setClockError(error);
                        it.pass(1);
                    }
                    it.deployment.active().promoteSlave();
                });
    }

    @Test
    void aMasterRepairsItsLogFromASlaveAtTheOtherSite() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 2, MASTER_FLUSH, true, LONG_LOG),
                it -> {
                    it.traffic.pauseConsumer(ScriptedCluster.FOR_GOOD);
                    long second = it.fillLog(2);
                    it.fillLog(3);
                    it.remedies.promote(it.deployment.standby().orElseThrow(), false);
                    it.pass(7);
                    for (Site site : it.deployment.sites) {
                        for (int at = 5000; at < 25_000; at += 4000) {
                            it.mishaps.damage(
                                    site.master(), DamagedLogs.Kind.ZEROED_PAGE, second, at, 0);
                        }
                    }
                });
    }

    @Test
    void doctorCountsWhatAQuietTopicHasLostBeforeItWasArchived() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    it.traffic.stop();
                    it.pass(5);
                    it.deployment.mountArchive(false);
                    assertTrue(it.traffic.send(Topic.KEPT));
                    sendPlain(it, 60);
                    it.pass(12);
                    it.mishaps.damage(it.deployment.master(), LOST_FILE, 0, 0, 0);
                    it.deployment.mountArchive(true);
                    it.pass(3);
                    assertEquals(1, it.reports.count(Kind.MESSAGES_LOST, Topic.KEPT));
                });
    }

    @Test
    void doctorCountsDamageOnBothSidesOfTheCheckpoint() {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, false, LONG_LOG),
                it -> {
                    it.traffic.stop();
                    sendPlain(it, 10);
                    it.deployment.master().stop(0);
                    it.pass(2);
                    sendPlain(it, 60);
                    it.mishaps.damage(
                            it.deployment.master(), DamagedLogs.Kind.SHORTENED_FILE, 0, 12_000, 0);
                });
    }
}
