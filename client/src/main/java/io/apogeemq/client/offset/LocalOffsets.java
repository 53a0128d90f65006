package io.apogeemq.client.offset;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.common.io.SafePath;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.json.WireJsonException;
import io.apogeemq.remoting.protocol.MessageQueueJson;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The progress of a broadcasting consumer, in a local file: every member consumes all queues, so
 * brokers keep no offsets for the group.
 *
 * <pre>
 * &lt;directory&gt;/&lt;group&gt;/offsets.json       {"offsetTable":{{"brokerName":"b","queueId":0,"topic":"T"}:5}}
 * &lt;directory&gt;/&lt;group&gt;/offsets.json.bak   the version before
 * &lt;directory&gt;/&lt;group&gt;/lock               locked while a consumer runs
 * </pre>
 *
 * Object keys match Apache's clients, so the file can be copied in both directions. Source: wire
 * spec, "Behaviour of the official client", section 5.
 *
 * <p>Threads: safe for any thread; the file is guarded by {@code lock}.
 *
 * <p>Errors: an unreadable file fails the constructor. A failed write is logged and repeated with
 * the next change.
 */
public final class LocalOffsets implements ConsumeOffsets, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LocalOffsets.class);
    private static final String TABLE = "offsetTable";
    private static final String LOCK = "lock";

    private final Object lock = new Object();
    private final FileChannel lockFile;
    private final AtomicFile file;
    private final Map<MessageQueue, Long> table; // guarded by lock
    private boolean isUnwritten; // guarded by lock

    /**
     * Locks the group's directory and reads the stored offsets.
     *
     * @throws ClientConfigException if another consumer uses the directory
     * @throws MqException (fault) if the file can't be read
     */
    public LocalOffsets(Path directory, String group) {
        requireNonNull(directory, "directory");
        Path folder = folder(directory, group);
        this.lockFile = lock(folder);
        this.file = new AtomicFile(folder.resolve("offsets.json"));
        try {
            this.table = read();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Unlocks the directory. */
    @Override
    public void close() {
        try {
            lockFile.close();
        } catch (IOException e) {
            log.warn("lock file not closed file={}", file.path().resolveSibling(LOCK), e);
        }
    }

    /** Windows allows no '|' in a name, and no group has a '+'. */
    static Path folder(Path directory, String group) {
        boolean isPosix = directory.getFileSystem().supportedFileAttributeViews().contains("posix");
        return SafePath.child(directory, isPosix ? group : group.replace('|', '+'));
    }

    private static FileChannel lock(Path folder) {
        try {
            Files.createDirectories(folder);
            FileChannel channel =
                    FileChannel.open(
                            folder.resolve(LOCK),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
            if (!isLocked(channel)) {
                channel.close();
                throw new ClientConfigException(
                        "another consumer keeps its offsets in '"
                                + folder
                                + "'; give each instance an offset directory of its own");
            }
            return channel;
        } catch (IOException e) {
            throw new MqException(
                    ErrorCategory.FAULT,
                    "consume offsets cannot be kept in '" + folder + "': " + e.getMessage(),
                    e);
        }
    }

    private static boolean isLocked(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) { // locked by a consumer of this process
            return false;
        }
    }

    @Override
    public CompletableFuture<Long> stored(MessageQueue queue) {
        synchronized (lock) {
            return CompletableFuture.completedFuture(table.getOrDefault(queue, NONE));
        }
    }

    @Override
    public void store(Map<MessageQueue, Long> offsets) {
        synchronized (lock) {
            for (Map.Entry<MessageQueue, Long> entry : offsets.entrySet()) {
                Long before = table.put(entry.getKey(), entry.getValue());
                isUnwritten |= !entry.getValue().equals(before);
            }
            if (isUnwritten) {
                write();
            }
        }
    }

    /** Keeps the entry: no other member changes it, and the queue may return. */
    @Override
    public void forget(MessageQueue queue) {}

    private Map<MessageQueue, Long> read() {
        try {
            return file.read(LocalOffsets::isWhole)
                    .map(LocalOffsets::parse)
                    .orElseGet(HashMap::new);
        } catch (IOException e) {
            throw new MqException(
                    ErrorCategory.FAULT,
                    "consume offsets cannot be read from '" + file.path() + "': " + e.getMessage(),
                    e);
        }
    }

    private void write() {
        try {
            file.replace(
                    WireJson.bytes(
                            out -> {
                                out.beginObject().name(TABLE);
                                MessageQueueJson.writeOffsets(out, table);
                                out.endObject();
                            }));
            isUnwritten = false;
        } catch (IOException e) {
            log.warn(
                    "consume offsets not written, a restart now would repeat messages file={}",
                    file.path(),
                    e);
        }
    }

    private static boolean isWhole(byte[] content) {
        try {
            parse(content);
            return true;
        } catch (WireJsonException e) {
            return false;
        }
    }

    private static Map<MessageQueue, Long> parse(byte[] content) {
        return new HashMap<>(
                MessageQueueJson.readTable(
                        WireJson.file(content).requireObject(TABLE), JsonValue::asLong));
    }
}
