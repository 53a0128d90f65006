package io.apogeemq.broker.group;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Charge;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.transport.Connection;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Remembers who has sent half messages to which topics. A record's born host leads to its sender, so nothing is kept
 * for each message. The client id leads on to the sender's later connections.
 *
 * <p>An open connection pays for its notes, and gets none without room. Those of closed connections share a fixed
 * limit, at which the oldest are forgotten. {@link SenderTable} records each change.
 *
 * <p>Threads: safe for any thread. Lookups take no lock, and changes take this monitor.
 */
public final class TransactionSenders {
    private static final int NOTE_BYTES = 512;
    private static final int MAX_CLOSED_BYTES = 2 << 20;
    private static final Duration LONGEST_ABSENCE = Duration.ofDays(3);

    /** Any user can connect with any client id. */
    private record Name(String user, String clientId) {}

    private final Map<InetSocketAddress, TransactionSender> byAddress = new ConcurrentHashMap<>();
    private final Map<Name, TransactionSender> byName = new ConcurrentHashMap<>();
    private final Map<Connection, List<TransactionSender>> open = new HashMap<>();
    private final Map<Connection, List<Charge>> charges = new HashMap<>();
    private final Deque<TransactionSender> closed = new ArrayDeque<>();
    private final Set<InetSocketAddress> changed = new LinkedHashSet<>();
    private long closedBytes;
    private Runnable onChange = () -> {};

    TransactionSenders() {}

    /** The sender of a half message, if it is known. Its address may have belonged to another one before. */
    public Optional<TransactionSender> find(
            InetSocketAddress bornHost, long queueOffset, String group, String topic) {
        return Optional.ofNullable(byAddress.get(bornHost))
                .filter(it -> it.firstOffset <= queueOffset && it.topicsOf(group).contains(topic));
    }

    /** The topics to which a member has sent half messages of the group. */
    public Set<String> topicsOf(ProducerMember member, String group) {
        TransactionSender sender = ownOrNull(member.connection());
        if (sender == null) {
            sender = byName.get(new Name(member.rights().user(), member.clientId()));
        }
        return sender == null ? Set.of() : Collections.unmodifiableSet(sender.topicsOf(group));
    }

    /** Whether the topics of any sender of the group match, connected or not. It looks at all senders. */
    public boolean hasSender(String group, Predicate<Set<String>> topics) {
        return byAddress.values().stream().anyMatch(it -> topics.test(it.topicsOf(group)));
    }

    private TransactionSender ownOrNull(Connection connection) {
        TransactionSender sender = byAddress.get(connection.remoteAddress());
        return sender != null && connection.equals(sender.connection) ? sender : null;
    }

    /** Whether {@link #note} has nothing to add. Hot: three lookups. */
    public boolean knows(
            InetSocketAddress bornHost, Connection connection, String group, String topic) {
        TransactionSender sender = byAddress.get(bornHost);
        return sender != null
                && connection.equals(sender.connection)
                && sender.topicsOf(group).contains(topic);
    }

    /** @param clientId empty if it is not known yet */
    public synchronized void note(
            InetSocketAddress bornHost,
            long queueOffset,
            Connection connection,
            Rights rights,
            String clientId,
            String group,
            String topic) {
        TransactionSender before = byAddress.get(bornHost);
        TransactionSender sender = before;
        if (before == null || !connection.equals(before.connection)) {
            sender = new TransactionSender(bornHost, connection, rights);
            if (!pays(sender, 0)) {
                return;
            }
            byAddress.put(bornHost, sender);
            open.computeIfAbsent(connection, any -> new ArrayList<>()).add(sender);
            if (before != null
                    && before.user.equals(sender.user)
                    && (before.isRelayed || sender.isRelayed)) {
                merge(sender, before); // only its way to the master has changed
            }
        }
        sender.firstOffset = Math.min(sender.firstOffset, queueOffset);
        add(sender, group, topic);
        name(sender, clientId);
        if (!connection.isOpen()) { // it may have closed before it was added
            connectionClosed(connection);
        }
    }

    /** Call at the first heartbeat of a connection, which may come after its first messages. */
    synchronized void identify(Connection connection, String clientId) {
        TransactionSender sender = ownOrNull(connection);
        if (sender != null) {
            name(sender, clientId);
        }
    }

    private void name(TransactionSender sender, String clientId) {
        if (clientId.isEmpty() || !sender.clientId.isEmpty() || !pays(sender, clientId.length())) {
            return;
        }
        sender.clientId = clientId;
        TransactionSender before = byName.put(new Name(sender.user, clientId), sender);
        // One that is still connected may be another application, since containers often share an
        // id.
        if (before != null && before.connection == null) {
            inherit(sender, before);
        }
    }

