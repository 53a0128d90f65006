package io.apogeemq.console.change;

import static io.apogeemq.console.ConsoleCluster.ROOT;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.Quota;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.Http;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The actions on topics, groups and users over HTTP, on two brokers with access control. */
@Live
class ActionsTest {
    private static final String PASSWORD = "s3cr3t-of-a-test";

    private static ConsoleCluster cluster;
    private static AdminClient admin;
    private static List<String> brokers;
    private static Http api;

    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        Path file =
                Files.writeString(
                        home.resolve("plain_acl.yml"),
                        "accounts:\n- accessKey: from-file\n  secretKey: passw0rd-in-a-file\n");
        String[] settings = {"aclEnable=true", "plainAclFile=" + file};
        cluster = ConsoleCluster.guarded(home, settings);
        cluster.startBroker("broker-b", settings);
        admin = cluster.admin();
        brokers = admin.cluster().masters().stream().map(BrokerNode::address).toList();
        api = new Http(cluster.console().url() + "/api/v1").as(ROOT);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void createsATopicWithAQuotaAndAttributes() {
        api.json(
                "/topics",
                "topic=limited&queues=2&messagesPerSecond=50&bytesPerSecond=none&attributes=dedup.window%3D10m");

        assertEquals(
                Map.of(Quota.MESSAGES, "50", "dedup.window", "10m"),
                topic(1, "limited").attributes());
        assertRefused(400, "known are", api.post("/topics", "topic=odd&attributes=colour%3Dred"));
    }

    @Test
    void anEditOfATopicKeepsWhatItDoesNotNameOnEachBroker() {
        TopicConfig onA =
                TopicConfig.of("edited", 2, 2, QueuePermission.READ_WRITE | QueuePermission.INHERIT)
                        .withTopicSysFlag(TopicConfig.UNIT)
                        .withAttributes(
                                Map.of(
                                        "dedup.window",
                                        "1m",
                                        "dedup.by",
                                        "key",
                                        Quota.BYTES,
                                        "1MiB"));
        TopicConfig onB = TopicConfig.of("edited", 5, 5, QueuePermission.READ_WRITE);
        cluster.createTopic("edited", 1);
        admin.topics().update(brokers.get(0), onA);
        admin.topics().update(brokers.get(1), onB);

        JsonObject done =
                api.json(
                        "/topics/edited/settings",
                        "{\"writable\":false,\"messagesPerSecond\":7,\"bytesPerSecond\":\"none\",\"attributes\":{\"dedup.by\":\"\"}}");

        assertEquals(List.of("broker-a", "broker-b"), done.arrayOrEmpty("brokers").toStrings());
        assertEquals(
                onA.withPerm(QueuePermission.READ | QueuePermission.INHERIT)
                        .withAttributes(Map.of("dedup.window", "1m", Quota.MESSAGES, "7")),
                topic(0, "edited"));
        assertEquals(
                onB.withPerm(QueuePermission.READ).withAttributes(Map.of(Quota.MESSAGES, "7")),
                topic(1, "edited"));
    }

    @Test
    void aShorterRetentionDropsUnconsumedMessagesOnlyWithConsent() {
        cluster.createTopic("brief", 1);
        String path = "/topics/brief/settings";
        api.json("/topics/brief/messages", "body=old");
        long sent = System.currentTimeMillis();
        await().until(() -> System.currentTimeMillis() > sent + 1000);

        assertTrue(api.post(path, "attributes=retention%3D1s").body().contains("would drop 1 "));

        api.json(path, "attributes=retention%3D1s&dropUnconsumed=true");
        assertEquals(topic(0, "brief").attributes(), topic(1, "brief").attributes());
    }

    @Test
    void aChangeTakesOnlyAPlausibleTime() {
        cluster.createTopic("timed", 1);
        api.json("/groups", "group=timed");
        api.json("/topics/timed/messages", "body=unread");
        String reset = "/groups/timed/reset?topic=timed&to=time&time=";

        for (String number : List.of("2026", "3600", "7798736400000", "202701010800000")) {
            assertRefused(400, "no plausible time", api.get(reset + number));
            for (String action : List.of("/dlq/timed/dismiss", "/dlq/timed/redrives")) {
                assertRefused(400, "no plausible time", api.post(action, "from=" + number));
                assertRefused(400, "no plausible time", api.post(action, "to=" + number));
            }
            api.json("/dlq/timed?from=" + number);
        }
        assertEquals(1, api.json(reset + "latest").requireLong("skipped"));
        assertEquals(0, api.json(reset + "earliest").requireLong("skipped"));
    }

