package io.apogeemq.broker.send.dedup;

import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.BatchOutcome;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The right to store the messages of one request. Of two equal messages that arrive together, one gets
 * it; the other waits for the outcome on the thread {@code dedup}.
 *
 * <pre>
 * begin ─▶ tryTake ─┬─ true ──────────────────────────────────────────┬─▶ append ─▶ stored ─▶ close
 *                   └─ false ─▶ on the thread dedup: takeUnlessRepeat ┘
 * </pre>
 *
 * <p>Threads: confined to one, and reused for all its requests. Hot path: up to {@code close}, a new
 * message allocates nothing and reads no file.
 */
public final class Claim implements AutoCloseable {
    private static final int USUAL_MESSAGES = 64;

    /** Weak, since io threads keep their claims beyond the end of a term. */
    private final WeakReference<Deduplicator> deduplicator;

    private final BatchCursor cursor = new BatchCursor();
    private final long[] oneOffset = new long[1];

    private TopicRule rule; // null: the topic stores every send
    private long[] fingerprints = new long[USUAL_MESSAGES];
    private long[] tickets = new long[USUAL_MESSAGES];
    private int held; // tickets

    Claim(Deduplicator deduplicator) {
        this.deduplicator = new WeakReference<>(deduplicator);
    }

    /** Begins a request; returns whether its topic de-duplicates. If not, nothing need be taken. */
    public boolean begin(TopicConfig topic, String scope) {
        TopicRule ofTopic = deduplicator().rules().of(topic);
        rule = ofTopic == null ? null : ofTopic.within(scope);
        return rule != null;
    }

    /** Takes the claim if the message is certainly new. */
    public boolean tryTake(AppendRequest message) {
        fingerprints[0] = fingerprint(message);
        return tryTake(1);
    }

    /** Takes the claim if all messages are certainly new, or the store will refuse the batch. */
    public boolean tryTake(BatchAppendRequest request) {
        ByteBuffer batch = request.encoded();
        int count = 0;
        for (cursor.rewind(batch); cursor.next(batch); count++) {
            if (count == fingerprints.length) {
                fingerprints = Arrays.copyOf(fingerprints, 2 * count);
                tickets = new long[2 * count];
            }
            fingerprints[count] = cursor.fingerprint(batch, rule);
        }
        return !cursor.isAtEnd(batch) || tryTake(count);
    }

    private boolean tryTake(int count) {
        RecentKeys keys = deduplicator().keys();
        boolean isTaken = keys != null && keys.claimIfUnknown(fingerprints, count, tickets);
        held = isTaken ? count : 0;
        return isTaken;
    }

    /** Returns the first copy of a repeat, or takes the claim. On the thread {@code dedup}. */
    public Optional<FirstCopy> takeUnlessRepeat(AppendRequest message) {
        return sort(List.of(new Sent(Content.of(message), fingerprint(message))), new ArrayList<>())
                .get(0)
                .first();
    }

    /** Takes the claim for the new messages, after {@link #tryTake} failed. On the thread {@code dedup}. */
    public SortedBatch takeUnlessRepeats(BatchAppendRequest request) {
        ByteBuffer batch = request.encoded();
        List<Sent> messages = new ArrayList<>();
        List<ByteBuffer> encoded = new ArrayList<>();
        for (cursor.rewind(batch); cursor.next(batch); ) {
            Content content = cursor.content(batch, request.sysFlag());
            messages.add(new Sent(content, cursor.fingerprint(batch, rule)));
            encoded.add(cursor.encoded(batch));
        }
        List<Integer> fresh = new ArrayList<>();
        List<SortedBatch.Part> parts = sort(messages, fresh);
        ByteBuffer kept =
                ByteBuffer.allocate(fresh.stream().mapToInt(i -> encoded.get(i).limit()).sum());
        fresh.forEach(i -> kept.put(encoded.get(i)));
        return new SortedBatch(kept.flip(), parts);
    }

    /** A message of the request. */
    private record Sent(Content content, long fingerprint) {}

    /**
     * Claims the new messages. Starts over if another thread has claimed one of them meanwhile.
     *
     * @param fresh gets their indexes
     */
    private List<SortedBatch.Part> sort(List<Sent> messages, List<Integer> fresh) {
        deduplicator().load(); // the topic may have got its window while the request waited
        RecentKeys keys = deduplicator().keys();
        long[] found = new long[messages.size()]; // for each new message
        List<SortedBatch.Part> parts = new ArrayList<>();
        do {
            fresh.clear();
            parts.clear();
            Map<Long, Integer> newIndexes = new HashMap<>(); // by fingerprint
            for (Sent message : messages) {
                Integer twin = newIndexes.get(message.fingerprint);
                Content earlier = twin == null ? null : messages.get(fresh.get(twin)).content;
                if (earlier != null && rule.isRepeat(earlier, message.content)) {
                    parts.add(part(message, Optional.empty(), twin, earlier.uniqueKey()));
                    continue;
                }
                long offset = keys.find(message.fingerprint);
                Optional<FirstCopy> first = firstCopy(message, offset);
                if (first.isPresent()) {
                    parts.add(part(message, first, -1, first.get().uniqueKey()));
                    continue;
                }
                int index = fresh.size();
                fingerprints[index] = message.fingerprint;
                found[index] = offset;
                newIndexes.put(message.fingerprint, index);
                fresh.add(parts.size());
                parts.add(new SortedBatch.Part(Optional.empty(), index, ""));
            }
        } while (!keys.claimIfUnchanged(fingerprints, found, fresh.size(), tickets));
        held = fresh.size();
        deduplicator().countRepeats(messages.size() - fresh.size());
        return parts;
    }

    private Optional<FirstCopy> firstCopy(Sent message, long physicalOffset) {
        return physicalOffset == RecentKeys.NONE
                ? Optional.empty()
                : deduplicator().firstCopies().repeatedBy(message.content, rule, physicalOffset);
    }

    private static SortedBatch.Part part(
            Sent repeat, Optional<FirstCopy> first, int newIndex, String storedId) {
        boolean isOwn = storedId.equals(repeat.content.uniqueKey());
        return new SortedBatch.Part(first, newIndex, isOwn ? "" : storedId);
    }

    /** The claimed message was appended. */
    public void stored(AppendReceipt receipt) {
        oneOffset[0] = receipt.physicalOffset();
        stored(oneOffset, receipt.storeTimestamp());
    }

    /** The claimed messages were appended. */
    public void stored(BatchOutcome.Appended batch) {
        stored(batch.physicalOffsets(), batch.storeTimestamp());
    }

    private void stored(long[] physicalOffsets, long storeTimestamp) {
        if (held > 0) {
            long expiry = storeTimestamp + rule.windowMillis();
            deduplicator().keys().settle(tickets, held, physicalOffsets, expiry);
            held = 0;
        }
    }

    /** Ends the request, and gives up the claim on what was not stored. */
    @Override
    public void close() {
        if (held > 0) {
            deduplicator().keys().release(tickets, held);
            held = 0;
        }
    }

    /** Its processor keeps it alive during a request. */
    private Deduplicator deduplicator() {
        return deduplicator.get();
    }

    private long fingerprint(AppendRequest message) {
        ByteBuffer body = message.body();
        return rule.fingerprint(
                message.properties(),
                message.propertiesLength(),
                body,
                body.position(),
                body.remaining(),
                message.topic().equals(TopicName.TRANSACTION_HALF));
    }
}
