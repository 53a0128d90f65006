package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.SYNC_FLUSH;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.protocol.controller.SickNode;
import io.apogeemq.simulation.NodeSickness.Direction;
import io.apogeemq.simulation.NodeSickness.Fault;
import io.apogeemq.store.flush.FlushConfig.FlushMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One seed or script: a node is sick while three sets have traffic, and the cluster gets no help from an operator. */
final class SickScenario {
    static final String SLOW = "a set does not serve in time";
    static final long FOR_GOOD = 3600 * Timeline.SECOND;

    private static final Logger log = LoggerFactory.getLogger(SickScenario.class);

    /** The promise, and one poll of the routes. */
    static final int RECOVERY_SECONDS = 15 + 1;

    private static final int HEALING_SECONDS = 120;

    final Timeline time;
    final NodeCluster cluster;
    final TimedSends sends;
    final NodeHost victim;

    /** The other end of a broken link. */
    final NodeHost peer;

    final NodeHost third;

    private final NodeScenario nodes;

    private final List<NodeSickness> struck = new ArrayList<>();
    private List<BrokerGroup> counted;
    private boolean stutters;

    private SickScenario(NodeScenario nodes) {
        this.nodes = nodes;
        this.time = nodes.time;
        this.cluster = nodes.cluster;
        this.sends = new TimedSends(cluster, nodes.ledger);
        List<NodeHost> hosts = new ArrayList<>(cluster.hosts);
        this.victim = hosts.remove(cluster.dice.random().nextInt(3));
        this.peer = hosts.remove(cluster.dice.random().nextInt(2));
        this.third = hosts.get(0);
    }

    /** Plays a seed, and returns the fingerprint of its history. */
    static long play(long seed, boolean isPrinted) {
        Timeline time = new Timeline(seed);
        NodeSickness sickness = NodeSickness.draw(time);
        FlushMode flush = time.oneIn(3) ? SYNC_FLUSH : MASTER_FLUSH;
        int seconds = time.oneIn(5) ? 75 : 30;
        play(time, flush, isPrinted, it -> it.endure(sickness, seconds));
        return time.fingerprint();
    }

    /** Plays a script. The seed chooses the nodes and the latencies, and an even one has {@code SYNC_FLUSH}. */
    static void play(long seed, Consumer<SickScenario> script) {
        play(
                new Timeline(seed),
                seed % 2 == 0 ? SYNC_FLUSH : MASTER_FLUSH,
                Long.getLong("crash.seed") != null,
                script);
    }

    private static void play(
            Timeline time, FlushMode flush, boolean isPrinted, Consumer<SickScenario> script) {
        NodeScenario.play(
                time,
                new NodeScenario.Shape(3, 3, flush),
                isPrinted,
                nodes -> new SickScenario(nodes).judge(script));
    }

    private void judge(Consumer<SickScenario> script) {
        cluster.controllers.startHeartbeats();
        cluster.network.probeSilentPeers();
        awaitHealed();
        sends.start();
        pass(1);
        startCounting();
        script.accept(this);
        mend();
        awaitHealed();
        sends.stop();
        pass(10); // a task stays listed for so long after its last failure

        var unreadable = nodes.ledger.unreadable();
        require(unreadable.isEmpty(), () -> NodeScenario.HIDDEN + ": " + unreadable);
        List<Finding> findings = cluster.findings();
        require(findings.isEmpty(), () -> "doctor still says " + describe(findings));
    }

    /** The whole promise, for a fault that lasts so many seconds after the recovery. */
    void endure(NodeSickness sickness, int seconds) {
        strike(sickness);
        requireRecovery(sickness.promisedP99Millis(), seconds);
        List<SickNode> sick = sickNodes();
        List<String> findings = describe(cluster.findings());
        mend();
        awaitHealed();
        requireElections(2);
        requireNamed(sickness.fault() == Fault.BROKEN_LINK, sick, findings);
    }

    /** The victim stands still once, and its links are then slow for a while. Afterwards no node may be punished. */
    void pauseOnce(int millis, int slowMillis, int elections) {
        log.info("pausing {} for {} ms", victim, millis);
        victim.freeze(millis * Timeline.MILLISECOND);
        time.sleep(millis * Timeline.MILLISECOND);
        if (slowMillis > 0) {
            degrade(Direction.IN, new Network.Quality(200 * Timeline.MILLISECOND, 0, 0));
            time.after(slowMillis * Timeline.MILLISECOND, cluster.network::mendAll);
        }
        long wokeAt = time.now();
        for (int i = 1; i <= 20; i++) {
            // The looks must not drift, because the lead returns as planned just after 10 s.
            time.sleep(Math.max(0, wokeAt + i * Timeline.SECOND / 2 - time.now()));
            requireElections(elections);
            for (NodeHost host : cluster.hosts) {
                require(
                        host.peers().health().isEmpty(),
                        () -> "after %d ms, %s sends its clients away".formatted(millis, host));
            }
            if (cluster.controllers.leader().isPresent()) {
                List<SickNode> sick = sickNodes();
                require(
                        sick.stream()
                                .allMatch(
                                        it ->
                                                it.symptom() == SickNode.Symptom.SILENT
                                                        && it.name().equals(victim.name())),
                        () -> "after %d ms, the controllers name %s".formatted(millis, sick));
            }
        }
    }

    // ---- faults

