package io.apogeemq.broker.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.delay.DeliveryProgress;
import io.apogeemq.broker.delay.TimerThread;
import io.apogeemq.broker.group.ProducerGroupsFixture;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.OffsetTable;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.send.NoReplicas;
import io.apogeemq.broker.state.JournalFixture;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.Slow;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.append.AppendOutcome;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.crash.ManualLoops;
import io.apogeemq.store.crash.PowerCut;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.flush.FlushConfig;
import io.apogeemq.store.flush.FlushConfig.FlushMode;
import io.apogeemq.store.index.IndexConfig;
import io.apogeemq.store.retention.RetentionConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Transactions on a simulated disk, while the power goes off and the process is killed, at any
 * operation. In the end each committed message must be in its topic exactly once, and none that was
 * rolled back.
 */
@Slow
class TransactionCrashTest {
    private static final int FIRST_SEED = Integer.getInteger("transactions.firstSeed", 1);
    private static final int SEEDS = Integer.getInteger("transactions.seeds", 60);
    private static final int CRASHES = 4;
    private static final int STEPS = 200;
    private static final String GROUP = "PG";
    private static final String TOPIC = "T";
    private static final Path ROOT = Path.of("/store");
    private static final Path CONFIG_DIR = ROOT.resolve("config");
    private static final BrokerConfig BROKER = BrokerFixture.config(Path.of("/broker"));
    private static final ScheduledExecutorService SCHEDULER = new ScheduledThreadPoolExecutor(1);

    @AfterAll
    static void stop() {
        SCHEDULER.shutdownNow();
    }

