package io.apogeemq.broker.transaction;

import io.apogeemq.broker.delay.TimedWork;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in the op topic which half messages have ended, once a second, and saves how far both
 * topics are finished as offsets of the group CID_RMQ_SYS_TRANS. A start of this broker or of
 * RocketMQ continues there.
 *
 * <pre>
 * an op record: tag "d", body "17" (the queue offset of a half message)
 * </pre>
 *
 * Source: broker spec, "Transactional messages". RocketMQ 5 and our earlier releases write lists such as
 * "17,18,". RocketMQ 4 can't read those, and would deliver their transactions again.
 *
 * <p>An op record is written, and the offsets move, when the copies of its messages are flushed. So
 * neither is ever ahead of what a power cut leaves.
 *
 * <p>Threads: the thread {@code timer}.
 */
final class OpRecords implements TimedWork, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OpRecords.class);

    static final long INTERVAL_MILLIS = 1000;
    static final String GROUP = "CID_RMQ_SYS_TRANS";

    private static final int RECORDS_PER_RUN = 512; // they share an element of needed
    private static final int MOST_RUNS_AT_CLOSE = 4; // two are enough if nothing has to be retried
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);
    private static final MessageProperties TAGGED =
            MessageProperties.EMPTY.with(PropertyKeys.TAGS, "d");
    private static final byte[] PROPERTIES = TAGGED.encodeToBytes();

    /** A start may read so many op records in place of an {@link OpSummary}. */
    static final int RECORDS_PER_SUMMARY = 64;

    private final HalfMessages halves;
    private final MessageStore store;
    private final ConsumerOffsets offsets;
    private final HostAddress storeHost;
    private final Clock clock;
    private final AppendReceipt receipt = new AppendReceipt();

    /** Op records that name half messages which a start would read. */
    private final Deque<OpRecord> needed = new ArrayDeque<>();

    private HalfMessages.Ended batch; // waits until its copies are flushed; null: none
    private int recorded; // half messages of the batch that are in op records
    private long
            batchOpsFrom; // queue offset; no op record below it names a half message of the batch
    private long laterOpsFrom; // the same for those that ended later
    private long nextOp; // queue offset of the next op record
    private long summedUpAt; // nextOp at the last summary
    private byte[] lastProperties = PROPERTIES; // of the batch's last op record

    /** The first of a run of op records, and the last half message that the run names. */
    record OpRecord(long queueOffset, long lastHalf) {}

    OpRecords(
            HalfMessages halves,
            MessageStore store,
            ConsumerOffsets offsets,
            HostAddress storeHost,
            Clock clock) {
        this.halves = halves;
        this.store = store;
        this.offsets = offsets;
        this.storeHost = storeHost;
        this.clock = clock;
        this.nextOp = store.nextOffset(TopicName.TRANSACTION_OP, 0);
    }

    /** Adds an op record; in the order of the queue. */
    void found(long queueOffset, long lastHalf) {
        OpRecord run = needed.peekLast();
        if (run != null && queueOffset - run.queueOffset() < RECORDS_PER_RUN) {
            needed.removeLast();
            needed.add(new OpRecord(run.queueOffset(), Math.max(run.lastHalf(), lastHalf)));
        } else {
            needed.add(new OpRecord(queueOffset, lastHalf));
        }
    }

    @Override
    public long run() {
        boolean isDone = batch == null || (isFlushed(batch.copiesTo()) && record());
        if (isDone) {
            batchOpsFrom = laterOpsFrom;
            laterOpsFrom = store.nextOffset(TopicName.TRANSACTION_OP, 0);
            // First, so that whatever it calls ended is in this batch or an earlier one.
            lastProperties = isSummaryDue() ? withSummary() : PROPERTIES;
            HalfMessages.Ended ended = halves.takeEnded(store.offsets().max());
            batch = ended.queueOffsets().length == 0 ? null : ended;
            recorded = 0;
        }
        saveProgress();
        boolean isIdle = batch == null && !halves.hasEnded();
        return isIdle ? UNTIL_WOKEN : INTERVAL_MILLIS;
    }

    private boolean isSummaryDue() {
        long oldest = halves.nextUnended(0);
        int ended = halves.endedCount();
        return ended > 0
                && nextOp + ended - summedUpAt >= RECORDS_PER_SUMMARY
                && oldest != HalfMessages.NONE
                && halves.end() - oldest >= RECORDS_PER_SUMMARY;
    }

    private byte[] withSummary() {
        summedUpAt = nextOp + halves.endedCount();
        return TAGGED.with(OpSummary.PROPERTY, OpSummary.of(halves).text()).encodeToBytes();
    }

    /**
     * Records a rollback ahead of its batch, so that the answer can wait for it. Any thread.
     *
     * @param isStaged whether the caller's thread publishes the record
     */
    AppendReceipt recordRollback(long queueOffset, boolean isStaged) {
        AppendReceipt stored = new AppendReceipt();
        AppendRequest request = request(queueOffset, PROPERTIES);
        if (isStaged) {
            store.stage(request, stored);
        } else {
            store.append(request, stored);
        }
        return stored;
    }

    private AppendRequest request(long half, byte[] properties) {
        return AppendRequest.internal(
                TopicName.TRANSACTION_OP,
                storeHost,
                store.now(),
                Long.toString(half).getBytes(StandardCharsets.US_ASCII),
                properties);
    }

    private boolean isFlushed(long physicalOffset) {
        return store.flushed().value() >= physicalOffset;
    }

    /** Returns false if something could not be stored and has to be retried. */
    private boolean record() {
        long[] ended = batch.queueOffsets();
        for (; recorded < ended.length; recorded++) {
            byte[] properties = recorded == ended.length - 1 ? lastProperties : PROPERTIES;
            store.stage(request(ended[recorded], properties), receipt);
            if (!receipt.isStored()) {
                break;
            }
            found(receipt.queueOffset(), ended[recorded]);
            nextOp = receipt.queueOffset() + 1;
            if (nextOp % RECORDS_PER_RUN == 0) {
                store.publish();
            }
        }
        store.publish();
        return recorded == ended.length;
    }

    private void saveProgress() {
        long half = halves.firstUnrecorded();
        if (batch != null) {
            half = Math.min(half, batch.lowest());
        }
        while (!needed.isEmpty() && needed.peek().lastHalf() < half) {
            needed.remove();
        }
        long op = needed.isEmpty() ? nextOp : needed.peek().queueOffset();
        op = Math.min(op, batch == null ? laterOpsFrom : batchOpsFrom);
        // In this order: with the op offset ahead, RocketMQ would ask again for ended messages.
        save(TopicName.TRANSACTION_HALF, half);
        save(TopicName.TRANSACTION_OP, op);
    }

    private void save(String topic, long queueOffset) {
        if (queueOffset > 0) { // a broker without transactions has no such group
            offsets.commit(GROUP, topic, 0, queueOffset);
        }
    }

    /** No copy below this physical offset belongs to a half message without an op record. */
    long unrecordedCopiesFrom() {
        return Math.min(batch == null ? Long.MAX_VALUE : batch.copiesFrom(), halves.copiesFrom());
    }

    /**
     * Records everything, after the timer has stopped. If that fails, the next start finds the
     * copies in the log.
     */
    @Override
    public void close() {
        try {
            for (int i = 0; i < MOST_RUNS_AT_CLOSE && run() != UNTIL_WOKEN; i++) {
                clock.await(store.flush(), CLOSE_TIMEOUT);
            }
        } catch (CompletionException e) {
            log.warn("ends of transactions not recorded, the next start looks for them", e);
        }
    }
}
