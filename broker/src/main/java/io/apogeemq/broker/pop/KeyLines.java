package io.apogeemq.broker.pop;

import io.apogeemq.broker.pop.Leases.State;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The leases of a queue that is ordered by key, in one line for each key. Only the first of a line can be popped; the
 * others are {@link State#WAITING}. So the order does not depend on what a consumer does with a batch.
 *
 * <p>A key is a hash of 64 bits: if two collide, they only wait for each other. Keys are not recorded. Those of
 * restored leases are read from the log again, in the order of their offsets.
 *
 * <p>Threads: guarded by the monitor of its {@link PopQueue}.
 */
final class KeyLines {
    /** A place and a line of its own, with their entries in the maps. */
    private static final int PLACE_BYTES = 256;

    private static final class Line {
        final long key;
        Place last;
        int length;

        Line(long key) {
            this.key = key;
        }
    }

    private static final class Place {
        final long offset;
        final Line line;
        Place before;
        Place behind;
        long firstPopTime; // 0: not popped yet

        Place(long offset, Line line) {
            this.offset = offset;
            this.line = line;
        }
    }

    private final Leases leases;
    private final Map<Long, Line> byKey = new TreeMap<>();
    private final NavigableMap<Long, Place> byOffset = new TreeMap<>();

    KeyLines(Leases leases) {
        this.leases = leases;
    }

    long bytes() {
        return (long) leases.size() * PLACE_BYTES;
    }

    boolean knowsAllKeys() {
        return byOffset.size() == leases.size();
    }

    /** The index of the first lease that is in no line yet, or {@link Leases#NONE}. */
    int firstWithoutKey() {
        return byOffset.isEmpty() ? leases.first() : leases.firstFrom(byOffset.lastKey() + 1);
    }

    /** Puts the {@link #firstWithoutKey} at the end of its line. */
    void join(int index, long key) {
        Line line = byKey.computeIfAbsent(key, Line::new);
        var place = new Place(leases.offset(index), line);
        place.firstPopTime = leases.grant(index).popTime();
        place.before = line.last;
        if (line.last != null) {
            line.last.behind = place;
            if (leases.state(index) == State.READY) {
                leases.setState(index, State.WAITING);
            }
        }
        line.last = place;
        line.length++;
        byOffset.put(place.offset, place);
    }

    /** The state of a message that no consumer has any more: it waits if an earlier one of its key is open. */
    static State returned(KeyLines linesOrNull, long offset) {
        Place place = linesOrNull == null ? null : linesOrNull.byOffset.get(offset);
        return place != null && place.before != null ? State.WAITING : State.READY;
    }

    void popped(long offset, long popTime) {
        Place place = byOffset.get(offset);
        if (place.firstPopTime == 0) {
            place.firstPopTime = popTime;
        }
    }

    /** Call when a lease has ended: the next message of its key becomes ready. */
    void leave(long offset) {
        Place place = byOffset.remove(offset);
        if (place == null) {
            return;
        }
        if (place.before != null) {
            place.before.behind = place.behind;
        }
        if (place.behind == null) {
            place.line.last = place.before;
        } else {
            place.behind.before = place.before;
            int next = leases.find(place.behind.offset);
            if (place.before == null && leases.state(next) == State.WAITING) {
                leases.setState(next, State.READY);
            }
        }
        if (--place.line.length == 0) {
            byKey.remove(place.line.key);
        }
    }

    /** Makes all that waits ready. These lines are of no use afterwards. */
    void dissolve() {
        for (int index = leases.first(); index != Leases.NONE; index = leases.after(index)) {
            if (leases.state(index) == State.WAITING) {
                leases.setState(index, State.READY);
            }
        }
    }

    /** The popped messages that others have waited for longest. */
    List<KeyHold> oldestHolds(int max, int lookAhead) {
        return byOffset.values().stream()
                .filter(it -> it.before == null && it.behind != null && it.firstPopTime > 0)
                .sorted(Comparator.comparingLong(it -> it.firstPopTime))
                .limit(max)
                .map(it -> hold(it, lookAhead))
                .toList();
    }

    private KeyHold hold(Place first, int lookAhead) {
        int index = leases.find(first.offset);
        String holder = leases.grant(index).keyHolder();
        return new KeyHold(
                first.offset,
                holder == null ? "" : holder,
                first.firstPopTime,
                leases.attempts(index),
                first.line.length - 1,
                leases.count(State.WAITING) >= lookAhead);
    }
}
