package io.apogeemq.store.commitlog;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.append.Crc31;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** Describes why the bytes at a position are not a valid record. Threads: pure functions. */
final class RecordDiagnosis {

    private RecordDiagnosis() {}

    /**
     * @param at index of the position in {@code bytes}, {@code end} of what is available
     * @param room bytes to the end of the file
     */
    static String of(ByteBuffer bytes, int at, int end, long physicalOffset, long room) {
        int size = bytes.getInt(at + RecordLayout.TOTAL_SIZE);
        int magic = bytes.getInt(at + RecordLayout.MAGIC);
        if (size == 0 && magic == 0) {
            return "zeros, as if never written";
        }
        if (magic == RecordLayout.MAGIC_BLANK) {
            return "a filler of '" + size + "' bytes where '" + room + "' are left in the file";
        }
        if (!RecordLayout.isMessage(magic)) {
            return "magic is '" + HexFormat.of().toHexDigits(magic) + "', which is no record";
        }
        if (size < RecordLayout.MIN_RECORD_BYTES || size > room) {
            return "record size is '" + size + "' where " + room + " bytes are left in the file";
        }
        if (at + size > end) {
            return "record of '" + size + "' bytes is incomplete";
        }
        long says = bytes.getLong(at + RecordLayout.PHYSICAL_OFFSET);
        if (says != physicalOffset) {
            return "the record claims log offset '" + says + "'";
        }
        return ofContent(bytes, at, size);
    }

    private static String ofContent(ByteBuffer bytes, int at, int size) {
        int sysFlag = bytes.getInt(at + RecordLayout.SYS_FLAG);
        int body =
                RecordLayout.headerBytes(
                        RecordLayout.bornHostBytes(sysFlag), RecordLayout.storeHostBytes(sysFlag));
        int bodyBytes = body > size ? -1 : bytes.getInt(at + body - 4);
        if (bodyBytes < 0 || bodyBytes > size - body) {
            return "its lengths don't add up to its size '" + size + "'";
        }
        int is = Crc31.of(bytes.slice(at + body, bodyBytes));
        int says = bytes.getInt(at + RecordLayout.BODY_CRC);
        if (is != says) {
            return "checksum of the body is '" + is + "', the record says '" + says + "'";
        }
        return "the lengths in it don't fit its size '"
                + size
                + "', or the checksum of the whole record is wrong";
    }
}
