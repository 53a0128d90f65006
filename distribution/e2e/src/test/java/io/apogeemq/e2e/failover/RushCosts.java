package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alibaba.fastjson2.JSON;
import com.alibaba.fastjson2.JSONObject;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.awaitility.Awaitility;

/** Measures a {@link Company} under a {@link Rush}, on {@link SlowDisks}, and prints a table. */
final class RushCosts {

    private static final int RATE = Integer.getInteger("rush.rate", 6000);

    /** By default each queue is flushed twice within it. */
    private static final Duration LONG = Duration.ofSeconds(Long.getLong("rush.seconds", 450));

    private static final Duration SHORT = Duration.ofSeconds(Math.min(60, LONG.toSeconds()));
    private static final Duration WARM_UP = Duration.ofSeconds(20);
    private static final String KILLED = "mq3";

    private final Company company;
    private final SlowDisks disks;
    private final OsProcess rush;
    private int orders;

    private RushCosts(Company company, SlowDisks disks, OsProcess rush) {
        this.company = company;
        this.disks = disks;
        this.rush = rush;
    }

    /** Begins with empty nodes, and ends with a kill of all. */
    static void print(Company company, int topics) throws IOException {
        try (var disks = new SlowDisks(company.nodes.folder());
                ThreeNodes nodes = company.nodes;
                OsProcess rush = company.startRush(RATE)) {
            for (String node : nodes.names()) {
                disks.limit(node, nodes.process(node).pid());
            }
            new RushCosts(company, disks, rush).play(topics);
        }
    }

    private void play(int topics) throws IOException {
        for (String part : List.of("users", "topics", "groups")) {
            printWrites("creating " + part, () -> company.declare(part));
        }
        System.out.println(
                "| messages go to | server CPU, µs a message | writes of a node a second | KB of a node for a message | p99 of 20 sends, ms |");
        long terms = company.terms();
        measure("3 topics", "topics 3", SHORT);
        order("topics 0");
        printWrites("a message in each queue, and the timers", () -> company.fill("topics"));
        measure("all queues", "topics " + topics, LONG);
        measure("all queues, with consumers", "consume", SHORT);
        assertEquals(terms, company.terms(), "terms of masters");
        kill();
    }

    private void printWrites(String name, Runnable action) throws IOException {
        SlowDisks.Written before = disks.written();
        try (var meter = new NodeMeter(company.pids())) {
            action.run();
            SlowDisks.Written after = disks.written();
            System.out.printf(
                    "%s: %d writes with %d MB for all nodes, %s%n",
                    name,
                    after.writes() - before.writes(),
                    (after.bytes() - before.bytes()) / 1_000_000,
                    meter.cost());
        }
    }

    private void measure(String name, String order, Duration length) throws IOException {
        order(order);
        Stutter.pause(order.equals("consume") ? SHORT : WARM_UP); // the groups catch up first
        order("report");
        SlowDisks.Written before = disks.written();
        try (var meter = new NodeMeter(company.pids())) {
            Stutter.pause(length);
            NodeMeter.Cost cost = meter.cost();
            SlowDisks.Written after = disks.written();
            JSONObject counts = order("report");
            double sent = counts.getDoubleValue("sent");
            int nodes = company.pids().size();
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %.0f | %.0f | %.2f | %.1f | %tT %s%n",
                    name,
                    1e6 * cost.cpuSeconds() / sent,
                    (after.writes() - before.writes()) / cost.seconds() / nodes,
                    (after.bytes() - before.bytes()) / sent / nodes / 1000,
                    counts.getDoubleValue("p99 µs") / 1000,
                    System.currentTimeMillis(),
                    counts);
            assertEquals(
                    List.of(),
                    counts.keySet().stream().filter(it -> it.contains(":")).toList(),
                    "failures");
        }
    }

    /** The queues have been busy for long, so they lag as far as they ever do. */
    private void kill() throws IOException {
        ThreeNodes nodes = company.nodes;
        nodes.process(KILLED).kill();
        Stutter.pause(Duration.ofSeconds(5));
        String inSync = "slave is in sync slave=" + KILLED;
        int before = nodes.logLines(inSync).size();
        long start = System.nanoTime();
        nodes.start(KILLED);
        disks.limit(KILLED, nodes.process(KILLED).pid());
        Awaitility.await("its members are in sync")
                .atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> nodes.logLines(inSync).size() >= before + nodes.names().size());
        System.out.printf(
                "A killed node was in sync %d s after its start: %s%n",
                Duration.ofNanos(System.nanoTime() - start).toSeconds(), order("report"));
        nodes.logLines(KILLED, "store opened").forEach(System.out::println);
        nodes.awaitWhole();
        System.out.println("Until it led again: " + order("report"));
    }

    private JSONObject order(String order) {
        String mark = "order" + ++orders + " ";
        rush.writeLine(mark + order);
        return JSON.parseObject(
                rush.awaitLine(it -> it.startsWith(mark), "the report").substring(mark.length()));
    }
}
