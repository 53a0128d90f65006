package io.apogeemq.store.packed;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.message.BatchProperties;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PackedBatch;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.message.RecordFormatException;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.message.TagHash;
import io.apogeemq.store.append.Crc31;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.queue.ConsumeQueue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * A packed batch in memory, decompressed, from which records of its single messages are built. Message
 * i has the queue offset and the physical offset of the batch plus i, and the properties that it would
 * have in an ordinary topic.
 *
 * <p>Threads: immutable.
 */
public final class OpenBatch {
    private static final int BODY = 20; // in a message of a batch
    private static final int FLAG = 12;
    private static final byte[] TAGS = ascii(PropertyKeys.TAGS);
    private static final List<String> INHERITED =
            List.of(PropertyKeys.REGION, PropertyKeys.TRACE_ON, PropertyKeys.CLUSTER);

    private final String topic;
    private final int queueId;
    private final long queueOffset;
    private final long physicalOffset;
    private final byte[] header;
    private final byte[] encodedTopic; // with its length
    private final byte[] inherited;
    private final ByteBuffer messages;
    private final int[] starts; // of each message, and the end

    /**
     * @param record the bytes of the record that the scanner has just parsed
     * @throws RecordFormatException if the body is not a batch of as many messages as the record says
     */
    public OpenBatch(ByteBuffer record, RecordScanner scanner) {
        int sysFlag = scanner.sysFlag();
        topic = scanner.topic();
        queueId = scanner.queueId();
        queueOffset = scanner.queueOffset();
        physicalOffset = scanner.physicalOffset();
        header =
                new byte
                        [RecordLayout.headerBytes(
                                RecordLayout.bornHostBytes(sysFlag),
                                RecordLayout.storeHostBytes(sysFlag))];
        record.get(0, header);
        ByteBuffer.wrap(header)
                .putInt(
                        RecordLayout.SYS_FLAG,
                        SysFlag.withoutCompression(sysFlag) & ~PackedBatch.FLAGS);
        ByteBuffer body = record.slice(header.length, record.getInt(header.length - Integer.BYTES));
        encodedTopic =
                new byte
                        [RecordLayout.topicLengthBytes(record.getInt(RecordLayout.MAGIC))
                                + scanner.topicBytes()];
        record.get(header.length + body.capacity(), encodedTopic);
        inherited = inherited(scanner);

        ByteBuffer plain =
                PackedBatch.plain(sysFlag, body, PackedBatch.maxPlainBytes(body.capacity()));
        int count = PackedBatch.count(plain);
        if (count != scanner.messages() || count > scanner.recordBytes()) {
            throw new RecordFormatException(
                    ErrorCategory.CALLER,
                    "packed batch claims " + scanner.messages() + " messages, but has " + count);
        }
        messages = ByteBuffer.allocate(plain.remaining()).put(plain);
        starts = new int[count + 1];
        for (int i = 0; i < count; i++) {
            starts[i + 1] = starts[i] + messages.getInt(starts[i]);
        }
    }

    private static byte[] inherited(RecordScanner scanner) {
        MessageProperties.Builder all = MessageProperties.builder();
        for (String name : INHERITED) {
            String value = scanner.property(ascii(name));
            if (!value.isEmpty()) {
                all.put(name, value);
            }
        }
        return all.build().encodeToBytes();
    }

    public long physicalOffset() {
        return physicalOffset;
    }

    public long queueOffset() {
        return queueOffset;
    }

    public int count() {
        return starts.length - 1;
    }

    public int memoryBytes() {
        return messages.capacity() + starts.length * Integer.BYTES + inherited.length + 1024;
    }

    public boolean holds(ConsumeQueue queue, long offset) {
        return queueId == queue.queueId()
                && offset >= queueOffset
                && offset < queueOffset + count()
                && topic.equals(queue.topic());
    }

    public boolean isOf(RecordScanner record) {
        return queueId == record.queueId()
                && queueOffset == record.queueOffset()
                && record.hasTopic(topic);
    }

    public long tagHash(int index) {
        int from = propertiesAt(index);
        long found = PropertyScanner.find(messages.array(), from, starts[index + 1] - from, TAGS);
        return found == PropertyScanner.NOT_FOUND
                ? TagHash.NO_TAG
                : TagHash.of(
                        messages.array(),
                        PropertyScanner.position(found),
                        PropertyScanner.length(found));
    }

    public byte[] properties(int index) {
        byte[] text = messages.array();
        int end = starts[index + 1];
        int from = propertiesAt(index);
        byte[] kept = new byte[end - from + 1 + inherited.length];
        int length = BatchProperties.copyStaying(text, from, end, kept);
        if (length + inherited.length
                <= RecordLayout.MAX_PROPERTIES_BYTES - RecordLayout.RECORD_CRC_BYTES) {
            System.arraycopy(inherited, 0, kept, length, inherited.length);
            length += inherited.length;
        }
        length = Math.min(length, RecordLayout.MAX_PROPERTIES_BYTES); // without the last terminator
        return length == kept.length ? kept : Arrays.copyOf(kept, length);
    }

    /** The record of a message. */
    public byte[] record(int index, byte[] properties) {
        int body = bodyBytes(index);
        int bodyAt = starts[index] + BODY;
        int size = header.length + body + encodedTopic.length + Short.BYTES + properties.length;
        return ByteBuffer.allocate(size)
                .put(header)
                .put(messages.array(), bodyAt, body)
                .put(encodedTopic)
                .putShort((short) properties.length)
                .put(properties)
                .putInt(RecordLayout.TOTAL_SIZE, size)
                .putInt(RecordLayout.BODY_CRC, Crc31.of(messages.array(), bodyAt, body))
                .putInt(RecordLayout.FLAG, messages.getInt(starts[index] + FLAG))
                .putLong(RecordLayout.QUEUE_OFFSET, queueOffset + index)
                .putLong(RecordLayout.PHYSICAL_OFFSET, physicalOffset + index)
                .putInt(header.length - Integer.BYTES, body)
                .array();
    }

    private int bodyBytes(int index) {
        return messages.getInt(starts[index] + BODY - Integer.BYTES);
    }

    private int propertiesAt(int index) {
        return starts[index] + BODY + bodyBytes(index) + Short.BYTES;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
