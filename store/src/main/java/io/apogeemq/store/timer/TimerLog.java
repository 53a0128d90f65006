package io.apogeemq.store.timer;

import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;

/**
 * The units of all timers, in the order of the timer topic.
 *
 * <pre>
 * unit, 52 bytes, big-endian
 *   0  int32  52
 *   4  int64  position of the previous unit of the same second, -1: none
 *  12  int32  flags up to 8, see {@link TimerUnit}
 *  16  int64  time when it was added, in milliseconds
 *  24  int32  milliseconds from then to the due time
 *  28  int64  physical offset of the record
 *  36  int32  length of the record
 *  40  int32  hash of the topic that the message is for
 *  44  int32  higher flags, which RocketMQ would take for the end of the log at 12; it writes 0
 *  48  int32  CRC-32 of bytes 0..47; RocketMQ writes 0 and does not set the flag for it
 *
 * end of a file, where less than 68 bytes are left
 *   0  int32  number of bytes left
 *   4  int64  0
 *  12  int32  0xCBD4F354
 * </pre>
 *
 * Source: store spec, "Timer messages".
 *
 * <p>Threads: confined to one thread; another may flush {@link #filesBehind}.
 */
final class TimerLog implements AutoCloseable {

    static final int UNIT_BYTES = 52;
    static final int FILLER_BYTES = 16;
    static final long NONE = -1;

    private static final int FLAGS_AT = 12;
    private static final int CHECKSUM_AT = 48;
    private static final int FILLER_MAGIC = 0xBBCCDDEE ^ 1880681594;
    private static final int BUFFERED_UNITS = 1024;
    private static final int READ_BYTES = 4096;

    private final StoreFiles files;
    private final Path directory;
    private final int fileBytes;
    private final List<LogFile> logFiles = new ArrayList<>();
    private final ByteBuffer unwritten = ByteBuffer.allocateDirect(BUFFERED_UNITS * UNIT_BYTES);
    private final ByteBuffer block = ByteBuffer.allocateDirect(READ_BYTES);
    private final CRC32 crc = new CRC32();

    private long end; // of the last unit, written or not
    private long blockAt; // position of what is in the block

    /** One file of the log. */
    private record LogFile(Path path, long firstPosition, long endPosition, StoreFile file) {}

    TimerLog(StoreFiles files, Path directory, int fileBytes) {
        this.files = files;
        this.directory = directory;
        this.fileBytes = fileBytes;
        block.limit(0);
    }

    /** Opens the files. The log ends where they do, until {@link #truncate}. */
    void open() throws IOException {
        for (Path path : files.listFiles(directory)) {
            if (StoreLayout.isSegmentName(path.getFileName().toString())) {
                StoreFile file = files.open(path);
                long first = StoreLayout.firstOffset(path);
                logFiles.add(new LogFile(path, first, first + fileBytes, file));
                if (file.length() < fileBytes) {
                    file.setLength(fileBytes); // a crash while it was created or cut off
                }
            }
        }
        end = logFiles.isEmpty() ? 0 : newest().endPosition();
    }

    /** Whether no file is missing between the first and the last. */
    boolean isWhole() {
        for (int i = 1; i < logFiles.size(); i++) {
            if (logFiles.get(i).firstPosition() != logFiles.get(i - 1).endPosition()) {
                return false;
            }
        }
        return true;
    }

    long firstPosition() {
        return logFiles.isEmpty() ? end : logFiles.get(0).firstPosition();
    }

    long end() {
        return end;
    }

    private LogFile newest() {
        return logFiles.get(logFiles.size() - 1);
    }

    // ---- writing

    /**
     * Adds a unit. Allocates nothing, and writes many at once.
     *
     * @return its position
     * @throws IOException if the disk is full or broken: it was not added
     */
    long append(TimerUnit unit, long previous) throws IOException {
        if (logFiles.isEmpty() || newest().endPosition() - end < UNIT_BYTES + FILLER_BYTES) {
            beginFile();
        } else if (!unwritten.hasRemaining()) {
            write();
        }
        int at = unwritten.position();
        unwritten.putInt(UNIT_BYTES).putLong(previous);
        unwritten.putInt((unit.flags() & TimerUnit.LOW_FLAGS) | TimerUnit.HAS_CHECKSUM);
        unwritten.putLong(unit.addedMillis()).putInt(unit.delayMillis());
        unwritten.putLong(unit.physicalOffset()).putInt(unit.recordBytes());
        unwritten.putInt(unit.topicHash()).putInt(unit.flags() & ~TimerUnit.LOW_FLAGS);
        unwritten.putInt(checksumOf(unwritten, at));
        long position = end;
        end += UNIT_BYTES;
        return position;
    }

