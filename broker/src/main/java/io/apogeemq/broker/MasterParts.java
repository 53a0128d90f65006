package io.apogeemq.broker;

import io.apogeemq.broker.backup.BackupProcessor;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.delay.RecallProcessor;
import io.apogeemq.broker.delay.TimerAdmin;
import io.apogeemq.broker.delay.Timers;
import io.apogeemq.broker.group.LockKeeper;
import io.apogeemq.broker.group.RetryRules;
import io.apogeemq.broker.lock.LockJournal;
import io.apogeemq.broker.redrive.RedriveProcessor;
import io.apogeemq.broker.replication.MasterTables;
import io.apogeemq.broker.replication.Replication;
import io.apogeemq.broker.retry.SendBackProcessor;
import io.apogeemq.broker.send.AckPolicy;
import io.apogeemq.broker.send.ReplyMessageProcessor;
import io.apogeemq.broker.send.SendProcessor;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.HostAddress;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * What only a master does: accepts messages, and delivers those that wait for their time.
 *
 * <p>Threads: built, started and closed by one thread.
 */
final class MasterParts implements AutoCloseable {
    private final BrokerConfig config;
    private final BrokerTables tables;
    private final MessageStore store;
    private final Executor admin;
    private final Executor coldRead;
    private final Clock clock;
    private final AckPolicy ackPolicy;
    private final Deliveries deliveries;
    private final Optional<LockJournal> lockJournal; // if elected

    /** Call before the store accepts messages. */
    MasterParts(
            BrokerConfig config,
            BrokerTables tables,
            MessageStore store,
            Replication replication,
            Executor admin,
            Executor coldRead,
            ScheduledExecutorService scheduler,
            Machine machine) {
        this.config = config;
        this.tables = tables;
        this.store = store;
        this.clock = machine.clock();
        this.admin = admin;
        this.coldRead = coldRead;
        this.ackPolicy =
                new AckPolicy(
                        config.send(), store.confirmed(), replication.replicas(), scheduler, clock);
        // A store that was opened again for this role has the limit of the start.
        store.limitMessageSize(config.store().maxMessageBytes());
        HostAddress host = config.identity().storeHost();
        this.lockJournal =
                config.failover()
                        .map(it -> new LockJournal(tables.locks(), store, host, ackPolicy));
        this.deliveries =
                new Deliveries(
                        config, tables, store, ackPolicy, admin, coldRead, scheduler, clock,
                        machine);
    }

    BrokerRequests.MasterProcessors processors() {
        RetryRules retries =
                new RetryRules(config.send().delayLevels(), tables.groups(), tables.locks());
        SendProcessor send =
                new SendProcessor(
                        config.send(),
                        config.identity(),
                        store,
                        tables.topics(),
                        tables.live(),
                        tables.stats(),
                        retries,
                        deliveries.transactions().open(),
                        deliveries.timers()::count,
                        ackPolicy,
                        admin,
                        clock);
        tables.live()
                .onChange(
                        () -> {
                            BrokerConfig changed = config.with(tables.live().values());
                            store.limitMessageSize(changed.store().maxMessageBytes());
                            send.change(changed.send());
                            ackPolicy.change(changed.send());
                        });
        MasterTables copied =
                tables.forReplicas(store, deliveries::progress, deliveries.timers()::delivered);
        return new BrokerRequests.MasterProcessors(
                send,
                new SendBackProcessor(
                        store,
                        deliveries.copier(),
                        retries,
                        tables.topics(),
                        tables.consumers(),
                        tables.offsets(),
                        tables.live(),
                        ackPolicy.withinClientPatience(),
                        coldRead,
                        clock),
                new RecallProcessor(
                        store,
                        ackPolicy,
                        deliveries.timers(),
                        config.identity(),
                        config.send().regionId(),
                        clock),
                new ReplyMessageProcessor(
                        config.send(),
                        config.identity(),
                        tables.producers(),
                        send,
                        config.values().bool(BrokerConfigKeys.STORE_REPLY_MESSAGE_ENABLE)),
                deliveries.transactions().processor(),
                new TimerAdmin(store, deliveries.timers(), config.identity().brokerName()),
                deliveries.transactions().admin(),
                new RedriveProcessor(
                        deliveries.redrives(), store, ackPolicy.withinClientPatience()),
                new BackupProcessor(store, copied::all),
                copied);
    }

    LockKeeper lockKeeper() {
        return lockJournal.isPresent() ? lockJournal.get() : LockKeeper.IN_MEMORY;
    }

    Timers timers() {
        return deliveries.timers();
    }

    /** A message has become visible. Hot: on the dispatch thread, for every message. */
    void onArrival(String topic, int queueId) {
        deliveries.onArrival(topic, queueId);
    }

    void start() {
        lockJournal.ifPresent(journal -> journal.start(admin));
        deliveries.start();
    }

    @Override
    public void close() {
        deliveries.close();
    }
}
