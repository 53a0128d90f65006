package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.SYNC_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.simulation.Deployment.Plan;
import io.apogeemq.store.crash.SimulatedDisk;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A running consumer skips no message that gets the offset of one which it has read. */
class ReusedOffsetsTest {
    /** What the refusal of an empty log advises. */
    @ParameterizedTest
    @CsvSource({"10, true", "30, true", "10, false"})
    void afterTheLogWasEmptied(int newMessages, boolean commits) {
        int flags = commits ? PullSysFlag.COMMIT_OFFSET : 0;
        ScriptedCluster.play(
                Layout.Kind.ASYNC_MASTER,
                1,
                cluster -> {
                    BrokerHost broker = cluster.brokers.get(0);
                    cluster.send(broker, 20);
                    cluster.consume(broker, flags);

                    restartWithout(cluster, "commitlog", "checkpoint", "queues", "queues.bak");
                    cluster.send(broker, newMessages);
                    cluster.consume(broker, flags);

                    cluster.assertConsumed(broker, newMessages);
                });
    }

    @Test
    void afterTheWholeStoreWasLost() {
        ScriptedCluster.play(
                Layout.Kind.ASYNC_MASTER,
                1,
                cluster -> {
                    BrokerHost broker = cluster.brokers.get(0);
                    cluster.send(broker, 20);
                    cluster.consume(broker);

                    restartWithout(cluster, "");
                    cluster.send(broker, 10);
                    cluster.consume(broker);

                    cluster.assertConsumed(broker, 10);
                });
    }

    @Test
    void aConsumerThatHasReadAtTheSlaveGoesOnAfterACleanStartOfTheMaster() {
        ScriptedCluster.play(
                Layout.Kind.ASYNC_MASTER,
                2,
                cluster -> {
                    BrokerHost master = cluster.brokers.get(0);
                    cluster.send(master, 5);
                    cluster.pass(700); // a new set is watched as after a cut
                    restartWithout(cluster);
                    cluster.send(master, 10);
                    cluster.awaitMessages(cluster.brokers.get(1), 15);

                    var answer =
                            cluster.call(
                                    master.address(),
                                    Reader.request(Reader.GROUP, 12, PullSysFlag.COMMIT_OFFSET));

                    assertEquals(15, answer.orElseThrow().fields().requireLong("nextBeginOffset"));
                });
    }

    @Test
    void afterAStartOnASnapshotUnderSyncFlush() {
        ScriptedCluster.play(
                new Layout(Layout.Kind.ASYNC_MASTER, 1, 1, SYNC_FLUSH, false, false),
                cluster -> {
                    BrokerHost broker = cluster.brokers.get(0);
                    cluster.send(broker, 5);
                    var snapshot = broker.disk().afterKill(1);
                    cluster.send(broker, 5);
                    cluster.consume(broker);

                    broker.replaceDisk(snapshot);
                    cluster.send(broker, 10);
                    cluster.consume(broker);

                    cluster.assertConsumed(broker, 15);
                });
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, true"})
    void afterAnArchiveWasAdopted(boolean commits, boolean failsOver) {
        MishapScenario.play(
                new Plan(Layout.Kind.SYNC_MASTER, 2, MASTER_FLUSH, false, Deployment.LONG_LOG),
                it -> {
                    if (!commits) {
                        it.traffic.keepOwnOffsets();
                    }
                    it.pass(5);
                    it.traffic.stop();
                    it.pass(4);
                    it.deployment.mountArchive(false);
                    sendKept(it, 5);
                    it.traffic.consumeAll();
                    for (BrokerHost broker : it.deployment.brokers()) {
                        it.mishaps.replaceDisk(broker, new SimulatedDisk(1));
                    }
                    it.deployment.mountArchive(true);
                    it.pass(10);

                    it.remedies.heal();
                    sendKept(it, 8);
                    it.pass(2);
                    if (failsOver) {
                        it.deployment.active().promoteSlave();
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void afterAForcedSwitchOfSites(boolean commits) {
        MishapScenario.play(
                new Plan(Layout.Kind.ASYNC_MASTER, 1, MASTER_FLUSH, true, Deployment.LONG_LOG),
                it -> {
                    if (!commits) {
                        it.traffic.keepOwnOffsets();
                    }
                    Site standby = it.deployment.standby().orElseThrow();
                    it.pass(5);
                    it.traffic.stop();
                    standby.master().kill(5 * Timeline.SECOND);
                    sendKept(it, 5);
                    it.traffic.consumeAll();
                    it.deployment.master().kill(20 * Timeline.SECOND);
                    it.pass(10);

                    assertTrue(it.deployment.run(standby, "standbyPromote --force"));
                    it.deployment.moveClientsTo(standby);
                    it.remedies.mayBeNeeded();
                    it.pass(1);
                    sendKept(it, 8);
                });
    }

    private static void sendKept(MishapScenario it, int count) {
        for (int i = 0; i < count; i++) {
            assertTrue(it.traffic.send(Deployment.Topic.KEPT));
        }
    }

    private static void restartWithout(ScriptedCluster cluster, String... files) {
        BrokerHost broker = cluster.brokers.get(0);
        broker.stop(ScriptedCluster.FOR_GOOD);
        cluster.await("it has stopped", broker::isDown);
        for (String file : files) {
            broker.disk().remove(Path.of("/store", file));
        }
        broker.start();
    }
}
