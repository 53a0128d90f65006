package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Follows the manual's page on a standby site. {@code -Dstandby.nodes=1} gives each site one node instead of three. */
@GateOnly
@Timeout(value = 25, unit = TimeUnit.MINUTES)
class StandbyNodesIT {
    private static final int NODES = Integer.getInteger("standby.nodes", 3);
    private static final int BATCH = 60;
    private static final int MAX_TRIES = 5;
    private static final Pattern TIMED_OUT =
            Pattern.compile("(?m)^(?!Waiting).*(no response from|not finished within)");
    private static final Site FIRST = new Site("cluster", "mq");
    private static final Site SECOND = new Site("standby", "dr");
    private static final Site REBUILT = new Site("rebuilt", "mq");

    private record Site(String dir, String prefix) {
        List<String> nodes() {
            return IntStream.rangeClosed(1, NODES).mapToObj(it -> prefix + it).toList();
        }

        String command(String words) {
            return "mqadmin --context " + dir + "/admin " + words;
        }
    }

    private final Path folder = Install.folderFor(StandbyNodesIT.class);
    private final Network network = new Network(folder.resolve("network"));
    private final Host desk = network.newHost();
    private final Map<String, Integer> confirmed = new TreeMap<>();
    private Map<String, Integer> unconsumed = Map.of();
    private Machines machines;

    @AfterEach
    void stopAll() {
        if (machines != null) {
            machines.close();
        }
        network.close();
    }

    @Test
    void sitesSwitchAndLoseNothing() throws IOException {
        setUpSites(Install.shared());
        awaitFollowing(SECOND);
        assertGetsNoStandby(FIRST, "can have only one");
        assertGetsNoStandby(SECOND, "is a standby itself");
        mqadmin(SECOND, "renewCertificates");
        if (NODES > 1) {
            replaceAStandbyNode();
        }

        switchAndBack();

        awaitFollowing(SECOND);
        FIRST.nodes().forEach(this::destroy);
        follow("force-switch");
        assertAllIsAt(SECOND, "forced");

        follow("new-standby");
        FIRST.nodes().forEach(it -> start(REBUILT, it));
        awaitFollowing(REBUILT);
        mqadmin(REBUILT, "standbyPromote -c DefaultCluster");
        assertAllIsAt(REBUILT, "rebuilt");
        awaitFollowing(SECOND);
    }

    @Test
    @EnabledIfSystemProperty(named = "upgrade.from", matches = ".+")
    void anEarlierReleaseGetsAStandby() throws IOException {
        Install old =
                Install.in(folder.resolve("release"), Path.of(Install.property("upgrade.from")));

        setUpSites(old);

        switchAndBack();
    }

    /** The first site has a past: messages, a stored setting and another password. */
    private void setUpSites(Install releaseOfFirst) throws IOException {
        machines = new Machines(folder, desk, releaseOfFirst);
        follow("set-up");
        Shop.describe(folder, "Orders: {queues: 2}");
        mqadmin(FIRST, "apply -f shop.yaml --wait 120");
        mqadmin(FIRST, "updateBrokerConfig -k fileReservedTime -v 720");
        mqadmin(FIRST, "updateUser -u admin -p the-second-password");
        try (Shop shop = shopAt(FIRST)) {
            send(shop, "consumed");
            shop.assertConsumes(unconsumed);
            send(shop, "first");
        }

        machines.useToolsOf(Install.shared());
        for (String node : SECOND.nodes()) {
            machines.install(node, Install.shared());
        }
        follow("standby");
    }

    private void assertGetsNoStandby(Site site, String reason) {
        String command = "mqadmin initCluster --nodes a,b,c --dir third --standbyOf %s/admin";
        String said = run("refused", 1, command.formatted(site.dir()));
        assertTrue(said.contains(reason), said);
    }

    private void replaceAStandbyNode() {
        destroy("dr3");
        mqadmin(SECOND, "checkNodes --wait 120 --stop dr3");
        mqadmin(SECOND, "replaceNode --node dr3");
        start(SECOND, "dr3");
    }

