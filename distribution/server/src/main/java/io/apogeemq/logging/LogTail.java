package io.apogeemq.logging;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.FileAppender;
import io.apogeemq.remoting.server.RecentLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Reads the end of the root logger's file, which also has the lines from before a crash. Without a
 * file it takes the lines that {@link LastLines} has kept. The audit log is left out.
 *
 * <p>Threads: any that may block on the disk.
 */
public final class LogTail implements RecentLog.Source {
    @Override
    public Optional<byte[]> read() throws IOException {
        if (LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
            for (var all = root.iteratorForAppenders(); all.hasNext(); ) {
                Appender<ILoggingEvent> appender = all.next();
                if (appender instanceof DetachedAppender detached) {
                    appender = detached.target();
                }
                if (appender instanceof FileAppender<?> file) {
                    return Optional.of(endOf(file.getFile()));
                }
                if (appender instanceof LastLines kept) {
                    return Optional.of(kept.bytes());
                }
            }
        }
        return Optional.empty();
    }

    static byte[] endOf(String path) throws IOException {
        try (var file = new RandomAccessFile(path, "r")) {
            long length = file.length();
            byte[] end = new byte[(int) Math.min(length, RecentLog.MAX_BYTES)];
            file.seek(length - end.length);
            file.readFully(end);
            int start = 0;
            if (end.length < length) { // a line that was cut could show a secret without its name
                do {
                    start++;
                } while (start < end.length && end[start - 1] != '\n');
            }
            return Arrays.copyOfRange(end, start, end.length);
        }
    }
}
