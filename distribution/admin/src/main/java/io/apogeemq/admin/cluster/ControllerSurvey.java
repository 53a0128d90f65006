package io.apogeemq.admin.cluster;

import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Asks the controllers that the brokers or nodes name. It remembers them for the time when no broker can name them.
 *
 * <p>Threads: safe for any thread but io threads. Errors: a failure is one of the answers.
 */
final class ControllerSurvey {
    /** A leader that is cut off or hangs may not know that a later term has another. */
    private static final Comparator<ControllerMetadataResponseHeader> BEST_INFORMED =
            Comparator.comparing(
                            (ControllerMetadataResponseHeader it) ->
                                    !it.controllerLeaderAddress().isEmpty())
                    .thenComparingLong(ControllerMetadataResponseHeader::term)
                    .thenComparing(ControllerMetadataResponseHeader::isLeader);

    private final AdminClient admin;

    private final Fanout fanout;
    private volatile List<SortedSet<String>> lastNamed = List.of();

    ControllerSurvey(AdminClient admin, Fanout fanout) {
        this.admin = admin;
        this.fanout = fanout;
    }

    List<Quorum> gather(
            Registry registry, List<Asked<Map<String, String>>> settings, NodeInventory nodes) {
        List<SortedSet<String>> named = controllersIn(settings);
        // A broker may still name those that a recorded plan has dropped.
        if (nodes.recorded().isPresent() || (named.isEmpty() && !nodes.states().isEmpty())) {
            named = List.of(new TreeSet<>(ClusterPlan.split(nodes.controllers())));
        }
        if (!named.isEmpty() || settings.stream().anyMatch(it -> it.answer().isPresent())) {
            lastNamed = named;
        }
        List<String> brokerNames =
                Stream.concat(
                                Stream.of(SyncStateData.ALL_NAMES),
                                registry.brokers().stream().map(BrokerNode::brokerName))
                        .distinct()
                        .toList();
        return distinct(fanout.each(lastNamed, it -> quorum(it, brokerNames)));
    }

    /** Brokers may name different members of one group, or spell them differently. */
    private static List<Quorum> distinct(List<Quorum> quorums) {
        Set<String> seen = new HashSet<>();
        List<Quorum> distinct = new ArrayList<>();
        for (Quorum quorum :
                quorums.stream()
                        .sorted(Comparator.comparing(it -> peers(it.members()).isEmpty()))
                        .toList()) {
            List<String> addresses = new ArrayList<>(peers(quorum.members()));
            quorum.members().forEach(it -> addresses.add(it.server()));
            if (Collections.disjoint(seen, addresses)) {
                distinct.add(quorum);
                seen.addAll(addresses);
            }
        }
        return distinct;
    }

    static List<String> peers(List<Asked<ControllerMetadataResponseHeader>> members) {
        return Asked.answers(members)
                .flatMap(it -> it.peerAddresses().stream())
                .distinct()
                .toList();
    }

    /** Lists that share an address are one group: they differ while a controller is being replaced. */
    private static List<SortedSet<String>> controllersIn(List<Asked<Map<String, String>>> brokers) {
        List<SortedSet<String>> groups = new ArrayList<>();
        for (Asked<Map<String, String>> broker : brokers) {
            Map<String, String> settings = broker.answer().orElse(Map.of());
            String addresses = settings.getOrDefault(ReplicationKeys.CONTROLLER_ADDR.name(), "");
            SortedSet<String> named = new TreeSet<>(ClusterPlan.split(addresses));
            if (Boolean.parseBoolean(settings.get(ReplicationKeys.ENABLE_CONTROLLER_MODE.name()))
                    && !named.isEmpty()) {
                var overlapping =
                        groups.stream().filter(it -> !Collections.disjoint(it, named)).toList();
                overlapping.forEach(named::addAll);
                groups.removeAll(overlapping);
                groups.add(named);
            }
        }
        return groups;
    }

    private Quorum quorum(SortedSet<String> named, List<String> brokerNames) {
        var members = new ArrayList<>(ask(List.copyOf(named)));
        List<String> peers = peers(members);
        if (peers.size() > named.size()) { // otherwise they may be the same under other names
            members.addAll(ask(peers.stream().filter(it -> !named.contains(it)).toList()));
        }
        var asked =
                members.stream()
                        .filter(it -> it.answer().isPresent())
                        .max(Comparator.comparing(it -> it.answer().orElseThrow(), BEST_INFORMED))
                        .orElse(members.get(0));
        return new Quorum(
                members, asked.then(() -> admin.controllers().groups(asked.server(), brokerNames)));
    }

    private List<Asked<ControllerMetadataResponseHeader>> ask(List<String> controllers) {
        return Asked.each(fanout, controllers, admin.controllers()::metadata);
    }
}
