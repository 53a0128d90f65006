package io.apogeemq.store.commitlog;

import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.message.TagHash;
import io.apogeemq.store.append.SourceOffset;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;

/**
 * Checks and parses the record at a position of a log file.
 *
 * <p>Hot on the dispatch thread: no allocation; topic and properties are copied to reused arrays.
 *
 * <p>Threads: confined to one.
 */
public final class RecordScanner {

    /** What is at a position. */
    public enum RecordCheck {
        /** A valid record; the accessors describe it. */
        VALID,
        /** The filler that closes a file. */
        BLANK,
        /** Never written: 8 zero bytes, or too little room for more. */
        EMPTY,
        /** Not a valid record: torn or damaged. */
        DAMAGED
    }

    private static final byte[] TAGS = PropertyKeys.TAGS.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] DELAY = PropertyKeys.DELAY.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] INNER_NUM =
            PropertyKeys.INNER_NUM.getBytes(StandardCharsets.US_ASCII);

    /** RocketMQ counts them in two bytes. */
    private static final int MAX_BATCH_MESSAGES = Short.MAX_VALUE;

    private final LongSupplier checksumsFrom;
    private byte[] topic = new byte[RecordLayout.MAX_TOPIC_BYTES + 1];
    private byte[] properties = new byte[1024];

    private int recordBytes;
    private int queueId;
    private int sysFlag;
    private int topicBytes;
    private int propertiesBytes;
    private long queueOffset;
    private long physicalOffset;
    private long storeTimestamp;
    private long preparedTransactionOffset;
    private boolean hasChecksum;

    /** Accepts records without a checksum of the whole record, as RocketMQ writes them. */
    public RecordScanner() {
        this(() -> Long.MAX_VALUE);
    }

    /**
     * @param checksumsFrom from this physical offset on, a record without a checksum of the whole
     *     is damaged
     */
    public RecordScanner(LongSupplier checksumsFrom) {
        this.checksumsFrom = checksumsFrom;
    }

    /** A new scanner with the same rules. */
    public RecordScanner another() {
        return new RecordScanner(checksumsFrom);
    }

    /**
     * Checks and parses the record at a position.
     *
     * @param map a whole log file
     * @param limit end of the readable bytes, exclusive
     * @param expectedOffset physical offset of the position
     * @param verify whether to verify the checksum of the whole record, or that of the body if
     *     there is no other
     */
    public RecordCheck inspect(
            ByteBuffer map, int position, int limit, long expectedOffset, boolean verify) {
        int room = limit - position;
        if (room < RecordLayout.BLANK_BYTES) {
            return RecordCheck.EMPTY;
        }
        int size = map.getInt(position + RecordLayout.TOTAL_SIZE);
        int magic = map.getInt(position + RecordLayout.MAGIC);
        if (magic == RecordLayout.MAGIC_BLANK) {
            return size == room ? RecordCheck.BLANK : RecordCheck.DAMAGED;
        }
        if (size == 0 && magic == 0) {
            return RecordCheck.EMPTY;
        }
        if (!RecordLayout.isMessage(magic) || size < RecordLayout.MIN_RECORD_BYTES || size > room) {
            return RecordCheck.DAMAGED;
        }
        recordBytes = size;
        physicalOffset = map.getLong(position + RecordLayout.PHYSICAL_OFFSET);
        if (physicalOffset != expectedOffset) {
            return RecordCheck.DAMAGED;
        }
        return parse(map, position, magic, verify) ? RecordCheck.VALID : RecordCheck.DAMAGED;
    }

    private boolean parse(ByteBuffer map, int position, int magic, boolean verify) {
        queueId = map.getInt(position + RecordLayout.QUEUE_ID);
        queueOffset = map.getLong(position + RecordLayout.QUEUE_OFFSET);
        sysFlag = map.getInt(position + RecordLayout.SYS_FLAG);
        int bornHost = RecordLayout.bornHostBytes(sysFlag);
        int storeHost = RecordLayout.storeHostBytes(sysFlag);
        int body = RecordLayout.headerBytes(bornHost, storeHost);
        int end = recordBytes;
        if (body + 3 > end) {
            return false;
        }
        storeTimestamp = map.getLong(position + RecordLayout.storeTimestamp(bornHost));
        preparedTransactionOffset = map.getLong(position + body - 12);
        int bodyBytes = map.getInt(position + body - 4);
        int lengthBytes = RecordLayout.topicLengthBytes(magic);
        if (bodyBytes < 0 || bodyBytes > end - body - lengthBytes - 2) {
            return false;
        }
        int at = body + bodyBytes;
        topicBytes = lengthBytes == 1 ? map.get(position + at) : map.getShort(position + at);
        at += lengthBytes;
        if (topicBytes < 0 || topicBytes > end - at - 2) {
            return false;
        }
        topic = RecordWriter.atLeast(topic, topicBytes);
        map.get(position + at, topic, 0, topicBytes);
        at += topicBytes;
        propertiesBytes = map.getShort(position + at);
        at += 2;
        if (propertiesBytes < 0 || at + propertiesBytes != end) {
            return false;
        }
        properties = RecordWriter.atLeast(properties, propertiesBytes);
        map.get(position + at, properties, 0, propertiesBytes);
        boolean isGood = !verify || isIntact(map, position, body, bodyBytes);
        hasChecksum = RecordCrc.isAtEndOf(properties, propertiesBytes);
        if (hasChecksum) {
            propertiesBytes -= RecordCrc.BYTES; // not a property of the message
        }
        return isGood;
    }

    /** Verifies the checksum of the whole record, or that of the body if there is no other. */
    private boolean isIntact(ByteBuffer map, int position, int body, int bodyBytes) {
        if (propertiesBytes >= RecordCrc.BYTES) {
            RecordCrc.Found found = RecordCrc.check(map, position, position + recordBytes);
            if (found != RecordCrc.Found.NONE) {
                return found == RecordCrc.Found.RIGHT;
            }
        }
        return physicalOffset < checksumsFrom.getAsLong()
                && RecordCrc.of(map, position + body, bodyBytes)
                        == map.getInt(position + RecordLayout.BODY_CRC);
    }

    /** Whether a checksum covers the header too, and not only the body. */
    public boolean hasChecksum() {
        return hasChecksum;
    }

    public int recordBytes() {
        return recordBytes;
    }

    public int queueId() {
        return queueId;
    }

    public long queueOffset() {
        return queueOffset;
    }

    public long physicalOffset() {
        return physicalOffset;
    }

    public long storeTimestamp() {
        return storeTimestamp;
    }

    public int sysFlag() {
        return sysFlag;
    }

    /**
     * Whether the record is a copy that names its source, or a message committed by RocketMQ, which
     * does so too.
     */
    public boolean isCopy() {
        return SourceOffset.isSource(preparedTransactionOffset);
    }

    /** Physical offset of the source; valid if this {@link #isCopy}. */
    public long sourceOffset() {
        return SourceOffset.decode(preparedTransactionOffset);
    }

    /** The field as it is stored: a source, a place in a batch, or the mark of a copy job. */
    public long preparedTransactionOffset() {
        return preparedTransactionOffset;
    }

    /** Bytes of the same client batch before the record; 0 if it came alone, or from a peer. */
    public int batchBytesBefore() {
        return BatchPlace.bytesBefore(preparedTransactionOffset);
    }

    /** Bytes of the same client batch behind the record; 0 if it came alone, or from a peer. */
    public int batchBytesBehind() {
        return BatchPlace.bytesBehind(preparedTransactionOffset);
    }

    /** The encoded topic; valid up to {@link #topicBytes} and until the next call. */
    public byte[] topicArray() {
        return topic;
    }

    public int topicBytes() {
        return topicBytes;
    }

    public String topic() {
        return new String(topic, 0, topicBytes, StandardCharsets.UTF_8);
    }

    /** Whether the record has this topic. No allocation for ASCII names. */
    public boolean hasTopic(String wanted) {
        if (wanted.length() != topicBytes) {
            return topic().equals(wanted);
        }
        for (int i = 0; i < topicBytes; i++) {
            if (topic[i] != wanted.charAt(i)) {
                return topic().equals(wanted);
            }
        }
        return true;
    }

    /** The encoded properties; valid up to {@link #propertiesBytes} and until the next call. */
    public byte[] propertiesArray() {
        return properties;
    }

    public int propertiesBytes() {
        return propertiesBytes;
    }

    /** Whether the record belongs to a queue: prepared and rolled back ones don't. */
    public boolean isQueued() {
        return SysFlag.isQueued(sysFlag);
    }

    /** Whether one record holds many messages; such records have queues of another kind. */
    public boolean isInnerBatch() {
        return SysFlag.isInnerBatch(sysFlag);
    }

    /**
     * Position of a property's value in {@link #propertiesArray}, or {@link
     * PropertyScanner#NOT_FOUND}.
     */
    public long find(byte[] name) {
        return PropertyScanner.find(properties, 0, propertiesBytes, name);
    }

    /** Hash of the TAGS property, 0 without one. */
    public long tagHash() {
        long found = find(TAGS);
        return found == PropertyScanner.NOT_FOUND
                ? TagHash.NO_TAG
                : TagHash.of(
                        properties, PropertyScanner.position(found), PropertyScanner.length(found));
    }

    /** The DELAY property, 0 if it is absent or not a number. */
    public int delayLevel() {
        return number(DELAY);
    }

    /** Number of messages in the record (property INNER_NUM), 0 if it is absent or not a number. */
    public int innerMessages() {
        return number(INNER_NUM);
    }

    /** Number of queue offsets that the record takes. */
    public int messages() {
        return isInnerBatch() ? Math.max(1, Math.min(innerMessages(), MAX_BATCH_MESSAGES)) : 1;
    }

    private int number(byte[] name) {
        long found = find(name);
        if (found == PropertyScanner.NOT_FOUND || PropertyScanner.length(found) > 9) {
            return 0;
        }
        int number = 0;
        int end = PropertyScanner.position(found) + PropertyScanner.length(found);
        for (int i = PropertyScanner.position(found); i < end; i++) {
            int digit = properties[i] - '0';
            if (digit < 0 || digit > 9) {
                return 0;
            }
            number = number * 10 + digit;
        }
        return number;
    }

    /** The value of a property, empty if it is absent. Allocates a String. */
    public String property(byte[] name) {
        return PropertyScanner.text(properties, 0, propertiesBytes, name);
    }
}
