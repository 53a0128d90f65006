package io.apogeemq.store.commitlog;

import io.apogeemq.common.message.RecordLayout;
import java.nio.ByteBuffer;

/**
 * Position of a message in its client batch, stored in the record's preparedTransactionOffset.
 *
 * <pre>
 * bit 63      1: no physical offset is negative
 * bits 62-32  bytes of the batch before the record
 * bit 31      0: tells it from -1
 * bits 30-0   bytes of the batch behind the record
 * </pre>
 *
 * <p>Threads: pure functions.
 */
public final class BatchPlace {
    private BatchPlace() {}

    static long of(int bytesBefore, int bytesBehind) {
        return Long.MIN_VALUE | (long) bytesBefore << Integer.SIZE | bytesBehind;
    }

    /** 0 if the field has another meaning. */
    static int bytesBefore(long field) {
        return isPlace(field) ? (int) (field >>> Integer.SIZE) & Integer.MAX_VALUE : 0;
    }

    /** 0 if the field has another meaning. */
    public static int bytesBehind(long field) {
        return isPlace(field) ? (int) field : 0;
    }

    /** Whether a producer sent the valid record at this position: copies use the field otherwise. */
    public static boolean wasSent(ByteBuffer log, int position) {
        long field = log.getLong(position + fieldAt(log, position));
        return field == 0 || isPlace(field);
    }

    private static int fieldAt(ByteBuffer log, int position) {
        int sysFlag = log.getInt(position + RecordLayout.SYS_FLAG);
        return RecordLayout.preparedTransactionOffset(
                RecordLayout.bornHostBytes(sysFlag), RecordLayout.storeHostBytes(sysFlag));
    }

    private static boolean isPlace(long field) {
        return field < 0 && (int) field >= 0;
    }
}
