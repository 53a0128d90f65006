package io.apogeemq.broker.offset;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends a client back to the messages that its group is {@link FirstOffsets owed}, if it has chosen the end of their
 * queue. The heartbeat of Apache's lite pull consumer always names the last offset, whatever it wants. So such a
 * client hears that it has no offset, and only one that then asks for the end, and pulls there, wants new messages.
 *
 * <p>Threads: safe for any thread. Hot: a pull costs one lookup, in a map that is usually empty.
 */
final class FirstPulls {
    /** A consumer pulls at once. A tool that has only asked never does. */
    private static final Duration KEPT = Duration.ofMinutes(1);

    private record Place(String group, String topic, int queueId) {}

    /** @param toldEnd the first end that the client was told; 2^63-1 until it asks */
    private record Owed(long first, long toldEnd, long nanos) {}

    private final Map<Connection, Map<Place, Owed>> byClient = new ConcurrentHashMap<>();
    private final Clock clock;

    FirstPulls(FeatureHost host) {
        clock = host.clock();
        host.every(KEPT, "first-pulls", () -> byClient.keySet().forEach(this::expire));
    }

    private void expire(Connection client) {
        byClient.computeIfPresent(
                client,
                (any, places) -> {
                    places.values().removeIf(it -> clock.nanoTime() - it.nanos > KEPT.toNanos());
                    return places.isEmpty() ? null : places;
                });
    }

    /** Call before a client hears that it has no offset. */
    void expect(String group, String topic, int queueId, long first, Connection client) {
        var owed = new Owed(first, Long.MAX_VALUE, clock.nanoTime());
        byClient.compute(
                client,
                (any, before) -> {
                    Map<Place, Owed> places = before == null ? new ConcurrentHashMap<>() : before;
                    places.merge(
                            new Place(group, topic, queueId),
                            owed,
                            (old, now) -> new Owed(first, old.toldEnd, now.nanos));
                    return places;
                });
    }

    /** That request names no group. */
    void toldEnd(String topic, int queueId, long end, Connection client) {
        Map<Place, Owed> places = byClient.get(client);
        if (places != null) {
            places.replaceAll(
                    (place, it) ->
                            place.queueId == queueId && place.topic.equals(topic)
                                    ? new Owed(it.first, Math.min(it.toldEnd, end), it.nanos)
                                    : it);
        }
    }

    /** Where the client must continue, or {@link ConsumerOffsets#NO_OFFSET}. It is told until it follows. */
    long redirect(PullMessageRequestHeader pull, Connection client) {
        Map<Place, Owed> places = byClient.get(client);
        if (places == null) {
            return ConsumerOffsets.NO_OFFSET;
        }
        var place = new Place(pull.consumerGroup(), pull.topic(), pull.queueId());
        Owed owed = places.get(place);
        if (owed != null && pull.queueOffset() >= owed.toldEnd && pull.queueOffset() > owed.first) {
            return owed.first;
        }
        places.remove(place);
        return ConsumerOffsets.NO_OFFSET;
    }
}
