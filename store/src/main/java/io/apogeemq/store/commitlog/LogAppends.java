package io.apogeemq.store.commitlog;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.BatchOutcome;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.append.LightTargets;
import io.apogeemq.store.append.RefusalReason;
import io.apogeemq.store.append.SourceOffset;
import io.apogeemq.store.append.WriteGate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;

/**
 * Appends messages to the log, all or nothing. A record is encoded first; under the append lock it
 * gets its queue offset, physical offset and store time, and is copied to the write buffer. {@link
 * #publish} writes the buffer with one positional write.
 *
 * <p>Threads: any.
 */
public final class LogAppends {
    private final LogEnd end;
    private final LogSpace space;
    private final QueueOffsets queueOffsets;
    private final StoreTime time;
    private final RecentAppends recent;
    private final LightAppends light;
    private final WriteGate gate;
    private final int largestRecordBytes;
    private final ThreadLocal<Appender> appenders;
    private final LongAdder refused = new LongAdder();

    private volatile int maxMessageBytes;
    private volatile int maxBatchBytes;
    private volatile IntSupplier maxLightQueues = () -> Integer.MAX_VALUE;

    LogAppends(
            CommitLogConfig config,
            LogEnd end,
            LogSpace space,
            QueueOffsets queueOffsets,
            StoreTime time,
            RecentAppends recent,
            WriteGate gate) {
        this.end = end;
        this.space = space;
        this.queueOffsets = queueOffsets;
        this.time = time;
        this.recent = recent;
        this.gate = gate;
        this.light = new LightAppends(this, end, space, queueOffsets, time);
        this.largestRecordBytes = config.fileBytes() - RecordLayout.BLANK_BYTES;
        this.appenders = ThreadLocal.withInitial(() -> new Appender(config.appendPropertyCrc()));
        this.maxMessageBytes = config.maxMessageBytes();
        this.maxBatchBytes = config.maxBatchBytes();
    }

    public void limitLightQueues(IntSupplier max) {
        maxLightQueues = max;
    }

    /** Changes the limits of {@link CommitLogConfig}. Any thread. */
    public void limitSizes(int messageBytes, int batchBytes) {
        if (messageBytes <= 0 || batchBytes < messageBytes || batchBytes > largestRecordBytes) {
            throw new IllegalArgumentException(
                    "a log file can't hold a message of '" + messageBytes + "' bytes");
        }
        maxMessageBytes = messageBytes;
        maxBatchBytes = batchBytes;
    }

    /**
     * Appends one message. Hot path: no allocation, one copy under one lock, no system call except
     * the clock. The message is visible and may be acknowledged after {@link #publish}.
     */
    public void stage(AppendRequest request, AppendReceipt receipt) {
        int bodyLength = request.body().remaining();
        QueueOffsets.OfTopic topic = queueOffsets.topic(request.topic());
        RefusalReason bad = check(topic.utf8().length, request.queueId());
        boolean isCopy = request.preparedTransactionOffset() != 0; // the limit may be lower by now
        if (bad == null && bodyLength > maxMessageBytes && !isCopy) {
            bad = RefusalReason.MESSAGE_TOO_LARGE;
        }
        if (bad != null) {
            refuse(receipt, bad, Refusals.text(bad, request, maxMessageBytes));
            return;
        }
        Appender appender = appenders.get();
        RecordWriter writer = appender.record();
        if (!writer.compose(request, topic.utf8())) {
            bad = RefusalReason.PROPERTIES_TOO_LARGE;
            refuse(receipt, bad, Refusals.text(bad, request, maxMessageBytes));
            return;
        }
        if (writer.namesLightQueues() && mayEnterLightQueues(request)) {
            // The places that a copy brings along are those of its original.
            // A delivery is not limited: it would hold up all that are due after it.
            boolean isDelivery = SourceOffset.isSource(request.preparedTransactionOffset());
            int limit = isDelivery ? Integer.MAX_VALUE : maxLightQueues.getAsInt();
            var targets = new LightTargets(LightQueues.wantedBy(request), Set.of(), limit);
            light.stage(request, targets, true, appender, receipt);
            return;
        }
        int recordBytes = writer.recordBytes();
        boolean isPlain = isPlain(request.sysFlag());
        boolean numbered = SysFlag.isQueued(request.sysFlag());

        Optional<LogSpace.Refusal> refusal =
                space.lockWithRoom(
                        recordBytes, isCopy || (!gate.isOpen() && isJournal(request.topic())));
        if (refusal.isPresent()) {
            refuse(receipt, refusal.get().reason(), refusal.get().detail());
            return;
        }
        long at;
        long queueOffset;
        long storeTimestamp;
        try {
            at = end.appendedOffset();
            topic = queueOffsets.current(topic, request.topic());
            queueOffset = numbered ? topic.next(request.queueId()) : 0;
            storeTimestamp = time.next();
            WriteBuffer waiting = end.buffer();
            writer.copyTo(waiting.bytes(), waiting.length(), queueOffset, at, storeTimestamp);
            if (numbered) {
                topic.numbered(request.queueId(), queueOffset + 1, at);
            }
            if (isPlain) {
                recent.add(
                        request.topic(),
                        request.queueId(),
                        queueOffset,
                        at,
                        recordBytes,
                        storeTimestamp,
                        writer.keys());
            }
            end.staged(recordBytes);
        } finally {
            end.unlock();
        }
        appender.appendedUpTo(at + recordBytes);
        receipt.stored(at, queueOffset, recordBytes, storeTimestamp);
    }

