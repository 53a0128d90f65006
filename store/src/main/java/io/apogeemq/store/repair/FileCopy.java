package io.apogeemq.store.repair;

import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.LogWalk;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * A log in files: that of a store, or the pieces of a backup. What can't be read counts as zeros.
 *
 * @param log in the order of their offsets
 */
public record FileCopy(String name, StoreFiles files, List<LogFile> log) implements LogCopy {

    private static final int PAGE_BYTES = 4096;
    private static final int SECTOR_BYTES = 512;
    private static final long FLUSH_MILLIS = 1000;

    /** Whole records are written over zeros. So a lost write leaves only zeros of a record in some sector. */
    public boolean mayBeLostWrite(long from, long to, int fileBytes) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate(SECTOR_BYTES);
        long at = from + Short.BYTES; // most lengths begin with two zeros
        while (at < to) {
            long inSector = SECTOR_BYTES - at % fileBytes % SECTOR_BYTES;
            int length = (int) Math.min(inSector, to - at);
            ByteBuffer piece = bytes(at, length);
            if (piece.remaining() < length || piece.equals(zeros.limit(length))) {
                return true;
            }
            at += length;
        }
        return false;
    }

    /**
     * Up to where a log that is flushed after each write was on disk before a power cut. No write is still on its way
     * when all those of a later second have arrived.
     *
     * @param from a record boundary below which that is known
     */
    public long flushedInTime(long from, RecordScanner scanner) throws IOException {
        long flushed = from;
        long intactFrom = -1;
        long intactSinceMillis = 0;
        try (LogWalk walk = new LogWalk(files, log, LogWalk.Range.behind(from), scanner)) {
            for (LogWalk.Step step = walk.next(); step != LogWalk.Step.END; step = walk.next()) {
                if (step != LogWalk.Step.RECORD) {
                    intactFrom = -1;
                } else if (intactFrom < 0) {
                    intactFrom = walk.recordOffset();
                    intactSinceMillis = scanner.storeTimestamp();
                } else if (scanner.storeTimestamp() - intactSinceMillis > FLUSH_MILLIS) {
                    flushed = intactFrom;
                }
            }
        }
        return flushed;
    }

    @Override
    public Part read(long from, int wantedBytes) throws IOException {
        for (LogFile file : log) {
            if (from >= file.firstOffset() && from < file.endOffset()) {
                int length = (int) Math.min(wantedBytes, file.endOffset() - from);
                return Part.of(read(file.path(), from - file.firstOffset(), length));
            }
        }
        return Part.of(new byte[0]);
    }

    private byte[] read(Path path, long position, int length) throws IOException {
        byte[] bytes = new byte[length];
        try (StoreFile file = files.openToRead(path)) {
            if (!tryRead(file, position, ByteBuffer.wrap(bytes))) {
                int page;
                for (int at = 0; at < length; at += page) {
                    page = (int) Math.min(PAGE_BYTES - (position + at) % PAGE_BYTES, length - at);
                    tryRead(file, position + at, ByteBuffer.wrap(bytes, at, page).slice());
                }
            }
            return bytes;
        } catch (NoSuchFileException deletedMeanwhile) {
            return new byte[0];
        }
    }

    private static boolean tryRead(StoreFile file, long position, ByteBuffer target) {
        try {
            file.read(target, position);
            return true;
        } catch (IOException badSector) {
            return false;
        }
    }
}
