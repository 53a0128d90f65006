package io.apogeemq.e2e.failover;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static io.apogeemq.e2e.failover.Application.APACHE4;
import static io.apogeemq.e2e.failover.Application.APACHE5;
import static io.apogeemq.e2e.failover.Application.OURS;
import static io.apogeemq.e2e.failover.Application.TIMED;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.ApacheTools;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.e2e.failover.Application.Site;
import io.apogeemq.e2e.journey.Journey;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Three {@code mqbroker} with a controller hand over the lead, and then meet one fault after the other. A
 * halted node would also stall masters, so only here can a hand-over be slow and still go unnoticed.
 *
 * <p>On a busy machine a healthy broker can be taken for dead, and the next fault is then one too
 * many to go on. Such a fault is undone and played again. No message may be lost even so.
 */
@Journey
@GateOnly
class FailoverIT {
    private static final Path FOLDER = Install.folderFor(FailoverIT.class);
    private static final int ROUNDS = Integer.getInteger("failover.rounds", 1);
    private static final int ATTEMPTS = 10;

    // Each way sends four times a second.
    private static final int SOME_SENDS = 4;
    private static final int SENDS_OF_TWO_LEASES = 16;

    /** So each fault meets renewals of queue locks, which otherwise come every 20 s. */
    private static final String QUICK_LOCKS = "-Drocketmq.client.rebalance.lockInterval=500";

    private static Network network;
    private static ElectedGroup group;
    private static Traffic traffic;

    @BeforeAll
    static void startAll() throws IOException {
        network = new Network(FOLDER.resolve("network"));
        group = new ElectedGroup(FOLDER, network);
        group.awaitWhole();
        Site site = Site.open(Host.LOCAL, group.nameServers()).with(QUICK_LOCKS);
        traffic = group.startTraffic("clients", site, APACHE4, APACHE5, OURS, TIMED);
    }

