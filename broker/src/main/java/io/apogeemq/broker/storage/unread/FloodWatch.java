package io.apogeemq.broker.storage.unread;

import static java.util.Comparator.comparingDouble;

import io.apogeemq.store.retention.UnreadHold;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the topics that add the most unread bytes to a disk that is short of space.
 *
 * <pre>
 * refused at once        a topic whose unread messages are a quarter of a log that is held, and half of the largest backlog
 * refused as it fills    those that have added the most since the shortage began, until the others have added less
 *                        than a quarter of the room that is left
 * accepted again         when half of its unread messages are read, or the shortage ends
 * </pre>
 *
 * <p>Threads: confined to {@code retention}.
 */
final class FloodWatch {

    /**
     * A topic at one moment. The totals may begin anywhere.
     *
     * @param passed messages that its slowest group has read, or that nobody waits for
     */
    record Traffic(long sentMessages, long sentBytes, long passed, long unread) {

        double unreadBytes() {
            return sentMessages == 0 ? 0 : (double) unread * sentBytes / sentMessages;
        }

        /** Messages that wait for their time count too: they are sent, and nobody has passed them. */
        long leftSince(Traffic before) {
            return sentMessages - before.sentMessages - Math.max(0, passed - before.passed);
        }

        double addedSince(Traffic before) {
            long left = leftSince(before);
            long messages = sentMessages - before.sentMessages;
            return left <= 0 ? 0 : (double) left * (sentBytes - before.sentBytes) / messages;
        }
    }

    /** Less is no flood, however little room is left. */
    private static final double LEAST_SHARE_OF_DISK = 0.0025;

    private final Map<String, Traffic> atStart = new HashMap<>();
    private final Map<String, Long> unreadAtRefusal = new HashMap<>();
    private Map<String, Traffic> topics = Map.of();
    private boolean isWatching;

    /** The shortage is over. */
    void end() {
        isWatching = false;
        atStart.clear();
        unreadAtRefusal.clear();
    }

    /** Returns the topics to refuse. */
    Set<String> judge(Map<String, Traffic> now, UnreadHold.Shortage shortage) {
        topics = now;
        unreadAtRefusal.keySet().retainAll(topics.keySet());
        topics.forEach(this::follow);
        isWatching = true;
        if (shortage.heldBytes() > 0) {
            refuseLargest(shortage.heldBytes());
        }
        if (shortage.isHeld()) {
            double least = shortage.disk().totalBytes() * LEAST_SHARE_OF_DISK;
            refuseGrowing(Math.max(shortage.roomBytes() / 4.0, least));
        }
        return Set.copyOf(unreadAtRefusal.keySet());
    }

    private void follow(String topic, Traffic now) {
        // A topic that is new to the shortage has added all that it was sent.
        var beforeFirst = new Traffic(0, 0, now.passed + now.unread - now.sentMessages, 0);
        atStart.putIfAbsent(topic, isWatching ? beforeFirst : now);
        if (2 * unread(topic) < unreadAtRefusal.getOrDefault(topic, 0L)) {
            unreadAtRefusal.remove(topic);
            atStart.put(topic, now);
        }
    }

    /** With the timers of the shortage, which are in no queue yet. */
    private long unread(String topic) {
        Traffic now = topics.get(topic);
        return Math.max(now.unread, now.leftSince(atStart.get(topic)));
    }

    private double added(String topic) {
        return topics.get(topic).addedSince(atStart.get(topic));
    }

    private void refuseLargest(long logBytes) {
        double largest = topics.values().stream().mapToDouble(Traffic::unreadBytes).max().orElse(0);
        for (String topic : topics.keySet()) {
            if (topics.get(topic).unreadBytes() >= Math.max(logBytes / 4.0, largest / 2)) {
                unreadAtRefusal.computeIfAbsent(topic, this::unread);
            }
        }
    }

    private void refuseGrowing(double allowedBytes) {
        double sum = 0;
        for (String topic :
                topics.keySet().stream().sorted(comparingDouble(this::added)).toList()) {
            sum += added(topic);
            if (sum > allowedBytes) {
                unreadAtRefusal.computeIfAbsent(topic, this::unread);
            }
        }
    }
}
