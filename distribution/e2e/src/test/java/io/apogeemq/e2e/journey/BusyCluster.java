package io.apogeemq.e2e.journey;

import static io.apogeemq.e2e.failover.Excuse.Harm.NOTICED;
import static io.apogeemq.e2e.failover.Excuse.Harm.VANISHED;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.failover.Application;
import io.apogeemq.e2e.failover.Application.Site;
import io.apogeemq.e2e.failover.Excuse;
import io.apogeemq.e2e.failover.Network;
import io.apogeemq.e2e.failover.Stutter;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.failover.Traffic;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;

/**
 * Secured nodes under {@link Traffic}, and what an operator does with them. Each has a host name and a
 * network namespace, or only an address of the loopback network where namespaces can't be made. Confined
 * to the test's thread.
 */
public final class BusyCluster implements AutoCloseable {
    /** With a send a second in each way, two cores have time left for hand-overs and starts. */
    private static final int PAUSE_MILLIS = 1000;

    private final Path folder;
    private final Duration routeInterval;
    private final Network network;
    private final Host desk;
    private final Traffic traffic;
    private final List<String> members = new ArrayList<>();
    private final Map<String, String> settings = new HashMap<>();
    private ThreeNodes nodes; // null until it is founded
    private boolean isFlowing;

    /** @param routeInterval of the clients' routes, heartbeats and rebalances */
    public BusyCluster(Path folder, Duration routeInterval, List<Application> applications)
            throws IOException {
        this.folder = folder;
        this.routeInterval = routeInterval;
        network = new Network(folder.resolve("network"));
        desk = network.newHost();
        traffic = new Traffic(folder, applications);
        settings.put("clientRouteInterval", Long.toString(routeInterval.toMillis()));
        settings.putAll(Application.QUICK_CHECKS);
        // The SDK answers one check at a time, and never catches up if they are repeated too soon.
        settings.put("transactionCheckInterval", "4000");
    }

    /** For the nodes that start from now on. */
    public void configure(Map<String, String> more) {
        settings.putAll(more);
    }

    /**
     * Starts the first machines as a cluster of this release.
     *
     * @param adapt gives the host on which the node at a host's address runs
     */
    public void found(int founders, int machines, Install release, UnaryOperator<Host> adapt)
            throws IOException {
        Map<String, Host> hosts = new HashMap<>();
        for (int i = 1; i <= machines; i++) {
            if (network.obstacle().isEmpty()) {
                hosts.put("mq" + i, adapt.apply(network.newHost()));
            } else {
                hosts.put("127.0.0." + i, adapt.apply(new Host("127.0.0." + i, List.of())));
            }
        }
        nodes = new ThreeNodes(folder, desk, hosts, founders, release);
        members.addAll(nodes.names().subList(0, founders));
        nodes.configure(settings);
    }

    /** Starts the founders, and returns when they are a whole cluster. */
    public void start(Install release) {
        members.forEach(it -> nodes.start(it, release));
        nodes.controllers().awaitWhole();
    }

    /** With the addresses of up to three nodes. Apache's client can't start with one that does not run. */
    public Site site() {
        return Site.of(nodes, desk).first(Math.min(3, members.size())).pausing(PAUSE_MILLIS);
    }

    /** Applies the files that {@link Traffic} has written, and returns when all ways work. */
    public void startTraffic(Site site, String files) {
        if (!files.isEmpty()) {
            nodes.mqadmin("apply --wait 120 -f " + files);
        }
        traffic.start(site, routeInterval);
        traffic.step("start");
        isFlowing = true;
    }

    public boolean isFounded() {
        return nodes != null;
    }

    public ThreeNodes nodes() {
        return nodes;
    }

    /** The nodes of the cluster, without the machines that have left or have yet to join. */
    public List<String> members() {
        return List.copyOf(members);
    }

    public Network network() {
        return network;
    }

    public Host desk() {
        return desk;
    }

    public Traffic traffic() {
        return traffic;
    }

    /** Plays what no application may notice, and checks the cluster and every message. */
    public void step(String name, Runnable action) {
        traffic.step(name);
        action.run();
        nodes.controllers().awaitInSync();
        traffic.check();
    }

    /** Stops the sends, and checks the last messages. */
    public void finish() {
        isFlowing = false;
        Traffic.assertUnnoticed(traffic.finish(group -> true));
    }

    /** Plays a step with a fault, which explains failed sends, repeats and lost one-way messages. */
    public void fault(String name, Runnable action) {
        Excuse excuse = traffic.excuse(NOTICED, VANISHED);
        step(name, action);
        excuse.end();
    }

    /** The manual's script and the chart's {@code preStop} both ask before a stop, so the leads return in between. */
    public void awaitPermissionToStop(String node) {
        nodes.mqadmin("checkNodes --wait 600 --stop " + node, Duration.ofMinutes(11));
    }

    /** Returns when the node is in sync, but it does not lead yet. */
    public void restart(String node, Install release, Runnable whileDown) {
        nodes.stop(node);
        whileDown.run();
        nodes.boot(node, release);
        nodes.controllers().awaitInSync();
    }

    /** Returns when the clients have met the new master. A stall can undo an election, so it tries again. */
    public void elect(String set, String node) {
        Awaitility.await(node + " leads " + set)
                .atMost(Duration.ofMinutes(3))
                .pollInSameThread()
                .until(() -> tryToElect(set, node));
        Stutter.pause(routeInterval.multipliedBy(2));
    }

    private boolean tryToElect(String set, String node) {
        nodes.controllers().awaitInSync();
        SyncStateData.Group members = nodes.controllers().sets().get(set);
        if (members.masterAddress().startsWith(node + ':')) {
            return true;
        }
        members.inSyncReplicas().stream()
                .filter(it -> it.brokerAddress().startsWith(node + ':'))
                .forEach(it -> nodes.outputOf("electMaster -bn " + set + " -b " + it.brokerId()));
        return false;
    }

    /** Returns when the plan has begun. */
    public void add(List<String> joining) {
        // It refuses while the controllers of a busy machine elect a leader.
        nodes.awaitAnswer("addNode --nodes " + String.join(",", joining), 0);
        joining.forEach(this::startNew);
        members.addAll(joining);
    }

    /** Gives a dead node a new folder, and starts it. */
    public void replace(String node) {
        nodes.awaitAnswer("replaceNode --node " + node, 0);
        startNew(node);
    }

    /** The tools copy only some settings into a new folder. */
    private void startNew(String node) {
        try {
            nodes.configure(node, settings);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        nodes.start(node);
    }

    /** Returns when the plan has begun. */
    public void remove(List<String> leaving) {
        nodes.awaitAnswer("removeNode --node " + String.join(",", leaving), 0);
        members.removeAll(leaving);
    }

    /** Waits until these removed nodes have ended by themselves. They must refuse to start again. */
    public void awaitRetired(List<String> leaving) {
        nodes.mqadmin("checkNodes --wait 600", Duration.ofMinutes(11));
        for (String node : leaving) {
            ThreeNodes.expectSuccess(nodes.process(node));
            nodes.start(node);
            OsProcess refused = nodes.process(node);
            refused.awaitExit(Deadline.LONG);
            assertTrue(refused.toString().contains("was removed"), refused::toString);
        }
    }

    @Override
    public void close() {
        try (network;
                traffic) {
            if (isFlowing) {
                traffic.printAndJudge();
            }
        } finally {
            if (nodes != null) {
                nodes.close();
            }
        }
    }
}
