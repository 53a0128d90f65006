package io.apogeemq.admin.finding;

import io.apogeemq.admin.fanout.Fanout;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.remoting.protocol.inspect.GoneBrokers;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The replica sets that have left the routes, and so are missing from sums, as far as the NameServers tell.
 * Asking them needs no right on a broker. Immutable.
 *
 * @param answers one of each NameServer
 */
public record GoneSets(List<Asked<GoneBrokers>> answers) {

    /** Asks all NameServers of the client. */
    public static GoneSets ask(AdminClient admin, Fanout fanout) {
        return ask(fanout, Asked.inspections(admin), admin.nameServers().addresses());
    }

    public static GoneSets ask(Fanout fanout, Inspections inspections, List<String> nameServers) {
        return new GoneSets(Asked.each(fanout, nameServers, inspections::goneAt));
    }

    /** Once for each NameServer that has lost a set, even if another lists it. */
    public Stream<GoneBrokers.Name> names() {
        return Asked.answers(answers).flatMap(it -> it.names().stream());
    }

    /** The names that an operator has given up. */
    public Set<String> retired() {
        return Asked.answers(answers)
                .flatMap(it -> it.retired().stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** The sorted names of those that are neither registered nor retired. */
    public List<String> down(List<BrokerNode> registered, Predicate<String> isClusterMeant) {
        Set<String> down = new TreeSet<>();
        names().filter(it -> isClusterMeant.test(it.cluster()))
                .forEach(it -> down.add(it.brokerName()));
        down.removeAll(retired());
        registered.forEach(it -> down.remove(it.brokerName()));
        return List.copyOf(down);
    }
}
