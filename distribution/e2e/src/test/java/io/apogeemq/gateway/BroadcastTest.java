package io.apogeemq.gateway;

import static io.apogeemq.gateway.Listener.broadcasting;
import static io.apogeemq.gateway.Listener.letItAge;
import static io.apogeemq.gateway.Listener.metric;
import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.bodies;
import static io.apogeemq.gateway.Stubs.handle;
import static io.apogeemq.gateway.Stubs.message;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.Message;
import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Received;
import io.apogeemq.grpc.Gateway;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups with {@code broadcast=true} on two masters that stay. Each test has a topic and a group of one name. */
@Live
class BroadcastTest {
    @TempDir static Path directory;
    private static GatewayCluster cluster;
    private static BrokerServer a;
    private static BrokerServer b;
    private static Gateway gateway;
    private static Stubs sender;

    @BeforeAll
    static void start() {
        cluster = new GatewayCluster(directory, Credentials.NONE);
        a = cluster.master("a");
        b = cluster.master("b");
        gateway = cluster.gatewayOf(a);
        sender = new Stubs(gateway);
    }

    @AfterAll
    static void stop() {
        sender.close();
        cluster.close();
    }

    private static String create(
            SubscriptionGroupConfig.Builder settings, int queues, BrokerServer... masters) {
        SubscriptionGroupConfig group = settings.build();
        cluster.admin.groups().update(a.address(), group);
        cluster.admin.groups().update(b.address(), group);
        return cluster.topic(group.groupName(), queues, masters);
    }

    private static void send(String topic, String... bodies) {
        List.of(bodies).forEach(it -> sender.send(message(topic, it)));
    }

    /** A client begins at the end of a queue that has nothing newer, so that end must be up to date. */
    private static void sendEarlier(String topic, String... bodies) {
        send(topic, bodies);
        letItAge();
    }

    /** The rows of offsets of a group's clients. */
    private static List<String> kept(String group) {
        return cluster
                .admin
                .cluster()
                .contents(a.address())
                .offsetTable()
                .offsetTable()
                .keySet()
                .stream()
                .filter(it -> it.startsWith("~" + group + "~"))
                .toList();
    }

    @Test
    void everyClientGetsAllFromItsStartAndLeavesNothing() throws InterruptedException {
        String name = create(broadcasting("All"), 2, a, b);
        sendEarlier(name, "old1", "old2", "old3", "old4");
        try (var first = Listener.start(gateway, name, name)) {
            sendEarlier(name, "1", "2", "3", "4");
            try (var second = Listener.start(gateway, name, name)) {
                send(name, "5", "6");

                first.expect(name, "1", "2", "3", "4", "5", "6");
                second.expect(name, "5", "6");

                assertEquals(Set.of(name), Set.copyOf(cluster.admin.topics().groups(name)));
                String shown =
                        cluster.servers.admin("consumerProgress")
                                + cluster.servers.admin("consumerConnection", "-g", name)
                                + cluster.admin.cluster().contents(a.address()).groups();
                assertTrue(shown.contains("BROADCASTING"), shown);
                assertFalse(shown.contains("~"), shown);
                a.metrics()
                        .collect(
                                it ->
                                        it.getDataPoints()
                                                .forEach(
                                                        point ->
                                                                assertFalse(
                                                                        point.getLabels()
                                                                                .toString()
                                                                                .contains("~"))));
                // A release that would never delete these rows ignores a key without '@'.
                assertEquals(2, kept(name).stream().filter(it -> !it.contains("@")).count());
                second.terminate();
            }
            first.terminate();
            Deadline.await(() -> kept(name).isEmpty(), () -> "kept: " + kept(name));
        }
    }

