package io.apogeemq.broker.pop;

import io.apogeemq.broker.pop.Leases.State;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The leases of a queue that is ordered by key, in one line for each key. Only the first of a line can be popped; the
 * others are {@link State#WAITING}. So the order does not depend on what a consumer does with a batch.
 *
 * <p>A key is a hash of 64 bits: if two collide, they only wait for each other. Keys are not recorded. Those of
 * restored leases are read from the log again, in the order of their offsets.
 *
 * <p>Threads: guarded by the monitor of its {@link Ledger}.
 */
final class KeyLines implements Lines {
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

    @Override
    public long bytes(long next) {
        return (long) leases.size() * PLACE_BYTES + LeasePages.bytes(leases, next);
    }

    @Override
    public Order orderOf(Leases.Grant grant) {
        return Order.KEY;
    }

    @Override
    public boolean serves(Order order) {
        return order == Order.KEY && byOffset.size() == leases.size();
    }

    @Override
    public long firstWithoutKey() {
        int index = leases.firstFrom(byOffset.isEmpty() ? 0 : byOffset.lastKey() + 1);
        return index == Leases.NONE ? -1 : leases.offset(index);
    }

    @Override
    public void join(int index, long key) {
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

    @Override
    public State returned(long offset) {
        Place place = byOffset.get(offset);
        return place != null && place.before != null ? State.WAITING : State.READY;
    }

    @Override
    public OptionalLong keyIfAlone(long offset) {
        Place place = byOffset.get(offset);
        return place != null && place.line.length == 1 && serves(Order.KEY)
                ? OptionalLong.of(place.line.key)
                : OptionalLong.empty();
    }

    @Override
    public void popped(long offset, long popTime) {
        Place place = byOffset.get(offset);
        if (place.firstPopTime == 0) {
            place.firstPopTime = popTime;
        }
    }

    @Override
    public void leave(long offset) {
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

    @Override
    public List<KeyHold> oldestHolds(int max, int lookAhead) {
        return byOffset.values().stream()
                .filter(it -> it.before == null && it.behind != null && it.firstPopTime > 0)
                .sorted(Comparator.comparingLong(it -> it.firstPopTime))
                .limit(max)
                .map(it -> hold(it, lookAhead))
                .toList();
    }

    private KeyHold hold(Place first, int lookAhead) {
        int index = leases.find(first.offset);

        return new KeyHold(
                first.offset,
                leases.grant(index).keyHolder(),
                first.firstPopTime,
                leases.attempts(index),
                first.line.length - 1,
                leases.count(State.WAITING) >= lookAhead);
    }
}
