package io.apogeemq.simulation;

import static io.apogeemq.simulation.ScriptedCluster.FOR_GOOD;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.ASYNC_FLUSH;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.flush.FlushConfig.FlushMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A master and its slave end with the same messages, though a record was lost or never written. */
class LogHolesTest {
    private static final Path CONFIRMED = BrokerHost.STORE.resolve("confirmedOffset");

    private ScriptedCluster cluster;
    private BrokerHost master;
    private BrokerHost slave;

    @Test
    void aSlaveRepairsDamageBehindItsCheckpointAndKeepsWhatOnlyItHas() {
        play(
                () -> {
                    slave.process().stall("checkpoint", FOR_GOOD);
                    cluster.pass(12); // one that was planned before still happens
                    List<Long> at = cluster.send(master, 20);
                    cluster.awaitMessages(slave, 20);
                    cluster.pass(12); // the master's checkpoint passes them
                    slave.kill(FOR_GOOD);

                    slave.zero(at.get(5), at.get(6));
                    master.zero(at.get(10), at.get(11));
                    slave.start();

                    cluster.awaitMessages(slave, 20);
                });
    }

    @Test
    void aMasterThatFindsNoNameServerAfterAPowerCutKeepsNoHole() {
        play(
                new Layout(Layout.Kind.ASYNC_MASTER, 2, 1, ASYNC_FLUSH, false, false),
                () -> {
                    master.process().stall("checkpoint", FOR_GOOD);
                    cluster.pass(12); // one that was planned before still happens
                    List<Long> at = cluster.send(master, 20);
                    cluster.pass(12);
                    List<String> sent = cluster.queue(master);
                    master.cutPower(FOR_GOOD);
                    master.zero(at.get(10), at.get(11));
                    List<String> others = List.of(NameServer.HOST, slave.ip());
                    cluster.separate(master, others, FOR_GOOD);

                    master.addSetting("logRepairTimeout=60s"); // waiting readers would hide a hole
                    master.start();
                    cluster.pass(160); // longer than its start and its readers wait for others
                    assertEquals(sent.subList(0, 10), cluster.queue(master));
                    cluster.separate(master, others, 0);
                    cluster.send(master, 1);

                    cluster.await("both have the same log", () -> master.log().equals(slave.log()));
                });
    }

    @Test
    void aSlaveDoesNotCountTheOffsetOfAFailedWrite() {
        play(
                () -> {
                    cluster.createTopic(master);
                    cluster.pass(2);
                    slave.kill(FOR_GOOD);
                    master.disk().fail();
                    assertEquals(Optional.empty(), cluster.trySend(master));
                    slave.start();
                    cluster.pass(5); // it copies the ends of the queues

                    master.kill(FOR_GOOD);
                    slave.configure(true);
                    slave.kill(Timeline.SECOND);
                    cluster.send(slave, 3);

                    cluster.awaitMessages(slave, 3);
                });
    }

    @ParameterizedTest
    @CsvSource({
        "SYNC_FLUSH, true",
        "SYNC_FLUSH, false",
        "ASYNC_FLUSH, true",
        "ASYNC_FLUSH, false",
        "MASTER_FLUSH, true",
        "MASTER_FLUSH, false"
    })
    void aSynchronousMasterKeepsWhatFollowsAHoleThatNobodyCanFill(
            FlushMode flush, boolean isSlaveEmptied) {
        playSynchronous(
                flush,
                at -> {
                    List<String> sent = cluster.queue(master);
                    slave.kill(FOR_GOOD);
                    cutPowerWithHole(at);
                    if (isSlaveEmptied) {
                        slave.replaceDisk(new SimulatedDisk(1));
                        slave.start();
                    }

                    master.start();
                    cluster.pass(160); // longer than its start waits for others

                    List<String> intact = new ArrayList<>(sent);
                    intact.remove(10);
                    assertEquals(
                            isSlaveEmptied ? intact : sent.subList(0, 10), cluster.queue(master));
                    if (!isSlaveEmptied) {
                        slave.start();
                        cluster.pass(40);
                        assertEquals(sent, cluster.queue(master));
                    }
                    cluster.send(master, 1);
                    cluster.awaitMessages(master, isSlaveEmptied ? 20 : 21);
                });
    }

    @ParameterizedTest
    @EnumSource
    void aSynchronousMasterFetchesTheEndOfASlaveWhoseLogEndsInTheHole(FlushMode flush) {
        playSynchronous(
                flush,
                at -> {
                    List<String> sent = cluster.queue(master);
                    slave.cutPower(FOR_GOOD);
                    slave.zero(at.get(11), at.get(19) + 1000); // as if it had never got them
                    slave.disk().damage(CONFIRMED, 0, new byte[Long.BYTES]);
                    cutPowerWithHole(at);

                    slave.start();
                    master.start();
                    cluster.pass(100);

                    assertEquals(sent.subList(0, 11), cluster.queue(master));
                    cluster.send(master, 1);
                });
    }

    @Test
    void aSlaveLetsNoConsumerSkipALostEndThatItsMasterHas() {
        playSynchronous(
                FlushMode.ASYNC_FLUSH,
                at -> {
                    slave.stop(FOR_GOOD);
                    cluster.await("it has stopped", slave::isDown);
                    slave.disk().truncate(BrokerHost.logFile(0), (int) (at.get(10) + 20));
                    slave.start();
                    slave.process().stall("ha-follow", 10 * Timeline.SECOND);
                    cluster.pass(2);

                    cluster.consume(slave);
                    cluster.pass(12);
                    cluster.consume(slave);

                    cluster.assertConsumed(slave, 20);
                });
    }

    /** The power cut has also taken the note of what was confirmed. */
    private void cutPowerWithHole(List<Long> at) {
        master.cutPower(FOR_GOOD);
        master.zero(at.get(10), at.get(11));
        master.disk().damage(CONFIRMED, 0, new byte[Long.BYTES]);
    }

    /** The script gets the offsets of 20 messages that are on both disks, behind the checkpoints. */
    private void playSynchronous(FlushMode flush, Consumer<List<Long>> script) {
        play(
                new Layout(Layout.Kind.SYNC_MASTER, 2, 1, flush, false, false),
                () -> {
                    cluster.brokers.forEach(it -> it.process().stall("checkpoint", FOR_GOOD));
                    cluster.pass(12); // one that was planned before still happens
                    List<Long> at = cluster.send(master, 20);
                    cluster.pass(12);
                    script.accept(at);
                });
    }

    private void play(Runnable script) {
        play(new Layout(Layout.Kind.ASYNC_MASTER, 2, 1, MASTER_FLUSH, false, false), script);
    }

    private void play(Layout layout, Runnable script) {
        ScriptedCluster.play(
                layout,
                started -> {
                    cluster = started;
                    master = cluster.brokers.get(0);
                    slave = cluster.brokers.get(1);
                    script.run();
                });
    }
}
