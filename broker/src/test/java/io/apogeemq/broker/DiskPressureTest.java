package io.apogeemq.broker;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.offset.QueueHeader;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import io.apogeemq.remoting.protocol.send.RecallMessageRequestHeader;
import io.apogeemq.remoting.protocol.timer.ListTimersRequestHeader;
import io.apogeemq.remoting.protocol.timer.WaitingTimer;
import io.apogeemq.remoting.protocol.timer.WaitingTimerList;
import io.apogeemq.remoting.protocol.transaction.ListTransactionsRequestHeader;
import io.apogeemq.remoting.protocol.transaction.OpenTransactionList;
import io.apogeemq.store.RefusingFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Waiting messages and dead letters on a disk that the log fills again and again. */
@Live
class DiskPressureTest {
    private static final int FILE_BYTES = 1 << 20;
    private static final int FILES_ON_DISK = 16;
    private static final String DEAD_LETTERS = "%DLQ%billing";

    private final AtomicInteger storedRecalls = new AtomicInteger(); // a slow one is sent again

    @TempDir Path directory;
    private BrokerFixture broker;
    private volatile boolean isFilledByOthers; // until the first log file goes

    /** Only log files take space. */
    private final class SmallDisk extends RefusingFiles {
        @Override
        public long totalBytes(Path path) {
            return (long) FILES_ON_DISK * FILE_BYTES;
        }

        @Override
        public long usableBytes(Path path) throws IOException {
            if (isFilledByOthers
                    && exists(directory.resolve("data/store/commitlog/" + "0".repeat(20)))) {
                return 64 << 10; // where the reserve was
            }
            long used = listFiles(directory.resolve("data/store/commitlog")).size();
            return Math.max(1, FILES_ON_DISK - used) * FILE_BYTES;
        }
    }

    @BeforeEach
    void start() {
        broker =
                new BrokerFixture(
                        store ->
                                store.toBuilder().checkpointInterval(Duration.ofMillis(50)).build(),
                        new SmallDisk(),
                        directory,
                        "mappedFileSizeCommitLog=" + FILE_BYTES,
                        "cleanResourceInterval=100",
                        "deleteCommitLogFilesInterval=0",
                        "flushIntervalCommitLog=20");
        broker.createTopic("Orders", 1, 6);
        broker.createTopic("Bulk", 1, 6);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void carriesWaitingMessagesForwardAndDeliversEachOnce() {
        broker.send("Orders", 0, "DELAY\00118\2UNIQ_KEY\1level\2");
        broker.send("Orders", 0, timer(47, "near"));
        broker.send("Orders", 0, timer(70, "far"));
        recall(broker.send("Orders", 0, timer(40, "recalledBefore")));
        Answer recalledLater = broker.send("Orders", 0, timer(41, "recalledLater"));

        replaceWholeLog();
        broker.restart();
        recall(recalledLater);
        replaceWholeLog();

        assertEquals(0, broker.maxOffset("Orders", 0));
        WaitingTimerList listed =
                WireJson.read(
                        broker.call(
                                        RequestCode.LIST_TIMERS,
                                        new ListTimersRequestHeader("", 0, 100))
                                .body(),
                        WaitingTimerList.class);
        assertEquals(
                List.of("level", "near", "far"),
                listed.timers().stream().map(WaitingTimer::msgId).toList());
        await().until(
                        () ->
                                number("timerCongestNum")
                                        == 5 + storedRecalls.get()); // and recalled ones
        broker.restartAfter(Duration.ofHours(71));
        broker.awaitVisible("Orders", 0, 3);
        assertEquals(
                List.of("level", "near", "far"),
                broker.pull("Orders", 0, 0).messages().stream().map(MessageExt::msgId).toList());
    }

    @ParameterizedTest(name = "{index}")
    @ValueSource(strings = {"TIMER_DELAY_SEC\0017000\2", "DELAY\00118\2"})
    void carriesAMessageWithTheMostPropertiesThatAreAccepted(String delay) {
        int length = 32_700;
        while (broker.send("Orders", 0, delay + "p\1" + "v".repeat(length) + "\2").code() != 0) {
            length--;
        }

        replaceWholeLog();

        broker.restartAfter(Duration.ofHours(3));
        MessageExt arrived = broker.pullStored("Orders", 0, 0).messages().get(0);
        assertEquals(length, arrived.properties().getOr("p", "").length());
    }

    @Test
    void carriesAnOpenTransactionForward() {
        broker.send("Orders", 0, "TRAN_MSG\1true\2PGROUP\1PG\2UNIQ_KEY\1half\2");
        broker.skip(Duration.ofMinutes(1));

        replaceWholeLog();

        broker.restart();
        Answer open =
                broker.call(
                        RequestCode.LIST_TRANSACTIONS, new ListTransactionsRequestHeader(0, 10));
        assertEquals(
                1, WireJson.read(open.body(), OpenTransactionList.class).transactions().size());
    }

    @Test
    void keepsAnOpenTransactionWhenTheSavedProgressIsOlderThanTheLog() {
        broker.send("Orders", 0, "TRAN_MSG\1true\2PGROUP\1PG\2UNIQ_KEY\1half\2");
        broker.skip(Duration.ofMinutes(1));
        replaceWholeLog();
        var stale =
                new UpdateConsumerOffsetRequestHeader(
                        "CID_RMQ_SYS_TRANS", TopicName.TRANSACTION_HALF, 0, 0);
        Answer answer = broker.call(RequestCode.UPDATE_CONSUMER_OFFSET, stale);
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());

        replaceWholeLog();

        Answer open =
                broker.call(
                        RequestCode.LIST_TRANSACTIONS, new ListTransactionsRequestHeader(0, 10));
        assertEquals(
                1, WireJson.read(open.body(), OpenTransactionList.class).transactions().size());
    }