    @AfterAll
    static void stopAll() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {traffic, group, network}) {
            if (part != null) {
                part.close();
            }
        }
    }

    /** It takes longer than Apache's clients wait for a queue lock, and less than for a send. */
    @Test
    @Order(1)
    void aSlowHandOverGoesUnnoticed() {
        restartTheMaster("slow", Duration.ofMillis(500));
    }

    @Test
    @Order(2)
    void aStalledHandOverLosesNoOneWayMessage() {
        traffic.excuse(Excuse.Harm.NOTICED);
        restartTheMaster("stalled", Duration.ofSeconds(6));
    }

    /** As the chart's rollout, which waits only for {@code /readyz}. */
    private static void restartTheMaster(String step, Duration haltOfTheOthers) {
        ServerProcess master = group.awaitWhole();
        traffic.step(step);
        var handOvers = new HandOvers<>(Map.of(master, master.folder().resolve("broker.log")));
        master.process().terminate();
        List<ServerProcess> others = group.othersThan(handOvers.awaitOne());
        Stutter.halt(others.stream().map(ServerProcess::process).toList(), haltOfTheOthers);
        ThreeNodes.expectSuccess(master.process());
        group.awaitReady(master.start());
        traffic.check();
    }

    @TestFactory
    @Order(3)
    Stream<DynamicTest> clientsGoOnAfterEachFault() {
        traffic.excuse(Excuse.Harm.NOTICED, Excuse.Harm.VANISHED);
        traffic.step("faults");
        List<DynamicTest> faults =
                List.of(
                        fault("the master is killed", FailoverIT::kill),
                        fault("the master is frozen", FailoverIT::freeze),
                        fault("the master is cut off from everybody", FailoverIT::isolate),
                        fault("the master hears only clients", FailoverIT::deafen),
                        fault("only clients hear the master", FailoverIT::mute),
                        fault("the master's disk answers EIO", FailoverIT::breakDisk),
                        fault("no controller runs", FailoverIT::killController));
        return IntStream.range(0, ROUNDS).boxed().flatMap(round -> faults.stream());
    }

    @Test
    @Order(4)
    void nothingIsLostDoubledReorderedOrSkipped() {
        traffic.awaitSteady();
        Traffic.assertUnnoticed(traffic.finish(all -> true));
    }

    @Test
    @Order(5)
    void allLogsAreEqual() {
        traffic.close(); // renewed queue locks are records, too
        ServerProcess master = group.awaitWhole();

        for (ServerProcess broker : group.brokers()) {
            Deadline.await(
                    () -> Arrays.equals(ElectedGroup.log(master), ElectedGroup.log(broker)),
                    () -> "logs differ in " + master.folder() + " and " + broker.folder());
        }
    }

    @Test
    @Order(6)
    void toolsOfRocketMqShowAndChangeTheGroup() {
        String namesrv = " -n " + group.nameServers();
        String controller = " -a " + group.controller().address();
        String ofGroup = " -c DefaultCluster -bn " + ElectedGroup.NAME + controller;
        try (ApacheTools tools = new ApacheTools(FOLDER.resolve("tools"))) {
            tools.awaitPrinted("#InSyncSlaveNum\t2", "haStatus -c DefaultCluster" + namesrv);
            tools.awaitPrinted("EpochEntry{epoch=", "getBrokerEpoch -c DefaultCluster" + namesrv);
            tools.awaitPrinted(
                    "#SyncStateSetNums\t3",
                    "getSyncStateSet -c DefaultCluster" + namesrv + controller);
            Deadline.await(
                    () ->
                            tools.run("haStatus -b " + group.awaitSlave().brokerAddress() + namesrv)
                                    .contains("#LastReadTime"),
                    () -> "haStatus shows no slave");

            SyncStateData.Replica chosen = group.awaitSlave();
            group.await(
                    chosen + " is elected",
                    state -> {
                        tools.run("electMaster -b " + chosen.brokerId() + ofGroup);
                        return group.leadsAll(chosen.brokerAddress());
                    });

            SyncStateData.Replica gone = group.awaitSlave();
            group.brokerAt(gone.brokerAddress()).kill();
            group.await(
                    gone + " is forgotten",
                    state -> {
                        tools.run("cleanBrokerMetadata -b " + gone.brokerId() + ofGroup);
                        return state.inSyncReplicas().size() + state.notInSyncReplicas().size()
                                == 2;
                    });
        }
    }

    /** @param play given the master, causes the fault and undoes it; false if it was one too many */
    private static DynamicTest fault(String name, Predicate<ServerProcess> play) {
        return dynamicTest(
                name,
                () -> {
                    boolean isPlayed = false;
                    for (int i = 0; i < ATTEMPTS && !isPlayed; i++) {
                        ServerProcess master = group.awaitWhole();
                        LocalTime now = LocalTime.now(ZoneId.systemDefault());
                        System.out.println(now + " " + name + ": " + master.folder());
                        isPlayed = play.test(master);
                        group.awaitWhole();
                        awaitTraffic();
                    }
                    assertTrue(isPlayed, "slaves fall out of sync whenever " + name);
                });
    }

    private static boolean kill(ServerProcess master) {
        master.kill();
        return awaitSuccessor(master, master::start);
    }

    private static boolean freeze(ServerProcess master) {
        master.freeze();
        return awaitSuccessor(master, master::thaw);
    }

    private static boolean isolate(ServerProcess master) {
        Consumer<Host> cut =
                peer -> {
                    network.drop(peer, master.host());
                    network.drop(master.host(), peer);
                };
        assumePartitions();
        cut.accept(network.local());
        return partition(master, cut);
    }

    private static boolean deafen(ServerProcess master) {
        return partition(master, peer -> network.drop(peer, master.host()));
    }

    private static boolean mute(ServerProcess master) {
        return partition(master, peer -> network.drop(master.host(), peer));
    }

    private static boolean partition(ServerProcess master, Consumer<Host> cut) {
        assumePartitions();
        group.othersThan(master).forEach(it -> cut.accept(it.host()));
        return awaitSuccessor(master, network::heal);
    }

    private static void assumePartitions() {
        assumeTrue(
                network.obstacle().isEmpty(),
                () ->
                        NOT_SHOWN
                                + "needs root, ip, unshare and nsenter: "
                                + network.obstacle().orElseThrow());
    }

    /** Lets the system calls of the store fail. Sockets and the server's own log use others. */
    private static boolean breakDisk(ServerProcess master) {
        String calls = "pwrite64,fsync,fdatasync,msync";
        String command =
                "exec strace -f -o strace.txt -e trace=%s -e inject=%s:error=EIO -p %d 2>&1"
                        .formatted(calls, calls, master.process().pid());
        int errors = master.logged("ERROR").size();
        try (OsProcess strace =
                OsProcess.start("strace", FOLDER, Map.of(), List.of("sh", "-c", command))) {
            String said = strace.awaitLine(line -> true, "at all");
            assumeTrue(
                    said.contains(" attached"),
                    NOT_SHOWN + "needs strace and the right to use it: " + said);
            Deadline.await(
                    () -> master.logged("ERROR").size() > errors,
                    () -> "the broker has not noticed its disk");
            return awaitSuccessor(master, master::start);
        }
    }

    private static boolean killController(ServerProcess master) {
        group.controller().kill();
        try {
            long enough = acknowledged() + SENDS_OF_TWO_LEASES;
            Deadline.await(
                    () -> acknowledged() >= enough || !group.leadsAll(master.address()),
                    () -> "no sends without a controller");
            return acknowledged() >= enough;
        } finally {
            group.controller().start();
        }
    }

    /**
     * Waits until another master acknowledges sends, and undoes the fault.
     *
     * @return false if nobody else was in sync, so that nobody could be elected
     */
    private static boolean awaitSuccessor(ServerProcess old, Runnable undo) {
        try {
            List<String> noSuccessor = List.of("", old.address());
            Predicate<SyncStateData.Group> isReplaced =
                    state -> !noSuccessor.contains(state.masterAddress());
            SyncStateData.Group state =
                    group.await(
                            old.address() + " is replaced",
                            isReplaced.or(it -> it.recordedSet().size() == 1));
            if (isReplaced.test(state)) {
                awaitSome("acknowledgements", it -> it.acknowledgements(Way.SYNC));
            }
            return isReplaced.test(state);
        } finally {
            undo.run();
        }
    }

    /** Waits until a concurrent and an orderly group get messages. */
    private static void awaitTraffic() {
        awaitSome("concurrent deliveries", it -> it.arrivals(Way.SYNC, Way.PUSH));
        awaitSome("orderly deliveries", it -> it.arrivals(Way.SELECTOR, Way.ORDERLY));
    }

    private static long acknowledged() {
        return traffic.tallyOf(APACHE5).acknowledgements(Way.SYNC).count();
    }

    private static void awaitSome(String what, Function<Tally, LongStream> times) {
        long now = System.currentTimeMillis();
        Deadline.await(
                () ->
                        times.apply(traffic.tallyOf(APACHE5)).filter(it -> it > now).count()
                                >= SOME_SENDS,
                () -> "no " + what);
    }
}
