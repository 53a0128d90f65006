package io.apogeemq.broker;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.Receipt;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.query.MessageEvent;
import io.apogeemq.remoting.protocol.query.MessageEvent.Kind;
import io.apogeemq.remoting.protocol.query.ViewMessageRequestHeader;
import io.apogeemq.store.RefusingFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a broker tells of a message's history, with raw requests. */
@Live
class MessageHistoryTest {

    private static final String TOPIC = "Orders";

    @TempDir Path directory;
    private final TroubledDisk disk = new TroubledDisk();
    private BrokerFixture broker;
    private int sent;

    @BeforeEach
    void start() {
        broker =
                new BrokerFixture(
                        disk,
                        directory,
                        "cleanResourceInterval=100",
                        "cleanFileForciblyEnable=false");
        broker.createTopic(TOPIC, 1, 6);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void eachGroupHasWhatItDidWithTheFilterOfThatTime() {
        long paid = send("TAGS\1paid\2sum\1" + 5 + '\2');
        long refunded = send("TAGS\1refunded\2sum\1" + 50 + '\2');
        commit("audit", 0);
        commit("late", 2);
        pull("all", 0, "TAG", "*");
        commit("all", 2);
        pull("refunds", 0, "TAG", "refunded");
        pull("refunds", 2, "TAG", "paid");
        pull("small", 0, "SQL92", "sum < 10");
        pull("verbose", 0, "TAG", "paid || " + "x".repeat(600));
        pull("none", 0, "TAG", "other");

        assertEquals(
                "sent; all fetched committed; audit not-fetched; late left-behind; none passed-over; refunds passed-over; small fetched; verbose fetched",
                story(paid));
        assertEquals(
                "sent; all fetched committed; audit not-fetched; late left-behind; none passed-over; refunds fetched; small passed-over; verbose passed-over",
                story(refunded));
        assertEquals(
                Map.of("address", "127.0.0.1", "broker", "brk-a", "filter", "refunded"),
                event(paid, "refunds").texts());
        assertEquals(Map.of("ahead", 1L), event(refunded, "audit").numbers());
    }

    @Test
    void aPopNamesTheClientBehindItsGateway() {
        long unwanted = send("TAGS\1a\2");
        long wanted = send("TAGS\1b\2");
        var header =
                new PopMessageRequestHeader(
                        "sdk",
                        TOPIC,
                        -1,
                        32,
                        3_600_000,
                        0,
                        0,
                        PopMessageRequestHeader.FROM_FIRST,
                        "TAG",
                        "b",
                        false,
                        "",
                        false);
        Answer popped =
                succeed(
                        RequestCode.POP_MESSAGE,
                        new Forwarded("10.0.1.4", "", "", "").around(header));
        var receipt =
                new Receipt(
                        1,
                        popped.number("popTime"),
                        3_600_000,
                        0,
                        TopicMark.ORIGINAL,
                        "brk-a",
                        0,
                        1);
        assertEquals("sent; sdk fetched", story(wanted));
        succeed(
                RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                ChangeInvisibleTimeRequestHeader.of("sdk", TOPIC, receipt, 3_600_000));
        succeed(RequestCode.ACK_MESSAGE, AckMessageRequestHeader.of("sdk", TOPIC, receipt, true));

        assertEquals("sent; sdk fetched put-off acknowledged", story(wanted));
        assertEquals("sent; sdk passed-over", story(unwanted));
        assertEquals("10.0.1.4", event(wanted, "sdk").texts().get("address"));
    }

    @Test
    void aFastConsumerHasACommitBehindEachFetch() {
        List<Long> messages = Stream.generate(() -> send("")).limit(200).toList();
        for (int offset = 0; offset < messages.size(); offset++) {
            var one =
                    new PullMessageRequestHeader(
                            "fast",
                            TOPIC,
                            0,
                            offset,
                            1,
                            PullSysFlag.SUBSCRIPTION,
                            0,
                            0,
                            "*",
                            0,
                            "TAG",
                            Integer.MAX_VALUE,
                            -1,
                            "");
            succeed(RequestCode.PULL_MESSAGE, one);
            commit("fast", offset + 1);
        }

        messages.forEach(it -> assertEquals("sent; fast fetched committed", story(it)));
    }

    @Test
    void resetsSkipAndRepeat() {
        long message = send("");
        commit("billing", 0);
        reset("billing", 1);
        assertEquals("sent; billing skipped", story(message));

        reset("billing", 0);
        assertEquals("sent; billing skipped rewound not-fetched", story(message));
    }

    @Test
    void aLightQueueLeadsToTheMessageToo() {
        send("");
        long message = send("INNER_MULTI_DISPATCH\1%LMQ%phone\2");
        broker.awaitVisible("%LMQ%phone", 0, 1);
        succeed(RequestCode.PULL_MESSAGE, pullHeader("phones", "%LMQ%phone", 0, "TAG", "*"));

        awaitNotes(message);
        assertEquals("sent; phones fetched", story(message));
    }

    @Test
    void aCleanRestartLosesNothingAndACrashMakesTheRestUnknown() throws IOException {
        long message = send("");
        commit("audit", 0);
        pull("billing", 0, "TAG", "*");
        broker.restart();
        assertEquals("sent; audit not-fetched; billing fetched", story(message));

        broker.close();
        Files.delete(sealFile()); // as after a crash
        broker = new BrokerFixture(directory);

        assertEquals("sent; audit unknown; billing fetched", story(message));
        assertEquals("other-term", event(message, "audit").texts().get("reason"));
        assertEquals("sent; audit not-fetched", story(send("")));
    }

    @Test
    void aCleanStopOnASlowDiskLosesNothingEither() {
        broker.close();
        broker = new BrokerFixture(new SlowSeal(), directory, "flushConsumerOffsetInterval=1000");
        long message = send("");
        commit("audit", 0);
        broker.createTopic(SlowSeal.LAST_TOPIC, 1, 6);

        broker.restart();

        assertEquals("sent; audit not-fetched", story(message));
    }

    /** Writing the seal lasts until the thread of the tables has had another turn. */
    private static final class SlowSeal extends RefusingFiles {
        static final String LAST_TOPIC = "Last";

        @Override
        public void writeForced(Path path, byte[] content) throws IOException {
            if (path.endsWith("history.json")) {
                Path topics = path.resolveSibling("topics.json");
                await().atMost(Duration.ofSeconds(60))
                        .ignoreException(NoSuchFileException.class)
                        .until(() -> Files.readString(topics).contains('"' + LAST_TOPIC + '"'));
            }
            super.writeForced(path, content);
        }
    }

    private Path sealFile() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(it -> it.endsWith("history.json")).findAny().orElseThrow();
        }
    }

    @Test
    void anAttributeSwitchesItOffAndThatTimeStaysUnknown() {
        commit("billing", 0);
        broker.createTopic(TOPIC, 1, 6, "+history=off");
        long message = send("");
        pull("billing", 0, "TAG", "*");
        assertEquals("sent; billing unknown", story(message));
        assertEquals("0", broker.status().get("apogee.historyBytes"));

        broker.createTopic(TOPIC, 1, 6, "-history");
        broker.restart();

        assertEquals("switched-off", event(message, "billing").texts().get("reason"));
        assertEquals("sent; billing not-fetched", story(send("")));
    }

    @Test
    void aFullDiskDropsNotesAndDeliversOn() {
        long message = send("");
        commit("billing", 0);
        disk.fillAboveLimit();
        await().atMost(Duration.ofSeconds(60))
                .until(() -> broker.send(TOPIC, 0).code() != ResponseCode.SUCCESS);

        assertFalse(pull("billing", 0, "TAG", "*").messages().isEmpty());

        assertEquals("dropped", event(message, "billing").texts().get("reason"));
        assertEquals("0", broker.status().get("apogee.historyBytes"));
    }

    @Test
    void notesAreAppendedUnaskedButNotForToolsOrForNothing() {
        long message = send("");
        pull(GroupName.TOOLS_CONSUMER, 0, "TAG", "*");
        pull("billing", 1, "TAG", "*");
        assertFalse(story(message).contains("billing fetched"));
        assertEquals("0", broker.status().get("apogee.historyBytes"));

        pull("billing", 0, "TAG", "*");

        await().atMost(Duration.ofSeconds(60))
                .until(() -> !broker.status().get("apogee.historyBytes").equals("0"));
        awaitNotes(message);
        assertTrue(story(message).contains("billing fetched"));
    }

    /** Returns the physical offset. */
    private long send(String properties) {
        Answer receipt = broker.send(TOPIC, 0, "UNIQ_KEY\1id" + sent++ + '\2' + properties);
        broker.awaitVisible(TOPIC, 0, receipt.number("queueOffset") + 1);
        return MessageId.parse(receipt.fields().get("msgId")).physicalOffset();
    }

    private Answer pull(String group, long offset, String type, String filter) {
        return broker.call(
                RequestCode.PULL_MESSAGE, pullHeader(group, TOPIC, offset, type, filter));
    }

    private static CommandHeader pullHeader(
            String group, String topic, long offset, String type, String filter) {
        return new PullMessageRequestHeader(
                group,
                topic,
                0,
                offset,
                32,
                PullSysFlag.SUBSCRIPTION,
                0,
                0,
                filter,
                0,
                type,
                Integer.MAX_VALUE,
                -1,
                "");
    }

    private void commit(String group, long offset) {
        succeed(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                new UpdateConsumerOffsetRequestHeader(group, TOPIC, 0, offset));
    }

    private void reset(String group, long offset) {
        succeed(
                RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                new ResetOffsetRequestHeader(TOPIC, group, 0, offset, -1, true));
    }

    private Answer succeed(int code, CommandHeader header) {
        Answer answer = broker.call(code, header);
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return answer;
    }

    /** On a busy machine the index can be behind for a moment. */
    private List<MessageEvent> history(long offset) {
        var header = new ViewMessageRequestHeader("", offset);
        return await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .until(
                        () ->
                                MessageEvent.listFromJson(
                                        succeed(RequestCode.GET_MESSAGE_HISTORY, header).body()),
                        events ->
                                events.stream()
                                        .noneMatch(it -> it.texts().containsValue("no-index")));
    }

    /** For a group without an offset: no event says so if the index lacks its notes. */
    private void awaitNotes(long offset) {
        history(offset); // a look-up appends them
    }

    private MessageEvent event(long offset, String group) {
        return history(offset).stream()
                .filter(it -> it.group().equals(group))
                .findFirst()
                .orElseThrow();
    }

    private String story(long offset) {
        Map<String, String> byGroup = new TreeMap<>();
        for (MessageEvent event : history(offset)) {
            Kind kind = event.kind();
            byGroup.put(
                    event.group(),
                    byGroup.getOrDefault(event.group(), event.group()) + ' ' + kind.wireName());
        }
        return String.join("; ", byGroup.values()).strip();
    }
}
