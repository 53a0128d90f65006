package io.apogeemq.grpc.send;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.apogeemq.grpc.call.Client;
import io.apogeemq.grpc.cluster.Destination;
import io.apogeemq.grpc.cluster.Target;
import java.time.Duration;
import java.util.Optional;

/**
 * The sends that a master has stored, but could not call safe. SDKs repeat them with the same message id.
 * The oldest are forgotten beyond {@link #MAX_BYTES}, and their repeats are stored.
 *
 * <p>Threads: safe for any thread.
 */
final class UnconfirmedSends {
    private static final int MAX_BYTES = 8 * 1024 * 1024;
    private static final int BYTES_OF_AN_ENTRY = 256;
    private static final Duration MEMORY = Duration.ofMinutes(5);
    private static final Duration AVOIDANCE = Duration.ofSeconds(5);

    /** @param offsetIds of its messages, as the master has answered them */
    record Stored(Target target, String offsetIds) {}

    private record Key(String clientId, String topic, String messageId) {}

    private final Cache<Key, Stored> sends =
            CacheBuilder.newBuilder()
                    .maximumWeight(MAX_BYTES)
                    .weigher(UnconfirmedSends::bytes)
                    .expireAfterWrite(MEMORY)
                    .build();

    /** The masters of the latest of these sends, by address. They still answer all other requests. */
    private final Cache<String, Boolean> masters =
            CacheBuilder.newBuilder().expireAfterWrite(AVOIDANCE).build();

    private static int bytes(Key key, Stored stored) {
        return BYTES_OF_AN_ENTRY
                + key.clientId().length()
                + key.topic().length()
                + key.messageId().length()
                + stored.offsetIds().length();
    }

    /** Hot: allocates nothing while all sends are confirmed. */
    Optional<Stored> find(Client client, String topic, String messageId) {
        return sends.size() == 0
                ? Optional.empty()
                : Optional.ofNullable(sends.getIfPresent(new Key(client.id(), topic, messageId)));
    }

    void add(Client client, String topic, String messageId, Stored stored) {
        sends.put(new Key(client.id(), topic, messageId), stored);
        masters.put(stored.target().address(), true);
    }

    /** Lets a new message go to another master, where it can be safe. */
    Destination avoiding(Destination usual) {
        return masters.size() == 0
                ? usual
                : (route, isSuspect) ->
                        usual.in(route, isSuspect.or(it -> masters.getIfPresent(it) != null));
    }

    void remove(Client client, String topic, String messageId) {
        sends.invalidate(new Key(client.id(), topic, messageId));
    }
}
