package io.apogeemq.client.admin;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.protocol.route.BrokerData;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** A broker registered with the NameServers. Threads: immutable. */
public record BrokerNode(String cluster, String brokerName, long brokerId, String address) {
    public BrokerNode {
        requireNonNull(cluster, "cluster");
        requireNonNull(brokerName, "brokerName");
        requireNonNull(address, "address");
    }

    /** The members of these replica sets, in their order and by id. */
    static List<BrokerNode> membersOf(Collection<BrokerData> sets) {
        List<BrokerNode> members = new ArrayList<>();
        for (BrokerData set : sets) {
            set.brokerAddrs()
                    .forEach(
                            (id, address) ->
                                    members.add(
                                            new BrokerNode(
                                                    set.cluster(), set.brokerName(), id, address)));
        }
        return List.copyOf(members);
    }

    /** Whether this is the master. */
    public boolean isMaster() {
        return brokerId == BrokerData.MASTER_ID;
    }
}
