package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.operations.topic.Placement;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class ApplyTest {
    @TempDir static Path home;
    private static TwoBrokers cluster;
    private static AdminClient admin;

    @TempDir Path folder;

    @BeforeAll
    static void start() {
        cluster = new TwoBrokers(home);
        admin = AdminClient.connect(cluster.nameServer());
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void createsOnceAndKeepsWhatTheFileOmits() throws IOException {
        String apply =
                apply(
                        """
                topics:
                  no: &usual {queues: 2, retention: 2h}
                  007: {<<: *usual, message.type: FIFO}
                  shop%paid: {dedup.window: 1m}
                  chat: {message.type: LITE}
                  null: {order: true}
                groups:
                  billing: {retryMaxTimes: 5, consumeModes: {no: POP}}
                """);
        cluster.assertPrints("dry run, nothing was changed; changes: 6", apply + " --dryRun");
        assertEquals(List.of(), queues("no"));
        assertEquals(10, cluster.json(apply).arrayOrEmpty("changes").size());
        cluster.assertPrints("nothing to change", apply);
        assertEquals(List.of(2), queues("007"));
        List.of("shop%paid", "chat", "null").forEach(it -> assertEquals(List.of(8), queues(it)));
        assertTrue(admin.topics().orderOf("null").endsWith(":8"));

        cluster.assertPrints(
                "nothing to change",
                apply("{topics: {no: {retention: 120m}}, groups: {billing: }}"));
        cluster.assertPrints("queues: 2 -> 3", apply("topics: {no: {queues: 3}}"));
        assertEquals(List.of(3, 3), queues("no"));
        assertEquals(Map.of("retention", "2h"), copies(admin, "no").get(0).attributes());

        String sum = apply("topics: {no: {retention: 2h30m}}");
        cluster.assertPrints("retention: 2h -> 150m", sum);
        cluster.assertPrints("nothing to change", sum);
        cluster.done("updateTopic -c DefaultCluster -t no -a +retention=3h30m");
        assertEquals(Map.of("retention", "210m"), copies(admin, "no").get(0).attributes());
    }

    @Test
    void namesWhatTheClusterHasBeyondTheFile() throws IOException {
        try (var broker = new GuardedBroker(folder.resolve("a"))) {
            Files.writeString(folder.resolve("secret"), "hush-shop");
            String whole =
                    apply(
                            """
                            topics:
                              orders: {queues: 3, quota.messagesPerSecond: 50, retention: 2h}
                              plain: {queue.type: SimpleCQ, perm: 6}
                            groups:
                              billing: {retryMaxTimes: 5, quota.bytesPerSecond: 1MiB, consumeModes: {orders: POP, plain: PULL}}
                            users:
                              shop: {passwordFile: secret, type: Super, enabled: false}
                            """);
            broker.done(whole);
            assertEquals("nothing to change", broker.done(whole).strip());
            broker.done("pauseGroup -g billing -t plain");

            String less =
                    apply(
                            "{topics: {orders: {retention: 2h}, plain: }, groups: {billing: }, users: {shop: }}");

            assertEquals(
                    """
                    topic 'orders' keeps what the file lacks: queues: 3, quota.messagesPerSecond: 50
                    group 'billing' keeps what the file lacks: consume mode in 'orders': POP 0, pause in 'plain', quota.bytesPerSecond: 1MiB, retryMaxTimes: 5
                    user 'shop' keeps what the file lacks: enabled: false, type: Super
                    add those values to the file, or change them; 'mqadmin updateTopic' and 'mqadmin updateSubGroup' remove a quota or another attribute with --attributes -NAME
                    nothing to change; differences that stay: 3
                    """,
                    broker.done(less));
            assertTrue(
                    broker.done(less + " --output json").contains("quota.messagesPerSecond: 50"));
            broker.done(
                    "updateTopic -c DefaultCluster -t orders --attributes -quota.messagesPerSecond");
            broker.done(
                    "updateSubGroup -c DefaultCluster -g billing --attributes -quota.bytesPerSecond");
            assertFalse(broker.done(less).contains("PerSecond"));
        }
    }

    @Test
    void givesAnUnusedTopicItsConsumeModesOnAFurtherSet() throws IOException {
        cluster.done(
                apply(
                        """
                topics: {spread: {replicaSets: 1}}
                groups: {popping: {consumeModes: {spread: POP}}}
                """));

        cluster.done(apply("topics: {spread: }"));

        assertEquals(List.of(8, 8), queues("spread"));
        cluster.assertPrints(
                "nothing to change", apply("groups: {popping: {consumeModes: {spread: POP}}}"));
    }

    @Test
    void completesASpreadThatAMissingRightHasStopped() throws IOException {
        try (var first = new GuardedBroker(folder.resolve("a"));
                var second =
                        new GuardedBroker(
                                "broker-b",
                                folder.resolve("b"),
                                "namesrvAddr=" + first.nameServer())) {
            Deadline.await(
                    () -> first.done("clusterList").contains(second.address()),
                    () -> "the NameServer does not know broker-b");
            Files.writeString(folder.resolve("secret"), "hush-shop");
            first.done(
                    apply(
                            """
                    topics: {spread: {replicaSets: 1}}
                    groups: {popping: {consumeModes: {spread: POP}}}
                    users:
                      shop:
                        passwordFile: secret
                        rules: [{resource: "*", actions: [All]}]
                    """));
            String spread = apply("topics: {spread: }");
            CommandLineRun stopped = first.runAs("shop", "hush-shop", spread);
            assertTrue(stopped.err().contains("super user"), stopped::toString);

            first.done(spread);

            String rest = first.done(apply("groups: {popping: {consumeModes: {spread: POP}}}"));
            assertTrue(rest.contains("nothing to change"), rest);
            assertTrue(second.done("topicList").contains("spread"));
        }
    }

    @Test
    void namesEveryMistakeBeforeItChangesAnything() throws IOException {
        cluster.done(apply("topics: {plain: }"));
        CommandLineRun run =
                cluster.run(
                        apply(
                                        """
                topics:
                  good:
                  typo: {queus: 2}
                  good: {}
                  long: {retention: 400d}
                  pair: {dedup.window: 1m, queue.type: BatchCQ}
                  plain: {queue.type: BatchCQ}
                  broker-a:
                  list: {<<: [5]}
                groups: {g: {retryMaxTimes: many}}
                users:
                  a: {password:hush}
                  b: {passwordEnv: hush}
                  c: {passwordFile: hush}
                """)
                                + " --output json --wait 600 --verbose");

        assertEquals(1, run.exitCode());
        assertTrue(
                run.err().contains("shop.yaml:3: unknown key; did you mean 'queues'?"), run::err);
        assertEquals(
                List.of(3, 4, 5, 6, 7, 8, 9, 10, 12, 12, 13, 14),
                CommandLineRun.json(run)
                        .arrayOrEmpty("mistakes")
                        .toObjects(it -> it.requireInt("line")),
                run::err);
        assertFalse(run.toString().contains("hush"), run::toString);
        assertEquals(List.of(), queues("good"));
    }

    @Test
    void namesTheCommandForWhatCouldLoseMessagesOrOrder() throws IOException {
        cluster.done(apply("topics: {kept: {queues: 4}, keyed: {queues: 2, message.type: FIFO}}"));
        CommandLineRun run =
                cluster.run(
                        apply("topics: {kept: {queues: 2, retention: 1h}, keyed: {queues: 4}}"));

        assertEquals(1, run.exitCode());
        assertTrue(run.out().contains("nothing to change; differences that stay"), run::toString);
        assertTrue(run.err().contains("topicExpand -t keyed -q 4 --keepOrder"), run::err);
        run.errLines().stream()
                .filter(it -> it.contains("retention"))
                .forEach(it -> cluster.done(it.replaceFirst(".*'mqadmin (.*)'", "$1")));
        assertEquals(List.of(4, 4), queues("kept"));
        cluster.assertPrints("nothing to change", apply("topics: {kept: {retention: 1h}}"));
    }

    @Test
    void failsForWhatItLeavesUndoneAndMakesTheRest() throws IOException {
        cluster.done(apply("topics: {uneven: {queues: 2}}"));
        cluster.done("updateTopic -t uneven -r 4 -w 4 -b " + cluster.address("broker-b"));
        try {
            cluster.assertFails(
                    1, "keeps its 4 queues", apply("topics: {uneven: {queues: 2}, rest: }"));
            assertEquals(List.of(8, 8), queues("rest"));
            cluster.assertFails(
                    1, "stays on 2", apply("topics: {rest: {replicaSets: 1}}") + " --dryRun");
            cluster.assertFails(
                    1, "left out", apply("groups: {modal: {consumeModes: {absent: POP}}}"));
        } finally {
            cluster.done("deleteTopic -c DefaultCluster -t uneven");
        }
    }

    @Test
    void leavesATopicWhereItIsAndCompletesOnlyAnUnusedOne() throws IOException {
        String other = Placement.choose("moved", List.of("broker-a", "broker-b"), 2).get(1);
        for (String topic : List.of("moved -a +message.type=FIFO", "half", "used")) {
            cluster.done("updateTopic -b " + cluster.address(other) + " -t " + topic);
        }
        cluster.done("sendMessage -t used -p hello");

        cluster.assertFails(
                0,
                "topicExpand -t used -b",
                apply("topics: {moved: {message.type: FIFO}, half: , used: }"));
        assertEquals(List.of(8), queues("moved"));
        assertEquals(List.of(8), queues("used"));
        assertEquals(List.of(8, 8), queues("half"));
    }

    @Test
    @GateOnly
    void waitsForALateSetAvoidsAClosedOneAndStopsAtOneThatIsDown() throws IOException {
        try (var first = CommandServer.start(folder.resolve("a"))) {
            Function<String, CommandLineRun> run =
                    line -> CommandLineRun.at(first, line.split(" "));
            String early = apply("topics: {early: }") + " --brokers broker-a,broker-b";
            assertEquals(1, run.apply(early).exitCode());
            var waiting = CompletableFuture.supplyAsync(() -> run.apply(early + " --wait 60"));
            try (var second =
                            CommandServer.startSecond(
                                    first, folder.resolve("b"), Optional.empty());
                    var client = AdminClient.connect(second.nameServerAddress())) {
                assertTrue(waiting.join().out().contains("changes: 1"), waiting.join()::toString);
                client.cluster()
                        .updateBrokerConfig(
                                client.cluster().master("broker-b").address(),
                                Map.of("brokerPermission", "4"));
                assertTrue(run.apply(apply("topics: {later: }")).out().contains("changes: 1"));
            }
            Deadline.await(
                    () -> !run.apply("clusterList").out().contains("broker-b"),
                    () -> "broker-b is still listed");

            String last = apply("topics: {last: {message.type: FIFO}}");
            assertTrue(run.apply(last).err().contains("[broker-b] has no master"));
            assertTrue(run.apply(last + " --brokers broker-a").out().contains("changes: 1"));
        }
    }

    @Test
    @SuppressWarnings("try") // the other brokers only have to run
    void givesANewTopicFewerQueuesOnMoreThanThreeSets() throws IOException {
        try (var first = CommandServer.start(folder.resolve("a"));
                var second =
                        CommandServer.startBeside(
                                first, "broker-b", folder.resolve("b"), Optional.empty());
                var third =
                        CommandServer.startBeside(
                                first, "broker-c", folder.resolve("c"), Optional.empty());
                var fourth =
                        CommandServer.startBeside(
                                first, "broker-d", folder.resolve("d"), Optional.empty());
                var client = AdminClient.connect(first.nameServerAddress())) {

            Deadline.awaitServers(
                    () -> client.cluster().masters().size() == 4, () -> "a set is missing");
            client.topics()
                    .update(
                            client.cluster().master("broker-a").address(),
                            TopicConfig.named("begun").withQueueNums(8, 8));
            String apply =
                    apply(
                            "topics: {wide: , begun: , named: {queues: 8}, three: {replicaSets: 3}, keyed: {order: true}}");

            CommandLineRun.assertDone(CommandLineRun.at(first, apply.split(" ")));

            assertEquals(List.of(6, 6, 6, 6), queues(client, "wide"));
            assertEquals(List.of(8, 8, 8, 8), queues(client, "begun"));
            assertEquals(List.of(8, 8, 8, 8), queues(client, "named"));
            assertEquals(List.of(8, 8, 8), queues(client, "three"));
            assertEquals(List.of(8), queues(client, "keyed"));
            assertTrue(
                    CommandLineRun.at(first, apply.split(" ")).out().contains("nothing to change"));
        }
        assertEquals(
                List.of(5, 3, 2, 2), Stream.of(5, 9, 12, 26).map(Placement::queuesOnEach).toList());
    }

    @Test
    void bringsNothingToADrainedBroker() throws IOException {
        try (var own = new TwoBrokers(folder)) {
            own.assertFails(0, "", "brokerDrain -b broker-b --routeWait 0");

            own.assertPrints("changes: 1", apply("topics: {later: }"));
            assertFalse(own.done("topicRoute -t later").contains("broker-b"));
        }
    }

    @Test
    void setsPasswordsAndRulesOnlyIfTheyDiffer() throws IOException {
        try (var broker = new GuardedBroker(folder.resolve("a"))) {
            Files.writeString(folder.resolve("secret"), "hush-first\n");
            String apply =
                    apply(
                            """
                    topics: {orders: }
                    users:
                      shop:
                        passwordFile: secret
                        rules: [{resource: "Topic:orders", actions: [Pub, Get], sourceIps: 127.0.0.0/8}]
                      former: {passwordFile: secret, enabled: false}
                    """);
            assertFalse(broker.done(apply).contains("hush"));
            assertTrue(broker.canSend("shop", "hush-first"));
            assertEquals("nothing to change", broker.done(apply).strip());
            assertTrue(
                    broker.runAs("shop", "hush-first", apply).err().contains("signed as 'shop'"));
            broker.done("exportMetadata -c DefaultCluster --yaml -f " + folder);
            assertEquals(
                    "nothing to change",
                    broker.done("apply -f " + folder.resolve("metadata.yaml")).strip());

            Files.writeString(folder.resolve("secret"), "hush-second");
            assertTrue(broker.done(apply + " --dryRun").contains("new password"));
            assertTrue(broker.canSend("shop", "hush-first"));
            broker.done(apply);
            assertFalse(broker.canSend("shop", "hush-first"));
            assertTrue(broker.canSend("shop", "hush-second"));

            assertTrue(
                    broker.run(apply("users: {operator: {enabled: false}}"))
                            .err()
                            .contains("lock out"));
            broker.done(
                    apply(
                            "users: {operator: {passwordFile: secret}, next: {passwordFile: secret}}"));
            assertTrue(broker.canSend("operator", "hush-second"));
        }
    }

    @Test
    void anyFilesSettleAtOnceNeverShrinkAndAreRebuiltFromTheExport() throws IOException {
        long seed = TestSeed.get();
        System.out.println("ApplyTest -Dseed=" + seed);
        Random random = new Random(seed);
        for (int round = 0; round < 20; round++) {
            String name = "any" + random.nextInt(6);
            String topic =
                    some(
                            random,
                            "queues: #",
                            "retention: #h",
                            "dedup.window: #m",
                            "message.type: FIFO",
                            "replicaSets: #",
                            "quota.bytesPerSecond: #MiB");
            String group =
                    some(
                            random,
                            "retryMaxTimes: #",
                            "retryQueueNums: #",
                            "order: key",
                            "retryPolicy: "
                                    + (random.nextBoolean() ? "#ms #m" : "exponential #s #h #"),
                            "consumeModes: {" + name + ": POP}");
            String apply =
                    apply("topics: {%s: {%s}}\ngroups: {%1$s: {%s}}".formatted(name, topic, group));
            List<TopicConfig> before = copies(admin, name);

            var rival = CompletableFuture.runAsync(() -> assertRunsThrough(apply));
            assertRunsThrough(apply);
            rival.join();

            CommandLineRun again = cluster.run(apply);
            assertTrue(again.out().contains("nothing to change"), "seed " + seed + again);
            List<TopicConfig> after = copies(admin, name);
            if (!before.isEmpty()) {
                assertTrue(after.get(0).readQueueNums() >= before.get(0).readQueueNums());
                assertTrue(keptHours(after.get(0)) >= keptHours(before.get(0)));
            } else if (!topic.contains("replicaSets")) {
                assertEquals(topic.matches(".*(FIFO|dedup).*") ? 1 : 2, after.size(), topic);
            }
        }
        String export = "exportMetadata -c DefaultCluster --yaml -f " + folder;
        Path file = folder.resolve("metadata.yaml");
        cluster.done(export);
        String exported = Files.readString(file);
        assertEquals("nothing to change", cluster.done("apply -f " + file).strip());
        try (var empty = new TwoBrokers(folder)) {
            empty.done("apply -f " + file);
            empty.done(export);
            assertEquals(exported, Files.readString(file));
        }
    }

    private static void assertRunsThrough(String apply) {
        CommandLineRun run = cluster.run(apply);
        assertEquals(
                run.err().contains("differs from the file") ? 1 : 0, run.exitCode(), run::toString);
    }

    private static String some(Random random, String... members) {
        return Stream.of(members)
                .filter(it -> random.nextInt(5) < 2)
                .map(it -> it.replace("#", Integer.toString(1 + random.nextInt(4))))
                .collect(Collectors.joining(", "));
    }

    private static long keptHours(TopicConfig topic) {
        return Retention.of(topic).map(Duration::toHours).orElse(Long.MAX_VALUE);
    }

    private String apply(String text) throws IOException {
        return "apply -f " + Files.writeString(folder.resolve("shop.yaml"), text);
    }

    private static List<Integer> queues(String topic) {
        return queues(admin, topic);
    }

    private static List<Integer> queues(AdminClient client, String topic) {
        return copies(client, topic).stream().map(TopicConfig::writeQueueNums).toList();
    }

    private static List<TopicConfig> copies(AdminClient client, String topic) {
        return client.cluster().masters().stream()
                .flatMap(it -> client.cluster().contents(it.address()).topic(topic).stream())
                .toList();
    }
}
