package io.apogeemq.broker;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.replication.PausingSlave;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import io.apogeemq.remoting.protocol.transaction.ListTransactionsRequestHeader;
import io.apogeemq.remoting.protocol.transaction.OpenTransactionList;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each request that appends, in each degraded state: its answer, and what became of it. */
@Live
class DegradedAnswersTest {
    private static final int COMMIT = EndTransactionRequestHeader.COMMIT;
    private static final String SYNC_MASTER = "brokerRole=SYNC_MASTER";
    private static final String SYNC_FLUSH = "flushDiskType=SYNC_FLUSH";
    private static final Set<Integer> STORED =
            Set.of(
                    ResponseCode.SUCCESS,
                    ResponseCode.FLUSH_DISK_TIMEOUT,
                    ResponseCode.SLAVE_NOT_AVAILABLE,
                    ResponseCode.FLUSH_SLAVE_TIMEOUT);

    enum Trouble {
        NO_SLAVE(SYNC_MASTER),
        TOO_FEW_SLAVES(SYNC_MASTER, "minInSyncReplicas=2"),
        SLAVE_TIMEOUT(SYNC_MASTER, "slaveTimeout=100"),
        FLUSH_TIMEOUT(SYNC_FLUSH, "syncFlushTimeout=100"),
        DISK_ABOVE_LIMIT("cleanResourceInterval=100", "cleanFileForciblyEnable=false"),
        FAILED_STORE(SYNC_FLUSH);

        private final List<String> settings;

        Trouble(String... settings) {
            this.settings = List.of(settings);
        }
    }

    @TempDir Path directory;
    private final TroubledDisk disk = new TroubledDisk();
    private final List<Executable> checks = new ArrayList<>(); // run when the trouble is over
    private final List<CompletableFuture<Answer>> answers = new ArrayList<>();
    private final List<RemotingClient> clients = new ArrayList<>();
    private BrokerFixture broker;
    private PausingSlave slave; // null: none

    @AfterEach
    void stop() throws IOException {
        heal();
        clients.forEach(RemotingClient::close);
        broker.close();
    }

    @ParameterizedTest
    @CsvSource({
        // response codes of: send, send-back, commit, recall, resume, redrive
        "NO_SLAVE,         11,  0,  0,  0,  0, 0",
        "TOO_FEW_SLAVES,    1,  1,  0,  1,  0, 0",
        "SLAVE_TIMEOUT,    12,  0,  0,  1, 14, 0",
        "FLUSH_TIMEOUT,    10,  0,  0,  1, 14, 0",
        "DISK_ABOVE_LIMIT, 14,  0,  0, 14,  0, 0",
        "FAILED_STORE,     14,  1, 14, 14, 14, 14"
    })
    void eachAnswerSaysWhatHappened(
            Trouble trouble,
            int send,
            int sendBack,
            int commit,
            int recall,
            int resume,
            int redrive)
            throws IOException {
        start(trouble.settings);
        for (String topic :
                List.of("Plain", "Batch", "Level", "Timed", "Commit", "Rollback", "Redriven")) {
            broker.createTopic(topic, 1, 6);
        }
        MessageExt consumed = consumed();
        MessageExt givenUp = givenUp();
        broker.call(Appends.sendBack(consumed, "Repaired", 0));
        Answer toCommit = broker.call(Appends.half("Commit", "PG", ""));
        Answer toRollBack = broker.call(Appends.half("Rollback", "PG", ""));
        Answer toRecall = broker.send("T", 0, "TIMER_DELAY_SEC\0013600");
        broker.awaitVisible(TopicName.TIMER_WHEEL, 0, 1);
        AtomicInteger replies = requester();

        begin(trouble);
        expect(send, Appends.send("Plain", ""), "Plain");
        expect(send, Appends.batch("Batch", MessageProperties.EMPTY), "Batch");
        expect(send, Appends.send("Level", "DELAY\0011"), "Level");
        expect(send, Appends.send("Timed", "TIMER_DELAY_MS\00150"), "Timed");
        expect(send, Appends.half("T", "Late", ""), "half", () -> open("Late"));
        expect(sendBack, Appends.sendBack(consumed, "G", 1), "%RETRY%G");
        expect(sendBack, Appends.sendBack(consumed, "G", 0), "%DLQ%G");
        expect(commit, Appends.end(toCommit, "PG", COMMIT), "Commit");
        expect(recall, Appends.recall("T", toRecall), "recall", this::recalls);
        expect(resume, Appends.resume(givenUp), "resume", () -> open("Silent"));
        expect(redrive, Appends.redrive("Repaired", "Redriven", 1000), "Redriven");
        expect(ResponseCode.SUCCESS, Appends.reply("T", "Requester"), "reply", replies::get);
        Answer rolledBack =
                broker.call(Appends.end(toRollBack, "PG", EndTransactionRequestHeader.ROLLBACK));
        Answer contradicted = broker.call(Appends.end(toRollBack, "PG", COMMIT));
        // A failed store can't record the rollback, so it is not known to last.
        int rollback =
                trouble == Trouble.FAILED_STORE ? ResponseCode.SYSTEM_ERROR : ResponseCode.SUCCESS;
        checks.add(() -> assertEquals(rollback, rolledBack.code(), "rollback"));
        checks.add(() -> assertEquals(ResponseCode.ILLEGAL_OPERATION, contradicted.code()));
        checks.add(() -> assertEquals(0, broker.maxOffset("Rollback", 0)));
        answers.forEach(BrokerFixture::get);
        settle();

        assertAll(checks);
    }

