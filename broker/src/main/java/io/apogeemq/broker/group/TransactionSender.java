package io.apogeemq.broker.group;

import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.transport.Connection;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A connection that has sent half messages, and the topics that they were for.
 *
 * <p>Threads: any thread reads; {@link TransactionSenders} writes under its lock.
 */
public final class TransactionSender {
    final InetSocketAddress address;
    final String user;
    final boolean isRelayed;
    final Map<String, Set<String>> topicsByGroup = new ConcurrentHashMap<>();
    volatile Connection connection; // null once it has closed
    volatile Rights rights; // the same, since they may refer to it
    volatile String clientId = "";
    volatile long firstOffset = Long.MAX_VALUE; // in the half topic
    long bytes;
    OptionalLong seenNanos = OptionalLong.empty(); // once its connection has closed

    TransactionSender(InetSocketAddress address, Connection connection, Rights rights) {
        this.address = address;
        this.connection = connection;
        this.rights = rights;
        this.user = rights.user();
        this.isRelayed = !address.equals(connection.remoteAddress());
    }

    /** One whose connection has closed, or was to another master. */
    TransactionSender(SenderNote note) {
        this.address = note.address();
        this.user = note.user();
        this.isRelayed = note.isRelayed();
        this.clientId = note.clientId();
        this.firstOffset = note.firstOffset();
        topicsByGroup.putAll(note.topicsByGroup());
    }

    SenderNote note() {
        Map<String, Set<String>> topics = new HashMap<>();
        topicsByGroup.forEach((group, all) -> topics.put(group, Set.copyOf(all)));
        return new SenderNote(address, user, clientId, isRelayed, firstOffset, topics);
    }

    /** Empty until a heartbeat or a gateway names it. */
    public String clientId() {
        return clientId;
    }

    /** Whether the producer is connected to another member of the replica set. */
    public boolean isRelayed() {
        return isRelayed;
    }

    /** Its own connection, if that may be shown a message of the topic now. */
    public Optional<Connection> connectionFor(String topic) {
        return Optional.ofNullable(rights)
                .filter(it -> !isRelayed && it.mayUse(topic, Rights.PUB))
                .map(any -> connection)
                .filter(Connection::isWritable);
    }

    /** Tells the account of its connection, if that is still open. */
    public void noteEndedTransaction() {
        Optional.ofNullable(connection).ifPresent(it -> it.account(user).noteEndedTransaction());
    }

    /** Whether the member is the same client, on whichever connection. */
    public boolean is(ProducerMember member) {
        return member.clientId().equals(clientId) && member.rights().user().equals(user);
    }

    /** Whether one who has sent to these topics of the group could be another instance of this application. */
    public boolean hasSentToAll(String group, Set<String> topics) {
        return topicsOf(group).containsAll(topics);
    }

    Set<String> topicsOf(String group) {
        return topicsByGroup.getOrDefault(group, Set.of());
    }
}
