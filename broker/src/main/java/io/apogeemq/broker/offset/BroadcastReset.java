package io.apogeemq.broker.offset;

import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerMember;
import io.apogeemq.remoting.transport.Connection;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The broadcasting members that have yet to follow the reset of one queue. Each keeps its own offset,
 * so each is redirected until it has been told, and reads at the target.
 *
 * <p>Threads: safe for any thread.
 */
final class BroadcastReset {
    static final BroadcastReset NONE = new BroadcastReset(ConsumerOffsets.NO_OFFSET, List.of());

    private final long target;

    /** Client ids by connection: processes on one machine may share an id. */
    private final Map<Connection, String> pending = new ConcurrentHashMap<>();

    private final Set<Connection> told = ConcurrentHashMap.newKeySet(); // keys of pending

    BroadcastReset(long target, Collection<ConsumerMember> members) {
        this.target = target;
        members.forEach(member -> pending.put(member.connection(), member.clientId()));
    }

    boolean isComplete() {
        return pending.isEmpty();
    }

    /** Where a client at this offset must continue, or {@link ConsumerOffsets#NO_OFFSET}. */
    long redirect(long offset, Connection client, ConsumerGroup group) {
        Connection known = known(client, group);
        if (!pending.containsKey(known)) {
            return ConsumerOffsets.NO_OFFSET;
        }
        if (told.add(known) || offset != target) {
            return target;
        }
        pending.remove(known);
        return ConsumerOffsets.NO_OFFSET;
    }

    /** Whether the client has yet to follow. */
    boolean awaits(Connection client, ConsumerGroup group) {
        return pending.containsKey(known(client, group));
    }

    /** The connection that a client had at the reset if it has reconnected, else its current one. */
    private Connection known(Connection client, ConsumerGroup group) {
        if (pending.containsKey(client)) {
            return client;
        }
        String id = group.clientId(client).orElse("");
        for (Map.Entry<Connection, String> member : pending.entrySet()) {
            if (member.getValue().equals(id) && !member.getKey().isOpen()) {
                return member.getKey();
            }
        }
        return client;
    }
}
