package io.apogeemq.admin.cli.pipe;

import io.apogeemq.client.admin.PulledMessages;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The place of {@code consume} in one queue, with the messages that it has fetched from there.
 *
 * <p>Errors: those of the {@link TopicReader}. They leave the place as it was.
 */
final class QueueTail {
    /** By the next message, after {@link #peek}. Within a millisecond, the log tells the order. */
    static final Comparator<QueueTail> OLDEST_FIRST =
            Comparator.<QueueTail>comparingLong(it -> it.headMillis)
                    .thenComparingLong(it -> it.headPhysicalOffset);

    private static final int MAX_PULL_MESSAGES = 1024;
    private static final int MAX_PULL_BYTES = 1 << 20;
    private static final int BYTES_OF_ALL_QUEUES = 8 << 20;
    private static final int BYTES_OF_A_SMALL_MESSAGE = 512;

    /** A message that is found again among the copies of a topic that has moved. */
    private record Landmark(long queueOffset, String id, long bornMillis) {
        static Landmark of(MessageExt message) {
            return new Landmark(message.queueOffset(), message.msgId(), message.bornTimestamp());
        }
    }

    private final MessageQueue queue;
    private final MessageSelection selection;
    private final Consumer<String> warnings;
    private final Deque<MessageExt> fetched = new ArrayDeque<>();
    private TopicOffset range;
    private TopicOffset finished; // the last range that was read to its end; null: none
    private long next; // of the next pull
    private long end;
    private long headMillis;
    private long headPhysicalOffset;
    private Landmark landmark; // null: nothing was read
    private boolean wasAway;

    QueueTail(
            MessageQueue queue,
            TopicOffset range,
            MessageSelection selection,
            Consumer<String> warnings) {
        this.queue = queue;
        this.range = range;
        this.selection = selection;
        this.warnings = warnings;
        this.next = range.minOffset();
        this.end = range.maxOffset();
    }

    MessageQueue queue() {
        return queue;
    }

    boolean isAtEnd() {
        return fetched.isEmpty() && next >= end;
    }

    /** Leaves out what was stored before this time, or after the selection's end. */
    void narrow(TopicReader reader, long sinceMillis) {
        if (next < end && sinceMillis > 0) {
            next = Math.max(next, Math.min(end, reader.offsetAt(queue, sinceMillis)));
        }
        if (next < end && selection.untilMillis() < Long.MAX_VALUE) {
            // RocketMQ 4 answers with the nearest message, which may be one too early.
            end = Math.min(end, reader.offsetAt(queue, selection.untilMillis() + 1) + 1);
        }
    }

    /** Goes back from the end until at least so many messages follow, if it can. Returns how many do. */
    long keepLast(TopicReader reader, long wanted) {
        long first = next;
        long last = end;
        long found = 0;
        for (long step = wanted; found < wanted && end > first; step *= 2) {
            long begin = Math.max(first, end - step);
            next = begin;
            while (fetch(reader)) {
                found += fetched.size();
                fetched.clear();
            }
            end = begin;
        }
        next = end;
        end = last;
        return found;
    }

    /** Whether a message follows. One that is larger than this queue's share of the memory is fetched again in its turn. */
    boolean peek(TopicReader reader) {
        if (!fetch(reader)) {
            if (next == range.maxOffset() && range.lastUpdateTimestamp() > 0) {
                finished = range;
            }
            return false;
        }
        MessageExt head = fetched.element();
        headMillis = head.storeTimestamp();
        headPhysicalOffset = head.physicalOffset();
        if (head.storedBytes() > share(reader)) {
            next = head.queueOffset();
            fetched.clear();
        }
        return true;
    }

    /** Empty if the message has expired since {@link #peek}. */
    Optional<MessageExt> take(TopicReader reader) {
        return fetch(reader) ? Optional.of(fetched.remove()) : Optional.empty();
    }

    boolean mustFetch() {
        return fetched.isEmpty();
    }

