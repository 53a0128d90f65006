package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.BrokerRow;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.cluster.ZoneSafety;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The servers of a cluster at a glance. Immutable.
 *
 * @param servers the nodes, or else the brokers
 * @param answering the brokers that answer, sorted by name and id
 * @param withoutMaster the replica sets of which no master answers
 * @param groups by address, of the masters that have told them, and a further row for each gap
 * @param isLimited whether the user sees only its own topics and groups, and no figures of the servers
 */
public record ClusterHealth(
        boolean isOfNodes,
        List<ServerHealth> servers,
        Attendance nameServers,
        Attendance controllers,
        List<BrokerRow> answering,
        List<String> withoutMaster,
        Map<String, List<GroupSummary>> groups,
        ZoneSafety zoneSafety,
        boolean isLimited,
        Diagnosis diagnosis) {
    /** How many servers of a kind answer. */
    @Wire.InOrder
    public record Attendance(long up, long known) implements BoundBody {
        private static Attendance of(List<? extends Asked<?>> servers) {
            return new Attendance(
                    servers.stream().filter(it -> !it.isSilent()).count(), servers.size());
        }
    }

    static List<ServerHealth> serversOf(ClusterSnapshot cluster) {
        return cluster.layout()
                .map(it -> ServerHealth.ofNodes(cluster, it))
                .orElseGet(() -> ServerHealth.ofBrokers(cluster));
    }

    static ClusterHealth of(ClusterSnapshot cluster, Diagnosis diagnosis) {

        Optional<NodeLayout> layout = cluster.layout();
        List<ServerHealth> servers = serversOf(cluster);
        Set<String> withoutMaster = new TreeSet<>();
        for (ServerHealth server : servers) {
            withoutMaster.addAll(server.copies());
            withoutMaster.addAll(server.down());
        }
        servers.forEach(it -> it.leads().forEach(withoutMaster::remove));
        Map<String, List<GroupSummary>> groups = new HashMap<>();
        for (BrokerFacts broker : cluster.brokers()) {
            broker.toldGroups()
                    .ifPresent(
                            it ->
                                    groups.put(
                                            broker.node().address(),
                                            Stream.concat(it.stream(), broker.gapRows()).toList()));
        }
        return new ClusterHealth(
                layout.isPresent(),
                servers,
                layout.isPresent()
                        ? new Attendance(
                                cluster.nodes().size(),
                                (long) cluster.nodes().size() + cluster.inventory().silent().size())
                        : Attendance.of(cluster.registry().answers()),
                Attendance.of(
                        cluster.controllers().stream()
                                .flatMap(it -> it.members().stream())
                                .toList()),
                cluster.brokers().stream()
                        .filter(BrokerFacts::answers)
                        .map(BrokerFacts::row)
                        .toList(),
                List.copyOf(withoutMaster),
                Map.copyOf(groups),
                layout.map(NodeLayout::zoneSafety).orElse(ZoneSafety.NONE),
                cluster.isLimited(),
                diagnosis);
    }
}
