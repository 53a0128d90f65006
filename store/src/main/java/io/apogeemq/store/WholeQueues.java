package io.apogeemq.store;

import static io.apogeemq.store.MessageStore.NONE;
import static io.apogeemq.store.read.ArchivedQueues.NOTHING;

import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.commitlog.DamageReports;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.query.KeyQuery;
import io.apogeemq.store.queue.ConsumeQueue;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.read.ArchivedQueues;
import io.apogeemq.store.read.ArchivedQueues.Matches;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.LogQueue;
import io.apogeemq.store.read.MessageReader;
import io.apogeemq.store.read.QueueRead;
import io.apogeemq.store.read.QueueRead.Later;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import io.apogeemq.store.read.TagMatches;
import io.apogeemq.store.read.TimeBoundary;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The broker's view of plain, packed, light and archived queues; internal. It makes one queue of what the
 * archive has and what the log has. The log is read wherever it can be.
 *
 * <p>Messages are archived before their log file is deleted. So each method asks the log first and the
 * archive second: in the other order, both could lack a message.
 *
 * <p>Threads: any, no locks.
 */
public final class WholeQueues {
    /** Bounds the time of one read in a large damaged range. */
    private static final int MAX_LOSSES_PER_READ = 800;

    private final QueueReads log;
    private final ConsumeQueueTable queues;
    private final MessageReader reader;
    private final DamageReports damage;
    private final Runnable pause;
    private volatile ArchivedQueues archive; // null if there is none

