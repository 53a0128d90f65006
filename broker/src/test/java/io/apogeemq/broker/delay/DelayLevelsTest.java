package io.apogeemq.broker.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Messages with a delay level, sent to a running broker. */
@Live
class DelayLevelsTest {
    @TempDir Path directory;

    @Test
    void deliversAMessageWhenItIsDueAndNotBefore() {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("Orders", 2, 6);
            long sent = System.currentTimeMillis();

            Answer answer = broker.send("Orders", 1, "DELAY\0011\2KEYS\1k7\2", bytes("later"));

            assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
            assertEquals("1", answer.fields().get("queueId"));
            assertEquals(0, broker.maxOffset("Orders", 1));
            MessageExt message = broker.pullStored("Orders", 1, 0).messages().get(0);
            assertEquals("later", new String(message.body(), StandardCharsets.UTF_8));
            assertTrue(
                    message.storeTimestamp() - sent >= 1000,
                    "delivered " + (message.storeTimestamp() - sent) + " ms after the send");
            assertEquals("k7", message.properties().getOr(PropertyKeys.KEYS, ""));
            assertEquals("Orders", message.properties().getOr(PropertyKeys.REAL_TOPIC, ""));
        }
    }

    @Test
    void deliversOnceWhateverTheProgressFileSays() throws Exception {
        Path progress = directory.resolve("data/store/config/delayOffset.json");
        try (BrokerFixture broker = new BrokerFixture(directory, "messageDelayLevel=0s 1s")) {
            broker.createTopic("Orders", 1, 6);
            for (int i = 0; i < 5; i++) {
                broker.send("Orders", 0, "DELAY\0011\2", bytes("at once " + i));
            }
            broker.awaitVisible("Orders", 0, 5);

            for (String lostFile : List.of("none", "newest", "both")) {
                if (!lostFile.equals("none")) {
                    Files.deleteIfExists(progress);
                }
                if (lostFile.equals("both")) {
                    Files.deleteIfExists(Path.of(progress + ".bak"));
                }
                long before = broker.maxOffset("Orders", 0);
                broker.restart();
                broker.send("Orders", 0, "DELAY\0011\2", bytes("after the loss of " + lostFile));
                broker.awaitVisible("Orders", 0, before + 1);

                List<MessageExt> all = broker.pull("Orders", 0, 0).messages();
                assertEquals(before + 1, all.size(), "messages after the loss of " + lostFile);
                assertEquals(
                        "after the loss of " + lostFile,
                        new String(all.get(all.size() - 1).body(), StandardCharsets.UTF_8));
            }
        }
    }

    @Test
    void deliversOnceWhenALevelIsRemovedAndAddedAgain() {
        String three = "messageDelayLevel=0s 0s 2s";
        try (BrokerFixture broker = new BrokerFixture(directory, three)) {
            broker.createTopic("Orders", 1, 6);
            broker.send("Orders", 0, "DELAY\0013\2");
            broker.awaitVisible("Orders", 0, 1);
            broker.send("Orders", 0, "DELAY\0013\2");
        }
        try (BrokerFixture broker = new BrokerFixture(directory, "messageDelayLevel=0s 0s")) {
            broker.awaitVisible("Orders", 0, 2); // it waited when its level was removed
            broker.send("Orders", 0, "DELAY\0011\2");
            broker.awaitVisible("Orders", 0, 3);
        }
        try (BrokerFixture broker = new BrokerFixture(directory, three)) {
            broker.send("Orders", 0, "DELAY\0013\2");
            broker.awaitVisible("Orders", 0, 4);
            assertEquals(4, broker.maxOffset("Orders", 0));
        }
    }

    @Test
    void deliversOnceIfItIsKilledSoonAfterRocketMqHasUsedTheStore() throws Exception {
        Path progress = directory.resolve("data/store/config/delayOffset.json");
        Path killed = directory.resolve("killed");
        try (BrokerFixture broker = new BrokerFixture(directory, "messageDelayLevel=0s")) {
            broker.createTopic("Orders", 1, 6);
            broker.send("Orders", 0, "DELAY\0011\2");
            broker.awaitVisible("Orders", 0, 1);
        }
        Files.writeString(progress, "{\"dataVersion\":{},\"offsetTable\":{1:1}}");

        try (BrokerFixture broker =
                BrokerFixture.toBeCopied(StoreFiles.onDisk(), directory, "messageDelayLevel=0s")) {
            broker.send("Orders", 0, "DELAY\0011\2");
            broker.awaitVisible("Orders", 0, 2);
            copy(directory.resolve("data"), killed.resolve("data"));
        }

        try (BrokerFixture broker = new BrokerFixture(killed, "messageDelayLevel=0s")) {
            broker.send("Orders", 0, "DELAY\0011\2");
            broker.awaitVisible("Orders", 0, 3);
            assertEquals(3, broker.maxOffset("Orders", 0));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(file, target);
                }
            }
        }
    }

    @Test
    void whatIsDueForADeletedTopicIsDroppedAndHoldsNothingUp() {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("Gone", 1, 6);
            broker.createTopic("There", 1, 6);
            broker.send("Gone", 0, "DELAY\0011\2");
            broker.send("There", 0, "DELAY\0011\2");
            broker.call(RequestCode.DELETE_TOPIC_IN_BROKER, new TopicHeader("Gone"));
            broker.awaitVisible("There", 0, 1);

            broker.createTopic("Gone", 1, 6);

            assertEquals(0, broker.maxOffset("Gone", 0));
        }
    }

    @Test
    void takesTheLastLevelForHigherOnes() {
        try (BrokerFixture broker = new BrokerFixture(directory, "messageDelayLevel=1h 0s")) {
            broker.createTopic("Orders", 1, 6);

            for (long level : new long[] {3, 19, Integer.MAX_VALUE, (1L << 32) + 1}) {
                Answer answer = broker.send("Orders", 0, "DELAY\1" + level + "\2");
                assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
            }

            broker.awaitVisible("Orders", 0, 4);
            for (MessageExt message : broker.pull("Orders", 0, 0).messages()) {
                assertEquals("2", message.properties().getOr(PropertyKeys.DELAY, ""));
            }
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
