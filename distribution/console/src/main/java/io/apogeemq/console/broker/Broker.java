package io.apogeemq.console.broker;

import io.apogeemq.admin.cluster.BrokerRow;
import io.apogeemq.admin.cluster.BrokerState;
import io.apogeemq.admin.cluster.Membership;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.console.api.Doc;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/** One broker process at a glance. What it does not tell is empty. */
public record Broker(
        String cluster,
        String brokerName,
        @Doc("0 for a master, also for a former one; -1 if it is unknown") long brokerId,
        Role role,
        String address,
        State state,
        @Doc("Why it does not tell its load") Optional<String> problem,
        @Doc("When a NameServer last listed it; 0 if this console has not seen that")
                long listedMillis,
        Optional<Load> load,
        @Doc("Of a slave") Optional<Following> replication) {

    /** What it is in its replica set. */
    public enum Role {
        MASTER,
        SLAVE,
        /** It was the master when it left, and another member has taken over. */
        FORMER_MASTER,
        /** It had left before this console looked. */
        UNKNOWN
    }

    /** Whether it can be reached. */
    public enum State {
        UP,
        /** Registered, but it does not answer. */
        SILENT,
        /** It is not registered, but was while this console ran, or belongs to a node. */
        GONE
    }

    /** The figures of its status. */
    public record Load(
            @Doc("ApogeeMQ or RocketMQ") String product,
            @Doc("The release of RocketMQ whose protocol it speaks") String version,
            @Doc("Its own release") String release,
            long startedMillis,
            @Doc("Messages stored a second, over the last minute") double inTps,
            @Doc("Messages delivered a second, over the last minute") double outTps,
            @Doc("The used share of the log's disk") OptionalDouble diskRatio,
            long logBytes,
            @Doc("0 if the log is empty") long oldestMessageMillis) {

        static Load of(BrokerRow row) {
            boolean isOurs = row.status().containsKey(StatusKeys.STORE_STATE);

            return new Load(
                    isOurs ? "ApogeeMQ" : "RocketMQ",
                    row.text("brokerVersionDesc").replaceFirst("^V", "").replace('_', '.'),
                    row.release(),
                    row.number("bootTimestamp"),
                    row.inRateOfMinute(),
                    row.outRateOfMinute(),
                    row.diskRatio(),
                    row.number("commitLogMaxOffset")
                            - Math.max(0, row.number("commitLogMinOffset")),
                    Math.max(0, row.number("earliestMessageTimeStamp")));
        }
    }

    /** How far a slave is behind its master. RocketMQ's brokers tell only the bytes. */
    public record Following(
            Optional<Boolean> inSync, long bytesBehind, OptionalLong millisBehind) {}

    public boolean isMaster() {
        return role == Role.MASTER;
    }

    /** False for RocketMQ's brokers, and for one that does not tell its status. */
    public boolean isOurs() {
        return load.filter(it -> it.product().equals("ApogeeMQ")).isPresent();
    }

    static Broker gone(Membership.Departed departed, boolean hasMaster) {
        BrokerNode node = departed.node();
        Role ofMaster = hasMaster ? Role.FORMER_MASTER : Role.MASTER;
        return new Broker(
                node.cluster(),
                node.brokerName(),
                node.brokerId(),
                node.brokerId() < 0 ? Role.UNKNOWN : node.isMaster() ? ofMaster : Role.SLAVE,
                node.address(),
                State.GONE,
                Optional.empty(),
                departed.listedMillis(),
                Optional.empty(),
                Optional.empty());
    }

    static Broker unseen(String cluster, String brokerName, String address) {
        return new Broker(
                cluster,
                brokerName,
                -1,
                Role.UNKNOWN,
                address,
                State.GONE,
                Optional.empty(),
                0,
                Optional.empty(),
                Optional.empty());
    }

    /** @param masters by broker name */
    static Broker of(BrokerState told, Map<String, BrokerState> masters, long nowMillis) {
        BrokerNode node = told.node();
        Optional<BrokerRow> status = row(told);
        return new Broker(
                node.cluster(),
                node.brokerName(),
                node.brokerId(),
                node.isMaster() ? Role.MASTER : Role.SLAVE,
                node.address(),
                status.isPresent() || told.status().isDenied() ? State.UP : State.SILENT,
                Optional.of(told.status().problem()).filter(text -> !text.isEmpty()),
                nowMillis,
                status.map(Load::of),
                Optional.ofNullable(node.isMaster() ? null : masters.get(node.brokerName()))
                        .flatMap(master -> following(told, master)));
    }

    private static Optional<Following> following(BrokerState slave, BrokerState master) {
        // RocketMQ's masters, which have no state, know their slaves only by a socket's address.
        Optional<HaStatus> ours = master.slaves().filter(status -> !status.state().isEmpty());
        for (HaStatus.Replica replica : ours.map(HaStatus::replicas).orElse(List.of())) {
            if (replica.address().equals(slave.node().address())) {
                return Optional.of(
                        new Following(
                                Optional.of(replica.isInSync()),
                                replica.bytesBehind(),
                                OptionalLong.of(replica.millisBehind())));
            }
        }
        if (logEnd(master).isEmpty() || logEnd(slave).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new Following(
                        ours.map(doesNotListIt -> false),
                        Math.max(0, logEnd(master).get() - logEnd(slave).get()),
                        OptionalLong.empty()));
    }

    private static Optional<Long> logEnd(BrokerState told) {
        return row(told).map(row -> row.number("commitLogMaxOffset"));
    }

    private static Optional<BrokerRow> row(BrokerState told) {
        return told.status().answer().map(it -> new BrokerRow(told.node(), it.rows()));
    }
}
