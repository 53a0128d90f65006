package io.apogeemq.console.broker;

import java.util.List;
import java.util.OptionalDouble;

/** All brokers, by cluster, name and id, with those that have left. */
public record BrokerDirectory(List<Broker> brokers) {
    public BrokerDirectory {
        brokers = List.copyOf(brokers);
    }

    /** Those that are silent or gone. */
    public List<Broker> down() {
        return brokers.stream().filter(broker -> broker.state() != Broker.State.UP).toList();
    }

    /** Messages stored a second. The copies on slaves do not count. */
    public double inTps() {
        return brokers.stream()
                .filter(Broker::isMaster)
                .flatMap(broker -> broker.load().stream())
                .mapToDouble(Broker.Load::inTps)
                .sum();
    }

    /** Messages delivered a second. */
    public double outTps() {
        return brokers.stream()
                .flatMap(broker -> broker.load().stream())
                .mapToDouble(Broker.Load::outTps)
                .sum();
    }

    /** The used share of the fullest disk. */
    public OptionalDouble fullestDisk() {
        return brokers.stream()
                .flatMap(broker -> broker.load().stream())
                .flatMapToDouble(load -> load.diskRatio().stream())
                .max();
    }

    /** The members of one broker name. */
    public List<Broker> named(String brokerName) {
        return brokers.stream().filter(broker -> broker.brokerName().equals(brokerName)).toList();
    }
}
