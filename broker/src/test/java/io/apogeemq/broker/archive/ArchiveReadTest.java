package io.apogeemq.broker.archive;

import static io.apogeemq.broker.archive.ArchivingBroker.succeeds;
import static io.apogeemq.broker.archive.ArchivingBroker.until;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.Tenant;
import io.apogeemq.broker.metrics.Samples;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PackedBatch;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.query.ViewMessageRequestHeader;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import io.apogeemq.store.archive.Block;
import io.apogeemq.store.archive.ObjectIndex;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Clients read messages whose log files are gone. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Live
class ArchiveReadTest {
    private static final int ARCHIVED = 120;
    private static final int ALL = 125;
    private static final int BODY_BYTES = 40_000; // so an object has several blocks and runs
    private static final String LONG_AGO = "0";
    private static final String NEVER = "" + Long.MAX_VALUE;

    private final List<MessageExt> sent = new ArrayList<>(); // as they were read from the log
    private final List<MessageExt> packed = new ArrayList<>();
    private Path original;
    private Path directory;
    private Path archive;
    private ArchivingBroker archiving;
    private BrokerFixture broker;
    private String topic = "T";

    /** Each test gets a copy of this store and its archive, and a broker with empty caches. */
    @BeforeAll
    void writeStore(@TempDir Path folder) throws IOException {
        original = folder;
        archive = Files.createDirectory(folder.resolve("archive"));
        open(folder.resolve("store"));
        try {
            fill();
        } finally {
            archiving.close();
        }
    }

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        directory = folder;
        try (Stream<Path> files = Files.walk(original)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, folder.resolve(original.relativize(file)));
            }
        }
        archive = folder.resolve("archive");
        topic = "T";
        open(folder.resolve("store"));
        broker.skip(Duration.ofMinutes(130));
    }

    private void open(Path store, String... more) {
        Stream<String> usual =
                Stream.of(
                        "archiveMaxDelay=60000",
                        "fileReservedTime=1",
                        "enablePropertyFilter=true",
                        "messageDelayLevel=1s 1s 1s",
                        "maxTransferBytesOnMessageInMemory=1m");
        archiving =
                new ArchivingBroker(
                        store,
                        archive,
                        Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
        broker = archiving.fixture;
    }

    @AfterEach
    void stop() {
        archiving.close();
    }

    /** Queue 0 of T gets three objects of 40 messages, and five more that are in the log. Queue 1 has a few. */
    private void fill() {
        archiving.create("P", 1, "+retention=400d,+queue.type=BatchCQ");
        sendBatch(0, 50);
        sendBatch(50, 50);
        broker.awaitVisible("P", 0, 100);
        topic = "P";
        packed.addAll(read(0, 100, "*"));
        topic = "T";
        archiving.create("T", 2, "+retention=400d");
        for (int n = 0; n < ARCHIVED; n++) {
            send(n);
            if (n % 40 == 39) {
                archiving.send("T", 1, 1, 10);
                broker.skip(Duration.ofMinutes(2));
                archiving.awaitArchived("T");
            }
        }
        sent.addAll(read(0, ARCHIVED, "*"));
        archiving.deleteLog();
        IntStream.range(ARCHIVED, ALL).forEach(this::send);
        broker.awaitVisible("T", 0, ALL);
        sent.addAll(read(ARCHIVED, ALL, "*"));
    }

    private void send(int n) {
        byte[] body = new byte[BODY_BYTES];
        new Random(n).nextBytes(body);
        broker.skip(Duration.ofMillis(10));
        String properties =
                "TAGS\1t%d\2KEYS\1k%d all\2n\1%d\2UNIQ_KEY\1ID%d".formatted(n % 3, n, n, n);
        succeeds(broker.send("T", 0, properties, body));
    }

    @Test
    void pullsReadFromTheArchiveIntoTheLog() {
        assertEquals(0, ask(RequestCode.GET_MIN_OFFSET).number("offset"));
        assertMessages(sent, read(0, ALL, "*"));
        assertEquals(0, broker.pull("T", 0, ARCHIVED).number("minOffset"));
        assertMessages(
                sent.stream().filter(it -> it.queueOffset() % 3 == 1).toList(), read(0, ALL, "t1"));
        assertEquals(List.of(7L, 95L), offsets(read(0, ALL, "n = 7 OR n = 95")));
        assertEquals(0, broker.pull("T", 1, 0).messages().get(0).queueOffset());
        assertEquals(ResponseCode.PULL_NOT_FOUND, broker.pull("T", 1, 3).code());
    }

    @Test
    void searchesOnlyTheArchivesThatAUserMayRead() throws IOException {
        archiving.close();
        open(
                directory.resolve("store"),
                "authorizationEnabled=true",
                "initAuthenticationUser={\"username\":\"root\",\"password\":\"hush-root\"}");
        long at = sent.get(7).physicalOffset();
        Supplier<RemotingCommand> view =
                () ->
                        RemotingCommand.request(
                                RequestCode.VIEW_MESSAGE_BY_ID,
                                new ViewMessageRequestHeader("U", at));
        var back = new ConsumerSendMsgBackRequestHeader(at, "UG", 0, "", "T", false, 16);

        try (var owner = new Tenant(archiving.fixture, "T", "CG");
                var other = new Tenant(archiving.fixture, "U", "UG")) {
            Path away = Files.move(archive, directory.resolve("away")); // so a search would fail
            assertEquals(ResponseCode.SYSTEM_ERROR, other.call(view.get()).code());
            assertEquals(
                    ResponseCode.SYSTEM_ERROR,
                    other.call(RemotingCommand.request(RequestCode.CONSUMER_SEND_MSG_BACK, back))
                            .code());
            assertFalse(other.hasHeard("archive"));

            Files.move(away, archive);
            ArchivingBroker.until(() -> owner.call(view.get()).code() == ResponseCode.SUCCESS);
        }
    }

    @Test
    void findsOffsetsByTimeAndMessagesByIdAndKey() {
        for (int n : new int[] {0, 17, 39, 40, 119, 120, 124}) {
            long time = sent.get(n).storeTimestamp();
            assertEquals(
                    List.of((long) n, n + 1L, (long) n, Math.max(0L, n - 1)),
                    List.of(
                            search(time, "LOWER"),
                            search(time + 1, "LOWER"),
                            search(time, "UPPER"),
                            search(time - 1, "UPPER")));
        }
        broker.restart(); // so that no block is in memory
        assertEquals(
                sent.get(0).storeTimestamp(),
                ask(RequestCode.GET_EARLIEST_MSG_STORETIME).number("timestamp"));
        long at = sent.get(77).physicalOffset();
        assertMessages(sent.subList(77, 78), view("T", at).messages());
        assertMessages(sent.subList(77, 78), view("", at).messages());
        assertEquals(ResponseCode.SYSTEM_ERROR, view("T", at + 1).code());
        for (int code : new int[] {RequestCode.QUERY_MESSAGE, RequestCode.FIND_MESSAGES}) {
            assertMessages(sent.subList(5, 6), byKey(code, "k5", LONG_AGO, NEVER).messages());
            assertMessages(sent.subList(50, 51), byKey(code, "ID50", LONG_AGO, NEVER).messages());
            assertMessages(
                    sent.subList(ALL - 8, ALL), byKey(code, "all", LONG_AGO, NEVER).messages());
            assertMessages(
                    sent.subList(38, 42), byKey(code, "all", timeOf(38), timeOf(41)).messages());
            assertEquals(ResponseCode.QUERY_NOT_FOUND, byKey(code, "k", LONG_AGO, NEVER).code());
        }
    }

    @Test
    void aGroupPopsRetriesAndSendsBackArchivedMessages() {
        List<MessageExt> popped = new ArrayList<>();
        until(() -> popped.addAll(pop().messages()) && popped.size() >= ALL);
        assertEquals(offsets(sent), offsets(popped));
        broker.skip(Duration.ofHours(2));
        var again = new TreeMap<String, MessageExt>();
        until(
                () -> {
                    pop().messages().forEach(it -> again.put(it.msgId(), it));
                    return again.size() == ALL;
                });
        assertArrayEquals(sent.get(3).body(), again.get("ID3").body());

        succeeds(ask(RequestCode.UPDATE_CONSUMER_OFFSET, "commitOffset", 0));
        succeeds(
                ask(
                        RequestCode.CONSUMER_SEND_MSG_BACK,
                        "group",
                        "CG",
                        "delayLevel",
                        -1,
                        "offset",
                        sent.get(9).physicalOffset()));
        assertArrayEquals(
                sent.get(9).body(), broker.pullStored("%DLQ%CG", 0, 0).messages().get(0).body());
    }

    @Test
    void unpacksArchivedBatches() {
        topic = "P";

        assertMessages(packed.subList(7, 100), read(7, 100, "*"));
        assertMessages(
                packed.stream().filter(it -> it.queueOffset() % 3 == 2).toList(),
                read(0, 100, "t2"));
        assertMessages(
                packed.subList(57, 58), view("P", packed.get(57).physicalOffset()).messages());
        Answer whole = pull(60, PullSysFlag.SUBSCRIPTION | PullSysFlag.PACKED, "*").join();
        assertMessages(packed.subList(50, 100), PackedBatch.unpack(whole.messages().get(0)));
        assertEquals(100, whole.number("nextBeginOffset"));
    }

    @Test
    void anArchiveThatIsDownGivesErrorsAndSkipsNothing() throws IOException {
        Path away = Files.move(archive, directory.resolve("away"));

        assertBusy("can't be read", broker.pull("T", 0, 0));
        assertBusy("can't be read", pop());
        assertBusy("can't be read", ask(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, "timestamp", 0));
        assertBusy("can't be read", byKey(RequestCode.QUERY_MESSAGE, "k5", LONG_AGO, NEVER));
        assertBusy("can't be read", view("T", sent.get(5).physicalOffset()));
        succeeds(ask(RequestCode.GET_TOPIC_STATS_INFO));
        succeeds(ask(RequestCode.UPDATE_CONSUMER_OFFSET, "commitOffset", 0));
        assertTrue(
                new Samples(broker.broker())
                                .value(
                                        "rocketmq_consumer_lag_latency_milliseconds",
                                        "consumer_group=CG",
                                        "topic=T")
                        > 0);
        assertMessages(sent.subList(ARCHIVED, ALL), read(ARCHIVED, ALL, "*"));
        assertTrue(broker.status().toString().contains("archive-read"));

        Files.move(away, archive);
        until(() -> broker.pull("T", 0, 0).code() == ResponseCode.SUCCESS);
        assertMessages(sent, read(0, ALL, "*"));
        assertEquals(0, pop().messages().get(0).queueOffset());
    }

    @Test
    void damageAndALostObjectStopOnlyTheirOwnReaders() throws IOException {
        List<ObjectIndex> objects = archiving.objects(archiving.status("T").folder());
        Block damaged = objects.get(0).blocks().get(1);
        flip(objects.get(0), damaged);
        Path lost = archive.resolve(objects.get(1).name());
        Path away = Files.move(lost, directory.resolve("away"));

        assertEquals(damaged.firstOffset(), broker.pull("T", 0, 0).number("nextBeginOffset"));
        assertBusy("are damaged in", broker.pull("T", 0, damaged.firstOffset()));
        succeeds(broker.pull("T", 0, damaged.endOffset()));
        assertBusy("no such object", broker.pull("T", 0, 45));
        assertBusy(
                "no such object",
                ask(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, "timestamp", timeOf(45)));
        assertMessages(sent.subList(80, ALL), read(80, ALL, "*"));

        flip(objects.get(0), damaged);
        Files.move(away, lost);
        until(() -> broker.pull("T", 0, damaged.firstOffset()).code() == ResponseCode.SUCCESS);
        until(() -> broker.pull("T", 0, 45).code() == ResponseCode.SUCCESS);
        assertMessages(sent, read(0, ALL, "*"));
    }

    /** To open a named pipe blocks until somebody writes to it, as a hung mount does. */
    @Test
    void anArchiveThatHangsDelaysNoOtherRead() throws Exception {
        Path object =
                archive.resolve(archiving.objects(archiving.status("T").folder()).get(0).name());
        Path away = Files.move(object, directory.resolve("away"));
        assertTrue(
                new ProcessBuilder("mkfifo", object.toString())
                        .start()
                        .waitFor(30, TimeUnit.SECONDS));
        List<CompletableFuture<Answer>> waiting =
                LongStream.range(0, 30)
                        .mapToObj(at -> pull(at, PullSysFlag.SUBSCRIPTION, "*"))
                        .toList();

        assertMessages(sent.subList(ARCHIVED, ALL), read(ARCHIVED, ALL, "*"));
        succeeds(broker.send("T", 0));
        assertFalse(
                waiting.stream()
                        .anyMatch(
                                it -> it.isDone() && it.join().code() != ResponseCode.SYSTEM_BUSY));

        Path pipe = Files.move(object, directory.resolve("pipe"));
        Files.move(away, object);
        new RandomAccessFile(pipe.toFile(), "rw").close();
        for (int at = 0; at < waiting.size(); at++) {
            Answer answer = BrokerFixture.get(waiting.get(at));
            assertTrue(
                    answer.code() == ResponseCode.SYSTEM_BUSY
                            || offsets(answer.messages()).contains((long) at),
                    answer::toString);
        }
        until(() -> broker.pull("T", 0, 0).code() == ResponseCode.SUCCESS);
    }

    @Test
    void findsAMessageOfANamespaceBesideATopicOfTheSameName() {
        String named = "shop|eu%T";
        archiving.create(named, 1, "+retention=400d");
        archiving.send(named, 0, 1, 10);
        List<MessageExt> stored = broker.pull(named, 0, 0).messages();
        archiving.deleteLog();

        assertMessages(stored, view("T", stored.get(0).physicalOffset()).messages());
        assertMessages(stored, broker.pull(named, 0, 0).messages());
        assertEquals(List.of(), archiving.status().foreign());
    }

    @Test
    void theMinimumFollowsAShorterRetention() {
        Answer refused = shorten(false);
        assertTrue(
                refused.remark().contains("would drop " + (ARCHIVED + 3) + " "), refused::toString);
        succeeds(shorten(true));

        until(() -> ask(RequestCode.GET_MIN_OFFSET).number("offset") == ARCHIVED);
        assertEquals(ResponseCode.PULL_OFFSET_MOVED, broker.pull("T", 0, 0).code());
        assertEquals(
                ResponseCode.QUERY_NOT_FOUND,
                byKey(RequestCode.QUERY_MESSAGE, "k5", LONG_AGO, NEVER).code());
    }

    @Test
    void anEmptyBrokerServesTheArchiveThatItHasAdopted() {
        broker.skip(Duration.ofMinutes(2));
        archiving.awaitArchived("T");
        String folder = archiving.status("T").folder();
        archiving.close();
        open(directory.resolve("empty"));

        succeeds(archiving.change("adopt", folder));

        assertEquals(ALL, broker.maxOffset("T", 0));
        assertMessages(sent, read(0, ALL, "*"));
        assertEquals(40, search(sent.get(40).storeTimestamp(), "LOWER"));
        var next = broker.pullWaiting("T", 0, ALL, 20_000, "*");
        succeeds(broker.send("T", 0));
        assertEquals(List.of((long) ALL), offsets(BrokerFixture.get(next).messages()));
        assertEquals(0, ask(RequestCode.GET_MIN_OFFSET).number("offset"));
    }

    private Answer shorten(boolean force) {
        return ask(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                "readQueueNums",
                2,
                "writeQueueNums",
                2,
                "perm",
                6,
                "topicFilterType",
                "SINGLE_TAG",
                "attributes",
                "+retention=90m",
                "force",
                force);
    }

    private void sendBatch(int first, int count) {
        List<Message> batch = new ArrayList<>();
        for (int n = first; n < first + count; n++) {
            var tags = MessageProperties.builder().put("TAGS", "t" + n % 3).build();
            batch.add(Message.of("P", new byte[] {(byte) n}).withProperties(tags));
        }
        archiving.sendBatch("P", batch);
    }

    private void flip(ObjectIndex object, Block block) throws IOException {
        try (var file = new RandomAccessFile(archive.resolve(object.name()).toFile(), "rw")) {
            file.seek(block.position() + 100);
            int value = file.read();
            file.seek(block.position() + 100);
            file.write(~value);
        }
    }

    private List<MessageExt> read(long from, long end, String filter) {
        List<MessageExt> all = new ArrayList<>();
        for (long at = from; at < end; ) {
            Answer answer = BrokerFixture.get(pull(at, PullSysFlag.SUBSCRIPTION, filter));
            if (answer.code() != ResponseCode.PULL_RETRY_IMMEDIATELY) {
                succeeds(answer);
            }
            all.addAll(answer.messages());
            assertTrue(answer.number("nextBeginOffset") > at);
            at = answer.number("nextBeginOffset");
        }
        return all;
    }

    private CompletableFuture<Answer> pull(long offset, int sysFlag, String filter) {
        String type = filter.contains("=") ? "SQL92" : "TAG";
        return broker.callAsync(
                RemotingCommand.request(
                        RequestCode.PULL_MESSAGE,
                        BrokerFixture.pullHeader(topic, 0, offset, sysFlag, 0, type, filter)));
    }

    private Answer pop() {
        return ask(
                RequestCode.POP_MESSAGE,
                "consumerGroup",
                "P",
                "maxMsgNums",
                32,
                "invisibleTime",
                3_600_000,
                "pollTime",
                0,
                "initMode",
                0);
    }

    private long search(long time, String boundary) {
        Answer answer =
                ask(
                        RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                        "timestamp",
                        time,
                        "boundaryType",
                        boundary);
        succeeds(answer);
        return answer.number("offset");
    }

    private Answer view(String named, long physicalOffset) {
        return ask(RequestCode.VIEW_MESSAGE_BY_ID, "topic", named, "offset", physicalOffset);
    }

    private Answer byKey(int code, String key, String from, String to) {
        return ask(code, "key", key, "maxNum", 8, "beginTimestamp", from, "endTimestamp", to);
    }

    private String timeOf(int n) {
        return "" + sent.get(n).storeTimestamp();
    }

    /** A request about queue 0 of T, with more fields: name, value, name, value. */
    private Answer ask(int code, Object... more) {
        Map<String, String> fields =
                new TreeMap<>(Map.of("topic", "T", "queueId", "0", "consumerGroup", "CG"));
        for (int i = 0; i < more.length; i += 2) {
            fields.put((String) more[i], more[i + 1].toString());
        }
        return broker.call(code, out -> fields.forEach(out::put));
    }

    private static List<Long> offsets(List<MessageExt> messages) {
        return messages.stream().map(MessageExt::queueOffset).toList();
    }

    private static void assertMessages(List<MessageExt> expected, List<MessageExt> actual) {
        assertEquals(offsets(expected), offsets(actual));
        for (int i = 0; i < expected.size(); i++) {
            assertArrayEquals(expected.get(i).body(), actual.get(i).body());
            assertEquals(expected.get(i).properties(), actual.get(i).properties());
            assertEquals(expected.get(i).offsetMsgId(), actual.get(i).offsetMsgId());
        }
    }

    private static void assertBusy(String words, Answer answer) {
        assertEquals(ResponseCode.SYSTEM_BUSY, answer.code(), answer.remark());
        assertTrue(answer.remark().contains(words), answer.remark());
    }
}
