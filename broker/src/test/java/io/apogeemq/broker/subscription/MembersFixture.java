package io.apogeemq.broker.subscription;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.subscription.Member.Way;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ConsumeStats;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.remoting.protocol.query.MessageState;
import io.apogeemq.remoting.protocol.query.ViewMessageRequestHeader;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.store.RefusingFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A broker with the group {@code billing}, whose members the tests let differ. */
abstract class MembersFixture {

    static final String GROUP = "billing";
    static final String TOPIC = "orders";
    static final String RETRIES = "%RETRY%billing";
    static final String BOTH = "paid || refunded";

    final List<Member> members = new ArrayList<>();
    final RefusingFiles disk = new RefusingFiles();
    BrokerFixture broker;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new BrokerFixture(disk, directory);
        Stream.of(TOPIC, "mails", RETRIES).forEach(it -> broker.createTopic(it, 1, 6));
    }

    @AfterEach
    void stop() {
        disk.heal();
        members.forEach(Member::close);
        broker.close();
    }

    /** The broker's task makes each copy in a turn of its own. */
    void awaitAWholeTurn() {
        assertCopyArrives(Way.PUSH, "bystanders", "mails");
        assertCopyArrives(Way.PUSH, "bystanders", "mails");
    }

    void assertCopyArrives(Way way, String group, String topic) {
        broker.createTopic("%RETRY%" + group, 1, 6);
        try (Member old = new Member(broker, group, way, topic, "paid").join();
                Member next = new Member(broker, group, way, topic, BOTH).join()) {
            store(topic, "TAGS\1refunded", "refund");
            assertEquals(List.of(), old.consume());
            old.leave();
            assertGets(next::consumeRetries, "refund");
            next.leave();
        }
    }

    String stateOf(MessageExt message) {
        var header = new ViewMessageRequestHeader("", message.physicalOffset());
        byte[] states = broker.call(RequestCode.GET_MESSAGE_STATES, header).body();
        return MessageState.listFromJson(states).get(0).kind().wireName();
    }

    void sendBatch(String topic, List<String> bodies) {
        var batch = new BatchEncoder(1024);
        for (String body : bodies) {
            batch.begin(0, body.getBytes(StandardCharsets.UTF_8));
            batch.property("TAGS", body.substring(0, body.indexOf('-')));
            batch.end();
        }
        var header =
                new SendMessageRequestHeader(
                        "PG",
                        topic,
                        "TBW102",
                        4,
                        0,
                        0,
                        1,
                        0,
                        0,
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        true,
                        "brk-a");
        BrokerFixture.get(
                broker.sendAsync(header, "", Arrays.copyOf(batch.buffer(), batch.length())));
        broker.awaitVisible(topic, 0, bodies.size());
    }

    String unfinishedWork() {
        return Work.listOf(
                        broker.call(
                                        RequestCode.GET_UNFINISHED_WORK,
                                        Member.fields(Map.of("topic", "")))
                                .body())
                .toString();
    }

    Member join(Way way, String filter) {
        return connect(way, TOPIC, filter).join();
    }

    Member connect(Way way, String topic, String filter) {
        var member = new Member(broker, GROUP, way, topic, filter);
        members.add(member);
        return member;
    }

    /** Each body begins with its tag. */
    void send(String... bodies) {
        for (String body : bodies) {
            store(TOPIC, "TAGS\u0001" + body.substring(0, body.indexOf('-')), body);
        }
    }

    void sendRetry(String origin, String body) {
        store(RETRIES, "TAGS\1" + body.split("-", 2)[0] + "\2RETRY_TOPIC\1" + origin, body);
    }

    void store(String topic, String properties, String body) {
        Answer sent = broker.send(topic, 0, properties, body.getBytes(StandardCharsets.UTF_8));
        awaitThat(() -> broker.maxOffset(topic, 0) > sent.number("queueOffset"));
    }

    long lag() {
        return lag(TOPIC);
    }

    /** As Apache's tools see it. */
    long lag(String topic) {
        Answer stats =
                broker.call(
                        RequestCode.GET_CONSUME_STATS,
                        Member.fields(Map.of("consumerGroup", GROUP, "topic", topic)));
        return WireJson.read(stats.body(), ConsumeStats.class).offsetTable().values().stream()
                .mapToLong(it -> it.behind())
                .sum();
    }

    List<String> deadLetters() {
        return broker.pull("%DLQ%" + GROUP, 0, 0).messages().stream().map(Member::text).toList();
    }

    static void assertGets(Supplier<List<String>> consumer, String... expected) {
        List<String> got = new ArrayList<>();
        awaitThat(() -> got.addAll(consumer.get()) && got.size() >= expected.length);
        assertEquals(List.of(expected), got);
    }

    static void awaitThat(BooleanSupplier condition) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(condition::getAsBoolean);
    }
}
