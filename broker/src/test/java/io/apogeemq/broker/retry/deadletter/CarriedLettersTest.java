package io.apogeemq.broker.retry.deadletter;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ResumeCheckHalfMessageRequestHeader;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.Dismissal;
import io.apogeemq.remoting.protocol.redrive.LetterQueue;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveRequestHeader;
import io.apogeemq.store.RefusingFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dead letters and given-up transactions whose log files a full disk needs back. */
@Live
class CarriedLettersTest {
    private static final int FILE_BYTES = 1 << 20;
    private static final String TOPIC = "%DLQ%billing";
    private static final String GIVEN_UP = TopicName.TRANSACTION_CHECK_EXHAUSTED;
    private static final ConsumerGroupHeader GROUP = new ConsumerGroupHeader("billing");

    @TempDir Path directory;
    private BrokerFixture broker;
    private volatile long
            fullBelow; // the disk is nearly full while the log begins below this offset

    private final class Disk extends RefusingFiles {
        @Override
        public long totalBytes(Path path) {
            return 1000L * FILE_BYTES;
        }

        @Override
        public long usableBytes(Path path) throws IOException {
            boolean isFull = fullBelow > 0 && exists(logFile(fullBelow - FILE_BYTES));
            return (isFull ? 120L : 900L) * FILE_BYTES;
        }
    }

    private Path logFile(long firstOffset) {
        return directory.resolve("data/store/commitlog/%020d".formatted(firstOffset));
    }

