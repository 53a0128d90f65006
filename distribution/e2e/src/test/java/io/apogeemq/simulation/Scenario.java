package io.apogeemq.simulation;

import io.apogeemq.remoting.protocol.replica.HaStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One seed: clients work while faults strike. When the faults are over the cluster must recover by
 * itself, and all brokers must have the same messages, each once, and none that a consumer has skipped.
 */
final class Scenario {
    private static final Logger log = LoggerFactory.getLogger(Scenario.class);
    private static final long FAULTY_TIME = 15 * Timeline.SECOND;
    private static final long RECOVERY_TIME = 10 * Timeline.SECOND;

    /** An elected master keeps out a slave that was late, until that has been on time for 10 to 40 s. */
    private static final long PROBATION_TIME = 40 * Timeline.SECOND;

    private static final String ON_PROBATION = "a slave has caught up, but is not in sync";

    private static final long SCRIPT_PATIENCE = 60 * Timeline.SECOND;

    final Timeline time;
    final Promises promises;
    final Operator operator;

    private final Network network;
    private final Layout layout;
    private final List<BrokerHost> brokers = new ArrayList<>();
    private final ControllerGroup controllers;
    private final Producers producers;
    private final Reader reader;
    private final Administrator administrator;
    private final List<Poppers> poppers;
    private final DrawnKinds kinds;
    private final Optional<Historian> historian;
    private SimulatedProcess nameServer; // null until the start
    private long faultyTime = FAULTY_TIME;
    private long expiredBelow; // queue offset

    private Scenario(Timeline time, Layout layout, boolean drawsKinds, boolean hasHistory) {
        this.time = time;
        this.network = new Network(time);
        this.layout = layout;
        this.kinds = new DrawnKinds(time.seed(), drawsKinds && !layout.hasStorageFaults());
        for (int number = 1; number <= layout.brokers(); number++) {
            brokers.add(
                    new BrokerHost(
                            time,
                            network,
                            layout,
                            number,
                            hasHistory ? Historian.SETTINGS : kinds.brokerSettings()));
        }
        this.promises = new Promises(time, layout, brokers);
        this.controllers =
                new ControllerGroup(
                        time,
                        network,
                        layout.kind() == Layout.Kind.ELECTED_UNCLEANLY,
                        promises::decided);
        this.operator =
                new Operator(
                        new SimulatedProcess(time, network, "127.0.4.3"),
                        brokers,
                        controllers,
                        promises);
        this.producers = new Producers(time, network, brokers, promises, layout.hasPops());
        this.administrator = new Administrator(time, network, brokers, promises);
        this.reader = new Reader(time, network, brokers, promises);
        this.poppers =
                layout.hasPops()
                        ? Stream.of(Poppers.Order.values())
                                .map(it -> new Poppers(time, network, promises, it))
                                .toList()
                        : List.of();
        this.historian =
                hasHistory
                        ? Optional.of(
                                new Historian(time, network, brokers, promises, reader, poppers))
                        : Optional.empty();
    }

    /**
     * Plays a seed, and returns the fingerprint of its history.
     *
     * @param isPrinted whether the logs of all servers are, with simulated times
     */
    static long play(long seed, boolean isPrinted) {
        return play(seed, isPrinted, false, false, false);
    }

    /** The same, but some seeds add {@link DrawnKinds}. None with storage faults does, since retries may expire at once there. */
    static long playWithKinds(long seed, boolean isPrinted) {
        return play(seed, isPrinted, seed % 5 == 0, false, false);
    }

    /** The same with faults for so long that the lead returns to its broker in between. */
    static long playWithPreferredMaster(long seed, boolean isPrinted) {
        return play(seed, isPrinted, false, true, false);
    }

    /** The same with an index, and with a {@link Historian}. */
    static long playWithHistory(long seed, boolean isPrinted) {
        return play(seed, isPrinted, false, false, true);
    }

    private static long play(
            long seed,
            boolean isPrinted,
            boolean drawsKinds,
            boolean hasPreferred,
            boolean hasHistory) {
        Timeline time = new Timeline(seed);
        SimulationLog output = new SimulationLog(time, isPrinted);
        Scenario scenario = new Scenario(time, Layout.draw(time), drawsKinds, hasHistory);
        if (hasPreferred && scenario.layout.isElected()) {
            BrokerHost.preferLast(scenario.brokers);
            scenario.faultyTime = 3 * FAULTY_TIME;
        }
        try {
            time.run(scenario::run);
            return time.fingerprint();
        } catch (CompletionException e) {
            throw new AssertionError(
                    scenario.layout
                            + ": "
                            + e.getCause().getMessage()
                            + "\n  replay: mvn -pl distribution/e2e -am package -Dsurefire.failIfNoSpecifiedTests=false -Dtest="
                            + (hasPreferred
                                    ? "PreferredMasterTest"
                                    : hasHistory ? "HistoriesTest" : "SimulationTest")
                            + " -Dcrash.seed="
                            + seed,
                    e.getCause());
        } finally {
            output.close();
            scenario.kinds.close();
        }
    }

