package io.apogeemq.simulation;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.flush.FlushConfig.FlushMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One seed or script: accidents strike a cluster of nodes, its operator follows {@code doctor}, and the promises are checked. */
final class NodeScenario implements NodeControllers.Watch, NodeHost.Watch {
    static final String FOUNDED_AGAIN = "a second cluster was founded";
    static final String HIDDEN = "confirmed messages are hidden";
    static final String FEWER_COPIES = "a step has left fewer copies";

    private static final Logger log = LoggerFactory.getLogger(NodeScenario.class);
    private static final int MOST_REMEDIES = 30;

    /** A broker registers with a restarted NameServer within 30 s, and a lead returns within 20 s. */
    private static final int MOST_WAITS = 6;

    /** By then the controllers know of a fault. */
    private static final long NOTICE = 15 * Timeline.SECOND;

    /** The simulated application sends about once a second, and does not retry. */
    private static final long LONGEST_PAUSE = 8 * Timeline.SECOND;

    /**
     * What {@code initCluster} and the settings have made.
     *
     * @param hasUsers whether the nodes have a key for passwords. Each start of a broker then takes real time.
     * @param hasZones whether the nodes are in three zones, in turn
     */
    record Shape(int nodes, int replicaSets, FlushMode flush, boolean hasUsers, boolean hasZones) {
        Shape(int nodes, int replicaSets, FlushMode flush, boolean hasUsers) {
            this(nodes, replicaSets, flush, hasUsers, false);
        }

        Shape(int nodes, int replicaSets, FlushMode flush) {
            this(nodes, replicaSets, flush, false);
        }

        static Shape draw(Timeline time) {
            int nodes = time.anyOf(List.of(1, 3, 3, 3, 3, 4, 5));
            int sets = time.anyOf(List.of(1, 1, 1, 1, 2, nodes));
            return new Shape(nodes, Math.min(nodes, sets), Layout.drawFlush(time), time.oneIn(8));
        }
    }

    final Timeline time;
    final NodeCluster cluster;
    final NodeLedger ledger;
    final NodeChanges changes;
    final NodeOperator operator;
    final NodeAccidents accidents;
    final NodeMachines machines;

    private final Shape shape;
    private final Set<String> led = new HashSet<>(); // the sets that were founded
    private final Map<String, Long> handedOver = new HashMap<>(); // a set's former master

    private NodeScenario(Timeline time, Shape shape) throws IOException {
        this.time = time;
        this.shape = shape;
        this.cluster = new NodeCluster(time, shape, this);
        this.ledger = new NodeLedger(cluster);
        this.changes = new NodeChanges(cluster);
        this.operator = new NodeOperator(cluster, changes);
        this.accidents = new NodeAccidents(cluster, ledger, changes, operator);
        this.machines = new NodeMachines(cluster, ledger, changes, accidents);
    }

    /**
     * Plays a seed, and returns the fingerprint of its history.
     *
     * @param isPrinted whether the commands and the logs of all servers are, with simulated times
     */
    static long play(long seed, boolean isPrinted) {
        Timeline time = new Timeline(seed);
        play(time, Shape.draw(time), isPrinted, NodeScenario::strikeAtRandom);
        return time.fingerprint();
    }

    /** Plays a script on a new cluster. {@code -Dcrash.seed} chooses other latencies, and prints the logs. */
    static void play(Shape shape, Consumer<NodeScenario> script) {
        Long seed = Long.getLong("crash.seed");
        play(new Timeline(seed == null ? 1 : seed), shape, seed != null, script);
    }

    static void play(Timeline time, Shape shape, boolean isPrinted, Consumer<NodeScenario> script) {
        run(
                time,
                shape,
                isPrinted,
                it -> {
                    it.found();
                    script.accept(it);
                });
    }

    /** Plays a script on nodes that have never run. */
    static void playFirstStart(Shape shape, Consumer<NodeScenario> script) {
        run(new Timeline(1), shape, false, script.andThen(NodeScenario::found));
    }

    private static void run(
            Timeline time, Shape shape, boolean isPrinted, Consumer<NodeScenario> script) {
        SimulationLog output = new SimulationLog(time, isPrinted);
        try {
            new NodeScenario(time, shape).judge(script);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            output.close();
        }
    }

