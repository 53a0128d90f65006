package io.apogeemq.broker.group;

import io.apogeemq.remoting.transport.Connection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The groups that each connection has joined.
 *
 * <p>Threads: safe for any thread.
 */
final class Memberships {
    private final Map<Connection, Set<String>> groups = new ConcurrentHashMap<>();

    void add(Connection connection, String group) {
        groups.compute(
                connection,
                (any, known) -> {
                    Set<String> names = known == null ? ConcurrentHashMap.newKeySet() : known;
                    names.add(group);
                    return names;
                });
    }

    void remove(Connection connection, String group) {
        groups.computeIfPresent(
                connection,
                (any, names) -> {
                    names.remove(group);
                    return names.isEmpty() ? null : names;
                });
    }

    List<String> of(Connection connection) {
        return List.copyOf(groups.getOrDefault(connection, Set.of()));
    }
}
