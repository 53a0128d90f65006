package io.apogeemq.store.commitlog;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.append.Crc31;
import java.nio.ByteBuffer;

/**
 * Changes a record for another place in a log. The record's lengths must have been checked.
 *
 * <p>Threads: pure functions.
 */
public final class RecordMove {
    private RecordMove() {}

    /** Whether the body of the record at a position matches its checksum. */
    public static boolean hasIntactBody(ByteBuffer bytes, int at) {
        int body = at + headerBytes(bytes.getInt(at + RecordLayout.SYS_FLAG));
        return Crc31.of(bytes.slice(body, bytes.getInt(body - Integer.BYTES)))
                == bytes.getInt(at + RecordLayout.BODY_CRC);
    }

    /**
     * Sets the fields that hold physical offsets, and renews the checksum if the record has one.
     *
     * @param record exactly one record
     */
    public static void move(
            ByteBuffer record, long physicalOffset, long preparedTransactionOffset) {
        int sysFlag = record.getInt(RecordLayout.SYS_FLAG);
        record.putLong(RecordLayout.PHYSICAL_OFFSET, physicalOffset);
        record.putLong(
                RecordLayout.preparedTransactionOffset(
                        RecordLayout.bornHostBytes(sysFlag), RecordLayout.storeHostBytes(sysFlag)),
                preparedTransactionOffset);
        renewChecksum(record);
    }

    /** Gives exactly one record another queue offset. */
    public static void renumber(ByteBuffer record, long queueOffset) {
        record.putLong(RecordLayout.QUEUE_OFFSET, queueOffset);
        renewChecksum(record);
    }

    private static void renewChecksum(ByteBuffer record) {
        int sysFlag = record.getInt(RecordLayout.SYS_FLAG);
        int crcAt = record.limit() - RecordCrc.BYTES;
        if (record.getLong(crcAt) == RecordLayout.RECORD_CRC_NAME
                && crcAt >= propertiesAt(record, sysFlag)) {
            byte[] property = new byte[RecordCrc.BYTES];
            RecordCrc.put(property, 0, Crc31.of(record.slice(0, crcAt)));
            record.put(crcAt, property);
        }
    }

    private static int propertiesAt(ByteBuffer record, int sysFlag) {
        int body = headerBytes(sysFlag);
        int topic = body + record.getInt(body - Integer.BYTES);
        int lengthBytes = RecordLayout.topicLengthBytes(record.getInt(RecordLayout.MAGIC));
        int topicBytes = lengthBytes == 1 ? record.get(topic) : record.getShort(topic);
        return topic + lengthBytes + topicBytes + Short.BYTES;
    }

    private static int headerBytes(int sysFlag) {
        return RecordLayout.headerBytes(
                RecordLayout.bornHostBytes(sysFlag), RecordLayout.storeHostBytes(sysFlag));
    }
}
