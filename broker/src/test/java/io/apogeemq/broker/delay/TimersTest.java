package io.apogeemq.broker.delay;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.send.RecallMessageRequestHeader;
import io.apogeemq.remoting.protocol.timer.ListTimersRequestHeader;
import io.apogeemq.remoting.protocol.timer.WaitingTimer;
import io.apogeemq.remoting.protocol.timer.WaitingTimerList;
import io.apogeemq.store.RefusingFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages with a delivery time, sent to a running broker. */
@Live
class TimersTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({"TIMER_DELAY_MS, 700", "TIMER_DELAY_SEC, 1", "TIMER_DELIVER_MS, 0"})
    void deliversAMessageAtItsTimeAndNotBefore(String property, long value) {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("Orders", 2, 6);
            long sent = System.currentTimeMillis();
            long asked = value == 0 ? sent + 600 : value;
            long due = value == 0 ? asked : sent + (value == 1 ? 1000 : value);

            Answer answer =
                    broker.send("Orders", 1, property + "\1" + asked + "\2KEYS\1k7\2", new byte[9]);

            assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
            long visible = broker.maxOffset("Orders", 1);
            assertTrue(visible == 0 || System.currentTimeMillis() >= due, "visible too early");
            MessageExt message = broker.pullStored("Orders", 1, 0).messages().get(0);
            long late = message.storeTimestamp() - due;
            assertTrue(late >= 0, "early by " + -late + " ms");
            assertEquals("k7", message.properties().getOr(PropertyKeys.KEYS, ""));
            assertEquals(9, message.body().length);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "TIMER_DELAY_SEC; 3542400; 13; timer message illegal, the delay of '3542400' s is longer"
                        + " than timerMaxDelaySec=3456000: deliver it earlier, or raise the setting",
                "TIMER_DELAY_MS; abc; 13; property TIMER_DELAY_MS 'abc' is not an integer",
                "TIMER_DELAY_SEC; 9223372036854775807; 13; ",
                "TIMER_DELIVER_MS; 1000; 0; ",
                "TIMER_DELAY_MS; -5; 0; "
            })
    void answersOddDeliveryTimes(String property, String value, int code, String remark) {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("Orders", 1, 6);

            Answer answer = broker.send("Orders", 0, property + "\1" + value + "\2");

            assertEquals(code, answer.code(), answer.remark());
            if (remark != null) {
                assertEquals(remark, answer.remark());
            }
            if (code == ResponseCode.SUCCESS) {
                broker.awaitVisible("Orders", 0, 1); // at once
            }
        }
    }

    @Test
    void deliversMessagesWithTheMostPropertiesThatItAccepts() {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("Orders", 1, 6);
            int accepted = 0;
            for (int length = 32_767; length > 32_400; length -= 10) {
                String properties = "TIMER_DELAY_MS\001100\2k\1" + "v".repeat(length - 23) + "\2";
                if (broker.send("Orders", 0, properties).code() == ResponseCode.SUCCESS) {
                    accepted++;
                }
            }
            assertTrue(accepted > 10, accepted + " accepted");

            broker.awaitVisible("Orders", 0, accepted);
        }
    }

    @Test
    void recallsAMessageThatIsNotYetDue() {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("Orders", 1, 6);
            Answer first = broker.send("Orders", 0, "TIMER_DELAY_MS\001600000\2UNIQ_KEY\1A\2");
            broker.send("Orders", 0, "TIMER_DELAY_MS\001600000\2UNIQ_KEY\1B\2");
            String handle = first.fields().get("recallHandle");

            Answer recalled = recall(broker, "Orders", handle);

            assertEquals(ResponseCode.SUCCESS, recalled.code(), recalled.remark());
            assertEquals("A", recalled.fields().get("msgId"));
            broker.skip(Duration.ofMinutes(10));
            awaitTimerRun(broker);
            List<MessageExt> delivered = broker.pullStored("Orders", 0, 0).messages();
            assertEquals("B", delivered.get(0).properties().getOr(PropertyKeys.UNIQUE_KEY, ""));
            Answer tooLate = recall(broker, "Orders", handle);
            assertEquals(ResponseCode.ILLEGAL_OPERATION, tooLate.code());
            assertEquals("too late: the message is already delivered", tooLate.remark());
            assertEquals(
                    ResponseCode.ILLEGAL_OPERATION, recall(broker, "Orders", "nonsense").code());
            assertEquals(ResponseCode.ILLEGAL_OPERATION, recall(broker, "Other", handle).code());
            assertEquals(1, broker.maxOffset("Orders", 0));
        }
    }

    @ParameterizedTest
    @CsvSource({"A", "Orders+A"})
    void aSecondTimerRecallsTheOneThatItNamesInItsOwnTopic(String name) {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("Orders", 1, 6);
            broker.createTopic("Other", 1, 6);
            String due = "TIMER_DELIVER_MS\1" + (System.currentTimeMillis() + 600_000) + "\2";
            broker.send("Orders", 0, due + "UNIQ_KEY\1A\2");

            Answer recalled = broker.send("Orders", 0, due + "TIMER_DEL_UNIQKEY\1" + name);
            broker.send("Other", 0, due + "TIMER_DEL_UNIQKEY\1" + name.replace('A', 'B'));
            broker.send("Orders", 0, due + "UNIQ_KEY\1B\2");
            await().until(() -> broker.maxOffset(TopicName.TIMER_WHEEL, 0) == 4);
            broker.restartAfter(Duration.ofMinutes(11));

            assertEquals(ResponseCode.SUCCESS, recalled.code(), recalled.remark());
            MessageExt first = broker.pullStored("Orders", 0, 0).messages().get(0);
            assertEquals("B", first.properties().getOr(PropertyKeys.UNIQUE_KEY, ""));
            assertEquals(0, broker.maxOffset("Other", 0));
            Answer tooLate = broker.send("Orders", 0, due + "TIMER_DEL_UNIQKEY\1B");
            assertEquals(ResponseCode.MESSAGE_ILLEGAL, tooLate.code());
            assertEquals(1, broker.maxOffset("Orders", 0));
        }
    }

    /** Message and recall are each put in the timer topic again if they wait for more than 48 hours. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2, 10})
    void keepsARecallWhileTheBrokerIsDownForDays(int recallAfterMinutes) {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("Orders", 1, 6);
            String delay = "TIMER_DELAY_SEC\1" + Duration.ofHours(48).plusMinutes(5).toSeconds();
            Answer first = broker.send("Orders", 0, delay + "\2UNIQ_KEY\1A\2");
            broker.send("Orders", 0, delay + "\2UNIQ_KEY\1B\2");
            broker.skip(Duration.ofMinutes(recallAfterMinutes));
            assertEquals(
                    ResponseCode.SUCCESS,
                    recall(broker, "Orders", first.fields().get("recallHandle")).code());

            broker.restartAfter(Duration.ofHours(49));

            assertEquals("B", broker.pullStored("Orders", 0, 0).messages().get(0).msgId());
        }
    }

    @Test
    void reportsRatesAndHowFarDeliveriesAreBehind() {
        RefusingFiles files = new RefusingFiles();
        try (BrokerFixture broker = new BrokerFixture(files, directory)) {
            broker.createTopic("Orders", 1, 6);
            broker.send("Orders", 0, "TIMER_DELAY_SEC\0013600\2");
            await().until(() -> row(broker, "timerEnqueueTps") > 0);
            assertEquals(0, row(broker, "timerDequeueTps"));
            assertEquals(0, row(broker, "timerReadBehind"));
            broker.send("Orders", 0, "TIMER_DELAY_MS\001100\2");
            broker.awaitVisible("Orders", 0, 1);
            await().until(() -> row(broker, "timerDequeueTps") > 0);

            failWritesToTheLog(files);
            broker.skip(Duration.ofHours(2));

            await().until(() -> Math.abs(row(broker, "timerReadBehind") - 3600) < 100);
        }
    }

    /** The later one is put in the timer topic again, which is a write like a delivery. */
    @ParameterizedTest
    @ValueSource(ints = {1, 60})
    void keepsATimerWhoseCopyCouldNotBeWritten(int delayHours) {
        RefusingFiles files = new RefusingFiles();
        try (BrokerFixture broker = new BrokerFixture(files, directory)) {
            broker.createTopic("Orders", 1, 6);
            broker.send("Orders", 0, "TIMER_DELAY_SEC\1" + delayHours * 3600 + "\2");
            broker.awaitVisible(TopicName.TIMER_WHEEL, 0, 1);
            failWritesToTheLog(files);

            broker.skip(Duration.ofHours(49));
            awaitTimerRun(broker);
            awaitTimerRun(broker); // after the one that failed

            assertTrue(row(broker, "timerReadBehind") >= 3500, "it is still overdue");
            files.heal();
            broker.restartAfter(Duration.ofHours(12));
            assertEquals(1, broker.pullStored("Orders", 0, 0).messages().size());
        }
    }

    private static void failWritesToTheLog(RefusingFiles files) {
        files.fail(
                RefusingFiles.Operation.WRITE,
                path -> path.toString().contains("commitlog"),
                "Input/output error");
    }

    /** A listing takes several runs of the timers, so at least one is complete when it ends. */
    private static void awaitTimerRun(BrokerFixture broker) {
        listing(broker, new ListTimersRequestHeader("", 0, 1));
    }

    /** Asks again while the timers can't be read. */
    private static WaitingTimerList listing(BrokerFixture broker, ListTimersRequestHeader header) {
        Answer answer =
                await().atMost(LONG)
                        .until(
                                () -> broker.call(RequestCode.LIST_TIMERS, header),
                                it -> it.code() == ResponseCode.SUCCESS);
        return WireJson.read(answer.body(), WaitingTimerList.class);
    }

    private static double row(BrokerFixture broker, String name) {
        return Double.parseDouble(broker.status().get(name));
    }

    /** Repeats it if the broker says so, because its timer thread was slow. */
    private static Answer recall(BrokerFixture broker, String topic, String handle) {
        var header = new RecallMessageRequestHeader("P", topic, handle);
        return await().atMost(LONG)
                .until(
                        () -> broker.call(RequestCode.RECALL_MESSAGE, header),
                        it -> !String.valueOf(it.remark()).endsWith("to be in time: try again"));
    }

    @Test
    void deliversOnceWhateverTimerFileIsLost() throws Exception {
        Path store = directory.resolve("data/store");
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("Orders", 1, 6);
            for (int i = 0; i < 5; i++) {
                broker.send("Orders", 0, "TIMER_DELAY_MS\001200\2");
            }
            broker.awaitVisible("Orders", 0, 5);
            long expected = 5;
            for (String lost :
                    List.of("timerwheel", "config/timercheck", "timerlog/00000000000000000000")) {
                broker.send("Orders", 0, "TIMER_DELAY_MS\0011500\2");
                await().until(() -> Files.deleteIfExists(store.resolve(lost)));

                broker.restart();

                expected++;
                broker.awaitVisible("Orders", 0, expected);
                broker.send("Orders", 0, "TIMER_DELAY_MS\001100\2");
                expected++;
                broker.awaitVisible("Orders", 0, expected);
                assertEquals(expected, broker.maxOffset("Orders", 0), "after the loss of " + lost);
            }
        }
    }

    /** The clock stops before the next second. */
    @Test
    void deliversAllMessagesOfASecondWithoutWaitingForTheNext() {
        int count = 10_000;
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("Orders", 1, 6);
            long due = (System.currentTimeMillis() / 1000 + 600) * 1000;
            List<CompletableFuture<Answer>> answers = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                answers.add(
                        broker.sendAsync(
                                BrokerFixture.sendHeader("Orders", 0),
                                "TIMER_DELIVER_MS\1" + due + "\2",
                                new byte[100]));
                if (answers.size() == 500) {
                    answers.forEach(
                            answer ->
                                    assertEquals(
                                            ResponseCode.SUCCESS,
                                            BrokerFixture.get(answer).code()));
                    answers.clear();
                }
            }
            await().atMost(LONG).until(() -> list(broker, "", 1).waiting() == count);
            broker.stopClockAt(due + 999);
            // The timers of a second are read in the second before it.
            broker.skip(Duration.ofMillis(due - 2000 - System.currentTimeMillis()));
            awaitTimerRun(broker);

            broker.awaitVisible("Orders", 0, count);

            MessageExt first = broker.pull("Orders", 0, 0).messages().get(0);
            assertTrue(first.storeTimestamp() >= due);
        }
    }

    @Test
    void listsWhatWaitsByDueTime() {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("Orders", 1, 6);
            broker.createTopic("Bills", 1, 6);
            broker.send("Orders", 0, "TIMER_DELAY_SEC\00190000\2UNIQ_KEY\1later\2");
            broker.send("Bills", 0, "TIMER_DELAY_SEC\00180000\2UNIQ_KEY\1other\2");
            broker.send("Orders", 0, "TIMER_DELAY_SEC\00170000\2UNIQ_KEY\1sooner\2");

            WaitingTimerList all = list(broker, "", 3);
            WaitingTimerList orders = list(broker, "Orders", 2);

            assertEquals(List.of("sooner", "other", "later"), ids(all));
            assertEquals(List.of("sooner", "later"), ids(orders));
            assertEquals(3, orders.waiting());
            String handle = orders.timers().get(0).recallHandle();
            assertEquals(ResponseCode.SUCCESS, recall(broker, "Orders", handle).code());
            assertEquals(List.of("other", "later"), ids(list(broker, "", 2)));
        }
    }

    @Test
    void aLongListLeavesNothingOutBetweenItsAnswers() {
        int count = 1200;
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("Orders", 1, 6);
            long first = System.currentTimeMillis() + 3_600_000;
            for (int i = 0; i < count; i++) {
                broker.send("Orders", 0, "TIMER_DELIVER_MS\1" + (first + i % 3 * 1000L) + "\2");
            }
            await().atMost(LONG).until(() -> list(broker, "", 1).waiting() == count);

            int listed = 0;
            for (long next = 0; next != WaitingTimerList.END; ) {
                WaitingTimerList part =
                        listing(broker, new ListTimersRequestHeader("", next, 5000));
                listed += part.timers().size();
                next = part.nextSecond();
            }

            assertEquals(count, listed);
        }
    }

    /** Waits until the broker has taken in as many. */
    private static WaitingTimerList list(BrokerFixture broker, String topic, int expected) {
        var header = new ListTimersRequestHeader(topic, 0, 100);
        while (true) {
            WaitingTimerList list = listing(broker, header);
            if (list.timers().size() >= expected) {
                return list;
            }
        }
    }

    private static List<String> ids(WaitingTimerList list) {
        return list.timers().stream().map(WaitingTimer::msgId).toList();
    }

    @Test
    @GateOnly
    void deliversEverythingWhenTimerFilesCanBeWrittenAgain() throws Exception {
        RefusingFiles files = new RefusingFiles();
        Predicate<Path> timerLog = path -> path.toString().contains("timerlog");
        try (BrokerFixture broker = new BrokerFixture(files, directory)) {
            broker.createTopic("Orders", 1, 6);
            broker.send("Orders", 0, "TIMER_DELAY_MS\001100\2");
            broker.awaitVisible("Orders", 0, 1);

            int sent = 1 + sendTimers(broker, 2500); // some are flushed
            files.fail(RefusingFiles.Operation.WRITE, timerLog, "Input/output error");
            files.fail(RefusingFiles.Operation.SET_LENGTH, timerLog, "Input/output error");
            sent += sendTimers(broker, 2500);
            broker.skip(Duration.ofSeconds(5)); // until the last is due
            files.heal();

            broker.awaitVisible("Orders", 0, sent);
            assertEquals(sent, broker.maxOffset("Orders", 0));
        }
    }

    private static int sendTimers(BrokerFixture broker, int millis) {
        int sent = 0;
        for (long end = System.currentTimeMillis() + millis; System.currentTimeMillis() < end; ) {
            broker.send("Orders", 0, "TIMER_DELAY_MS\0015000\2");
            sent++;
        }
        return sent;
    }

    @Test
    void createsNoTimerFilesWithoutTimers() {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("Orders", 1, 6);
            broker.send("Orders", 0, "");
            broker.awaitVisible("Orders", 0, 1);
            broker.restart();
        }

        assertFalse(Files.exists(directory.resolve("data/store/timerwheel")));
        assertFalse(Files.exists(directory.resolve("data/store/timerlog")));
        assertFalse(Files.exists(directory.resolve("data/store/config/timercheck")));
    }
}
