package io.apogeemq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.ack.Replicas;
import io.apogeemq.broker.group.QueueLocks;
import io.apogeemq.broker.lock.LockJournal;
import io.apogeemq.broker.send.SendConfig;
import io.apogeemq.common.Live;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.protocol.lock.LockBatchRequestBody;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreFixture;
import io.apogeemq.store.append.HostAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An elected master grants a queue lock unless its successor might not know of it. */
@Live
class DegradedLocksTest {
    private static final List<MessageQueue> QUEUES = List.of(new MessageQueue("T", "brk-a", 0));

    @TempDir Path directory;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @ParameterizedTest
    @CsvSource({
        "too few slaves, done,   false, false,  0",
        "lease expired,  done,   false, true,  14",
        "slave timeout,  hangs,  false, true,  14",
        "flush timeout,  hangs,  true,  false,  0",
        "failed store,   failed, true,  false, 14"
    })
    void answers(
            String trouble,
            String confirmation,
            boolean areEnough,
            boolean mayBeReplaced,
            int code) {
        OffsetWatermark confirmed =
                new OffsetWatermark("confirmed", confirmation.equals("done") ? 1 << 20 : 0);
        if (confirmation.equals("failed")) {
            confirmed.fail(new IOException("Input/output error"));
        }
        SendConfig config = BrokerFixture.config(directory, "syncFlushTimeout=20").send();
        AckPolicy policy =
                new AckPolicy(
                        config.waitsForFlush(),
                        config.ackTimeout(),
                        confirmed,
                        new Members(areEnough, mayBeReplaced),
                        timer,
                        Clock.SYSTEM);
        try (MessageStore store = StoreFixture.open(StoreFixture.config(directory))) {
            CompletableFuture<Integer> answer = new CompletableFuture<>();

            journal(new QueueLocks(Clock.SYSTEM), store, policy)
                    .locked(
                            new LockBatchRequestBody("G", "first", QUEUES, false),
                            new CodeReply(answer::complete),
                            AckPolicy.Answers.PLAIN::safe);

            assertEquals(code, BrokerFixture.get(answer), trouble);
            QueueLocks ofSuccessor = new QueueLocks(Clock.SYSTEM);
            BrokerFixture.get(store.dispatched().reach(store.offsets().max()));
            journal(ofSuccessor, store, policy).start(Runnable::run);
            assertEquals(List.of(), ofSuccessor.lock("G", "second", QUEUES, Account.UNLIMITED));
        }
    }

    private record Direct() implements Workers {
        @Override
        public boolean tryExecute(Runnable task) {
            task.run();
            return true;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void close() {}
    }

    private LockJournal journal(QueueLocks locks, MessageStore store, AckPolicy policy) {
        HostAddress host = HostAddress.of(new byte[4], 1);
        return new LockJournal(
                locks, store, host, policy, () -> false, timer, new Direct(), Clock.SYSTEM);
    }

    /** Apache's client does not repeat it. */
    @Test
    void anUnlockThatComesBeforeTheLocksAreRestoredTakesEffect() {
        var confirmed = new OffsetWatermark("confirmed", 1 << 20);
        var policy =
                new AckPolicy(
                        false,
                        Duration.ofSeconds(1),
                        confirmed,
                        new Members(true, false),
                        timer,
                        Clock.SYSTEM);
        var first = new LockBatchRequestBody("G", "first", QUEUES, false);
        try (MessageStore store = StoreFixture.open(StoreFixture.config(directory))) {
            journal(new QueueLocks(Clock.SYSTEM), store, policy)
                    .locked(first, new CodeReply(code -> {}), AckPolicy.Answers.PLAIN::safe);
            BrokerFixture.get(store.dispatched().reach(store.offsets().max()));
            var locks = new QueueLocks(Clock.SYSTEM);
            var successor = journal(locks, store, policy);
            var restoring = new CompletableFuture<Runnable>();
            successor.start(restoring::complete);

            successor.unlock(locks, first);
            BrokerFixture.get(restoring).run();

            assertEquals(QUEUES, locks.lock("G", "second", QUEUES, Account.UNLIMITED));
        }
    }

    private record Members(boolean areEnough, boolean mayBeReplaced) implements Replicas {
        @Override
        public boolean areAwaited() {
            return true;
        }

        @Override
        public boolean have(long endOffset) {
            return areEnough;
        }

        @Override
        public boolean mayDiscard(long endOffset) {
            return mayBeReplaced;
        }

        @Override
        public Optional<RequestRefused> shortage() {
            return Optional.empty();
        }
    }
}
