package io.apogeemq.console;

import static io.apogeemq.console.ConsoleCluster.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.MqAdmin;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.access.AuditLog;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two teams share a cluster, and each has rights only on its prefix. */
@Live
class TeamsTest {
    @TempDir static Path home;
    private static ConsoleCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = ConsoleCluster.guarded(home);
        cluster.startBroker("broker-b");
        addTeam("pay");
        addTeam("ship");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void neitherSeesANameAFigureOrABodyOfTheOther() throws IOException {
        new TwoTeams(cluster.nameServers(), ClientTls.ofProcess(), cluster.http(), home)
                .assertNeitherSeesTheOther();
    }

    @Test
    void aTeamAppliesOnlyWhatItsRulesAllow() throws IOException {
        for (String text :
                List.of(
                        "topics: {ship-planted: {queues: 1}}",
                        "groups: {ship-billing: {retryMaxTimes: 1}}",
                        "settings: {maxMessageSize: 1m}",
                        "users: {planted: {passwordFile: pay.secret}}")) {
            assertEquals(1, apply("pay", text), text);
        }
        assertTrue(cluster.admin().topics().findRoute("ship-planted").isEmpty());
    }

    @Test
    void aTeamAsksAboutItselfAndRotatesItsPassword() throws IOException {
        addTeam("crm");
        for (String command :
                List.of(
                        "getUser -u crm",
                        "getAcl -s User:crm",
                        "explainAccess -u crm -a Pub -r Topic:crm-orders",
                        "updateUser -u crm --rotate -p the-next-passw0rd",
                        "updateUser -u crm --finishRotation")) {
            assertEquals(0, mqadmin(contextOf("crm"), command), command);
        }
        assertEquals(1, mqadmin(contextOf("crm"), "getAcl -s User:pay"));
    }

    @Test
    void aTeamStoresNoModeForAnInventedTopic() throws IOException {
        Credentials user = addTeam("modes");
        try (AdminClient team =
                AdminClient.connect(cluster.nameServers(), it -> it.credentials(user))) {
            var mode = new Setting("consume mode", "invented", "modes-billing", "PULL 0");
            String master = team.cluster().masters().get(0).address();
            assertEquals(
                    ResponseCode.NO_PERMISSION,
                    assertThrows(
                                    BrokerRefusedException.class,
                                    () -> team.growth().putSettings(master, List.of(mode)))
                            .code());
        }
    }

    @Test
    void aTeamLearnsThatOthersReadItsTopicButNotWho() throws IOException {
        Http browser = cluster.http().signedIn(addTeam("feed"));
        String master = cluster.admin().cluster().masters().get(0).address();
        browser.json("/api/v1/topics/feed-orders/messages", "hello");
        cluster.admin().groups().update(master, SubscriptionGroupConfig.named("stranger"));
        cluster.admin().cluster().contents(master).commit("stranger", "feed-orders", 0, 0);

        for (String page :
                List.of("/topics/feed-orders/consumers", "/topics/feed-orders/deletion")) {
            String text = browser.text(page);
            assertTrue(
                    text.contains("One group of another user reads") && !text.contains("stranger"),
                    text);
        }
    }

    @Test
    void aConsumerThatLosesItsPasswordWhileItWaitsIsBlamedForNoRight() throws IOException {
        Credentials user = addTeam("turn");
        Http root = cluster.http().as(ROOT);
        var received = new AtomicInteger();
        try (var traffic = new Traffic(cluster.admin(), cluster.nameServers(), user);
                PushConsumer consumer =
                        traffic.consumer("turn-billing", "turn-orders")
                                .listener(
                                        any -> {
                                            received.incrementAndGet();
                                            return ConsumeResult.SUCCESS;
                                        })
                                .build();
                var log = new CapturedLog(AuditLog.LOGGER)) {
            traffic.send("turn-orders", "first");
            Deadline.await(() -> received.get() > 0, () -> consumer.group() + " got nothing");
            root.json("/api/v1/users/turn", "rotation=start&password=the-next-password");
            traffic.send("turn-orders", "second");
            assertTrue(root.text("/api/v1/users/turn").contains("127.0.0.1 in group 'shop'"));
            assertEquals(
                    409,
                    root.post("/api/v1/users/turn", "rotation=finish&whenUnused=true")
                            .statusCode());

            root.json("/api/v1/users/turn", "rotation=finish");
            root.json("/api/v1/topics/turn-orders/messages", "wakes a pull");

            Deadline.await(
                    () -> log.lines().toString().contains("sign with its present password"),
                    log.lines()::toString);
            String said = log.lines() + root.text("/api/v1/doctor");
            assertFalse(said.contains("needs Sub"), said);
        }
    }

