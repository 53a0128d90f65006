package io.apogeemq.broker.transaction;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.crash.ManualLoops;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.index.IndexConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A start that takes a summary in place of older op records. */
class OpSummaryTest {
    private static final HostAddress HOST = HostAddress.of(new byte[4], 1);
    private static final long SEED = TestSeed.get();

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final ManualClock clock = new ManualClock();
    private final ManualLoops loops = new ManualLoops(clock);
    private final MessageStore store = open();
    private final ConsumerOffsets offsets = new ConsumerOffsets(store::nextOffset, Clock.SYSTEM);
    private HalfMessages halves;
    private OpRecords ops;

    /** With 1 in 2, more stay open than a summary lists. */
    @ParameterizedTest
    @ValueSource(ints = {2, 10, 500})
    void eachStartFindsExactlyTheOpenTransactions(int oneIn) {
        start();
        List<Long> open = new ArrayList<>();
        long oldest = begin();
        for (int step = 0; step < 3 * OpSummary.MOST_LISTED; step++) {
            open.add(begin());
            if (random.nextInt(oneIn) > 0) {
                long half =
                        open.remove(
                                random.nextBoolean()
                                        ? open.size() - 1
                                        : random.nextInt(open.size()));
                halves.claim(half);
                halves.finish(half, HalfState.ROLLED_BACK, 0);
                ops.recordRollback(half, false);
            }
            if (random.nextInt(30) == 0) {
                ops.run();
            }
            if (random.nextInt(300) == 0) {
                start();
                assertEquals(oldest, halves.nextOpen(0), "seed " + SEED);
                assertEquals(open, openFrom(oldest + 1), "seed " + SEED);
                ops.run();
                assertEquals(
                        halves.end() - halves.openCount(),
                        endedForRocketMq().size(),
                        "seed " + SEED);
            }
        }
    }

    @Test
    void aHalfMessageThatIsBeingAddedOrEndedCountsAsOpen() {
        halves = new HalfMessages();
        LongStream.of(0, 1, 3).forEach(halves::add);
        halves.setEnded(1);
        halves.claim(0);

        assertArrayEquals(new long[] {0, 2, 3}, OpSummary.of(halves).open());
    }

    @Test
    void aSummaryEndsOnlyHalfMessagesThatAreOlder() {
        start();
        LongStream.range(0, 3).forEach(any -> begin());
        append(TopicName.TRANSACTION_OP, "2", "0,3");
        append(TopicName.TRANSACTION_OP, "2", "0,5"); // a power cut has taken 3 and 4
        LongStream.range(0, 3).forEach(any -> begin());

        start();

        assertEquals(List.of(0L, 3L, 4L, 5L), openFrom(0));
    }

    @Test
    void anyTextIsRefusedOrMeansAscendingOffsets() {
        List<String> parts =
                List.of(",", ",", "0", "1", "17", "-", "x", Long.toString(Long.MAX_VALUE));
        for (int i = 0; i < 5000; i++) {
            String text =
                    random.ints(random.nextInt(7), 0, parts.size())
                            .mapToObj(parts::get)
                            .collect(Collectors.joining());
            OpSummary.parse(text)
                    .ifPresent(
                            it -> {
                                long[] sorted =
                                        Arrays.stream(it.open())
                                                .filter(at -> at >= 0 && at <= it.below())
                                                .sorted()
                                                .toArray();
                                assertArrayEquals(
                                        sorted,
                                        OpSummary.parse(it.text()).orElseThrow().open(),
                                        text);
                            });
        }
    }

    /** It knows no summaries, and reads the op records from the saved offset on. */
    private Set<String> endedForRocketMq() {
        Set<String> named = new HashSet<>();
        long saved = Math.max(0, offsets.committed(OpRecords.GROUP, TopicName.TRANSACTION_OP, 0));
        store.readToEnd(
                TopicName.TRANSACTION_OP,
                0,
                saved,
                slice ->
                        RecordDecoder.decodeAll(slice.buffer())
                                .forEach(
                                        it ->
                                                named.add(
                                                        new String(
                                                                it.body(),
                                                                StandardCharsets.US_ASCII))));
        return named;
    }

    private List<Long> openFrom(long from) {
        return LongStream.range(from, halves.end()).filter(halves::isOpen).boxed().toList();
    }

    private void start() {
        long end = store.offsets().max();
        loops.clockThatRuns("dispatch").await(store.dispatched().reach(end), Duration.ofMinutes(1));
        halves = new HalfMessages();
        ops = new OpRecords(halves, store, offsets, HOST, clock);
        new HalfRecovery(store, offsets, halves, ops).run(end);
    }

    private long begin() {
        long half = append(TopicName.TRANSACTION_HALF, "body", "");
        halves.add(half);
        return half;
    }

    private long append(String topic, String body, String summary) {
        MessageProperties properties =
                summary.isEmpty()
                        ? MessageProperties.EMPTY
                        : MessageProperties.EMPTY.with(OpSummary.PROPERTY, summary);
        var receipt = new AppendReceipt();
        store.append(
                AppendRequest.internal(
                        topic,
                        HOST,
                        store.now(),
                        body.getBytes(StandardCharsets.US_ASCII),
                        properties.encodeToBytes()),
                receipt);
        assertTrue(receipt.isStored(), receipt.detail());
        return receipt.queueOffset();
    }

    private MessageStore open() {
        var disk = new SimulatedDisk(SEED);
        disk.stopWritingBack();
        StoreConfig config =
                StoreConfig.at(Path.of("/store"))
                        .sizes(4 << 20, 200_000, 3500)
                        .index(new IndexConfig(false, 8, 40))
                        .retention(SimulatedDisk.WITHOUT_RESERVE)
                        .build();
        return MessageStore.open(
                        config, ArrivalListener.NONE, loops.clockThatRuns("dispatch"), disk, loops)
                .start();
    }
}
