package io.apogeemq.e2e.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.common.topic.TopicType;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What {@code mqadmin salvage} makes of each kind of message and topic. */
@Live
@GateOnly
class SalvagedMessagesTest extends TwoHistories {

    @Test
    void aCopyIsLikeItsOriginalInEachKindOfTopic() throws Exception {
        List<String> topics = List.of("Plain", "Packed", "Fifo", "Ranked", "Lite");
        List<MessageExt> originals = new ArrayList<>();
        rollBack(
                () -> {
                    create("Plain");
                    create("Packed", "-a", "+queue.type=BatchCQ");
                    create("Fifo", "-a", "+message.type=FIFO");
                },
                () -> {
                    create("Ranked", "-a", "+message.type=PRIORITY");
                    create("Lite", "-a", "+message.type=LITE");
                    try (Producer producer =
                            producer().batchCompression(CompressionType.ZSTD).build()) {
                        producer.send(
                                message("Plain", "zip".repeat(9000))
                                        .tags("t")
                                        .keys("k")
                                        .flag(7)
                                        .property("own", "é")
                                        .build());
                        producer.send(
                                message("Plain", "light")
                                        .lightQueues("%LMQ%one", "%LMQ%two")
                                        .build());
                        for (String topic : List.of("Plain", "Packed")) {
                            producer.send(
                                    List.of(
                                            message(topic, "a".repeat(5000)).build(),
                                            message(topic, "b").tags("t").build()));
                        }
                        producer.send(message("Packed", "alone").build());
                        producer.send(message("Fifo", "first").messageGroup("g").build());
                        producer.send(message("Fifo", "second").messageGroup("g").build());
                        producer.send(message("Ranked", "urgent").priority(3).build());
                        producer.send(message("Lite", "chat").liteTopic("room").build());
                    }
                    until(() -> topics.stream().mapToInt(it -> read(it).size()).sum() == 11);
                    topics.forEach(it -> originals.addAll(read(it)));
                });

        String report = salvage(east);

        assertContains("11 messages copied", report);
        assertContains("topics created: Lite, Ranked", report);
        List<MessageExt> copies = topics.stream().flatMap(it -> read(it).stream()).toList();
        assertEquals(originals.size(), copies.size());
        for (int i = 0; i < copies.size(); i++) {
            MessageExt original = originals.get(i);
            MessageExt copy = copies.get(i);
            assertEquals(
                    original.properties().with("SALVAGED_FROM", original.offsetMsgId()),
                    copy.properties());
            assertEquals(
                    List.of(
                            original.queueId(),
                            original.flag(),
                            original.bornTimestamp(),
                            original.bornHost()),
                    List.of(copy.queueId(), copy.flag(), copy.bornTimestamp(), copy.bornHost()));
            assertArrayEquals(original.body(), copy.body());
        }
        var master = admin.cluster().contents(east.member("snapshot").address());
        assertEquals(TopicType.PRIORITY, master.topic("Ranked").orElseThrow().type());
        for (String queue :
                List.of("%LMQ%one", "%LMQ%two", LightQueueName.ofChannel("Lite", "room"))) {
            assertEquals(1, master.maxOffset(queue, 0), queue);
        }
    }

    @Test
    void messagesWithOneIdThatDifferInAPropertyAreBothCopied() throws Exception {
        rollBack(
                () -> create("Plain"),
                () -> {
                    try (Producer producer = producer().build()) {
                        for (String step : List.of("paid", "shipped")) {
                            var own = MessageProperties.of(Map.of("UNIQ_KEY", "ONE", "step", step));
                            producer.send(message("Plain", "order").build().withProperties(own));
                        }
                    }
                    until(() -> read("Plain").size() == 2);
                });

        assertContains("2 messages copied", salvage(east));
    }

    @Test
    void delayedMessagesWaitAgainAndComeOnce() throws Exception {
        east.setTime(System.currentTimeMillis());
        rollBack(
                () -> {
                    create("Later");
                    try (Producer producer = producer().build()) {
                        producer.send(
                                message("Later", "shared")
                                        .deliverAfter(Duration.ofMinutes(5))
                                        .build());
                    }
                },
                () -> {
                    try (Producer producer = producer().build()) {
                        producer.send(
                                message("Later", "delivered")
                                        .deliverAfter(Duration.ofMinutes(5))
                                        .build());
                        var recalled =
                                producer.send(
                                        message("Later", "recalled")
                                                .deliverAfter(Duration.ofMinutes(5))
                                                .build());
                        producer.recall("Later", recalled.recallHandle().orElseThrow());
                        producer.send(
                                message("Later", "timer")
                                        .deliverAfter(Duration.ofHours(1))
                                        .build());
                        producer.send(message("Later", "level").delayLevel(17).build());
                    }
                    east.skip(Duration.ofMinutes(6));
                    until(() -> bodies("Later").size() == 2);
                });
        // Salvage would copy this delivery if the master had not made its own yet.
        until(() -> bodies("Later").equals(List.of("shared")));

        salvage(east);

        until(() -> bodies("Later").equals(List.of("delivered", "shared")));
        east.skip(Duration.ofMinutes(61));
        until(() -> bodies("Later").containsAll(List.of("level", "timer")));
        assertEquals(List.of("delivered", "level", "shared", "timer"), bodies("Later"));
    }

