package io.apogeemq.namesrv.metrics;

import io.apogeemq.namesrv.controller.ControllerServer;
import io.apogeemq.namesrv.controller.ControllerStatus;
import io.apogeemq.namesrv.controller.ControllerStatus.Group;
import io.apogeemq.namesrv.controller.raft.RaftConfig;
import io.apogeemq.namesrv.metrics.Families.Sample;
import io.apogeemq.remoting.protocol.controller.SickNode;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.File;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/** The metrics of a controller. Names without a prefix, and their labels, are RocketMQ's. */
public final class ControllerMetrics {
    private ControllerMetrics() {}

    /** Passes on each family once, with the operator's labels. Blocks on the disk. */
    public static void collect(
            ControllerServer controller, Map<String, String> labels, Consumer<MetricSnapshot> out) {
        controller.status().ifPresent(status -> collect(status, labels, out));
    }

    /** The same for a status that has been read. */
    public static void collect(
            ControllerStatus status, Map<String, String> labels, Consumer<MetricSnapshot> out) {
        RaftConfig raft = status.raft();
        var families =
                new Families(
                        labels,
                        Map.of(
                                "address", raft.peers().get(raft.selfId()),
                                "group", raft.group(),
                                "peer_id", raft.selfId(),
                                "otel_scope_name", "controller"),
                        out);
        families.gauge("role", "1 on the leading controller, else 0.", status.isLeading() ? 1 : 0);
        families.gauge(
                "apogee_controller_members", "Controllers in the Raft group.", status.members());
        families.gauge(
                "apogee_controller_has_leader",
                "1 if this controller knows a leader, else 0.",
                status.knowsLeader() ? 1 : 0);
        families.gauge(
                "dledger_disk_usage_bytes",
                "Size of the Raft log and its snapshots.",
                bytesIn(raft.directory().toFile()));
        families.gauge(
                "active_broker_num",
                "Brokers of the name that send heartbeats to this controller.",
                byGroup(status.groups(), Group::alive));
        families.counter(
                "election",
                "Elections of a master that this controller has run.",
                elections(status.groups()));
        RequestMetrics.ofController(status.requests(), families);
        // A follower's state may be old, so only the leader reports it.
        decisions(status.isLeading() ? status.groups() : List.of(), families);
        families.gauge(
                "apogee_controller_node_sick",
                "1 while a node hangs or is too slow for the others; absent otherwise.",
                status.sickNodes().stream()
                        .filter(any -> status.isLeading())
                        .map(ControllerMetrics::sample)
                        .toList());
    }

    private static Sample sample(SickNode node) {
        String symptom =
                node.isConfirmed() ? node.symptom().name().toLowerCase(Locale.ROOT) : "link";
        return new Sample(Map.of("sick_node", node.name(), "symptom", symptom), 1);
    }

    private static void decisions(List<Group> groups, Families families) {
        families.gauge(
                "apogee_controller_masters",
                "1 if the broker name has a master that sends heartbeats, else 0.",
                byGroup(groups, group -> group.hasLiveMaster() ? 1 : 0));
        families.gauge(
                "apogee_controller_in_sync_brokers",
                "Size of the in-sync set, with the master.",
                byGroup(groups, Group::inSync));
        families.gauge(
                "apogee_controller_master_epoch",
                "Number of the master's term; each election raises it.",
                byGroup(groups, Group::epoch));
    }

    private static List<Sample> byGroup(List<Group> groups, ToIntFunction<Group> value) {
        return groups.stream().map(it -> new Sample(labels(it), value.applyAsInt(it))).toList();
    }

    private static List<Sample> elections(List<Group> groups) {
        List<Sample> samples = new ArrayList<>();
        for (Group group : groups) {
            samples.add(election(group, "new_master_elected", group.elections().elected()));
            samples.add(election(group, "no_master_elected", group.elections().failed()));
        }
        return samples;
    }

    private static Sample election(Group group, String result, long count) {
        Map<String, String> labels = new HashMap<>(labels(group));
        labels.put("election_result", result);
        return new Sample(labels, (double) count);
    }

    private static Map<String, String> labels(Group group) {
        return Map.of("cluster", group.cluster(), "broker_set", group.name());
    }

    /** Files that Raft deletes meanwhile count as empty. */
    private static double bytesIn(File file) {
        File[] children = file.listFiles();
        if (children == null) {
            return (double) file.length();
        }
        double bytes = 0;
        for (File child : children) {
            bytes += bytesIn(child);
        }
        return bytes;
    }
}
