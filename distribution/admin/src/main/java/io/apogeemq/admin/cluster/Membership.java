package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.BrokerNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The brokers that belong to a cluster. A NameServer forgets a dead broker at once, so this misses it for an hour, or until another one joins its broker name. Immutable.
 *
 * @param listedMillis when the NameServers listed these
 */
public record Membership(List<BrokerNode> listed, long listedMillis, List<Departed> departed) {
    static final Membership NONE = new Membership(List.of(), 0, List.of());

    private static final Duration MEMORY = Duration.ofHours(1);

    /** A broker, and when it was last listed. */
    public record Departed(BrokerNode node, long listedMillis) {}

    Membership followedBy(List<BrokerNode> now, long nowMillis) {
        List<Departed> known = new ArrayList<>(departed);
        listed.forEach(it -> known.add(new Departed(it, listedMillis)));
        Set<String> before = known.stream().map(it -> place(it.node)).collect(Collectors.toSet());
        Set<String> present = now.stream().map(Membership::place).collect(Collectors.toSet());
        List<String> namesJoined =
                now.stream()
                        .filter(it -> !before.contains(place(it)))
                        .map(BrokerNode::brokerName)
                        .collect(Collectors.toCollection(ArrayList::new));
        List<Departed> missed = new ArrayList<>();
        for (Departed one : known) {
            if (!present.contains(place(one.node))
                    && nowMillis - one.listedMillis < MEMORY.toMillis()
                    && !namesJoined.remove(one.node.brokerName())) {
                missed.add(one);
            }
        }
        return new Membership(now, nowMillis, List.copyOf(missed));
    }

    /** With those of these brokers of whose replica sets it knows nothing. */
    Membership with(List<Departed> earlier) {
        Set<String> known =
                Stream.concat(listed.stream(), departed.stream().map(Departed::node))
                        .map(BrokerNode::brokerName)
                        .collect(Collectors.toSet());
        return new Membership(
                listed,
                listedMillis,
                Stream.concat(
                                departed.stream(),
                                earlier.stream()
                                        .filter(it -> !known.contains(it.node.brokerName())))
                        .toList());
    }

    /** An election changes the id, but not this. */
    private static String place(BrokerNode node) {
        return node.brokerName() + '@' + node.address();
    }
}
