package io.apogeemq.broker.send.dedup;

import io.apogeemq.remoting.transport.Connection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;

/**
 * Counts the sends of each connection that wait for the thread {@code dedup}. A connection with many is
 * not read until all are done: its one-way sends could not be refused, and it would never catch up.
 *
 * <p>Threads: safe for any thread.
 */
final class WaitingConnections {
    private static final int SENDS_BEFORE_PAUSE = 32;

    private final Map<Connection, Waiting> waiting = new ConcurrentHashMap<>();

    private record Waiting(int sends, boolean isPaused) {}

    /** Hot: the map is nearly always empty. */
    boolean contains(Connection connection) {
        return !waiting.isEmpty() && waiting.containsKey(connection);
    }

    boolean isPaused(Connection connection) {
        Waiting now = waiting.get(connection);
        return now != null && now.isPaused;
    }

    void enter(Connection connection) {
        waiting.merge(
                connection,
                new Waiting(1, false),
                (before, one) -> new Waiting(before.sends + 1, before.isPaused));
    }

    /** Call on the io thread of the connection. */
    void pauseIfMany(Connection connection) {
        Waiting now = waiting.get(connection);
        if (now != null
                && now.sends >= SENDS_BEFORE_PAUSE
                && !now.isPaused
                && waiting.replace(connection, now, new Waiting(now.sends, true))) {
            connection.pauseReading();
        }
    }

    void leave(Connection connection) {
        Waiting now =
                waiting.computeIfPresent(
                        connection,
                        (same, before) -> new Waiting(before.sends - 1, before.isPaused));
        if (now.sends == 0 && waiting.remove(connection, now) && now.isPaused) {
            try {
                connection.ioThread().execute(connection::resumeReading);
            } catch (RejectedExecutionException e) {
                // The process is stopping, and the connection is closed with its thread.
            }
        }
    }
}