    @Test
    void aPushConsumerBeginsAtOnceInEachTopicWithItsOwnFilter() throws InterruptedException {
        String name = create(broadcasting("Tags"), 2, a);
        String later = cluster.topic("TagsLater", 1, a);
        try (var red = Listener.start(gateway, name, name);
                var blue = Listener.start(gateway, name, name)) {
            sendEarlier(later, "before the subscription");
            red.stubs.route(later);
            send(later, "after it");
            List.of("red", "blue")
                    .forEach(tag -> sender.send(message(name, tag, it -> it.setTag(tag))));

            red.expect(
                    red.from(name)
                            .setAutoRenew(true)
                            .setFilterExpression(filter(FilterType.TAG, "red")),
                    "red");
            blue.expect(
                    blue.from(name).setFilterExpression(filter(FilterType.SQL, "TAGS = 'blue'")),
                    "blue");
            red.expect(later, "after it");
        }
    }

    private static FilterExpression filter(FilterType type, String expression) {
        return FilterExpression.newBuilder().setType(type).setExpression(expression).build();
    }

    @Test
    void aFailedMessageComesAgainToItsClientOnlyAndIsThenDropped() throws InterruptedException {
        String name = create(broadcasting("Failing").retryMaxTimes(0), 1, a); // one is the least
        long dropped = metric(a, "apogee_broadcast_dropped");
        try (var failing = Listener.start(gateway, name, name);
                var healthy = Listener.start(gateway, name, name)) {
            send(name, "poison");

            String id = "";
            for (int attempt = 1; attempt <= 2; attempt++) {
                Message got = failing.stubs.receive(failing.from(name), 1).get(0);
                id = got.getSystemProperties().getMessageId();
                assertEquals(attempt, got.getSystemProperties().getDeliveryAttempt());
                assertCode(Code.OK, failing.stubs.change(name, name, handle(got), 0).getStatus());
            }
            Deadline.await(
                    () -> metric(a, "apogee_broadcast_dropped") == dropped + 1,
                    () -> "not dropped");
            send(name, "next");

            failing.expect(name, "next");
            healthy.expect(name, "poison", "next");
            awaitOutcome(id, "dropped for " + failing.stubs.id);
            String explained =
                    CommandLineRun.in(
                                    Map.of("NAMESRV_ADDR", cluster.servers.nameServers()),
                                    "explainConsumer",
                                    "-g",
                                    name)
                            .out();
            assertTrue(explained.contains("A failed message is retried"), explained);
            assertNoTopicOfFailures(name);
        }
    }

    @Test
    void withoutBroadcastingTheHistoryOfAnOrderlyGroupEndsWithItsDeadLetter()
            throws InterruptedException {
        String name =
                create(SubscriptionGroupConfig.builder("Shared").consumeMessageOrderly(true), 1, a);
        try (var client = Listener.start(gateway, name, name)) {
            client.expect(name);
            send(name, "poison");
            Message got = client.stubs.receive(client.from(name), 1).get(0);
            String id = got.getSystemProperties().getMessageId();

            assertCode(Code.OK, client.stubs.deadLetter(name, name, handle(got), id));

            assertFalse(awaitOutcome(id, "dead letter").contains("acknowledged"));
        }
    }

    /** Returns the history, once its last line has these words. */
    private static String awaitOutcome(String id, String words) {
        Map<String, String> environment = Map.of("NAMESRV_ADDR", cluster.servers.nameServers());
        Supplier<String> told =
                () -> CommandLineRun.in(environment, "queryMsgTraceById", "-i", id).out().strip();
        Deadline.await(() -> told.get().replaceAll(".*\n", "").contains(words), told);
        return told.get();
    }

    private static void assertNoTopicOfFailures(String name) {
        for (String topic :
                cluster.admin.cluster().contents(a.address()).topicTable().topics().keySet()) {
            assertFalse(
                    topic.contains("~")
                            || topic.equals("%DLQ%" + name)
                            || topic.startsWith("%RETRY%" + name + "_"),
                    topic);
        }
    }

