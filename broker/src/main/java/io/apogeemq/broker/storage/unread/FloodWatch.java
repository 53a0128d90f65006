package io.apogeemq.broker.storage.unread;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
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
        double addedSince(Traffic before) {
            long messages = sentMessages - before.sentMessages;
            long left = messages - Math.max(0, passed - before.passed);
            return left <= 0 ? 0 : (double) left * (sentBytes - before.sentBytes) / messages;
        }
    }

    /** Less is no flood, however little room is left. */
    private static final double LEAST_SHARE_OF_DISK = 0.0025;

    private final Map<String, Traffic> atStart = new HashMap<>();
    private final Map<String, Long> unreadAtRefusal = new HashMap<>();
    private boolean isWatching;

    /** The shortage is over. */
    void end() {
        isWatching = false;
        atStart.clear();
        unreadAtRefusal.clear();
    }

    /** Returns the topics to refuse. The other arguments are those of {@code UnreadHold.Shortage}. */
    Set<String> judge(
            Map<String, Traffic> topics,
            boolean isHeld,
            long heldBytes,
            long roomBytes,
            long diskBytes) {
        // A topic that is new to the shortage has added all that it was sent.
        topics.forEach(
                (topic, now) ->
                        atStart.putIfAbsent(
                                topic,
                                isWatching
                                        ? new Traffic(
                                                0, 0, now.passed + now.unread - now.sentMessages, 0)
                                        : now));
        isWatching = true;
        unreadAtRefusal.keySet().retainAll(topics.keySet());
        for (String topic : List.copyOf(unreadAtRefusal.keySet())) {
            if (2 * topics.get(topic).unread < unreadAtRefusal.get(topic)) {
                unreadAtRefusal.remove(topic);
                atStart.put(topic, topics.get(topic));
            }
        }
        if (heldBytes > 0) {
            refuseLargest(topics, heldBytes);
        }
        if (isHeld) {
            refuseGrowing(topics, Math.max(roomBytes / 4.0, diskBytes * LEAST_SHARE_OF_DISK));
        }
        return Set.copyOf(unreadAtRefusal.keySet());
    }

    private void refuseLargest(Map<String, Traffic> topics, long logBytes) {
        double largest = topics.values().stream().mapToDouble(Traffic::unreadBytes).max().orElse(0);
        topics.forEach(
                (topic, now) -> {
                    if (now.unreadBytes() >= Math.max(logBytes / 4.0, largest / 2)) {
                        unreadAtRefusal.putIfAbsent(topic, now.unread);
                    }
                });
    }

    private void refuseGrowing(Map<String, Traffic> topics, double allowedBytes) {
        List<Map.Entry<String, Double>> leastFirst =
                topics.entrySet().stream()
                        .map(
                                it ->
                                        Map.entry(
                                                it.getKey(),
                                                it.getValue().addedSince(atStart.get(it.getKey()))))
                        .sorted(Comparator.comparingDouble(Map.Entry::getValue))
                        .toList();
        double sum = 0;
        for (Map.Entry<String, Double> added : leastFirst) {
            sum += added.getValue();
            if (sum > allowedBytes) {
                unreadAtRefusal.putIfAbsent(added.getKey(), topics.get(added.getKey()).unread);
            }
        }
    }
}
