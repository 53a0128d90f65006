package io.apogeemq.broker.group;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connected consumers by group.
 *
 * <p>Groups are immutable {@link ConsumerGroup}s, replaced on change, so {@link #find} costs one
 * hash lookup, and an unchanged heartbeat two and a store.
 *
 * <p>Threads: safe for any thread. Changes of one group are serialised; the listener is called
 * after the change, without a lock, on the thread that made it.
 */
public final class ConsumerGroups {
    private static final Logger log = LoggerFactory.getLogger(ConsumerGroups.class);

    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(60);
    private static final int MAX_REMEMBERED = 10_000;

    /** Notified when the members or subscriptions of a group change. */
    @FunctionalInterface
    public interface ChangeListener {
        /** Called with the current group on the thread that changed it; must not block. */
        void onChange(ConsumerGroup group);
    }

    private final long timeoutNanos;
    private final Clock clock;
    private final LogThrottle disagreements;
    private final ConcurrentMap<String, ConsumerGroup> groups = new ConcurrentHashMap<>();
    private final Map<String, Long> leftMillis = new ConcurrentHashMap<>(); // by group
    private final Memberships memberships = new Memberships();
    private volatile ChangeListener listener;
    private volatile Consumer<String> watcher = group -> {};

    /**
     * Without groups.
     *
     * @param timeout a client without heartbeat for longer is removed
     */
    public ConsumerGroups(Duration timeout, Clock clock, ChangeListener listener) {
        this.timeoutNanos = timeout.toNanos();
        this.clock = requireNonNull(clock, "clock");
        this.listener = requireNonNull(listener, "listener");
        this.disagreements = new LogThrottle(WARNING_INTERVAL, clock);
    }

    /** The members of a group; {@link ConsumerGroup#EMPTY} if none is connected. Hot. */
    public ConsumerGroup find(String group) {
        ConsumerGroup found = groups.get(group);
        return found == null ? ConsumerGroup.EMPTY : found;
    }

    /** When a member has last left the group; negative if this broker does not remember one. */
    public long lastLeftMillis(String group) {
        return leftMillis.getOrDefault(group, -1L);
    }

    /** The members outlast the tables that a listener reads. */
    void setListener(ChangeListener next) {
        listener = next;
    }

    /** Adds who is told the name of each group, now and after every change of a member, until the role ends. It must not block. */
    public void watch(Consumer<String> changed) {
        watcher = watcher.andThen(changed);
        groups.keySet().forEach(changed);
    }

    void removeWatchers() {
        watcher = group -> {};
    }

    /** The groups with connected members. */
    public List<ConsumerGroup> all() {
        return List.copyOf(groups.values());
    }

    /** The groups subscribed to a topic. */
    public SortedSet<String> groupsSubscribedTo(String topic) {
        SortedSet<String> names = new TreeSet<>();
        for (ConsumerGroup group : groups.values()) {
            if (group.subscriptionOrNull(topic) != null) {
                names.add(group.name());
            }
        }
        return names;
    }

    /** Handles a full heartbeat of one member; throws {@code MqException} (busy) if its user has no room. */
    void join(ClientIdentity client, ConsumerData data, int fingerprint) {
        ConsumerMember known = find(data.groupName()).memberOrNull(client.connection());
        if (known != null && known.isSame(client, data, fingerprint)) {
            known.touch(client, clock.nanoTime());
            return;
        }
        replace(client, data, fingerprint);
    }

    /**
     * Handles a heartbeat without subscriptions. Returns true if they are known from a full one
     * with this fingerprint over the same connection. Otherwise the client has to send them; until
     * then it keeps the subscriptions of an earlier connection with the same client id.
     */
    boolean refresh(ClientIdentity client, ConsumerData data, int fingerprint) {
        ConsumerGroup group = find(data.groupName());
        ConsumerMember known = group.memberOrNull(client.connection());
        if (known != null) {
            known.touch(client, clock.nanoTime());
            return known.fingerprint() == fingerprint;
        }
        for (ConsumerMember member : group.members()) {
            if (member.clientId().equals(client.clientId())) {
                replace(client, member.data(), member.fingerprint());
                return member.fingerprint() == fingerprint;
            }
        }
        replace(client, data, 0);
        // Its topics are unknown until the next heartbeat, and it may have queues.
        Optional.ofNullable(find(data.groupName()).memberOrNull(client.connection()))
                .ifPresent(ConsumerMember::noteDividing);
        return false;
    }

    private void replace(ClientIdentity client, ConsumerData data, int fingerprint) {
        String name = data.groupName();
        ConsumerMember known = find(name).memberOrNull(client.connection());
        long bytes = ConsumerMember.bytes(client, data);
        long more = bytes - (known == null ? 0 : known.charge().bytes());
        if (more > 0) {
            client.account().requireRoom(Holding.CLIENTS, more);
        }
        var member =
                new ConsumerMember(
                        client,
                        data,
                        fingerprint,
                        clock.nanoTime(),
                        client.account().chargeAnyway(Holding.CLIENTS, bytes),
                        known);
        memberships.add(client.connection(), name);
        boolean[] isChanged = new boolean[1];
        ConsumerGroup now =
                groups.compute(
                        name,
                        (any, old) -> {
                            ConsumerGroup before = old == null ? ConsumerGroup.EMPTY : old;
                            ConsumerGroup after = before.with(name, member);
                            ConsumerMember replaced = before.memberOrNull(client.connection());
                            if (replaced != null) {
                                replaced.charge().release();
                            }
                            isChanged[0] =
                                    replaced == null
                                            || !after.hasSameSubscriptions(before)
                                            || !replaced.subscriptions()
                                                    .keySet()
                                                    .equals(member.subscriptions().keySet());
                            if (before.hasMembers()) {
                                logChangeOfKind(before, after);
                            }
                            return after;
                        });
        if (!client.connection().isOpen()) { // it may have closed before it was added
            connectionClosed(client.connection());
            return;
        }
        watcher.accept(name);
        if (isChanged[0]) {
            log.info(
                    "consumer joined or changed its subscription group={} clientId={} peer={} members={}",
                    name,
                    member.clientId(),
                    client.connection().remoteAddress(),
                    now.members().size());
            warnOfDisagreement(now);
            listener.onChange(now);
        }
    }

    private static void logChangeOfKind(ConsumerGroup before, ConsumerGroup after) {
        if (before.consumeType() != after.consumeType()
                || before.messageModel() != after.messageModel()) {
            log.warn(
                    "members of one group have different consume types, the last one counts group={}"
                            + " before={}/{} now={}/{}",
                    after.name(),
                    before.consumeType(),
                    before.messageModel(),
                    after.consumeType(),
                    after.messageModel());
        }
    }

    private void warnOfDisagreement(ConsumerGroup group) {
        String who = group.disagreement();
        if (who.isEmpty() || group.isBroadcasting()) {
            return;
        }
        disagreements.warn(
                log,
                "members of one group have different subscriptions: messages that reach a member"
                        + " which does not want them wait until all agree, or else become dead letters; if"
                        + " their topics overlap in part, some queues are not read; finish the deployment,"
                        + " or give each application its own group group={}"
                        + " members={}",
                group.name(),
                who);
    }

    /** Removes a client from one group; it stays connected. */
    void leave(String group, String clientId, Connection connection) {
        ConsumerMember member = find(group).memberOrNull(connection);
        if (member != null && member.clientId().equals(clientId)) {
            remove(group, connection, "left");
        }
    }

    /** Removes the clients of a closed connection from all groups. */
    public void connectionClosed(Connection connection) {
        memberships.of(connection).forEach(name -> remove(name, connection, "connection closed"));
    }

    private void remove(String name, Connection connection, String reason) {
        ConsumerGroup[] before = new ConsumerGroup[1];
        ConsumerGroup now =
                groups.computeIfPresent(
                        name,
                        (any, old) -> {
                            before[0] = old;
                            memberships.remove(connection, name);
                            ConsumerGroup fewer = old.without(connection);
                            return fewer.hasMembers() ? fewer : null;
                        });
        if (before[0] == null || before[0].memberOrNull(connection) == null) {
            return;
        }
        before[0].memberOrNull(connection).charge().release();
        if (leftMillis.size() >= MAX_REMEMBERED) {
            leftMillis.clear();
        }
        leftMillis.put(name, clock.millis());
        watcher.accept(name);
        log.info(
                "consumer removed group={} clientId={} peer={} reason={} members={}",
                name,
                before[0].memberOrNull(connection).clientId(),
                connection.remoteAddress(),
                reason,
                now == null ? 0 : now.members().size());
        if (now != null) {
            listener.onChange(now);
        }
    }

    /** Removes members without recent heartbeats and closes their connections; and those of revoked users. */
    public void expire() {
        long now = clock.nanoTime();
        List<Connection> silent = new ArrayList<>();
        for (ConsumerGroup group : groups.values()) {
            for (ConsumerMember member : group.members()) {
                if (member.isExpired(now, timeoutNanos)) {
                    remove(group.name(), member.connection(), "no heartbeat");
                    silent.add(member.connection());
                } else if (!member.rights().mayJoin(group.name())) {
                    remove(group.name(), member.connection(), "its user has lost the right");
                }
            }
        }
        silent.forEach(Connection::close);
    }
}