    @Test
    void theAuditLogHasSignInsAndReadsButNoRefusalOfATeamThatOnlyLooks() throws IOException {
        Credentials ads = addTeam("ads");
        try (var log = new CapturedLog(AuditLog.LOGGER);
                Console console = cluster.startConsole(ConsoleConfig.onLoopback(0))) {
            var http = new Http(console.url());
            assertEquals(
                    401, http.signIn(new Credentials("mistyped-password", "wrong")).statusCode());
            Http browser = http.signedIn(ads);
            browser.json("/api/v1/topics/ads-orders/messages", "hello");
            for (String page :
                    List.of(
                            "/api/v1/doctor",
                            "/",
                            "/topics",
                            "/groups",
                            "/dlq",
                            "/timers",
                            "/transactions",
                            "/groups/ads-billing")) {
                browser.text(page);
            }
            for (String command :
                    List.of(
                            "status",
                            "groupList",
                            "topicList --long",
                            "consumerProgress",
                            "statsAll")) {
                assertEquals(0, mqadmin(contextOf("ads"), command), command);
            }
            for (int i = 0; i < 5; i++) {
                assertTrue(browser.text("/topics/ads-orders/messages?text=hel").contains("hello"));
            }

            Deadline.await(
                    () ->
                            log.lines().stream()
                                    .anyMatch(
                                            it ->
                                                    it.matches(
                                                            ".*\"read\",\"user\":\"ads\",\"address\":\"127.0.0.1\".*\"topic\":\"ads-orders\".*")),
                    log.lines()::toString);
            String lines = String.join("\n", log.lines());
            assertTrue(
                    lines.contains("\"sign-in\",\"user\":\"ads\",\"address\":\"127.0.0.1\""),
                    lines);
            assertTrue(lines.contains("\"sign-in-refused\"") && !lines.contains("mistyped"), lines);
            assertFalse(lines.contains("\"refused\",\"user\":\"ads\""), lines);
            assertTrue(
                    log.lines().stream()
                                    .filter(it -> it.contains("\"read\",\"user\":\"ads\""))
                                    .count()
                            < 5,
                    lines);
        }
    }

    @Test
    void withThreeThousandTopicsATeamsPagesCostNoMoreThanTheAdministrators(@TempDir Path large) {
        try (var company = ConsoleCluster.guarded(large)) {
            company.createTopic("pay-orders", 1);
            company.admin()
                    .cluster()
                    .contents(company.admin().cluster().masters().get(0).address())
                    .updateTopics(
                            IntStream.range(0, 3000)
                                    .mapToObj(
                                            it ->
                                                    TopicConfig.named(
                                                                    (it % 2 == 0 ? "pay-" : "ship-")
                                                                            + it)
                                                            .withQueueNums(1, 1))
                                    .toList());
            Deadline.await(
                    () -> company.admin().topics().names().size() > 3000,
                    () -> "routes are missing");

            long ofTeam = requestsForThePages(company, company.createUser("pay", rulesOf("pay")));
            long ofAdministrator = requestsForThePages(company, ROOT);

            assertTrue(
                    ofTeam > 0 && ofTeam <= ofAdministrator,
                    ofTeam + " requests against " + ofAdministrator);
        }
    }

    private static long requestsForThePages(ConsoleCluster company, Credentials user) {
        long before = company.requestsServed();
        try (Console console = company.startConsole(ConsoleConfig.onLoopback(0))) {
            Http browser = new Http(console.url()).signedIn(user);
            List.of(
                            "/api/v1/doctor",
                            "/",
                            "/topics",
                            "/topics/pay-orders",
                            "/groups",
                            "/dlq",
                            "/timers",
                            "/transactions",
                            "/search?q=pay")
                    .forEach(browser::text);
        }
        return company.requestsServed() - before;
    }

    private static Credentials addTeam(String name) throws IOException {
        Credentials user = cluster.createUser(name, rulesOf(name));
        Path secret = Files.writeString(home.resolve(name + ".secret"), user.secretKey());
        Map<String, String> ofRoot =
                Map.of(
                        "NAMESRV_ADDR",
                        cluster.nameServers(),
                        "ROCKETMQ_ACCESS_KEY",
                        ROOT.accessKey(),
                        "ROCKETMQ_SECRET_KEY",
                        ROOT.secretKey());
        assertEquals(
                0,
                mqadmin(
                        ofRoot,
                        "writeContext -u %s --passwordFile %s --dir %s"
                                .formatted(name, secret, home.resolve(name))));
        assertFalse(
                Files.readString(home.resolve(name).resolve("context.conf"))
                        .contains(ROOT.secretKey()));
        String file =
                """
                topics: {TEAM-orders: {queues: 2, quota.messagesPerSecond: 5000}}
                groups: {TEAM-billing: {retryMaxTimes: 5}, TEAM-popping: {consumeModes: {TEAM-orders: POP}}}
                """;
        assertEquals(0, apply(name, file.replace("TEAM", name)));
        return user;
    }

    private static Rule[] rulesOf(String team) {
        return Stream.of("Topic:", "Group:", "Topic:%DLQ%")
                .map(it -> Rule.allow(Resource.parse(it + team + "-*"), Action.values()))
                .toArray(Rule[]::new);
    }

    private static int apply(String team, String text) throws IOException {
        return mqadmin(
                contextOf(team),
                "apply -f " + Files.writeString(Files.createTempFile(home, team, ".yaml"), text));
    }

    private static Map<String, String> contextOf(String team) {
        return Map.of("APOGEE_CONTEXT", home.resolve(team).toString());
    }

    private static int mqadmin(Map<String, String> environment, String line) {
        return MqAdmin.run(line.split(" "), System.out, System.out, environment);
    }
}
