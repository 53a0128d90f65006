package io.apogeemq.broker.transaction;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * A property of some op records, which sums up all before them. So one old, open transaction does not make a start read
 * the op records of all later ones. RocketMQ and our earlier releases ignore it.
 *
 * <pre>
 * STILL_OPEN=17,3,480   of the half messages below 500, only 17 and 20 may lack an op record
 * </pre>
 *
 * @param open queue offsets, ascending
 * @param below the queue offset from which on it says nothing
 */
@SuppressWarnings("ArrayRecordComponent") // summaries are never compared
record OpSummary(long[] open, long below) {
    static final String PROPERTY = "STILL_OPEN";

    /** Keeps the property below 8 KiB. */
    static final int MOST_LISTED = 1000;

    /** Of all half messages that have ended so far. */
    static OpSummary of(HalfMessages halves) {
        long end = halves.end();
        long[] open =
                LongStream.iterate(
                                halves.nextUnended(0),
                                it -> it != HalfMessages.NONE && it < end,
                                it -> halves.nextUnended(it + 1))
                        .limit(MOST_LISTED + 1)
                        .toArray();
        return open.length <= MOST_LISTED
                ? new OpSummary(open, end)
                : new OpSummary(Arrays.copyOf(open, MOST_LISTED), open[MOST_LISTED]);
    }

    /** Empty if the text is none. */
    static Optional<OpSummary> parse(String text) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        String[] steps = text.split(",", -1);
        long[] offsets = new long[steps.length];
        long at = 0;
        for (int i = 0; i < steps.length; i++) {
            try {
                offsets[i] = at + Long.parseLong(steps[i]);
            } catch (NumberFormatException e) {
                return Optional.empty();
            }
            if (offsets[i] < at) {
                return Optional.empty();
            }
            at = offsets[i];
        }
        return Optional.of(new OpSummary(Arrays.copyOf(offsets, offsets.length - 1), at));
    }

    String text() {
        var text = new StringBuilder();
        long at = 0;
        for (long offset : open) {
            text.append(offset - at).append(',');
            at = offset;
        }
        return text.append(below - at).toString();
    }

    boolean hasEnded(long queueOffset) {
        return queueOffset < below && Arrays.binarySearch(open, queueOffset) < 0;
    }
}