    private static boolean mayEnterLightQueues(AppendRequest request) {
        return SysFlag.isQueued(request.sysFlag()) && LightQueues.mayHaveThem(request.topic());
    }

    /** Appends a new message, with the next offset of each of its light queues. */
    public void stage(AppendRequest request, LightTargets targets, AppendReceipt receipt) {
        RefusalReason bad =
                mayEnterLightQueues(request)
                        ? check(
                                queueOffsets.topic(request.topic()).utf8().length,
                                request.queueId())
                        : RefusalReason.BAD_ADDRESS;
        if (bad == null && request.body().remaining() > maxMessageBytes) {
            bad = RefusalReason.MESSAGE_TOO_LARGE;
        }
        if (bad == null) {
            light.stage(request, targets, false, appenders.get(), receipt);
        } else {
            refuse(receipt, bad, Refusals.text(bad, request, maxMessageBytes));
        }
    }

    /** Appends a record that deletes those of the light queues that are idle since a time; returns them. */
    public List<String> stageDeletion(
            List<String> names, long sentBeforeMillis, HostAddress host, AppendReceipt receipt) {
        return light.stageDeletion(names, sentBeforeMillis, host, appenders.get(), receipt);
    }

    /** Appends a client batch: all messages contiguously in one file, or none. */
    public BatchOutcome stageBatch(BatchAppendRequest request) {
        QueueOffsets.OfTopic topic = queueOffsets.topic(request.topic());
        RefusalReason bad = check(topic.utf8().length, request.queueId());
        if (bad != null) {
            return refuseBatch(bad, Refusals.text(bad, request.topic(), request.queueId()));
        }
        Appender appender = appenders.get();
        BatchWriter writer = appender.batch();
        int maxBytes = Math.min(largestRecordBytes, maxBatchBytes);
        if (!writer.compose(request, topic.utf8(), maxBytes, largestRecordBytes)) {
            return refuseBatch(writer.problem(), writer.problemText());
        }
        int totalBytes = writer.totalBytes();
        boolean isPlain = isPlain(request.sysFlag());
        int step = SysFlag.isQueued(request.sysFlag()) ? 1 : 0;

        Optional<LogSpace.Refusal> refusal = space.lockWithRoom(totalBytes, false);
        if (refusal.isPresent()) {
            return refuseBatch(refusal.get().reason(), refusal.get().detail());
        }
        long at;
        long firstQueueOffset;
        long storeTimestamp;
        try {
            at = end.appendedOffset();
            topic = queueOffsets.current(topic, request.topic());
            firstQueueOffset = step == 0 ? 0 : topic.next(request.queueId());
            storeTimestamp = time.next();
            WriteBuffer waiting = end.buffer();
            writer.copyTo(
                    waiting.bytes(), waiting.length(), firstQueueOffset, step, at, storeTimestamp);
            if (step > 0) {
                topic.numbered(request.queueId(), firstQueueOffset + writer.count(), at);
            }
            if (isPlain) {
                writer.tell(recent, request, firstQueueOffset, at, storeTimestamp);
            }
            end.staged(totalBytes);
        } finally {
            end.unlock();
        }
        appender.appendedUpTo(at + totalBytes);
        return new BatchOutcome.Appended(
                writer.physicalOffsets(at), firstQueueOffset, at + totalBytes, storeTimestamp);
    }

