package io.apogeemq.broker.pop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.OffsetTable;
import io.apogeemq.broker.pull.LongPollTable;
import io.apogeemq.broker.state.JournalFixture;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.append.AppendOutcome;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.crash.ManualLoops;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.flush.FlushConfig;
import io.apogeemq.store.flush.FlushConfig.FlushMode;
import io.apogeemq.store.index.IndexConfig;
import io.apogeemq.store.read.EntryFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** The leases of one group in one queue, with a real store and journal but no threads. */
abstract class OnSimulatedDisk {
    static final String GROUP = "G";
    static final String TOPIC = "Orders";
    private static final Path CONFIG = Path.of("/config");

    final ManualClock clock = new ManualClock();
    SplittableRandom random;
    private StoreConfig config;
    SimulatedDisk disk;
    ManualLoops loops;
    MessageStore store;
    StateJournal journal;
    LeaseTable table;
    PopTopics popped;

    void openEmpty(long seed) throws IOException {
        random = new SplittableRandom(seed);
        config =
                StoreConfig.at(Path.of("/store"))
                        .retention(SimulatedDisk.WITHOUT_RESERVE)
                        .sizes(70 * 1024, 400, 3500)
                        .preallocateBytes(4096)
                        .flush(new FlushConfig(FlushMode.ASYNC_FLUSH, Duration.ofMillis(200)))
                        .index(new IndexConfig(false, 8, 40))
                        .build();
        disk = new SimulatedDisk(seed);
        disk.createDirectories(CONFIG);
        open();
    }

    void append(byte[] properties) {
        HostAddress host = HostAddress.of(new byte[4], 1);
        var message =
                new AppendRequest(
                        TOPIC,
                        0,
                        0,
                        0,
                        0,
                        host,
                        host,
                        0,
                        0,
                        ByteBuffer.allocate(0),
                        0,
                        properties,
                        0,
                        properties.length);
        assertTrue(store.append(message) instanceof AppendOutcome.Appended);
    }

    void flushStore() {
        waiting.await(store.flush(), Duration.ofMinutes(1));
        loops.takeTurns(random);
    }

    void cutPowerAndOpen() {
        disk.cutPower();
        disk = disk.afterPowerCut(random.nextLong());
        open();
    }

    PopQueue queue() {
        return popped.findOrAdd(GROUP, TOPIC).queue(TopicMark.ORIGINAL, 0);
    }

    /** The clock's time is that of the receipts. */
    List<MessageExt> pop(Order order, int count, long deadline) {
        var records = new PoppedRecords(new Leases.Grant(clock.millis(), deadline, order, ""));
        int lookAhead = order == Order.KEY ? 1000 : 0;
        var ask = new Ask(GROUP, TOPIC, -1, EntryFilter.ALL, order, "", true, lookAhead);
        new Round(store, ask, records, count, 1 << 20, 1000, true).visit(queue());
        if (records.messages() == 0) {
            return List.of();
        }
        RemotingCommand answer = records.toResponse("b", 0);
        try {
            return RecordDecoder.decodeAll(answer.bodyBytes());
        } finally {
            answer.release();
        }
    }

    /** Lets the store work while the journal waits for a flush. */
    private final Clock waiting =
            new Clock() {
                @Override
                public long millis() {
                    return clock.millis();
                }

                @Override
                public long nanoTime() {
                    return clock.nanoTime();
                }

                @Override
                public <T> T await(CompletableFuture<T> future, Duration timeout) {
                    for (int i = 0; i < 100 && !future.isDone(); i++) {
                        clock.advanceMillis(1);
                        loops.takeTurns(random);
                    }
                    if (!future.isDone()) {
                        throw new IllegalStateException("the store does not flush");
                    }
                    return future.join();
                }
            };

    private void open() {
        loops = new ManualLoops(clock);
        store = MessageStore.open(config, ArrivalListener.NONE, clock, disk, loops).start();
        journal = JournalFixture.leading(store, CONFIG, waiting);
        var offsets = new ConsumerOffsets(store::nextOffset, Clock.SYSTEM);
        var retries =
                new PopRetryTopics(
                        TopicConfigs.open(journal, clock),
                        GroupConfigs.open(journal, () -> true, clock),
                        offsets);
        table =
                journal.open(
                        new LeaseTable(
                                journal,
                                journal.open(
                                        new OffsetTable(
                                                journal, offsets, store, CONFIG, Set.of(), clock)),
                                store));
        popped =
                new PopTopics(
                        offsets,
                        new LongPollTable(BrokerFixture.config(Path.of("unused")).pull()),
                        retries,
                        new Shelver(journal, store, clock),
                        (group, topic) -> false);
        table.restoreInto(popped);
    }
}
