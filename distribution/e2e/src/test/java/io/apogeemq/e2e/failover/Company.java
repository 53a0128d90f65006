package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alibaba.fastjson2.JSON;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.node.ClusterPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.awaitility.Awaitility;

/**
 * Three secured nodes with the defaults for 6 GiB, filled to a {@link CompanySize}. A {@link Crowd} and
 * Apache's client use them. Closing deletes the data. Confined to the test's thread.
 */
final class Company implements AutoCloseable {
    private static final String APPLY =
            "apply -f all-users.yaml -f all-topics.yaml -f all-groups.yaml";

    private static final Duration PATIENCE = Duration.ofMinutes(10);

    final ThreeNodes nodes;
    final Traffic traffic;
    private final Path folder;
    private final CompanySize size;
    private final Network network;
    private final Application.Site site;
    private OsProcess crowd;
    private int reports;

    Company(Path folder, CompanySize size) throws IOException {
        this.folder = folder;
        this.size = size;
        traffic = new Traffic(folder, List.of(Application.TIMED));
        network = new Network(folder.resolve("network"));
        Host desk = network.newHost();
        Map<String, Host> hosts = new HashMap<>();
        ThreeNodes.onLoopback(desk)
                .forEach((ip, host) -> hosts.put(ip.replace("127.0.0.", "mq"), host));
        nodes = new ThreeNodes(folder, desk, hosts);
        site = Application.Site.of(nodes, desk);
    }

    void startNodes() throws IOException {
        Files.writeString(folder.resolve("teams.secret"), CompanySize.PASSWORD);
        Files.writeString(folder.resolve("all-users.yaml"), size.usersYaml("teams.secret"));
        Files.writeString(folder.resolve("all-topics.yaml"), size.topicsYaml());
        Files.writeString(folder.resolve("all-groups.yaml"), size.groupsYaml());
        nodes.configure(Application.QUICK_CHECKS);
        for (String node : nodes.names()) {
            nodes.configure(node, Map.of("bindAddress", node));
        }
        nodes.runWithDefaultsAnd(
                "-XX:MaxRAM=6g -Xlog:gc:file=gc-%p.log "
                        + System.getProperty("company.javaOptions", ""));
        nodes.names().forEach(nodes::start);
        nodes.awaitWhole();
        nodes.mqadmin("apply -f topics.yaml");
    }

    /** @param part users, topics or groups */
    void declare(String part) {
        nodes.mqadmin("apply -f all-" + part + ".yaml", PATIENCE);
    }

    /** Topics get a message in each queue, and timers for the next day. Groups get offsets before those messages. */
    void fill(String part) {
        nodes.awaitWhole();
        List<String> arguments = new ArrayList<>(List.of(part, "" + size.teams()));
        arguments.addAll(masters());
        try (OsProcess filler = site.run(CompanyFiller.class, folder, arguments)) {
            filler.awaitExit(PATIENCE);
            ThreeNodes.expectSuccess(filler);
        }
    }

    /** Returns when all its requests are served. On two cores, its thousands of handshakes make the first ones late. */
    void startCrowd() {
        nodes.awaitWhole();
        crowd = site.run(Crowd.class, folder, List.of("" + size.teams(), site.nameServers()));
        Awaitility.await("the crowd has settled")
                .atMost(PATIENCE)
                .pollInSameThread()
                .pollDelay(Crowd.START)
                .pollInterval(Duration.ofSeconds(10))
                .until(
                        this::crowdReport,
                        it ->
                                it.keySet()
                                        .equals(
                                                Set.of(
                                                        "heartbeat",
                                                        "members",
                                                        "pull",
                                                        "route",
                                                        "send")));
    }

    OsProcess startRush(int rate) {
        nodes.awaitWhole();
        return site.run(
                Rush.class, folder, List.of("" + size.teams(), site.nameServers(), "" + rate));
    }

    /** It polls its routes every second, as the manual advises. */
    void startApachesClient() {
        traffic.start(site, Duration.ofSeconds(1));
    }

