package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.code.RequestCode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The old master stays in the in-sync set until its successor removes it. */
class DeadSuccessorTest {
    @Test
    void slavesThatLostTheirEndsWaitForTheOldMaster() {
        ScriptedCluster.play(
                Layout.Kind.ELECTED,
                3,
                cluster -> {
                    cutAllPowerAndStartTheSlaves(cluster);

                    cluster.brokers.get(0).start();

                    cluster.brokers.forEach(it -> cluster.awaitMessages(it, 300));
                    cluster.send(cluster.brokers.get(0), 1);
                });
    }

    @Test
    void anOperatorCanGiveUpTheOldMaster() {
        ScriptedCluster.play(
                Layout.Kind.ELECTED,
                3,
                cluster -> {
                    cutAllPowerAndStartTheSlaves(cluster);
                    assertFalse(cluster.group().hasMaster());

                    cluster.tellController(
                            RequestCode.CLEAN_BROKER_DATA,
                            out -> {
                                out.put("brokerName", BrokerHost.NAME);
                                out.put("brokerControllerIdsToClean", "1");
                            });

                    cluster.awaitMessages(cluster.brokers.get(1), 200);
                    cluster.awaitMessages(cluster.brokers.get(2), 200);
                });
    }

    @Test
    void aLiveSuccessorRemovesTheOldMasterAtOnce() {
        ScriptedCluster.play(
                Layout.Kind.ELECTED,
                2,
                cluster -> {
                    BrokerHost successor = cluster.brokers.get(1);
                    cluster.send(cluster.brokers.get(0), 1);
                    cluster.brokers.get(0).cutPower(ScriptedCluster.FOR_GOOD);
                    cluster.await("the slave is elected", () -> cluster.isElected(successor));
                    long electedAt = cluster.time.now();

                    cluster.send(successor, 1);

                    assertEquals(Set.of(2L), cluster.group().inSync());
                    assertTrue(cluster.time.now() - electedAt < Timeline.SECOND);
                });
    }

    @Test
    void aKilledSlaveWhoseLastRecordIsDamagedWaitsToo() {
        ScriptedCluster.play(
                Layout.Kind.ELECTED,
                2,
                cluster -> {
                    BrokerHost master = cluster.brokers.get(0);
                    BrokerHost slave = cluster.brokers.get(1);
                    long last = cluster.send(master, 5).get(4);
                    master.kill(5 * Timeline.SECOND);
                    slave.kill(Timeline.SECOND); // before it learns of the last confirmation

                    slave.zero(last + 40, last + 100);

                    cluster.awaitMessages(master, 5);
                    cluster.awaitMessages(slave, 5);
                });
    }

    /** The master fails first. Both slaves lose the last 100 of 300 messages. */
    private static void cutAllPowerAndStartTheSlaves(ScriptedCluster cluster) {
        BrokerHost master = cluster.brokers.get(0);
        List<BrokerHost> slaves = cluster.brokers.subList(1, 3);
        cluster.send(master, 200);
        cluster.pass(12); // all have flushed them
        slaves.forEach(it -> it.process().stall("flush", ScriptedCluster.FOR_GOOD));
        cluster.pass(2); // a flush that was planned before still happens
        long lostFrom = cluster.send(master, 100).get(0);
        cluster.pass(12);
        master.cutPower(ScriptedCluster.FOR_GOOD);
        cluster.pass(1);
        slaves.forEach(it -> it.cutPower(ScriptedCluster.FOR_GOOD));
        cluster.await("a dead slave is elected", () -> !cluster.isElected(master));
        for (BrokerHost slave : slaves) {
            slave.zero(lostFrom, Long.MAX_VALUE);
            slave.start();
        }
        cluster.pass(10);
    }
}