    @Test
    void anEditHidesQueuesOnlyWithConsentAndRefusesBadInput() {
        cluster.createTopic("shrunk", 4);
        String path = "/topics/shrunk/settings";

        assertRefused(409, "hideQueues", api.post(path, "readQueueNums=2&writeQueueNums=2"));
        assertRefused(409, "hideQueues", api.post(path, "writeQueueNums=5"));
        assertRefused(400, "from 1 to", api.post(path, "writeQueueNums=1&messagesPerSecond=fast"));
        assertRefused(
                400, "without commas", api.post(path, "attributes=dedup.by%3Did,-dedup.window"));
        assertRefused(404, "does not exist", api.post("/topics/absent/settings", "writable=true"));
        assertEquals(
                TopicConfig.of("shrunk", 4, 4, QueuePermission.READ_WRITE), topic(0, "shrunk"));

        api.json(path, "writeQueueNums=2");
        api.json(path, "readQueueNums=2&hideQueues=true");
        assertEquals(
                TopicConfig.of("shrunk", 2, 2, QueuePermission.READ_WRITE), topic(0, "shrunk"));
    }

    @Test
    void anEditGivesASpreadTopicNoPromiseOfOneReplicaSet() {
        cluster.createTopic("everywhere", 1);

        assertRefused(
                409,
                "2 replica sets",
                api.post("/topics/everywhere/settings", "attributes=message.type%3DFIFO"));
    }

    @Test
    void anEditOfAnOrderedTopicAddsNoBrokerToItsOrder() {
        createOrdered("inTurn");

        api.json("/topics/inTurn/settings", "readQueueNums=3&writeQueueNums=3");

        assertEquals("broker-a:3", admin.topics().orderOf("inTurn"));
    }

    @Test
    void anOrderThatTheUserMayNotChangeIsAWarningThatReachesTheBrowser() {
        createOrdered("rented");
        Credentials user =
                cluster.createUser(
                        "renter", Rule.allow(Resource.parse("Topic:rented"), Action.values()));

        var answer =
                cluster.http()
                        .signedIn(user)
                        .post(
                                "/topics/rented/settings",
                                "readQueueNums=3&writeQueueNums=3",
                                "HX-Request",
                                "true");

        assertEquals(3, topic(0, "rented").writeQueueNums());
        assertEquals(200, answer.statusCode(), answer::body);
        String warning = answer.headers().firstValue("Apogee-Warning").orElse("");
        assertTrue(warning.contains("updateOrderConf"), warning);
    }

    private static void createOrdered(String name) {
        cluster.createTopic(name, 2);
        brokers.forEach(it -> admin.topics().update(it, topic(0, name).withOrder(true)));
        admin.topics().mergeOrder(name, Map.of("broker-a", 2));
    }

    @Test
    void createsEditsAndDeletesAGroup() {
        api.json("/groups", "group=lived&retryMaxTimes=3&attributes=team%3Dpay");
        assertRefused(409, "exists", api.post("/groups", "group=lived"));
        assertRefused(400, "no good", api.post("/groups", "group=no+good"));
        SubscriptionGroupConfig onB =
                group(1, "lived").orElseThrow().toBuilder()
                        .groupRetryPolicy(new GroupRetryPolicy.Exponential(1000, 9000, 3))
                        .retryQueueNums(2)
                        .build();
        admin.groups().update(brokers.get(1), onB);

        api.json("/groups/lived/settings", "consumeEnable=false&messagesPerSecond=9");

        assertEquals(3, onB.retryMaxTimes());
        assertEquals(
                onB.toBuilder()
                        .consumeEnable(false)
                        .attributes(Map.of("team", "pay", Quota.MESSAGES, "9"))
                        .build(),
                group(1, "lived").orElseThrow());
        assertRefused(404, "livid", api.post("/groups/livid/settings", "retryMaxTimes=1"));

        cluster.createTopic("%DLQ%lived", 1);
        assertRefused(400, "type", api.post("/groups/lived/delete", "confirm=livid"));
        try (Producer producer =
                Producer.builder().connections(admin.connections()).group("senders").build()) {
            producer.send(Message.of("%DLQ%lived", new byte[1]));
        }
        assertRefused(409, "dropUnconsumed", api.post("/groups/lived/delete", "confirm=lived"));
        api.json("/groups/lived/delete", "confirm=lived&dropUnconsumed=true");

        assertTrue(group(0, "lived").isEmpty() && group(1, "lived").isEmpty());
        assertTrue(admin.topics().findRoute("%DLQ%lived").isEmpty());
        assertEquals(404, api.get("/groups/lived").statusCode());
    }

