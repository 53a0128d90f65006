package io.apogeemq.broker.send.dedup;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchAppendRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Recognises a repeat that says where its first copy is, in any topic and without a table of keys. What it
 * says is only a hint: the stored record decides.
 *
 * <p>Threads: the thread {@code dedup}.
 */
public final class NamedCopies {
    private static final long WINDOW_MILLIS = Duration.ofMinutes(10).toMillis();

    private final FirstCopies firstCopies;
    private final BatchCursor cursor = new BatchCursor();

    /** @param isFresh whether an open half message can stand for its repeat */
    public NamedCopies(MessageStore store, Predicate<SourceRecord> isFresh) {
        // Its producer has got no handle with which to recall it.
        this.firstCopies = new FirstCopies(store, timed -> false, isFresh);
    }

    /** The first copy, if the message repeats the record with this offset id. */
    public Optional<FirstCopy> of(
            TopicConfig topic, String scope, AppendRequest message, String offsetId) {
        return at(offsetId, ruleOf(topic).within(scope), Content.of(message));
    }

    /** The record at the first of the offset ids, if it holds a whole batch of the same messages. */
    public Optional<FirstCopy> ofWhole(
            TopicConfig topic, BatchAppendRequest request, String offsetIds) {
        TopicRule rule = ruleOf(topic);
        return physicalOffset(offsetIds.split(",", 2)[0])
                .flatMap(at -> firstCopies.matching(it -> holds(it, request, rule), rule, at));
    }

    private boolean holds(SourceRecord record, BatchAppendRequest request, TopicRule rule) {
        ByteBuffer stored = record.body();
        ByteBuffer sent = request.encoded();
        var inStored = new BatchCursor();
        inStored.rewind(stored);
        for (cursor.rewind(sent); cursor.next(sent); ) {
            if (!inStored.next(stored)
                    || !rule.isRepeat(
                            inStored.content(stored, record.sysFlag()),
                            cursor.content(sent, request.sysFlag()))) {
                return false;
            }
        }
        return SysFlag.needsUnwrap(record.sysFlag())
                && cursor.isAtEnd(sent)
                && inStored.isAtEnd(stored);
    }

    /** The batch without new messages, if each repeats the record that the list names for it. */
    public Optional<SortedBatch> of(
            TopicConfig topic, BatchAppendRequest request, String offsetIds) {
        ByteBuffer batch = request.encoded();
        List<SortedBatch.Part> parts = new ArrayList<>();
        cursor.rewind(batch);
        for (String offsetId : offsetIds.split(",", -1)) {
            Optional<FirstCopy> first =
                    cursor.next(batch)
                            ? at(offsetId, ruleOf(topic), cursor.content(batch, request.sysFlag()))
                            : Optional.empty();
            if (first.isEmpty()) {
                return Optional.empty();
            }
            parts.add(new SortedBatch.Part(first, -1, ""));
        }
        return cursor.isAtEnd(batch)
                ? Optional.of(new SortedBatch(ByteBuffer.allocate(0), parts))
                : Optional.empty();
    }

    private Optional<FirstCopy> at(String offsetId, TopicRule rule, Content message) {
        return physicalOffset(offsetId).flatMap(at -> firstCopies.repeatedBy(message, rule, at));
    }

    private static TopicRule ruleOf(TopicConfig topic) {
        return new TopicRule(topic, WINDOW_MILLIS, false, 0, "");
    }

    private static Optional<Long> physicalOffset(String offsetId) {
        try {
            return Optional.of(MessageId.parse(offsetId).physicalOffset());
        } catch (MqException e) {
            return Optional.empty();
        }
    }
}
