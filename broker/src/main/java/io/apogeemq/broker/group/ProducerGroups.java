package io.apogeemq.broker.group;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.budget.Charge;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connected producers by group.
 *
 * <p>Threads: safe for any thread. A group changes in place, because every client of Apache's joins the same one.
 */
public final class ProducerGroups {
    private static final Logger log = LoggerFactory.getLogger(ProducerGroups.class);

    private static final int MEMBER_BYTES = 512;

    private record Id(String text, Charge charge) {}

    private final long timeoutNanos;
    private final Clock clock;
    private final ConcurrentMap<String, Map<Connection, ProducerMember>> groups =
            new ConcurrentHashMap<>();
    private final Memberships memberships = new Memberships();
    private final TransactionSenders senders = new TransactionSenders();

    /** Client id by connection, and the newest heartbeat by client id and user. */
    private final ConcurrentMap<Connection, Id> clientIds = new ConcurrentHashMap<>();

    private final ConcurrentMap<String, Map<String, ClientIdentity>> connections =
            new ConcurrentHashMap<>();

    /**
     * Without groups.
     *
     * @param timeout a client without heartbeat for longer is removed
     */
    public ProducerGroups(Duration timeout, Clock clock) {
        this.timeoutNanos = timeout.toNanos();
        this.clock = requireNonNull(clock, "clock");
    }

    /** The connected producers of a group; empty when there are none. */
    public Collection<ProducerMember> members(String group) {
        return Collections.unmodifiableCollection(groups.getOrDefault(group, Map.of()).values());
    }

    public TransactionSenders senders() {
        return senders;
    }

    /** The time since the member's first heartbeat. */
    public long millisInGroup(ProducerMember member) {
        return Duration.ofNanos(clock.nanoTime() - member.joinedNanos()).toMillis();
    }

    /** All groups with connected producers. */
    public SortedMap<String, List<ProducerMember>> all() {
        SortedMap<String, List<ProducerMember>> all = new TreeMap<>();
        groups.forEach((group, members) -> all.put(group, List.copyOf(members.values())));
        return all;
    }

    /** By user, the connection of a client with producers; the newest one if a user has several with this id. */
    public Map<String, Connection> connectionsOf(String clientId) {
        Map<String, Connection> byUser = new HashMap<>();
        for (ClientIdentity client : connections.getOrDefault(clientId, Map.of()).values()) {
            if (!client.rights().isRevoked()) {
                byUser.put(client.rights().user(), client.connection());
            }
        }
        return byUser;
    }

    /** The client id of a connection; empty before the first heartbeat of a producer. */
    public Optional<String> clientIdOf(Connection connection) {
        return Optional.ofNullable(clientIds.get(connection)).map(Id::text);
    }

    /** Handles a heartbeat of one producer; throws {@code MqException} (busy) if its user has no room. */
    void join(String group, ClientIdentity client) {
        connect(client);
        ProducerMember known = groups.getOrDefault(group, Map.of()).get(client.connection());
        if (known != null && known.clientId().equals(client.clientId())) {
            known.touch(client, clock.nanoTime(), clock.millis());
            return;
        }
        Charge charge =
                client.account()
                        .charge(
                                Holding.CLIENTS,
                                MEMBER_BYTES
                                        + 4L * group.length()
                                        + 2L * client.clientId().length());
        memberships.add(client.connection(), group);
        ProducerMember member =
                new ProducerMember(client, clock.nanoTime(), clock.millis(), charge);
        groups.compute(
                group,
                (name, old) -> {
                    Map<Connection, ProducerMember> more =
                            old == null ? new ConcurrentHashMap<>(2) : old;
                    ProducerMember replaced = more.put(client.connection(), member);
                    if (replaced != null) {
                        replaced.release();
                    }
                    return more;
                });
        if (!client.connection().isOpen()) { // it may have closed before it was added
            connectionClosed(client.connection());
            return;
        }
        logChange(
                group,
                "producer joined group={} clientId={} peer={}",
                group,
                client.clientId(),
                client.connection().remoteAddress());
    }

    /** Every client is in the inner group, so its lines say nothing, and a hand-over would bring thousands. */
    private static void logChange(String group, String format, Object... arguments) {
        if (group.equals(GroupName.CLIENT_INNER_PRODUCER)) {
            log.debug(format, arguments);
        } else {
            log.info(format, arguments);
        }
    }

    private void connect(ClientIdentity client) {
        String id = client.clientId();
        Id before = clientIds.get(client.connection());
        boolean isNew = before == null || !id.equals(before.text);
        if (isNew) {
            Charge charge =
                    client.account().charge(Holding.CLIENTS, MEMBER_BYTES + 4L * id.length());
            forget(clientIds.put(client.connection(), new Id(id, charge)), client.connection());
            senders.identify(client.connection(), id);
        }
        connections.compute(
                id,
                (any, known) -> {
                    Map<String, ClientIdentity> byUser = without(known, client.connection());
                    byUser.merge(
                            client.rights().user(), client, (old, same) -> isNew ? client : old);
                    return Map.copyOf(byUser);
                });
    }

    private void forget(Id idOrNull, Connection connection) {
        if (idOrNull == null) {
            return;
        }
        idOrNull.charge.release();
        connections.computeIfPresent(
                idOrNull.text,
                (any, known) -> {
                    Map<String, ClientIdentity> byUser = without(known, connection);
                    return byUser.isEmpty() ? null : Map.copyOf(byUser);
                });
    }

    private static Map<String, ClientIdentity> without(
            Map<String, ClientIdentity> byUserOrNull, Connection connection) {
        Map<String, ClientIdentity> rest =
                new HashMap<>(byUserOrNull == null ? Map.of() : byUserOrNull);
        rest.values().removeIf(client -> client.connection().equals(connection));
        return rest;
    }

    /** Removes a producer from one group; it stays connected. */
    void leave(String group, String clientId, Connection connection) {
        ProducerMember member = groups.getOrDefault(group, Map.of()).get(connection);
        if (member != null && member.clientId().equals(clientId)) {
            remove(group, connection, "left");
        }
    }

    /** Removes the producers of a closed connection from all groups. */
    public void connectionClosed(Connection connection) {
        forget(clientIds.remove(connection), connection);
        senders.connectionClosed(connection);
        memberships.of(connection).forEach(name -> remove(name, connection, "connection closed"));
    }

    private void remove(String group, Connection connection, String reason) {
        groups.computeIfPresent(
                group,
                (name, members) -> {
                    ProducerMember gone = members.remove(connection);
                    if (gone != null) {
                        gone.release();
                        memberships.remove(connection, group);
                        logChange(
                                group,
                                "producer removed group={} clientId={} peer={} reason={}",
                                group,
                                gone.clientId(),
                                connection.remoteAddress(),
                                reason);
                    }
                    return members.isEmpty() ? null : members;
                });
    }

    /** Removes producers without recent heartbeats and closes their connections. */
    public void expire() {
        long now = clock.nanoTime();
        List<Connection> silent = new ArrayList<>();
        groups.forEach(
                (group, members) -> {
                    for (ProducerMember member : members.values()) {
                        if (member.isExpired(now, timeoutNanos)) {
                            remove(group, member.connection(), "no heartbeat");
                            silent.add(member.connection());
                        } else if (member.rights().isRevoked()) {
                            remove(group, member.connection(), "its user is revoked");
                        }
                    }
                });
        silent.forEach(Connection::close);
        senders.expire(now, it -> connectionsOf(it.clientId()).containsKey(it.user));
    }
}
