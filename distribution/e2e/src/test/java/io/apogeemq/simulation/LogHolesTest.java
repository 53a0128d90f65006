package io.apogeemq.simulation;

import static io.apogeemq.simulation.ScriptedCluster.FOR_GOOD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An asynchronous master and its slave end with the same messages, though a record was lost or never written. */
class LogHolesTest {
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

                    master.start();
                    cluster.pass(140); // longer than its start waits for others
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

    private void play(Runnable script) {
        ScriptedCluster.play(
                Layout.Kind.ASYNC_MASTER,
                2,
                started -> {
                    cluster = started;
                    master = cluster.brokers.get(0);
                    slave = cluster.brokers.get(1);
                    script.run();
                });
    }
}
