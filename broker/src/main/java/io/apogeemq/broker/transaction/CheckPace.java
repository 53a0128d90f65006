package io.apogeemq.broker.transaction;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Paces the questions to each producer by its answers. Apache's client queues 2,000 questions of all brokers, and drops
 * the rest, so unpaced ones would be counted although its checker never sees them.
 *
 * <p>Threads: {@link #answered} on any, the rest on {@code timer}; guarded by its monitor.
 */
final class CheckPace {
    static final int MOST_UNANSWERED = 128;

    /** So many newer transactions pass a backlog in each round, or a silent producer's would wait for hours. */
    static final int PASSING = 32;

    /** The half messages of a round that a producer had no room for lie in this range. */
    record Backlog(Object producer, long from, long end) {}

    private static final class Line {
        final Set<Long> unanswered = new LinkedHashSet<>(); // queue offsets, as they were asked
        Backlog backlog; // null: none
        boolean hasAnswered;
        int passed; // in this round
    }

    private final Map<Object, Line> lines = new HashMap<>();
    private final Map<Long, Line> asked = new HashMap<>();
    private volatile boolean isAsking;
    private volatile Runnable onRoom = () -> {};

    /** Sets who is told when {@link #withRoom} may have a backlog. */
    void onRoom(Runnable listener) {
        onRoom = listener;
    }

    /** A producer that was silent for a whole round won't answer what it has. */
    void beginRound() {
        synchronized (this) {
            for (Line line : lines.values()) {
                if (!line.hasAnswered) {
                    line.unanswered.forEach(asked::remove);
                    line.unanswered.clear();
                }
                line.hasAnswered = false;
                line.passed = 0;
            }
            lines.values().removeIf(it -> it.unanswered.isEmpty() && it.backlog == null);
            isAsking = !lines.isEmpty();
        }
        onRoom.run();
    }

    synchronized boolean awaitsAnswer(long queueOffset) {
        return asked.containsKey(queueOffset);
    }

    /** Whether a round may ask now. If not, the question waits behind the producer's earlier ones. */
    synchronized boolean admits(Object producer, long queueOffset, long roundEnd) {
        Line line = lines.computeIfAbsent(producer, any -> new Line());
        if (line.backlog == null && line.unanswered.size() >= MOST_UNANSWERED) {
            line.backlog = new Backlog(producer, queueOffset, roundEnd);
        }
        return line.backlog == null || (queueOffset >= line.backlog.end && line.passed++ < PASSING);
    }

    synchronized void noteAsked(Object producer, long queueOffset) {
        Line line = lines.get(producer);
        line.unanswered.add(queueOffset);
        asked.put(queueOffset, line);
        isAsking = true;
    }

    /** A backlog whose next question can be asked. */
    synchronized Optional<Backlog> withRoom() {
        return lines.values().stream()
                .filter(it -> it.backlog != null && it.unanswered.size() < MOST_UNANSWERED)
                .map(it -> it.backlog)
                .findAny();
    }

    synchronized void advance(Backlog backlog, long from) {
        lines.get(backlog.producer).backlog =
                from < backlog.end ? new Backlog(backlog.producer, from, backlog.end) : null;
    }

    /** Clients work in order, and some say nothing if they don't know. So this settles the earlier questions too. Hot. */
    void answered(long queueOffset) {
        if (isAsking && settleUpTo(queueOffset)) {
            onRoom.run();
        }
    }

    private synchronized boolean settleUpTo(long queueOffset) {
        Line line = asked.get(queueOffset);
        if (line == null) {
            return false;
        }
        line.hasAnswered = true;
        for (Iterator<Long> earlier = line.unanswered.iterator();
                asked.containsKey(queueOffset); ) {
            asked.remove(earlier.next());
            earlier.remove();
        }
        return line.backlog != null && line.unanswered.size() <= MOST_UNANSWERED / 2;
    }
}
