package io.apogeemq.e2e.failover;

import io.apogeemq.e2e.Host;
import io.apogeemq.node.ClusterPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Three nodes whose set {@code broker-a} has a cold log of a given size. Its master is killed, and then
 * each node restarts. Closing deletes the data. Confined to the test's thread.
 */
final class OldLogPlay implements AutoCloseable {
    /** The clients' usual 30 s would hide the pauses of the servers. */
    private static final Duration ROUTE_INTERVAL = Duration.ofSeconds(1);

    /** As far as {@link Traffic#awaitSteady} looks back. */
    private static final Duration SETTLING = Duration.ofSeconds(6);

    private static final String MASTER = "mq1";

    private final Path folder;
    private final int mib;
    private final Traffic traffic;
    private final ThreeNodes nodes;
    private final Application.Site site;
    private final List<Step> steps = new ArrayList<>();

    record Step(String name, long fromMillis, long toMillis, long readBytes) {
        long seconds() {
            return (toMillis - fromMillis) / 1000;
        }
    }

    /** @param cachedBytes of the three copies of the log, just before the first step */
    record Outcome(List<Step> steps, Tally tally, long cachedBytes) {}

    OldLogPlay(Path folder, Network network, int mib) throws IOException {
        this.folder = folder;
        this.mib = mib;
        traffic = new Traffic(folder, List.of(Application.TIMED));
        Host desk = network.newHost();
        nodes =
                new ThreeNodes(
                        folder,
                        desk,
                        Map.of(
                                MASTER,
                                network.newHost(),
                                "mq2",
                                network.newHost(),
                                "mq3",
                                network.newHost()));
        site = Application.Site.of(nodes, desk);
    }

    Outcome play() throws IOException {
        setUp();
        announce("writing " + mib + " MiB");
        OldLog log = OldLog.write(nodes, site, folder, mib);
        startCold(log);
        traffic.start(site, ROUTE_INTERVAL);
        log.evict();
        long cached = cachedBytes();

        step("kill-" + MASTER, () -> nodes.process(MASTER).kill());
        step("return-" + MASTER, () -> nodes.bringBack(MASTER));
        // The master comes last, since a successor that has not restarted doubles its wait.
        for (String node : List.of("mq2", "mq3", MASTER)) {
            nodes.mqadmin("checkNodes --wait 240 --stop " + node);
            step("restart-" + node, () -> restart(node));
        }
        traffic.finish(group -> true);

        log.assertIsKept();
        return new Outcome(steps, traffic.tallyOf(Application.TIMED), cached);
    }

    private void setUp() throws IOException {
        announce("setting up");
        nodes.configure(Map.of("clientRouteInterval", "" + ROUTE_INTERVAL.toMillis()));
        nodes.configure(Application.QUICK_CHECKS);
        nodes.names().forEach(nodes::start);
        nodes.awaitWhole();
        String prefix = Application.TIMED.prefix();
        nodes.mqadmin("updateTopic -r 1 -w 1 -t " + prefix + "spread");
        for (String topic : List.of("single", "delayed", "halves")) {
            nodes.awaitAnswer(
                    "updateTopic -r 2 -w 2 -t " + prefix + topic + OldLog.atMaster(nodes), 0);
        }
    }

    /**
     * Pages stay in the cache while a process maps them, so the nodes stop. The master starts last: if it led
     * the controllers in only one of two plays, their election would make up the difference.
     */
    private void startCold(OldLog log) throws IOException {
        announce("stopping");
        nodes.stopAll();
        nodes.shell("find cluster/*/data -type f -exec sync {} +");
        log.evict();
        announce("starting cold");
        long before = readBytes();
        nodes.start("mq2");
        nodes.start("mq3");
        nodes.awaitAnswer(
                "getControllerMetaData -a " + ClusterPlan.controllerOf("mq2"),
                0,
                "LeaderAddress\tmq");
        nodes.bringBack(MASTER);
        nodes.awaitWhole();
        announce("the start has read " + ((readBytes() - before) >> 20) + " MiB");
    }

    private long cachedBytes() {
        return nodes.shell("fincore -bnro RES cluster/*/data/broker-a/commitlog/*[0-9]")
                .lines()
                .mapToLong(Long::parseLong)
                .sum();
    }

    /** A step lasts until everything works again, so that no pause reaches into the next one. */
    private void step(String name, Runnable action) throws IOException {
        long before = readBytes();
        long from = System.currentTimeMillis();
        traffic.step(name);
        action.run();
        traffic.playFor(SETTLING);
        traffic.awaitSteady();
        steps.add(new Step(name, from, System.currentTimeMillis(), readBytes() - before));
    }

    private void restart(String node) {
        nodes.stop(node);
        nodes.bringBack(node);
    }

    /** Linux adds what a process has read to its parent when it ends. Our tools read next to nothing. */
    private long readBytes() throws IOException {
        long sum = readBytes(ProcessHandle.current().pid());
        for (String node : nodes.names()) {
            sum += nodes.process(node).isAlive() ? readBytes(nodes.process(node).pid()) : 0;
        }
        return sum;
    }

    private static long readBytes(long pid) throws IOException {
        String counts = Files.readString(Path.of("/proc/" + pid + "/io"));
        return Long.parseLong(counts.replaceAll("(?s).*read_bytes: (\\d+).*", "$1"));
    }

    private void announce(String what) {
        System.out.printf("%tT %s: %s%n", System.currentTimeMillis(), folder.getFileName(), what);
    }

    @Override
    public void close() throws IOException {
        traffic.close();
        nodes.close();
        nodes.deleteData();
    }
}