    private void judge(Consumer<NodeScenario> script) throws IOException {
        try (cluster) {
            time.run(
                    () -> {
                        script.accept(this);
                        heal();
                    });
        } catch (CompletionException e) {
            throw new AssertionError(
                    "%s %s %s: %s%n  replay: -Dcrash.seed=%d"
                            .formatted(
                                    shape,
                                    accidents,
                                    operator.commands(),
                                    e.getCause().getMessage(),
                                    time.seed()),
                    e.getCause());
        }
    }

    private void found() {
        log.info("{}", shape);
        startAll();
        time.check(operator.awaitWhole(30), () -> "the new cluster does not become whole");
        time.check(operator.createTopic(), () -> "the topic can't be created");
        led.addAll(cluster.sets());
    }

    static boolean changesMachines(long seed) {
        return seed % 3 != 0 || Shape.draw(new Timeline(seed)).nodes() == 1;
    }

    private void strikeAtRandom() {
        ledger.startSending();
        pass(2);
        accidents.takeSnapshots();
        accidents.backUp();
        changes.changeAnything();
        changes.changeAnything();
        pass(2);
        boolean changesMachines = changesMachines(time.seed());
        if (changesMachines && cluster.dice.oneIn(3)) {
            machines.changeAnything();
            awaitPlan();
            accidents.backUp();
        }
        for (int left = cluster.dice.random().nextInt(1, 4); left > 0; left--) {
            if (changesMachines) {
                machines.changeAnything();
                time.sleep(cluster.dice.upTo(20 * Timeline.SECOND));
            }
            accidents.strike();
        }
        ledger.stopSending();
    }

    /** Without a fault, a plan needs no operator, and applications go on. */
    void awaitPlan() {
        long start = time.now();
        startAll();
        while (!cluster.newest().isDone() || !cluster.isWhole()) {
            List<String> silent = ledger.silentSince(time.now() - LONGEST_PAUSE);
            time.check(
                    silent.isEmpty() || !cluster.isCalmSince(0),
                    () -> silent + " take no sends during a plan");
            time.check(
                    time.now() - start < 240 * Timeline.SECOND,
                    () ->
                            "the plan does not end: "
                                    + cluster.run("checkNodes -a " + cluster.plan.controllers())
                                            .output());
            machines.giveUpTheDead();
            pass(2);
        }
        machines.switchOffRemoved();
    }

    /** The fourth promise: until the first fault, no set loses a copy in sync that it is meant to have. */
    @Override
    public void changed(BrokerGroup before, BrokerGroup after) {
        // Senders don't wait while a master that has handed over reopens its store as a slave.
        Set<Long> copies = new HashSet<>(after.inSync());
        if (before.master() != after.master()) {
            handedOver.put(after.name(), before.master());
        } else if (!before.inSync().equals(after.inSync())) {
            Optional.ofNullable(handedOver.remove(after.name())).ifPresent(copies::add);
        }
        int wanted = Math.min(before.inSync().size(), membersOf(after.name()));
        time.check(
                copies.size() >= wanted
                        || !cluster.isCalmSince(0)
                        || !cluster.newest().isRecorded(),
                () ->
                        "%s: %s had %s in sync, and has %s"
                                .formatted(
                                        FEWER_COPIES,
                                        after.name(),
                                        before.inSync(),
                                        after.inSync()));
    }

    private int membersOf(String set) {
        return cluster.newest().goal().set(set).map(it -> it.nodes().size()).orElse(0);
    }

    /** The same from the disks, also after faults. Only one that nobody could know of yet leaves fewer copies. */
    @Override
    public void deleted(NodeHost host, String set, Set<String> messages) {
        if (!cluster.isCalmSince(time.now() - NOTICE)) {
            return; // the end shows whether all is readable
        }
        Map<String, Long> copies = ledger.copies();
        for (String name : ledger.owedBefore(time.now() - NOTICE / 3, messages)) {
            long left = copies.getOrDefault(name, 0L);
            time.check(
                    left >= membersOf(set),
                    () ->
                            "%s: %s has deleted %s, and %d stores have %s"
                                    .formatted(FEWER_COPIES, host, set, left, name));
        }
    }

    /** In any order. */
    void startAll() {
        List<NodeHost> down = new ArrayList<>(cluster.hosts);
        down.removeIf(
                it ->
                        it.isRunning()
                                || (it.hasEnded() && !cluster.plan.nodes().contains(it.name())));
        while (!down.isEmpty()) {
            down.remove(time.random().nextInt(down.size())).start();
            time.sleep(time.upTo(3 * Timeline.SECOND));
        }
    }

