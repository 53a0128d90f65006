package io.apogeemq.broker;

import io.apogeemq.broker.delay.TimerProgress;
import io.apogeemq.broker.failover.Election;
import io.apogeemq.broker.persist.JsonTable;
import io.apogeemq.broker.replication.Follower;
import io.apogeemq.broker.replication.GroupMembers;
import io.apogeemq.broker.replication.StoreChanges;
import io.apogeemq.broker.replication.TableCopies;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.offset.DelayOffsetTable;
import io.apogeemq.remoting.protocol.replica.ReplicaTables;
import io.apogeemq.store.MessageStore;
import java.util.Optional;

/**
 * What only a slave does: copies the log and the tables of its master.
 *
 * <p>Threads: built, started and closed by one thread.
 */
final class SlaveParts implements AutoCloseable {
    private final Follower follower;
    private final TableCopies tableCopies;
    private final Caller client;
    private final GroupMembers members;
    private final BrokerRequests.SlaveProcessors processors;

    /** @param election if a controller elects the master; otherwise name servers know it */
    SlaveParts(
            BrokerConfig config,
            BrokerTables tables,
            MessageStore store,
            Caller client,
            GroupMembers members,
            Optional<Election> election,
            StoreChanges changes,
            Machine machine) {
        this.client = client;
        this.members = members;
        this.follower =
                new Follower(
                        config.identity(),
                        store,
                        election.map(Election::epochs),
                        election.map(Election::master).orElse(members::master),
                        changes,
                        machine);
        TimerProgress timers = new TimerProgress(store);
        this.tableCopies =
                new TableCopies(
                        store,
                        follower,
                        tables.topics(),
                        tables.groups(),
                        tables.offsets(),
                        new JsonTable<>(
                                store.smallFiles(),
                                config.configDir().resolve("delayOffset.json"),
                                DelayOffsetTable::read),
                        timers,
                        changes,
                        machine);
        this.processors =
                new BrokerRequests.SlaveProcessors(
                        tables.forReplicas(
                                store, tableCopies::delayOffsets, () -> ReplicaTables.Timers.NONE),
                        timers,
                        config.identity().brokerId() == 0);
    }

    BrokerRequests.SlaveProcessors processors() {
        return processors;
    }

    /** The address of a configured master, if one is known. May wait for the network. */
    Optional<String> master() {
        return members.master().map(it -> it.address()).or(() -> follower.state().master());
    }

    Follower follower() {
        return follower;
    }

    void start() {
        follower.start();
        tableCopies.start();
    }

    @Override
    public void close() {
        client.close(); // or a name server that is frozen would delay the next role
        follower.close();
        tableCopies.close();
    }
}
