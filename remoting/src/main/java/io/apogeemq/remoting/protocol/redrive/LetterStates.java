package io.apogeemq.remoting.protocol.redrive;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The states of the dead letters in a queue, as ranges of queue offsets. The text {@code 10o3r1d} means that offsets 0 to 9
 * are open, 10 to 12 redriven and 13 dismissed. All later ones are open.
 *
 * <p>Threads: immutable.
 */
public final class LetterStates {
    public static final LetterStates ALL_OPEN = new Builder().build();

    private static final String SYMBOLS = "odrm"; // by ordinal
    private static final Pattern RANGE = Pattern.compile("\\G([0-9]{1,18})([" + SYMBOLS + "])");

    /** Neighbouring letters with the same state; {@code end} is exclusive. */
    public record Range(long from, long end, LetterState state) {
        public long letters() {
            return end - from;
        }
    }

    // A range begins where the one before it ends. Neighbours differ, and the last one is not open.
    private final long[] ends;
    private final LetterState[] states;

    private LetterStates(long[] ends, LetterState[] states) {
        this.ends = ends;
        this.states = states;
    }

    /** One range in this state; all other letters are open. */
    public static LetterStates of(long from, long end, LetterState state) {
        return new Builder().add(from, end, state).build();
    }

    /** @throws MqException if this is not the result of {@link #toString} */
    public static LetterStates parse(String text) {
        var builder = new Builder();
        Matcher range = RANGE.matcher(text);
        int parsed = 0;
        for (long from = 0; range.find(); parsed = range.end()) {
            long end = from + Long.parseLong(range.group(1));
            if (end < from) {
                break;
            }
            builder.add(from, end, LetterState.values()[SYMBOLS.indexOf(range.group(2))]);
            from = end;
        }
        if (parsed < text.length()) {
            throw new MqException(
                    ErrorCategory.CALLER,
                    "the states of dead letters can't be read at character " + parsed);
        }
        return builder.build();
    }

    public LetterState at(long queueOffset) {
        int index = indexOf(queueOffset);
        return index < ends.length ? states[index] : LetterState.OPEN;
    }

    /** The offset of the first open letter from this one on. */
    public long firstOpen(long from) {
        long at = from;
        for (int i = indexOf(from); i < ends.length && states[i] != LetterState.OPEN; i++) {
            at = ends[i];
        }
        return at;
    }

    private int indexOf(long queueOffset) {
        int found = Arrays.binarySearch(ends, queueOffset);
        return found >= 0 ? found + 1 : -found - 1;
    }

    /** The number of ranges that are stored. */
    public int size() {
        return ends.length;
    }

    public boolean isAllOpen() {
        return ends.length == 0;
    }

    /** All letters before this offset are open. */
    public long begin() {
        return isAllOpen() || states[0] != LetterState.OPEN ? 0 : ends[0];
    }

    /** All letters from this offset on are open. */
    public long end() {
        return isAllOpen() ? 0 : ends[ends.length - 1];
    }

    /** The ranges between two offsets, in order and without gaps. */
    public List<Range> ranges(long from, long end) {
        List<Range> ranges = new ArrayList<>();
        long at = from;
        for (int i = indexOf(from); at < end; i++) {
            long to = i < ends.length ? Math.min(ends[i], end) : end;
            ranges.add(new Range(at, to, i < ends.length ? states[i] : LetterState.OPEN));
            at = to;
        }
        return ranges;
    }

    /** Those of {@link #ranges} that have this state. */
    public List<Range> ranges(long from, long end, LetterState state) {
        return ranges(from, end).stream().filter(it -> it.state() == state).toList();
    }

    public long count(long from, long end, LetterState state) {
        return ranges(from, end, state).stream().mapToLong(Range::letters).sum();
    }

    /** The same states between two offsets; all other letters are open. */
    public LetterStates within(long from, long end) {
        var builder = new Builder();
        ranges(from, end).forEach(builder::add);
        return builder.build();
    }

    /** The letters in this state are open again. */
    public LetterStates without(LetterState state) {
        var builder = new Builder();
        ranges(0, end()).stream().filter(it -> it.state() != state).forEach(builder::add);
        return builder.build();
    }

    /** Gives each letter the later of its two states. So order and repetition of changes don't matter. */
    public LetterStates merge(LetterStates other) {
        var builder = new Builder();
        for (Range own : ranges(0, Math.max(end(), other.end()))) {
            for (Range part : other.ranges(own.from(), own.end())) {
                boolean isLater = part.state().compareTo(own.state()) > 0;
                builder.add(part.from(), part.end(), isLater ? part.state() : own.state());
            }
        }
        return builder.build();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LetterStates that
                && Arrays.equals(ends, that.ends)
                && Arrays.equals(states, that.states);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(ends);
    }

    /** The form on the wire and on disk. */
    @Override
    public String toString() {
        var text = new StringBuilder();
        for (Range range : ranges(0, end())) {
            text.append(range.letters()).append(SYMBOLS.charAt(range.state().ordinal()));
        }
        return text.toString();
    }

    /** Takes ranges in ascending order. Confined to one thread. */
    public static final class Builder {
        private long[] ends = new long[4];
        private LetterState[] states = new LetterState[4];
        private int size;

        public Builder add(Range range) {
            return add(range.from(), range.end(), range.state());
        }

        /** Ignores the part that lies before the end of an earlier range. */
        public Builder add(long from, long end, LetterState state) {
            long last = size == 0 ? 0 : ends[size - 1];
            if (state != LetterState.OPEN && end > Math.max(from, last)) {
                if (from > last) {
                    extend(from, LetterState.OPEN);
                }
                extend(end, state);
            }
            return this;
        }

        private void extend(long end, LetterState state) {
            if (size == 0 || states[size - 1] != state) {
                if (size == ends.length) {
                    ends = Arrays.copyOf(ends, 2 * size);
                    states = Arrays.copyOf(states, 2 * size);
                }
                states[size++] = state;
            }
            ends[size - 1] = end;
        }

        public int size() {
            return size;
        }

        public LetterStates build() {
            return new LetterStates(Arrays.copyOf(ends, size), Arrays.copyOf(states, size));
        }
    }
}
