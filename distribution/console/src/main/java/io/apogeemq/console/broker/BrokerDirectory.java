package io.apogeemq.console.broker;

import io.apogeemq.admin.doctor.BrokerState;
import io.apogeemq.admin.doctor.ClusterSurvey;
import io.apogeemq.admin.doctor.Membership;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/** All brokers, by cluster, name and id, with those that have left. */
public record BrokerDirectory(List<Broker> brokers) {
    private static final Comparator<Broker> ORDER =
            Comparator.comparing(Broker::cluster)
                    .thenComparing(Broker::brokerName)
                    .thenComparing(broker -> broker.state() == Broker.State.GONE)
                    .thenComparingLong(Broker::brokerId);

    public BrokerDirectory {
        brokers = List.copyOf(brokers);
    }

    public static BrokerDirectory read(ClusterSurvey survey) {
        Membership members = survey.members();
        List<BrokerState> states = survey.states(members.listed());
        Map<String, BrokerState> masters = new HashMap<>();
        states.stream()
                .filter(it -> it.node().isMaster())
                .forEach(it -> masters.put(it.node().brokerName(), it));
        List<Broker> all = new ArrayList<>();
        states.forEach(it -> all.add(Broker.of(it, masters, members.listedMillis())));
        members.departed()
                .forEach(
                        it ->
                                all.add(
                                        Broker.gone(
                                                it, masters.containsKey(it.node().brokerName()))));
        all.sort(ORDER);
        return new BrokerDirectory(all);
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
