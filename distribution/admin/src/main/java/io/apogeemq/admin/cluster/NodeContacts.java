package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.protocol.inspect.Vitals;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Which nodes hear each other, as the lists of their NameServers show it. That needs no traffic, and works with every release. Immutable.
 *
 * @param lists the brokers that the NameServer of a node hears, by the node; absent if it does not tell
 * @param brokers all that the plan has, by address, except unlisted ones on a node whose NameServer has timed out
 */
public record NodeContacts(
        Map<String, List<BrokerNode>> lists, Map<String, Asked<Vitals.Report>> brokers) {
    static final NodeContacts NONE = new NodeContacts(Map.of(), Map.of());

    /** By then every broker has registered with a NameServer that has restarted. */
    private static final Duration REGISTRATION_TIME = Duration.ofSeconds(45);

    private static final Pattern NO_CONTACT = Pattern.compile("(?i)connect|no response|time");

    static NodeContacts ask(ClusterSnapshot cluster, Inspections inspections, Fanout fanout) {
        if (cluster.layout().isEmpty()) {
            return NONE;
        }
        List<String> nameServers =
                cluster.nodes().stream().map(it -> ClusterPlan.nameServerOf(it.name())).toList();
        Map<String, List<BrokerNode>> lists = new HashMap<>();
        for (var asked : Asked.each(fanout, nameServers, inspections::brokersHeardAt)) {
            asked.answer().ifPresent(it -> lists.put(NodeLayout.hostOf(asked.server()), it));
        }

        List<String> timedOut =
                cluster.registry().answers().stream()
                        .filter(Asked::hasTimedOut)
                        .map(it -> NodeLayout.hostOf(it.server()))
                        .toList();
        List<String> planned =
                cluster.layout().orElseThrow().sets().stream()
                        .flatMap(set -> set.nodes().stream().map(set::address))
                        .toList();
        Map<String, Asked<Vitals.Report>> brokers = new TreeMap<>();
        cluster.vitals().reports().forEach((about, asked) -> brokers.put(about.address(), asked));
        brokers.keySet().retainAll(planned);
        List<String> unlisted =
                planned.stream()
                        .filter(
                                it ->
                                        !brokers.containsKey(it)
                                                && !timedOut.contains(NodeLayout.hostOf(it)))
                        .toList();
        Asked.each(fanout, unlisted, inspections::vitals)
                .forEach(it -> brokers.put(it.server(), it));
        return new NodeContacts(lists, brokers);
    }

    public boolean timesOut(String node) {
        return brokersOn(node).anyMatch(Asked::hasTimedOut);
    }

    private Stream<Asked<Vitals.Report>> brokersOn(String node) {
        return brokers.values().stream().filter(it -> NodeLayout.hostOf(it.server()).equals(node));
    }

    public boolean areApart(String one, String other) {
        boolean isSettled = hasRun(one, REGISTRATION_TIME) && hasRun(other, REGISTRATION_TIME);
        return isSettled
                ? misses(one, other) || misses(other, one)
                : misses(one, other) && misses(other, one);
    }

    /** Whether a broker of the node answers, and its process is that old. */
    public boolean hasRun(String node, Duration time) {
        return vitalsOn(node).anyMatch(it -> it.uptimeMillis() >= time.toMillis());
    }

    private boolean misses(String listener, String speaker) {
        if (!lists.containsKey(listener) || refuses(listener, speaker)) {
            return false;
        }
        List<String> expected =
                lists.getOrDefault(speaker, List.of()).stream()
                        .map(BrokerNode::address)
                        .filter(it -> NodeLayout.hostOf(it).equals(speaker))
                        .toList();
        return !expected.isEmpty()
                && lists.get(listener).stream().noneMatch(it -> expected.contains(it.address()));
    }

    /** A registration that is refused, as for a wrong password, has arrived. */
    private boolean refuses(String listener, String speaker) {
        return vitalsOn(speaker)
                .map(it -> it.failingTasks().getOrDefault("registration", ""))
                .anyMatch(
                        it ->
                                it.contains(ClusterPlan.nameServerOf(listener))
                                        && !NO_CONTACT.matcher(it).find());
    }

    private Stream<Vitals> vitalsOn(String node) {
        return brokersOn(node).flatMap(it -> it.answer().stream()).map(Vitals.Report::own);
    }
}
