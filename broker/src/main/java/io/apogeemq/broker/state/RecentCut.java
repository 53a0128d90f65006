package io.apogeemq.broker.state;

import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.store.MessageStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The empty file {@code offsetsReused}: this log was cut lately, so a consumer may not know yet that other messages have
 * got its offsets. The mark goes to each broker that copies the log, since that one may be the master when the consumer
 * returns.
 *
 * <p>Threads: any that may wait for the disk; one at a time calls {@link #expire}.
 */
public final class RecentCut {
    private static final Logger log = LoggerFactory.getLogger(RecentCut.class);

    /** The name of the file, and of the field in the answer to ATTACH_REPLICA. */
    public static final String NAME = "offsetsReused";

    /** Running consumers are back within this time. */
    public static final Duration KEPT_TIME = Duration.ofMinutes(10);

    private final DurableFiles files;
    private final Path path;
    private OptionalLong seenNanos = OptionalLong.empty();

    public RecentCut(DurableFiles files, Path storeDir) {
        this.files = files;
        this.path = storeDir.resolve(NAME);
    }

    public RecentCut(MessageStore store) {
        this(store.smallFiles(), store.replicaLog().knownConfirmed().path().getParent());
    }

    public boolean isMarked() {
        return files.exists(path);
    }

    public void mark() {
        try {
            if (!isMarked()) {
                files.createMarker(path);
            }
        } catch (IOException e) {
            log.warn("a file can't be written, check the disk file={}", path, e);
        }
    }

    /** Removes an old mark. Only the time that the broker runs counts, since its clock may be wrong. */
    public void expire(long nowNanos) {
        if (!isMarked()) {
            seenNanos = OptionalLong.empty();
        } else if (seenNanos.isEmpty()) {
            seenNanos = OptionalLong.of(nowNanos);
        } else if (nowNanos - seenNanos.getAsLong() >= KEPT_TIME.toNanos()) {
            try {
                files.delete(path);
                seenNanos = OptionalLong.empty();
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "'" + path + "' can't be deleted, check the disk", e);
            }
        }
    }
}
