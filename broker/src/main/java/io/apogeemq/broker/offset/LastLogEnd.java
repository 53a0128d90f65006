package io.apogeemq.broker.offset;

import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.store.MessageStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the log ended when this broker last stopped as a master. The next start compares that with
 * its log, so it notices a loss whatever has caused it. {@code config/lastLogEnd} has one big-endian
 * int64, a physical offset.
 *
 * <p>Threads: confined to the one that begins or ends a role.
 */
final class LastLogEnd {
    private static final Logger log = LoggerFactory.getLogger(LastLogEnd.class);

    private final MessageStore store;
    private final DurableFiles files;
    private final Path path;

    LastLogEnd(MessageStore store, Path configDir) {
        this.store = store;
        this.files = store.smallFiles();
        this.path = configDir.resolve("lastLogEnd");
    }

    /** Whether the log is shorter now. Removes the file, since the log may change from here on. */
    boolean takeLoss() {
        try {
            byte[] content = files.read(path).orElse(new byte[0]);
            files.delete(path);
            return content.length == Long.BYTES
                    && ByteBuffer.wrap(content).getLong() > store.offsets().max();
        } catch (IOException e) {
            log.warn("the last end of the log is not known, check the disk file={}", path, e);
            return true;
        }
    }

    void save() {
        try {
            files.writeForced(
                    path, ByteBuffer.allocate(Long.BYTES).putLong(store.offsets().max()).array());
            files.forceDirectory(path.getParent());
        } catch (IOException e) {
            log.warn("the end of the log can't be noted, check the disk file={}", path, e);
        }
    }
}
