package io.apogeemq.store.retention;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distrusts a jump of the clock for a day, so that it can be corrected before log files expire. A
 * start can't tell a long stop from a jump, so the time since the newest record counts as one.
 *
 * <pre>
 * file clockGrace, big-endian; it exists during a grace only
 *   0  int64  milliseconds that are not trusted
 *   8  int64  when the grace began, by the clock after the jump
 * </pre>
 *
 * <p>Threads: the one that opens the store, then {@code retention}.
 *
 * <p>Errors: if the file can't be read or written, a restart may end the grace early.
 */
public final class ClockGrace {
    private static final Logger log = LoggerFactory.getLogger(ClockGrace.class);

    private static final long GRACE_MILLIS = Duration.ofDays(1).toMillis();
    private static final long DISTRUSTED_JUMP_MILLIS = Duration.ofMinutes(30).toMillis();
    private static final long LOGGED_JUMP_MILLIS = 3_000;
    private static final int FILE_BYTES = 2 * Long.BYTES;

    private final StoreFiles files;
    private final Path path;
    private final Clock clock;

    private long seenMillis;
    private long seenNanos;
    private long leadMillis;
    private long sinceMillis;

    /** @param newestMillis store time of the newest record; 0 if there is none */
    public ClockGrace(StoreFiles files, Path path, Clock clock, long newestMillis) {
        this.files = files;
        this.path = path;
        this.clock = clock;
        this.seenMillis = clock.millis();
        this.seenNanos = clock.nanoTime();
        load();
        long known = Math.max(newestMillis, sinceMillis);
        if (known > 0) {
            jumped(seenMillis - known);
        }
    }

    /** The time without the jumps that are still in their grace. Logs every jump since the last call. */
    long trustedMillis() {
        long millis = clock.millis();
        long nanos = clock.nanoTime();
        long jump = millis - seenMillis - (nanos - seenNanos) / 1_000_000;
        seenMillis = millis;
        seenNanos = nanos;
        if (Math.abs(jump) > LOGGED_JUMP_MILLIS) {
            log.warn(
                    "the clock has jumped, check that it is right from={} to={}",
                    Instant.ofEpochMilli(millis - jump),
                    Instant.ofEpochMilli(millis));
            jumped(jump);
        }
        if (leadMillis > 0 && millis - sinceMillis >= GRACE_MILLIS) {
            distrust(0);
        }
        return millis - leadMillis;
    }

    private void jumped(long millis) {
        if (Math.abs(millis) >= DISTRUSTED_JUMP_MILLIS && (millis > 0 || leadMillis > 0)) {
            distrust(Math.max(0, leadMillis + millis));
        }
    }

    private void distrust(long millis) {
        leadMillis = millis;
        sinceMillis = seenMillis;
        try {
            if (leadMillis == 0) {
                files.delete(path);
                return;
            }
            log.info(
                    "log files that are old only since a jump of the clock or a stop are kept,"
                            + " unless the disk fills skipped={} until={}",
                    Duration.ofMillis(leadMillis),
                    Instant.ofEpochMilli(sinceMillis + GRACE_MILLIS));
            files.writeForced(
                    path,
                    ByteBuffer.allocate(FILE_BYTES)
                            .putLong(leadMillis)
                            .putLong(sinceMillis)
                            .array());
            files.forceDirectory(path.getParent());
        } catch (IOException e) {
            log.warn("the grace of old log files can't be saved file={}", path, e);
        }
    }

    private void load() {
        try {
            ByteBuffer content = ByteBuffer.wrap(files.read(path).orElse(new byte[0]));
            if (content.remaining() == FILE_BYTES) {
                long lead = content.getLong();
                long since = content.getLong();
                if (lead > 0 && lead <= since) {
                    leadMillis = lead;
                    sinceMillis = since;
                }
            }
        } catch (IOException e) {
            log.warn("the grace of old log files can't be read file={}", path, e);
        }
    }
}
