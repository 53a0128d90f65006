package io.apogeemq.store.commitlog;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.file.MappedFile;
import java.nio.ByteBuffer;

/**
 * Finds the last record of a log file by searching backwards from its end.
 *
 * <p>Threads: confined to one.
 */
public final class LastRecord {

    /** The filler and the last record are each smaller than the largest record. */
    private static final int MAX_SEARCH_BYTES = 32 << 20;

    private final RecordProbe probe = new RecordProbe(new RecordScanner());

    /**
     * Store time of the last record, or {@code absent} if it can't be read.
     *
     * @param end where the log ends in the file, at most its length
     */
    public long storeTimestamp(MappedFile file, int end, long absent) {
        probe.forget();
        ByteBuffer map = file.buffer();
        int least = Math.max(0, end - MAX_SEARCH_BYTES);
        int recordsEnd = end; // or where the filler begins
        for (int at = end - RecordLayout.BLANK_BYTES;
                at >= least && probe.canRead(file, at, 8);
                at--) {
            int magic = map.getInt(at + RecordLayout.MAGIC);
            // Only the last filler counts: a body may hold a record with another one behind it.
            if (magic == RecordLayout.MAGIC_BLANK && recordsEnd == end && isFiller(file, at, end)) {
                recordsEnd = at;
            }
            boolean isRecord = RecordLayout.isMessage(magic);
            if (isRecord && isLast(file, at, recordsEnd)) {
                return probe.scanner().storeTimestamp();
            }
        }
        return absent;
    }

    private static boolean isFiller(MappedFile file, int at, int end) {
        return end == file.fileBytes()
                && file.buffer().getInt(at + RecordLayout.TOTAL_SIZE) == end - at;
    }

    private boolean isLast(MappedFile file, int at, int end) {
        long limit = file.firstOffset() + end;
        if (probe.inspect(file, file.firstOffset() + at, limit) != RecordCheck.VALID) {
            return false;
        }
        int room = end - at - probe.scanner().recordBytes();
        return room == 0 || end == file.fileBytes() && room < RecordLayout.BLANK_BYTES;
    }
}
