package io.apogeemq.store.commitlog;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.LongConsumer;

/** Reads single records of the log. Threads: confined to one. */
public final class LogPeek implements AutoCloseable {

    private final List<LogFile> log;
    private final LogWindow window;
    private final RecordScanner scanner;

    /**
     * @param scanner parses the records
     * @param meter receives the number of bytes read
     */
    public LogPeek(StoreFiles files, List<LogFile> log, RecordScanner scanner, LongConsumer meter) {
        this.scanner = scanner;
        this.log = log;
        this.window = new LogWindow(files, meter);
    }

    /** Start offset of the log when it was listed. */
    public long first() {
        return log.isEmpty() ? 0 : log.get(0).firstOffset();
    }

    /** Whether there is a valid record at this offset; {@link #scanner} then has its fields. */
    public boolean isRecord(long physicalOffset) throws IOException {
        for (LogFile file : log) {
            if (physicalOffset >= file.firstOffset() && physicalOffset < file.endOffset()) {
                return isRecord(file, physicalOffset);
            }
        }
        return false;
    }

    private boolean isRecord(LogFile file, long physicalOffset) throws IOException {
        long position = physicalOffset - file.firstOffset();
        if (file.bytes() - position < RecordLayout.MIN_RECORD_BYTES) {
            return false;
        }
        try {
            window.need(file, position, RecordLayout.MIN_RECORD_BYTES, file.bytes());
            int size = window.bytes().getInt(window.index(position));
            if (size < RecordLayout.MIN_RECORD_BYTES
                    || size > Math.min(file.bytes() - position, LogWalk.MAX_RECORD_BYTES)) {
                return false;
            }
            window.need(file, position, size, file.bytes());
            int i = window.index(position);
            return scanner.inspect(window.bytes(), i, i + size, physicalOffset, true)
                    == RecordCheck.VALID;
        } catch (NoSuchFileException deletedMeanwhile) {
            return false;
        }
    }

    /** Whether a file has any records: one that was only preallocated begins with zeros. */
    public boolean isWritten(LogFile file) throws IOException {
        if (file.bytes() < Long.BYTES) {
            return false;
        }
        window.need(file, 0, Long.BYTES, file.bytes());
        return window.bytes().getLong(window.index(0)) != 0;
    }

    public RecordScanner scanner() {
        return scanner;
    }

    @Override
    public void close() throws IOException {
        window.close();
    }
}
