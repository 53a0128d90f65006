package io.apogeemq.namesrv.route;

import io.apogeemq.remoting.protocol.route.BrokerData;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The members of one broker name: a master and its slaves, by broker id.
 *
 * <p>Threads: immutable. An unchanged group keeps its identity, so changes are detected by
 * reference.
 */
record BrokerGroup(
        BrokerData data,
        Map<String, List<String>> filterServers, // by address; none in 5.x
        Map<String, String> externalAddresses) { // by address, of the members that have one

    BrokerGroup {
        filterServers = Map.copyOf(filterServers);
        externalAddresses = Map.copyOf(externalAddresses);
    }

    /** A group without members. */
    static BrokerGroup of(String cluster, String brokerName) {
        return new BrokerGroup(
                BrokerData.of(cluster, brokerName, new TreeMap<>()), Map.of(), Map.of());
    }

    String cluster() {
        return data.cluster();
    }

    boolean isEmpty() {
        return data.brokerAddrs().isEmpty();
    }

    Optional<String> address(long brokerId) {
        return Optional.ofNullable(data.brokerAddrs().get(brokerId));
    }

    boolean hasMaster() {
        return data.brokerAddrs().containsKey(BrokerData.MASTER_ID);
    }

    RegistryStatus.BrokerName status() {
        int slaves = data.brokerAddrs().size() - (hasMaster() ? 1 : 0);
        return new RegistryStatus.BrokerName(cluster(), data.brokerName(), hasMaster(), slaves);
    }

    boolean hasMemberAt(String address) {
        return data.brokerAddrs().containsValue(address);
    }

    boolean hasSmallestId(long brokerId) {
        return !isEmpty() && data.brokerAddrs().firstKey() == brokerId;
    }

    /** The master's address if there is one, else any. */
    String someAddress() {
        return data.brokerAddrs().get(data.brokerAddrs().firstKey());
    }

    /**
     * Adds the broker under its id and removes other ids of its address. The settings of the group
     * are those of its first member; no other member can move it to another cluster.
     */
    BrokerGroup with(Registration registration) {
        String address = registration.address().address();
        SortedMap<Long, String> members = membersWithout(address);
        members.put(registration.brokerId(), address);
        Map<String, List<String>> servers = new HashMap<>(filterServers);
        servers.remove(address);
        if (!registration.filterServers().isEmpty()) {
            servers.put(address, registration.filterServers());
        }
        servers.keySet().retainAll(members.values());
        Map<String, String> external = new HashMap<>(externalAddresses);
        external.put(address, registration.externalAddress());
        external.values().removeIf(String::isEmpty);
        external.keySet().retainAll(members.values());
        BrokerData changed =
                members.firstKey() == registration.brokerId()
                        ? new BrokerData(
                                registration.address().cluster(),
                                registration.brokerName(),
                                members,
                                registration.enableActingMaster(),
                                registration.zoneName())
                        : withMembers(members);
        return sameOr(new BrokerGroup(changed, servers, external));
    }

    /** Removes the member at this address. */
    BrokerGroup without(String address) {
        Map<String, List<String>> servers = new HashMap<>(filterServers);
        servers.remove(address);
        Map<String, String> external = new HashMap<>(externalAddresses);
        external.remove(address);
        return sameOr(new BrokerGroup(withMembers(membersWithout(address)), servers, external));
    }

    /** The group as clients in another network see it. Filter servers have no address there. */
    BrokerGroup external() {
        SortedMap<Long, String> members = new TreeMap<>(data.brokerAddrs());
        members.replaceAll((id, address) -> externalAddresses.getOrDefault(address, address));
        Map<String, List<String>> servers = new HashMap<>(filterServers);
        servers.keySet().retainAll(members.values());
        return sameOr(new BrokerGroup(withMembers(members), servers, Map.of()));
    }

    /** The group as clients see it when this slave acts as master, under id 0. */
    BrokerData withActingMaster(long slaveId) {
        SortedMap<Long, String> members = new TreeMap<>(data.brokerAddrs());
        members.put(BrokerData.MASTER_ID, members.remove(slaveId));
        return withMembers(members);
    }

    private BrokerData withMembers(SortedMap<Long, String> members) {
        return new BrokerData(
                data.cluster(),
                data.brokerName(),
                members,
                data.enableActingMaster(),
                data.zoneName());
    }

    private SortedMap<Long, String> membersWithout(String address) {
        SortedMap<Long, String> members = new TreeMap<>(data.brokerAddrs());
        members.values().removeIf(address::equals);
        return members;
    }

    private BrokerGroup sameOr(BrokerGroup changed) {
        return changed.equals(this) ? this : changed;
    }
}
