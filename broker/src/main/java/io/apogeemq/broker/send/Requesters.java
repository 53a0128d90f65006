package io.apogeemq.broker.send;

import io.apogeemq.broker.group.ProducerGroups;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Finds the client that waits for a reply. Any user can connect with any client id, so the broker notes which user
 * has sent each request. If the request went to another broker, only the client id is known. A client may send a
 * request up to 30 seconds before its heartbeat, so the note also has the connection.
 *
 * <p>Threads: safe for any thread. The notes of a user are guarded by themselves, so requests of different users share no lock.
 */
final class Requesters {
    /** About 4 MiB. The users share them equally, so none can push out all notes of another. */
    private static final int MAX_NOTES = 32_768;

    /** Only the master refuses a longer name. */
    private static final int MAX_TOPIC_CHARS = 255;

    private final ProducerGroups producers;

    /** @param origin emptied when the connection closes, so that no note keeps it in memory; null if a server has forwarded the request */
    private record Note(String topic, AtomicReference<Origin> origin) {
        boolean hasLostConnection() {
            return origin != null && origin.get() == null;
        }

        Origin originOrNull() {
            return origin == null ? null : origin.get();
        }
    }

    private record Origin(Connection connection, Rights rights) {}

    /** By user, the oldest first. */
    private final Map<String, Map<Long, Note>> notes = new ConcurrentHashMap<>();

    /** By connection and user. */
    private final Map<Connection, Map<String, AtomicReference<Origin>>> origins =
            new ConcurrentHashMap<>();

    private final long seed = ThreadLocalRandom.current().nextLong();

    Requesters(ProducerGroups producers) {
        this.producers = producers;
    }

    /** Notes a request, unless its sender only passes on the request of another client. */
    void noteIfRequest(Send send) {
        if (!send.properties.namesRequester()
                || send.isBatch()
                || !isRequest(send.request.code(), send.topic.topicName())) {
            return;
        }
        boolean isForwarded = send.request.fields().has(Forwarded.ADDRESS);
        note(
                send.topic.topicName(),
                send.properties.requester(),
                send.properties.correlationId(),
                send.reply,
                isForwarded);
    }

    /** The same for what this broker relays. Only it has the sender's connection. */
    void noteRelayed(RemotingCommand request, Reply sender) {
        int code = request.code();
        if (code != RequestCode.SEND_MESSAGE && code != RequestCode.SEND_MESSAGE_V2) {
            return;
        }
        String encoded =
                request.fields().stringOr(SendMessageRequestHeader.propertiesField(code), "");
        if (!encoded.contains(PropertyKeys.REPLY_TO_CLIENT)) {
            return;
        }
        String topic = request.fields().stringOr(SendMessageRequestHeader.topicField(code), "");
        if (topic.length() <= MAX_TOPIC_CHARS && isRequest(code, topic)) {
            var properties = MessageProperties.parse(encoded);
            note(
                    topic,
                    properties.getOr(PropertyKeys.REPLY_TO_CLIENT, ""),
                    properties.getOr(PropertyKeys.CORRELATION_ID, ""),
                    sender,
                    false);
        }
    }

    private void note(
            String topic,
            String clientId,
            String correlationId,
            Reply sender,
            boolean isForwarded) {
        if (!passesOn(clientId, correlationId, sender)) {
            var note = new Note(topic, isForwarded ? null : originOf(sender));
            keep(sender.rights().user(), key(clientId, correlationId), note);
        }
    }

    private AtomicReference<Origin> originOf(Reply sender) {
        Connection connection = sender.connection();
        var origin =
                origins.computeIfAbsent(connection, any -> new ConcurrentHashMap<>())
                        .computeIfAbsent(sender.rights().user(), any -> new AtomicReference<>());
        origin.set(new Origin(connection, sender.rights()));
        if (!connection.isOpen()) {
            origin.set(null);
            connectionClosed(connection);
        }
        return origin;
    }

    void connectionClosed(Connection connection) {
        var byUser = origins.remove(connection);
        if (byUser != null) {
            byUser.values().forEach(it -> it.set(null));
        }
    }

    /** Replies, retries and dead letters name the requester, too, but come from somebody else. */
    private static boolean isRequest(int code, String topic) {
        return code != RequestCode.SEND_REPLY_MESSAGE
                && code != RequestCode.SEND_REPLY_MESSAGE_V2
                && !TopicName.isRetry(topic)
                && !TopicName.isDeadLetter(topic);
    }

