package io.apogeemq.e2e.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lag.CloneGroupOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Where a group begins in aged queues, whose first messages have expired. The topics "OnA" and "OnB" are on one
 * replica set each, and "Both" is on both.
 */
@Live
class FirstStartTest {
    private static final List<MessageQueue> QUEUES =
            List.of(queue("OnA", "a"), queue("OnB", "b"), queue("Both", "a"), queue("Both", "b"));

    private static Path folder;
    private static BrokerGroup brokers;
    private static BrokerServer a;
    private static BrokerServer b;
    private static AdminClient admin;
    private static OurClients clients;
    private static Producer producer;

    @BeforeAll
    static void startAndAge(@TempDir Path directory) {
        folder = directory;
        brokers = new BrokerGroup(folder);
        admin = AdminClient.connect(brokers.nameServers());
        clients = new OurClients(brokers.nameServers());
        a = brokers.start("a", "brokerName=a", "fileReservedTime=0");
        b = brokers.start("b", "brokerName=b", "fileReservedTime=0");
        Deadline.awaitServers(() -> admin.cluster().masters().size() == 2, () -> "no two masters");
        for (MessageQueue it : QUEUES) {
            run("updateTopic -r 1 -w 1 -t " + it.topic() + " -b " + addressOf(it));
        }
        Deadline.awaitServers(
                () ->
                        admin.topics()
                                .findRoute("Both")
                                .filter(it -> it.brokerDatas().size() == 2)
                                .isPresent(),
                () -> "no route");
        producer = clients.producer();
        byte[] large = new byte[90_000];
        new Random(1).nextBytes(large);
        for (int i = 0; i < 7; i++) {
            QUEUES.forEach(it -> send(it, large));
        }
        for (BrokerServer broker : List.of(a, b)) {
            Deadline.await(
                    () -> {
                        run("deleteExpiredCommitLog -b " + broker.address());
                        return !brokers.rows(broker).get("commitLogMinOffset").equals("0");
                    },
                    () -> "the first log file has not expired");
        }
    }

    @AfterAll
    static void stop() {
        clients.close();
        admin.close();
        brokers.close();
    }

    @Test
    void aPullingGroupBeginsAtItsCreationInAllItsTopicsAlsoAfterAnUpdate() throws IOException {
        sendToAll("old");
        Path file = Files.writeString(folder.resolve("pulls.yaml"), "groups: {pulls: {}}");
        run("apply -c " + cluster() + " -f " + file);
        sendToAll("first");
        run("updateSubGroup -r 3 -g pulls -c " + cluster());
        sendToAll("second");

        try (PullConsumer consumer =
                puller("pulls", it -> it.subscribe("OnA").subscribe("OnB").subscribe("Both"))) {
            assertEquals(
                    Stream.of("first", "second")
                            .flatMap(it -> Collections.nCopies(4, it).stream())
                            .toList(),
                    poll(consumer, 8).stream().sorted().toList());
        }
    }

    @Test
    void aPushConsumerBeginsThereToo() {
        sendToAll("old");
        run("updateSubGroup -g pushes -c " + cluster());
        sendToAll("new");
        List<String> got = new CopyOnWriteArrayList<>();

        clients.pushConsumer(
                "pushes",
                it ->
                        it.consumeFrom(ConsumeFrom.CONSUME_FROM_LAST_OFFSET)
                                .subscribe("Both")
                                .listener(
                                        message -> {
                                            got.add(text(message));
                                            return ConsumeResult.SUCCESS;
                                        }));

        Deadline.await(() -> got.size() >= 2, () -> "got only " + got);
        assertEquals(List.of("new", "new"), List.copyOf(got).subList(0, 2));
    }

    @Test
    void aPoppingGroupBeginsThereAlsoOnASetThatWasNotTold() {
        sendToAll("old");
        run("updateSubGroup -g pops -b " + a.address());
        sendToAll("first");
        sendToAll("second");

        assertEquals(List.of("first", "second"), pop("pops", queue("Both", "a")));
        assertEquals(List.of("first", "second"), pop("pops", queue("Both", "b")));
    }

