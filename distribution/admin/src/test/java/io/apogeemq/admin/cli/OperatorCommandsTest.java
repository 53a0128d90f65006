package io.apogeemq.admin.cli;

import static io.apogeemq.admin.cli.CommandLineRun.assertDone;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.FilterExpression;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.TagHash;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ConsumeQueueEntries;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.server.StandaloneServer;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands for permissions, NameServers, members and the contents of queues. */
@Live
class OperatorCommandsTest {
    @TempDir static Path home;
    private static TwoBrokers cluster;

    @BeforeAll
    static void start() {
        cluster = new TwoBrokers(home);
        cluster.done("updateTopic -c DefaultCluster -t orders -r 2 -w 2");
        try (Producer producer =
                Producer.builder().nameServers(cluster.nameServer()).group("shop").build()) {
            var queue = new MessageQueue("orders", "broker-a", 0);
            SendOptions there =
                    SendOptions.DEFAULT
                            .withTimeout(Deadline.LONG)
                            .withSelector((all, message) -> queue);
            producer.send(Message.builder("orders").tags("created").body("first").build(), there);
            producer.send(
                    Message.builder("orders").tags("paid").body("second\u001b[2J").build(), there);
            producer.send(
                    Message.builder("orders")
                            .tags("paid")
                            .body("\u4e2d\u6587".getBytes(Charset.forName("GBK")))
                            .build(),
                    there);
        }
        Deadline.await(
                () ->
                        cluster.run("queryMsgByOffset -t orders -b broker-a -i 0 -o 2").exitCode()
                                == 0,
                () -> "the messages are not readable");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "deleteTopic -c DefaultCluster -t ordrs",
                "deleteSubGroup -c DefaultCluster -g ordrs",
                "deleteKvConfig -s shop -k ordrs",
                "updateOrderConf -m delete -t ordrs"
            })
    void saysThatNothingWasThereToDelete(String command) {
        CommandLineRun run = cluster.run(command + " --output json");

        run.assertSucceeded();
        assertTrue(run.err().matches("(?s)warning: there was no .*'ordrs'.*"), run.err());
        assertFalse(CommandLineRun.json(run).booleanOr("existed", true));
    }

    @Test
    void aBrokerLeavesTheRoutesOfProducersAndReturns() {
        cluster.assertPrints(
                "wipe write perm of broker[broker-b] in name server["
                        + cluster.nameServer()
                        + "] OK, ",
                "wipeWritePerm -b broker-b");
        assertEquals(Map.of("broker-a", 6, "broker-b", 4), permissions("orders"));

        assertEquals(
                List.of(cluster.nameServer()),
                cluster.json("addWritePerm -b broker-b").arrayOrEmpty("nameServers").toStrings());
        assertEquals(Map.of("broker-a", 6, "broker-b", 6), permissions("orders"));
        cluster.assertFails(
                1, "no broker is registered with the name 'broker-x'", "wipeWritePerm -b broker-x");
    }

    @Test
    void aNameServerThatIsDownDoesNotStopTheChangeOnTheOthers() {
        String both = "127.0.0.1:" + TestPorts.next() + ";" + cluster.nameServer();

        cluster.assertFails(
                1,
                "1 of 2 nameServers failed",
                "updateOrderConf -n " + both + " -t half -m put -v broker-a:1");

        cluster.assertPrints("orderConf=[broker-a:1]", "updateOrderConf -t half -m get");
    }

    @Test
    void aChangeOfThePermissionKeepsQueuesAndAttributes() {
        for (String set : List.of("broker-a", "broker-b")) {
            cluster.done(
                    "updateTopic -t refunds -r 3 -w 2 -a +message.type=FIFO -b "
                            + cluster.address(set));
        }
        String broker = cluster.address("broker-a");

        cluster.assertPrints(
                "update topic perm from 6 to 4 in " + broker + " success.",
                "updateTopicPerm -c DefaultCluster -t refunds -p 4");

        assertEquals(Map.of("broker-a", 4, "broker-b", 4), permissions("refunds"));
        try (AdminClient admin = AdminClient.direct(broker)) {
            assertEquals(
                    TopicConfig.of("refunds", 3, 2, 4)
                            .withAttributes(Map.of("message.type", "FIFO")),
                    admin.cluster().contents(broker).topics().get("refunds"));
        }
        cluster.assertPrints(
                "new perm equals to the old one!", "updateTopicPerm -t refunds -p 4 -b " + broker);
        cluster.assertFails(
                1, "does not have topic 'refund'", "updateTopicPerm -t refund -p 4 -b " + broker);
        assertEquals("DefaultCluster\n", cluster.done("topicClusterList -t refunds"));
    }

    @Test
    void theOrderConfigurationIsAnEntryOfTheKeyValueStore() {
        cluster.done("updateKvConfig -s ORDER_TOPIC_CONFIG -k fifo -v broker-a:2");
        assertEquals(
                "broker-a:2",
                cluster.json("updateOrderConf -t fifo -m get").requireString("orderConf"));
        cluster.done("deleteKvConfig -s ORDER_TOPIC_CONFIG -k fifo");
        cluster.assertFails(1, "has no order configuration", "updateOrderConf -t fifo -m get");

        cluster.done("updateOrderConf -t fifo -m put -v broker-a:2;broker-b:1");
        cluster.assertFails(2, "must be like", "updateOrderConf -t fifo -m put -v broker-a=2");
        cluster.assertPrints("orderConf=[broker-a:2;broker-b:1]", "updateOrderConf -t fifo -m get");
        cluster.done("updateOrderConf -t fifo -m delete");
        cluster.assertFails(1, "has no order configuration", "updateOrderConf -t fifo -m get");
    }

    @Test
    void settingsOfNameServersAreChangedAndShown() {
        assertEquals(
                0, cluster.run("updateNamesrvConfig -k orderMessageEnable -v true").exitCode());

        assertEquals(
                "true",
                cluster.json("getNamesrvConfig")
                        .requireObject("nameServers")
                        .requireObject(cluster.nameServer())
                        .requireString("orderMessageEnable"));
        cluster.assertFails(
                1, "orderMessageEnable", "updateNamesrvConfig -k orderMesageEnable -v true");
        assertEquals(
                0, cluster.run("updateNamesrvConfig -k orderMessageEnable -v false").exitCode());
    }

    @Test
    void printsATopicByTagTimeAndCharacterSet() {
        String all = cluster.done("printMsg -t orders");
        assertTrue(
                all.startsWith(
                        "minOffset=0, maxOffset=3, MessageQueue [topic=orders, brokerName=broker-a, queueId=0]\n"),
                all);
        assertTrue(all.contains("BODY: first\n") && !all.contains("\u001b"), all);

        assertEquals(
                List.of("second\u001b[2J", "\u4e2d\u6587"),
                cluster.json("printMsg -t orders -s paid -c GBK")
                        .arrayOrEmpty("messages")
                        .toObjects(it -> it.requireString("body")));
        assertEquals(0, cluster.json("printMsg -t orders -e 1000").arrayOrEmpty("messages").size());
        assertFalse(cluster.done("printMsg -t orders -d false").contains("first"));
        cluster.assertFails(2, "is not a character set", "printMsg -t orders -c klingon");
    }

    @Test
    void countsTheTagsOfAQueue() {
        String queue = "printMsgByQueue -t orders -a broker-a -i 0";

        assertEquals(
                List.of(
                        List.of("Tag:", "paid", "Count:", "2"),
                        List.of("Tag:", "created", "Count:", "1")),
                cluster.done(queue + " -f true").lines().map(CommandLineRun::words).toList());
        JsonObject both = cluster.json(queue + " -f true -p true");
        assertEquals(3, both.arrayOrEmpty("messages").size());
        assertEquals(2, both.requireObject("tags").requireInt("paid"));
        cluster.assertFails(
                1, "has no queue 2", "printMsgByQueue -t orders -a broker-a -i 2 -p true");
    }

    @Test
    void entriesOfAQueuePointToItsMessages() {
        JsonObject message =
                firstOf(cluster.json("queryMsgByOffset -t orders -b broker-a -i 0 -o 1"));
        String queryCq = "queryCq -t orders -q 0 -b " + cluster.address("broker-a");

        var found =
                WireJson.read(
                        cluster.done(queryCq + " -i 1 --output json")
                                .getBytes(StandardCharsets.UTF_8),
                        ConsumeQueueEntries.class);

        assertEquals(2, found.entries().size());
        assertEquals(
                new ConsumeQueueEntries.Entry(
                        message.requireLong("commitLogOffset"),
                        message.requireInt("storeSize"),
                        TagHash.of("paid"),
                        false,
                        ""),
                found.entries().get(0));
        cluster.assertPrints("nobody@orders is not online!", queryCq + " -i 0 -g nobody");
        cluster.assertFails(1, "ends before 3", queryCq + " -i 4294967296");
        cluster.assertFails(
                1, "has the offsets 0 to 2", "queryMsgByOffset -t orders -b broker-a -i 0 -o 3");
    }

    @Test
    void aMessageIsSentAgainByItsId() {
        cluster.done("updateTopic -t again -r 1 -w 1 -b " + cluster.address("broker-a"));
        String id = cluster.json("sendMessage -t again -p twice").requireString("offsetMsgId");
        Deadline.await(
                () -> cluster.run("queryMsgById -t again -i " + id).exitCode() == 0,
                () -> "no message " + id);

        cluster.assertPrints("SEND_OK", "queryMsgById -t again -s true -i " + id);

        Deadline.await(
                () ->
                        cluster.run("queryMsgByOffset -t again -b broker-a -i 0 -o 1")
                                .out()
                                .contains("twice"),
                () -> "no second message");
    }

    @Test
    void membersReportTheirQueuesAndProducersAreListed(@TempDir Path folder) throws IOException {
        cluster.assertFails(
                1, "no member of group 'billing' is online", "consumerStatus -g billing");
        try (PushConsumer consumer =
                        PushConsumer.builder()
                                .nameServers(cluster.nameServer())
                                .group("billing")
                                .subscribe("orders", FilterExpression.tags("paid"))
                                .listener(message -> ConsumeResult.SUCCESS)
                                .build();
                Producer producer =
                        Producer.builder()
                                .nameServers(cluster.nameServer())
                                .group("till")
                                .build()) {
            String one = "consumerStatus -g billing -i " + consumer.clientId();
            Deadline.await(
                    () -> cluster.run(one).out().matches("(?s).*orders +broker-a +1 .*"),
                    () -> cluster.run(one).toString());

            cluster.assertPrints(
                    "Same subscription in the same group of consumer\nRebalance OK",
                    "consumerStatus -g billing -s -f " + folder);
            assertTrue(
                    Files.readString(folder.resolve(consumer.clientId()))
                            .contains("#Consumer jstack#"));
            assertTrue(
                    cluster.json("consumerStatus -g billing").booleanOr("sameSubscription", false));
            String broker = cluster.address("broker-a");
            assertTrue(
                    cluster.done("queryCq -t orders -q 0 -i 0 -c 2 -g billing -b " + broker)
                            .matches("(?s).*eval=false.*eval=true.*"));

            cluster.done("updateTopic -t receipts -b " + broker);
            producer.send(
                    Message.builder("receipts").body("one").build(),
                    SendOptions.DEFAULT.withTimeout(Deadline.LONG));
            Deadline.await(
                    () ->
                            CommandLineRun.of("producer", "-b", broker)
                                    .out()
                                    .contains("producer group (till) instance : clientId="),
                    () -> "the producer is not listed");
        }
    }

    @Test
    void cleaningUpTakesTheClusterUnderBothNames() {
        for (String command :
                List.of("cleanExpiredCQ", "deleteExpiredCommitLog", "cleanUnusedTopic")) {
            assertEquals("success\n", cluster.done(command + " --cluster DefaultCluster"));
            assertEquals("success\n", cluster.done(command + " --clusterName DefaultCluster"));
        }
        cluster.assertFails(1, "'Other'", "cleanExpiredCQ --cluster Other");
    }

    @Test
    void onlyQueuesWithoutATopicAreCleaned(@TempDir Path other) throws IOException {
        try (StandaloneServer server = CommandServer.start(other)) {
            for (String topic : List.of("kept", "orphan")) {
                CommandServer.createTopic(server, topic, 1);
                assertDone(CommandLineRun.at(server, "sendMessage", "-t", topic, "-p", "hello"));
            }
        }
        Path topics = find(other, "topics.json").orElseThrow();
        Files.writeString(topics, Files.readString(topics).replace("orphan", "renamed"));

        try (StandaloneServer server = CommandServer.start(other)) {
            assertTrue(find(other, "orphan").isPresent());

            assertDone(CommandLineRun.at(server, "cleanUnusedTopic"));

            Deadline.await(
                    () -> find(other, "orphan").isEmpty(), () -> "the queues are still there");
            assertTrue(
                    CommandLineRun.at(server, "printMsg", "-t", "kept")
                            .out()
                            .contains("BODY: hello"));
        }
    }

    private static Optional<Path> find(Path folder, String name) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(it -> it.endsWith(name)).findAny();
        }
    }

    private static JsonObject firstOf(JsonObject result) {
        return result.arrayOrEmpty("messages").toObjects(it -> it).get(0);
    }

    private static Map<String, Integer> permissions(String topic) {
        try (AdminClient admin = AdminClient.connect(cluster.nameServer())) {
            return admin.topics().route(topic).queueDatas().stream()
                    .collect(Collectors.toMap(QueueData::brokerName, QueueData::perm));
        }
    }
}