    private int checksumOf(ByteBuffer units, int at) {
        int position = units.position();
        int limit = units.limit();
        crc.reset();
        crc.update(units.limit(at + CHECKSUM_AT).position(at));
        units.limit(limit).position(position);
        return (int) crc.getValue();
    }

    private void beginFile() throws IOException {
        write();
        long first = end;
        if (!logFiles.isEmpty()) {
            first = newest().endPosition();
            ByteBuffer filler = ByteBuffer.allocate(FILLER_BYTES);
            filler.putInt((int) (first - end)).putLong(0).putInt(FILLER_MAGIC).flip();
            newest().file().write(filler, end - newest().firstPosition());
        }
        Path path = directory.resolve(StoreLayout.segmentName(first));
        files.createDirectories(directory);
        StoreFile file = files.create(path);
        try {
            file.setLength(fileBytes);
            file.force();
            files.forceDirectory(directory);
        } catch (IOException e) {
            file.close();
            throw e;
        }
        logFiles.add(new LogFile(path, first, first + fileBytes, file));
        end = first;
    }

    /** Writes the buffered units to the page cache. */
    void write() throws IOException {
        if (unwritten.position() > 0) {
            ByteBuffer units = unwritten.duplicate().flip();
            long at = end - units.limit();
            newest().file().write(units, at - newest().firstPosition());
            unwritten.clear();
            block.limit(0);
        }
    }

    /** The files that hold units behind a position. */
    List<StoreFile> filesBehind(long position) {
        return logFiles.stream()
                .filter(file -> file.endPosition() > position)
                .map(LogFile::file)
                .toList();
    }

    // ---- reading

    /**
     * Reads a unit that has been written.
     *
     * @return false if there is no intact one at this position
     */
    boolean read(long position, TimerUnit unit) throws IOException {
        if (position < firstPosition() || position + UNIT_BYTES > end) {
            return false;
        }
        if (position < blockAt || position + UNIT_BYTES > blockAt + block.limit()) {
            readBlock(position);
        }
        int at = Math.toIntExact(position - blockAt);
        return at + UNIT_BYTES <= block.limit()
                && block.getInt(at) == UNIT_BYTES
                && isIntact(at)
                && unit.read(block, at);
    }

    private boolean isIntact(int at) {
        int checksum = block.getInt(at + CHECKSUM_AT);
        boolean isPeers = (block.getInt(at + FLAGS_AT) & TimerUnit.HAS_CHECKSUM) == 0;
        return isPeers && checksum == 0 || checksum == checksumOf(block, at);
    }

    /**
     * Reads in the direction of the last reads: up when the log is scanned, down when the units of
     * a second are followed.
     */
    private void readBlock(long position) throws IOException {
        LogFile file = fileOf(position);
        long from = position;
        if (position < blockAt) {
            from = Math.max(file.firstPosition(), position + UNIT_BYTES - READ_BYTES);
        }
        block.clear();
        block.limit(file.file().read(block, from - file.firstPosition()));
        blockAt = from;
    }

    private LogFile fileOf(long position) {
        int i = logFiles.size() - 1;
        while (logFiles.get(i).firstPosition() > position) {
            i--;
        }
        return logFiles.get(i);
    }

    /** Position of the unit behind one, or where it will be. */
    long after(long position) {
        long next = position + UNIT_BYTES;
        long fileEnd = fileOf(position).endPosition();
        return fileEnd - next < UNIT_BYTES + FILLER_BYTES ? fileEnd : next;
    }

    // ---- removing

    /** Ignores everything from a position on, until {@link #truncate} removes it. */
    void endAt(long position) {
        end = position;
    }

    /** Durably removes everything from a position on. */
    void truncate(long position) throws IOException {
        unwritten.clear();
        block.limit(0);
        while (!logFiles.isEmpty() && newest().firstPosition() >= position) {
            delete(logFiles.size() - 1);
        }
        end = position;
        if (!logFiles.isEmpty()) {
            LogFile last = newest();
            last.file().setLength(position - last.firstPosition());
            last.file().setLength(last.endPosition() - last.firstPosition());
            last.file().force();
        }
    }

    /** Deletes the files whose units are all below a position, but never the newest. */
    void deleteBelow(long position) throws IOException {
        while (logFiles.size() > 1 && logFiles.get(0).endPosition() <= position) {
            delete(0);
        }
    }

    private void delete(int index) throws IOException {
        LogFile file = logFiles.get(index);
        files.deleteDurably(file.path());
        logFiles.remove(index);
        file.file().close();
    }

    @Override
    public void close() {
        for (LogFile file : logFiles) {
            try {
                file.file().close();
            } catch (IOException nothingToLose) {
                // all that counts was flushed through it before
            }
        }
        logFiles.clear();
    }
}
