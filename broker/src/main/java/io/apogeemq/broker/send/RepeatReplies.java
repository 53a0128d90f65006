package io.apogeemq.broker.send;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.dedup.FirstCopy;
import io.apogeemq.broker.dedup.SortedBatch;
import io.apogeemq.remoting.protocol.send.DedupFields;
import io.apogeemq.remoting.protocol.send.DedupFields.Place;
import io.apogeemq.remoting.protocol.send.SendHints;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.append.BatchOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * Acknowledges sends that contain repeats, when every message that the receipt names is as safe as a
 * new one would have to be.
 *
 * <p>Threads: safe for any thread.
 */
final class RepeatReplies {
    private final SendReply replies;
    private final AckPolicy ackPolicy;

    RepeatReplies(SendReply replies, AckPolicy ackPolicy) {
        this.replies = replies;
        this.ackPolicy = ackPolicy;
    }

    /** Answers a single message with the receipt of its first copy. */
    void acknowledge(
            String topic, FirstCopy first, PropertyRewrite repeat, SendHints hints, Reply reply) {
        String otherId = first.uniqueKey().equals(repeat.uniqueKey()) ? "" : first.uniqueKey();
        Place place = new Place(first.queueId(), first.queueOffset(), otherId);
        ackPolicy.acknowledge(
                first.endOffset(),
                repeat.waits(),
                hints.patienceMillis(),
                reply,
                replies.storedAt(
                        first.offsetId(),
                        new DedupFields(true, List.of(place)),
                        first.uniqueKey(),
                        replies.recallHandle(topic, first.dueMillis(), first.uniqueKey())));
    }

    /**
     * Answers a batch.
     *
     * @param appended its new messages, if it has any
     */
    void acknowledge(
            SortedBatch batch,
            int queueId,
            Optional<BatchOutcome.Appended> appended,
            PropertyRewrite properties,
            SendHints hints,
            Reply reply) {
        StringJoiner offsetIds = new StringJoiner(",");
        List<Place> places = new ArrayList<>();
        long endOffset = 0;
        for (SortedBatch.Part part : batch.parts()) {
            if (part.first().isPresent()) {
                FirstCopy first = part.first().get();
                offsetIds.add(first.offsetId());
                places.add(new Place(first.queueId(), first.queueOffset(), part.otherId()));
                endOffset = Math.max(endOffset, first.endOffset());
            } else {
                BatchOutcome.Appended fresh = appended.orElseThrow();
                long queueOffset = fresh.firstQueueOffset() + part.newIndex();
                offsetIds.add(replies.offsetId(fresh.physicalOffsets()[part.newIndex()]));
                places.add(new Place(queueId, queueOffset, part.otherId()));
                endOffset = Math.max(endOffset, fresh.endOffset());
            }
        }
        ackPolicy.acknowledge(
                endOffset,
                properties.waits(),
                hints.patienceMillis(),
                reply,
                replies.storedAt(
                        offsetIds.toString(),
                        new DedupFields(true, places),
                        properties.sentUniqueKey(),
                        ""));
    }
}