    @Test
    void pausesAndResumesOneTopicOrAll() {
        api.json("/groups", "group=resting");
        for (String topic : List.of("first", "second")) {
            cluster.createTopic(topic, 1);
            admin.cluster().contents(brokers.get(0)).commit("resting", topic, 0, 0);
        }

        api.json("/groups/resting/pause", "");
        assertEquals(Set.of("first", "second", "%RETRY%resting"), paused("resting"));

        assertRefused(404, "frist", api.post("/groups/resting/resume", "topic=frist"));
        api.json("/groups/resting/resume", "topic=first");
        assertEquals(Set.of("second", "%RETRY%resting"), paused("resting"));

        api.json("/groups/resting/resume", "");
        api.json("/groups/resting/pause", "topic=first&keepRetries=true");
        assertEquals(Set.of("first"), paused("resting"));
    }

    @Test
    void rightsOnOneGroupAreEnoughToEditPauseAndResumeIt() {
        cluster.createTopic("own", 1);
        api.json("/groups", "group=owned");
        Http owner =
                new Http(api.base())
                        .as(
                                cluster.createUser(
                                        "owner",
                                        Rule.allow(Resource.parse("Group:owned"), Action.values()),
                                        Rule.allow(Resource.parse("Topic:own"), Action.SUB)));

        owner.json("/groups/owned/settings", "retryMaxTimes=2");
        owner.json("/groups/owned/pause", "topic=own");
        assertEquals(Set.of("own", "%RETRY%owned"), paused("owned"));
        owner.json("/groups/owned/resume", "topic=own");

        assertEquals(Set.of(), paused("owned"));
        assertEquals(2, group(0, "owned").orElseThrow().retryMaxTimes());
    }

    @Test
    void aUserWhoMayOnlyLookChangesNothing() {
        cluster.createTopic("watched", 1);
        api.json("/groups", "group=watchers");
        try (var producer =
                Producer.builder()
                        .nameServers(cluster.nameServers())
                        .credentials(ROOT)
                        .group("shop")
                        .sendTimeout(Deadline.LONG)
                        .build()) {
            IntStream.range(0, 2)
                    .forEach(i -> producer.send(Message.builder("watched").body("x").build()));
        }
        Http viewer =
                new Http(api.base())
                        .as(
                                cluster.createUser(
                                        "viewer",
                                        Rule.allow(Resource.ANY, Action.GET, Action.LIST)));

        Map.ofEntries(
                        Map.entry("/topics", "topic=planted&messagesPerSecond=1"),
                        Map.entry("/topics/watched/settings", "writable=false"),
                        Map.entry("/groups", "group=planted"),
                        Map.entry("/groups/watchers/settings", "consumeEnable=false"),
                        Map.entry("/groups/watchers/pause", "topic=watched"),
                        Map.entry("/groups/watchers/resume", ""),
                        Map.entry(
                                "/groups/watchers/skip",
                                "topic=watched&brokerName=broker-a&queueId=0&offset=0"),
                        Map.entry("/groups/watchers/delete", "confirm=watchers"),
                        Map.entry("/users", "user=planted&password=" + PASSWORD),
                        Map.entry("/users/viewer", "type=super"),
                        Map.entry("/users/viewer/rules", "resource=Topic:x&actions=All"),
                        Map.entry("/users/root/rules/delete", "resource=*"),
                        Map.entry("/users/root/delete", "confirm=root"))
                .forEach((path, form) -> assertRefused(403, "viewer", viewer.post(path, form)));

        assertTrue(topic(0, "watched").isWritable());
        assertEquals(Optional.of(SubscriptionGroupConfig.named("watchers")), group(0, "watchers"));
        assertEquals(Set.of(), paused("watchers"));
    }

