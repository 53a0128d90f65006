package io.apogeemq.admin.census;

import io.apogeemq.admin.fanout.Fanout;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.remoting.protocol.inspect.GoneBrokers;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The replica sets that have left the routes, and so are missing from sums. Unlike a {@link Census},
 * this asks only NameServers, so it needs no right on a broker.
 */
public final class GoneSets {
    private GoneSets() {}

    /** Their sorted names, as far as these NameServers tell. Retired sets don't count. */
    public static List<String> ask(
            ClientConnections connections,
            Fanout fanout,
            List<String> nameServers,
            List<BrokerNode> registered,
            Predicate<String> isClusterMeant) {
        var inspections = new Inspections(connections, Asked.TIMEOUT);
        List<GoneBrokers> told =
                fanout.each(nameServers, it -> Asked.of(it, () -> inspections.goneAt(it))).stream()
                        .flatMap(it -> it.answer().stream())
                        .toList();
        Set<String> names = new TreeSet<>();
        told.stream()
                .flatMap(it -> it.names().stream())
                .filter(it -> isClusterMeant.test(it.cluster()))
                .forEach(it -> names.add(it.brokerName()));
        told.stream().flatMap(it -> it.retired().stream()).forEach(names::remove);
        registered.forEach(it -> names.remove(it.brokerName()));
        return List.copyOf(names);
    }
}
