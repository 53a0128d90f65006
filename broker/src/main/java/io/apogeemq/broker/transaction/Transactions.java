package io.apogeemq.broker.transaction;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.delay.Deliveries;
import io.apogeemq.broker.delay.TimerThread;
import io.apogeemq.broker.group.ProducerGroups;
import io.apogeemq.broker.group.RemoteProducers;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.send.OpenTransactions;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The transactions of a broker: builds the parts of this package and finds the open transactions.
 *
 * <p>Threads: built before the store accepts messages; tasks of the thread {@code timer}.
 */
public final class Transactions implements Deliveries.Guest {
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    private final HalfMessages halves = new HalfMessages();
    private final ConsumerOffsets offsets;
    private final MessageStore store;
    private final LiveConfig live;
    private final OpRecords opRecords;
    private final EndTransactionProcessor processor;
    private final TransactionAdmin admin;
    private final TimerThread.Task carrying;

    /** What transactions need of the rest of the broker. */
    public record Environment(
            BrokerIdentity identity,
            LiveConfig live,
            MessageStore store,
            MessageCopier copier,
            ConsumerOffsets offsets,
            ProducerGroups producers,
            RemoteProducers remoteProducers,
            AckPolicy ackPolicy,
            BrokerStats stats,
            Executor coldRead,
            Clock clock) {}

    /**
     * @param copiedBelow physical offset below which all copies are part of the saved progress
     */
    public Transactions(Environment broker, TimerThread timer, long copiedBelow) {
        BrokerIdentity identity = broker.identity;
        this.offsets = broker.offsets;
        this.store = broker.store;
        this.live = broker.live;
        HalfReader reader = new HalfReader(store);
        this.opRecords = new OpRecords(halves, store, offsets, identity.storeHost(), broker.clock);
        new HalfRecovery(store, offsets, halves, opRecords).run(copiedBelow);
        TimerThread.Task recording = timer.add("op records", opRecords);
        HalfEnding ending =
                new HalfEnding(
                        halves,
                        broker.copier,
                        () -> recording.runWithin(OpRecords.INTERVAL_MILLIS));
        LogThrottle refusals = new LogThrottle(LOG_INTERVAL, broker.clock);
        CheckPace pace = new CheckPace();
        TransactionChecker checker =
                new TransactionChecker(
                        halves,
                        reader,
                        ending,
                        new CheckRequests(
                                broker.producers, broker.remoteProducers, identity.brokerName()),
                        pace,
                        store,
                        () -> TransactionConfig.read(broker.live.values()),
                        refusals);
        TimerThread.Task checks = timer.add("transaction checks", checker);
        broker.live.onChange(
                () ->
                        checks.runWithin(
                                TransactionConfig.read(broker.live.values())
                                        .interval()
                                        .toMillis()));
        TimerThread.Task backlogs = timer.add("waiting checks", checker::askBacklogs);
        pace.onRoom(() -> backlogs.runWithin(0));
        this.carrying = timer.add("old transactions", checker::carryForward);
        this.admin =
                new TransactionAdmin(
                        halves,
                        reader,
                        broker.copier,
                        store,
                        broker.ackPolicy.withinClientPatience());
        this.processor =
                new EndTransactionProcessor(
                        store,
                        halves,
                        reader,
                        ending,
                        opRecords,
                        pace,
                        broker.producers,
                        broker.ackPolicy,
                        broker.stats,
                        broker.coldRead,
                        refusals);
    }

    /** Handles requests of administrators. */
    public TransactionAdmin admin() {
        return admin;
    }

    /** Where sends register half messages. */
    public OpenTransactions open() {
        return new SentHalves(halves, new HalfReader(store), store, live);
    }

    /** Reads the open transactions; may wait for the disk. */
    public OpenHalves count() {
        return new OpenHalves(halves, new HalfReader(store), store);
    }

    /** Handles END_TRANSACTION. */
    public EndTransactionProcessor processor() {
        return processor;
    }

    /** Physical offset of the oldest record that a start would need; 2^63-1 if there is none. */
    public long oldestNeeded() {
        // After a crash the saved offset can point into a file that is deleted.
        long saved = offsets.committed(OpRecords.GROUP, TopicName.TRANSACTION_HALF, 0);
        long first = Math.max(saved, store.minOffset(TopicName.TRANSACTION_HALF, 0));
        return store.physicalOffset(TopicName.TRANSACTION_HALF, 0, first);
    }

    /** Has half messages moved out of the log files that a full disk needs back. */
    public void carryForward() {
        carrying.runWithin(0);
    }

    /** No copy below this physical offset lacks its op record. */
    @Override
    public long unrecordedCopiesFrom() {
        return opRecords.unrecordedCopiesFrom();
    }

    /** Records the last ends, after the timer has stopped. A successor finds their copies in the log. */
    @Override
    public void close(boolean hasSuccessor) {
        halves.repayAll();
        if (!hasSuccessor) {
            opRecords.close();
        }
    }
}
