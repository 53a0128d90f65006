package io.apogeemq.simulation;

import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Plan;
import io.apogeemq.store.crash.SimulatedDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What happens to whole machines and their disks. Accidents overlap, and may take a last copy. */
final class NodeAccidents {
    private static final Logger log = LoggerFactory.getLogger(NodeAccidents.class);

    private final Timeline time;
    private final Timeline dice;
    private final NodeCluster cluster;
    private final NodeLedger ledger;
    private final NodeChanges changes;
    private final NodeOperator operator;
    private final Map<NodeHost, SimulatedDisk> snapshots = new HashMap<>();
    private final List<String> history = new ArrayList<>();
    private boolean hasBackup;

    NodeAccidents(
            NodeCluster cluster, NodeLedger ledger, NodeChanges changes, NodeOperator operator) {
        this.changes = changes;
        this.time = cluster.time;
        this.dice = cluster.dice;
        this.cluster = cluster;
        this.ledger = ledger;
        this.operator = operator;
    }

    /** Lets one accident strike some machines. Most of them return soon, in any order. */
    void strike() {
        List<NodeHost> struck = new ArrayList<>(cluster.hosts);
        Collections.shuffle(struck, new Random(dice.random().nextLong()));
        struck =
                struck.subList(
                        0, Math.min(struck.size(), dice.anyOf(List.of(1, 1, 2, 2, struck.size()))));
        if (dice.oneIn(2)) {
            shutDown(cluster.hosts);
        }
        switch (dice.random().nextInt(10)) {
            case 0 -> shutDown(struck);
            case 1, 2 -> unmount(struck);
            case 3 -> mount(cluster.hosts);
            case 4, 5 -> empty(struck);
            case 6 -> replace(struck);
            case 7, 8 -> rollBack(struck);
            default -> restore(struck);
        }
        if (dice.oneIn(3)) {
            shutDown(List.of(dice.anyOf(cluster.hosts)));
        }
        for (NodeHost host : cluster.hosts) {
            // The worst is an absent machine that the accident has spared.
            if (!host.isRunning() && !dice.oneIn(struck.contains(host) ? 8 : 2)) {
                time.sleep(dice.upTo(6 * Timeline.SECOND));
                host.start();
            }
        }
        time.sleep(dice.random().nextLong(25 * Timeline.SECOND));
        changes.changeAnything();
        if (dice.oneIn(3)) {
            note("the operator acts", List.of());
            operator.follow(cluster.findings(), dice.oneIn(2));
        }
        operator.createTopic();
        time.sleep(dice.upTo(6 * Timeline.SECOND));
        if (dice.oneIn(3)) {
            takeSnapshots();
        }
    }

    void takeSnapshots() {
        cluster.hosts.forEach(it -> snapshots.put(it, it.snapshot()));
    }

    void backUp() {
        hasBackup =
                cluster.run("backup -c " + NodeHost.CLUSTER + " -d " + backups()).hasSucceeded();
    }

    private Path backups() {
        return cluster.folder.resolve("backups");
    }

    /** By a stop, a kill or a power cut. */
    void shutDown(List<NodeHost> hosts) {
        List<NodeHost> running = hosts.stream().filter(NodeHost::isRunning).toList();
        switch (dice.random().nextInt(3)) {
            case 0 -> note("stop", running).forEach(NodeHost::stop);
            case 1 -> note("kill", running).forEach(NodeHost::kill);
            default ->
                    ledger.cutPower(() -> note("power cut", running).forEach(NodeHost::cutPower));
        }
    }

    void unmount(List<NodeHost> hosts) {
        whileDown("unmount", hosts, it -> it.mount(false));
    }

    void mount(List<NodeHost> hosts) {
        whileDown(
                "mount",
                hosts.stream().filter(it -> !it.isMounted()).toList(),
                it -> it.mount(true));
    }

    void empty(List<NodeHost> hosts) {
        whileDown("empty", hosts, NodeHost::emptyVolume);
    }

    void replace(List<NodeHost> hosts) {
        shutDown(hosts);
        Plan newest = cluster.newest();
        whileDown("replace", hosts, NodeHost::replace);
        if (newest.isNewerThan(cluster.newest())) { // no machine has it, so this is a new cluster
            hosts.forEach(it -> it.givePlan(newest));
            hosts.forEach(NodeHost::replace);
        }
    }

    void rollBack(List<NodeHost> hosts) {
        whileDown(
                "roll back",
                hosts.stream().filter(snapshots::containsKey).toList(),
                it -> it.rollBack(snapshots.get(it)));
        changes.excuseAll();
    }

    /** Puts the backup in place of the stores of these nodes. */
    void restore(List<NodeHost> hosts) {
        if (hasBackup) {
            whileDown("restore", hosts, this::restore);
            changes.excuseAll();
        }
    }

    private void restore(NodeHost host) {
        for (ClusterPlan.ReplicaSet planned : cluster.newest().now().setsOn(host.name())) {
            String set = planned.brokerName();
            if (!Files.exists(backups().resolve(set))) {
                continue;
            }
            Path store = NodeHost.DATA.resolve(set);
            host.disk().remove(store);
            Backups.restore(
                    backups().resolve(set), SimulatedProcess.millisAt(time), host.disk(), store);
        }
    }

    /** The machine never returns as a node, so its disks no longer count. */
    void destroy(NodeHost host) {
        whileDown("destroy", List.of(host), cluster.hosts::remove);
    }

    private void whileDown(String what, List<NodeHost> hosts, Consumer<NodeHost> change) {
        if (!hosts.isEmpty()) {
            shutDown(hosts);
            ledger.excuse(() -> note(what, hosts).forEach(change));
            changes.excuseDestroyed();
            cluster.noteFault();
        }
    }

    List<NodeHost> note(String what, List<NodeHost> hosts) {
        log.info("accident: {} {}", what, hosts);
        history.add(
                what + hosts.stream().map(it -> it.name().substring("127.0.1.".length())).toList());
        return hosts;
    }

    @Override
    public String toString() {
        return history.toString();
    }
}