    private void switchAndBack() throws IOException {
        awaitFollowing(SECOND);
        follow("switch");
        assertAllIsAt(SECOND, "switched");
        try (Shop leftBehind = shopAt(FIRST)) {
            leftBehind.assertSendIsRefused();
        }

        awaitFollowing(FIRST);
        follow("switch-back");
        assertAllIsAt(FIRST, "back");
    }

    /** The site has exactly the confirmed messages and the group's offsets, and takes the next batch. */
    private void assertAllIsAt(Site site, String nextBatch) {
        mqadmin(site, "checkNodes --wait 120");
        String settings = mqadmin(site, "getBrokerConfig -b " + site.prefix() + "1:10911");
        assertTrue(settings.matches("(?s).*fileReservedTime\\s*=\\s*720\\b.*"), settings);
        try (Shop shop = shopAt(site)) {
            shop.assertReads(confirmed);
            shop.assertConsumes(unconsumed);
            send(shop, nextBatch);
        }
    }

    private void send(Shop shop, String batch) {
        if (NODES > 1) {
            shop.sendToEachSet(batch, BATCH);
        } else {
            shop.send(batch, BATCH);
        }
        confirmed.put(batch, BATCH);
        unconsumed = Map.of(batch, BATCH);
    }

    /** It keeps the first site's ca.pem. */
    private Shop shopAt(Site site) {
        String nameServers = String.join(":9876;", site.nodes()) + ":9876";
        return new Shop(desk, folder, nameServers, ThreeNodes.optionsOfApachesClient(folder));
    }

    /** Waits until each replica set has all that was confirmed before this call. */
    private void awaitFollowing(Site site) {
        Instant now = Instant.now();
        mqadmin(site, "checkNodes --wait 300");
        Deadline.await(() -> isComplete(site, now), () -> mqadmin(site, "standbyStatus"));
    }

    private boolean isComplete(Site site, Instant until) {
        try (OsProcess status = machines.begin("status", site.command("standbyStatus"))) {
            return status.awaitExit(Deadline.LONG) == 0
                    && status.out().stream().noneMatch(it -> it.startsWith("#Problem"))
                    && status.out().stream()
                                    .filter(it -> it.matches("#CompleteBefore\\s+\\d.*"))
                                    .filter(
                                            it ->
                                                    Instant.parse(it.replaceFirst("\\S+\\s+", ""))
                                                            .isAfter(until))
                                    .count()
                            == NODES;
        }
    }

    private void destroy(String node) {
        machines.kill(node);
        machines.run("destroy", "ssh %s sudo mv /var/lib/apogeemq/%1$s lost".formatted(node));
    }

    private void start(Site site, String node) {
        machines.run(
                "start",
                """
                scp -r %1$s/%2$s %2$s:
                ssh %2$s sudo mv %2$s /var/lib/apogeemq/
                ssh %2$s sudo systemctl start apogeemq
                """
                        .formatted(site.dir(), node));
    }

    private void follow(String procedure) throws IOException {
        // Nodes that share a busy machine start slowly.
        String block =
                Procedures.byName().get(procedure).get(0).replace("--wait 120", "--wait 600");
        block = block.replaceAll("@[abc]\\b", ""); // a site of one node has no zones
        run(procedure, 0, NODES > 1 ? block : block.replaceAll("[, ](mq|dr)[23]", ""));
    }

    private String mqadmin(Site site, String words) {
        return run("mqadmin", 0, site.command(words));
    }

    /** On a busy machine a request may time out. A user then repeats the command. */
    private String run(String name, int exitCode, String script) {
        for (int tries = 1; ; tries++) {
            try (OsProcess shell = machines.begin(name, script)) {
                int code = shell.awaitExit(Machines.PATIENCE);
                String error = String.join("\n", shell.err());
                if (code == 0 || tries == MAX_TRIES || !TIMED_OUT.matcher(error).find()) {
                    assertEquals(exitCode, code, shell::toString);
                    return String.join("\n", shell.out()) + "\n" + error;
                }
            }
        }
    }
}
