package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.error.SendFailedException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A packed topic under a failover, POP and the growth commands. */
@Live
@GateOnly
class PackedClusterTest {
    @TempDir Path directory;
    private GrowingCluster cluster;

    @BeforeEach
    void start() {
        cluster = new GrowingCluster(directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void movesFromTheMiddleOfABatchAndStaysPacked() {
        cluster.start("a", "b", "c");
        List<String> sent = createAndSend();
        cluster.admin().cluster().contents(cluster.master("a")).commit("G", "Orders", 0, 7);

        cluster.run("topicMove -t Orders --to b --finish");

        assertEquals(sent, cluster.history("Orders"));
        assertEquals(sent.subList(7, sent.size()), cluster.consume("G", "Orders"));
        cluster.run("topicExpand -t Orders -b c");
        for (String broker : List.of("b", "c")) {
            assertTrue(
                    cluster.admin()
                            .cluster()
                            .contents(cluster.master(broker))
                            .topics()
                            .get("Orders")
                            .isPacked(),
                    broker);
        }
    }

    @Test
    void aGroupPopsAndRetriesSingleMessagesAfterAFailover() {
        cluster.startPair("a");
        List<String> sent = createAndSend();
        cluster.disturb("a");
        var group = new PoppingGroup(cluster.admin(), cluster.master("a"));

        List<PoppedMessage> popped = group.pop(sent.size());
        popped.stream().filter(it -> it.message().queueOffset() != 13).forEach(group::ack);
        group.expire(popped.get(13));

        assertEquals(sent, popped.stream().map(PackedClusterTest::text).toList());
        assertEquals(
                List.of(sent.get(13)), group.pop(1).stream().map(PackedClusterTest::text).toList());
    }

    @Test
    void aFullDiskRefusesWholeBatchesAndLeavesNoGap() {
        cluster.start("a");
        List<String> sent = new ArrayList<>(createAndSend());
        List<Message> batch =
                Stream.of("x", "y").map(it -> Message.builder("Orders").body(it).build()).toList();
        try (Producer producer = cluster.producer()) {
            BooleanSupplier isStored =
                    () -> {
                        try {
                            producer.send(batch);
                            return sent.addAll(List.of("x", "y"));
                        } catch (SendFailedException e) {
                            assertTrue(e.getMessage().contains("disk"), e::getMessage);
                            return false;
                        }
                    };

            cluster.disk("a").fillTo(99);
            Deadline.await(() -> !isStored.getAsBoolean(), () -> "not refused");
            assertEquals(sent, cluster.history("Orders"));
            cluster.disk("a").fillTo(10);
            Deadline.await(isStored::getAsBoolean, () -> "still refused");
        }
        cluster.disturb("a");

        assertEquals(sent, cluster.history("Orders"));
    }

    private List<String> createAndSend() {
        TopicConfig packed =
                TopicConfig.of("Orders", 1, 1, QueuePermission.READ_WRITE)
                        .withAttributes(Map.of("queue.type", "BatchCQ"));
        cluster.admin().topics().update(cluster.master("a"), packed);
        List<String> bodies = IntStream.range(0, 40).mapToObj(n -> "m" + n).toList();
        try (Producer producer = cluster.producer()) {
            for (int from = 0; from < bodies.size(); from += 10) {
                producer.send(
                        bodies.subList(from, from + 10).stream()
                                .map(it -> Message.builder("Orders").body(it).build())
                                .toList());
            }
        }
        return bodies;
    }

    private static String text(PoppedMessage popped) {
        return new String(popped.message().body(), StandardCharsets.UTF_8);
    }
}