    @Test
    void answersASendBackWithoutWaitingForALongFlushTimeout() throws IOException {
        start(List.of(SYNC_FLUSH, "syncFlushTimeout=3600000"));
        MessageExt consumed = consumed();
        disk.holdFlushes();

        Answer answer = broker.call(Appends.sendBack(consumed, "G", 0));

        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    @Test
    void leavesAMessageWithItsConsumerIfTheFlushOfTheCopyFails() throws IOException {
        start(List.of(SYNC_FLUSH));
        MessageExt consumed = consumed();
        disk.failFlushes();

        Answer answer = broker.call(Appends.sendBack(consumed, "G", 0));

        assertEquals(ResponseCode.SYSTEM_ERROR, answer.code());
        assertTrue(answer.remark().contains("the disk refused it"), answer.remark());
    }

    private void start(List<String> settings) throws IOException {
        List<String> all = new ArrayList<>(settings);
        all.addAll(
                List.of(
                        "messageDelayLevel=0s",
                        "haMaxTimeSlaveNotCatchup=600000",
                        "transactionTimeOut=0",
                        "transactionCheckInterval=100",
                        "transactionCheckMax=1"));
        broker = new BrokerFixture(disk, directory, all.toArray(String[]::new));
        if (settings.contains(SYNC_MASTER)) {
            slave = new PausingSlave(broker);
            soon(() -> slavesInSync() == 1);
        }
        for (String topic : List.of("T", "%RETRY%G", "%DLQ%G")) {
            broker.createTopic(topic, 1, 6);
        }
    }

    private MessageExt consumed() {
        broker.send("T", 0);
        return broker.pullStored("T", 0, 0).messages().get(0);
    }

    private MessageExt givenUp() {
        broker.call(Appends.half("T", "Silent", ""));
        RemotingClient silent =
                Appends.producer(
                        broker,
                        "Silent",
                        RequestCode.CHECK_TRANSACTION_STATE,
                        (request, reply) -> {});
        try (silent) {
            return broker.pullStored(TopicName.TRANSACTION_CHECK_EXHAUSTED, 0, 0).messages().get(0);
        }
    }

    /** Returns the count of the replies that it gets. */
    private AtomicInteger requester() {
        AtomicInteger replies = new AtomicInteger();
        clients.add(
                Appends.producer(
                        broker,
                        "Requester",
                        RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT,
                        (request, reply) -> {
                            replies.incrementAndGet();
                            reply.send(RemotingCommand.response(ResponseCode.SUCCESS, null));
                        }));
        return replies;
    }

    private void begin(Trouble trouble) throws IOException {
        switch (trouble) {
            case NO_SLAVE, TOO_FEW_SLAVES -> {
                slave.close();
                soon(() -> slavesInSync() == 0);
            }
            case SLAVE_TIMEOUT -> slave.pause();
            case FLUSH_TIMEOUT -> disk.holdFlushes();
            case DISK_ABOVE_LIMIT -> disk.fillAboveLimit();
            case FAILED_STORE -> disk.failFlushes();
        }
        soon(() -> broker.send("T", 0).code() != ResponseCode.SUCCESS);
        if (trouble == Trouble.FAILED_STORE) {
            soon(() -> broker.send("T", 0).code() == ResponseCode.SERVICE_NOT_AVAILABLE);
        }
    }

    private void expect(int code, RemotingCommand request, String topic) {
        expect(code, request, topic, () -> broker.maxOffset(topic, 0));
    }

    /** The request takes effect once if its answer says that it is stored, else never. */
    private void expect(int code, RemotingCommand request, String what, LongSupplier effects) {
        CompletableFuture<Answer> pending = broker.callAsync(request);
        answers.add(pending);
        checks.add(
                () -> {
                    Answer answer = pending.join();
                    String said = what + ": " + answer.remark();
                    assertEquals(code, answer.code(), said);
                    boolean isStored =
                            STORED.contains(code) || said.contains("the recall is stored");
                    assertEquals(isStored ? 1 : 0, effects.getAsLong(), "effects of " + said);
                });
    }

    /** Restarts without trouble, and waits for everything that was under way. */
    private void settle() throws IOException {
        heal();
        clients.forEach(RemotingClient::close);
        clients.clear();
        broker.close();
        broker = new BrokerFixture(disk, directory, "messageDelayLevel=0s");
        Appends.awaitRedrives(broker, "Repaired");
        broker.createTopic("Last", 1, 6);
        broker.send("Last", 0, "DELAY\0011");
        broker.send("Last", 0, "TIMER_DELAY_MS\00150");
        broker.awaitVisible("Last", 0, 2);
    }

    private void heal() throws IOException {
        disk.heal();
        if (slave != null) {
            slave.close();
        }
    }

    private long open(String group) {
        Answer listed =
                broker.call(
                        RequestCode.LIST_TRANSACTIONS, new ListTransactionsRequestHeader(0, 10));
        return WireJson.read(listed.body(), OpenTransactionList.class).transactions().stream()
                .filter(open -> open.producerGroup().equals(group))
                .count();
    }

    /** The timer topic also has the message to recall, and those for "Last" and "Timed". */
    private long recalls() {
        return broker.maxOffset(TopicName.TIMER_WHEEL, 0) - 2 - broker.maxOffset("Timed", 0);
    }

    private int slavesInSync() {
        return HaStatus.fromJson(
                        broker.call(RequestCode.GET_BROKER_HA_STATUS, CommandHeader.EMPTY).body())
                .inSyncReplicas();
    }

    private static void soon(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofSeconds(60)).until(condition);
    }
}
