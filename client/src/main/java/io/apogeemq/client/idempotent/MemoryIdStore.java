package io.apogeemq.client.idempotent;

import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.error.ErrorCategory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The ids of the messages that one consumer group has most recently processed in this process.
 *
 * <p>It knows nothing of other processes, or of the time before a restart; a {@link JdbcIdStore}
 * does. An id takes at most 160 bytes, however long it is (220 if it is not Latin-1).
 *
 * <p>Threads: safe for any thread. No lock is held while work runs.
 */
public final class MemoryIdStore {
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private final int maxIds;
    private final Duration maxWait;
    private final Object lock = new Object();
    private final Set<String> done = new LinkedHashSet<>(); // oldest first; guarded by lock
    private final Map<String, CountDownLatch> running = new HashMap<>(); // guarded by lock

    /** What a message causes. It has failed if it throws. */
    @FunctionalInterface
    public interface Work<E extends Exception> {
        void run() throws E;
    }

    /** Work that can also fail by returning false. */
    interface Attempt<E extends Exception> {
        boolean succeeds() throws E;
    }

    /** A store that forgets the oldest id when it has more than this many. */
    public MemoryIdStore(int maxIds) {
        this(maxIds, MAX_WAIT);
    }

    MemoryIdStore(int maxIds, Duration maxWait) {
        if (maxIds < 1) {
            throw new ClientConfigException("maxIds '" + maxIds + "' must be 1 or more");
        }
        this.maxIds = maxIds;
        this.maxWait = maxWait;
    }

    /**
     * Runs the work unless it has succeeded for this id before. If another thread is running it,
     * waits for the outcome, and takes over if that thread fails.
     *
     * @return false for a duplicate
     * @throws ClientException if the other thread takes more than ten seconds; have the message
     *     delivered again
     */
    public <E extends Exception> boolean runOnce(String id, Work<E> work)
            throws E, InterruptedException {
        return attempt(
                id,
                () -> {
                    work.run();
                    return true;
                });
    }

    /** Returns false for a duplicate. */
    <E extends Exception> boolean attempt(String id, Attempt<E> attempt)
            throws E, InterruptedException {
        String key = IdText.require(id).length() < IdText.HASH_CHARS ? id : IdText.hash(id);
        if (!claim(key, id)) {
            return false;
        }
        boolean succeeded = false;
        try {
            succeeded = attempt.succeeds();
            return true;
        } finally {
            release(key, succeeded);
        }
    }

    private boolean claim(String key, String id) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + maxWait.toNanos();
        while (true) {
            CountDownLatch other;
            synchronized (lock) {
                if (done.contains(key)) {
                    return false;
                }
                other = running.putIfAbsent(key, new CountDownLatch(1));
            }
            if (other == null) {
                return true;
            }
            if (!other.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                throw new ClientException(
                        ErrorCategory.BUSY,
                        "another thread is still processing message '"
                                + IdText.readable(id)
                                + "' after "
                                + maxWait.toMillis()
                                + " ms; retry this delivery later");
            }
        }
    }

    private void release(String key, boolean succeeded) {
        synchronized (lock) {
            running.remove(key).countDown();
            if (succeeded && done.add(key) && done.size() > maxIds) {
                Iterator<String> oldest = done.iterator();
                oldest.next();
                oldest.remove();
            }
        }
    }
}