    void strike(NodeSickness sickness) {
        NodeHost leader = sickness.leads() ? victim : cluster.dice.anyOf(List.of(peer, third));
        if (leader.isRunning() && cluster.controllers.leader().orElseThrow() != leader) {
            cluster.controllers.moveLead(leader);
            pass(4);
        }
        time.sleep(time.random().nextLong(Timeline.SECOND));
        log.info("striking {} with {} peer={} leader={}", victim, sickness, peer, leader);
        struck.add(sickness);
        Direction direction = sickness.direction();
        switch (sickness.fault()) {
            case HUNG_DISK -> victim.pace().slowDown(FOR_GOOD, false);
            case HUNG_FLUSH -> victim.pace().slowDown(FOR_GOOD, true);
            case SLOW_DISK -> victim.pace().slowDown(sickness.nanos(), false);
            case SLOW_FLUSH -> victim.pace().slowDown(sickness.nanos(), true);
            case CUT_OFF -> onLinks(direction, this::cut, peer.name(), third.name());
            case BROKEN_LINK -> onLinks(direction, this::cut, peer.name());
            case DELAY -> degrade(direction, new Network.Quality(sickness.nanos(), 0, 0));
            case LOSS -> degrade(direction, new Network.Quality(0, sickness.strength() / 100.0, 0));
            case STUTTER -> {
                stutters = true;
                stutter(sickness.nanos());
            }
        }
    }

    private void cut(String from, String to) {
        cluster.network.cut(from, to, FOR_GOOD);
    }

    /** The victim's links to the other nodes and to the producers. */
    void degrade(Direction direction, Network.Quality quality) {
        onLinks(
                direction,
                (from, to) -> cluster.network.degrade(from, to, quality),
                peer.name(),
                third.name(),
                TimedSends.HOST);
    }

    private void onLinks(Direction direction, BiConsumer<String, String> fault, String... others) {
        for (String other : others) {
            if (direction != Direction.IN) {
                fault.accept(victim.name(), other);
            }
            if (direction != Direction.OUT) {
                fault.accept(other, victim.name());
            }
        }
    }

    private void stutter(long nanos) {
        if (stutters) {
            victim.freeze(nanos);
            time.after(2 * nanos, () -> stutter(nanos));
        }
    }

    void mend() {
        log.info("the faults are over");
        stutters = false;
        cluster.network.mendAll();
        cluster.hosts.forEach(it -> it.pace().mend());
        nodes.startAll();
    }

    void pass(int seconds) {
        nodes.pass(seconds);
    }

    // ---- promises

    void require(boolean holds, Supplier<String> otherwise) {
        time.check(holds, () -> "%s (%s on %s)".formatted(otherwise.get(), struck, victim));
    }

    void requireRecovery(int p99Millis, int seconds) {
        pass(RECOVERY_SECONDS);
        requireService(p99Millis, seconds);
    }

    /** Watches all sets for so many seconds. */
    void requireService(int p99Millis, int seconds) {
        long start = time.now();
        pass(seconds);
        for (String set : cluster.sets()) {
            long p99 = sends.p99Millis(set, start);
            log.info("{} has a p99 of {} ms", set, p99);
            require(p99 < p99Millis, () -> "%s: %s has a p99 of %d ms".formatted(SLOW, set, p99));
        }
    }

    List<SickNode> sickNodes() {
        String leader = ClusterPlan.controllerOf(cluster.controllers.leader().orElseThrow().name());
        return cluster.admin().controllers().groups(leader, cluster.sets()).sickNodes();
    }

    /** Either end may stand for a link. */
    private void requireNamed(boolean isLink, List<SickNode> sick, List<String> findings) {
        List<String> names = isLink ? List.of(victim.name(), peer.name()) : List.of(victim.name());
        require(
                sick.stream().anyMatch(it -> names.contains(it.name()))
                        && sick.stream()
                                .filter(SickNode::isConfirmed)
                                .allMatch(it -> names.contains(it.name())),
                () -> "the controllers name " + sick);
        require(
                findings.size() == 1
                        && findings.get(0).startsWith(isLink ? "LINK_BROKEN" : "NODE_SICK")
                        && names.stream().allMatch(findings.get(0)::contains),
                () -> "doctor says " + findings);
    }

    private static List<String> describe(List<Finding> findings) {
        return findings.stream()
                .map(it -> it.kind().name() + ": " + it.evidence(Locale.ENGLISH))
                .toList();
    }

    List<BrokerGroup> groups() {
        return cluster.sets().stream().map(cluster.controllers::group).toList();
    }

    /** Elections and changes of the in-sync sets count from now. */
    void startCounting() {
        counted = groups();
    }

    void requireElections(int most) {
        for (BrokerGroup before : counted) {
            int count = cluster.controllers.group(before.name()).epoch() - before.epoch();
            require(count <= most, () -> before.name() + " had " + count + " elections");
        }
    }

    /** No election, and at most so many changes of each in-sync set. */
    void requireSteady(int most) {
        requireElections(0);
        for (BrokerGroup before : counted) {
            int count =
                    cluster.controllers.group(before.name()).inSyncEpoch() - before.inSyncEpoch();
            require(
                    count <= most,
                    () -> "the in-sync set of " + before.name() + " had " + count + " changes");
        }
    }

    /** Until all members are in sync, and each node leads a set. */
    void awaitHealed() {
        for (int waited = 0; !isHealed(); waited++) {
            require(waited < HEALING_SECONDS, () -> "the cluster does not heal: " + groups());
            pass(1);
        }
    }

    private boolean isHealed() {
        return cluster.plan.sets().stream()
                .allMatch(
                        set -> {
                            BrokerGroup group = cluster.controllers.group(set.brokerName());
                            return group.inSync().size() == set.nodes().size()
                                    && group.address(group.master())
                                            .startsWith(set.nodes().get(0) + ':');
                        });
    }
}
