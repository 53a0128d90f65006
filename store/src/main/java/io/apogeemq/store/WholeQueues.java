package io.apogeemq.store;

import static io.apogeemq.store.MessageStore.NONE;
import static io.apogeemq.store.read.ArchivedQueues.NOTHING;

import io.apogeemq.store.queue.ConsumeQueue;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.read.ArchivedQueues;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import io.apogeemq.store.read.TagMatches;
import io.apogeemq.store.read.TimeBoundary;
import java.util.Optional;

/**
 * Makes one queue of what the archive has and what the log has. The log is read wherever it can be.
 *
 * <p>Messages are archived before their log file is deleted. So each method asks the log first and the
 * archive second: in the other order, both could lack a message.
 *
 * <p>Threads: any, no locks.
 */
final class WholeQueues {
    private final QueueReads log;
    private final ConsumeQueueTable queues;
    private volatile ArchivedQueues archive; // null if there is none

    WholeQueues(QueueReads log, ConsumeQueueTable queues) {
        this.log = log;
        this.queues = queues;
    }

    void use(ArchivedQueues given) {
        archive = given;
    }

    Optional<ArchivedQueues> archive() {
        return Optional.ofNullable(archive);
    }

    private long firstArchived(String topic, int queueId) {
        ArchivedQueues now = archive;
        return now == null ? NOTHING : now.firstOffset(topic, queueId);
    }

    /** Hot. */
    ReadResult read(ReadRequest request) {
        String topic = request.topic();
        int queueId = request.queueId();
        ReadResult ofLog =
                hasArchived(topic, queueId)
                        ? log.read(request, offset -> isInArchive(topic, queueId, offset))
                        : log.read(request);
        if (firstArchived(topic, queueId) == NOTHING) {
            return ofLog;
        }
        // After the read, which leaves out the messages of a file that is deleted meanwhile.
        long logBegins = logBegins(topic, queueId);
        long min = minOffset(topic, queueId);
        long from = request.queueOffset();
        if (from >= logBegins && ofLog instanceof ReadResult.Found it) {
            return new ReadResult.Found(
                    it.slices(), it.nextOffset(), min, it.maxOffset(), it.messages(), it.bytes());
        }
        if (from >= logBegins && ofLog instanceof ReadResult.NoMatchUntil it) {
            if (it.nextOffset() == from
                    && !it.awaitsRepair()
                    && isInArchive(topic, queueId, from)) { // the log is damaged here
                return archive.read(request, min, from + 1, it.maxOffset());
            }
            return new ReadResult.NoMatchUntil(
                    it.nextOffset(), min, it.maxOffset(), it.awaitedOffset());
        }
        if (ofLog instanceof ReadResult.Found found) {
            found.close();
        }
        long max = maxOffset(topic, queueId);
        if (from < min || from > max) {
            return new ReadResult.OutOfRange(min, max);
        }
        return from < logBegins
                ? archive.read(request, min, logBegins, max)
                : new ReadResult.NothingYet(min, from);
    }

    private boolean isInArchive(String topic, int queueId, long queueOffset) {
        return queueOffset >= firstArchived(topic, queueId)
                && queueOffset < archive.nextOffset(topic, queueId);
    }

    /** The first offset that is read from the log. A queue may exist in an adopted archive only. */
    long logBegins(String topic, int queueId) {
        boolean isOnlyArchived =
                firstArchived(topic, queueId) != NOTHING && log.maxOffset(topic, queueId) == 0;
        return isOnlyArchived ? archive.nextOffset(topic, queueId) : log.minOffset(topic, queueId);
    }

    long minOffset(String topic, int queueId) {
        long ofLog = log.minOffset(topic, queueId);
        long first = firstArchived(topic, queueId);
        if (first == NOTHING) {
            return ofLog;
        }
        long expired = queues.find(topic, queueId).map(ConsumeQueue::expiredBelow).orElse(0L);
        return Math.max(expired, Math.min(first, logBegins(topic, queueId)));
    }

    /** Hot. */
    long maxOffset(String topic, int queueId) {
        long ofLog = log.maxOffset(topic, queueId);
        return ofLog > 0 || firstArchived(topic, queueId) == NOTHING
                ? ofLog
                : archive.nextOffset(topic, queueId);
    }

    boolean hasArchived(String topic, int queueId) {
        return firstArchived(topic, queueId) != NOTHING;
    }

    /** Whether the message at an offset is read from the archive. */
    boolean isArchived(String topic, int queueId, long queueOffset) {
        return hasArchived(topic, queueId)
                && queueOffset < logBegins(topic, queueId)
                && queueOffset >= minOffset(topic, queueId);
    }

    long offsetByTime(String topic, int queueId, long timestamp, TimeBoundary boundary) {
        long ofLog = log.offsetByTime(topic, queueId, timestamp, boundary);
        if (!hasArchived(topic, queueId)) {
            return ofLog;
        }
        long stored = log.storeTimestamp(topic, queueId, ofLog);
        long logBegins = logBegins(topic, queueId);
        long min = minOffset(topic, queueId);
        boolean isUpper = boundary == TimeBoundary.UPPER;
        boolean isInLog = isUpper ? stored != NONE && stored <= timestamp : ofLog > logBegins;
        if (isInLog || min >= logBegins) {
            return Math.max(ofLog, min);
        }
        long since = isUpper ? Math.min(timestamp, Long.MAX_VALUE - 1) + 1 : timestamp;
        long first = Math.min(archive.firstSince(topic, queueId, since), logBegins);
        return Math.max(min, isUpper ? first - 1 : first);
    }

    long storeTimestamp(String topic, int queueId, long queueOffset) {
        long ofLog = log.storeTimestamp(topic, queueId, queueOffset);
        return ofLog == NONE && isArchived(topic, queueId, queueOffset)
                ? archive.storeTimestamp(topic, queueId, queueOffset, NONE)
                : ofLog;
    }

    /** Adds the archived messages of a range to those of the log. All count: their tags are not at hand. */
    TagMatches count(String topic, int queueId, long from, long to, TagMatches ofLog) {
        if (!hasArchived(topic, queueId)) {
            return ofLog;
        }
        long first = Math.max(from, minOffset(topic, queueId));
        long archived = Math.min(to, logBegins(topic, queueId)) - first;
        return archived > 0 ? new TagMatches(archived + ofLog.messages(), first) : ofLog;
    }
}