    @Test
    void retriesAndDeadLettersGoToTheirGroup() throws Exception {
        rollBack(
                () -> {
                    List<MessageExt> failed = read("Orders");
                    sendBack(failed.get(0), 1);
                    sendBack(failed.get(1), -1);
                });

        assertContains("(%DLQ%G=1, %RETRY%G=1)", salvage(east));

        until(() -> read("%RETRY%G").size() == 1);
        assertEquals(1, read("%RETRY%G").get(0).reconsumeTimes());
        assertEquals(Optional.of("Orders"), read("%DLQ%G").get(0).property("RETRY_TOPIC"));
        assertWhole(east, east.member("snapshot"));
    }

    @Test
    void openTransactionsAndMessagesOfDeletedTopicsAreCountedAndKept() throws Exception {
        rollBack(
                () -> List.of("Paid", "Gone", "Again").forEach(this::create),
                () -> {
                    try (TransactionProducer producer =
                            east.transactions(half -> TransactionState.UNKNOWN)) {
                        for (TransactionState state : TransactionState.values()) {
                            producer.send(message("Paid", "is " + state).build(), half -> state);
                        }
                    }
                    until(() -> east.messages(east.member("a"), TopicName.TRANSACTION_OP, 1) >= 2);
                    try (Producer producer = producer().build()) {
                        producer.send(message("Gone", "of a deleted topic").build());
                        producer.send(message("Again", "of its predecessor").build());
                    }
                });
        east.admin("deleteTopic", "--dropUnconsumed", "-c", "Cluster", "-t", "Gone");
        east.admin("deleteTopic", "--dropUnconsumed", "-c", "Cluster", "-t", "Again");
        create("Again");

        String report = salvage(east);

        assertContains(
                "1 open transactions, 2 messages of deleted topics (Again=1, Gone=1)", report);
        assertEquals(List.of("is COMMIT"), bodies("Paid"));
        assertEquals(List.of(), bodies("Again"));
        assertTrue(admin.topics().findRoute("Gone").isEmpty());
        assertContains("is UNKNOWN", truncated("east/b"));
        assertFalse(findings(east).contains("messages-lost"));
    }

    @Test
    void messagesFollowATopicThatHasMoved() throws Exception {
        rollBack(() -> send(east, 6));
        BrokerServer other = east.start("other", "brokerName=other");
        east.admin(
                "topicMove",
                "-t",
                "Orders",
                "--from",
                "group",
                "--to",
                "other",
                "--finish",
                "--routeWait",
                "0");

        assertContains("6 messages copied", salvage(east));

        assertWhole(east, other);
    }

    @Test
    void aMemberKeepsItsLogUntilTheTopicTakesMessages() throws Exception {
        BrokerServer master = rollBack(() -> send(east, 6));
        east.startSlave("c", 2);
        east.awaitMaster(master, 1);
        create("Orders", "-p", "4");

        assertContains("make it writable", failure(east, "salvage", "-c", "Cluster"));
        assertContains("lacks confirmed", east.status(east.member("b")).state());
        create("Orders", "-p", "6");
        salvage(east);

        assertWhole(east, master);
    }

    private void sendBack(MessageExt message, int delayLevel) throws Exception {
        var header =
                new ConsumerSendMsgBackRequestHeader(
                        message.physicalOffset(), "G", delayLevel, "", "Orders", false, 16);
        east.admin("updateSubGroup", "-c", "Cluster", "-g", "G");
        RemotingCommand answer =
                admin.connections()
                        .call(
                                east.member("a").address(),
                                RemotingCommand.request(RequestCode.CONSUMER_SEND_MSG_BACK, header),
                                Deadline.LONG)
                        .get();
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer::remark);
        answer.release();
    }

    private void create(String topic, String... options) {
        Stream<String> words =
                Stream.of("updateTopic", "-c", "Cluster", "-t", topic, "-r", "4", "-w", "4");
        east.admin(Stream.concat(words, Stream.of(options)).toArray(String[]::new));
    }

    private Producer.Builder producer() {
        return Producer.builder()
                .nameServers(east.nameServers())
                .group("P")
                .sendTimeout(Deadline.LONG);
    }

    private static Message.Builder message(String topic, String body) {
        return Message.builder(topic).body(body);
    }

    private List<MessageExt> read(String topic) {
        List<MessageExt> all = new ArrayList<>();
        TopicReader reader = admin.reader(topic);
        reader.queues().forEach(it -> reader.read(it, 0, reader.maxOffset(it), all::add));
        return all;
    }

    private List<String> bodies(String topic) {
        return read(topic).stream().map(it -> new String(it.body(), UTF_8)).sorted().toList();
    }
}