    /** @param pause waits a moment for a repair */
    WholeQueues(
            QueueReads log,
            ConsumeQueueTable queues,
            MessageReader reader,
            DamageReports damage,
            Runnable pause) {
        this.damage = damage;
        this.reader = reader;
        this.pause = pause;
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

    public QueueCursor cursor(String topic, int queueId, long queueOffset) {
        return new QueueCursor(this, pause, topic, queueId, queueOffset);
    }

    /**
     * Hot. Waits for neither a repair nor the archive. A damaged message that a silent member may have comes later, and is not lost.
     *
     * @param mayBlock whether this thread may wait for the disk
     */
    public QueueRead read(ReadRequest request, boolean mayBlock) {
        return read(request, mayBlock, true);
    }

    /** @param awaitsMembers false for the broker's own readers, which wait for a silent member only until the timeout */
    QueueRead read(ReadRequest request, boolean mayBlock, boolean awaitsMembers) {
        long repairs = damage.repairs();
        QueueRead ofLog = log.find(request.topic(), request.queueId()).read(request, mayBlock);
        QueueRead read =
                hasArchived(request.topic(), request.queueId())
                        ? withArchive(request, ofLog)
                        : ofLog;
        if (awaitsMembers && (read instanceof QueueRead.Lost || read instanceof Later)) {
            long awaited = awaitedBy(request, ofLog);
            if (awaited != DamageReports.NONE) {
                damage.held(request.topic(), request.queueId(), request.queueOffset(), awaited);
                return read instanceof Later ? read : Later.afterRepairOf(awaited);
            }
        }
        if (read instanceof QueueRead.Lost && damage.repairs() != repairs) {
            return read(request, mayBlock, awaitsMembers); // the awaited copy may just have come
        }
        reader.reportIfLost(request, read);
        return read;
    }

    /** Where the damage is that has ended a read of the log, if its consumers wait for a member. */
    private long awaitedBy(ReadRequest request, QueueRead ofLog) {
        String topic = request.topic();
        if (damage.firstAwaited(0, Long.MAX_VALUE) == DamageReports.NONE
                || TopicName.isSystem(topic)) {
            return DamageReports.NONE;
        }
        if (ofLog instanceof Later later) {
            return damage.firstAwaited(later.physicalOffset(), later.physicalOffset());
        }
        if (!(ofLog instanceof QueueRead.Lost lost)) {
            return DamageReports.NONE;
        }
        if (lost.physicalOffset() >= 0) {
            return damage.firstAwaited(lost.physicalOffset(), lost.physicalOffset());
        }
        // The dispatch has skipped the record, which lies between those of its neighbours.
        long after = entryTarget(topic, request.queueId(), lost.nextOffset());
        return damage.firstAwaited(
                entryTarget(topic, request.queueId(), request.queueOffset() - 1) + 1,
                after == NONE ? Long.MAX_VALUE : after);
    }

    /** The same for a reader that only wants the next messages, whatever is lost before them. */
    public QueueRead readPastLoss(ReadRequest request, boolean mayBlock) {
        QueueRead read = read(request, mayBlock);
        for (int i = 0; i < MAX_LOSSES_PER_READ && read instanceof QueueRead.Lost lost; i++) {
            read = read(request.from(lost.nextOffset()), mayBlock);
            if (!(read instanceof ReadResult.Found || read instanceof QueueRead.Passed)) {
                return lost;
            }
        }
        return read;
    }

    /** Where the entry of a plain or packed queue points, or NONE. Does not read the log. */
    public long entryTarget(String topic, int queueId, long queueOffset) {
        if (!(log.find(topic, queueId) instanceof LogQueue.OfTopic it)) {
            return NONE;
        }
        long known = it.queue().knownPhysicalOffset(queueOffset);
        return known >= 0 ? known : Math.max(NONE, reader.physicalOffset(it.queue(), queueOffset));
    }

    /** The store time of the record at an {@link #entryTarget}, or NONE. */
    public long storeTimestampAt(long physicalOffset) {
        return reader.storeTimestampAt(physicalOffset, NONE);
    }

    /** Whether the records of a queue show their offsets in it. If not, those of one read have no gap. */
    public boolean ownsRecords(String topic, int queueId) {
        return log.find(topic, queueId).ownsRecords();
    }

    /** Looks in these topics for a message that has left the log or is damaged there. */
    public CompletableFuture<Optional<MappedSlice>> fetchMessage(
            List<String> topics, long physicalOffset) {
        return archive()
                .map(it -> it.fetchMessage(topics, physicalOffset))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }

    /** The same, but it waits; see {@link ArchivedQueues#message}. */
    public Optional<MappedSlice> messageBeyondLog(
            String topic, long physicalOffset, Predicate<String> isAllowed) {
        return archive().flatMap(it -> it.message(topic, physicalOffset, isAllowed));
    }

    /** Finds messages by key among those that have left the log. Waits. */
    public Matches queryBeyondLog(KeyQuery wanted) {
        ArchivedQueues now = archive;
        return now == null
                ? Matches.NONE
                : now.find(
                        wanted.topic(),
                        wanted.key(),
                        wanted.uniqueOnly(),
                        wanted.mostMessages(),
                        wanted.mostBytes(),
                        wanted.beginTimestamp(),
                        wanted.endTimestamp());
    }

    /** Whether a long retention keeps messages after their log file is gone. */
    public boolean canOutliveLog() {
        return archive().filter(ArchivedQueues::isConfigured).isPresent();
    }

    boolean mayBeCold(ReadRequest request) {
        QueueRead read = log.find(request.topic(), request.queueId()).read(request, false);
        if (read instanceof ReadResult.Found found) {
            found.close();
        }
        return Later.ON_DISK.equals(read);
    }

    private QueueRead withArchive(ReadRequest request, QueueRead ofLog) {
        String topic = request.topic();
        int queueId = request.queueId();
        // After the read, during which a file may be deleted.
        long logBegins = logBegins(topic, queueId);
        long min = minOffset(topic, queueId);
        long from = request.queueOffset();
        if (from >= logBegins && ofLog instanceof ReadResult.Found it) {
            return new ReadResult.Found(
                    it.slices(), it.nextOffset(), min, it.maxOffset(), it.messages(), it.bytes());
        }
        if (from >= logBegins && ofLog instanceof QueueRead.Filtered it) {
            return new QueueRead.Filtered(it.nextOffset(), min, it.maxOffset());
        }
        if (from >= logBegins && ofLog instanceof QueueRead.Lost it) {
            return copyOf(it, request, min);
        }
        if (from >= logBegins && ofLog instanceof Later) {
            return ofLog;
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

    /** What the log has lost is lost only as far as the archive lacks it too. */
    private QueueRead copyOf(QueueRead.Lost lost, ReadRequest request, long min) {
        long from = request.queueOffset();
        long first = firstArchived(request.topic(), request.queueId());
        long end = lost.nextOffset();
        if (from < first) {
            end = Math.min(end, first);
        } else if (from < archive.nextOffset(request.topic(), request.queueId())) {
            QueueRead copy = archive.read(request, min, end, lost.maxOffset());
            if (!(copy instanceof QueueRead.Lost too)) {
                return copy;
            }
            end = Math.min(end, too.nextOffset());
        }
        return new QueueRead.Lost(end, min, lost.maxOffset(), lost.physicalOffset());
    }

    /** The first offset that is read from the log. A queue may exist in an adopted archive only. */
    long logBegins(String topic, int queueId) {
        boolean isOnlyArchived =
                firstArchived(topic, queueId) != NOTHING
                        && log.find(topic, queueId).maxOffset() == 0;
        return isOnlyArchived
                ? archive.nextOffset(topic, queueId)
                : log.find(topic, queueId).minOffset();
    }

    /** Whether a queue was started behind archived messages, and the log still has its first one. Reads a file. */
    boolean beginsBehindArchive(String topic, int queueId) {
        return hasArchived(topic, queueId)
                && queues.find(topic, queueId).filter(ConsumeQueue::beginsBehindBlanks).isPresent();
    }

    long minOffset(String topic, int queueId) {
        long ofLog = log.find(topic, queueId).minOffset();
        long first = firstArchived(topic, queueId);
        if (first == NOTHING) {
            return ofLog;
        }
        long expired = queues.find(topic, queueId).map(ConsumeQueue::expiredBelow).orElse(0L);
        return Math.max(expired, Math.min(first, logBegins(topic, queueId)));
    }

    /** Hot. */
    long maxOffset(String topic, int queueId) {
        long ofLog = log.find(topic, queueId).maxOffset();
        return ofLog > 0 || firstArchived(topic, queueId) == NOTHING
                ? ofLog
                : archive.nextOffset(topic, queueId);
    }

    boolean hasArchived(String topic, int queueId) {
        return firstArchived(topic, queueId) != NOTHING;
    }

    /** Whether the message at an offset is read from the archive. */
    private boolean isArchived(String topic, int queueId, long queueOffset) {
        return hasArchived(topic, queueId)
                && queueOffset < logBegins(topic, queueId)
                && queueOffset >= minOffset(topic, queueId);
    }

    long offsetByTime(String topic, int queueId, long timestamp, TimeBoundary boundary) {
        long ofLog = log.find(topic, queueId).offsetByTime(timestamp, boundary);
        if (!hasArchived(topic, queueId)) {
            return ofLog;
        }
        long stored = log.find(topic, queueId).storeTimestamp(ofLog);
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
        long ofLog = log.find(topic, queueId).storeTimestamp(queueOffset);
        return ofLog == NONE && isArchived(topic, queueId, queueOffset)
                ? archive.storeTimestamp(topic, queueId, queueOffset, NONE)
                : ofLog;
    }

    /** Adds the archived messages of a range to those of the log. All count: their tags are not at hand. */
    TagMatches count(String topic, int queueId, long from, long to, EntryFilter filter) {
        TagMatches ofLog = log.find(topic, queueId).count(from, to, filter);
        if (!hasArchived(topic, queueId)) {
            return ofLog;
        }
        long first = Math.max(from, minOffset(topic, queueId));
        long archived = Math.min(to, logBegins(topic, queueId)) - first;
        return archived > 0 ? new TagMatches(archived + ofLog.messages(), first) : ofLog;
    }
}
