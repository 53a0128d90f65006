package io.apogeemq.store.commitlog;

import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.append.LightTargets;
import io.apogeemq.store.append.RefusalReason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Appends the records that change light queues. Their properties depend on the state of those queues, so
 * they are encoded under the append lock. The dispatch reads them from the log.
 *
 * <p>Threads: any.
 */
final class LightAppends {

    /** A record with the longest header and topic, and the names and ends of both properties. */
    private static final int MAX_OVERHEAD_BYTES = 512;

    private final LogAppends appends;
    private final LogEnd end;
    private final LogSpace space;
    private final QueueOffsets queueOffsets;
    private final LightNumbering numbering;
    private final StoreTime time;

    LightAppends(
            LogAppends appends,
            LogEnd end,
            LogSpace space,
            QueueOffsets queueOffsets,
            StoreTime time) {
        this.appends = appends;
        this.end = end;
        this.space = space;
        this.queueOffsets = queueOffsets;
        this.numbering = queueOffsets.light();
        this.time = time;
    }

    /** @param isCopy whether it was accepted before, so that it leaves out queues that it can't enter */
    void stage(
            AppendRequest request,
            LightTargets targets,
            boolean isCopy,
            Appender appender,
            AppendReceipt receipt) {
        byte[] others = LightQueues.otherProperties(request);
        int names = LightQueues.property("", targets.names()).length;
        int offsets = targets.names().size() * (LightQueues.MAX_DIGITS + 1);
        int most = Math.min(others.length + names + offsets, RecordLayout.MAX_PROPERTIES_BYTES);
        boolean hasSource = request.preparedTransactionOffset() != 0;
        if (!lock(request.body().remaining() + most, hasSource, receipt)) {
            return;
        }
        try {
            List<LightQueues.Place> places = new ArrayList<>(targets.names().size());
            if (place(request.topic(), targets, isCopy, places, receipt)
                    && write(with(request, properties(others, places)), appender, receipt)) {
                for (LightQueues.Place place : places) {
                    numbering.placed(
                            place.queue(),
                            place.queueOffset(),
                            request.topic(),
                            receipt.physicalOffset(),
                            receipt.storeTimestamp());
                }
            }
        } finally {
            end.unlock();
        }
    }

    /** Finds the next offset of each queue, or refuses. */
    private boolean place(
            String topic,
            LightTargets targets,
            boolean isCopy,
            List<LightQueues.Place> places,
            AppendReceipt receipt) {
        int created = 0;
        for (String name : targets.names()) {
            LightNumbering.Newest newest = numbering.newestOrNull(name);
            String parent = newest == null ? LightQueues.parentOf(name, topic) : newest.parent();
            if (parent.equals(topic) || targets.otherParents().contains(parent)) {
                // A queue that RocketMQ made goes on, even if its messages have expired.
                long next = newest == null ? queueOffsets.next(name, 0) : newest.nextOffset();
                places.add(new LightQueues.Place(name, next));
                created += newest == null ? 1 : 0;
            } else if (!isCopy) {
                appends.refuse(
                        receipt,
                        RefusalReason.BAD_ADDRESS,
                        "light queue '" + name + "' belongs to another topic than '" + topic + "'");
                return false;
            }
        }
        if (created > 0 && (long) numbering.count() + created > targets.maxQueues()) {
            appends.refuse(
                    receipt,
                    RefusalReason.TOO_MANY_LIGHT_QUEUES,
                    "the broker has room for "
                            + targets.maxQueues()
                            + " light queues: let idle ones expire, or raise maxLmqConsumeQueueNum"
                            + " and the heap");
            return false;
        }
        return true;
    }

    private static byte[] properties(byte[] others, List<LightQueues.Place> places) {
        List<String> names = new ArrayList<>(places.size());
        List<String> offsets = new ArrayList<>(places.size());
        for (LightQueues.Place place : places) {
            names.add(place.queue());
            offsets.add(Long.toString(place.queueOffset()));
        }
        byte[] first = LightQueues.property(PropertyKeys.INNER_MULTI_DISPATCH, names);
        byte[] second = LightQueues.property(PropertyKeys.INNER_MULTI_QUEUE_OFFSET, offsets);
        byte[] all = Arrays.copyOf(others, others.length + first.length + second.length);
        System.arraycopy(first, 0, all, others.length, first.length);
        System.arraycopy(second, 0, all, others.length + first.length, second.length);
        return all;
    }

    private static AppendRequest with(AppendRequest request, byte[] properties) {
        return new AppendRequest(
                request.topic(),
                request.queueId(),
                request.flag(),
                request.sysFlag(),
                request.bornTimestamp(),
                request.bornHost(),
                request.storeHost(),
                request.reconsumeTimes(),
                request.preparedTransactionOffset(),
                request.body(),
                request.bodyCrc(),
                properties,
                0,
                properties.length);
    }

    /** Returns the queues that it deletes: those that exist, and got no message since a time. */
    List<String> stageDeletion(
            List<String> names,
            long sentBeforeMillis,
            HostAddress host,
            Appender appender,
            AppendReceipt receipt) {
        if (!lock(LightQueues.property("", names).length, true, receipt)) {
            return List.of();
        }
        try {
            List<String> idle = new ArrayList<>();
            for (String name : names) {
                LightNumbering.Newest newest = numbering.newestOrNull(name);
                if (newest != null && newest.storeTimestamp() < sentBeforeMillis) {
                    idle.add(name);
                }
            }
            byte[] property = LightQueues.property(PropertyKeys.INNER_MULTI_DISPATCH, idle);
            var record =
                    AppendRequest.internal(
                            LightQueues.DELETIONS, host, time.next(), new byte[1], property);
            if (idle.isEmpty()) {
                receipt.stored(end.appendedOffset(), 0, 0, record.bornTimestamp());
            } else if (write(record, appender, receipt)) {
                idle.forEach(name -> numbering.appended(name, receipt.physicalOffset(), null));
            }
            return idle;
        } finally {
            end.unlock();
        }
    }

    private boolean lock(int contentBytes, boolean isCopy, AppendReceipt receipt) {
        Optional<LogSpace.Refusal> refusal =
                space.lockWithRoom(
                        Math.min(contentBytes + MAX_OVERHEAD_BYTES, appends.largestRecordBytes()),
                        isCopy);
        if (refusal.isPresent()) {
            appends.refuse(receipt, refusal.get().reason(), refusal.get().detail());
            return false;
        }
        numbering.catchUp();
        return true;
    }

    private boolean write(AppendRequest record, Appender appender, AppendReceipt receipt) {
        QueueOffsets.OfTopic topic = queueOffsets.topic(record.topic());
        RecordWriter writer = appender.record();
        if (!writer.compose(record, topic.utf8())
                || writer.recordBytes() > appends.largestRecordBytes()) {
            RefusalReason reason = RefusalReason.PROPERTIES_TOO_LARGE;
            appends.refuse(receipt, reason, Refusals.text(reason, record, 0));
            return false;
        }
        long at = end.appendedOffset();
        long queueOffset = topic.next(record.queueId());
        long storeTimestamp = time.next();
        WriteBuffer waiting = end.buffer();
        writer.copyTo(waiting.bytes(), waiting.length(), queueOffset, at, storeTimestamp);
        topic.numbered(record.queueId(), queueOffset + 1, at);
        end.staged(writer.recordBytes());
        appender.appendedUpTo(at + writer.recordBytes());
        receipt.stored(at, queueOffset, writer.recordBytes(), storeTimestamp);
        return true;
    }
}
