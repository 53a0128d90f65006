package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.BrokerNode;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The brokers that the NameServers know. Immutable.
 *
 * @param answers one of each NameServer
 */
public record Registry(List<Asked<List<BrokerNode>>> answers) {
    public Registry {
        answers = List.copyOf(answers);
    }

    /** The member that speaks for each replica set, of brokers that are sorted by id: the master, or else the first slave. */
    public static List<BrokerNode> onePerSet(List<BrokerNode> brokers) {
        Set<String> names = new HashSet<>();
        return brokers.stream().filter(it -> names.add(it.brokerName())).toList();
    }

    /** The NameServers that answered; the one that knows most brokers is first. */
    public List<String> reachable() {
        return answers.stream()
                .filter(it -> it.answer().isPresent())
                .sorted(Comparator.comparingInt(it -> -it.answer().orElseThrow().size()))
                .map(Asked::server)
                .toList();
    }

    /** The brokers that any NameServer knows, sorted by name and id, each address once. */
    public List<BrokerNode> brokers() {
        Set<String> addresses = new HashSet<>();
        return answers.stream()
                .flatMap(it -> it.answer().orElse(List.of()).stream())
                .sorted(
                        Comparator.comparing(BrokerNode::brokerName)
                                .thenComparing(BrokerNode::brokerId))
                .filter(broker -> addresses.add(broker.address()))
                .toList();
    }

    public boolean lists(String brokerName) {
        return brokers().stream().anyMatch(it -> it.brokerName().equals(brokerName));
    }
}