    @Test
    void inAnOrderlyGroupAClientHoldsUpOnlyItself() throws InterruptedException {
        String name = create(broadcasting("Fifo").consumeMessageOrderly(true), 1, a);
        try (var stuck = Listener.start(gateway, name, name);
                var healthy = Listener.start(gateway, name, name)) {
            send(name, "1", "2", "3");

            Message first = stuck.stubs.receive(stuck.from(name).setBatchSize(1), 1).get(0);
            stuck.expect(name);
            assertEquals(
                    List.of("1", "2", "3"), bodies(healthy.stubs.receive(healthy.from(name), 3)));
            assertCode(
                    Code.OK,
                    stuck.stubs.deadLetter(
                            name, name, handle(first), first.getSystemProperties().getMessageId()));

            stuck.expect(name, "2", "3");
            awaitOutcome(
                    first.getSystemProperties().getMessageId(), "dropped for " + stuck.stubs.id);
            assertNoTopicOfFailures(name);
        }
    }

    @Test
    void clientsFollowATopicThatGrowsAndMoves() throws InterruptedException {
        String name = "Moving";
        cluster.admin.groups().update(a.address(), broadcasting(name).build());
        cluster.topic(name, 1, a);
        sendEarlier(name, "old");
        try (var client = Listener.start(gateway, name, name)) {
            send(name, "consumed");
            client.expect(name, "consumed");
            cluster.servers.admin("topicExpand", "-t", name, "-q", "2", "--routeWait", "0");
            sender.route(name);
            send(name, "1", "2");

            cluster.servers.admin(
                    "topicMove", "-t", name, "--to", "b", "--finish", "--routeWait", "0");

            client.expect(name, "1", "2");
        }
    }

    @Test
    void clientsReadANewReplicaSetFromItsFirstMessage() throws InterruptedException {
        String name = "Spreading";
        cluster.admin.groups().update(a.address(), broadcasting(name).build());
        cluster.topic(name, 1, a);
        try (var one = Listener.start(gateway, name, name);
                var other = Listener.start(gateway, name, name);
                var clients = new OurClients(cluster.servers.nameServers())) {
            cluster.servers.admin("topicExpand", "-t", name, "-b", "b", "--routeWait", "0");
            OurClients.send(clients.producer(), name, 0, 4);
            String[] all =
                    cluster.awaitStored(name, 4).stream()
                            .map(it -> new String(it.body(), UTF_8))
                            .toArray(String[]::new);
            assertEquals(2, cluster.stored(name).size());
            sender.route(name);

            one.expect(name, all);
            other.expect(name, all);
        }
    }

    @Test
    void aTopicThatIsCreatedLaterOrAgainIsReadFromItsFirstMessage() throws InterruptedException {
        String name = "Later";
        cluster.admin.groups().update(a.address(), broadcasting(name).build());
        try (var client = Listener.start(gateway, name, name)) {
            cluster.topic(name, 1, a);
            send(name, "1", "2");
            letItAge();
            client.moveTo(gateway);
            client.expect(name, "1", "2");

            cluster.servers.admin("deleteTopic", "--dropUnconsumed", "-c", "Cluster", "-t", name);
            cluster.topic(name, 1, a);
            send(name, "3", "4");

            client.expect(name, "3", "4");
        }
    }

    @Test
    void pausesAndResetsOfTheGroupReachEachClient() throws InterruptedException {
        String name = create(broadcasting("Operated"), 1, a);
        try (var one = Listener.start(gateway, name, name);
                var other = Listener.start(gateway, name, name)) {
            cluster.servers.admin("pauseGroup", "-g", name, "-t", name);
            send(name, "1");
            one.expect(name);
            letItAge();
            cluster.servers.admin(
                    "resetOffsetByTime", "-g", name, "-t", name, "-s", "now", "-f", "false");
            cluster.servers.admin("resumeGroup", "-g", name, "-t", name);
            one.expect(name, "1");
            other.expect(name, "1");

            cluster.servers.admin("resetOffsetByTime", "-g", name, "-t", name, "-s", "0");

            one.expect(name, "1");
            other.expect(name, "1");
        }
    }

