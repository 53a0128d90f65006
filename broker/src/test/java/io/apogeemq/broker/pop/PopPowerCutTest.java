package io.apogeemq.broker.pop;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.OffsetTable;
import io.apogeemq.broker.pull.LongPollTable;
import io.apogeemq.broker.state.JournalFixture;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.Slow;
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
import io.apogeemq.store.crash.PowerCut;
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
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Leases and offsets during power cuts at any operation of a simulated disk. Nothing that was not acknowledged is
 * lost, an orderly group skips nothing, and what was flushed before a cut is not repeated.
 */
@Slow
class PopPowerCutTest {
    private static final int SEEDS = Integer.getInteger("pop.seeds", 12);
    private static final int POWER_CUTS = 6;
    private static final int MESSAGES = 400;
    private static final String TOPIC = "Orders";
    private static final Path CONFIG = Path.of("/config");

    private record Held(long offset, long popTime) {}

    private final ManualClock clock = new ManualClock();
    private final List<Held> held = new ArrayList<>();
    private final BitSet acknowledged = new BitSet();
    private final BitSet flushed = new BitSet(); // acknowledged, and known to be on disk
    private final BitSet ackedInThisTerm = new BitSet();
    private boolean isOrderly;
    private SplittableRandom random;
    private StoreConfig config;
    private SimulatedDisk disk;
    private ManualLoops loops;
    private MessageStore store;
    private StateJournal journal;
    private LeaseTable table;
    private PopTopics popped;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingIsLostAndOnlyTheUnflushedIsRepeated(boolean orderly) throws IOException {
        for (int seed = 1; seed <= SEEDS; seed++) {
            try {
                play(seed, orderly);
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private void play(int seed, boolean orderly) throws IOException {
        begin(seed, orderly);
        for (int cut = 0; cut < POWER_CUTS; cut++) {
            disk.cutPowerAfter(1 + random.nextInt(40));
            try {
                for (int step = 0; step < 150 && !disk.isOff(); step++) {
                    step();
                }
            } catch (PowerCut | RuntimeException e) {
                assertTrue(disk.isOff(), e::toString);
            }
            disk.cutPower();
            disk = disk.afterPowerCut(random.nextLong());
            open();
        }
        for (int step = 0; acknowledged.cardinality() < MESSAGES; step++) {
            assertTrue(step < 20_000, () -> "message " + acknowledged.nextClearBit(0) + " is lost");
            // Outdated receipts would pile up, until the consumer hardly ever picks a valid one.
            held.removeIf(it -> clock.millis() - it.popTime > 10_000);
            step();
        }
        disk.giveBack();
    }

    private void step() {
        PopTopic topic = popped.findOrAdd("G", TOPIC);
        PopQueue queue = topic.queue(TopicMark.ORIGINAL, 0);
        switch (random.nextInt(15)) {
            case 0, 1 -> pop(topic);
            case 2 -> table.record(List.of(queue));
            case 3 -> journal.tick();
            case 4 -> flush(queue);
            case 5 -> journal.save();
            case 6 -> {
                clock.advanceMillis(random.nextInt(600));
                popped.shelver().fetchDue(queue, () -> true);
                queue.endings()
                        .expire(clock.millis(), false, 100)
                        .forEach(lease -> queue.endings().end(lease.offset(), false));
            }
            case 7 -> loops.takeTurn(random);
            case 8 -> queue.shelving().shelve(0);
            case 9 -> popped.shelver().write(queue);
            default -> useReceipt(queue);
        }
    }

    private void pop(PopTopic topic) {
        clock.advanceMillis(1);
        Order order = isOrderly ? Order.QUEUE : Order.NONE;
        var records =
                new PoppedRecords(
                        new Leases.Grant(clock.millis(), clock.millis() + 1000, order, ""));
        var ask = new Ask("G", TOPIC, -1, EntryFilter.ALL, order, "", true, 0);
        new Round(store, ask, records, 1 + random.nextInt(4), 1 << 20, 1000, true)
                .visit(topic.queue(TopicMark.ORIGINAL, 0));
        if (records.messages() == 0) {
            return;
        }
        RemotingCommand answer = records.toResponse("b", 0);
        List<Long> offsets =
                RecordDecoder.decodeAll(answer.bodyBytes()).stream()
                        .map(MessageExt::queueOffset)
                        .toList();
        answer.release();
        if (isOrderly) {
            assertTrue(
                    offsets.get(0) <= acknowledged.nextClearBit(0),
                    () -> offsets + " overtake " + acknowledged.nextClearBit(0));
            held.clear();
            // All behind the first open message comes again, also if it was acknowledged.
            flushed.clear(offsets.get(0).intValue() + 1, MESSAGES);
            ackedInThisTerm.clear(offsets.get(0).intValue() + 1, MESSAGES);
        }
        for (long offset : offsets) {
            assertFalse(flushed.get((int) offset), () -> offset + " is repeated");
            held.add(new Held(offset, clock.millis()));
        }
    }

    /** Receipts outlast the cuts, as consumers do. */
    private void useReceipt(PopQueue queue) {
        if (held.isEmpty()) {
            return;
        }
        Held message = held.remove(isOrderly ? 0 : random.nextInt(held.size()));
        popped.shelver().fetch(queue, message.offset, true);
        if (random.nextInt(isOrderly ? 10 : 3) == 0) {
            queue.receipts()
                    .change(
                            message.offset,
                            message.popTime,
                            clock.millis(),
                            clock.millis() + random.nextInt(500),
                            random.nextBoolean());
            if (isOrderly) {
                held.clear();
            } else if (random.nextBoolean()) {
                held.add(message);
            }
        } else if (queue.receipts().acknowledge(message.offset, message.popTime)
                == Receipts.Validity.VALID) {
            acknowledged.set((int) message.offset);
            ackedInThisTerm.set((int) message.offset);
        }
    }

    private void flush(PopQueue queue) {
        boolean isRecorded = table.record(List.of(queue));
        journal.tick();
        CompletableFuture<Void> done = store.flush();
        loops.takeTurns(random);
        if (isRecorded && done.isDone() && !done.isCompletedExceptionally() && !disk.isOff()) {
            flushed.or(ackedInThisTerm);
        }
    }

    private void begin(int seed, boolean orderly) throws IOException {
        isOrderly = orderly;
        held.clear();
        acknowledged.clear();
        flushed.clear();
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
        HostAddress host = HostAddress.of(new byte[4], 1);
        for (int i = 0; i < MESSAGES; i++) {
            var message =
                    new AppendRequest(
                            TOPIC,
                            0,
                            0,
                            0,
                            i,
                            host,
                            host,
                            0,
                            0,
                            ByteBuffer.allocate(0),
                            0,
                            new byte[0],
                            0,
                            0);
            assertTrue(store.append(message) instanceof AppendOutcome.Appended);
        }
        waiting.await(store.flush(), Duration.ofMinutes(1));
        loops.takeTurns(random);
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
        ackedInThisTerm.clear();
        loops = new ManualLoops(clock);
        store = MessageStore.open(config, ArrivalListener.NONE, clock, disk, loops).start();
        journal = JournalFixture.leading(store, CONFIG, waiting);
        var offsets = new ConsumerOffsets(store::nextOffset);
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