    @BeforeEach
    void start() {
        broker =
                new BrokerFixture(
                        store ->
                                store.toBuilder().checkpointInterval(Duration.ofMillis(50)).build(),
                        new Disk(),
                        directory,
                        "mappedFileSizeCommitLog=" + FILE_BYTES,
                        "cleanResourceInterval=100",
                        "deleteCommitLogFilesInterval=0",
                        "transactionCheckInterval=100",
                        "flushIntervalCommitLog=20");
        List.of("Orders", "Bulk", TOPIC).forEach(it -> broker.createTopic(it, 1, 6));
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void openLettersOutlastTheirFilesAndAreRedrivenOnce() {
        addLetters("a", "dismissed", "b");
        dismiss("dismissed");

        loseLog();
        addLetters("c");
        broker.restart();
        loseLog();

        assertEquals(List.of("a", "b", "c"), ids(TOPIC, queue().minOffset()));
        assertEquals(3, queue().stored());
        var order = new RedriveOrder("billing", DeadLetterFilter.ALL, "Orders", 1000, false);
        call(
                RequestCode.REDRIVE_DEAD_LETTERS,
                new RedriveRequestHeader(RedriveRequestHeader.START, "billing"),
                order.toJson());
        until(() -> queue().count(LetterState.REDRIVEN) == 3);
        assertEquals(List.of("a", "b", "c"), ids("Orders", 0));
        assertFalse(broker.pull("Orders", 0, 0).messages().get(0).properties().has("CARRIED_FROM"));
        loseLog();
        assertEquals(0, queue().stored());
    }

    @Test
    void aLetterExpiresByTheTimeAtWhichItFirstDied() {
        addLetters("old");
        long firstFileEnd = fillFile();
        broker.skip(Duration.ofHours(48));
        addLetters("young");
        loseLogBelow(firstFileEnd);
        assertEquals(List.of("young", "old"), ids(TOPIC, 1));

        broker.restartAfter(Duration.ofHours(25));
        until(() -> queue().count(LetterState.OPEN) == 1);
        loseLog();
        assertEquals(List.of("young"), ids(TOPIC, queue().minOffset()));

        broker.skip(Duration.ofHours(48));
        until(() -> queue().stored() == 0);
    }

    @Test
    void aGroupThatConsumesTheLettersGetsEachOnce() {
        addLetters("had", "unread", "unreadAndDismissed");
        dismiss("unreadAndDismissed");
        commit(1);

        loseLog();
        broker.restart();
        loseLog();

        LetterQueue queue = queue();
        assertEquals(List.of(3L, 2L), List.of(queue.stored(), queue.count(LetterState.OPEN)));
        assertEquals(List.of("unread", "unreadAndDismissed"), ids(TOPIC, queue.minOffset()));
        commit(queue.maxOffset());
        until(() -> ids(TOPIC, queue.minOffset()).size() == 3); // it may go back
    }

    @Test
    void aGroupThatPopsPassesOverWhatItHad() {
        addLetters("had", "unread");
        commit(1);

        loseLog();

        var pop =
                new PopMessageRequestHeader(
                        "CG",
                        TOPIC,
                        0,
                        32,
                        60_000,
                        0,
                        0,
                        PopMessageRequestHeader.FROM_FIRST,
                        "",
                        "",
                        false,
                        "",
                        false);
        assertEquals(
                List.of("unread"),
                broker.call(RequestCode.POP_MESSAGE, pop).messages().stream()
                        .map(MessageExt::msgId)
                        .toList());
    }

    /** {@code -Dletters=1000000} carries a million. */
    @Test
    void manyLettersAreCarriedInSteps() {
        int batches = Integer.getInteger("letters", 10_000) / 1000;
        byte[] batch =
                BatchEncoder.encode(Collections.nCopies(1000, Message.of(TOPIC, new byte[10])));
        for (int i = 0; i < batches; i++) {
            call(
                    RequestCode.SEND_BATCH_MESSAGE,
                    BrokerFixture.sendHeader(TOPIC, 0).asV2(""),
                    batch);
        }
        long letters = 1000L * batches;

        loseLog();

        // The disk may have needed the files of the copies too.
        until(() -> queue().stored() == letters && queue().count(LetterState.OPEN) == letters);
    }

    @Test
    void aGivenUpTransactionIsCarriedUntilItIsResumed() {
        broker.send("Orders", 0, "TRAN_MSG\1true\2PGROUP\1PG\2UNIQ_KEY\1resumed\2");
        broker.send("Orders", 0, "TRAN_MSG\1true\2PGROUP\1PG\2UNIQ_KEY\1left\2");
        broker.restartAfter(Duration.ofDays(4));
        until(() -> broker.maxOffset(GIVEN_UP, 0) == 2);

        assertEquals(ResponseCode.SUCCESS, resume(broker.pull(GIVEN_UP, 0, 0).messages().get(0)));
        broker.set("transactionCheckInterval=1h");

        loseLog();
        loseLog();

        assertEquals(List.of("left"), ids(GIVEN_UP, 3));
        MessageExt left = broker.pull(GIVEN_UP, 0, 3).messages().get(0);
        assertEquals(ResponseCode.SUCCESS, resume(left));
        assertEquals(ResponseCode.ILLEGAL_OPERATION, resume(left));
    }

    private int resume(MessageExt givenUp) {
        return broker.call(
                        RequestCode.RESUME_CHECK_HALF_MESSAGE,
                        new ResumeCheckHalfMessageRequestHeader("Orders", givenUp.offsetMsgId()))
                .code();
    }

    private void addLetters(String... ids) {
        for (String id : ids) {
            assertEquals(
                    ResponseCode.SUCCESS, broker.send(TOPIC, 0, "UNIQ_KEY\1" + id + "\2").code());
        }
    }

    private void dismiss(String id) {
        var filter = new DeadLetterFilter(Set.of(id), "", "", 0, Long.MAX_VALUE);
        call(RequestCode.DISMISS_DEAD_LETTERS, GROUP, Dismissal.of(filter).toJson());
    }

    /** For the group with which the fixture pulls. */
    private void commit(long offset) {
        call(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                new UpdateConsumerOffsetRequestHeader("CG", TOPIC, 0, offset),
                new byte[0]);
    }

    private void call(int code, CommandHeader header, byte[] body) {
        Answer answer = broker.call(RemotingCommand.request(code, header, body));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    private List<String> ids(String topic, long from) {
        return broker.pull(topic, 0, from).messages().stream().map(MessageExt::msgId).toList();
    }

    private LetterQueue queue() {
        return WireJson.read(
                broker.call(RequestCode.GET_DEAD_LETTER_STATES, GROUP).body(), LetterQueue.class);
    }

    /** Returns the end of the log file that was being written. */
    private long fillFile() {
        long end = (number("commitLogMaxOffset") / FILE_BYTES + 1) * FILE_BYTES;
        while (number("commitLogMaxOffset") <= end) {
            broker.send("Bulk", 0, "", new byte[400_000]);
        }
        return end;
    }

    private void loseLog() {
        loseLogBelow(fillFile());
    }

    private void loseLogBelow(long end) {
        for (String topic : List.of("Orders", "Bulk")) {
            var read =
                    new UpdateConsumerOffsetRequestHeader(
                            "reader", topic, 0, broker.maxOffset(topic, 0));
            call(RequestCode.UPDATE_CONSUMER_OFFSET, read, new byte[0]);
        }
        fullBelow = end;
        until(() -> number("commitLogMinOffset") >= end);
    }

    private long number(String row) {
        return Long.parseLong(broker.status().get(row));
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(60)).until(condition);
    }
}
