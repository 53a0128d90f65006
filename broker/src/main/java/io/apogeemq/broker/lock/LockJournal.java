package io.apogeemq.broker.lock;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.ack.Replicas;
import io.apogeemq.broker.group.LockKeeper;
import io.apogeemq.broker.group.QueueLocks;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.lock.LockBatchRequestBody;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreException;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.read.TimeBoundary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the queue locks of an elected master to the next one, through the topic rmq_sys_QUEUE_LOCKS.
 * Each grant, renewal and release is a record with the body of the request. A grant is acknowledged
 * like a message, so every broker that can be elected has it, and a replaced master grants nothing. While that is
 * slow, {@link Covers} stand for the grants.
 *
 * <p>A restored lock lasts for the rest of its lease. A former slave allows for a clock that is ahead of its master's.
 * After a start that is not known, but clients give up a lock after half of its lease, so clocks may differ by 30 s.
 *
 * <p>Threads: safe for any thread.
 */
public final class LockJournal implements LockKeeper {
    private static final Logger log = LoggerFactory.getLogger(LockJournal.class);

    private static final String TOPIC = TopicName.QUEUE_LOCKS;
    private static final int QUEUES_PER_RECORD = 64;
    private static final int MAX_EARLY_QUEUES = 10_000;
    private static final String RELEASED = "RELEASED";
    private static final byte[] OF_GRANT = {};
    private static final byte[] OF_RELEASE =
            MessageProperties.EMPTY.with(RELEASED, "true").encodeToBytes();

    private final QueueLocks locks;
    private final MessageStore store;
    private final HostAddress host;
    private final AckPolicy ackPolicy;
    private final Covers covers;
    private final List<LockBatchRequestBody> earlyUnlocks = new ArrayList<>(); // guarded by this
    private int earlyQueues; // guarded by this
    private volatile boolean isRestored; // written under this

    /** @param host this broker */
    public LockJournal(
            QueueLocks locks,
            MessageStore store,
            HostAddress host,
            AckPolicy ackPolicy,
            BooleanSupplier isResigning,
            ScheduledExecutorService timer,
            Workers workers,
            Clock clock) {
        this.covers =
                new Covers(
                        locks,
                        new Records(ackPolicy.replicas(), isResigning),
                        timer,
                        workers,
                        clock);
        this.locks = locks;
        this.store = store;
        this.host = host;
        this.ackPolicy = ackPolicy.withinClientPatience();
    }

    /** Restores the locks of earlier masters as soon as their records can be read. */
    public void start(Executor reader) {
        store.dispatched().reach(store.offsets().max()).thenRunAsync(this::restore, reader);
    }

    private void restore() {
        try {
            long since =
                    store.now()
                            - QueueLocks.LEASE_TIME.plus(Covers.VALIDITY).toMillis()
                            - clockLeadMillis();
            store.readToEnd(
                    TOPIC,
                    0,
                    Math.max(0, store.offsetByTime(TOPIC, 0, since, TimeBoundary.LOWER)),
                    slice ->
                            RecordDecoder.decodeAll(slice.buffer().duplicate())
                                    .forEach(this::apply));
        } catch (RuntimeException e) { // otherwise no queue could ever be locked
            log.error(
                    "queue locks can't be restored, two orderly consumers may share a queue for 30 s",
                    e);
        }
        finishRestoring();
    }

    /** No lock is granted before these unlocks, so none of them frees a newer one. */
    private synchronized void finishRestoring() {
        earlyUnlocks.forEach(it -> locks.unlock(it.consumerGroup(), it.clientId(), it.mqSet()));
        earlyUnlocks.clear();
        isRestored = true;
    }

    private void apply(MessageExt record) {
        LockBatchRequestBody change = WireJson.read(record.body(), LockBatchRequestBody.class);
        if (record.properties().has(RELEASED)) {
            locks.unlock(change.consumerGroup(), change.clientId(), change.mqSet());
        } else {
            boolean isCover = change.clientId().equals(Covers.UNKNOWN_HOLDER);
            Duration age = isCover ? ageOf(record).minus(Covers.VALIDITY) : ageOf(record);
            locks.restore(change.consumerGroup(), change.clientId(), change.mqSet(), age);
        }
    }