    @Test
    void aGroupThatAsksForTheFirstOffsetOrATimeGetsThat() throws InterruptedException {
        Instant before = Instant.ofEpochMilli(sendToAll("older"));
        sendToAll("old");
        run("updateSubGroup -g fromFirst -c " + cluster());
        run("updateSubGroup -g fromTime -c " + cluster());
        sendToAll("new");

        try (PullConsumer first =
                        puller(
                                "fromFirst",
                                it -> it.consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET));
                PullConsumer timed =
                        puller("fromTime", it -> it.consumeFrom(before).subscribe("OnA"))) {
            first.assign(List.of(QUEUES.get(0)));

            assertEquals(
                    admin.topics().stats("OnA").offsetTable().get(QUEUES.get(0)).minOffset(),
                    first.poll(Deadline.LONG).get(0).queueOffset());
            assertEquals(List.of("old", "new"), poll(timed, 2));
        }
    }

    @Test
    void aTopicThatIsAddedLaterBeginsAtItsEndOnEverySet() {
        run("updateSubGroup -g grows -c " + cluster());
        sendToAll("first");
        sendToAll("second");
        try (PullConsumer consumer = puller("grows", it -> it.subscribe("OnA"))) {
            assertEquals(List.of("first", "second"), poll(consumer, 2));
        }

        sendToAll("third");

        assertEquals(List.of("third"), pop("grows", queue("Both", "a")));
        assertEquals(List.of("third"), pop("grows", queue("Both", "b")));
        assertEquals(List.of("third"), pop("grows", queue("OnB", "b")));
    }

    @Test
    void aGroupThatItsFirstUseHasCreatedIsNotChangedByAnUpdate() {
        assertEquals(1, pop("used", queue("OnA", "a")).size());
        run("updateSubGroup -g used -c " + cluster());
        sendToAll("first");
        sendToAll("second");

        assertEquals(List.of("second"), pop("used", queue("Both", "a")));
        assertEquals(List.of("second"), pop("used", queue("OnB", "b")));
    }

    @ParameterizedTest
    @CsvSource({"json, '', importMetadata", "yaml, ' --yaml', apply"})
    void theTimeTravelsWithAnExport(String kind, String option, String command) {
        sendToAll("old");
        run("updateSubGroup -g %s -c %s".formatted(kind, cluster()));
        sendToAll("first");
        sendToAll("second");
        run("exportMetadata -c %s -f %s%s".formatted(cluster(), folder, option));
        run("deleteSubGroup -g %s -c %s".formatted(kind, cluster()));

        run("%s -c %s -f %s".formatted(command, cluster(), folder.resolve("metadata." + kind)));

        assertEquals(List.of("first", "second"), pop(kind, queue("OnB", "b")));
    }

    /** Its offset on the first set is all that the second one can learn of. */
    @Test
    void aGroupThatHasReadATopicElsewhereMissesNothingOnASetThatHasNotHeardOfIt() {
        sendToAll("old");
        assertEquals(1, pop("model", queue("Both", "a")).size());
        admin.backlog()
                .cloneOffsets(
                        a.address(),
                        new CloneGroupOffsetRequestHeader("model", "stopped", "Both", true));
        sendToAll("first");
        sendToAll("second");

        List<String> popped = pop("stopped", queue("Both", "b"));

        assertTrue(popped.containsAll(List.of("first", "second")), popped::toString);
    }

    private static PullConsumer puller(String group, UnaryOperator<PullConsumer.Builder> settings) {
        return settings.apply(
                        PullConsumer.builder().nameServers(brokers.nameServers()).group(group))
                .build();
    }

    private static List<String> poll(PullConsumer consumer, int count) {
        List<String> bodies = new ArrayList<>();
        Deadline.await(
                () -> {
                    try {
                        consumer.poll(Duration.ofMillis(100)).forEach(it -> bodies.add(text(it)));
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                    return bodies.size() >= count;
                },
                () -> "got only " + bodies);
        return bodies;
    }

    /** As a consumer that wants only new messages. */
    private static List<String> pop(String group, MessageQueue queue) {
        var header =
                new PopMessageRequestHeader(
                        group,
                        queue.topic(),
                        -1,
                        32,
                        3_600_000,
                        10_000,
                        0,
                        PopMessageRequestHeader.FROM_LAST,
                        "",
                        "",
                        false,
                        "",
                        false);
        RemotingCommand answer =
                admin.connections()
                        .call(
                                addressOf(queue),
                                RemotingCommand.request(RequestCode.POP_MESSAGE, header),
                                Deadline.LONG)
                        .join();
        try {
            assertEquals(0, answer.code(), answer.remark());
            return PoppedMessage.allOf(answer, "any").stream()
                    .map(it -> text(it.message()))
                    .toList();
        } finally {
            answer.release();
        }
    }

    private static String text(MessageExt message) {
        return message.body().length > 100 ? "large" : new String(message.body(), UTF_8);
    }

    /** Returns a time that is later than these messages, when it has come. */
    private static long sendToAll(String body) {
        QUEUES.forEach(it -> send(it, body.getBytes(UTF_8)));
        long later = System.currentTimeMillis() + 1;
        Deadline.await(() -> System.currentTimeMillis() >= later, () -> "the clock stands still");
        return later;
    }

    private static void send(MessageQueue queue, byte[] body) {
        producer.send(
                Message.of(queue.topic(), body),
                SendOptions.DEFAULT.withSelector((queues, message) -> queue));
    }

    private static MessageQueue queue(String topic, String broker) {
        return new MessageQueue(topic, broker, 0);
    }

    private static String addressOf(MessageQueue queue) {
        return (queue.brokerName().equals("a") ? a : b).address();
    }

    private static String cluster() {
        return admin.cluster().masters().get(0).cluster();
    }

    private static void run(String line) {
        brokers.admin(line.split(" "));
    }
}
