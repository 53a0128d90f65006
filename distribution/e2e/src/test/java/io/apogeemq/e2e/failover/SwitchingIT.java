package io.apogeemq.e2e.failover;

import static io.apogeemq.e2e.failover.SwitchDesk.OLD_NAME_SERVER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.ApacheRelease;
import io.apogeemq.e2e.Deadline;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The manual's way from Apache's guarded cluster to nodes, while the applications run. From 4.9 they use a namespace, and from
 * 5.5 the SDK comes through Apache's proxy. The steps build on each other.
 */
@Nightly
@Journey
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class SwitchingIT {
    private static final int RELEASE = Integer.getInteger("switching.from", 4);
    private static final Duration INTERVAL =
            Duration.ofSeconds(Integer.getInteger("nodes.routeSeconds", 2));
    private static final String NAMESPACE = RELEASE == 4 ? "shop%" : "";
    private static final String NODES = "mq1:9876;mq2:9876;mq3:9876";
    private static final List<String> TOPICS =
            List.of("spread", "single", "keyed", "delayed", "halves", "requests", "packed");
    private static final List<Application> APPLICATIONS =
            List.of(Application.APACHE4, Application.APACHE5);
    private static final Credentials SHOP = new Credentials("shop-app", "too-short");
    private static final String STOPPED = "stopped";
    private static final String SPREAD = NAMESPACE + "apache4-spread";
    private static final String SINGLE = NAMESPACE + "apache4-single";
    private static final String KEYED =
            NAMESPACE
                    + "apache4-keyed,"
                    + NAMESPACE
                    + "apache5-keyed"
                    + (RELEASE == 5 ? ",sdk-keyed" : "");

    /** The slave is named in no rule, so its machine is on the white list. So is the name of the nodes' administrator. */
    private static final String ACCOUNTS =
            """
        globalWhiteRemoteAddresses: [127.0.0.1]
        accounts:
          - {accessKey: old-admin, secretKey: its-password, admin: true}
          - {accessKey: servers, secretKey: not-the-nodes, defaultTopicPerm: DENY}
          - {accessKey: shop-app, secretKey: too-short, defaultTopicPerm: DENY, defaultGroupPerm: SUB, topicPerms: [%s]}
        """;

    private static final String OLD_ADMIN =
            "{\"accessKey\":\"old-admin\",\"secretKey\":\"its-password\"}";
    private static final String AUTH = "org.apache.rocketmq.auth.";

    private final Path folder = Install.folderFor(SwitchingIT.class);
    private SwitchDesk desk;
    private Traffic traffic;
    private Traffic ofSdk; // only from 5.5
    private OsProcess proxy; // likewise
    private OsProcess stranger;

    @BeforeAll
    void startApachesClusterAndItsApplications() throws IOException {
        desk = new SwitchDesk(folder, RELEASE == 4 ? ApacheRelease.V4_9 : ApacheRelease.V5_5);
        String accounts =
                ACCOUNTS.formatted(
                        topics().map(it -> "'" + it + "=PUB|SUB'")
                                .collect(Collectors.joining(",")));
        for (String home : List.of(".", "a/conf", "b/conf", "b-slave/conf")) {
            Files.writeString(
                    Files.createDirectories(folder.resolve(home)).resolve("plain_acl.yml"),
                    accounts);
        }
        Files.writeString(
                folder.resolve("old-admin.conf"), "accessKey=old-admin\nsecretKey=its-password\n");
        desk.writeTopics("a", 2, topics());
        // After a kill, Apache's broker would store timers and transactions twice.
        desk.writeTopics("b", 2, topics().filter(it -> !it.matches(".*(delayed|halves)")));
        desk.startBroker("a", "broker-a", 20911, settings());
        // A synchronous slave has all that its master has confirmed.
        desk.startBroker("b", "broker-b", 20921, settings("brokerRole=SYNC_MASTER"));
        desk.startBroker("b-slave", "broker-b", 20931, settings("brokerRole=SLAVE", "brokerId=1"));
        desk.run(
                "old-topics",
                "until [ $(old clusterList | grep -c broker-) = 3 ]; do sleep 1; done\n"
                        + "old updateSubGroup -c DefaultCluster -r 7 -g "
                        + NAMESPACE
                        + "apache4-sendBack\n"
                        + (RELEASE == 4
                                ? ""
                                : """
                old updateTopic -c DefaultCluster -t sdk-keyed -r 2 -w 2 -a +message.type=FIFO
                old updateSubGroup -c DefaultCluster -g sdk-orderly -o true
                old setConsumeMode -c DefaultCluster -g apache5-pop -t apache5-spread -m POP
                old createUser -c DefaultCluster -u shop-app -p too-short
                # Apache's broker checks an answer about a transaction against this topic.
                old createAcl -c DefaultCluster -s User:shop-app -r Topic:RMQ_SYS_TRANS_HALF_TOPIC -a Pub -d Allow
                old createAcl -c DefaultCluster -s User:shop-app -r 'Topic:apache*,Topic:sdk-*,Topic:DefaultCluster_REPLY_TOPIC,Group:*' -a Pub,Sub -d Allow
                """));
        traffic = new Traffic(folder.resolve("traffic"), APPLICATIONS);
        traffic.start(site(OLD_NAME_SERVER, List.of(desk.names)), INTERVAL);
        if (RELEASE == 5) {
            startProxy(OLD_NAME_SERVER);
            ofSdk = new Traffic(folder.resolve("sdk"), List.of(Application.SDK));
            ofSdk.start(sdkAt("127.0.0.1:18081"), INTERVAL);
        }
        step("old");
        // for repeats; the end counts failed sends
        allTraffic().forEach(it -> it.excuse(Excuse.Harm.NOTICED, Excuse.Harm.MOVED));
        stranger =
                desk.stranger(
                        "always",
                        SPREAD,
                        "127.0.9.9>127.0.0.1:20911",
                        "127.0.9.9>127.0.0.1:18080",
                        "127.0.9.9>mq1:10911",
                        "127.0.0.1>mq1:10911",
                        "127.0.0.1>mq2:10921",
                        "127.0.0.1>mq3:10931");
    }

    private static List<String> settings(String... more) {
        List<String> all =
                new ArrayList<>(
                        List.of(
                                "fileReservedTime=168",
                                "transactionTimeOut=500",
                                "transactionCheckInterval=1000",
                                "autoCreateTopicEnable=false",
                                // Otherwise 5.5 asks about ended ones, and delivers them twice.
                                "transactionOpBatchInterval=100"));
        all.addAll(
                RELEASE == 4
                        ? List.of("aclEnable=true")
                        : List.of(
                                "authenticationEnabled=true",
                                "authorizationEnabled=true",
                                "authenticationMetadataProvider="
                                        + AUTH
                                        + "authentication.provider.LocalAuthenticationMetadataProvider",
                                "authorizationMetadataProvider="
                                        + AUTH
                                        + "authorization.provider.LocalAuthorizationMetadataProvider",
                                "initAuthenticationUser={\"username\":\"old-admin\",\"password\":\"its-password\"}",
                                "innerClientAuthenticationCredentials=" + OLD_ADMIN));
        all.addAll(List.of(more));
        return all;
    }

    private void startProxy(String nameServers) {
        String json =
                """
            {"rocketMQClusterName":"DefaultCluster","grpcServerPort":18081,"remotingListenPort":18080,"useEndpointPortFromRequest":true,
             "authenticationEnabled":true,"authorizationEnabled":true,"enableAclRpcHookForClusterMode":true,
             "authenticationMetadataProvider":"org.apache.rocketmq.proxy.auth.ProxyAuthenticationMetadataProvider",
             "authorizationMetadataProvider":"org.apache.rocketmq.proxy.auth.ProxyAuthorizationMetadataProvider",
             "innerClientAuthenticationCredentials":"%s","topicRouteServiceCacheRefreshSeconds":%d}"""
                        .formatted(OLD_ADMIN.replace("\"", "\\\""), INTERVAL.toSeconds());
        proxy =
                ApacheRelease.proxy(
                        desk.host, folder.resolve("proxy"), List.of(desk.names), nameServers, json);
    }

    @AfterAll
    void stopAll() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {stranger, traffic, ofSdk, proxy, desk}) {
            if (part != null) {
                part.close();
            }
        }
    }

    @Test
    @Order(1)
    void nodesGetItsSettingsAndUsers() throws IOException {
        step("beside");
        SwitchDesk.assertFound(
                "fileReservedTime=168.*Access control is on",
                desk.run(
                        "switch-init",
                        block("switch-init")
                                .replace(RELEASE == 4 ? "\0" : "--aclFile plain_acl.yml", "")));
        desk.run(
                "settings",
                "for node in mq1 mq2 mq3; do printf 'transactionTimeOut=500\\ntransactionCheckInterval=1000\\nclientRouteInterval=%d\\n' >> cluster/$node/node.conf; done"
                        .formatted(INTERVAL.toMillis()));
        desk.run("set-up", block("set-up").replaceFirst("mqadmin initCluster .*", ""));
        desk.assertRefused("mqadmin topicSwitch --all", "topicSwitch --prepare");
        desk.assertRefused("mqadmin switchCheck", "Next step: mqadmin topicSwitch --prepare");

        follow("switch-prepare");

        assertFalse(Files.exists(folder.resolve("cluster/admin/users.json")));
        desk.assertPrints(
                "mqadmin explainAccess -u shop-app -a Pub -r Topic:Nodes_REPLY_TOPIC", "(?i)allow");
        String doctor = desk.run("doctor", "mqadmin doctor || true");
        assertFalse(
                doctor.matches("(?s).*(TLS|certificate|unreachable|does not answer).*"), doctor);
    }

    @Test
    @Order(2)
    void noTopicMovesWhileItsClientsCannotSeeTheNodes() {
        step("refused");
        String clients =
                "still use Apache's NameServers:.*consumer '.*apache4-member1.*producer '.*apache4-producer";
        desk.assertRefused(
                "mqadmin switchCheck",
                "Topics on the old brokers .*" + clients + ".*Next step: restart the applications");
        desk.assertPrints(
                "{ mqadmin topicSwitch --all --dryRun || true; }", // it fails for a POP group
                clients + ".*Would switch topic.* planned, . skipped");
        desk.assertRefused("mqadmin topicSwitch -t " + SPREAD, "consumer '.*apache4-member1");
        String groups =
                Stream.of("push", "pull", "pop")
                        .map(it -> NAMESPACE + "apache4-" + it)
                        .collect(Collectors.joining(","));
        desk.assertRefused(
                "mqadmin topicSwitch --routeWait 0 -t "
                        + SPREAD
                        + " --ignoreGroup CID_DefaultHeartBeatSyncerTopic,"
                        + groups,
                "producer '.*apache4-producer");
        assertFalse(desk.run("route", "mqadmin topicRoute -t " + SPREAD).contains("mq-"));
        desk.assertRefused("mqadmin switchFinish", "nothing was changed.*apache4-spread");
    }

    @Test
    @Order(3)
    void applicationsGetTheNodesAddresses() throws IOException {
        step("addresses");
        traffic.redeployInTurn(site(NODES, List.of(desk.names)));
        if (RELEASE == 5) {
            desk.assertRefused(
                    "mqadmin topicSwitch -t sdk-keyed",
                    "proxy '.*uses the NameServers " + OLD_NAME_SERVER);
            ofSdk.redeploy(
                    sdkAt("127.0.0.1:18081"),
                    () -> {
                        proxy.close();
                        startProxy(NODES);
                    });
            desk.assertRefused("mqadmin topicSwitch -t apache5-spread", "POP group.*--onlyNodes");
            follow("switch-only-nodes");
        }
        check();
    }

    @Test
    @Order(4)
    void orderedTopicsMoveByNameWhileANodeDies() throws IOException {
        step("ordered");
        APPLICATIONS.forEach(it -> traffic.tallyOf(it).letMembersIdle());
        String topic = NAMESPACE + "apache5-keyed";
        desk.interrupt(
                "-t " + topic + " --routeWait " + routeWait(),
                "Step 4"); // in the middle of the pause
        desk.assertPrints("mqadmin topicSwitch --all --status", "3 of 4 steps");
        desk.run("stop", "mqadmin topicSwitch --all --stop");
        assertFalse(desk.run("route", "mqadmin topicRoute -t " + topic).contains("mq-"));

        Excuse killed = traffic.excuse(Excuse.Harm.values());
        desk.run(
                "ordered",
                "(sleep 12; ssh mq3 sudo systemctl kill --signal=KILL apogeemq) &\n"
                        + block("switch-ordered").replaceFirst("-t \\S+", "-t " + KEYED)
                        + "wait\nssh mq3 sudo systemctl start apogeemq\nmqadmin checkNodes --wait 300");
        traffic.awaitSteady();
        killed.end();
        check();
    }

    @Test
    @Order(5)
    void theOtherTopicsMoveWhileAnOldMasterIsDead() throws IOException {
        step("death");
        desk.run(
                "stopped",
                "mqadmin updateSubGroup -c DefaultCluster -g %s\nmqadmin cloneGroupOffset -s %sapache4-push -d %1$s -t %s -o true"
                        .formatted(STOPPED, NAMESPACE, SINGLE));
        Excuse killed = traffic.excuse(Excuse.Harm.values());
        desk.kill("b");

        SwitchDesk.assertFound(
                "still writable on broker-b.*Topics: 12 done\\.",
                desk.run("switch-all", block("switch-all")));

        desk.assertRefused("mqadmin switchFinish", "broker-b' has no master");
        desk.restart("b", "namesrvAddr=" + (RELEASE == 4 ? OLD_NAME_SERVER + ";" : "") + NODES);
        desk.run("registered", "mqadmin switchCheck --registered --wait 120");
        desk.assertRefused("mqadmin switchCheck", "Topics on both sides \\(8\\)");
        follow("switch-all");
        traffic.awaitSteady();
        killed.end();
        step("moved");
        check();
    }

    @Test
    @Order(6)
    void groupsHaveComeAlong() {
        assertToolsWork();
        desk.assertPrints(
                "mqadmin getConsumerConfig -g " + NAMESPACE + "apache4-sendBack",
                "mq-a.*retryMaxTimes +=  7");
        desk.assertRefused(
                "mqadmin switchCheck",
                "group 'stopped' has \\d+ unread messages in '"
                        + SINGLE
                        + "'.*Next step: mqadmin switchFinish");
        desk.assertPrints(
                "mqadmin consumerProgress -g " + STOPPED, "apache4-single +mq-a +0 +[1-9]\\d* +0 ");
    }

    @Test
    @Order(7)
    void topicsGoBackAndForth() throws IOException {
        String topics = "-t " + NAMESPACE + "apache4-keyed," + NAMESPACE + "apache5-spread";
        step("back");
        desk.run("switch-topic-back", block("switch-topic-back").replaceFirst("-t \\S+", topics));
        traffic.check();
        desk.assertRefused("mqadmin switchCheck", "apache4-keyed' still takes messages");
        step("forth");
        desk.run("switch-forth", block("switch-ordered").replaceFirst("-t \\S+", topics));
        check();
    }

    @Test
    @Order(8)
    void aliyunsTimedMessagesWait() {
        Path peer = Path.of(Install.property("peer.ons.dir"));
        desk.run(
                "timed",
                "mqadmin updateTopic -t timed\nmqadmin createUser -u cloud -t Super -p \"a cloud's secret\"");
        List<String> command =
                QuickJvm.command(
                        desk.names,
                        "-Duser.home=" + folder.resolve("ons"),
                        "-cp",
                        peer.resolve("classes") + File.pathSeparator + Peer.classPathIn(peer),
                        "io.apogeemq.ons.TimedMessages",
                        "mq1:9876",
                        "timed");
        command.addAll(0, desk.host.launcher());

        try (OsProcess client = OsProcess.start("ons", folder, Map.of(), command)) {
            assertEquals(0, client.awaitExit(Deadline.LONG), client::toString);
        }
        desk.run("untimed", "mqadmin deleteSubGroup -c Nodes --dropUnconsumed -g GID_timed");
    }

    @Test
    @Order(9)
    void oneCommandRetiresTheOldBrokers() throws IOException {
        step("retire");
        desk.run(
                "retire",
                "for cluster in DefaultCluster Nodes; do mqadmin deleteSubGroup -c $cluster --dropUnconsumed -g "
                        + STOPPED
                        + "; done");
        String finish = "mqadmin switchFinish --ignoreUnseenConsumers ";
        assertEquals("0", desk.askAsStranger(SPREAD, "127.0.0.1>mq1:9876"));
        if (RELEASE == 5) {
            desk.assertRefused(finish, "Apache's proxies read their users and groups here");
            desk.run(
                    "drained",
                    "mqadmin switchCheck --ignoreUnseenConsumers --ignoreProxy --wait 300");
            ofSdk.redeploy(sdkAt("127.0.0.1:8081;127.0.0.2:8081;127.0.0.3:8081"), proxy::close);
        }

        desk.assertPrints(
                "for try in $(seq 100); do "
                        + finish
                        + "> finish.out 2>&1 || grep -q 'are retired' finish.out && break; sleep 2; done; cat finish.out",
                "are retired.*connected without TLS");

        assertEquals("16", desk.askAsStranger(SPREAD, "127.0.0.1>mq1:9876"));
        assertFalse(desk.run("brokers", "mqadmin clusterList").contains("broker-a"));
        step("gone");
        traffic.playFor(INTERVAL.multipliedBy(3));
        desk.killOldServers();
        check();
        desk.run(
                "reset",
                "mqadmin resetOffsetByTime -g %sapache4-push -t %s -s now --dryRun"
                        .formatted(NAMESPACE, SINGLE));
        assertFalse(desk.run("doctor", "mqadmin doctor || true").contains("Critical"));
    }

    @Test
    @Order(10)
    void theSameCommandRequiresTls() throws IOException {
        step("tls");
        assertStrangerWasRefused();
        stranger.close(); // it shares an address with the applications, so it would count as one
        // without TLS
        desk.assertRefused(
                "mqadmin switchCheck", "connected without TLS.*Next step: mqadmin switchFinish");
        traffic.redeployInTurn(site(NODES, ThreeNodes.optionsOfApachesClient(folder)));

        desk.assertPrints(block("switch-finish").strip(), "The switch is finished");

        assertEquals("none,none,none", desk.askAsStranger(SPREAD, "127.0.0.1>mq1:10911"));
        desk.assertPrints("mqadmin closeCheck", "The nodes are closed");
        desk.run(
                "files",
                "! grep -r '^old\\|^trusted\\|^tlsServerMode' cluster/admin/context.conf* cluster/mq?/node.conf machines/mq?/var/lib/apogeemq/mq?/node.conf");
        desk.assertPrints("mqadmin getBrokerConfig -b mq1:10911", "tlsServerMode += +enforcing");
        check();
        desk.run("doctor", "mqadmin doctor || { sleep 30; mqadmin doctor; }");
    }

    /** A server that starts, or a slave, may turn a request away for another reason. */
    private void assertStrangerWasRefused() {
        List<String> answers = stranger.out();
        assertEquals(
                List.of(),
                answers.stream().filter(it -> it.matches(".* (0|1[0-2]|19|2[01])")).toList());
        for (String server :
                RELEASE == 4
                        ? List.of("20911", "mq1", "mq2", "mq3")
                        : List.of("20911", "18080", "mq1", "mq2", "mq3")) {
            assertTrue(
                    answers.stream().anyMatch(it -> it.contains(server) && !it.endsWith("none")),
                    answers::toString);
        }
    }

    @Test
    @Order(11)
    void nothingIsLostOrOvertakenAndSendsHaveFailedOnlyInAPauseOrAfterAKill() {
        for (Traffic each : allTraffic()) {
            List<Traffic.Row> rows = each.finish(group -> true);
            Traffic.assertUnnoticed(rows);
            for (Traffic.Row row : rows) {
                row.cells()
                        .forEach(
                                (step, cell) ->
                                        assertTrue(
                                                cell.failed == 0
                                                        || step.matches("ordered|death")
                                                        || (row.way() == Way.SELECTOR
                                                                && step.matches("back|forth")),
                                                () ->
                                                        row.name()
                                                                + " at "
                                                                + step
                                                                + ": "
                                                                + cell.firstFailure));
            }
            each.applications()
                    .forEach(it -> assertEquals(List.of(), each.tallyOf(it).overtakenInAnyQueue()));
        }
    }

    /** Each of them asks both kinds of broker. */
    private void assertToolsWork() {
        String script =
                """
            for command in status clusterList 'topicList --long' groupList consumerProgress statsAll dlqList \
                'topicStatus -t %1$s' 'consumerConnection -g %3$s' 'consumerProgress -g %3$s' \
                'consume -t %1$s --last 1' 'resetOffsetByTime -g stopped -t %2$s -s now --dryRun'; do
                mqadmin $command >&2 || echo "$command"
            done
            """
                        .formatted(SPREAD, SINGLE, NAMESPACE + "apache4-push");
        assertEquals("", desk.run("tools", script), "these have failed");
    }

    private static Stream<String> topics() {
        return APPLICATIONS.stream()
                .flatMap(it -> TOPICS.stream().map((NAMESPACE + it.prefix())::concat));
    }

    private Application.Site site(String nameServers, List<String> options) {
        var site =
                new Application.Site(desk.host, nameServers, "", SHOP, options)
                        .besideApache(RELEASE)
                        .pausing(500);
        return RELEASE == 4 ? site.with("-Dtraffic.namespace=shop") : site;
    }

    private Application.Site sdkAt(String endpoints) {
        return new Application.Site(desk.host, "", endpoints, SHOP, List.of(desk.names))
                .ordered()
                .pausing(500);
    }

    private List<Traffic> allTraffic() {
        return ofSdk == null ? List.of(traffic) : List.of(traffic, ofSdk);
    }

    private void step(String name) {
        allTraffic().forEach(it -> it.step(name));
    }

    private void check() {
        allTraffic().forEach(Traffic::check);
    }

    private static long routeWait() {
        return INTERVAL.multipliedBy(4).toSeconds();
    }

    /** Clients that fetch routes often let the manual's waits be shorter. */
    private static String block(String procedure) throws IOException {
        String block =
                Procedures.byName()
                        .get(procedure)
                        .get(0)
                        .replace("192.0.2.9:9876", OLD_NAME_SERVER);
        return INTERVAL.equals(Application.DEFAULT_INTERVAL)
                ? block
                : block.replace(
                                "mqadmin topicSwitch",
                                "mqadmin topicSwitch --routeWait " + routeWait())
                        .replace("mqadmin switchFinish", "mqadmin switchFinish --quiet 90");
    }

    private void follow(String procedure) throws IOException {
        desk.run(procedure, block(procedure));
    }
}
