package io.apogeemq.store.commitlog;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.file.MappedFile;
import java.nio.ByteBuffer;

/**
 * Checks records that may not be in the page cache. Touching an unreadable sector through the map
 * raises SIGBUS, which can end the process; an ordinary read only fails, so the bytes are read that
 * way first.
 *
 * <p>Remembers the last range read, so that neighbours cost one system call, until {@link #forget}.
 *
 * <p>Threads: confined to one.
 */
public final class RecordProbe {

    private static final int PAGE_BYTES = 4096;
    private static final int AHEAD_BYTES = 64 * 1024;

    private final RecordScanner scanner;
    private final int aheadBytes;
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(AHEAD_BYTES);

    private MappedFile file; // of the range read last; null: nothing is known
    private int readableFrom;
    private int readableTo;

    public RecordProbe(RecordScanner scanner) {
        this(scanner, AHEAD_BYTES);
    }

    private RecordProbe(RecordScanner scanner, int aheadBytes) {
        this.scanner = scanner;
        this.aheadBytes = aheadBytes;
    }

    /** For a search towards the log's start, which has no use for what lies behind a record. */
    public static RecordProbe withoutReadAhead(RecordScanner scanner) {
        return new RecordProbe(scanner, 0);
    }

    /** Has the fields of the record that {@link #inspect} found valid. */
    public RecordScanner scanner() {
        return scanner;
    }

    /** Forgets the last range read: it may have left the page cache. */
    public void forget() {
        file = null;
    }

    /**
     * Checks the record at an offset, with checksums. The caller holds a lease of the file.
     *
     * @param limit end of the readable log, exclusive
     * @return {@link RecordCheck#DAMAGED} also after a read error
     */
    public RecordCheck inspect(MappedFile of, long physicalOffset, long limit) {
        int position = (int) (physicalOffset - of.firstOffset());
        int end = (int) Math.min(of.fileBytes(), limit - of.firstOffset());
        int room = end - position;
        if (!canRead(of, position, Math.min(room, RecordLayout.MIN_RECORD_BYTES))) {
            return RecordCheck.DAMAGED;
        }
        if (room >= RecordLayout.MIN_RECORD_BYTES
                && RecordExtent.beginsAt(of.buffer(), position, physicalOffset)) {
            int size = of.buffer().getInt(position + RecordLayout.TOTAL_SIZE);
            if (size > 0 && size <= room && !canRead(of, position, size)) {
                return RecordCheck.DAMAGED;
            }
        }
        return inspectInMemory(of, physicalOffset, limit);
    }

    /** As {@link #inspect}, for records that are in the page cache: makes no system call. */
    public RecordCheck inspectInMemory(MappedFile of, long physicalOffset, long limit) {
        int position = (int) (physicalOffset - of.firstOffset());
        int end = (int) Math.min(of.fileBytes(), limit - of.firstOffset());
        return scanner.inspect(of.buffer(), position, end, physicalOffset, true);
    }

    /**
     * Store time of the record at an offset, or {@code absent} if there is none. The caller holds a
     * lease of the file.
     */
    public long storeTimestamp(MappedFile of, long physicalOffset, long absent) {
        int at = (int) (physicalOffset - of.firstOffset());
        if (of.fileBytes() - at < RecordLayout.MIN_RECORD_BYTES
                || !canRead(of, at, RecordLayout.MIN_RECORD_BYTES)) {
            return absent;
        }
        ByteBuffer map = of.buffer();
        int bornHost = RecordLayout.bornHostBytes(map.getInt(at + RecordLayout.SYS_FLAG));
        return RecordExtent.beginsAt(map, at, physicalOffset)
                ? map.getLong(at + RecordLayout.storeTimestamp(bornHost))
                : absent;
    }

    /**
     * Where a search goes on if an offset has no valid record, see {@link RecordExtent}. The caller
     * holds a lease of the file.
     *
     * @param limit end of the readable log in this file, exclusive
     */
    public long behindDamage(MappedFile of, long physicalOffset, long limit) {
        int position = (int) (physicalOffset - of.firstOffset());
        int room = (int) (limit - physicalOffset);
        int head = Math.min(room, RecordExtent.MAX_HEADER_BYTES);
        if (room < RecordLayout.MIN_RECORD_BYTES
                || !canRead(of, position, head)
                || !RecordExtent.beginsAt(of.buffer(), position, physicalOffset)) {
            return physicalOffset + 1;
        }
        int size = of.buffer().getInt(position + RecordLayout.TOTAL_SIZE);
        int known = size > head && size <= room && canRead(of, position, size) ? size : head;
        int extent = RecordExtent.of(of.buffer(), position, position + known, physicalOffset);
        return physicalOffset + Math.min(extent, room);
    }

    /** Passes the zeros in the range that was read last. A record begins with its size, which is not 0. */
    public long behindZeros(MappedFile of, long physicalOffset) {
        int position = (int) (physicalOffset - of.firstOffset());
        while (file == of
                && position >= readableFrom
                && position <= readableTo - Long.BYTES
                && of.buffer().getLong(position) == 0) {
            position += Integer.BYTES;
        }
        return of.firstOffset() + position;
    }

    /**
     * Whether these bytes can be read; they are then in the page cache. The caller holds a lease of
     * the file.
     */
    public boolean canRead(MappedFile of, int position, int length) {
        boolean isNear = file == of && position >= readableFrom && position <= readableTo;
        if (isNear && position + length <= readableTo) {
            return true;
        }
        int from = position / PAGE_BYTES * PAGE_BYTES;
        int to = (position + length + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
        return (isNear && read(of, from, Math.max(to, from + aheadBytes))) || read(of, from, to);
    }

    private boolean read(MappedFile of, int from, int to) {
        int end = Math.min(to, of.fileBytes());
        if (!of.isReadable(from, end, scratch)) {
            return false;
        }
        file = of;
        readableFrom = from;
        readableTo = end;
        return true;
    }
}