    /** In doubt it is less. */
    private Duration ageOf(MessageExt record) {
        long age = store.ageMillis(record.physicalOffset(), record.storeTimestamp());
        boolean isOwn = HostAddress.of(record.storeHost()).isSameAs(host);
        return Duration.ofMillis(isOwn ? age : Math.max(0, age - clockLeadMillis()));
    }

    /** Limited, since a slave that has copied an old log seems far ahead too. */
    private long clockLeadMillis() {
        return Math.min(store.replicaLog().clockLeadMillis(), QueueLocks.LEASE_TIME.toMillis());
    }

    @Override
    public void requireReady() {
        if (!isRestored) {
            throw RequestRefused.unavailable(
                    "this broker has just become the master and does not know the locks yet, try again");
        }
    }

    @Override
    public void locked(LockBatchRequestBody held, Reply reply, Supplier<RemotingCommand> answer) {
        if (held.mqSet().isEmpty() || !covers.grant(held)) {
            reply.send(answer.get());
            return;
        }
        ackPolicy.acknowledge(
                store.offsets().max(),
                true,
                reply,
                new AckPolicy.Answers() {
                    @Override
                    public RemotingCommand safe() {
                        return answer.get();
                    }

                    @Override
                    public RemotingCommand unsure(int responseCode, String reason) {
                        return answer.get(); // every broker that can be elected has the grant
                    }

                    @Override
                    public RemotingCommand inDoubt(int responseCode, String reason) {
                        return RemotingCommand.response(
                                ResponseCode.SERVICE_NOT_AVAILABLE,
                                "the locks are not confirmed, another broker may be the master now; try again");
                    }
                });
    }

    /** Apache's client never repeats an unlock, so one that comes before the locks are restored is kept until then. */
    @Override
    public void unlock(QueueLocks held, LockBatchRequestBody given) {
        if (isRestored || !keepEarly(given)) {
            LockKeeper.super.unlock(held, given);
        }
        stage(given, OF_RELEASE);
        write();
    }

    private synchronized boolean keepEarly(LockBatchRequestBody given) {
        int queues = earlyQueues + Math.max(1, given.mqSet().size());
        if (isRestored || queues > MAX_EARLY_QUEUES) {
            return false;
        }
        earlyQueues = queues;
        earlyUnlocks.add(given);
        return true;
    }

    /** Tells the next master who holds the locks that were granted from memory. Call before a hand-over or a stop. */
    public void recordHolders() {
        covers.endAll();
    }

    /** A record that the store refuses is left out, and false is returned: a full disk must not stop consumers. */
    private boolean stage(LockBatchRequestBody change, byte[] properties) {
        boolean isWhole = true;
        List<MessageQueue> queues = change.mqSet().stream().distinct().toList();
        for (int from = 0; from < queues.size(); from += QUEUES_PER_RECORD) {
            int to = Math.min(from + QUEUES_PER_RECORD, queues.size());
            byte[] body = change.with(queues.subList(from, to)).toJson();
            var receipt = new AppendReceipt();
            store.stage(
                    AppendRequest.internal(TOPIC, host, store.now(), body, properties), receipt);
            isWhole &= receipt.isStored();
        }
        return isWhole;
    }

    private void write() {
        try {
            store.publish();
        } catch (StoreException e) {
            log.debug("locks are not journaled, since the store has stopped", e);
        }
    }

    private final class Records implements Covers.Journal {
        private final Replicas replicas;
        private final BooleanSupplier isResigning;

        Records(Replicas replicas, BooleanSupplier isResigning) {
            this.replicas = replicas;
            this.isResigning = isResigning;
        }

        @Override
        public boolean grant(LockBatchRequestBody held) {
            return stage(held, OF_GRANT);
        }

        @Override
        public void release(LockBatchRequestBody given) {
            stage(given, OF_RELEASE);
        }

        @Override
        public void write() {
            LockJournal.this.write();
        }

        @Override
        public boolean mayGrant() {
            return !isResigning.getAsBoolean();
        }

        @Override
        public long end() {
            long end = store.replicaLog().appendedOffset();
            replicas.mustConfirm(end);
            return end;
        }

        @Override
        public boolean isKnownToSuccessors(long end) {
            return end <= store.persistedOffset() && !replicas.mayDiscard(end);
        }
    }
}
