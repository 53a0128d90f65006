package io.apogeemq.e2e.failover;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.ApacheRelease;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.QuickJvm;
import io.apogeemq.e2e.journey.Journey;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The manual's way from two masters of Apache's to nodes, while the applications run. It founds a cluster of its own, because
 * only a new one takes a prefix. The steps build on each other.
 */
@Nightly
@Journey
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class SwitchingIT {
    private static final int RELEASE = Integer.getInteger("switching.from", 4);
    private static final Duration INTERVAL =
            Duration.ofSeconds(Integer.getInteger("nodes.routeSeconds", 2));
    private static final String OLD_NAME_SERVER = "127.0.0.1:19876";
    private static final Map<String, Integer> OLD_PORTS =
            Map.of("broker-a", 20911, "broker-b", 20921);
    private static final String OLD_BROKERS = "127.0.0.1:20911;127.0.0.1:20921";
    private static final String NODES = "mq1:9876;mq2:9876;mq3:9876";
    private static final List<String> TOPICS =
            List.of("spread", "single", "keyed", "delayed", "halves", "requests", "packed");
    private static final List<Application> APPLICATIONS =
            List.of(Application.APACHE4, Application.APACHE5);
    private static final String STOPPED = "stopped";

    private final Path folder = Install.folderFor(SwitchingIT.class);
    private final Network network = new Network(folder.resolve("network"));
    private final Host desk = network.newHost();
    private final String names = "-Djdk.net.hosts.file=" + folder.resolve("hosts");
    private final List<OsProcess> old = new ArrayList<>();
    private Machines machines;
    private Traffic traffic;

    @BeforeAll
    void startApachesClusterAndItsApplications() throws IOException {
        network.obstacle().ifPresent(why -> abort(NOT_SHOWN + "no network namespaces: " + why));
        machines = new Machines(folder, desk, Install.shared());
        ApacheRelease release = RELEASE == 4 ? ApacheRelease.V4_9 : ApacheRelease.V5_5;
        old.add(
                release.start(
                        desk,
                        folder.resolve("old"),
                        "namesrv",
                        List.of(names),
                        List.of("listenPort=19876")));
        OLD_PORTS.forEach(
                (name, port) ->
                        old.add(
                                release.start(
                                        desk,
                                        folder.resolve(name),
                                        "broker",
                                        List.of(names),
                                        List.of(
                                                "brokerName=" + name,
                                                "listenPort=" + port,
                                                "haListenPort=" + (port + 1),
                                                "brokerIP1=127.0.0.1",
                                                "brokerIP2=127.0.0.1",
                                                "namesrvAddr=" + OLD_NAME_SERVER,
                                                "storePathRootDir="
                                                        + folder.resolve(name + "/store"),
                                                "mappedFileSizeCommitLog=" + (16 << 20),
                                                "mappedFileSizeConsumeQueue=200000",
                                                "transactionTimeOut=500",
                                                "transactionCheckInterval=1000",
                                                // Otherwise 5.5 asks about ended ones, and delivers
                                                // them twice.
                                                "transactionOpBatchInterval=100",
                                                "waitTimeMillsInSendQueue=10000",
                                                "timerFlushIntervalMs=60000"))));
        run(
                "old-topics",
                "until [ $(mqadmin clusterList -n $OLD_NAMESERVERS | grep -c broker-) = 2 ]; do sleep 1; done\n"
                        + topics().map(it -> atOld("updateTopic -r 2 -w 2 -t " + it))
                                .collect(Collectors.joining())
                        + atOld("updateSubGroup -g apache4-sendBack -r 7")
                        + (RELEASE == 5
                                ? atOld("setConsumeMode -g apache5-pop -t apache5-spread -m POP")
                                : ""));
        traffic = new Traffic(folder.resolve("traffic"), APPLICATIONS);
        traffic.start(site(OLD_NAME_SERVER, Credentials.NONE, List.of(names)), INTERVAL);
        traffic.step("old");
        traffic.excuse(
                Excuse.Harm.NOTICED, Excuse.Harm.MOVED); // for repeats; the end counts failed sends
    }

    @AfterAll
    void stopAll() throws Exception {
        old.forEach(OsProcess::close);
        for (AutoCloseable part : new AutoCloseable[] {traffic, machines, network}) {
            if (part != null) {
                part.close();
            }
        }
    }

    @Test
    @Order(1)
    void nodesRunBesideIt() throws IOException {
        traffic.step("beside");
        follow("beside");
        run(
                "settings",
                "for node in mq1 mq2 mq3; do printf 'transactionTimeOut=500\\ntransactionCheckInterval=1000\\nclientRouteInterval=%d\\n' >> cluster/$node/node.conf; done"
                        .formatted(INTERVAL.toMillis()));
        run("set-up", block("set-up").replaceFirst("mqadmin initCluster .*", ""));
        assertRefused(
                "topicSwitch -t apache4-spread", "has not registered|No topic route|no route");

        follow("register");

        String doctor = run("doctor", "mqadmin doctor || true");
        assertFalse(
                doctor.matches("(?s).*(TLS|certificate|unreachable|does not answer).*"), doctor);
    }

    /** The name comes only from the broker itself, so the message also shows that its user and its certificate work. */
    @Test
    @Order(2)
    void aGuardedBrokerWithTheNameOfAReplicaSetIsExplained() throws IOException {
        traffic.step("clash");
        Path home = folder.resolve("clash");
        Files.writeString(
                Files.createDirectories(home.resolve("conf")).resolve("plain_acl.yml"),
                "accounts: [{accessKey: old-admin, secretKey: its-password, admin: true}]");
        List<String> settings =
                List.of(
                        "brokerName=mq-a",
                        "listenPort=20931",
                        "haListenPort=20932",
                        "brokerIP1=127.0.0.1",
                        "brokerIP2=127.0.0.1",
                        "namesrvAddr=" + NODES,
                        "storePathRootDir=" + home.resolve("store"),
                        "aclEnable=true");
        run(
                "context",
                "cp -r cluster/admin other; sed -i '/^oldBrokerAddr/s/$/;127.0.0.1:20931/' other/context.conf");
        String check = "switchCheck --registered --context other";

        try (OsProcess broker =
                ApacheRelease.V4_9.start(
                        desk,
                        home,
                        "broker",
                        List.of(names, "-Dtls.server.mode=enforcing"),
                        settings)) {
            run("tls", "echo oldTls=unverified >> other/context.conf");
            assertRefused(check, "20931 can't be asked");
            run(
                    "user",
                    "printf 'oldAccessKey=old-admin\\noldSecretKey=its-password\\n' >> other/context.conf");

            assertRefused(check, "20931 is named 'mq-a'.*--replicaSetPrefix");

            assertFalse(run("brokers", "mqadmin clusterList").contains("20931"), broker::toString);
        }
    }

    @Test
    @Order(3)
    void noTopicMovesWhileItsClientsCannotSeeTheNodes() {
        traffic.step("refused");

        assertRefused(
                "topicSwitch -t apache4-spread --routeWait 0",
                "consumer '.*apache4-member1.*producer '.*apache4-producer");

        assertFalse(run("route", "mqadmin topicRoute -t apache4-spread").contains("mq-"));
        assertRefused("switchCheck", "topic 'apache4-spread' still takes messages");
    }

    @Test
    @Order(4)
    void applicationsGetTheNodesAddresses() throws IOException {
        traffic.step("addresses");

        traffic.redeployInTurn(site(NODES, Credentials.NONE, List.of(names)));
        if (RELEASE == 5) {
            interruptAndStop("apache5-spread", "POP group .apache5-pop", 2);
            follow("only-nodes");
        }

        traffic.check();
    }

    @Test
    @Order(5)
    void topicsMoveWithTheirGroups() throws IOException {
        traffic.step("switch");
        APPLICATIONS.forEach(it -> traffic.tallyOf(it).letMembersIdle());
        run(
                "stopped",
                "mqadmin updateSubGroup -c DefaultCluster -g "
                        + STOPPED
                        + "\nmqadmin cloneGroupOffset -s apache4-push -d "
                        + STOPPED
                        + " -t apache4-single -o true");

        interruptAndStop("apache5-keyed", "Step 4", 3); // in the middle of the pause
        followAtOnce("switch-topic", topics().toList());

        traffic.check();
        assertToolsWork();
        assertTrue(
                run("settings", "mqadmin getConsumerConfig -g apache4-sendBack")
                        .matches("(?s).*mq-a.*retryMaxTimes +=  7.*"));
        assertRefused(
                "switchCheck", "group 'stopped' has \\d+ unread messages in 'apache4-single'");
        assertTrue(
                run("lag", "mqadmin consumerProgress -g " + STOPPED)
                        .matches("(?s).*apache4-single +mq-a +0 +[1-9]\\d* +0 .*"));
    }

    @Test
    @Order(6)
    void topicsGoBackAndForth() throws IOException {
        List<String> topics = List.of("apache4-keyed", "apache5-spread");
        traffic.step("back");
        followAtOnce("switch-topic-back", topics);
        traffic.check();
        assertRefused("switchCheck", "'apache4-keyed' still takes messages");

        traffic.step("forth");
        followAtOnce("switch-topic", topics);
        traffic.check();
    }

    @Test
    @Order(7)
    void aliyunsTimedMessagesWait() {
        Path peer = Path.of(Install.property("peer.ons.dir"));
        run("timed", "mqadmin updateTopic -t timed");
        List<String> command =
                QuickJvm.command(
                        names,
                        "-Duser.home=" + folder.resolve("ons"),
                        "-cp",
                        peer.resolve("classes") + File.pathSeparator + Peer.classPathIn(peer),
                        "io.apogeemq.ons.TimedMessages",
                        "mq1:9876",
                        "timed");
        command.addAll(0, desk.launcher());

        try (OsProcess client = OsProcess.start("ons", folder, Map.of(), command)) {
            assertEquals(0, client.awaitExit(Deadline.LONG), client::toString);
        }
        run("untimed", "mqadmin deleteSubGroup -c Nodes --dropUnconsumed -g GID_timed");
    }

    @Test
    @Order(8)
    void theOldServersEnd() throws IOException {
        traffic.step("drain");
        run(
                "retire",
                "for cluster in DefaultCluster Nodes; do mqadmin deleteSubGroup -c $cluster --dropUnconsumed -g "
                        + STOPPED
                        + "; done");
        run(
                "drain-old",
                block("drain-old")
                        .replace(
                                "mqadmin switchCheck",
                                "mqadmin switchCheck --ignoreUnseenConsumers"));

        traffic.step("gone");
        old.forEach(OsProcess::kill);

        traffic.playFor(INTERVAL.multipliedBy(3));
        traffic.check();
    }

    @Test
    @Order(9)
    void theNodesClose() throws IOException {
        traffic.step("users");
        run(
                "user",
                "printf a-long-password > shop.secret\nmqadmin createUser -u shop --passwordFile shop.secret\n"
                        + "mqadmin createAcl -s User:shop -r 'Topic:*,Group:*' -a All -d Allow");
        assertRefused(
                "closeCheck",
                "shop, Normal, on mq-a, mq-b, mq-c.*not signed.*connected without TLS");
        traffic.redeployInTurn(
                site(
                        NODES,
                        new Credentials("shop", "a-long-password"),
                        ThreeNodes.optionsOfApachesClient(folder)));

        traffic.step("close");
        follow("close");
        run("restart", block("restart"));

        assertTrue(run("closed", "mqadmin closeCheck").contains("The nodes are closed."));
        run("doctor", "mqadmin doctor || { sleep 30; mqadmin doctor; }");
    }

    @Test
    @Order(10)
    void nothingIsLostOrOvertakenAndOnlyOrderedSendsHaveFailed() {
        List<Traffic.Row> rows = traffic.finish(group -> true);

        Traffic.assertUnnoticed(rows);
        for (Traffic.Row row : rows) {
            row.cells()
                    .forEach(
                            (step, cell) ->
                                    assertTrue(
                                            cell.failed == 0
                                                    || (row.way() == Way.SELECTOR
                                                            && List.of("switch", "back", "forth")
                                                                    .contains(step)),
                                            () ->
                                                    row.name()
                                                            + " at "
                                                            + step
                                                            + ": "
                                                            + cell.firstFailure));
        }
        APPLICATIONS.forEach(
                it -> assertEquals(List.of(), traffic.tallyOf(it).overtakenInAnyQueue()));
    }

    /** Each of them asks both kinds of broker. */
    private void assertToolsWork() {
        String script =
                """
                for command in status clusterList 'topicList --long' groupList consumerProgress statsAll dlqList \
                        'topicStatus -t apache4-spread' 'consumerConnection -g apache4-push' 'consumerProgress -g apache4-push' \
                        'consume -t apache4-spread --last 1' 'resetOffsetByTime -g stopped -t apache4-single -s now --dryRun'; do
                    mqadmin $command >&2 || echo "$command"
                done
                """;
        assertEquals("", run("tools", script), "these have failed");
    }

    private void interruptAndStop(String topic, String printed, int stepsTaken) {
        run(
                "interrupted",
"""
mqadmin topicSwitch -t %s --routeWait %d > killed.out 2>&1 &
until grep -q '%s' killed.out; do kill -0 $!; sleep 1; done
sleep 1; kill -9 $!
mqadmin topicSwitch -t %1$s --status | grep '%4$d of 4 steps'
mqadmin topicSwitch -t %1$s --stop
"""
                        .formatted(
                                topic, INTERVAL.multipliedBy(4).toSeconds(), printed, stepsTaken));
        assertFalse(run("route", "mqadmin topicRoute -t " + topic).contains("mq-"));
    }

    private static Stream<String> topics() {
        return APPLICATIONS.stream().flatMap(it -> TOPICS.stream().map(it.prefix()::concat));
    }

    private static String atOld(String command) {
        return "mqadmin " + command + " -n $OLD_NAMESERVERS -c DefaultCluster\n";
    }

    private Application.Site site(String nameServers, Credentials user, List<String> options) {
        return new Application.Site(desk, nameServers, "", user, options)
                .besideApache(RELEASE)
                .pausing(500);
    }

    /** Clients that fetch routes often let the manual's waits be shorter. */
    private static String block(String procedure) throws IOException {
        String block = Procedures.byName().get(procedure).get(0);
        return INTERVAL.equals(Application.DEFAULT_INTERVAL)
                ? block
                : block.replace(
                                "mqadmin topicSwitch",
                                "mqadmin topicSwitch --routeWait "
                                        + INTERVAL.multipliedBy(4).toSeconds())
                        .replace("mqadmin closeCheck", "mqadmin closeCheck --quiet 90");
    }

    private void follow(String procedure) throws IOException {
        run(procedure, block(procedure));
    }

    /** One after the other would take minutes, and all at once would starve two cores. */
    private void followAtOnce(String procedure, List<String> topics) throws IOException {
        Files.writeString(folder.resolve("one-topic.sh"), "TOPIC=$1\n" + block(procedure));
        run(
                procedure,
                "printf '%s\\n' "
                        + String.join(" ", topics)
                        + " | xargs -n 1 -P 5 sh -e one-topic.sh");
    }

    private void assertRefused(String command, String pattern) {
        String printed = run("refused", "if mqadmin " + command + " 2>&1; then exit 1; fi");
        assertTrue(Pattern.compile(pattern, Pattern.DOTALL).matcher(printed).find(), printed);
    }

    private String run(String name, String script) {
        return machines.run(
                name,
                "export OLD_NAMESERVERS='%s' OLD_BROKERS='%s'\n[ ! -e cluster ] || export APOGEE_CONTEXT=$PWD/cluster/admin\n%s"
                        .formatted(OLD_NAME_SERVER, OLD_BROKERS, script));
    }
}
