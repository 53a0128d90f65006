package io.apogeemq.namesrv.route;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The broker names whose write permission an operator has wiped. A ban outlasts lost connections and
 * changes of the master. It ends when a broker that has started since registers as the master.
 *
 * <p>Threads: confined to the registry thread.
 */
final class WriteBans {
    private final int maxNames;
    private final Map<String, Set<BrokerRun>> members = new LinkedHashMap<>(); // oldest ban first

    /** @param maxNames limits what is kept of brokers that never come back */
    WriteBans(int maxNames) {
        this.maxNames = maxNames;
    }

    boolean contains(String brokerName) {
        return members.containsKey(brokerName);
    }

    void add(LiveBroker member) {
        members.computeIfAbsent(member.brokerName(), name -> new HashSet<>()).add(member.run());
        if (members.size() > maxNames) {
            lift(members.keySet().iterator().next());
        }
    }

    void lift(String brokerName) {
        members.remove(brokerName);
    }

    boolean isEndedBy(Registration broker) {
        Set<BrokerRun> banned = members.get(broker.brokerName());
        return banned != null && broker.isMaster() && !banned.contains(broker.run());
    }

    /** A broker that does not tell its start counts as stopped when it leaves. */
    void onDeparture(LiveBroker member) {
        if (contains(member.brokerName()) && member.run().connection().isPresent()) {
            members.get(member.brokerName()).remove(member.run());
        }
    }
}