    private void merge(TransactionSender sender, TransactionSender same) {
        inherit(sender, same);
        name(sender, same.clientId);
        sender.firstOffset = Math.min(sender.firstOffset, same.firstOffset);
    }

    private void inherit(TransactionSender sender, TransactionSender before) {
        before.topicsByGroup.forEach(
                (group, topics) -> topics.forEach(it -> add(sender, group, it)));
    }

    private void add(TransactionSender sender, String group, String topic) {
        if (!sender.topicsOf(group).contains(topic)
                && pays(sender, group.length() + topic.length())) {
            sender.topicsByGroup
                    .computeIfAbsent(group, any -> ConcurrentHashMap.newKeySet())
                    .add(topic);
        }
    }

    private boolean pays(TransactionSender sender, int chars) {
        long bytes = bytesOf(chars);
        Account payer = sender.connection.account(sender.user);
        if (!payer.fits(Holding.CLIENTS, bytes)) {
            return false;
        }
        charges.computeIfAbsent(sender.connection, any -> new ArrayList<>())
                .add(payer.chargeAnyway(Holding.CLIENTS, bytes));
        sender.bytes += bytes;
        changed.add(sender.address);
        onChange.run();
        return true;
    }

    private static long bytesOf(int chars) {
        return NOTE_BYTES + 2L * chars;
    }

    synchronized void connectionClosed(Connection connection) {
        if (!open.containsKey(connection)) {
            return;
        }
        charges.remove(connection).forEach(Charge::release);
        for (TransactionSender sender : open.remove(connection)) {
            sender.connection = null;
            sender.rights = null;
            closed.add(sender);
            closedBytes += sender.bytes;
        }
        forgetOldest();
    }

    private void forgetOldest() {
        while (closedBytes > MAX_CLOSED_BYTES) {
            forget(closed.remove());
        }
    }

    private void forget(TransactionSender sender) {
        closedBytes -= sender.bytes;
        byAddress.remove(sender.address, sender);
        byName.remove(new Name(sender.user, sender.clientId), sender);
        changed.add(sender.address);
    }

    /**
     * Forgets the senders that have been away for days. Otherwise an application that has changed its topics would make its
     * group count as shared for good.
     */
    synchronized void expire(long nowNanos, Predicate<TransactionSender> isBack) {
        for (var all = closed.iterator(); all.hasNext(); ) {
            TransactionSender sender = all.next();
            if (sender.seenNanos.isEmpty() || isBack.test(sender)) {
                sender.seenNanos = OptionalLong.of(nowNanos);
            } else if (nowNanos - sender.seenNanos.getAsLong() > LONGEST_ABSENCE.toNanos()) {
                all.remove();
                forget(sender);
            }
        }
    }

    // ---- for the table

    /** @param listener is called when a note has grown, and must not block */
    synchronized void onChange(Runnable listener) {
        onChange = listener;
    }

    /** Replaces the senders that are not connected by those that the last master knew. */
    synchronized void adopt(List<SenderNote> notes) {
        while (!closed.isEmpty()) {
            forget(closed.remove());
        }
        changed.addAll(byAddress.keySet());
        notes.stream()
                .sorted(Comparator.comparingLong(SenderNote::firstOffset))
                .forEach(this::adopt);
        forgetOldest();
    }

    private void adopt(SenderNote note) {
        var sender = new TransactionSender(note);
        TransactionSender connected = byAddress.get(sender.address);
        if (connected != null) {
            if (connected.user.equals(sender.user)) {
                merge(connected, sender);
            }
            return;
        }
        sender.bytes = bytesOf(0) + bytesOf(note.clientId().length());
        note.topicsByGroup()
                .forEach(
                        (group, topics) ->
                                topics.forEach(
                                        it ->
                                                sender.bytes +=
                                                        bytesOf(group.length() + it.length())));
        byAddress.put(sender.address, sender);
        closed.add(sender);
        closedBytes += sender.bytes;
        if (!sender.clientId.isEmpty()) {
            byName.merge(
                    new Name(sender.user, sender.clientId),
                    sender,
                    (known, later) -> known.connection == null ? later : known);
        }
    }

    /** The addresses whose notes may have changed since the last call. */
    synchronized List<InetSocketAddress> takeChanged() {
        List<InetSocketAddress> taken = List.copyOf(changed);
        changed.clear();
        return taken;
    }

    synchronized void keepChanged(List<InetSocketAddress> unrecorded) {
        changed.addAll(unrecorded);
    }

    synchronized Optional<SenderNote> noteOf(InetSocketAddress address) {
        return Optional.ofNullable(byAddress.get(address)).map(TransactionSender::note);
    }
}