    private static int share(TopicReader reader) {
        return BYTES_OF_ALL_QUEUES / Math.max(1, reader.queues().size());
    }

    private boolean fetch(TopicReader reader) {
        while (fetched.isEmpty() && next < end) {
            int bytes = Math.min(MAX_PULL_BYTES, share(reader));
            int count =
                    (int)
                            Math.min(
                                    end - next,
                                    Math.min(
                                            MAX_PULL_MESSAGES,
                                            1 + bytes / BYTES_OF_A_SMALL_MESSAGE));
            PulledMessages pulled = selection.pull(reader, queue, next, count, bytes);
            if (pulled.nextOffset() <= next) {
                throw new MqException(
                        ErrorCategory.BUSY, name() + " does not deliver offset " + next + " now");
            }
            if (pulled.messages().isEmpty() && pulled.minOffset() > next) {
                warnings.accept(
                        "warning: "
                                + (pulled.minOffset() - next)
                                + " messages of "
                                + name()
                                + " have expired before they were read");
            }
            for (MessageExt message : pulled.messages()) {
                if (message.queueOffset() < end && selection.includes(message)) {
                    fetched.add(message);
                }
            }
            if (!fetched.isEmpty()) {
                landmark = Landmark.of(fetched.getLast());
            }
            next = Math.min(end, pulled.nextOffset());
        }
        return !fetched.isEmpty();
    }

    /** Notes that its broker has failed, or that the route lacks it. */
    void markAway() {
        wasAway = true;
    }

    /** Whether it has returned without any message that it had. */
    boolean isReplacedBy(TopicOffset now) {
        return wasAway && fetched.isEmpty() && now.minOffset() >= end;
    }

    /** Takes the present end. After a deletion or a loss, new messages may have offsets that were read already. */
    void extend(TopicReader reader, TopicOffset now) {
        if (finished == null) {
            wasAway = false;
        } else if (now.lastUpdateTimestamp() > finished.lastUpdateTimestamp()) {
            if (wasAway || now.maxOffset() <= finished.maxOffset()) {
                rewindTo(reader.offsetAt(queue, finished.lastUpdateTimestamp() + 1));
            }
            wasAway = false;
        } else if (now.maxOffset() < next) {
            wasAway = true;
        }
        range = now;
        end = now.maxOffset();
    }

    private void rewindTo(long firstNew) {
        if (firstNew < finished.maxOffset()) {
            warnings.accept(
                    "warning: "
                            + name()
                            + " was deleted or has lost its end; going on at offset "
                            + firstNew);
            fetched.clear();
            next = firstNew;
            finished = null;
            landmark = null;
        }
    }

    /** A queue whose messages are all passed over needs a landmark too. */
    void noteLandmark(TopicReader reader) {
        if (landmark == null && next > range.minOffset()) {
            reader.pull(queue, next - 1, 1).messages().forEach(it -> landmark = Landmark.of(it));
        }
    }

    /** Goes on where a closed queue has stopped, if this one has the copies of its messages. */
    boolean takeOver(TopicReader reader, QueueTail closed) {
        Landmark mark = closed.landmark;
        if (mark == null || closed.queue.queueId() != queue.queueId()) {
            return false;
        }
        // The copy began with the source's oldest message, which may have expired since.
        long latest = range.minOffset() + mark.queueOffset;
        long earliest = Math.max(range.minOffset(), latest - closed.range.minOffset());
        reader.read(
                queue,
                earliest,
                Math.min(end, latest + 1),
                it -> {
                    if (it.msgId().equals(mark.id) && it.bornTimestamp() == mark.bornMillis) {
                        landmark = Landmark.of(it);
                    }
                    return landmark == null;
                });
        if (landmark != null) {
            long unread =
                    closed.fetched.isEmpty() ? closed.next : closed.fetched.element().queueOffset();
            next = unread + landmark.queueOffset - mark.queueOffset;
        }
        return landmark != null;
    }

    private String name() {
        return "queue " + queue.brokerName() + ":" + queue.queueId();
    }
}
