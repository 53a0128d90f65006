package io.apogeemq.store.retention;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.io.AtomicFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves a jump of the clock out of all ages until the store has run for a day, so that it can be
 * corrected before anything expires. A start can't tell a long stop from a jump, so that counts as one.
 *
 * <pre>
 * file clockGrace, big-endian
 *   0  int64  when the store was last known to run
 *   8  for each jump, newest first: int64 the time after it, int64 its milliseconds
 * </pre>
 *
 * <p>Threads: any asks; the one that starts the store and then {@code retention} save.
 *
 * <p>Errors: if the file can't be read or written, a restart may end the grace early.
 */
public final class ClockGrace {
    private static final Logger log = LoggerFactory.getLogger(ClockGrace.class);

    private static final long GRACE_MILLIS = Duration.ofDays(1).toMillis();
    private static final long DISTRUSTED_JUMP_MILLIS = Duration.ofMinutes(30).toMillis();
    private static final long SAVE_INTERVAL_MILLIS = Duration.ofMinutes(5).toMillis();
    private static final long LOGGED_JUMP_MILLIS = 3_000;
    private static final int JUMP_BYTES = 2 * Long.BYTES;

    /** Ends the grace of a broker that only ever runs for minutes. */
    private static final int MAX_JUMPS = 10;

    private record Jump(long toMillis, long millis) {}

    private final AtomicFile file;
    private final Clock clock;

    // guarded by this
    private final Deque<Jump> jumps = new ArrayDeque<>(); // the newest first
    private long seenMillis;
    private long seenNanos;
    private long savedMillis;
    private boolean hasFile;

    /** @param newestMillis store time of the newest record; 0 if there is none */
    public ClockGrace(AtomicFile file, Clock clock, long newestMillis) {
        this.file = file;
        this.clock = clock;
        this.seenMillis = clock.millis();
        this.seenNanos = clock.nanoTime();
        this.savedMillis = newestMillis > 0 ? newestMillis : seenMillis;
        load();
        jumped(seenMillis - savedMillis);
    }

    /** What was stored before the returned time has an age for sure. */
    synchronized long timeAgo(long ageMillis) {
        look();
        long time = seenMillis - ageMillis;
        for (Jump jump : jumps) {
            if (time < jump.toMillis) {
                time -= jump.millis;
            }
        }
        return time;
    }

    private void look() {
        long millis = clock.millis();
        long nanos = clock.nanoTime();
        long jump = millis - seenMillis - (nanos - seenNanos) / 1_000_000;
        seenMillis = millis;
        seenNanos = nanos;
        if (Math.abs(jump) > LOGGED_JUMP_MILLIS && !clock.isAlwaysRight()) {
            log.warn(
                    "the clock has jumped, check that it is right from={} to={}",
                    Instant.ofEpochMilli(millis - jump),
                    Instant.ofEpochMilli(millis));
            jumped(jump);
        }
    }

    private void jumped(long millis) {
        if (millis >= DISTRUSTED_JUMP_MILLIS && !clock.isAlwaysRight()) {
            jumps.addFirst(new Jump(seenMillis, millis));
            log.info(
                    "a stop or a jump of the clock makes nothing expire until the broker has run"
                            + " for a day, unless the disk fills skipped={}",
                    Duration.ofMillis(millis));
        }
        long back = -millis;
        while (back > 0 && !jumps.isEmpty()) {
            Jump undone = jumps.removeFirst();
            if (undone.millis > back) {
                jumps.addFirst(new Jump(undone.toMillis - back, undone.millis - back));
            }
            back -= undone.millis;
        }
    }

    /** Ends the graces that are over. Saves at once, after a jump, and often enough that idle time is no stop. */
    void keepUp() {
        ByteBuffer out;
        synchronized (this) {
            long over = timeAgo(GRACE_MILLIS);
            if (hasFile && Math.abs(seenMillis - savedMillis) < SAVE_INTERVAL_MILLIS) {
                return;
            }
            jumps.removeIf(it -> it.toMillis <= over);
            while (jumps.size() > MAX_JUMPS) {
                jumps.removeLast();
            }
            hasFile = true;
            savedMillis = seenMillis;
            out = ByteBuffer.allocate(Long.BYTES + jumps.size() * JUMP_BYTES).putLong(seenMillis);
            jumps.forEach(it -> out.putLong(it.toMillis).putLong(it.millis));
        }
        try {
            file.replace(out.array());
        } catch (IOException e) {
            log.warn("the jumps of the clock can't be saved, will retry file={}", file.path(), e);
        }
    }

    private void load() {
        try {
            file.read(it -> it.length % JUMP_BYTES == Long.BYTES)
                    .map(ByteBuffer::wrap)
                    .ifPresent(this::load);
        } catch (IOException e) {
            log.warn("the jumps of the clock can't be read file={}", file.path(), e);
        }
    }

    private void load(ByteBuffer in) {
        hasFile = true;
        savedMillis = in.getLong();
        while (in.hasRemaining()) {
            jumps.addLast(new Jump(in.getLong(), in.getLong()));
        }
        // Damage must not make anything older.
        jumps.removeIf(it -> it.millis <= 0 || it.millis > it.toMillis);
    }
}