    /** What operators do all day. The new topic, group and user have this name. */
    static List<String> commands(String name) {
        return List.of(
                "status",
                "doctor",
                APPLY,
                "updateTopic -r 4 -w 4 -t " + name,
                "updateSubGroup -g " + name,
                "createUser --passwordFile teams.secret -u " + name,
                "consumerProgress",
                "deleteTopic --dropUnconsumed -t " + name,
                "deleteSubGroup -c DefaultCluster --dropUnconsumed -g " + name,
                "deleteUser -c DefaultCluster -u " + name);
    }

    /** Runs a command once. The unread messages are a finding, which is no failure. */
    void run(String command) {
        String output =
                command.matches("status|doctor")
                        ? nodes.outputOf(command)
                        : ThreeNodes.expectSuccess(nodes.beginMqadmin(command));
        assertFalse(output.isBlank(), command);
    }

    /** No client has touched them since {@link #fill}. */
    void assertHasItsBacklogAndTimers() {
        long timers = 0;
        for (String master : masters()) {
            timers +=
                    Long.parseLong(
                            nodes.mqadmin("brokerStatus -b " + master)
                                    .replaceAll("(?s).*timerCongestNum\\s*: (\\d+).*", "$1"));
        }
        assertTrue(timers >= size.timers(), "waiting timers: " + timers);
        String backlog =
                "team\\d+-events-[12]-readers +offline +0 +%d .*"
                        .formatted(CompanySize.QUEUES * masters().size());
        long behind = nodes.mqadmin("groupList").lines().filter(it -> it.matches(backlog)).count();
        assertEquals(2L * size.teams(), behind, "offline groups with their whole backlog");
    }

    private List<String> masters() {
        return new ClusterPlan(nodes.names())
                .sets().stream().map(it -> it.address(it.preferredNode())).toList();
    }

    /** Of the first node, after a full collection. */
    double liveHeapMib() {
        nodes.shell(
                "'%s/bin/jcmd' %d GC.run"
                        .formatted(System.getProperty("java.home"), pids().get(0)));
        return Double.parseDouble(
                nodes.shell("grep 'Diagnostic Command' gc-%d.log".formatted(pids().get(0)))
                        .replaceAll("(?s).*->(\\d+)M.*", "$1"));
    }

    /** Of all nodes so far, without those of {@link #liveHeapMib}. */
    double longestCollectionMillis() {
        return nodes.shell("grep -h Pause gc-*.log | grep -v 'Diagnostic Command'")
                .lines()
                .mapToDouble(it -> Double.parseDouble(it.replaceAll(".* |ms", "")))
                .max()
                .orElseThrow();
    }

    /** What has become of the crowd's requests since the last call. */
    Map<String, Integer> crowdReport() {
        String mark = "report " + ++reports + " ";
        crowd.writeLine(mark);
        String line = crowd.awaitLine(it -> it.startsWith(mark), "the crowd's report");
        Map<String, Integer> counts = new TreeMap<>();
        JSON.parseObject(line.substring(mark.length()))
                .forEach((what, count) -> counts.put(what, (Integer) count));
        return counts;
    }

    List<Long> pids() {
        return nodes.names().stream().map(it -> nodes.process(it).pid()).toList();
    }

    /** Each election adds one. */
    long terms() {
        return nodes.names().stream().mapToLong(nodes::termsAsMaster).sum();
    }

    /** Asks the first node's console, as the administrator. */
    void console(String page) {
        curl("mq1", ClusterPlan.CONSOLE_PORT, "/api/v1" + page);
    }

    void scrape() {
        nodes.names().forEach(it -> curl(it, ClusterPlan.METRICS_PORT, "/metrics"));
    }

    private void curl(String node, int port, String path) {
        nodes.shell(
                "curl -fsS -o /dev/null --noproxy '*' --cacert cluster/admin/ca.pem -u '%s:%s' --resolve %3$s:%4$d:%5$s https://%3$s:%4$d%6$s"
                        .formatted(
                                site.user().accessKey(),
                                site.user().secretKey(),
                                node,
                                port,
                                node.replace("mq", "127.0.0."),
                                path));
    }

    @Override
    public void close() throws IOException {
        try (network) {
            if (crowd != null) {
                crowd.kill();
            }
            traffic.close();
            nodes.close();
            nodes.deleteData();
        }
    }
}
