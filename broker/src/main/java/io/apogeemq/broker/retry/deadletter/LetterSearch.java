package io.apogeemq.broker.retry.deadletter;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.QueueCursor;
import io.apogeemq.store.read.ReadResult;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * Finds the open dead letters that a filter selects, in steps of a limited size. It leaves damaged ones out, unless the filter
 * takes all.
 *
 * <p>Threads: any that may wait for the disk.
 *
 * @param states by topic; they say which letters are open
 */
public record LetterSearch(MessageStore store, Function<String, LetterStates> states) {
    private static final int LETTERS_PER_STEP = 20_000;
    private static final long BYTES_PER_STEP = 32 << 20;

    /**
     * @param changes the letters that were found, in their new state
     * @param nextOffset where the next step begins
     */
    public record Step(LetterStates changes, long nextOffset) {}

    /** Searches from an offset on, at most up to {@code end}. */
    public Step step(
            String topic, DeadLetterFilter filter, long from, long end, LetterState newState) {
        var found = new LetterStates.Builder();
        long letters = 0;
        var bytes = new AtomicLong();
        for (LetterStates.Range open :
                states.apply(topic)
                        .ranges(Math.max(from, store.minOffset(topic, 0)), end, LetterState.OPEN)) {
            if (filter.equals(DeadLetterFilter.ALL)) {
                found.add(open.from(), open.end(), newState);
                continue;
            }
            QueueCursor cursor = store.queues().cursor(topic, 0, open.from());
            for (long at = open.from(); at < open.end(); at = cursor.offset()) {
                if (letters >= LETTERS_PER_STEP || bytes.get() >= BYTES_PER_STEP) {
                    return new Step(found.build(), at);
                }
                QueueCursor.Step met =
                        cursor.next(
                                open.end() - at,
                                batch -> {
                                    select(batch, filter)
                                            .forEach(it -> found.add(it, it + 1, newState));
                                    bytes.addAndGet(batch.bytes());
                                });
                if (met == QueueCursor.Step.LATER) {
                    return new Step(found.build(), at);
                }
                if (met == QueueCursor.Step.END) {
                    break; // deleted meanwhile
                }
                letters += cursor.offset() - at;
            }
        }
        return new Step(found.build(), end);
    }

    private static LongStream select(ReadResult.Found batch, DeadLetterFilter filter) {
        return SourceRecord.allOf(batch).stream()
                .filter(it -> filter.matches(it.properties(), it.offsetId(), it.storeTimestamp()))
                .mapToLong(SourceRecord::queueOffset);
    }
}
