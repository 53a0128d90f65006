package io.apogeemq.broker.retry.deadletter;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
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
public record LetterSearch(MessageReads store, Function<String, LetterStates> states) {
    private static final int LETTERS_PER_STEP = 20_000;
    private static final long BYTES_PER_STEP = 32 << 20;
    private static final int LETTERS_PER_READ = 1_000;
    private static final int BYTES_PER_READ = 1 << 20;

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
        long bytes = 0;
        for (LetterStates.Range open :
                states.apply(topic)
                        .ranges(Math.max(from, store.minOffset(topic, 0)), end, LetterState.OPEN)) {
            if (filter.equals(DeadLetterFilter.ALL)) {
                found.add(open.from(), open.end(), newState);
                continue;
            }
            for (long at = open.from(); at < open.end(); ) {
                if (letters >= LETTERS_PER_STEP || bytes >= BYTES_PER_STEP) {
                    return new Step(found.build(), at);
                }
                int most = (int) Math.min(LETTERS_PER_READ, open.end() - at);
                ReadResult result =
                        store.read(
                                new ReadRequest(
                                        topic, 0, at, most, BYTES_PER_READ, EntryFilter.ALL));
                letters += most;
                if (result instanceof ReadResult.Found batch) {
                    try (batch) {
                        select(batch, filter, end)
                                .forEach(offset -> found.add(offset, offset + 1, newState));
                        bytes += batch.bytes();
                        at = batch.nextOffset();
                    }
                } else if (result instanceof ReadResult.NoMatchUntil gap) {
                    at = gap.nextOffset();
                    if (gap.awaitsRepair()) {
                        return new Step(found.build(), at);
                    }
                } else { // expired or deleted meanwhile
                    at = Math.max(at + 1, store.minOffset(topic, 0));
                }
            }
        }
        return new Step(found.build(), end);
    }

    private static LongStream select(ReadResult.Found batch, DeadLetterFilter filter, long end) {
        return SourceRecord.allOf(batch).stream()
                .filter(it -> filter.matches(it.properties(), it.offsetId(), it.storeTimestamp()))
                .mapToLong(SourceRecord::queueOffset)
                .filter(offset -> offset < end);
    }
}