    void pass(int seconds) {
        time.sleep(seconds * Timeline.SECOND);
    }

    /** The first promise. Controllers may begin anew only around stores that have a log, and if no disk has their data. */
    @Override
    public void founded() {
        List<NodeHost> hosts = cluster.hosts;
        boolean hasLog =
                hosts.stream()
                        .anyMatch(
                                host -> cluster.sets().stream().anyMatch(set -> hasLog(host, set)));
        boolean isUsed = hosts.stream().anyMatch(NodeHost::hasServed);
        boolean hasData = hosts.stream().anyMatch(NodeControllers::hasData);
        time.check(
                operator.isForcing() || (!hasData && (hasLog || !isUsed)),
                () -> FOUNDED_AGAIN + (hasData ? " beside the first" : " on empty disks"));
    }

    /** The same for one replica set: an empty store leads only a new one. */
    @Override
    public void elected(BrokerGroup group) {
        String set = group.name();
        List<NodeHost> members =
                cluster.hosts.stream().filter(it -> it.sets().contains(set)).toList();
        Path store = NodeHost.DATA.resolve(set);
        boolean isEmpty =
                members.stream()
                        .filter(
                                it ->
                                        hasId(
                                                it.disk(),
                                                store,
                                                group.master())) // the winner may be dead by now
                        .filter(it -> group.address(group.master()).startsWith(it.name() + ':'))
                        .anyMatch(
                                it ->
                                        !hasLog(it, set)
                                                && !it.disk()
                                                        .has(store.resolve("epochFileCheckpoint")));
        time.check(
                operator.isForcing()
                        || !isEmpty
                        || !(led.contains(set) || ledger.hasConfirmed(set))
                        || members.stream().noneMatch(it -> it.hasServed() || hasLog(it, set)),
                () -> FOUNDED_AGAIN + ": an empty store leads " + set);
    }

    private static boolean hasId(SimulatedDisk disk, Path store, long id) {
        Path file = store.resolve("brokerIdentity");
        return disk.has(file)
                && new String(disk.bytesOf(file), StandardCharsets.UTF_8).endsWith("#" + id);
    }

    private static boolean hasLog(NodeHost host, String set) {
        return host.disk().filesBelow(NodeHost.DATA.resolve(set).resolve("commitlog")).stream()
                .anyMatch(
                        file ->
                                !Copies.namesIn(ByteBuffer.wrap(host.disk().bytesOf(file)))
                                        .isEmpty());
    }

    /** The second promise: with all machines and volumes back, the operator needs only what doctor prints. */
    private void heal() {
        log.info("the accidents are over");
        accidents.mount(cluster.hosts);
        startAll();
        operator.awaitWhole(25);
        machines.noticeLostPlan();
        long version = cluster.newest().version();
        for (int remedies = 0, waits = 0; ; ) {
            machines.giveUpTheDead();
            startAll();
            if (cluster.newest().version() > version) {
                version = cluster.newest().version();
                waits = 0;
            }
            operator.createTopic();
            SortedSet<String> unreadable = ledger.unreadable();
            List<Finding> findings = cluster.findings();
            if (findings.isEmpty() && unreadable.isEmpty() && cluster.isWhole()) {
                if (!machines.switchOffRemoved()) {
                    break;
                }
                continue;
            }
            String checked =
                    waits < MOST_WAITS
                            ? ""
                            : cluster.run("checkNodes -a " + cluster.plan.controllers()).output();
            boolean hasRemedy = findings.stream().anyMatch(NodeOperator::namesRemedy);
            time.check(
                    hasRemedy ? remedies++ < MOST_REMEDIES : waits++ < MOST_WAITS,
                    () ->
                            (unreadable.isEmpty()
                                            ? "the cluster is not whole"
                                            : HIDDEN + ": " + unreadable)
                                    + ", and doctor says "
                                    + findings.stream()
                                            .map(it -> it.evidence(Locale.ENGLISH))
                                            .toList()
                                    + ", and checkNodes "
                                    + checked);
            operator.follow(findings, true);
            pass(hasRemedy ? 3 : 8);
        }
        time.check(cluster.newest().isDone(), () -> "checkNodes does not wait for the plan");
        changes.requireInForce();
        int sets = cluster.sets().size();
        if (ledger.send(1) < sets) {
            pass(2); // a lead may just be returning
            time.check(ledger.send(1) == sets, () -> "a replica set takes no sends");
        }
    }
}