    /** Plays a script in place of the random faults. {@code -Dcrash.seed} chooses other latencies, and prints the logs. */
    static void play(Layout layout, Consumer<Scenario> script) {
        play(layout, Long.getLong("crash.seed", 1), script);
    }

    static void play(Layout layout, long seed, Consumer<Scenario> script) {
        Timeline time = new Timeline(seed);
        SimulationLog output = new SimulationLog(time, Long.getLong("crash.seed") != null);
        Scenario scenario = new Scenario(time, layout, false, false);
        try {
            time.run(() -> scenario.runScript(script));
        } catch (CompletionException e) {
            throw new AssertionError(
                    "seed " + time.seed() + ": " + e.getCause().getMessage(), e.getCause());
        } finally {
            output.close();
            scenario.kinds.close();
        }
    }

    private void runScript(Consumer<Scenario> script) {
        start();
        await(() -> outage(0));
        script.accept(this);
        recover();
        finish();
    }

    /** Controllers forget or double decisions, and other faults follow. Returns when the last are over. */
    void misleadControllers() {
        promises.distrustControllers();
        var faults = new Faults(time, network, layout, brokers, controllers, operator, promises);
        for (int round = 0; round < 3; round++) {
            faults.misleadControllers();
            faults.play(time.upTo(FAULTY_TIME / 2));
            recover();
        }
    }

    /** Cuts the network between two brokers; a time of 0 ends that. */
    void separate(BrokerHost one, BrokerHost other, long nanos) {
        network.cut(one.ip(), other.ip(), nanos);
        network.cut(other.ip(), one.ip(), nanos);
    }

    private void start() {
        log.info("{}", layout);
        nameServer = new SimulatedProcess(time, network, NameServer.HOST);
        new NameServer().start(nameServer);
        controllers.restart(0);
        brokers.forEach(BrokerHost::start);
        producers.start();
        reader.start();
        poppers.forEach(Poppers::start);
        administrator.start();
        historian.ifPresent(Historian::start);
        operator.watchController();
        watchEpochs();
        if (!layout
                .isElected()) { // without a common message, stores can't be told from foreign ones
            await(() -> outage(0));
            time.sleep(Timeline.SECOND);
        }
    }

    private void run() {
        start();
        List<PairedClients> paired = startDrawnKinds();
        Optional<StaleStores> stale =
                layout.hasStorageFaults()
                        ? Optional.of(
                                new StaleStores(
                                        time, layout, brokers, nameServer, operator, promises))
                        : Optional.empty();
        stale.ifPresent(it -> it.backUpWithin(FAULTY_TIME));
        new Faults(time, network, layout, brokers, controllers, operator, promises)
                .play(faultyTime);

        recover();
        historian.ifPresent(Historian::watchCalm);
        paired.forEach(PairedClients::stop);
        paired.forEach(it -> await(it::difference));
        if (!poppers.isEmpty()) { // a store may be wiped next
            expiredBelow = brokers.stream().mapToLong(operator::queueStart).max().orElseThrow();
        }
        stale.ifPresent(this::recoverFrom);
        for (int round = 0; round < 2 && Layout.hasDamage(time); round++) {
            recoverFromDamage();
        }
        if (layout.isElected() && layout.flush().flushesFirst(true) && time.oneIn(4)) {
            hangDiskOfMaster();
        }
        finish();
    }

    private void recover() {
        log.info("the faults are over");
        long healedAt = time.now();
        await(
                () -> {
                    if (layout.kind() == Layout.Kind.ASYNC_MASTER) {
                        operator.emptySlaveAfterGap();
                    }
                    return outage(healedAt);
                });
    }

    private void finish() {
        producers.stop();
        administrator.stop();
        poppers.forEach(Poppers::mend);
        poppers.forEach(this::awaitAllPopped);
        await(this::difference);
        await(administrator::difference);
        promises.checkAll();
    }

    private List<PairedClients> startDrawnKinds() {
        List<PairedClients> paired =
                kinds.pairings().map(it -> new PairedClients(time, network, promises, it)).toList();
        if (!paired.isEmpty()) {
            await(() -> outage(0));
            paired.forEach(PairedClients::start);
            time.sleep(2 * Timeline.SECOND); // until their settings are on every disk
        }
        return paired;
    }

    private void awaitAllPopped(Poppers group) {
        await(() -> group.difference(queueOfMaster()));
        List<String> queue = queueOfMaster();
        await(() -> group.difference(queue));
        group.check(queue, promises.terms());
    }

    /** Without what an earlier master has deleted: retention does not wait for leases. */
    private List<String> queueOfMaster() {
        long first = Math.max(expiredBelow, operator.queueStart(promises.master()));
        return operator.queue(promises.master(), first);
    }

