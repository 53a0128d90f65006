package io.apogeemq.broker.pop;

import io.apogeemq.broker.history.DeliveryNotes;
import io.apogeemq.broker.history.Note;
import io.apogeemq.broker.pull.LeasedRecords;
import io.apogeemq.broker.pull.UnorderedReads;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.PopMessageResponseHeader;
import io.apogeemq.remoting.protocol.pop.Receipt;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.read.EntryFilter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;

/**
 * The answer to one pop while it is collected: a run of records from each queue that gave some. Records go out
 * straight from the mapped log. Only retries are copied: they get the topic that was popped, their receipt and their
 * count.
 *
 * <p>Threads: one at a time. It holds slices of the log until {@link #toResponse} or {@link #takeBack}.
 */
final class PoppedRecords {
    /** For POP_CK with a broker name of usual length. */
    private static final int RECEIPT_BYTES = 256;

    /** @param attempts for each message; null if all are delivered from here for the first time */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Run(PopQueue queue, long[] offsets, int[] attempts, List<MappedSlice> slices) {}

    private final Leases.Grant grant;
    private final List<Run> runs = new ArrayList<>(2);
    private int messages;
    private int bytes;

    PoppedRecords(Leases.Grant grant) {
        this.grant = grant;
    }

    static boolean hasRoomForReceipt(Copy copy) {
        return copy.properties().length <= MessageProperties.MAX_BYTES - RECEIPT_BYTES;
    }

    Leases.Grant grant() {
        return grant;
    }

    int messages() {
        return messages;
    }

    int bytes() {
        return bytes;
    }

    /** Takes over the slices. */
    void add(PopQueue queue, long[] offsets, int[] attemptsOrNull, List<MappedSlice> slices) {
        runs.add(new Run(queue, offsets, attemptsOrNull, slices));
        messages += offsets.length;
        for (int i = 0; i < slices.size(); i++) {
            bytes += slices.get(i).length();
        }
    }

    boolean has(PopQueue queue) {
        for (int i = 0; i < runs.size(); i++) {
            if (runs.get(i).queue == queue) {
                return true;
            }
        }
        return false;
    }

    List<PopQueue> queues() {
        return runs.stream().map(Run::queue).toList();
    }

    boolean isCold(MessageReads store) {
        for (int i = 0; i < runs.size(); i++) {
            if (store.isCold(runs.get(i).slices.get(0).physicalOffset())) {
                return true;
            }
        }
        return false;
    }

    /** Hot. */
    void noteAsFetched(DeliveryNotes notes, String group, Reply client) {
        for (int i = 0; i < runs.size(); i++) {
            PopQueue queue = runs.get(i).queue;
            long[] offsets = runs.get(i).offsets;
            int first = 0;
            for (int k = 1; k <= offsets.length; k++) {
                if (k == offsets.length || offsets[k] != offsets[k - 1] + 1) {
                    notes.add(
                            Note.Kind.FETCHED,
                            group,
                            queue.topic(),
                            queue.queueId(),
                            offsets[first],
                            offsets[k - 1] + 1,
                            client,
                            EntryFilter.ALL,
                            0);
                    first = k;
                }
            }
        }
    }

    /** Hot. */
    void noteAsUnordered(UnorderedReads reads, Ask ask) {
        for (int i = 0; i < runs.size(); i++) {
            reads.popped(ask.parent(), ask.topic(), runs.get(i).slices);
        }
    }

    /** The pop gets none of them: the next one does. */
    void takeBack() {
        for (Run run : runs) {
            run.slices.forEach(MappedSlice::close);
            for (long offset : run.offsets) {
                run.queue.receipts().takeBack(offset, grant.popTime());
            }
        }
        runs.clear();
    }

    RemotingCommand toResponse(String brokerName, long restNum) {
        var starts = new StringBuilder(24 * runs.size());
        var offsets = new StringBuilder(8 * runs.size() + 12 * messages);
        for (int i = 0; i < runs.size(); i++) {
            Run run = runs.get(i);
            entry(starts, run).append(run.queue.queueId()).append(' ').append(run.offsets[0]);
            entry(offsets, run).append(run.queue.queueId());
            for (int k = 0; k < run.offsets.length; k++) {
                offsets.append(k == 0 ? ' ' : ',').append(run.offsets[k]);
            }
        }
        var header =
                new PopMessageResponseHeader(
                        grant.popTime(),
                        invisibleTime(),
                        reviveQid(),
                        restNum,
                        starts.toString(),
                        offsets.toString(),
                        grant.isOrderly() ? orderCounts() : "");
        return RemotingCommand.response(ResponseCode.SUCCESS, "FOUND", header, body(brokerName));
    }

