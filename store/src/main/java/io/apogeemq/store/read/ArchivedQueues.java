package io.apogeemq.store.read;

import io.apogeemq.store.file.MappedSlice;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The messages that queues have in an archive. The store asks for those that its log no longer has.
 *
 * <p>Threads: any. A method waits for the archive only if it says so, and for a few seconds at most.
 *
 * <p>Errors: an archive that is slow, down or damaged gives a busy {@code MqException}, never an answer
 * with fewer messages.
 */
public interface ArchivedQueues {
    /** Result of {@link #firstOffset} for a queue without archived messages. */
    long NOTHING = Long.MAX_VALUE;

    /** Whether topics with a long retention are archived. */
    boolean isConfigured();

    /** Hot. */
    long firstOffset(String topic, int queueId);

    /** The end of what was ever archived; 0 if nothing was. */
    long nextOffset(String topic, int queueId);

    /** Reads from an offset in [minOffset, logBegins), or starts to fetch the messages. */
    QueueRead read(ReadRequest request, long minOffset, long logBegins, long maxOffset);

    /** Offset of the first archived message that was stored at a time or later; else {@link #NOTHING}. Waits. */
    long firstSince(String topic, int queueId, long timestamp);

    /**
     * Store time of a message, or of the first one in its block if that is not in memory. Waits, and returns
     * {@code absent} if the archive does not answer.
     */
    long storeTimestamp(String topic, int queueId, long queueOffset, long absent);

    /** What a search has found, oldest first, and why that may not be all; the problem is usually empty. */
    record Matches(List<MappedSlice> records, String problem) {
        public static final Matches NONE = new Matches(List.of(), "");
    }

    /** Finds the newest messages with a key, among those that have left the log. Waits. */
    Matches find(
            String topic,
            String key,
            boolean uniqueOnly,
            int mostMessages,
            int mostBytes,
            long fromMillis,
            long toMillis);

    /** Finds the message that had a physical offset, in the first of these topics that has it. */
    CompletableFuture<Optional<MappedSlice>> fetchMessage(List<String> topics, long physicalOffset);

    /** The same, but it waits. If the topic has no archive, it looks in all that are allowed. */
    Optional<MappedSlice> message(String topic, long physicalOffset, Predicate<String> isAllowed);
}