    @Test
    void getsOutOfADiskThatOthersHaveFilled() throws IOException {
        broker.send("Orders", 0, timer(47, "near"));
        for (int i = 0; i < 16; i++) {
            broker.send("Bulk", 0, "", new byte[500_000]);
        }
        consumeBulk();
        isFilledByOthers = true;
        Files.deleteIfExists(directory.resolve("data/store/reserve"));

        await().atMost(Duration.ofSeconds(60)).until(() -> number("commitLogMinOffset") > 0);

        await().until(() -> broker.send("Bulk", 0).code() == ResponseCode.SUCCESS);
        broker.restartAfter(Duration.ofHours(48));
        assertEquals(1, broker.pullStored("Orders", 0, 0).messages().size());
    }

    @Test
    void saysWhatHoldsALogThatIsFullOfTimers() {
        Answer refused =
                await().atMost(Duration.ofSeconds(60))
                        .until(
                                () -> broker.send("Orders", 0, timer(47, "A"), new byte[250_000]),
                                answer ->
                                        answer.code() != ResponseCode.SUCCESS
                                                && answer.remark().contains("held by timers"));

        assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, refused.code());
        await().until(() -> broker.status().get("apogee.logHeldBy").contains("timers"));
    }

    @Test
    void deadLettersExpireThoughTheirFileStays() {
        addDeadLetter();
        broker.skip(Duration.ofHours(48));
        addDeadLetter();
        assertEquals(2, broker.pullStored(DEAD_LETTERS, 0, 1).number("maxOffset"));
        assertEquals(0, firstDeadLetter());

        broker.skip(Duration.ofHours(25));
        await().until(() -> firstDeadLetter() == 1);
        assertEquals(ResponseCode.PULL_OFFSET_MOVED, broker.pull(DEAD_LETTERS, 0, 0).code());

        broker.restartAfter(Duration.ofDays(30));
        assertEquals(2, firstDeadLetter());
        addDeadLetter();
        assertEquals(1, broker.pullStored(DEAD_LETTERS, 0, 2).messages().size());
        assertEquals(3, broker.pull("Orders", 0, 0).messages().size());
    }

    private void addDeadLetter() {
        long at = MessageId.parse(broker.send("Orders", 0).fields().get("msgId")).physicalOffset();
        Answer answer =
                broker.call(
                        RequestCode.CONSUMER_SEND_MSG_BACK,
                        new ConsumerSendMsgBackRequestHeader(
                                at, "billing", -1, "", "Orders", false, 16));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    private long firstDeadLetter() {
        return broker.call(RequestCode.GET_MIN_OFFSET, new QueueHeader(DEAD_LETTERS, 0))
                .number("offset");
    }

    private static String timer(int hours, String key) {
        return "TIMER_DELAY_SEC\1" + hours * 3600 + "\2UNIQ_KEY\1" + key + "\2";
    }

    private void recall(Answer sent) {
        var header =
                new RecallMessageRequestHeader("P", "Orders", sent.fields().get("recallHandle"));
        await().atMost(Duration.ofSeconds(60))
                .until(
                        () -> {
                            Answer answer = broker.call(RequestCode.RECALL_MESSAGE, header);
                            boolean isDone = answer.code() == ResponseCode.SUCCESS;
                            if (isDone || answer.remark().contains("the recall is stored")) {
                                storedRecalls.incrementAndGet();
                            }
                            return isDone;
                        });
    }

    /** Sends until nothing is left of the present log. */
    private void replaceWholeLog() {
        long end = number("commitLogMaxOffset");
        await().atMost(Duration.ofSeconds(60))
                .until(
                        () -> {
                            broker.send("Bulk", 0, "", new byte[500_000]);
                            consumeBulk();
                            return number("commitLogMinOffset") >= end;
                        });
    }

    /** Unread messages would keep their files. */
    private void consumeBulk() {
        broker.call(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                new UpdateConsumerOffsetRequestHeader(
                        "reader", "Bulk", 0, broker.maxOffset("Bulk", 0)));
    }

    private long number(String row) {
        return Long.parseLong(broker.status().get(row));
    }
}