    /** The answer to a lite pop: the records as they are stored, which name their channels, and a count for each. */
    RemotingCommand toLiteResponse() {
        var counts = new StringJoiner(";");
        List<MappedSlice> slices = new ArrayList<>();
        for (Run run : runs) {
            slices.addAll(run.slices);
            for (int k = 0; k < run.offsets.length; k++) {
                counts.add(run.attempts == null ? "0" : Integer.toString(run.attempts[k]));
            }
        }
        var header =
                new PopMessageResponseHeader(
                        grant.popTime(),
                        invisibleTime(),
                        Receipt.ORDERLY,
                        0,
                        "",
                        "",
                        counts.toString());
        return RemotingCommand.response(
                ResponseCode.SUCCESS, "FOUND", header, LeasedRecords.of(slices));
    }

    private String orderCounts() {
        var counts = new StringBuilder();
        for (Run run : runs) {
            // The records of a retry topic have the whole count, which clients would overwrite.
            int[] attempts =
                    run.attempts == null || run.queue.mark() != TopicMark.ORIGINAL
                            ? new int[run.offsets.length]
                            : run.attempts;
            for (int k = 0; k < attempts.length; k++) {
                entry(counts, run)
                        .append("qo")
                        .append(run.queue.queueId())
                        .append('%')
                        .append(run.offsets[k])
                        .append(' ')
                        .append(attempts[k]);
            }
            entry(counts, run)
                    .append(run.queue.queueId())
                    .append(' ')
                    .append(Arrays.stream(attempts).min().orElseThrow());
        }
        return counts.toString();
    }

    private static StringBuilder entry(StringBuilder info, Run run) {
        return info.append(info.isEmpty() ? "" : ";").append(run.queue.mark().code()).append(' ');
    }

    private ByteBuf body(String brokerName) {
        if (runs.size() == 1 && !isChanged(runs.get(0))) {
            return LeasedRecords.of(runs.get(0).slices);
        }
        List<MappedSlice> unchanged = new ArrayList<>();
        List<ByteBuf> parts = new ArrayList<>();
        for (Run run : runs) {
            if (isChanged(run)) {
                if (!unchanged.isEmpty()) { // consumers begin with the first record
                    parts.add(LeasedRecords.of(unchanged));
                    unchanged = new ArrayList<>();
                }
                addChanged(run, brokerName, parts);
            } else {
                unchanged.addAll(run.slices);
            }
        }
        if (!unchanged.isEmpty()) {
            parts.add(LeasedRecords.of(unchanged));
        }
        return parts.size() == 1
                ? parts.get(0)
                : Unpooled.wrappedBuffer(parts.size(), parts.toArray(ByteBuf[]::new));
    }

    private static boolean isChanged(Run run) {
        return needsReceipts(run.queue) || run.attempts != null;
    }

    /** Whether a client can't tell from a record where it was popped. */
    private static boolean needsReceipts(PopQueue queue) {
        return queue.mark() != TopicMark.ORIGINAL || LightQueueName.isLight(queue.topic());
    }

    private void addChanged(Run run, String brokerName, List<ByteBuf> parts) {
        int index = 0;
        for (MappedSlice slice : run.slices) {
            for (SourceRecord record : SourceRecord.allOf(slice)) {
                parts.add(Unpooled.wrappedBuffer(changed(run, index++, record, brokerName)));
            }
            slice.close();
        }
    }

    private byte[] changed(Run run, int index, SourceRecord record, String brokerName) {
        PopQueue queue = run.queue;
        byte[] properties = record.encodedProperties();
        if (needsReceipts(queue)) {
            var receipt =
                    new Receipt(
                            run.offsets[0],
                            grant.popTime(),
                            invisibleTime(),
                            reviveQid(),
                            queue.mark(),
                            brokerName,
                            queue.queueId(),
                            run.offsets[index]);
            properties = withReceipt(record, receipt);
        }
        byte[] encoded = record.encodedAsIn(queue.owner().topic(), queue.queueId(), properties);
        if (run.attempts != null) {
            int at =
                    RecordLayout.reconsumeTimes(
                            RecordLayout.bornHostBytes(record.sysFlag()),
                            RecordLayout.storeHostBytes(record.sysFlag()));
            ByteBuffer.wrap(encoded).putInt(at, record.reconsumeTimes() + run.attempts[index]);
        }
        return encoded;
    }

    /** Our own copies leave room for it. In others the last properties give way: without it there is no ack. */
    private static byte[] withReceipt(SourceRecord record, Receipt receipt) {
        byte[] own =
                MessageProperties.EMPTY
                        .with(PropertyKeys.POP_CHECKPOINT, receipt.text())
                        .encodeToBytes();
        byte[] others =
                Copy.of(record, "", 0)
                        .without(PropertyKeys.POP_CHECKPOINT, PropertyKeys.RETRY_TOPIC)
                        .withMoreProperties(new byte[0])
                        .properties();
        int length = Math.min(others.length, MessageProperties.MAX_BYTES - own.length);
        while (length > 0 && others[length - 1] != MessageProperties.VALUE_END) {
            length--;
        }
        return ByteBuffer.allocate(length + own.length).put(others, 0, length).put(own).array();
    }

    private long invisibleTime() {
        return grant.deadline() - grant.popTime();
    }

    private int reviveQid() {
        return grant.isOrderly() ? Receipt.ORDERLY : 0;
    }
}
