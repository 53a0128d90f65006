package io.apogeemq.store.replica;

import io.apogeemq.common.io.Crc;
import io.apogeemq.common.message.RecordLayout;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The proof that two logs have a common history, for replication, repairs and backups. A record names its offsets, its
 * times, its hosts and the checksum of its body. So two logs that have the same record are equal before it.
 *
 * <pre>
 * a record is recognized by      if
 *   its {@link #mark}              the other log is asked, but not read
 *   its header                     both logs are read
 *   its header or its checksum     it is damaged in one of them
 * </pre>
 */
public final class CommonHistory {

    /** So much of a record's start identifies it. */
    public static final int HEADER_BYTES =
            RecordLayout.headerBytes(RecordLayout.IPV4_HOST_BYTES, RecordLayout.IPV4_HOST_BYTES);

    /** So much of a record's start shows that it belongs at its offset. */
    public static final int PLACE_BYTES = RecordLayout.PHYSICAL_OFFSET + Long.BYTES;

    /** One of the two logs. */
    public interface Log {

        /**
         * Unverified bytes from position 0 on; fewer if the log lacks them.
         *
         * @throws IOException if it does not answer, which proves nothing
         */
        ByteBuffer read(long from, int wantedBytes) throws IOException;
    }

    private CommonHistory() {}

    /** Identifies the record in the remaining bytes of a buffer. */
    public static RecordMark mark(long physicalOffset, ByteBuffer record) {
        return new RecordMark(physicalOffset, record.remaining(), Crc.of(record));
    }

    /** Whether the same record begins at an offset in both logs. Equal zeros or fillers prove nothing. */
    public static boolean shareRecordAt(long physicalOffset, Log one, Log other)
            throws IOException {
        ByteBuffer header = one.read(physicalOffset, HEADER_BYTES);
        return isHeader(header, 0, physicalOffset)
                && areEqual(header, other.read(physicalOffset, HEADER_BYTES), 0, HEADER_BYTES);
    }

    /** Whether damaged bytes are what is left of the intact record between the same positions. */
    public static boolean isRemnant(ByteBuffer damaged, ByteBuffer intact, int at, int end) {
        int checksum = end - RecordLayout.RECORD_CRC_BYTES;
        return end - at >= RecordLayout.MIN_RECORD_BYTES
                && (areEqual(damaged, intact, at, HEADER_BYTES)
                        || (intact.getLong(checksum) == RecordLayout.RECORD_CRC_NAME
                                && areEqual(
                                        damaged, intact, checksum, RecordLayout.RECORD_CRC_BYTES)));
    }

    /** Whether the bytes at a position begin like a record that was written at this physical offset. */
    public static boolean isHeader(ByteBuffer bytes, int at, long physicalOffset) {
        return at + PLACE_BYTES <= bytes.limit()
                && RecordLayout.isMessage(bytes.getInt(at + RecordLayout.MAGIC))
                && bytes.getLong(at + RecordLayout.PHYSICAL_OFFSET) == physicalOffset;
    }

    private static boolean areEqual(ByteBuffer one, ByteBuffer other, int at, int length) {
        return Math.min(one.limit(), other.limit()) >= at + length
                && one.slice(at, length).equals(other.slice(at, length));
    }
}
