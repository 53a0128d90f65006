package io.apogeemq.broker.offset;

import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerMember;
import io.apogeemq.remoting.transport.Connection;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The broadcasting members that have yet to follow the reset of one queue. Each keeps its own offset,
 * so each is redirected until it reads at the target.
 *
 * <p>Threads: safe for any thread.
 */
final class BroadcastReset {
    static final BroadcastReset NONE = new BroadcastReset(ConsumerOffsets.NO_OFFSET, List.of());

    private final long target;

    /** Client ids by connection: processes on one machine may share an id. */
    private final Map<Connection, String> pending = new ConcurrentHashMap<>();

    BroadcastReset(long target, Collection<ConsumerMember> members) {
        this.target = target;
        members.forEach(member -> pending.put(member.connection(), member.clientId()));
    }

    boolean isComplete() {
        return pending.isEmpty();
    }

    /** Where a client at this offset must continue, or {@link ConsumerOffsets#NO_OFFSET}. */
    long redirect(long offset, Connection client, ConsumerGroup group) {
        Connection known = pending.containsKey(client) ? client : formerConnection(client, group);
        if (offset == target) {
            pending.remove(known);
        }
        return pending.containsKey(known) ? target : ConsumerOffsets.NO_OFFSET;
    }

    /** The connection that a client had at the reset if it has reconnected, else its current one. */
    private Connection formerConnection(Connection client, ConsumerGroup group) {
        String id = group.clientId(client).orElse("");
        for (Map.Entry<Connection, String> member : pending.entrySet()) {
            if (member.getValue().equals(id) && !member.getKey().isOpen()) {
                return member.getKey();
            }
        }
        return client;
    }
}