    @ParameterizedTest
    @EnumSource(FlushMode.class)
    @Timeout(120)
    void deliversWhatWasCommittedExactlyOnce(FlushMode mode) throws IOException {
        for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            try {
                new Scenario(seed, mode).play();
            } catch (Throwable e) {
                throw new AssertionError(
                        mode
                                + ", replay with -Dtransactions.seeds=1 -Dtransactions.firstSeed="
                                + seed,
                        e);
            }
        }
    }

    /** A transaction as its producer knows it. */
    private static final class Transaction {
        private final String key;
        private final boolean isCommitted;
        private long queueOffset;
        private long physicalOffset;
        private long endOffset;

        Transaction(String key, boolean isCommitted) {
            this.key = key;
            this.isCommitted = isCommitted;
        }
    }

    private static final class Scenario {
        private final SplittableRandom random;
        private final FlushMode mode;
        private final ManualClock clock = new ManualClock();
        private final Map<String, Transaction> known = new LinkedHashMap<>();
        private final Set<String> lost = new HashSet<>();
        private final AskedProducer producer = new AskedProducer();
        private SimulatedDisk disk;
        private ManualLoops loops;
        private MessageStore store;
        private StateJournal journal;
        private Transactions transactions;
        private int lastKey;
        private long saves;

        Scenario(long seed, FlushMode mode) throws IOException {
            this.random = new SplittableRandom(seed);
            this.mode = mode;
            this.disk = new SimulatedDisk(seed);
            disk.createDirectories(CONFIG_DIR);
            start();
        }

        private StoreConfig storeConfig() {
            Duration hour = Duration.ofHours(1);
            return StoreConfig.at(ROOT)
                    .sizes(70 * 1024, 400, 3500)
                    .preallocateBytes(4096)
                    .flush(new FlushConfig(mode, Duration.ofSeconds(3)))
                    .checkpointInterval(Duration.ofSeconds(1))
                    .index(new IndexConfig(false, 8, 40))
                    .retention(
                            new RetentionConfig(
                                    hour,
                                    Set.of(),
                                    hour,
                                    0.9,
                                    0.9,
                                    0.9,
                                    RetentionConfig.Early.NONE,
                                    1,
                                    Duration.ZERO,
                                    0))
                    .build();
        }

        /** The same order as in the broker. */
        private void start() {
            loops = new ManualLoops(clock);
            store =
                    MessageStore.open(
                            storeConfig(),
                            ArrivalListener.NONE,
                            loops.clockThatRuns("dispatch"),
                            disk,
                            loops);
            ConsumerOffsets offsets = new ConsumerOffsets(store::nextOffset, Clock.SYSTEM);
            journal = JournalFixture.leading(store, CONFIG_DIR, clock);
            journal.open(new OffsetTable(journal, offsets, store, CONFIG_DIR, Set.of(), clock));
            TimerThread timer = new TimerThread(clock, loops, store.failingTasks());
            DeliveryProgress progress =
                    new DeliveryProgress(disk, CONFIG_DIR, store, Runnable::run, clock);
            Executor sameThread = Runnable::run;
            transactions =
                    new Transactions(
                            new Transactions.Environment(
                                    BROKER.identity(),
                                    new LiveConfig(BROKER.values(), Optional.empty(), clock),
                                    store,
                                    new MessageCopier(
                                            store,
                                            HostAddress.of(new byte[4], 1),
                                            topic -> 8,
                                            topic -> QueueLayout.PLAIN),
                                    offsets,
                                    ProducerGroupsFixture.of(GROUP, producer, clock),
                                    ProducerGroupsFixture.NONE_ELSEWHERE,
                                    new AckPolicy(
                                            BROKER.send().waitsForFlush(),
                                            BROKER.send().ackTimeout(),
                                            store.flushed(),
                                            new NoReplicas(),
                                            SCHEDULER,
                                            clock),
                                    new BrokerStats("cluster", clock),
                                    sameThread,
                                    clock),
                            timer,
                            progress.othersCopiedBelow());
            progress.follow( // always changed, so always saved
                    () -> Optional.of(new TreeMap<>(Map.of(1, ++saves))),
                    transactions::unrecordedCopiesFrom);
            timer.add("progress", progress);
            store.start();
            timer.start();
        }

        void play() throws IOException {
            for (int crash = 0; crash < CRASHES; crash++) {
                if (random.nextBoolean()) {
                    disk.cutPowerAfter(1 + random.nextInt(400));
                }
                try {
                    takeSteps();
                } catch (PowerCut cut) {
                    // as planned
                }
                boolean isKill = !disk.isOff() && random.nextBoolean();
                disk.cutPower();
                disk =
                        isKill
                                ? disk.afterKill(random.nextLong())
                                : disk.afterPowerCut(random.nextLong());
                producer.questions().clear();
                start();
                forgetLost(isKill);
            }
            finish();
            verify();
            disk.giveBack();
        }

        private void takeSteps() {
            int steps = random.nextInt(STEPS);
            for (int i = 0; i < steps; i++) {
                switch (random.nextInt(10)) {
                    case 0, 1, 2 -> send();
                    case 3, 4 -> endSome();
                    case 5, 6 -> loops.takeTurns(random);
                    case 7 -> clock.advanceMillis(random.nextInt(1100));
                    case 8 -> answerQuestion();
                    default -> beAdministrator();
                }
            }
        }

        private void beAdministrator() {
            if (random.nextInt(10) == 0) {
                clock.advance(Duration.ofMinutes(61)); // half messages get moved
            } else if (random.nextInt(10) == 0) { // somebody sets the clock
                clock.setMillis(clock.millis() + random.nextInt(200_000) - 100_000);
            } else if (random.nextInt(5) == 0) {
                clock.advanceMillis(random.nextInt(30_000));
            } else if (random.nextBoolean() && store.flushed().value() == store.offsets().max()) {
                journal.save();
            } else {
                journal.tick();
            }
        }

        private void send() {
            Transaction sent = new Transaction("K" + ++lastKey, random.nextBoolean());
            byte[] properties =
                    MessageProperties.builder()
                            .put(PropertyKeys.TRANSACTION_PREPARED, "true")
                            .put(PropertyKeys.PRODUCER_GROUP, GROUP)
                            .put(PropertyKeys.UNIQUE_KEY, sent.key)
                            .put(PropertyKeys.REAL_TOPIC, TOPIC)
                            .put(PropertyKeys.REAL_QUEUE_ID, "0")
                            .build()
                            .encodeToBytes();
            AppendOutcome outcome =
                    store.append(
                            AppendRequest.internal(
                                    TopicName.TRANSACTION_HALF,
                                    HostAddress.of(new byte[4], 1),
                                    clock.millis(),
                                    new byte[1 + random.nextInt(600)],
                                    properties));
            if (outcome instanceof AppendOutcome.Appended appended) {
                transactions.open().add(appended.queueOffset(), Account.UNLIMITED);
                sent.queueOffset = appended.queueOffset();
                sent.physicalOffset = appended.physicalOffset();
                sent.endOffset = appended.physicalOffset() + appended.recordBytes();
                known.put(sent.key, sent);
            } else {
                assertTrue(disk.isOff(), outcome.toString());
            }
        }

        /** Some producers end their transactions, some twice, some never. */
        private void endSome() {
            for (Transaction each : List.copyOf(known.values())) {
                boolean isAcknowledged =
                        mode == FlushMode.ASYNC_FLUSH || store.flushed().value() >= each.endOffset;
                if (isAcknowledged && random.nextInt(8) == 0) {
                    end(each, each.queueOffset, each.physicalOffset);
                }
            }
        }

        private void end(Transaction ended, long queueOffset, long physicalOffset) {
            boolean isStaged = random.nextBoolean();
            transactions
                    .processor()
                    .end(
                            new EndTransactionRequestHeader(
                                    "",
                                    GROUP,
                                    queueOffset,
                                    physicalOffset,
                                    ended.isCommitted
                                            ? EndTransactionRequestHeader.COMMIT
                                            : EndTransactionRequestHeader.ROLLBACK,
                                    false,
                                    ended.key,
                                    ended.key),
                            new NoReply(),
                            isStaged);
            if (isStaged) {
                store.publish();
            }
        }

        private void answerQuestion() {
            MessageExt asked = producer.questions().poll();
            if (asked != null) {
                String key = asked.properties().getOr(PropertyKeys.UNIQUE_KEY, "");
                Transaction about = known.get(key);
                if (about != null) {
                    end(about, asked.queueOffset(), asked.physicalOffset());
                }
            }
        }

        /** Forgets what the crash took; a promise is only what was acknowledged as flushed. */
        private void forgetLost(boolean isKill) {
            Set<String> stored = Set.copyOf(keysOf(TopicName.TRANSACTION_HALF));
            for (Transaction each : List.copyOf(known.values())) {
                if (!stored.contains(each.key)) {
                    assertTrue(!isKill, "a kill took " + each.key);
                    known.remove(each.key);
                    if (each.isCommitted) {
                        lost.add(each.key);
                    }
                }
            }
        }

        private void finish() {
            for (int round = 0; round < 20; round++) {
                clock.advance(Duration.ofSeconds(31));
                loops.takeTurns(random);
                while (!producer.questions().isEmpty()) {
                    answerQuestion();
                }
            }
            loops.takeTurns(random);
        }

        private void verify() {
            List<String> delivered = new ArrayList<>(keysOf(TOPIC));
            lost.forEach(delivered::remove); // a copy can outlive its half message, but only one
            List<String> expected = new ArrayList<>();
            known.values().stream()
                    .filter(each -> each.isCommitted)
                    .forEach(each -> expected.add(each.key));
            delivered.sort(null);
            expected.sort(null);
            assertEquals(expected, delivered);
        }

        private List<String> keysOf(String topic) {
            List<String> keys = new ArrayList<>();
            store.readToEnd(
                    topic,
                    0,
                    store.minOffset(topic, 0),
                    slice -> {
                        for (SourceRecord record : SourceRecord.allOf(slice)) {
                            keys.add(record.property(PropertyKeys.UNIQUE_KEY));
                        }
                    });
            return keys;
        }

        /** Clients don't read the answer. */
        private final class NoReply implements Reply {
            @Override
            public void send(RemotingCommand response) {}

            @Override
            public boolean handOver(
                    RemotingCommand request, Executor executor, RequestProcessor next) {
                throw new AssertionError("not called by the end itself");
            }

            @Override
            public boolean isWanted() {
                return false;
            }

            @Override
            public Connection connection() {
                return producer;
            }
        }
    }
}