    /** Before its first heartbeat, a sender passes a request on if it may have consumed that from another user. */
    private boolean passesOn(String clientId, String correlationId, Reply sender) {
        Optional<String> ownId = producers.clientIdOf(sender.connection());
        if (ownId.isPresent()) {
            return !ownId.get().equals(clientId);
        }
        Rights rights = sender.rights();
        Map<String, Note> noteByUser = notesOf(clientId, correlationId);
        noteByUser.remove(rights.user());
        return noteByUser.values().stream().anyMatch(it -> rights.mayUse(it.topic, Rights.SUB));
    }

    private void keep(String user, long key, Note note) {
        if (!notes.containsKey(user)) {
            notes.putIfAbsent(user, new LinkedHashMap<>());
            notes.values().forEach(this::trim);
        }
        Map<Long, Note> ofUser = notes.get(user);
        synchronized (ofUser) {
            // A second sender only passes the request on, unless the first has lost its connection.
            ofUser.merge(key, note, (first, next) -> first.hasLostConnection() ? next : first);
            trim(ofUser);
        }
    }

    private void trim(Map<Long, Note> ofUser) {
        synchronized (ofUser) {
            while (ofUser.size() > Math.max(1, MAX_NOTES / notes.size())) {
                ofUser.remove(ofUser.keySet().iterator().next());
            }
        }
    }

    /**
     * Whom a reply is meant for.
     *
     * @param askedBy the users that may have sent the request; absent if it went to another broker
     */
    record Addressee(String clientId, String replier, Optional<List<String>> askedBy) {}

    Addressee addressee(String clientId, String correlationId, Rights replier) {
        Map<String, Note> noteByUser = notesOf(clientId, correlationId);
        noteByUser.remove(""); // names no user
        if (noteByUser.isEmpty()) {
            return new Addressee(clientId, replier.user(), Optional.empty());
        }

        // Only as a tie-break: a service may consume and reply as different users.
        if (noteByUser.size() > 1) {
            noteByUser.values().removeIf(it -> !replier.mayUse(it.topic, Rights.SUB));
        }
        return new Addressee(
                clientId, replier.user(), Optional.of(List.copyOf(noteByUser.keySet())));
    }

    /** The connections that a reply may be meant for. With more than one, nobody can tell. */
    List<Connection> of(Addressee wanted) {
        Map<String, Connection> byUser = producers.connectionsOf(wanted.clientId);
        if (wanted.askedBy.isEmpty()) {
            Connection own = byUser.get(wanted.replier);
            return own == null ? List.copyOf(byUser.values()) : List.of(own);
        }

        // A heartbeat names no user if its code is in authenticationWhitelist.
        return wanted.askedBy.get().stream()
                .map(user -> byUser.getOrDefault(user, byUser.get("")))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /** The connections on which this very request came, as far as they were noted. */
    List<Connection> sendersOf(Addressee wanted, String correlationId) {
        Map<String, Note> noteByUser = notesOf(wanted.clientId, correlationId);
        wanted.askedBy.ifPresent(noteByUser.keySet()::retainAll);
        if (noteByUser.size() > 1) {
            return List.of(); // nobody can tell
        }
        return noteByUser.values().stream()
                .map(Note::originOrNull)
                .filter(it -> it != null && !it.rights.isRevoked())
                .map(Origin::connection)
                .toList();
    }

    /** Whom the other members should look for, if one of them may have relayed this very request. */
    Optional<Addressee> relayedFor(String clientId, String correlationId) {
        Map<String, Note> noteByUser = notesOf(clientId, correlationId);
        if (noteByUser.size() != 1 || noteByUser.values().iterator().next().origin != null) {
            return Optional.empty();
        }
        var askedBy = Optional.of(List.copyOf(noteByUser.keySet())).filter(it -> !it.contains(""));
        return Optional.of(new Addressee(clientId, "", askedBy));
    }

    private Map<String, Note> notesOf(String clientId, String correlationId) {
        Map<String, Note> noteByUser = new HashMap<>();
        Long key = key(clientId, correlationId);
        notes.forEach(
                (user, its) -> {
                    synchronized (its) {
                        noteByUser.compute(user, (any, none) -> its.get(key));
                    }
                });
        return noteByUser;
    }

    /** A hash, since the client chooses the length of both. To hit another's, one has to know its ids anyway. */
    private long key(String clientId, String correlationId) {
        return hashed(hashed(seed, clientId), correlationId);
    }

    private static long hashed(long start, String text) {
        long hash = start + text.length();
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ hash >>> 29 ^ text.charAt(i)) * 0x9E3779B97F4A7C15L;
        }
        return hash;
    }
}
