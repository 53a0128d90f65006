package io.apogeemq.e2e.popping;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.hash.Hashing;
import io.apogeemq.client.admin.LiteTopicList;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.LeasedMessage;
import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.InvalidMessageException;
import io.apogeemq.client.examples.LiteExample;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.protocol.lite.ListLiteTopicsHeader;
import io.apogeemq.remoting.protocol.lite.OffsetOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Our producer, consumers and mqadmin with lite topics, on two masters. */
@Live
@GateOnly
class LiteConsumerTest {
    private static final Duration BRIEFLY = Duration.ofMillis(100);
    private static PopCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new PopCluster(folder);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aLiteTopicThatFailsKeepsItsOrderAndHoldsUpNoOther() {
        String parent = parent("ordered", "");
        List<String> names = names(8);
        List<String> bodies = List.of("1", "2", "3");
        Map<String, List<String>> consumed = new ConcurrentHashMap<>();
        var isStuck = new AtomicBoolean(true);
        bodies.forEach(body -> names.forEach(name -> send(parent, name, body)));
        send(parent, "unwanted", "1");

        try (PushConsumer consumer =
                cluster.push(parent)
                        .lite()
                        .suspendTime(Duration.ofMillis(10))
                        .listener(
                                message -> {
                                    String name = message.liteTopic().orElseThrow();
                                    if (name.equals("c0") && isStuck.get()) {
                                        return ConsumeResult.RETRY_LATER;
                                    }
                                    consumed.computeIfAbsent(
                                                    name, any -> new CopyOnWriteArrayList<>())
                                            .add(body(message));
                                    return ConsumeResult.SUCCESS;
                                })
                        .build()) {
            consumer.liteTopics().subscribe(names);
            Deadline.await(
                    () -> consumed.values().stream().filter(bodies::equals).count() == 7,
                    consumed::toString);
            isStuck.set(false);
            Deadline.await(() -> bodies.equals(consumed.get("c0")), consumed::toString);
        }

        assertEquals(Set.copyOf(names), consumed.keySet());
        list(parent, "c", "", 100)
                .rows()
                .forEach(it -> assertEquals(0, it.channel().readers().get(0).lag()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theGroupsLimitEndsTheRetriesOfALiteTopicOrAKey(boolean isLite)
            throws InterruptedException {
        String topic = isLite ? parent("limitedLite", "") : cluster.topic("limitedKey", 1, 1);
        cluster.brokers()
                .admin(
                        "updateSubGroup",
                        "-c",
                        "Cluster",
                        "-g",
                        topic,
                        "-r",
                        "2",
                        "--attributes",
                        isLite ? "+lite.bind.topic=" + topic : "+order=key");
        for (String body : List.of("bad", "good")) {
            Message.Builder message = Message.builder(topic).body(body);
            cluster.producer()
                    .send((isLite ? message.liteTopic("a") : message.messageGroup("a")).build());
        }
        List<String> calls = new CopyOnWriteArrayList<>();
        PushConsumer.Builder builder =
                cluster.push(topic)
                        .suspendTime(Duration.ofMillis(10))
                        .orderly(
                                message -> {
                                    calls.add(body(message));
                                    return body(message).equals("bad")
                                            ? ConsumeResult.RETRY_LATER
                                            : ConsumeResult.SUCCESS;
                                });

        try (PushConsumer consumer = (isLite ? builder.lite() : builder.pop()).build()) {
            if (isLite) {
                consumer.liteTopics().subscribe("a");
            }
            Deadline.await(() -> calls.size() >= 4, calls::toString);
        }

        assertEquals(List.of("bad", "bad", "bad", "good"), calls);
        try (PullConsumer dead = cluster.pull(topic + "Dead").subscribe("%DLQ%" + topic).build()) {
            assertEquals("bad", body(dead.poll(Deadline.LONG).get(0)));
        }
    }

    @Test
    void aConsumerResumesBehindTheOffsetOfAMessage() throws InterruptedException {
        String parent = parent("resumed", "");
        names(20).forEach(name -> send(parent, name, "moves the parent's offsets"));
        List.of("first", "second").forEach(body -> send(parent, "a", body));
        try (SimpleConsumer consumer = cluster.simple(parent).lite().build()) {
            consumer.liteTopics().subscribe("a");
            long offset = consumer.receive(1, Deadline.LONG).get(0).message().queueOffset();
            assertEquals(0, offset);

            consumer.liteTopics().unsubscribe("a");
            consumer.liteTopics()
                    .subscribe("a", new OffsetOption(OffsetOption.Type.OFFSET, offset + 1));

            assertEquals("second", take(consumer));
        }
    }

    @Test
    void aPullConsumerReadsALightQueueByItsOwnOffsets() throws InterruptedException {
        String parent = cluster.topic("lightParent", 1, 1);
        var queue = new MessageQueue("%LMQ%inbox", "a", 0);
        cluster.send(parent, 0, 5);
        try (PullConsumer consumer = cluster.pull("%LMQ%reader").build()) {
            consumer.assign(List.of(queue));
            for (long offset = 0; offset < 3; offset++) {
                cluster.producer()
                        .send(
                                Message.builder(parent)
                                        .body("m" + offset)
                                        .build()
                                        .withProperties(
                                                MessageProperties.EMPTY.with(
                                                        PropertyKeys.INNER_MULTI_DISPATCH,
                                                        "%LMQ%other" + offset + ",%LMQ%inbox")));
                assertEquals(offset, consumer.poll(Deadline.LONG).get(0).queueOffset());
            }
            consumer.commit();
            consumer.seek(queue, 1);

            assertEquals(Optional.of(3L), consumer.committed(queue));
            assertEquals("m1", body(consumer.poll(Deadline.LONG).get(0)));
        }
    }

    @Test
    void subscriptionsChangeWhileItRuns() throws InterruptedException {
        String parent = parent("changing", "");
        try (SimpleConsumer consumer = cluster.simple(parent).lite().build()) {
            consumer.liteTopics().subscribe("a");
            assertEquals(List.of(), consumer.receive(1, BRIEFLY));
            send(parent, "a", "first");
            assertEquals("first", take(consumer));

            consumer.liteTopics().unsubscribe("a");
            send(parent, "a", "second");
            assertEquals(List.of(), consumer.receive(1, BRIEFLY));

            consumer.liteTopics().subscribe("a");
            assertEquals("second", take(consumer));
            consumer.liteTopics().unsubscribe("a");
            consumer.liteTopics().subscribe("a", OffsetOption.FIRST);
            assertEquals("first", take(consumer));
        }
    }

    @Test
    void anExclusiveSubscriberEvictsTheEarlierOne() throws InterruptedException {
        String parent = parent("exclusive", ",+lite.sub.model=Exclusive");
        List<String> evicted = new CopyOnWriteArrayList<>();
        try (SimpleConsumer earlier = cluster.simple(parent).lite(evicted::add).build();
                SimpleConsumer later = cluster.simple(parent).lite().build()) {
            earlier.liteTopics().subscribe(List.of("kept", "taken"));

            later.liteTopics().subscribe("taken");

            Deadline.await(() -> evicted.equals(List.of("taken")), evicted::toString);
            assertEquals(Set.of("kept"), earlier.liteTopics().names());
            send(parent, "taken", "for the later");
            assertEquals("for the later", take(later));
        }
    }

    /** The first member's waiting pop gets the message, and nobody comes for it. */
    @Test
    void aMemberThatStopsReceivingKeepsNothingBack() throws InterruptedException {
        String parent = parent("wildcard", ",+lite.sub.wildcard=true");
        try (SimpleConsumer idle = cluster.simple(parent).lite().build();
                SimpleConsumer busy = cluster.simple(parent).lite().build()) {
            assertEquals(List.of(), idle.receive(1, BRIEFLY));

            send(parent, "any", "m");

            assertEquals(0, busy.receive(1, Deadline.LONG).get(0).message().reconsumeTimes());
        }
    }

    @Test
    void aRestartedMasterLearnsTheSubscriptionsAgain() throws InterruptedException {
        String parent = parent("restarted", "");
        try (SimpleConsumer consumer = cluster.simple(parent).lite().build()) {
            consumer.liteTopics().subscribe(names(8));
            assertEquals(List.of(), consumer.receive(1, BRIEFLY));

            cluster.restartSecondMaster(() -> {});
            names(8).forEach(name -> send(parent, name, name));

            List<String> received = new ArrayList<>();
            while (received.size() < 8) {
                received.add(take(consumer));
            }
            assertEquals(Set.copyOf(names(8)), Set.copyOf(received));
        }
    }

    @Test
    void mistakesAreRefused() {
        String parent = parent("refused", ",+lite.sub.client.quota=1");
        try (SimpleConsumer consumer = cluster.simple(parent).lite().build()) {
            consumer.liteTopics().subscribe("one");

            assertEquals(
                    2018,
                    assertThrows(
                                    BrokerRefusedException.class,
                                    () -> consumer.liteTopics().subscribe("two"))
                            .code());
            assertThrows(ClientConfigException.class, () -> consumer.liteTopics().subscribe("a b"));
            assertEquals(Set.of("one"), consumer.liteTopics().names());
        }
        assertThrows(
                BrokerRefusedException.class,
                () -> cluster.simple(parent).group("unbound").lite().build());
        assertThrows(
                ClientConfigException.class,
                () -> cluster.simple(parent).subscribe("second").lite().build());
        assertThrows(
                IllegalArgumentException.class, () -> Message.builder(parent).liteTopic("a$b"));
        Message message = Message.builder(parent).liteTopic("a").body("m").build();
        assertThrows(
                InvalidMessageException.class, () -> cluster.producer().send(List.of(message)));
    }

    @Test
    void theProducerChoosesTheQueueThatGatewaysChoose() {
        String parent = parent("hashed", "");
        var queues = cluster.producer().publishQueues(parent);

        for (String name :
                List.of(
                        "a",
                        "session-17",
                        "a-rather-long-name",
                        "Z_9",
                        "x".repeat(64),
                        "c1",
                        "c2")) {
            assertEquals(
                    queues.get(Hashing.consistentHash(name.hashCode(), queues.size())),
                    cluster.producer()
                            .send(Message.builder(parent).liteTopic(name).body("m").build())
                            .queue(),
                    name);
        }
    }

    @Test
    void pagesOfAllMastersAreMergedByName() {
        String parent = parent("listed", "");
        names(10).forEach(name -> send(parent, name, "body of " + name));
        send(parent, "other", "m");
        Deadline.await(() -> list(parent, "", "", 1).total() == 11, () -> "not all are listed");

        List<String> listed = new ArrayList<>();
        LiteTopicList page = list(parent, "c", "", 3);
        for (; page.next().isPresent(); page = list(parent, "c", page.next().get(), 3)) {
            page.rows().forEach(it -> listed.add(it.channel().name()));
        }
        page.rows().forEach(it -> listed.add(it.channel().name()));

        assertEquals(names(10), listed);
        String text = cluster.brokers().admin("liteTopicList", "-t", parent, "-p", "c", "-m", "2");
        assertTrue(text.contains("2 listed, of 11 in the topic; for more, add --after=c1"), text);
        assertTrue(
                cluster.brokers()
                        .admin("liteTopicList", "-t", parent, "--after=c9")
                        .contains("1 listed"));
    }

    @Test
    void mqadminShowsTheSubscribersAndMessagesOfALiteTopic() {
        String parent = parent("shown", "");
        List.of("old", "newer", "newest").forEach(body -> send(parent, "a", body));
        Deadline.await(
                () ->
                        list(parent, "a", "", 1).rows().stream()
                                .anyMatch(it -> it.channel().maxOffset() == 3),
                () -> "not stored");
        try (SimpleConsumer consumer = cluster.simple(parent).lite().build()) {
            consumer.liteTopics().subscribe("a");

            String text =
                    cluster.brokers().admin("liteTopicStatus", "-t", parent, "-l", "a", "-m", "2");

            assertTrue(
                    text.matches(
                            "(?s).*shown +[ab] +0 +3 +0 +\\Q"
                                    + consumer.clientId()
                                    + "\\E.*newer.*newest.*"),
                    text);
            assertFalse(text.contains("BODY: old"), text);
        }
    }

    @Test
    void theExampleOfTheGuideWorks() {
        parent("chats", "");
        cluster.brokers()
                .admin(
                        "updateSubGroup",
                        "-c",
                        "Cluster",
                        "-g",
                        "agents",
                        "--attributes",
                        "+lite.bind.topic=chats");
        List<String> shown = new CopyOnWriteArrayList<>();

        try (PushConsumer consumer =
                LiteExample.join(
                        cluster.brokers().nameServers(), "session-7", it -> shown.add(body(it)))) {
            LiteExample.say(cluster.producer(), "session-7", "hello");

            Deadline.await(
                    () -> shown.equals(List.of("hello")), () -> consumer.group() + " got " + shown);
        }
    }

    /** A topic on both masters, and a group of the same name. */
    private static String parent(String name, String moreAttributes) {
        for (var master : cluster.admin().cluster().masters()) {
            cluster.brokers()
                    .admin(
                            "updateTopic",
                            "-b",
                            master.address(),
                            "-t",
                            name,
                            "-r",
                            "2",
                            "-w",
                            "2",
                            "-a",
                            "+message.type=LITE");
            cluster.brokers()
                    .admin(
                            "updateSubGroup",
                            "-b",
                            master.address(),
                            "-g",
                            name,
                            "--attributes",
                            "+lite.bind.topic=" + name + moreAttributes);
        }
        return cluster.topic(name, 2, 2);
    }

    private static List<String> names(int count) {
        return IntStream.range(0, count).mapToObj(i -> "c" + i).toList();
    }

    private static void send(String parent, String liteTopic, String body) {
        cluster.producer().send(Message.builder(parent).liteTopic(liteTopic).body(body).build());
    }

    private static LiteTopicList list(String parent, String prefix, String after, int limit) {
        return cluster.admin()
                .liteTopics()
                .list(new ListLiteTopicsHeader(parent, "", prefix, after, limit));
    }

    private static String take(SimpleConsumer consumer) throws InterruptedException {
        LeasedMessage leased = consumer.receive(1, Deadline.LONG).get(0);
        consumer.ack(leased);
        return body(leased.message());
    }

    private static String body(MessageExt message) {
        return new String(message.body(), UTF_8);
    }
}
