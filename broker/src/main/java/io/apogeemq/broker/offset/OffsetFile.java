package io.apogeemq.broker.offset;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.persist.JsonTable;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores {@link ConsumerOffsets} in {@code config/consumerOffset.json}: loaded at start, written
 * after changes.
 *
 * <p>A crash loses the commits since the last write; those messages are consumed again.
 *
 * <p>Threads: not for io threads; {@link #writeIfChanged} is serialised.
 */
public final class OffsetFile {
    private static final Logger log = LoggerFactory.getLogger(OffsetFile.class);

    /** Interval between writes. */
    public static final Duration WRITE_INTERVAL = Duration.ofSeconds(5);

    private static final int MAX_LINES = 20;

    private final Path path;
    private final JsonTable<ConsumerOffsetTable> file;
    private final JsonTable<ConsumerOffsetTable> lightQueuesFile;
    private final ConsumerOffsets offsets;
    private final Clock clock;
    private final ReentrantLock writeLock = new ReentrantLock();
    private volatile String trouble = ""; // written under writeLock

    public OffsetFile(DurableFiles files, Path configDir, ConsumerOffsets offsets, Clock clock) {
        this.path = configDir.resolve("consumerOffset.json");
        this.file = new JsonTable<>(files, path, ConsumerOffsetTable::read);
        this.lightQueuesFile =
                new JsonTable<>(
                        files,
                        configDir.resolve("lmqConsumerOffset.json"),
                        ConsumerOffsetTable::read);
        this.offsets = requireNonNull(offsets, "offsets");
        this.clock = requireNonNull(clock, "clock");
    }

    /**
     * Loads the table after the store is open. Offsets beyond the end of their queue, left by a
     * crash or a truncation, are moved to that end. This is durable before anything can be appended
     * there, so that new messages are delivered.
     *
     * <p>Creates the file if there is none, so that a missing file later means a lost one.
     *
     * @param storeHasMessages if so, missing offsets may be lost
     * @param knownGroups groups that may have consumed here before
     */
    public void load(boolean storeHasMessages, Collection<String> knownGroups) {
        Optional<ConsumerOffsetTable> stored =
                newest(file.loadIfReadable(), lightQueuesFile.loadIfReadable());
        boolean hasNone = stored.isEmpty() || stored.get().offsetTable().isEmpty();
        if (hasNone && !file.wasNewest() && storeHasMessages) {
            log.warn(
                    "there are messages but no consumer offsets: every known group gets all stored"
                            + " messages again, to skip none; if groups have consumed here"
                            + " before, stop the broker and restore the file or its .bak file={}",
                    path);
            offsets.restart(knownGroups);
        }
        if (stored.isEmpty()) {
            offsets.noteChange();
            writeIfChanged();
            return;
        }
        List<OffsetCorrection> corrections = new ArrayList<>();
        offsets.restore(stored.get(), corrections);
        for (int i = 0; i < Math.min(corrections.size(), MAX_LINES); i++) {
            OffsetCorrection moved = corrections.get(i);
            log.warn(
                    "consumer offset was beyond the end of its queue and is moved there group={}"
                            + " topic={} queueId={} stored={} now={}",
                    moved.group(),
                    moved.topic(),
                    moved.queueId(),
                    moved.stored(),
                    moved.corrected());
        }
        if (corrections.size() > MAX_LINES) {
            log.warn(
                    "more consumer offsets were moved to the end of their queues count={}",
                    corrections.size());
        }
        log.info("consumer offsets loaded rows={}", stored.get().offsetTable().size());
        if (!corrections.isEmpty()) {
            writeIfChanged();
        }
    }

    /** With light queues enabled RocketMQ stores all offsets in another file. */
    private static Optional<ConsumerOffsetTable> newest(
            Optional<ConsumerOffsetTable> usual, Optional<ConsumerOffsetTable> lightQueues) {
        if (usual.isEmpty() || lightQueues.isEmpty()) {
            return usual.isPresent() ? usual : lightQueues;
        }
        boolean isLater =
                lightQueues.get().dataVersion().timestamp() > usual.get().dataVersion().timestamp();
        return isLater ? lightQueues : usual;
    }

    /** Why the last write failed; empty if it did not. */
    public String trouble() {
        return trouble;
    }

    /** Writes the table if it changed; a failure is logged and retried. */
    public void writeIfChanged() {
        writeLock.lock();
        try {
            if (offsets.takeChanged(clock.millis())) {
                file.write(offsets.snapshot());
            }
            trouble = "";
        } catch (MqException e) {
            offsets.noteChange();
            trouble = e.getMessage();
            log.error(
                    "can't write consumer offsets, messages may be consumed again after a restart",
                    e);
        } finally {
            writeLock.unlock();
        }
    }
}
