package io.apogeemq.broker.copier;

import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.copyjob.ClosedLetters;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.copyjob.QueueBounds;
import io.apogeemq.remoting.protocol.copyjob.ReadForCopyResponseHeader;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.QueueRead;
import io.apogeemq.store.read.QueueRead.Later;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reads this broker's queues for copy jobs, its own and those of other brokers. Permissions don't matter: a topic that moves
 * is closed.
 *
 * <p>Threads: any that may wait for the disk.
 */
public final class SourceQueues {
    static final int MAX_MESSAGES = 1000;
    private static final int MAX_BYTES =
            256 << 10; // larger arrays are humongous in a small G1 heap

    private final MessageStore store;
    private final TopicConfigs topics;
    private final LetterTable letters;

    public SourceQueues(MessageStore store, TopicConfigs topics, LetterTable letters) {
        this.store = store;
        this.topics = topics;
        this.letters = letters;
    }

    /** Physical offset of the oldest message in these ranges; 2^63-1 if there is none. */
    public static long oldestOf(MessageReads store, String topic, List<CopyRange> ranges) {
        long oldest = Long.MAX_VALUE;
        for (CopyRange range : ranges) {
            long from = Math.max(range.fromOffset(), store.minOffset(topic, range.queueId()));
            if (from < range.endOffset()) {
                oldest = Math.min(oldest, store.physicalOffset(topic, range.queueId(), from));
            }
        }
        return oldest;
    }

    /** Whether the log or the archive still has a message of these ranges. */
    static boolean hasAny(MessageReads store, String topic, List<CopyRange> ranges) {
        return ranges.stream()
                .anyMatch(
                        it ->
                                Math.max(it.fromOffset(), store.minOffset(topic, it.queueId()))
                                        < Math.min(
                                                it.endOffset(),
                                                store.maxOffset(topic, it.queueId())));
    }

    /** @throws RequestRefused if the topic does not exist */
    public QueueBounds bounds(String topic, List<CopyRange> ranges) {
        requireTopic(topic);
        return new QueueBounds(
                ranges.stream()
                        .map(CopyRange::queueId)
                        .map(
                                id ->
                                        new CopyRange(
                                                id,
                                                store.minOffset(topic, id),
                                                store.maxOffset(topic, id)))
                        .toList());
    }

    /** @throws RequestRefused if the topic does not exist */
    public SourceBatch read(String topic, int queueId, long queueOffset, int maxMessages) {
        requireTopic(topic);
        LetterStates states = queueId == 0 ? letters.states(topic) : LetterStates.ALL_OPEN;
        int most = Math.min(maxMessages, MAX_MESSAGES);
        // A job asks again when it gets nothing, so no thread has to wait.
        QueueRead read =
                store.queues()
                        .read(
                                new ReadRequest(
                                        topic,
                                        queueId,
                                        queueOffset,
                                        most,
                                        MAX_BYTES,
                                        EntryFilter.ALL),
                                true);
        if (read instanceof ReadResult.Found found) {
            try (found) {
                return new SourceBatch(
                        new ReadForCopyResponseHeader(
                                found.minOffset(),
                                found.maxOffset(),
                                false,
                                states.within(queueOffset, found.nextOffset())),
                        bytesOf(found));
            }
        }
        if (read instanceof Later later) {
            later.throwIfFailed();
        }
        long min = store.minOffset(topic, queueId);
        boolean isDamaged = read instanceof QueueRead.Passed && queueOffset >= min;
        return new SourceBatch(
                new ReadForCopyResponseHeader(min, store.maxOffset(topic, queueId), isDamaged),
                new byte[0]);
    }

    private static byte[] bytesOf(ReadResult.Found found) {
        ByteBuffer records = ByteBuffer.allocate(found.bytes());
        for (MappedSlice slice : found.slices()) {
            records.put(slice.buffer().duplicate());
        }
        return records.array();
    }

    /** @throws RequestRefused if the topic does not exist */
    public void requireTopic(String topic) {
        if (topics.find(topic).isEmpty()) {
            throw new RequestRefused(
                    ResponseCode.TOPIC_NOT_EXIST,
                    "topic '" + topic + "' does not exist at the source");
        }
    }

    /** One topic, for a job of this broker. It needs no hold: the {@link JobTable} keeps the log. */
    Source of(String topic) {
        return new Source() {
            @Override
            public CompletableFuture<QueueBounds> hold(
                    List<CopyRange> ranges, boolean mustConfirm, ClosedLetters closed) {
                return CompletableFuture.supplyAsync(() -> bounds(topic, ranges), Runnable::run);
            }

            @Override
            public CompletableFuture<SourceBatch> read(
                    int queueId, long queueOffset, int maxMessages) {
                return CompletableFuture.supplyAsync(
                        () -> SourceQueues.this.read(topic, queueId, queueOffset, maxMessages),
                        Runnable::run);
            }

            @Override
            public CompletableFuture<QueueBounds> release(ClosedLetters closed) {
                return CompletableFuture.completedFuture(new QueueBounds(List.of()));
            }
        };
    }
}