    @Test
    void runningClientsFollowTheAttributeAndEndWithTheGroup() throws InterruptedException {
        String name = create(SubscriptionGroupConfig.builder("Switched"), 1, a);
        try (var one = Listener.start(gateway, name, name);
                var other = Listener.start(gateway, name, name)) {
            send(name, "shared");
            one.expect(name, "shared");
            other.expect(name);
            letItAge();

            cluster.admin.groups().update(a.address(), broadcasting(name).build());
            one.heartbeat();
            other.heartbeat();
            send(name, "both");
            one.expect(name, "both");
            other.expect(name, "both");

            cluster.admin
                    .groups()
                    .update(
                            a.address(),
                            SubscriptionGroupConfig.builder(name)
                                    .attributes(Map.of("-broadcast", ""))
                                    .build());
            one.expect(name, "both"); // from the group's own offset
            other.expect(name);

            cluster.servers.admin(
                    "deleteSubGroup", "-c", "Cluster", "-g", name, "--dropUnconsumed");
            assertEquals(List.of(), kept(name));
        }
    }

    @Test
    void remotingMembersStillShareAllQueuesAmongThemselves() throws InterruptedException {
        String name = create(broadcasting("Mixed"), 4, a);
        try (var sdk = Listener.start(gateway, name, name);
                var clients = new OurClients(cluster.servers.nameServers())) {
            Received pulled = new Received();
            clients.consumer(name, name, pulled);
            Set<String> keys = OurClients.send(clients.producer(), name, 0, 8).keySet();

            pulled.awaitExactly(keys);
            assertEquals(8, sdk.stubs.receive(sdk.from(name), 8).size());
        }
    }

    @Test
    void theLongestNameWorksAndHiddenNamesAreRefused() throws InterruptedException {
        String name = create(broadcasting("n".repeat(120)), 1, a);
        try (var client = Listener.start(gateway, name, name)) {
            send(name, "1");
            String hidden = ClientGroup.name(name, "", client.stubs.id);

            assertCode(
                    Code.ILLEGAL_CONSUMER_GROUP,
                    sender.receive(Stubs.receiving(hidden, name, "a")).status());
            assertThrows(
                    ClientException.class,
                    () -> cluster.admin.cluster().contents(a.address()).commit(hidden, name, 0, 1));

            assertEquals(List.of(hidden + '~' + name), kept(name));
            client.expect(name, "1");
        }
    }

    @Test
    void theHistoryOfAMessageNamesEachClientUnderTheGroup() throws InterruptedException {
        String name = create(broadcasting("Told"), 1, a);
        try (var done = Listener.start(gateway, name, name);
                var busy = Listener.start(gateway, name, name)) {
            String id = "0123456789ABCDEF0123456789ABCDEF01";
            sender.send(message(name, "1", it -> it.setMessageId(id)));
            done.expect(name, "1");
            busy.stubs.receive(busy.from(name), 1);

            Supplier<String> told =
                    () ->
                            CommandLineRun.in(
                                            Map.of("NAMESRV_ADDR", cluster.servers.nameServers()),
                                            "queryMsgTraceById",
                                            "-i",
                                            id,
                                            "--topic",
                                            name)
                                    .out();
            Deadline.await(() -> told.get().contains(busy.stubs.id), told); // the index may lag
            String history = told.get();

            assertEquals(
                    2, history.lines().filter(it -> it.contains(done.stubs.id)).count(), history);
            assertEquals(
                    1, history.lines().filter(it -> it.contains(busy.stubs.id)).count(), history);
            assertFalse(history.contains("~") || history.contains("not fetched"), history);
        }
    }

    @Test
    void aLiteGroupCannotBroadcast() {
        var both =
                SubscriptionGroupConfig.builder("Lite")
                        .attributes(Map.of("+broadcast", "true", "+lite.bind.topic", "T"))
                        .build();

        var refused =
                assertThrows(
                        ClientException.class,
                        () -> cluster.admin.groups().update(a.address(), both));

        assertTrue(refused.getMessage().contains("remove one"), refused::getMessage);
    }
}