    @Test
    void aTenantNeitherSeesNorChangesWhatAnotherHas() {
        cluster.createTopic("two%orders", 1);
        api.json("/groups", "group=two%25billing");
        admin.cluster().contents(brokers.get(0)).commit("two%billing", "two%orders", 0, 0);
        Http tenant =
                new Http(api.base())
                        .as(
                                cluster.createUser(
                                        "one",
                                        Rule.allow(Resource.parse("Topic:one%*"), Action.values()),
                                        Rule.allow(
                                                Resource.parse("Group:one%*"), Action.values())));
        tenant.json("/groups", "group=one%25billing");
        String group = "/groups/two%25billing";
        String topic = "/topics/two%25orders";
        String place = "topic=two%25orders&brokerName=broker-a&queueId=0";
        api.json(group + "/charts");
        api.json(topic + "/charts");

        Stream.of(
                        tenant.get(group + "/charts"),
                        tenant.get(topic + "/charts"),
                        tenant.get(group + "/members"),
                        tenant.get(group + "/skip?" + place),
                        tenant.get("/groups/one%25billing/skip?" + place),
                        tenant.post(group + "/skip", place + "&offset=0"),
                        tenant.post(group + "/pause", "topic=two%25orders"),
                        tenant.post(group + "/resume", ""),
                        tenant.post(group + "/settings", "consumeEnable=false"),
                        tenant.post(group + "/delete", "confirm=two%25billing"),
                        tenant.post(topic + "/settings", "writable=false"))
                .forEach(it -> assertEquals(403, it.statusCode(), it.uri() + ": " + it.body()));
    }

    @Test
    void saysWhereAChangeWasMadeIfOneBrokerRefuses() {
        cluster.createTopic("split", 1);
        Credentials user = cluster.createUser("half", Rule.allow(Resource.ANY, Action.values()));
        admin.users()
                .putRules(
                        brokers.get(1),
                        "half",
                        List.of(Rule.deny(Resource.parse("Topic:split"), Action.CREATE)));

        var answer = new Http(api.base()).as(user).post("/topics/split/settings", "writable=false");

        assertRefused(502, "Done on broker-a. Failed on broker-b: ", answer);
        assertFalse(topic(0, "split").isWritable());
        assertTrue(topic(1, "split").isWritable());
    }

    @Test
    void goesOnWithoutAMissingBrokerOnlyWithConsent(@TempDir Path home) {
        try (var open = new ConsoleCluster(home)) {
            open.startBroker("broker-b");
            open.http().json("/api/v1/groups", "group=left");
            open.stopBroker("broker-b");
            Deadline.await(
                    () -> open.admin().cluster().masters().size() == 1,
                    () -> "broker-b is registered");
            String path = "/api/v1/groups/left/settings";

            assertRefused(503, "nothing was done", open.http().post(path, "retryMaxTimes=1"));
            JsonObject done = open.http().json(path, "retryMaxTimes=1&partial=true");

            assertEquals(List.of("broker-a"), done.arrayOrEmpty("brokers").toStrings());
            assertEquals(
                    List.of("broker 'broker-b' has left the cluster"),
                    done.arrayOrEmpty("problems").toStrings());
        }
    }

    @Test
    void aUserWhoseNameIsDotsHasAPage() {
        var pages = cluster.http().signedIn(ROOT);
        for (String name : List.of("..", ".", "~..")) {
            api.json("/users", "user=" + name + "&password=" + PASSWORD);
            String path = "/users/%7E" + name.replace("~", "%7E");

            assertTrue(pages.text("/users").contains("href=\"" + path + "\""), name);
            assertTrue(pages.text(path).contains(path + "/delete"), name);
            api.json(path + "/delete", "confirm=" + name);
        }
    }

    @Test
    void createsChangesAndDeletesAUser() {
        api.json("/users", "user=ann&password=" + PASSWORD);
        assertRefused(409, "exists", api.post("/users", "user=ann&password=other"));
        assertTrue(maySignIn("ann", PASSWORD));

        api.json("/users/ann", "password=next-one&rotation=start");
        assertTrue(maySignIn("ann", PASSWORD) && maySignIn("ann", "next-one"));
        api.json("/users/ann", "rotation=finish");
        api.json("/users/ann", "type=super");
        assertTrue(maySignIn("ann", "next-one") && !maySignIn("ann", PASSWORD));

        api.json("/users/ann", "enabled=false");
        UserInfo ann = admin.users().find(brokers.get(1), "ann").orElseThrow();
        assertTrue(ann.isSuper() && !ann.isEnabled());

        api.json("/users/ann/delete", "confirm=ann");
        assertRefused(404, "ann", api.post("/users/ann", "enabled=true"));
    }