    /** Appends a batch as one record, which takes a queue offset for each of its messages. */
    public void stagePacked(AppendRequest batch, int messages, AppendReceipt receipt) {
        QueueOffsets.OfTopic topic = queueOffsets.topic(batch.topic());
        Appender appender = appenders.get();
        PackedWriter writer = appender.packed();
        RefusalReason bad = check(topic.utf8().length, batch.queueId());
        if (bad == null && batch.body().remaining() > maxMessageBytes) {
            bad = RefusalReason.MESSAGE_TOO_LARGE;
        }
        if (bad == null && !writer.compose(batch, messages, topic.utf8())) {
            bad = RefusalReason.PROPERTIES_TOO_LARGE;
        }
        if (bad != null) {
            refuse(receipt, bad, Refusals.text(bad, batch, maxMessageBytes));
            return;
        }
        int recordBytes = writer.recordBytes();
        Optional<LogSpace.Refusal> refusal = space.lockWithRoom(recordBytes, false);
        if (refusal.isPresent()) {
            refuse(receipt, refusal.get().reason(), refusal.get().detail());
            return;
        }
        try {
            long at = end.appendedOffset();
            topic = queueOffsets.current(topic, batch.topic());
            long queueOffset = topic.next(batch.queueId());
            long storeTimestamp = time.next();
            writer.copyTo(end.buffer(), batch.body(), queueOffset, at, storeTimestamp);
            topic.numbered(batch.queueId(), queueOffset + messages, at);
            end.staged(recordBytes);
            receipt.stored(at, queueOffset, recordBytes, storeTimestamp);
        } finally {
            end.unlock();
        }
        appender.appendedUpTo(receipt.endOffset());
    }

    int largestRecordBytes() {
        return largestRecordBytes;
    }

    /**
     * Writes all staged records, of any thread, and publishes them.
     *
     * @return whether this thread's records are in the log; if not, the gate is closed and none of
     *     them may be acknowledged
     */
    public boolean publish() {
        Appender appender = appenders.get();
        long mine = appender.appendedEnd();
        if (mine <= end.writtenOffset()) {
            return true;
        }
        end.drain();
        boolean isWritten = mine <= end.writtenOffset();
        appender.appendedUpTo(0);
        return isWritten;
    }

    /** Writes the records that other threads have staged. They still have to {@link #publish}. */
    public void writeStaged() {
        end.drain();
    }

    /** The store time that a record would get now. */
    public long now() {
        end.lock();
        try {
            return time.next();
        } finally {
            end.unlock();
        }
    }

    /** The broker's own small records are accepted as copies are: old files can't go without them. */
    private static boolean isJournal(String topic) {
        return topic.equals(TopicName.TRANSACTION_OP)
                || (topic.startsWith(TopicName.SYSTEM_PREFIX)
                        && !topic.equals(TopicName.TIMER_WHEEL));
    }

    /** Whether {@link RecentAppends} holds all that the dispatch needs for such a record. */
    static boolean isPlain(int sysFlag) {
        return (sysFlag & SysFlag.TRANSACTION_MASK) == 0 && !SysFlag.isOfPackedTopic(sysFlag);
    }

    private static RefusalReason check(int topicBytes, int queueId) {
        boolean good =
                topicBytes > 0
                        && topicBytes <= RecordLayout.MAX_TOPIC_BYTES
                        && queueId >= 0
                        && queueId <= AppendRequest.MAX_QUEUE_ID;
        return good ? null : RefusalReason.BAD_ADDRESS;
    }

    void refuse(AppendReceipt receipt, RefusalReason reason, String detail) {
        refused.increment();
        receipt.refused(reason, detail);
    }

    private BatchOutcome refuseBatch(RefusalReason reason, String detail) {
        refused.increment();
        return new BatchOutcome.Refused(reason, detail);
    }

    public long refusedAppends() {
        return refused.sum();
    }
}
