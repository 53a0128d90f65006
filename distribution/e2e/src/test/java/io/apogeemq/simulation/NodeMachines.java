package io.apogeemq.simulation;

import io.apogeemq.admin.cli.setup.PlanEditor;
import io.apogeemq.admin.cli.setup.ReplaceNodeOverClient;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.cluster.NodeInventory;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Plan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The operator who adds, removes and replaces machines. The real commands check and record each plan, and this class
 * stands in for the files that they write.
 */
final class NodeMachines {
    private static final int MOST_NODES = 6;
    private static final int MOST_NAMES = 12;

    /** How often the operator tries to give up a dead node, before a new machine gets its folder. */
    private static final int MOST_TRIES = 3;

    private static final long PATIENCE = 90 * Timeline.SECOND;

    private final Timeline time;
    private final Timeline dice;
    private final NodeCluster cluster;
    private final NodeLedger ledger;
    private final NodeChanges changes;
    private final NodeAccidents accidents;
    private final List<NodeHost> dead = new ArrayList<>(); // which the plan may still have
    private final List<NodeHost> retired = new ArrayList<>();
    private Plan known;
    private int tries;

    NodeMachines(
            NodeCluster cluster, NodeLedger ledger, NodeChanges changes, NodeAccidents accidents) {
        this.time = cluster.time;
        this.dice = cluster.dice;
        this.cluster = cluster;
        this.ledger = ledger;
        this.changes = changes;
        this.accidents = accidents;
        this.known = cluster.newest();
    }

    /** Begins or disturbs a plan, whatever state the cluster is in. Most new machines start at once. */
    void changeAnything() {
        if (cluster.newest().isDone() && cluster.isWhole()) {
            switchOffRemoved();
        }
        boolean isMoving = !cluster.newest().isDone();
        if (isMoving && dice.oneIn(2)) {
            stop();
        } else if (isMoving && dice.oneIn(2)) {
            destroyAny();
            time.sleep(dice.upTo(15 * Timeline.SECOND));
            giveUpTheDead();
        } else if (dice.oneIn(5)) {
            end(startAny(), startAny()); // two operators
        } else if (dice.oneIn(8)) {
            Terminal killed = startAny();
            time.sleep(dice.upTo(Timeline.SECOND / 5));
            killed.kill();
            end(killed);
        } else if (cluster.plan.nodes().size() > ClusterPlan.COPIES && dice.oneIn(3)) {
            destroyAny();
            time.sleep(dice.upTo(15 * Timeline.SECOND));
            giveUpTheDead();
        } else {
            end(startAny());
        }
        for (NodeHost host : List.copyOf(cluster.hosts)) {
            if (known.joining().contains(host.name()) && !dice.oneIn(6)) {
                time.sleep(dice.upTo(3 * Timeline.SECOND));
                host.start();
            }
        }
        if (!isMoving && !known.isDone() && dice.oneIn(8)) {
            time.sleep(dice.upTo(20 * Timeline.SECOND));
            stop();
        }
    }

    private Terminal startAny() {
        List<String> nodes = shuffled(cluster.plan.nodes());
        int spare = nodes.size() - ClusterPlan.COPIES;
        if (spare > 0 && (nodes.size() >= MOST_NODES - 1 || !dice.oneIn(4))) {
            return startRemoving(
                    nodes.subList(0, dice.random().nextInt(1, Math.min(2, spare) + 1)));
        }
        return startAdding(freeNames().subList(0, nodes.size() == 1 || dice.oneIn(3) ? 2 : 1));
    }

    /** Half of the time, those of former nodes come first. */
    private List<String> freeNames() {
        Stream<String> former = dice.oneIn(2) ? retired.stream().map(NodeHost::name) : Stream.of();
        Stream<String> fresh =
                IntStream.rangeClosed(1, MOST_NAMES)
                        .mapToObj(NodeCluster::nameOf)
                        .filter(it -> !known.knows(it));
        return Stream.concat(former, fresh)
                .filter(it -> machineOf(it).isEmpty())
                .distinct()
                .toList();
    }

    private <T> List<T> shuffled(List<T> items) {
        List<T> copy = new ArrayList<>(items);
        Collections.shuffle(copy, new Random(dice.random().nextLong()));
        return copy;
    }

    private Optional<NodeHost> machineOf(String name) {
        return Stream.concat(cluster.hosts.stream(), dead.stream())
                .filter(it -> it.name().equals(name))
                .findFirst();
    }

    // ---- the commands

    Terminal add(int... numbers) {
        return end(startAdding(names(numbers)));
    }

    Terminal remove(int... numbers) {
        return end(startRemoving(names(numbers)));
    }

    Terminal stop() {
        return end(start("addNode --stop", PlanEditor::stopping));
    }

    Terminal replace(String node, String next) {
        String command = "replaceNode --node " + node + " --with " + next;
        accidents.note(command, List.of());
        return end(
                cluster.start(
                        command,
                        admin -> ReplaceNodeOverClient.run(admin, NodeHost.CLUSTER, node, next)));
    }

    private static List<String> names(int... numbers) {
        return IntStream.of(numbers).mapToObj(NodeCluster::nameOf).toList();
    }

    private Terminal startAdding(List<String> names) {
        return start("addNode " + names, it -> it.adding(names, cluster.zonesOf(names)));
    }

