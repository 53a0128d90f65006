package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No command for topics gives up unread messages, or their order, unless an option says so. */
@Live
class UnreadMessagesTest {
    private static final String ALL = " -c DefaultCluster";
    private static final String DROP = "--dropUnconsumed";

    @TempDir static Path home;
    private static TwoBrokers cluster;

    @BeforeAll
    static void start() {
        cluster = new TwoBrokers(home);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void fewerQueuesAreRefusedOnAllSetsIfOneWouldHideAMessage() throws IOException {
        cluster.done("updateTopic -t orders -r 4 -w 4" + ALL);
        cluster.done("sendMessage -t orders -p x -b broker-b -i 3");
        String row = "[{\"topicName\": \"orders\", \"readQueueNums\": 2, \"writeQueueNums\": 2}]";
        String list = "updateTopicList -f " + Files.writeString(home.resolve("t.json"), row) + ALL;

        cluster.assertFails(1, DROP, "updateTopic -t orders -r 2 -w 2" + ALL);
        cluster.assertFails(1, DROP, list);
        assertEquals(List.of("4/4", "4/4"), queues("orders"));

        cluster.done(list + " " + DROP);
        assertEquals(List.of("2/2", "2/2"), queues("orders"));
    }

    @Test
    void queuesThatAreConsumedGoWithoutConsent() {
        cluster.done("updateTopic -t read -r 4 -w 4" + ALL);
        cluster.done("sendMessage -t read -p x -b broker-b -i 3");
        cluster.done("updateSubGroup -g reader" + ALL);
        cluster.done("resetOffsetByTime -g reader -t read -s now");
        cluster.done("sendMessage -t read -p x -b broker-b -i 0");

        cluster.done("updateTopic -t read -r 2 -w 2" + ALL);
    }

    @Test
    void producersGetNoQueueThatNobodyReads() {
        cluster.done("updateTopic -t wide -w 16" + ALL);
        cluster.done("updateTopic -t narrow -r 2" + ALL);
        assertEquals(List.of("16/16", "16/16"), queues("wide"));
        assertEquals(List.of("2/2", "2/2"), queues("narrow"));

        cluster.assertFails(1, DROP, "updateTopic -t wide -r 8" + ALL);
        cluster.assertFails(1, DROP, "updateTopic -t narrow -w 4" + ALL);
        cluster.assertFails(1, DROP, "updateTopic -t skewed -r 1 -w 2" + ALL);
        cluster.done("updateTopic -t narrow -w 4 " + DROP + ALL);
    }

    @Test
    void aDeletionNeedsConsentForUnreadAndDelayedMessages() {
        cluster.done("updateTopic -t unread" + ALL);
        cluster.done("updateTopic -t later" + ALL);
        cluster.done("sendMessage -t unread -p x -b broker-b -i 0");
        try (var producer =
                Producer.builder().nameServers(cluster.nameServer()).group("shop").build()) {
            producer.send(
                    Message.builder("later").body("x").deliverAfter(Duration.ofHours(1)).build());
        }

        for (String topic : List.of("unread", "later")) {
            cluster.assertFails(1, DROP, "deleteTopic -t " + topic + ALL);
            assertEquals(2, queues(topic).size());
        }

        cluster.done("updateSubGroup -g last" + ALL);
        cluster.done("resetOffsetByTime -g last -t unread -s now");
        cluster.done("deleteTopic -t unread" + ALL);
        cluster.done("deleteTopic -t later " + DROP + ALL);
    }

    @Test
    void aTopicThatPromisesOrderGoesToOneSetAndStaysThere() throws IOException {
        int number = 0;
        for (String kind : List.of("message.type=FIFO", "message.type=LITE", "dedup.window=1m")) {
            String topic = "sole" + number++;
            cluster.done("updateTopic -t " + topic + " -a +" + kind + ALL);
            cluster.run("updateTopic -t " + topic + " -r 9 -w 9" + ALL).assertSucceeded();
            assertEquals(List.of("9/9"), queues(topic));
        }
        String export =
                """
                {"topicConfigTable": {"imported": {"topicName": "imported", "readQueueNums": 8,
                  "writeQueueNums": 8, "perm": 6, "attributes": {"message.type": "FIFO"}}}}
                """;
        cluster.done(
                "importMetadata -f " + Files.writeString(home.resolve("m.json"), export) + ALL);
        assertEquals(List.of("8/8"), queues("imported"));
    }

    @Test
    void aSpreadTopicGetsSuchAPromiseOnlySetBySet() throws IOException {
        cluster.done("updateTopic -t spread" + ALL);
        String update = "updateTopic -t spread -a +dedup.window=1m";
        Path file =
                Files.writeString(home.resolve("a.yaml"), "topics: {spread: {dedup.window: 1m}}");

        cluster.assertFails(1, "2 replica sets", update + ALL);
        cluster.assertFails(1, "2 replica sets", "apply -f " + file + ALL);
        cluster.assertFails(1, "2 replica sets", update + ALL);

        cluster.done(update + " -b " + cluster.address("broker-a"));
        cluster.done(update + ALL);
    }

    private static List<String> queues(String topic) {
        try (AdminClient admin = AdminClient.connect(cluster.nameServer())) {
            return admin.cluster().masters().stream()
                    .flatMap(it -> admin.cluster().contents(it.address()).topic(topic).stream())
                    .map(it -> it.readQueueNums() + "/" + it.writeQueueNums())
                    .toList();
        }
    }
}
