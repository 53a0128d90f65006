package io.apogeemq.broker.retry.deadletter;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.Dismissal;
import io.apogeemq.remoting.protocol.redrive.LetterQueue;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.remoting.protocol.redrive.RedriveList;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveRequestHeader;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The states of the dead letters of the group "G", on a running broker. The letter at offset n has the key "kn". */
@Live
class DeadLetterStatesTest {
    private static final String TOPIC = "%DLQ%G";
    private static final ConsumerGroupHeader GROUP = new ConsumerGroupHeader("G");

    @TempDir Path directory;
    private BrokerFixture broker;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory, "cleanResourceInterval=100");
        broker.createTopic("Orders", 1, 6);
        broker.createTopic(TOPIC, 1, 6);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aRedriveOfOpenLettersLeavesOutTheOthers() {
        addLetters(5);
        assertEquals(1, redrive(order(key("k1"))).sent());
        assertEquals(1, dismiss(key("k3")));
        assertEquals(0, dismiss(key("k1")));
        broker.restart();
        assertEquals("1o1r1o1d", states());

        assertEquals(3, redrive(order(DeadLetterFilter.ALL).ofOpenLetters()).sent());

        assertEquals("3r1d1r", states());
        assertEquals(5, redrive(order(DeadLetterFilter.ALL)).sent());
        assertEquals("5r", states());
    }

    @Test
    void whatIsOnlyCountedOrSkippedStaysOpen() {
        addLetters(2);

        assertEquals(
                2, redrive(new RedriveOrder("G", DeadLetterFilter.ALL, "Orders", 1, true)).sent());
        assertEquals(
                2, redrive(new RedriveOrder("G", DeadLetterFilter.ALL, "", 1000, false)).skipped());

        assertEquals("", states());
    }

    @Test
    void aCopyThatFailsAgainIsANewOpenLetter() {
        addLetters(1);
        redrive(order(DeadLetterFilter.ALL));
        long copy = broker.pullStored("Orders", 0, 0).messages().get(0).physicalOffset();

        broker.call(
                RequestCode.CONSUMER_SEND_MSG_BACK,
                new ConsumerSendMsgBackRequestHeader(copy, "G", -1, "", "", false, 16));

        broker.awaitVisible(TOPIC, 0, 2);
        assertEquals(new LetterQueue(0, 2, LetterStates.parse("1r")), queue());
    }

    @Test
    void statesGoWithTheirTopic() {
        addLetters(3);
        assertEquals(3, dismiss(DeadLetterFilter.ALL));

        assertEquals(
                ResponseCode.SUCCESS,
                broker.call(RequestCode.DELETE_TOPIC_IN_BROKER, out -> out.put("topic", TOPIC))
                        .code());
        broker.createTopic(TOPIC, 1, 6);

        assertEquals("", states());
    }

    /** A job has copied four letters. A failover or a restore has lost two of them, and their offsets go to new ones. */
    @Test
    void aLateReportOfAnotherBrokerClosesNoNewLetter() {
        addLetters(2);
        long newest = broker.pullStored(TOPIC, 0, 1).messages().get(0).storeTimestamp();
        broker.skip(Duration.ofSeconds(1));
        addLetters(3);

        reportMoved("4m", newest);

        assertEquals("2m", states());
    }

    @Test
    void statesExpireWithTheirLetters() {
        addLetters(2);
        dismiss(DeadLetterFilter.ALL);
        broker.skip(Duration.ofHours(48));
        addLetters(2);
        dismiss(key("k2"));

        broker.skip(Duration.ofHours(25));

        await().until(() -> queue().equals(new LetterQueue(2, 4, LetterStates.parse("2o1d"))));
    }

    /** A store of an earlier release has the jobs of its redrives, but no states. As a slave, it may have the last of them in its log. */
    @ParameterizedTest
    @CsvSource({"'', 2r2o1r", "5o1r, 2r2o2r"})
    void learnsTheStatesFromTheRedrivesOfAnEarlierRelease(String replayed, String expected)
            throws IOException {
        addLetters(2);
        redrive(order(DeadLetterFilter.ALL));
        addLetters(4);
        redrive(new RedriveOrder("G", key("k2"), "Orders", 1, true));
        redrive(new RedriveOrder("G", key("k3"), "", 1000, false));
        dismiss(key("k2"));
        redrive(
                order(DeadLetterFilter.ALL)
                        .ofOpenLetters()); // its job does not tell that it left out k2
        redrive(order(key("k4")));
        broker.close();
        Path config = BrokerFixture.config(directory).configDir();
        Files.writeString(
                config.resolve("deadLetters.json"),
                "{\"topics\":{\"%s\":{\"logOffset\":1,\"states\":\"%s\"}}}"
                        .formatted(TOPIC, replayed));

        try (Stream<Path> files = Files.list(config)) { // so that no replay finds the states
            for (Path file : files.filter(it -> it.toString().endsWith(".json")).toList()) {
                Files.writeString(
                        file, Files.readString(file).replace(StateJournal.STAMP, "unused"));
            }
        }

        broker = new BrokerFixture(directory);

        await().until(() -> queue().states().at(4) == LetterState.REDRIVEN);
        assertEquals(expected, states());
    }

    @Test
    void atTheLimitOfRangesOnlyAllOpenLettersCanBeClosed() {
        int letters = LetterTable.MAX_RANGES + 2;
        var sends = IntStream.range(0, letters).mapToObj(i -> "KEYS\1k" + i % 2 + "\2").iterator();
        while (sends.hasNext()) {
            List<CompletableFuture<Answer>> batch = new ArrayList<>();
            while (sends.hasNext() && batch.size() < 200) {
                batch.add(
                        broker.sendAsync(
                                BrokerFixture.sendHeader(TOPIC, 0), sends.next(), new byte[1]));
            }
            batch.forEach(BrokerFixture::get);
        }
        broker.awaitVisible(TOPIC, 0, letters);

        Answer refused = request(Dismissal.of(key("k0")));
        RedriveStatus dry =
                redrive(new RedriveOrder("G", key("k1"), "Orders", 100_000, true).ofOpenLetters());
        RedriveStatus part = redrive(order(key("k1")).ofOpenLetters());

        assertTrue(refused.remark().contains("dismiss all open ones"), refused.remark());
        assertTrue(part.skipped() > 0 && part.problem().equals(LetterTable.FULL), part::toString);
        assertEquals(part.skipped(), dry.skipped(), 1, dry::toString);
        assertEquals(part.problem(), dry.problem());
        assertEquals(part.sent(), queue().count(LetterState.REDRIVEN));
        assertEquals(letters - part.sent(), dismiss(DeadLetterFilter.ALL));
        assertEquals(0, queue().count(LetterState.OPEN));
    }

    @Test
    void aDismissalReadsALongQueueInSteps() {
        for (int i = 0; i < 70; i++) {
            broker.send(TOPIC, 0, "KEYS\1large\2", new byte[500_000]);
        }
        broker.awaitVisible(TOPIC, 0, 70);

        Dismissal first =
                WireJson.read(request(Dismissal.of(key("large"))).body(), Dismissal.class);
        broker.send(TOPIC, 0, "KEYS\1large\2");
        broker.awaitVisible(TOPIC, 0, 71);
        Dismissal second = WireJson.read(request(first).body(), Dismissal.class);

        assertFalse(first.isComplete());
        assertEquals(new Dismissal(key("large"), 70, 70, 70), second);
        assertEquals("70d", states());
    }

    private void reportMoved(String states, long newestMillis) {
        String hold =
                """
                {"job":"drain","targetBroker":"other","sourceBroker":"%s","topic":"%s","closed":"%s","closedMillis":%d}"""
                        .formatted(
                                BrokerFixture.config(directory).identity().brokerName(),
                                TOPIC,
                                states,
                                newestMillis);
        Answer answer =
                broker.call(
                        RemotingCommand.request(
                                RequestCode.HOLD_FOR_COPY,
                                CommandHeader.EMPTY,
                                hold.getBytes(StandardCharsets.UTF_8)));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    private void addLetters(int count) {
        long from = broker.maxOffset(TOPIC, 0);
        for (long i = from; i < from + count; i++) {
            broker.send(TOPIC, 0, "KEYS\1k" + i + "\2");
        }
        broker.awaitVisible(TOPIC, 0, from + count);
    }

    private static DeadLetterFilter key(String key) {
        return new DeadLetterFilter(Set.of(), key, "", 0, Long.MAX_VALUE);
    }

    private static RedriveOrder order(DeadLetterFilter filter) {
        return new RedriveOrder("G", filter, "Orders", 100_000, false);
    }

    private RedriveStatus redrive(RedriveOrder order) {
        redrives(RedriveRequestHeader.START, order.toJson());
        return await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(60))
                .until(
                        () -> redrives(RedriveRequestHeader.STATUS, new byte[0]),
                        it -> !it.isRunning());
    }

    /** Returns the latest one. */
    private RedriveStatus redrives(String action, byte[] body) {
        Answer answer =
                broker.call(
                        RemotingCommand.request(
                                RequestCode.REDRIVE_DEAD_LETTERS,
                                new RedriveRequestHeader(action, "G"),
                                body));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        List<RedriveStatus> all = WireJson.read(answer.body(), RedriveList.class).redrives();
        return all.get(all.size() - 1);
    }

    private long dismiss(DeadLetterFilter filter) {
        Answer answer = request(Dismissal.of(filter));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return WireJson.read(answer.body(), Dismissal.class).dismissed();
    }

    private Answer request(Dismissal dismissal) {
        return broker.call(
                RemotingCommand.request(
                        RequestCode.DISMISS_DEAD_LETTERS, GROUP, dismissal.toJson()));
    }

    private LetterQueue queue() {
        return WireJson.read(
                broker.call(RequestCode.GET_DEAD_LETTER_STATES, GROUP).body(), LetterQueue.class);
    }

    private String states() {
        return queue().states().toString();
    }
}
