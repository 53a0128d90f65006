package io.apogeemq.simulation;

import java.util.List;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One seed or script: a whole zone fails while all sets have traffic, and the cluster gets no help from an operator. */
final class ZoneScenario {
    static final String STOPPED = "a set does not outlast its zone";

    private static final Logger log = LoggerFactory.getLogger(ZoneScenario.class);
    private static final int WATCHED_SECONDS = 5;
    private static final int MAX_P99_MILLIS = 100;

    /**
     * Even a sound link holds up a packet for up to 100 ms now and then. If a set has one slave left, that meets a send of each
     * producer. Those three are below 1 % only after so much more time.
     */
    private static final int MORE_SECONDS = 7;

    enum Fault {
        KILL,
        POWER_CUT,
        CUT_OFF,
        SLOW_LINKS,
        SLOW_DISKS,
        HUNG_DISKS,
        FREEZE
    }

    /** What is under way when the zone fails. A node of that zone joins or leaves, if it can. */
    enum Move {
        NONE,
        ADD,
        REMOVE
    }

    record Outage(int nodes, String zone, Fault fault, Move move) {
        /** 126 consecutive seeds have each combination once. */
        static Outage of(long seed) {
            return new Outage(
                    seed % 2 == 0 ? 9 : 4,
                    NodeCluster.ZONES.get(Math.floorMod(seed, 3)),
                    Fault.values()[Math.floorMod(seed, Fault.values().length)],
                    Move.values()[Math.floorMod(seed / 3, 3)]);
        }
    }

    private final NodeScenario nodes;
    private final Timeline time;
    private final NodeCluster cluster;
    private final Outage outage;

    private ZoneScenario(NodeScenario nodes, Outage outage) {
        this.nodes = nodes;
        this.time = nodes.time;
        this.cluster = nodes.cluster;
        this.outage = outage;
    }

    static void play(long seed, boolean isPrinted) {
        play(seed, Outage.of(seed), isPrinted);
    }

    static void play(long seed, Outage outage, boolean isPrinted) {
        Timeline time = new Timeline(seed);
        var shape =
                new NodeScenario.Shape(
                        outage.nodes, outage.nodes, Layout.drawFlush(time), false, true);
        NodeScenario.play(time, shape, isPrinted, it -> new ZoneScenario(it, outage).judge());
    }

    private void judge() {
        cluster.controllers.startHeartbeats();
        cluster.network.probeSilentPeers();
        nodes.pass(5);
        List<String> sets = cluster.sets();
        var sends = new TimedSends(cluster, nodes.ledger);
        sends.start();
        nodes.pass(1);
        beginMove();

        strike();
        nodes.pass(SickScenario.RECOVERY_SECONDS);
        long from = time.now();
        nodes.pass(WATCHED_SECONDS);
        if (sets.stream().anyMatch(it -> sends.p99Millis(it, from) >= MAX_P99_MILLIS)) {
            nodes.pass(MORE_SECONDS);
        }
        for (String set : sets) {
            long p99 = sends.p99Millis(set, from);
            time.check(
                    p99 < MAX_P99_MILLIS,
                    () ->
                            "%s: %s has a p99 of %d ms in %s: %s"
                                    .formatted(
                                            STOPPED,
                                            set,
                                            p99,
                                            outage,
                                            cluster.controllers.group(set)));
        }
        requireClientsInOtherZones();
        sends.stop();
        var unreadable = nodes.ledger.unreadableAt(hosts(false).get(0));
        time.check(
                unreadable.isEmpty(),
                () -> NodeScenario.HIDDEN + " in " + outage + ": " + unreadable);

        log.info("the zone returns");
        cluster.network.mendAll();
        cluster.hosts.forEach(it -> it.pace().mend());
        nodes.awaitPlan();
    }

    /** In three of five seeds it returns when a set has four members in sync, and otherwise at any step. */
    private void beginMove() {
        if (outage.move == Move.NONE) {
            return;
        }
        int first = 1 + NodeCluster.ZONES.indexOf(outage.zone);
        Terminal command =
                outage.move == Move.ADD
                        ? nodes.machines.add(9 + first)
                        : nodes.machines.remove(hosts(true).size() > 1 ? first : 1);
        time.check(command.hasSucceeded(), command::output);
        cluster.hosts.forEach(NodeHost::start);
        if (time.seed() % 5 > 2) {
            time.sleep(cluster.dice.random().nextLong(10 * Timeline.SECOND));
            return;
        }
        long end = time.now() + 60 * Timeline.SECOND;
        while (!cluster.newest().isDone()
                && cluster.sets().stream()
                        .allMatch(it -> cluster.controllers.group(it).inSync().size() < 4)) {
            time.check(time.now() < end, () -> "nothing moves in " + outage);
            time.sleep(Timeline.SECOND / 20);
        }
    }

    private void strike() {
        List<NodeHost> struck = hosts(true);
        log.info("striking {} with {} plan={}", struck, outage, cluster.newest());
        cluster.noteFault();
        long slow = cluster.dice.random().nextLong(150, 600) * Timeline.MILLISECOND;
        switch (outage.fault) {
            case KILL -> struck.forEach(NodeHost::kill);
            case POWER_CUT -> struck.forEach(NodeHost::cutPower);
            case CUT_OFF ->
                    onBorder((from, to) -> cluster.network.cut(from, to, SickScenario.FOR_GOOD));
            case SLOW_LINKS ->
                    onBorder(
                            (from, to) ->
                                    cluster.network.degrade(
                                            from, to, new Network.Quality(slow / 2, 0, 0)));
            case SLOW_DISKS -> struck.forEach(it -> it.pace().slowDown(slow, false));
            case HUNG_DISKS ->
                    struck.forEach(it -> it.pace().slowDown(SickScenario.FOR_GOOD, false));
            case FREEZE -> struck.forEach(it -> it.freeze(30 * Timeline.SECOND));
        }
    }

    /** The links within the zone, and those to the clients, stay sound. */
    private void onBorder(BiConsumer<String, String> fault) {
        for (NodeHost inside : hosts(true)) {
            for (NodeHost outside : hosts(false)) {
                fault.accept(inside.name(), outside.name());
                fault.accept(outside.name(), inside.name());
            }
        }
    }

    private void requireClientsInOtherZones() {
        for (NodeHost host : hosts(false)) {
            time.check(
                    host.peers().health().isEmpty(),
                    () ->
                            "%s is not ready in %s: %s"
                                    .formatted(host, outage, host.peers().health()));
        }
        if (outage.fault == Fault.CUT_OFF && outage.move == Move.NONE) {
            for (NodeHost host : hosts(true)) {
                time.check(
                        host.peers().health().isPresent(),
                        () -> host + " keeps its clients in " + outage);
            }
        }
    }

    private List<NodeHost> hosts(boolean inZone) {
        return cluster.hosts.stream()
                .filter(
                        it ->
                                !it.hasEnded()
                                        && cluster.zoneOf(it.name()).equals(outage.zone) == inZone)
                .toList();
    }
}
