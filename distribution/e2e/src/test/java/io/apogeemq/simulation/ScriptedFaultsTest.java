package io.apogeemq.simulation;

import static io.apogeemq.simulation.ScriptedCluster.FOR_GOOD;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.ASYNC_FLUSH;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.SYNC_FLUSH;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Faults that few seeds of {@link SimulationTest} play. {@link Scenario} checks the promises meanwhile and afterwards. */
class ScriptedFaultsTest {

    @Test
    void aFormerMasterKeepsALogThatItsSuccessorNeverReachedUntilTheOperatorActs() {
        Scenario.play(
                new Layout(Layout.Kind.ASYNC_MASTER, 2, 1, SYNC_FLUSH, true, false),
                it -> {
                    BrokerHost master = it.promises.master();
                    BrokerHost slave = it.operator.slave();
                    it.separate(master, slave, FOR_GOOD);
                    it.await(
                            "retention has passed the slave",
                            () -> {
                                it.operator.deleteExpired();
                                return master.logStart() > slave.log().lastKey();
                            });

                    it.operator.promoteSlave(Timeline.SECOND);
                    List<String> kept = messagesOf(master);
                    it.separate(master, slave, 0);

                    it.await("it refuses to follow", () -> it.operator.isForeign(master));
                    it.time.check(messagesOf(master).equals(kept), () -> "its log has changed");
                });
    }

    @Test
    void aSendWaitsForTheSlowDiskOfASlave() {
        Scenario.play(
                new Layout(Layout.Kind.ELECTED, 2, 2, SYNC_FLUSH, false, false),
                it -> {
                    BrokerHost slave = it.operator.slave();

                    slave.process().stall("flush", 3 * Timeline.SECOND);

                    it.await("its flush lags", () -> lastFileIsUnflushed(slave));
                    it.time.sleep(3 * Timeline.SECOND);
                });
    }

    @Test
    void aFormerMasterShowsNobodyItsUnconfirmedTail() {
        Scenario.play(
                new Layout(Layout.Kind.ELECTED, 2, 2, MASTER_FLUSH, false, false),
                it -> {
                    BrokerHost master = it.promises.master();
                    BrokerHost slave = it.operator.slave();
                    it.separate(master, slave, FOR_GOOD);
                    it.time.sleep(Timeline.SECOND); // what was under way still arrives
                    it.await("it has a tail", () -> isAhead(master, slave));
                    master.kill(FOR_GOOD);
                    it.await("the slave is elected", () -> it.promises.master() == slave);
                    it.time.check(isAhead(master, slave), () -> "the slave has got the tail");

                    master.start();

                    it.await("it is a slave", () -> master.isRunning() && master.isSlave());
                    it.time.sleep(5 * Timeline.SECOND); // the consumer asks both brokers
                    it.separate(master, slave, 0);
                });
    }

    @Test
    void aSynchronousMasterFetchesWhatAPowerCutHasTaken() {
        Scenario.play(
                new Layout(Layout.Kind.SYNC_MASTER, 2, 1, ASYNC_FLUSH, false, false),
                it -> {
                    BrokerHost master = it.promises.master();
                    BrokerHost slave = it.operator.slave();
                    master.process().stall("flush", FOR_GOOD);
                    master.process().stall("checkpoint", FOR_GOOD);
                    it.time.sleep(2 * Timeline.SECOND); // a flush that was planned still happens
                    long file = master.log().lastKey();
                    long end = file + Mishaps.usedBytes(master.log().get(file));
                    int promised = it.promises.names().size();
                    it.await("more is confirmed", () -> it.promises.names().size() > promised + 10);

                    master.cutPower(Timeline.SECOND);
                    master.zero(end, file + BrokerHost.LOG_FILE_BYTES); // no later page survives

                    it.time.check(isAhead(slave, master), () -> "the master has lost nothing");
                    it.await("it claims to have all again", () -> !master.mayLackMessages());
                    it.promises.checkAll();
                });
    }

    private static boolean lastFileIsUnflushed(BrokerHost broker) {
        return !broker.isFlushedBelow(broker.log().lastKey() + BrokerHost.LOG_FILE_BYTES);
    }

    /** Only plain messages count, since consumers get no others at once. */
    private static boolean isAhead(BrokerHost one, BrokerHost other) {
        List<String> others = messagesOf(other);
        return messagesOf(one).stream().anyMatch(it -> it.startsWith("P") && !others.contains(it));
    }

    private static List<String> messagesOf(BrokerHost broker) {
        return broker.log().values().stream().flatMap(it -> Copies.namesIn(it).stream()).toList();
    }
}
