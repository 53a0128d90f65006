package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.BrokerRow;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A node or a separate broker, with its replica sets by the part that it has in them. Immutable.
 *
 * @param release empty if it tells none
 * @param diskRatio the used share of its fullest disk
 */
public record ServerHealth(
        String name,
        String release,
        State state,
        OptionalDouble diskRatio,
        List<String> leads,
        List<String> copies,
        List<String> down)
        implements JsonBody {
    /** The first that applies. */
    public enum State {
        DOWN,
        /** It hangs, is slow, or is cut off from the other nodes. */
        SICK,
        JOINING,
        LEAVING,
        /** It runs, but none of its brokers has a role. */
        WAITING,
        /** Some of its brokers are down. */
        DEGRADED,
        STANDBY,
        /** A master takes no messages. */
        READ_ONLY,
        /** A slave is not in sync. */
        BEHIND,
        UP;

        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    static List<ServerHealth> ofNodes(ClusterSnapshot cluster, NodeLayout layout) {
        List<String> sick =
                NodeFault.in(cluster, layout).stream()
                        .filter(it -> it.cause().kind == Kind.NODE_SICK)
                        .map(NodeFault::node)
                        .toList();
        return layout.now().nodes().stream()
                .map(it -> ofNode(it, sick.contains(it), cluster, layout))
                .toList();
    }

    /** Also the brokers that only a NameServer's memory or a controller knows. */
    static List<ServerHealth> ofBrokers(ClusterSnapshot cluster) {
        Map<String, ServerHealth> all = new LinkedHashMap<>();
        for (BrokerFacts broker : cluster.brokers()) {
            String address = broker.node().address();
            List<BrokerFacts> own = List.of(broker);
            all.put(
                    address,
                    broker.answers()
                            ? of(address, stateOf(own, cluster), own, List.of(), cluster)
                            : absent(address, State.DOWN, broker.node().brokerName()));
        }

        List<ServerHealth> others = new ArrayList<>();
        Stream.concat(
                        cluster.sets().leftOut().stream(),
                        cluster.sets().waiting().values().stream().flatMap(List::stream))
                .forEach(it -> others.add(absent(it.address(), State.WAITING, it.brokerName())));
        cluster.sets().lost().values().stream()
                .filter(it -> !it.wasClosed())
                .forEach(it -> others.add(absent(it.address(), State.DOWN, it.brokerName())));
        cluster.sets()
                .replicas()
                .filter(it -> !it.alive())
                .forEach(it -> others.add(absent(it.brokerAddress(), State.DOWN, it.brokerName())));
        others.forEach(it -> all.putIfAbsent(it.name, it));
        return List.copyOf(all.values());
    }

    private static ServerHealth ofNode(
            String name, boolean isSick, ClusterSnapshot cluster, NodeLayout layout) {
        List<BrokerFacts> own =
                cluster.brokers().stream().filter(it -> it.answers() && runsOn(name, it)).toList();
        List<String> running = sets(own, any -> true);
        List<String> down =
                layout.setsOn(name).stream()
                        .map(ClusterPlan.ReplicaSet::brokerName)
                        .filter(it -> !running.contains(it))
                        .toList();
        State state;
        if (own.isEmpty() && !cluster.answeringHosts().contains(name)) {
            state = State.DOWN;
        } else if (isSick) {
            state = State.SICK;
        } else if (layout.plan().joining().contains(name)) {
            state = State.JOINING;
        } else if (layout.plan().leaving().contains(name)) {
            state = State.LEAVING;
        } else if (!down.isEmpty()) {
            state = own.isEmpty() ? State.WAITING : State.DEGRADED;
        } else {
            state = stateOf(own, cluster);
        }
        return of(name, state, own, down, cluster);
    }

    /** A broker may be listed under its external address. */
    private static boolean runsOn(String node, BrokerFacts broker) {
        return node.equals(NodeLayout.hostOf(broker.node().address()))
                || node.equals(broker.setting(BrokerConfigKeys.BROKER_IP1));
    }

    private static State stateOf(List<BrokerFacts> own, ClusterSnapshot cluster) {
        if (own.stream().anyMatch(BrokerFacts::isStandby)) {
            return State.STANDBY;
        }
        if (own.stream().anyMatch(it -> it.node().isMaster() && RefusedSends.saysItRefuses(it))) {
            return State.READ_ONLY;
        }
        return own.stream().anyMatch(it -> !it.node().isMaster() && isBehind(it, cluster))
                ? State.BEHIND
                : State.UP;
    }

    /** RocketMQ's masters, which tell no state, know their slaves only by a socket's address. */
    private static boolean isBehind(BrokerFacts slave, ClusterSnapshot cluster) {
        List<String> addresses =
                List.of(
                        slave.node().address(),
                        slave.setting(BrokerConfigKeys.BROKER_IP1)
                                + ':'
                                + slave.setting(BrokerConfigKeys.LISTEN_PORT));
        return cluster.masters().stream()
                .filter(it -> it.node().brokerName().equals(slave.node().brokerName()))
                .flatMap(it -> it.replication().answer().stream())
                .filter(it -> !it.state().isEmpty())
                .map(HaStatus::replicas)
                .anyMatch(
                        all ->
                                all.stream()
                                        .noneMatch(
                                                it ->
                                                        it.isInSync()
                                                                && addresses.contains(
                                                                        it.address())));
    }

    private static ServerHealth of(
            String name,
            State state,
            List<BrokerFacts> own,
            List<String> down,
            ClusterSnapshot cluster) {
        List<BrokerRow> rows =
                own.stream().map(BrokerFacts::row).filter(BrokerRow::hasAnswered).toList();
        Predicate<BrokerFacts> leads =
                it ->
                        it.node().isMaster()
                                && (state != State.SICK || !cluster.isReplaced(it.about()));
        return new ServerHealth(
                name,
                rows.stream().map(BrokerRow::release).findFirst().orElse(""),
                state,
                rows.stream().flatMapToDouble(it -> it.diskRatio().stream()).max(),
                sets(own, leads),
                sets(own, leads.negate()),
                down);
    }

    private static ServerHealth absent(String address, State state, String set) {
        return new ServerHealth(
                address, "", state, OptionalDouble.empty(), List.of(), List.of(), List.of(set));
    }

    private static List<String> sets(List<BrokerFacts> brokers, Predicate<BrokerFacts> isWanted) {
        return brokers.stream().filter(isWanted).map(it -> it.node().brokerName()).toList();
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("name", name)
                .memberUnlessEmpty("release", release)
                .member("state", state.id());
        diskRatio.ifPresent(it -> out.member("diskRatio", it));
        out.strings("leads", leads).strings("copies", copies).strings("down", down).endObject();
    }
}
