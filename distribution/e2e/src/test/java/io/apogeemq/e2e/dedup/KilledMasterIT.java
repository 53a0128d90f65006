package io.apogeemq.e2e.dedup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.client.producer.SendStatus;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.QuickJvm;
import io.apogeemq.e2e.dedup.OurSender.Acknowledged;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

/**
 * Kills the master under retrying producers, RocketMQ's and ours; {@code -Ddedup.kills=20} does it more
 * often. The same traffic goes to a topic without the attribute, which must show duplicates. A kill is likely
 * to lose answers, but not certain to, so the senders also repeat on purpose.
 */
class KilledMasterIT {
    private static final Path FOLDER = Install.folderFor(KilledMasterIT.class);
    private static final int KILLS = Integer.getInteger("dedup.kills", 1);
    private static final int QUEUES = 4;
    private static final String BY_ID = "ById";
    private static final String BY_KEY = "ByKey";
    private static final String OFF = "Off";
    private static final Map<String, String> ATTRIBUTES =
            Map.of(BY_ID, "+dedup.window=1h", BY_KEY, "+dedup.window=1h,+dedup.by=key", OFF, "");
    private static final List<String> APACHE_SENDERS =
            List.of(BY_ID + ":1", BY_ID + ":4", OFF + ":1", OFF + ":4");

    private final Queue<Acknowledged> acknowledged = new ConcurrentLinkedQueue<>();

    /**
     * What a topic holds.
     *
     * @param repeated receipts beyond the first of each message
     * @param lost receipts that name no stored copy of their message
     */
    private record Audit(int messages, int repeated, int storedTwice, int lost) {}

    @Test
    void nothingIsStoredTwiceAndNothingAcknowledgedIsLost() {
        try (ElectedPair group = new ElectedPair(FOLDER)) {
            ATTRIBUTES.forEach((topic, attributes) -> create(group, topic, attributes));

            sendThroughKills(group);

            Audit byId = audit(group, BY_ID);
            Audit byKey = audit(group, BY_KEY);
            Audit off = audit(group, OFF);
            System.out.println("by id " + byId + ", by key " + byKey + ", off " + off);
            assertEquals(List.of(0, 0), List.of(byId.storedTwice, byKey.storedTwice));
            assertEquals(List.of(0, 0, 0), List.of(byId.lost, byKey.lost, off.lost));
            assertTrue(byId.repeated >= KILLS && byKey.repeated >= KILLS);
            assertTrue(off.storedTwice >= KILLS);
        }
    }

    private static void create(ElectedPair group, String topic, String attributes) {
        TopicConfig config = TopicConfig.of(topic, QUEUES, QUEUES, QueuePermission.READ_WRITE);
        Deadline.await(
                () -> {
                    try {
                        group.admin()
                                .topics()
                                .update(group.awaitWhole().address(), config, attributes);
                        return group.admin().topics().findRoute(topic).isPresent();
                    } catch (MqException e) {
                        return false; // a busy machine makes masters change
                    }
                },
                () -> "topic " + topic + " has no route");
    }

    private void sendThroughKills(ElectedPair group) {
        try (OsProcess apache = startApache(group.nameServers());
                Producer producer =
                        Producer.builder()
                                .nameServers(group.nameServers())
                                .group("ours")
                                .sendTimeout(Duration.ofSeconds(20))
                                .build();
                OurSender byId = new OurSender(producer, BY_ID, false, acknowledged::add);
                OurSender byKey = new OurSender(producer, BY_KEY, true, acknowledged::add);
                OurSender off = new OurSender(producer, OFF, true, acknowledged::add)) {
            List<OurSender> ours = List.of(byId, byKey, off);
            awaitRound(0, apache, ours);
            int takeovers = 0;
            for (int round = 1; round <= KILLS; round++) {
                takeovers += group.killMaster() ? 1 : 0;
                apache.writeLine("");
                awaitRound(round, apache, ours);
            }
            System.out.println("kills=" + KILLS + " takeovers=" + takeovers);
            apache.closeInput();
            String[] words =
                    apache.awaitLine(it -> it.startsWith("@acks "), "@acks").split(" ", -1);
            for (int i = 1; i < words.length; i += 3) {
                acknowledged.add(new Acknowledged(words[i], words[i + 1], words[i + 2]));
            }
        }
    }

