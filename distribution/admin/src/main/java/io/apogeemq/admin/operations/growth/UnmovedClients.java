package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.JobContext;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds the clients of the old brokers that may still use Apache's NameServers, and changes nothing for that. A consumer tells
 * its NameServers. A producer does not, so it is in doubt until a topic of its routes leads it to the nodes.
 *
 * @param old the addresses of one broker of each old replica set
 * @param nodes those of the nodes' masters
 * @param isOld whether an address is that of one of Apache's NameServers
 * @param isOurs the same for the nodes'
 */
public record UnmovedClients(
        JobContext call,
        List<String> old,
        List<String> nodes,
        Predicate<String> isOld,
        Predicate<String> isOurs) {

    /**
     * One client in one group.
     *
     * @param isCertain whether it is known to use Apache's NameServers
     */
    public record Client(
            String role,
            String group,
            String clientId,
            @Wire.Name("certain") boolean isCertain,
            String reason)
            implements BoundBody {
        public String text() {
            return "%s '%s' of group '%s' %s".formatted(role, clientId, group, reason);
        }
    }

    /** The groups of all old brokers. */
    public Set<String> groups() {
        Set<String> all = new TreeSet<>();
        old.forEach(it -> all.addAll(call.admin().cluster().contents(it).groups().keySet()));
        all.removeIf(it -> GroupName.isSystem(it) || GroupName.problem(it).isPresent());
        return all;
    }

    /** The members of these groups, and Apache's proxies, which may serve any group. */
    public List<Client> consumers(Collection<String> groups) {
        Set<String> all = new TreeSet<>(groups);
        all.add(ApachesProxy.GROUP);
        all.removeAll(call.names("ignoreGroup"));
        return call.fanout().each(List.copyOf(all), this::membersOf).stream()
                .flatMap(List::stream)
                .toList();
    }

    private List<Client> membersOf(String group) {
        Map<String, String> brokerOf = members(old, group);
        if (!brokerOf.isEmpty()) {
            brokerOf.keySet().removeAll(members(nodes, group).keySet());
        }
        String role = group.equals(ApachesProxy.GROUP) ? "proxy" : "consumer";
        var inspections = Asked.inspections(call.admin());
        List<Client> found = new ArrayList<>();
        brokerOf.forEach(
                (id, broker) -> {
                    List<String> used =
                            ClusterPlan.split(
                                    Asked.of(broker, () -> inspections.member(broker, group, id))
                                            .answer()
                                            .map(it -> it.properties().get("PROP_NAMESERVER_ADDR"))
                                            .orElse(""));
                    if (used.isEmpty()) {
                        found.add(
                                new Client(
                                        role, group, id, false, "does not tell its NameServers"));
                    } else if (!used.stream().allMatch(isOurs)) {
                        found.add(
                                new Client(
                                        role,
                                        group,
                                        id,
                                        used.stream().anyMatch(isOld),
                                        "uses the NameServers " + String.join(";", used)));
                    }
                });
        return found;
    }

    /** For each client id, a broker that knows it. */
    private Map<String, String> members(List<String> brokers, String group) {
        Map<String, String> found = new TreeMap<>();
        for (String broker : brokers) {
            call.admin()
                    .groups()
                    .members(broker, group)
                    .ifPresent(
                            all ->
                                    all.connectionSet()
                                            .forEach(
                                                    it ->
                                                            found.putIfAbsent(
                                                                    it.clientId(), broker)));
        }
        return found;
    }

    public List<Client> producers() {
        Map<String, String> groupOf = producersAt(old);
        groupOf.keySet().removeAll(producersAt(nodes).keySet());
        List<Client> found = new ArrayList<>();
        groupOf.forEach(
                (id, group) ->
                        found.add(
                                new Client(
                                        "producer",
                                        group,
                                        id,
                                        false,
                                        "has not connected to the nodes")));
        withoutListOfProducers()
                .forEach(
                        it ->
                                found.add(
                                        new Client(
                                                "producer",
                                                "*",
                                                "*",
                                                false,
                                                "is hidden, since the broker "
                                                        + it
                                                        + " is too old to list its producers")));
        return found;
    }

    /** The old brokers whose producers no move can check. */
    public List<String> withoutListOfProducers() {
        return old.stream()
                .filter(it -> BlindClients.producersAt(call.admin(), it).isEmpty())
                .toList();
    }

    /** Every client has the inner group, also one that only consumes. */
    private Map<String, String> producersAt(List<String> brokers) {
        Map<String, String> groupOf = new TreeMap<>();
        for (String broker : brokers) {
            BlindClients.producersAt(call.admin(), broker)
                    .orElse(Map.of())
                    .forEach(
                            (group, all) -> {
                                if (!group.equals(GroupName.CLIENT_INNER_PRODUCER)) {
                                    all.forEach(it -> groupOf.putIfAbsent(it.clientId(), group));
                                }
                            });
        }
        return groupOf;
    }

    /** For the operator; nothing if there are none. */
    public static List<String> lines(List<Client> clients) {
        List<String> lines = new ArrayList<>();
        for (boolean isCertain : List.of(true, false)) {
            List<Client> some = clients.stream().filter(it -> it.isCertain == isCertain).toList();
            if (!some.isEmpty()) {
                lines.add(
                        isCertain
                                ? "These clients still use Apache's NameServers:"
                                : "These clients may still use Apache's NameServers. A move checks them, and leaves a topic whose clients can't reach the nodes:");
                some.forEach(it -> lines.add("  " + it.text()));
            }
        }
        return lines;
    }
}
