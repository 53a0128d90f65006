package io.apogeemq.console.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.LeasedMessage;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.Traffic;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Skipping the message that blocks a queue, with running consumers of each kind. */
@Live
class SkipTest {
    private static final int BAD = 2;

    private static ConsoleCluster cluster;
    private static Traffic traffic;

    private final List<Long> consumed = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start(@TempDir Path home) {
        cluster = new ConsoleCluster(home);
        traffic = new Traffic(cluster);
    }

    @AfterAll
    static void stop() {
        traffic.close();
        cluster.close();
    }

    @Test
    void anOrderlyConsumerGoesOnAlthoughItsBufferIsFull() {
        fill("ordered", 40);
        try (PushConsumer member =
                traffic.consumer("ordered", "ordered")
                        .pullBatchSize(4)
                        .pullThreshold(8, 1 << 20, 8)
                        .maxRetries(1_000_000)
                        .suspendTime(Duration.ofMillis(50))
                        .orderly(this::failOnTheBadOne)
                        .build()) {
            skipTheBadOne(member.group());

            awaitAllButTheBadOne(40);
        }
    }

    @Test
    void aConcurrentConsumerCommitsPastAMessageThatHangs() {
        fill("hanging", 5);
        var release = new CompletableFuture<ConsumeResult>();
        try (PushConsumer member =
                traffic.consumer("hanging", "hanging")
                        .closeTimeout(Duration.ofMillis(100))
                        .listener(
                                it ->
                                        it.queueOffset() == BAD
                                                ? release.join()
                                                : ConsumeResult.SUCCESS)
                        .build()) {
            skipTheBadOne(member.group());

            Deadline.await(
                    () -> member.progress().containsValue(5L), () -> "at " + member.progress());
        } finally {
            release.complete(ConsumeResult.SUCCESS);
        }
    }

    @Test
    void anOrderlyPopThatWaitsGetsTheNextMessage() throws InterruptedException {
        fill("popped", 5);
        try (SimpleConsumer member =
                SimpleConsumer.builder()
                        .nameServers(cluster.nameServers())
                        .group("popped")
                        .subscribe("popped")
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .orderly()
                        .invisibleTime(Duration.ofHours(1))
                        .build()) {
            for (int offset = 0; offset < BAD; offset++) {
                member.ack(member.receive(1, Deadline.LONG).get(0));
            }
            assertEquals(BAD, member.receive(2, Deadline.LONG).get(0).message().queueOffset());
            var skipping = CompletableFuture.runAsync(() -> skipTheBadOne("popped"));

            List<LeasedMessage> next = member.receive(5, Duration.ofSeconds(10));

            skipping.join();
            assertEquals(
                    List.of(3L, 4L), next.stream().map(it -> it.message().queueOffset()).toList());
        }
    }

    @Test
    void aSecondClickOrAStalePageSkipsNothing() {
        fill("stopped", 5);
        cluster.http().json("/api/v1/groups", "group=stopped");
        cluster.admin()
                .cluster()
                .contents(cluster.admin().cluster().masters().get(0).address())
                .commit("stopped", "stopped", 0, BAD);
        skipTheBadOne("stopped");

        for (int offset : List.of(BAD, 0, 4, 5)) {
            var answer =
                    cluster.http()
                            .post(
                                    "/api/v1/groups/stopped/skip",
                                    place("stopped") + "&offset=" + offset);
            assertEquals(409, answer.statusCode(), answer::body);
        }

        assertEquals(2, cluster.admin().backlog().ofGroup("stopped", "stopped").total().behind());
        assertTrue(cluster.admin().topics().findRoute("%DLQ%stopped").isEmpty());
    }

    private ConsumeResult failOnTheBadOne(MessageExt message) {
        if (message.queueOffset() == BAD) {
            throw new IllegalStateException("cannot parse it");
        }
        consumed.add(message.queueOffset());
        return ConsumeResult.SUCCESS;
    }

    private void awaitAllButTheBadOne(int messages) {
        List<Long> wanted = LongStream.range(0, messages).filter(it -> it != BAD).boxed().toList();
        Deadline.await(() -> consumed.size() >= wanted.size(), consumed::toString);
        assertEquals(wanted, consumed);
    }

    private static void fill(String topic, int messages) {
        cluster.createTopic(topic, 1);
        IntStream.range(0, messages).forEach(i -> traffic.send(topic, "key"));
    }

    /** Each group has the name of its topic. */
    private static void skipTheBadOne(String group) {
        String path = "/api/v1/groups/" + group + "/skip";
        Supplier<String> shown = () -> cluster.http().get(path + "?" + place(group)).body();
        Deadline.await(
                Duration.ofMillis(50), () -> shown.get().contains("\"offset\":" + BAD), shown);

        JsonObject done = cluster.http().json(path, place(group) + "&offset=" + BAD);

        assertTrue(done.requireObject("message").has("msgId"));
    }

    private static String place(String topic) {
        return "topic=" + topic + "&brokerName=broker-a&queueId=0";
    }
}