    private void recoverFrom(StaleStores stale) {
        stale.strike();
        long startedAt = time.now();
        await(() -> outage(startedAt));
        brokers.forEach(BrokerHost::caughtUp);
    }

    private void recoverFromDamage() {
        var damage = new DamagedLogs(time, layout, brokers, operator, promises);
        damage.strike();
        long readAt = time.now();
        await(() -> outage(readAt));
        damage.verifyAll();
        time.sleep(2 * Timeline.SECOND);
        brokers.forEach(BrokerHost::caughtUp);
    }

    /** A fault that does not end by itself: another broker has to lead. */
    private void hangDiskOfMaster() {
        BrokerHost master = promises.master();
        master.process().stall("flush", 10 * RECOVERY_TIME);
        time.sleep(RECOVERY_TIME);
        await(() -> promises.master() == master ? "a master whose disk hangs stays" : "");
        master.kill(0);
        long restartedAt = time.now();
        await(() -> outage(restartedAt));
    }

    private void watchEpochs() {
        promises.checkEpoch();
        time.after(50 * Timeline.MILLISECOND, this::watchEpochs);
    }

    /** Waits until the case of a script has arisen. */
    void await(String what, BooleanSupplier holds) {
        long deadline = time.now() + SCRIPT_PATIENCE;
        while (!holds.getAsBoolean()) {
            time.check(time.now() < deadline, () -> "waited in vain until " + what);
            time.sleep(100 * Timeline.MILLISECOND);
        }
    }

    /** Waits until there is no problem: an empty text. */
    private void await(Supplier<String> problem) {
        long deadline = time.now() + RECOVERY_TIME;
        for (String now = problem.get(); !now.isEmpty(); now = problem.get()) {
            long extra = now.equals(ON_PROBATION) ? PROBATION_TIME : 0;
            time.check(time.now() < deadline + extra, now::toString);
            time.sleep(Timeline.SECOND / 2);
        }
    }

    private String outage(long since) {
        if (promises.hadTotalLoss() && layout.kind() != Layout.Kind.ASYNC_MASTER) {
            // Nobody gives way to a stale store.
            boolean isAnyStale = brokers.stream().anyMatch(BrokerHost::isStale);
            brokers.stream()
                    .filter(it -> it.isStale() || !isAnyStale)
                    .filter(operator::isRefusing)
                    .forEach(BrokerHost::forgetConfirmed);
            if (!isAnyStale) {
                brokers.forEach(operator::emptyIfLeftBehind);
            }
        }
        if (producers.lastSuccessAt() <= since) {
            return "no send succeeds";
        }
        HaStatus status = operator.status(promises.master()).orElse(null);
        int slaves = brokers.size() - 1;
        if (status == null) {
            return slaves == 0 ? "" : "the master does not answer";
        }
        if (status.inSyncReplicas() == slaves) {
            return "";
        }
        long caughtUp = status.replicas().stream().filter(it -> it.millisBehind() < 1000).count();
        return layout.isElected() && caughtUp == slaves ? ON_PROBATION : "a slave is not in sync";
    }

    private String difference() {
        long first = operator.queueStart(promises.master());
        List<String> queue = operator.queue(promises.master(), first);
        Set<String> stored = new HashSet<>();
        List<String> doubled = queue.stream().filter(name -> !stored.add(name)).toList();
        List<String> lost =
                promises.names().stream()
                        .filter(name -> !stored.contains(name) && !Producers.isRolledBack(name))
                        .toList();
        List<String> skipped = queue.stream().filter(reader::hasSkipped).toList();
        time.check(
                queue.stream().noneMatch(Producers::isRolledBack),
                () -> "a message that was rolled back is delivered");
        if (!doubled.isEmpty() || !lost.isEmpty() || !skipped.isEmpty()) {
            return "doubled " + doubled + ", lost " + lost + ", skipped " + skipped;
        }
        // A record that a power cut tore before it was confirmed can keep its queue offset.
        boolean hasHole =
                promises.master().log().values().stream()
                        .anyMatch(file -> DamagedLogs.holeIn(file).isPresent());
        long end = hasHole ? operator.queueEnd(promises.master()) : first + queue.size();
        for (BrokerHost broker : brokers) {
            // An earlier master may have deleted more than this one.
            long logStart = Math.max(broker.logStart(), promises.master().logStart());
            long from = Math.max(first, operator.queueStart(broker));
            if (!broker.log().tailMap(logStart).equals(promises.master().log().tailMap(logStart))) {
                return broker + " has another log";
            }
            if (operator.committedOffset(broker) != end) {
                return broker + " has another consume offset";
            }
            if (!operator.queue(broker, from).equals(queue.stream().skip(from - first).toList())) {
                return broker + " has another queue";
            }
        }
        return "";
    }
}
