package io.apogeemq.store.checkpoint;

import io.apogeemq.common.io.Crc;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushed offsets of the log and the queues, written only after the data is on disk.
 *
 * <pre>
 * 4096 bytes, big-endian
 *   0  int64  store time of the newest flushed message            (the peer's fields, 0..47)
 *   8  int64  store time of the newest message in a flushed queue
 *  16  int64  time of the newest flushed index; left as found
 *  24  int64  master's flushed offset; left as found
 *  32  int64  confirmed physical offset
 *  40  int64  position of the queues, of 5.5 and later; 0: the peer goes by the times
 * 256  int64  mark: "ApogeeM2"                                     (ours, from here)
 * 264  int64  log flushed below this physical offset
 * 272  int64  queues flushed for all records below this physical offset
 * 280  int64  records from this physical offset on end in a checksum; 2^63-1 if nobody knows
 * 288  int32  CRC-32 of bytes 0..287
 * </pre>
 *
 * The checksum covers RocketMQ's fields too: if RocketMQ has used the store since, it does not
 * match, and our two offsets are ignored.
 *
 * <p>Everything is in one sector, so a power failure leaves the old or the new content; otherwise
 * the checksum fails and the next start reads more of the log.
 *
 * <p>Threads: opener first, then the checkpoint thread.
 */
public final class StoreCheckpoint {

    private static final Logger log = LoggerFactory.getLogger(StoreCheckpoint.class);

    private static final int FILE_BYTES = 4096;

    /** Marks the presence of our fields. */
    public static final long MARK = 0x41706F6765654D32L;

    /** Position of the mark: far behind RocketMQ's fields, but in the same sector. */
    public static final int MARK_AT = 256;

    private static final int INDEX_TIME = 16;
    private static final int MASTER_FLUSHED = 24;
    private static final int CRC_AT = MARK_AT + 32;
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final StoreFiles files;
    private final Path path;
    private final long indexTimestamp;
    private final long masterFlushedOffset;
    private final Found found;

    private long distrustedFrom = Long.MAX_VALUE; // confined to the opener
    private volatile long checksumsFrom; // written by: the opener
    private volatile long coveredBelow; // written by: whoever writes the file

    /**
     * Content of the checkpoint when the store was opened.
     *
     * @param isOurs whether our two offsets are valid; else they are 0
     * @param wasChanged whether RocketMQ has used the store since we wrote the file
     * @param indexTimestamp store time at the end of the newest flushed index file
     * @param flushedOffset the log is flushed below this
     * @param queuesOffset the queues are flushed for all records below this
     * @param checksumsFrom records from here on end with a checksum; one without it is damaged
     */
    public record Found(
            boolean isOurs,
            boolean wasChanged,
            long logTimestamp,
            long queuesTimestamp,
            long indexTimestamp,
            long flushedOffset,
            long queuesOffset,
            long checksumsFrom) {}

    private StoreCheckpoint(StoreFiles files, Path path, ByteBuffer page) {
        this.files = files;
        this.path = path;
        this.indexTimestamp = page.getLong(INDEX_TIME);
        this.masterFlushedOffset = page.getLong(MASTER_FLUSHED);
        boolean hasMark = page.getLong(MARK_AT) == MARK;
        boolean ours = hasMark && page.getInt(CRC_AT) == crcOf(page);
        this.found =
                new Found(
                        ours,
                        hasMark && !ours,
                        page.getLong(0),
                        page.getLong(8),
                        indexTimestamp,
                        ours ? page.getLong(MARK_AT + 8) : 0,
                        ours ? page.getLong(MARK_AT + 16) : 0,
                        ours ? page.getLong(MARK_AT + 24) : UNKNOWN);
        this.checksumsFrom = found.checksumsFrom();
        this.coveredBelow = Math.min(found.flushedOffset(), found.queuesOffset());
    }

    /**
     * Reads the file. If it is missing, short or unreadable, it counts as zeros and more of the log
     * is read.
     */
    public static StoreCheckpoint read(StoreFiles files, Path path) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(FILE_BYTES);
        if (files.exists(path)) {
            try (StoreFile file = files.open(path)) {
                if (file.read(page, 0) < FILE_BYTES) {
                    log.warn("checkpoint is short, more of the log is read file={}", path);
                }
            } catch (IOException e) {
                log.warn("checkpoint can't be read, more of the log is read file={}", path, e);
                page.clear().put(new byte[FILE_BYTES]);
            }
        }
        return new StoreCheckpoint(files, path, page);
    }

    public Found found() {
        return found;
    }

    /**
     * Recovery after a crash never reads the log below this offset: the log and everything derived
     * from it are flushed.
     */
    public long coveredBelow() {
        return coveredBelow;
    }

    /**
     * Sets the offset from which records have checksums.
     *
     * @param isWritingThem whether every record from the end of the log on gets one
     */
    public void recordsEndInChecksums(boolean isWritingThem, long logEnd) {
        checksumsFrom = isWritingThem ? Math.min(checksumsFrom, logEnd) : UNKNOWN;
    }

    /** Durably accepts records without a checksum, wherever they are. Other content stays. */
    public void recordsMayLackChecksums() throws IOException {
        if (checksumsFrom != UNKNOWN) {
            ByteBuffer page = ByteBuffer.allocate(FILE_BYTES);
            try (StoreFile file = files.open(path)) {
                file.read(page, 0);
                page.clear().putLong(MARK_AT + 24, UNKNOWN).putInt(CRC_AT, crcOf(page));
                file.write(page, 0);
                file.force();
            }
            checksumsFrom = UNKNOWN;
        }
    }

    /** From this physical offset on, a record without a checksum is damaged. */
    public long checksumsFrom() {
        return checksumsFrom;
    }

    /** Durably lowers the offset below which the queues count as flushed. */
    public void distrustQueues(long fromPhysicalOffset) throws IOException {
        if (found.isOurs() && fromPhysicalOffset < Math.min(found.queuesOffset(), distrustedFrom)) {
            distrustedFrom = fromPhysicalOffset;
            write(found.logTimestamp(), 0, found.flushedOffset(), fromPhysicalOffset);
        }
    }

    /** Writes the file durably. Everything below the offsets must already be flushed. */
    public void write(
            long logTimestamp, long queuesTimestamp, long flushedOffset, long queuesOffset)
            throws IOException {
        ByteBuffer page = ByteBuffer.allocate(FILE_BYTES);
        page.putLong(0, logTimestamp).putLong(8, queuesTimestamp);
        page.putLong(INDEX_TIME, indexTimestamp).putLong(MASTER_FLUSHED, masterFlushedOffset);
        page.putLong(32, flushedOffset);
        page.putLong(MARK_AT, MARK);
        page.putLong(MARK_AT + 8, flushedOffset).putLong(MARK_AT + 16, queuesOffset);
        page.putLong(MARK_AT + 24, checksumsFrom);
        page.putInt(CRC_AT, crcOf(page));
        if (files.exists(path)) {
            try (StoreFile file = files.open(path)) {
                file.write(page, 0);
                file.force();
            }
        } else {
            files.writeForced(path, page.array());
            files.forceDirectory(path.toAbsolutePath().getParent());
        }
        coveredBelow = Math.min(flushedOffset, queuesOffset);
    }

    private static int crcOf(ByteBuffer page) {
        return Crc.of(page.slice(0, CRC_AT));
    }
}
