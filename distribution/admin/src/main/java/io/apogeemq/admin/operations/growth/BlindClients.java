package io.apogeemq.admin.operations.growth;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.protocol.group.ConnectedProducer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the clients of a topic that can't see its target. A client sends heartbeats to every broker in its routes, also to a
 * closed one. So one that the source knows, and the target does not, has other NameServers or can't connect.
 *
 * <p>Brokers don't know the topics of a producer. Its connection counts if it has sent one of the latest messages.
 */
final class BlindClients {
    static final int MESSAGES_OF_QUEUE = 64;

    private final SwitchingGroups groups;
    private final Side source;
    private final Side target;
    private final Set<String> senders = new HashSet<>(); // ip:port

    BlindClients(SwitchingGroups groups) {
        this.groups = groups;
        this.source = groups.source();
        this.target = groups.target();
        TopicReader reader = source.brokers().admin().reader(source.topic());
        source.ranges()
                .forEach(
                        (queue, range) -> {
                            // No producer is connected to a slave, and that of 5.x refuses pulls.
                            if (reader.queues().contains(queue)
                                    && source.brokers().standIn(queue.brokerName()).isEmpty()) {
                                reader.read(
                                        queue,
                                        Math.max(
                                                range.minOffset(),
                                                range.maxOffset() - MESSAGES_OF_QUEUE),
                                        range.maxOffset(),
                                        message -> {
                                            senders.add(
                                                    message.bornHost().getAddress().getHostAddress()
                                                            + ':'
                                                            + message.bornHost().getPort());
                                            return true;
                                        });
                            }
                        });
    }

    Remaining find() {
        List<Remaining> blind = new ArrayList<>();
        for (String group : source.groups()) {
            Set<String> seeing =
                    target.members(group).stream()
                            .map(Side.Member::clientId)
                            .collect(Collectors.toSet());
            source.members(group).stream()
                    .filter(it -> groups.isAwaited(group) && !seeing.contains(it.clientId()))
                    .forEach(
                            it ->
                                    blind.add(
                                            new Remaining(
                                                    1,
                                                    it
                                                            + " has not connected to "
                                                            + target.names())));
        }
        unseenProducers(true)
                .forEach(
                        it ->
                                blind.add(
                                        new Remaining(
                                                1,
                                                "producer '%s' has not connected to %s"
                                                        .formatted(it, target.names()))));
        return Remaining.of(blind);
    }

    /** Producers that the target does not know, and that may send to the topic only now and then. */
    SortedSet<String> doubtful() {
        return unseenProducers(false);
    }

    private SortedSet<String> unseenProducers(boolean haveSent) {
        SortedSet<String> ids =
                producers(source)
                        .filter(
                                it ->
                                        senders.contains(
                                                        it.remoteAddress()
                                                                .replaceAll(".*/|[\\[\\]]", ""))
                                                == haveSent)
                        .map(ConnectedProducer::clientId)
                        .collect(Collectors.toCollection(TreeSet::new));
        producers(target).forEach(it -> ids.remove(it.clientId()));
        return ids;
    }

    /** Every client has the inner group, also one that only consumes. */
    private static Stream<ConnectedProducer> producers(Side side) {
        return side.names().stream()
                .flatMap(
                        broker ->
                                side
                                        .brokers()
                                        .ask(broker, it -> producersAt(side.brokers().admin(), it))
                                        .orElse(Map.of())
                                        .entrySet()
                                        .stream())
                .filter(it -> !it.getKey().equals(GroupName.CLIENT_INNER_PRODUCER))
                .flatMap(it -> it.getValue().stream());
    }

    /** Empty if the broker is too old to tell. */
    static Optional<Map<String, List<ConnectedProducer>>> producersAt(
            AdminClient admin, String address) {
        try {
            return Optional.of(admin.cluster().producers(address));
        } catch (BrokerRefusedException e) {
            if (e.isUnsupported()) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
