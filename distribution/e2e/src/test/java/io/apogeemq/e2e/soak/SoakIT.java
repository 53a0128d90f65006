package io.apogeemq.e2e.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.TestSeed;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.failover.ControllersView;
import io.apogeemq.e2e.failover.ThreeNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Three nodes and our clients, for {@code soak.minutes}, while nodes stutter or are killed,
 * restarted, frozen and cut off, and members, groups and topics come and go.
 *
 * <p>Nothing acknowledged is lost, and each delivery is as it has to be ({@link Deliveries}). After
 * each round of faults everything flows again within seconds. At the end clients and servers hold no
 * more than they did after the warm-up. One node is never restarted, so what it leaks adds up.
 */
@DisabledIfSystemProperty(
        named = "soak.minutes",
        matches = "0",
        disabledReason = "takes an hour, see docs/internals/testing.md")
@GateOnly
class SoakIT {
    private static final Logger log = LoggerFactory.getLogger(SoakIT.class);
    private static final Duration LENGTH =
            Duration.ofMinutes(Integer.getInteger("soak.minutes", 1));
    private static final int RATE = Integer.getInteger("soak.rate", 2000);
    private static final Path FOLDER = Install.folderFor(SoakIT.class);
    private static final Duration RAGE = Duration.ofSeconds(40);
    private static final Duration CALM = Duration.ofSeconds(20);
    private static final Duration RECONNECTING = Duration.ofSeconds(10);
    private static final int MOST_VIOLATIONS = 100;

    /** Threads of proxies, of server processes and of the JVM. */
    // The last one is the JDK's single daemon for the timeouts of futures.
    private static final Pattern OF_THE_TEST =
            Pattern.compile(
                    "^(proxy|output|process reaper|Attach Listener|awaitility|CompletableFutureDelayScheduler)");

    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final Events events = new Events();
    private final List<Node> nodes = new ArrayList<>();

    @Test
    void keepsEveryPromiseAndLeaksNothing() throws IOException {
        long seed = Long.getLong("soak.seed", 0);
        seed = seed == 0 ? TestSeed.get() : seed;
        say("soak.seed=" + seed + " soak.minutes=" + LENGTH.toMinutes() + " soak.rate=" + RATE);
        Faults faults = new Faults(new Random(seed), events);
        Set<String> threadsBefore = threads();

        try (ThreeNodes cluster = Node.initCluster(FOLDER)) {
            for (String name : cluster.names()) {
                nodes.add(Node.behindProxies(name, cluster));
            }
            cluster.names().forEach(cluster::start);
            awaitWhole();
            nodes.forEach(faults::addFor);
            faults.addEndsOf(nodes.get(0));
            faults.addEndsOf(nodes.get(1));

            List<String> sets = Node.PLAN.brokerNames().stream().sorted().toList();
            Traffic traffic = new Traffic(Node.PLAN.nameServers(), sets, events, this::violate);
            try (traffic) {
                Events.Event start = events.begin("first members join");
                traffic.start(RATE);
                start.end();
                traffic.addGuests(faults);
                run(faults, traffic, List.of(nodes.get(2)));
            }

            assertEquals(0, traffic.pinnedBytes(), "bytes of buffers that clients did not release");
            Deadline.await(
                    () -> newThreads(threadsBefore).isEmpty(),
                    () -> "left behind: " + newThreads(threadsBefore));
            for (Node node : nodes) {
                assertEquals(List.of(), node.loggedErrors(FOLDER), node.name());
            }
        } finally {
            nodes.forEach(Node::close);
        }
        Install.folderFor(SoakIT.class); // an hour leaves gigabytes
    }

    private void run(Faults faults, Traffic traffic, List<Node> survivors) {
        long start = System.nanoTime();
        Map<String, Levels> warm = new HashMap<>();
        while (warm.isEmpty() || System.nanoTime() - start < LENGTH.toNanos()) {
            round(faults, traffic);
            if (warm.isEmpty() && System.nanoTime() - start > LENGTH.toNanos() / 5) {
                traffic.whileResting(
                        () -> {
                            cutConnections();
                            warm.putAll(levels(survivors));
                        });
                say("levels after the warm-up: " + warm);
            }
        }
        traffic.whileResting(
                () -> {
                    cutConnections();
                    expectLevels(survivors, warm);
                });
        expectNoViolations();
    }

    private void round(Faults faults, Traffic traffic) {
        faults.rage(RAGE);
        long calm = System.nanoTime();
        traffic.awaitDeliveries(Deadline.LONG); // seconds, unless the machine is busy
        Duration recovery = Duration.ofNanos(System.nanoTime() - calm);
        parkFor(CALM);
        traffic.awaitDeliveries(Deadline.LONG);
        say("flowed again after " + recovery + ", " + traffic);
        expectNoViolations();
    }

    private void expectNoViolations() {
        assertEquals(List.of(), List.copyOf(violations), () -> "after " + events.last(20));
    }

    /** Silenced connections would stay for minutes. Clients open the ones that they need again. */
    private void cutConnections() {
        Events.Event cut = events.begin("cut off all servers");
        nodes.forEach(Node::cutConnections);
        parkFor(RECONNECTING);
        awaitWhole(); // a master holds other things than a slave
        cut.end();
    }

    private static void awaitWhole() {
        try (AdminClient admin = AdminClient.connect(Node.PLAN.nameServers())) {
            new ControllersView(admin, Node.PLAN).awaitWhole();
        }
    }

    private Map<String, Levels> levels(List<Node> survivors) {
        Map<String, Levels> levels = new TreeMap<>();
        levels.put("clients", Levels.ofClients(FOLDER));
        for (Node node : survivors) {
            levels.put(node.name(), Levels.of(node.process().pid(), FOLDER));
        }
        return levels;
    }

    private void expectLevels(List<Node> survivors, Map<String, Levels> before) {
        long deadline = System.nanoTime() + Deadline.LONG.toNanos();
        Map<String, Levels> now = levels(survivors);
        while (!now.entrySet().stream()
                .allMatch(e -> e.getValue().isLike(before.get(e.getKey())))) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("levels rose from " + before + " to " + now);
            }
            parkFor(Duration.ofSeconds(5));
            now = levels(survivors);
        }
        say("levels at the end: " + now);
    }

    private void violate(String violation) {
        if (violations.size() < MOST_VIOLATIONS) {
            violations.add(violation);
        }
    }

    /** For phases in which nothing happens but the traffic. */
    private static void parkFor(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    private static Set<String> newThreads(Set<String> before) {
        Set<String> now = threads();
        now.removeAll(before);
        return now;
    }

    /** Names of the threads that are not the test's own. */
    private static Set<String> threads() {
        Set<String> names = new TreeSet<>();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (!OF_THE_TEST.matcher(thread.getName()).find()) {
                names.add(thread.getName());
            }
        }
        return names;
    }

    private static void say(String text) {
        log.info(text);
    }
}
