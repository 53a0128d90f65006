package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.About;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.finding.Registry;
import io.apogeemq.remoting.protocol.controller.SickNode;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the servers of a cluster answered. Immutable.
 *
 * @param brokers sorted by name and id
 * @param access of all servers, brokers first
 * @param users of the brokers that have access control and tell them
 * @param closedClusters those in whose routes no master is writable
 */
record ClusterFacts(
        Topology topology,
        List<BrokerFacts> brokers,
        Set<String> closedClusters,
        List<ClosedTopics.Facts> closedTopics,
        List<AccessFacts> access,
        VitalFacts vitals,
        NodeContacts contacts,
        List<UnlikeUsers.Facts> users,
        List<OldPasswords.Server> administrators,
        long nowMillis) {

    Registry registry() {
        return topology.registry();
    }

    List<Quorum> controllers() {
        return topology.controllers();
    }

    /** What the leaders of the controllers have told. */
    Stream<SyncStateData> elections() {
        return controllers().stream().flatMap(it -> it.elections().answer().stream());
    }

    Optional<SyncStateData.Group> group(String set) {
        return elections()
                .flatMap(it -> Stream.ofNullable(it.replicasInfoTable().get(set)))
                .findFirst();
    }

    List<SickNode> sickNodes() {
        return elections().flatMap(it -> it.sickNodes().stream()).toList();
    }

    boolean hangs(String node) {
        return sickNodes().stream()
                .anyMatch(it -> it.name().equals(node) && it.symptom() == SickNode.Symptom.HUNG);
    }

    /** Whether the controllers have another master for the set of this broker, or none. */
    boolean isReplaced(About broker) {
        return group(broker.brokerName())
                .filter(it -> !it.masterAddress().equals(broker.address()))
                .isPresent();
    }

    /** Those of which any server answers. */
    Set<String> answeringHosts() {
        List<Asked<?>> all = new ArrayList<>(registry().answers());
        all.addAll(topology.settings());
        all.addAll(contacts.brokers().values());
        controllers().forEach(it -> all.addAll(it.members()));
        Set<String> hosts = new HashSet<>(contacts.lists().keySet());
        all.stream()
                .filter(it -> !it.isSilent())
                .forEach(it -> hosts.add(NodeLayout.hostOf(it.server())));
        return hosts;
    }

    /** The members of each broker name, the master first. */
    Collection<List<BrokerFacts>> byName() {
        return brokers.stream()
                .collect(
                        Collectors.groupingBy(
                                it -> it.node().brokerName(), TreeMap::new, Collectors.toList()))
                .values();
    }

    boolean isRegistered(String brokerName) {
        return brokers.stream().anyMatch(it -> it.node().brokerName().equals(brokerName));
    }

    boolean isListed(String address) {
        return brokers.stream().anyMatch(it -> it.node().address().equals(address));
    }

    List<BrokerFacts> masters() {
        return brokers.stream().filter(it -> it.node().isMaster() && !it.isStandby()).toList();
    }
}
