package io.apogeemq.store;

import io.apogeemq.common.error.MqException;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.QueueRead;
import io.apogeemq.store.read.QueueRead.Later;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.util.function.BooleanSupplier;

/**
 * The place of one of the broker's own readers in a queue; internal. It goes past what is lost or has
 * expired, and never past a message that can be read later.
 *
 * <p>Threads: confined to one that may wait for the disk.
 */
public final class QueueCursor {
    private static final int MESSAGES_PER_READ = 1000;
    private static final int BYTES_PER_READ = 1 << 20;
    private static final int BYTES_PER_PEEK = 256 << 10;

    /** What one read has met. */
    public enum Step {
        FOUND,
        FILTERED,
        LOST,
        LATER,
        END
    }

    /** Takes messages, which are valid until it returns. If it throws, the cursor stays. */
    public interface Use<E extends Exception> {
        void accept(ReadResult.Found found) throws E;
    }

    private final WholeQueues queues;
    private final Runnable pause;
    private final String topic;
    private final int queueId;
    private long offset;
    private long pauseMillis;

    QueueCursor(WholeQueues queues, Runnable pause, String topic, int queueId, long offset) {
        this.queues = queues;
        this.pause = pause;
        this.topic = topic;
        this.queueId = queueId;
        this.offset = offset;
    }

    /** Queue offset of the next message. A read from beyond the end sets it to the end. */
    public long offset() {
        return offset;
    }

    /** After how long the next read is worth it. */
    public long pauseMillis() {
        return pauseMillis;
    }

    public <E extends Exception> Step next(long maxMessages, Use<E> use) throws E {
        return next(
                (int) Math.min(maxMessages, MESSAGES_PER_READ),
                BYTES_PER_READ,
                EntryFilter.ALL,
                use);
    }

    /** Reads once. Throws the failure of a fetch. */
    public <E extends Exception> Step next(
            int maxMessages, int maxBytes, EntryFilter filter, Use<E> use) throws E {
        long from = offset;
        var request = new ReadRequest(topic, queueId, from, maxMessages, maxBytes, filter);
        QueueRead read = queues.read(request, true, false);
        pauseMillis = 0;
        if (read instanceof Later later) {
            later.throwIfFailed();
            pauseMillis = later.cause().pauseMillis;
            return Step.LATER;
        }
        if (read instanceof ReadResult.Found found) {
            try (found) {
                use.accept(found);
            }
            offset = found.nextOffset();
            return Step.FOUND;
        }
        offset =
                read instanceof ReadResult.OutOfRange range && from > range.maxOffset()
                        ? range.maxOffset()
                        : read.behind(from);
        if (offset <= from) {
            return Step.END;
        }
        return read.isGone(from) ? Step.LOST : Step.FILTERED;
    }

    /** Reads once for an inspection, which an archive in trouble must not fail. */
    public Step peek(int maxMessages, EntryFilter filter, Use<RuntimeException> use) {
        try {
            return next(maxMessages, BYTES_PER_PEEK, filter, use);
        } catch (MqException e) {
            return Step.LATER;
        }
    }

    /** Reads up to an offset or the end of the queue; false if it has stopped because it may wait no longer. */
    public <E extends Exception> boolean readTo(long end, BooleanSupplier mayWait, Use<E> use)
            throws E {
        while (offset < end && next(end - offset, use) != Step.END) {
            if (pauseMillis > 0) {
                if (!mayWait.getAsBoolean()) {
                    return false;
                }
                pause.run();
            }
        }
        return true;
    }
}