    @Test
    void aRuleReplacesAnotherOnlyWithConsent() {
        cluster.createUser("ruled");
        String path = "/users/ruled/rules";
        Resource orders = Resource.parse("Topic:orders");
        api.json(path, "resource=Topic:orders&actions=Pub");
        api.json(
                path,
                "resource=Topic:orders&actions=Get&decision=deny&fallback=true&sourceIps=10.0.0.0/8");

        assertRefused(
                409,
                "Allow Pub on Topic:orders",
                api.post(path, "resource=Topic:orders&actions=Sub"));
        assertRefused(400, "orders", api.post(path, "resource=orders&actions=Sub"));
        assertRefused(
                400, "no address", api.post(path, "resource=Topic:x&actions=Sub&sourceIps=+"));
        api.json(path, "resource=Topic:orders&actions=Pub&actions=Sub&replace=true");
        api.json(path + "/delete", "resource=Topic:orders&fallback=true");

        assertEquals(
                List.of(Rule.allow(orders, Action.PUB, Action.SUB)),
                admin.users().rules(brokers.get(1), "ruled"));
    }

    @Test
    void protectsAccountsOfFilesAndTheVisitorsOwn() {
        assertRefused(400, "plain_acl.yml", api.post("/users/from-file", "enabled=false"));
        assertRefused(
                400, "plain_acl.yml", api.post("/users/from-file/delete", "confirm=from-file"));
        String page = cluster.http().signedIn(ROOT).text("/users/from-file");
        assertTrue(page.contains("read-only here") && !page.contains("data-open=\"delete\""), page);

        assertRefused(409, "lock yourself out", api.post("/users/root", "enabled=false"));
        assertRefused(409, "lock yourself out", api.post("/users/root", "type=normal"));
        assertRefused(409, "lock yourself out", api.post("/users/root/delete", "confirm=root"));
    }

    @Test
    void noRefusalRepeatsAPassword() {
        for (HttpResponse<String> answer :
                List.of(
                        api.post("/users?password=" + PASSWORD, "user=leaky"),
                        api.post("/users", "user=leaky&type=boss&password=" + PASSWORD),
                        api.post("/users", "user=leaky&password=" + PASSWORD + "%zz"),
                        api.post("/users", "user=leaky&password=" + PASSWORD.repeat(100)),
                        api.post("/users", "{\"user\":\"leaky\",\"password\":\"" + PASSWORD),
                        api.post(
                                "/users",
                                "{\"user\":\"leaky\",\"password\":[\"" + PASSWORD + "\"]}"),
                        api.post("/users", "{\"user\":\"leaky\",\"password\":" + PASSWORD + "}"))) {
            assertEquals(400, answer.statusCode(), answer::body);
            assertFalse(answer.body().contains(PASSWORD.substring(0, 5)), answer::body);
        }
        assertTrue(admin.users().find(brokers.get(0), "leaky").isEmpty());
    }

    private static void assertRefused(int status, String part, HttpResponse<String> answer) {
        assertEquals(status, answer.statusCode(), () -> answer.uri() + ": " + answer.body());
        assertTrue(answer.body().contains(part), answer::body);
    }

    private static TopicConfig topic(int broker, String name) {
        return admin.cluster().contents(brokers.get(broker)).topic(name).orElseThrow();
    }

    private static Optional<SubscriptionGroupConfig> group(int broker, String name) {
        return admin.groups().config(brokers.get(broker), name);
    }

    private static Set<String> paused(String group) {
        return admin.flowControl().pausedTopics(brokers.get(1), group);
    }

    private static boolean maySignIn(String name, String password) {
        try (var user =
                AdminClient.connect(cluster.nameServers(), new Credentials(name, password))) {
            return Asked.of(
                            name,
                            () ->
                                    new Inspections(user.connections(), Deadline.LONG)
                                            .identity(brokers.get(1)))
                    .answer()
                    .filter(it -> it.user().equals(name))
                    .isPresent();
        }
    }
}
