package io.apogeemq.broker.replication;

import io.apogeemq.common.io.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where this log ended after a restore, or after the loss of flushed records. What a slave has from there on is no tail
 * of an asynchronous failover. {@code config/lostFrom} has one big-endian int64, a physical offset.
 *
 * <p>Threads: any that may wait for the disk.
 */
public final class LostEnd {
    private static final Logger log = LoggerFactory.getLogger(LostEnd.class);

    /** The name of the file, and of the field in the answer to ATTACH_REPLICA. */
    static final String NAME = "lostFrom";

    static final long NONE = -1;

    private final DurableFiles files;
    private final Path path;

    public LostEnd(DurableFiles files, Path configDir) {
        this.files = files;
        this.path = configDir.resolve(NAME);
    }

    /** A failure stops no start: a slave then moves its messages to {@code truncated/}. */
    public void note(long logEnd) {
        try {
            files.writeForced(path, ByteBuffer.allocate(Long.BYTES).putLong(logEnd).array());
            files.forceDirectory(path.getParent());
        } catch (IOException e) {
            log.warn("a file can't be written, check the disk file={}", path, e);
        }
    }

    long offset() {
        try {
            byte[] content = files.read(path).orElse(new byte[0]);
            return content.length == Long.BYTES ? ByteBuffer.wrap(content).getLong() : NONE;
        } catch (IOException e) {
            log.warn("a file can't be read, check the disk file={}", path, e);
            return Long.MAX_VALUE;
        }
    }
}