    private Terminal startRemoving(List<String> names) {
        return start("removeNode " + names, it -> it.removing(names));
    }

    private Terminal start(String command, Function<PlanEditor, Plan> change) {
        accidents.note(command, List.of());
        return cluster.start(
                command,
                admin -> {
                    var editor = new PlanEditor(admin, new Fanout(Runnable::run));
                    editor.record(change.apply(editor));
                });
    }

    /** Waits for commands, and writes the files as a repeated command does. Returns the first. */
    private Terminal end(Terminal... commands) {
        Stream.of(commands).forEach(it -> it.endWithin(PATIENCE));
        writeFiles();
        return commands[0];
    }

    void writeFiles() {
        var found = new AtomicReference<Optional<Plan>>(Optional.empty());
        cluster.start(
                        "addNode --status",
                        admin ->
                                found.set(
                                        NodeInventory.askThoroughly(
                                                        admin, new Fanout(Runnable::run))
                                                .plan()))
                .endWithin(PATIENCE);
        found.get().filter(it -> it.isNewerThan(known)).ifPresent(this::writeFiles);
    }

    private void writeFiles(Plan plan) {
        if (plan.goal().replicaSets() != known.goal().replicaSets()) {
            changes.inherit(plan);
        }
        known = plan;
        cluster.plan = plan.goal();
        Stream.concat(cluster.hosts.stream(), dead.stream())
                .filter(it -> plan.now().nodes().contains(it.name()))
                .forEach(it -> it.givePlan(plan));
        for (NodeHost host : List.copyOf(dead)) {
            if (!plan.now().nodes().contains(host.name())
                    || plan.generation(host.name()) > host.generation()) {
                dead.remove(host);
                retired.add(host);
            }
        }
        for (String name : plan.now().nodes()) {
            boolean isWritten =
                    Stream.of(cluster.hosts, dead, retired)
                            .flatMap(List::stream)
                            .anyMatch(
                                    it ->
                                            it.name().equals(name)
                                                    && it.generation() >= plan.generation(name));
            if (!isWritten) {
                machineOf(name).ifPresent(accidents::destroy);
                cluster.hosts.add(newMachine(name, plan));
            }
        }
    }

    private NodeHost newMachine(String name, Plan plan) {
        var host = new NodeHost(cluster, name, plan);
        retired.stream()
                .filter(it -> it.name().equals(name) && it.hasEnded() && dice.oneIn(2))
                .findFirst()
                .ifPresent(host::takeVolumeOf);
        return host;
    }

    /** A rollback can take back a plan that no node has saved yet. The operator must then repeat the command. */
    void noticeLostPlan() {
        if (known.isNewerThan(cluster.newest())) {
            known = cluster.newest();
            cluster.plan = known.goal();
        }
    }

    // ---- machines that go for good

    /** Spares a machine that alone has the newest plan. */
    private void destroyAny() {
        NodeHost host = dice.anyOf(cluster.hosts);
        Plan newest = cluster.newest();
        if (cluster.hosts.stream().filter(it -> it.plan().equals(newest)).count() > 1) {
            destroy(host);
        }
    }

    void destroy(NodeHost host) {
        accidents.destroy(host);
        dead.add(host);
    }

    /** Tries removeNode or replaceNode for a dead machine. If the cluster can't do that, a new machine gets its folder. */
    void giveUpTheDead() {
        if (cluster.newest().isNewerThan(known)) {
            writeFiles();
        }
        // A plan removes a dead node by itself, as long as the controllers have a majority.
        Optional<NodeHost> needed =
                dead.stream()
                        .filter(
                                it ->
                                        known.goal().nodes().contains(it.name())
                                                || !cluster.controllers.hasLeader())
                        .findFirst();
        if (needed.isEmpty()) {
            tries = 0;
            return;
        }
        NodeHost host = needed.get();
        if (++tries > MOST_TRIES) {
            accidents.note("new machine", List.of(host));
            dead.remove(host);
            host.replace();
            cluster.hosts.add(host);
        } else if (known.isDone()
                && known.now().nodes().size() > ClusterPlan.COPIES
                && (!known.isRecorded() || !dice.oneIn(4))) {
            end(startRemoving(List.of(host.name())));
        } else if (known.isRecorded()) {
            replace(host.name(), dice.oneIn(2) ? host.name() : freeNames().get(0));
        }
    }

    /**
     * Call when {@code checkNodes} has said yes. The node of a removed machine has ended by then, or ends when it is started
     * again. Returns whether there was one.
     */
    boolean switchOffRemoved() {
        writeFiles();
        List<NodeHost> removed =
                cluster.hosts.stream()
                        .filter(it -> !known.goal().nodes().contains(it.name()))
                        .toList();
        for (NodeHost host : removed) {
            accidents.note("switch off", List.of(host));
            boolean hasLeft = host.isRunning() || host.hasEnded();
            ledger.switchOff(host, hasLeft);
            retired.add(host);
            if (dice.oneIn(2)) {
                host.start();
                for (int seconds = 0; seconds < 60 && host.isRunning(); seconds++) {
                    time.sleep(Timeline.SECOND);
                }
                time.check(!host.isRunning(), () -> host + " was removed, and goes on running");
            }
            host.kill();
            changes.excuseDestroyed();
        }
        return !removed.isEmpty();
    }
}