    private static OsProcess startApache(String nameServers) {
        Path folder = FOLDER.resolve("apache");
        List<String> command =
                new ArrayList<>(
                        QuickJvm.command(
                                "-Xmx160m",
                                "-Duser.home=" + folder,
                                "-cp",
                                Peer.ROCKETMQ_5.clientClassPath(),
                                "io.apogeemq.witness.RetryingProducer",
                                nameServers));
        command.addAll(APACHE_SENDERS);
        return OsProcess.start("retrying-producer", folder, Map.of(), command);
    }

    private static void awaitRound(int round, OsProcess apache, List<OurSender> ours) {
        ours.forEach(it -> it.begin(round));
        for (String sender : APACHE_SENDERS) {
            String line = "@round " + round + " " + sender;
            apache.awaitLine(line::equals, line);
        }
        Deadline.await(
                () -> ours.stream().allMatch(it -> it.hasPlayed(round)),
                () -> "our producer gets nothing acknowledged in round " + round);
    }

    private Audit audit(ElectedPair group, String topic) {
        Map<String, Set<String>> offsetIds = new HashMap<>(); // by body
        for (MessageExt message : readAll(group, topic)) {
            offsetIds
                    .computeIfAbsent(new String(message.body(), UTF_8), any -> new HashSet<>())
                    .add(message.offsetMsgId());
        }
        List<Acknowledged> receipts =
                acknowledged.stream().filter(it -> it.topic().equals(topic)).toList();
        long distinct = receipts.stream().map(Acknowledged::body).distinct().count();
        long lost =
                receipts.stream()
                        .filter(
                                it ->
                                        !offsetIds
                                                .getOrDefault(it.body(), Set.of())
                                                .contains(it.offsetId()))
                        .count();
        long twice = offsetIds.values().stream().filter(it -> it.size() > 1).count();
        return new Audit(
                offsetIds.size(), (int) (receipts.size() - distinct), (int) twice, (int) lost);
    }

    /** Reads each queue up to a message that is sent to it now. */
    private static List<MessageExt> readAll(ElectedPair group, String topic) {
        group.awaitWhole();
        List<MessageExt> messages = new ArrayList<>();
        Set<Integer> endedQueues = new HashSet<>();
        try (Producer producer =
                        Producer.builder().nameServers(group.nameServers()).group("audit").build();
                PullConsumer reader =
                        PullConsumer.builder()
                                .nameServers(group.nameServers())
                                .group("audit")
                                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                                .build()) {
            producer.publishQueues(topic).forEach(queue -> markEnd(producer, queue));
            reader.assign(reader.queuesOf(topic));
            Deadline.await(
                    Duration.ofMillis(1),
                    () -> {
                        for (MessageExt message : reader.poll(Duration.ofMillis(100))) {
                            if (message.tags().isPresent()) {
                                endedQueues.add(message.queueId());
                            } else {
                                messages.add(message);
                            }
                        }
                        return endedQueues.size() == QUEUES;
                    },
                    () ->
                            "only queues "
                                    + endedQueues
                                    + " of "
                                    + topic
                                    + " were read to their end");
        }
        return messages;
    }

    private static void markEnd(Producer producer, MessageQueue queue) {
        Message end = Message.builder(queue.topic()).tags("end").body("end").build();
        SendOptions there = SendOptions.DEFAULT.withSelector((all, message) -> queue);
        Deadline.await(
                () ->
                        producer.sendAsync(end, there)
                                .handle(
                                        (it, failure) ->
                                                it != null && it.status() == SendStatus.SEND_OK)
                                .join(),
                () -> queue + " takes no message");
    }
}
