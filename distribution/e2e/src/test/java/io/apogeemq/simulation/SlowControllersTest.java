package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import org.junit.jupiter.api.Test;

/** A master is not replaced for a silence that its controller has caused. */
class SlowControllersTest {
    @Test
    void aMasterThatWaitsForAChangeOfItsInSyncSetStays() {
        ScriptedCluster.play(Layout.Kind.ELECTED, 3, SlowControllersTest::changeTheSetSlowly);
    }

    @Test
    void itStaysAlsoIfItsSettingsDoNotNameTheLeadingController() {
        String named = ControllerGroup.HOSTS.get(0) + ":9878";
        ScriptedCluster.play(
                new Layout(Layout.Kind.ELECTED, 3, 1, MASTER_FLUSH, false, false),
                brokers -> brokers.forEach(it -> it.addSetting("controllerAddr=" + named)),
                cluster -> {
                    while (cluster.controller().equals(named)) {
                        cluster.controllers.changeLeader(0);
                        cluster.pass(3);
                    }
                    changeTheSetSlowly(cluster);
                });
    }

    private static void changeTheSetSlowly(ScriptedCluster cluster) {
        int epoch = cluster.group().epoch();
        BrokerHost slave = cluster.brokers.get(2);
        cluster.controllers.slowDown(830 * Timeline.MILLISECOND);

        for (int round = 0; round < 5; round++) {
            slave.kill(5 * Timeline.SECOND);
            cluster.await("it leaves", () -> cluster.group().inSync().size() < 3);
            cluster.await("it returns", () -> cluster.group().inSync().size() == 3);
            cluster.send(cluster.brokers.get(0), 1);
        }

        assertEquals(epoch, cluster.group().epoch());
    }

    @Test
    void aControllerThatHasStoodStillFirstReadsTheHeartbeatsThatWait() {
        ScriptedCluster.play(
                Layout.Kind.ELECTED,
                3,
                cluster -> {
                    int epoch = cluster.group().epoch();

                    for (int millis = 1200; millis <= 1700; millis += 5) {
                        cluster.restartControllers(0); // for other clocks and other phases
                        cluster.pass(3);
                        cluster.controllers.freezeLeader(millis * Timeline.MILLISECOND);
                        cluster.pass(3);

                        assertEquals(epoch, cluster.group().epoch(), millis + " ms");
                    }
                });
    }

    @Test
    void anElectionThatIsAskedForDuringAStallReplacesNobody() {
        ScriptedCluster.play(
                Layout.Kind.ELECTED,
                3,
                cluster -> {
                    int epoch = cluster.group().epoch();
                    var header =
                            new ElectMasterRequestHeader(
                                    BrokerHost.CLUSTER, BrokerHost.NAME, 2, false);
                    for (int round = 0; round < 5; round++) {
                        // The heartbeats of the master are the last to be read.
                        cluster.separate(
                                cluster.brokers.get(0),
                                ControllerGroup.HOSTS,
                                1650 * Timeline.MILLISECOND);
                        cluster.controllers.freezeLeader(1700 * Timeline.MILLISECOND);
                        cluster.pass(1);
                        cluster.call(
                                cluster.controller(),
                                RemotingCommand.request(
                                        RequestCode.CONTROLLER_ELECT_MASTER, header));
                        cluster.pass(3);

                        assertEquals(epoch, cluster.group().epoch());
                    }
                });
    }

    @Test
    void aControllerThatStandsStillAgainAndAgainReplacesAFrozenMaster() {
        ScriptedCluster.play(
                Layout.Kind.ELECTED,
                3,
                cluster -> {
                    BrokerHost master = cluster.brokers.get(0);
                    master.process().freeze(ScriptedCluster.FOR_GOOD);

                    for (int round = 0; round < 8; round++) {
                        cluster.controllers.freezeLeader(600 * Timeline.MILLISECOND);
                        cluster.time.sleep(650 * Timeline.MILLISECOND);
                    }

                    assertTrue(cluster.group().hasMaster() && !cluster.isElected(master));
                });
    }
}
