package io.apogeemq.broker.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.redelivery.CopiedSources;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.Crc31;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.crash.ManualLoops;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import io.apogeemq.store.timer.TimerConfig;
import io.apogeemq.store.timer.TimerStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Timers that wait for days, and records that are none, with a clock that the test advances. */
class FarTimersTest {
    private static final String TARGET = "orders";
    private static final HostAddress HOST = HostAddress.of(new byte[] {127, 0, 0, 1}, 10911);

    @TempDir Path directory;
    private final ManualClock clock = new ManualClock();
    private final ManualLoops loops = new ManualLoops(clock);
    private final SplittableRandom random = new SplittableRandom(1);
    private MessageStore store;
    private Timers timers;

    @BeforeEach
    void open() throws IOException {
        TimerThread.Task[] task = new TimerThread.Task[1];
        store =
                MessageStore.open(
                        StoreConfig.defaults(directory),
                        (topic, queueId, offset, tags, time) -> task[0].runWithin(0),
                        clock,
                        StoreFiles.onDisk(),
                        loops);
        TimerThread timer = new TimerThread(clock, loops, store.failingTasks());
        TimerStore files = store.openTimers(TopicName.TIMER_WHEEL, TimerConfig.DEFAULT);
        timers =
                new Timers(
                        store,
                        TimerConfig.DEFAULT,
                        files,
                        new MessageCopier(store, HOST, topic -> 8, topic -> QueueLayout.PLAIN),
                        new CopiedSources(store, store.offsets().max()),
                        clock,
                        Runnable::run);
        task[0] = timer.add("timers", timers);
        store.start();
        timer.start();
    }

    @AfterEach
    void close() {
        timers.close();
        store.close();
    }

    @Test
    void waitsInTheTimerTopicAgainEveryTwoDays() {
        long due = clock.millis() + Duration.ofDays(5).toMillis() + 345;
        append(Map.of(PropertyKeys.TIMER_OUT_MS, Long.toString(due)));

        while (clock.millis() < due - 1000) {
            clock.advance(Duration.ofHours(12));
            if (clock.millis() >= due) {
                clock.setMillis(due - 1);
            }
            loops.takeTurns(random);
            assertEquals(0, delivered().size());
        }
        clock.setMillis(due);
        clock.advance(Duration.ofSeconds(1));
        loops.takeTurns(random);

        List<MessageExt> delivered = delivered();
        assertEquals(1, delivered.size());
        assertEquals("2", delivered.get(0).properties().getOr(PropertyKeys.TIMER_ROLL_TIMES, ""));
        assertTrue(delivered.get(0).storeTimestamp() >= due);
        assertEquals(3, store.maxOffset(TopicName.TIMER_WHEEL, 0));
    }

    @Test
    void skipsRecordsWithoutADeliveryTimeAndGoesOn() {
        append(Map.of());
        append(Map.of(PropertyKeys.TIMER_OUT_MS, "soon"));
        append(Map.of(PropertyKeys.TIMER_OUT_MS, Long.toString(clock.millis() + 10)));

        loops.takeTurns(random);
        clock.advance(Duration.ofSeconds(2));
        loops.takeTurns(random);

        assertEquals(1, delivered().size());
        assertEquals(2, timers.malformed());
    }

    private void append(Map<String, String> more) {
        Map<String, String> all = new TreeMap<>(more);
        all.put(PropertyKeys.REAL_TOPIC, TARGET);
        all.put(PropertyKeys.REAL_QUEUE_ID, "0");
        byte[] properties = MessageProperties.of(all).encodeToBytes();
        ByteBuffer body = ByteBuffer.wrap(new byte[10]);
        AppendReceipt receipt = new AppendReceipt();
        store.append(
                new AppendRequest(
                        TopicName.TIMER_WHEEL,
                        0,
                        0,
                        0,
                        clock.millis(),
                        HOST,
                        HOST,
                        0,
                        0,
                        body,
                        Crc31.of(body),
                        properties,
                        0,
                        properties.length),
                receipt);
        assertTrue(receipt.isStored());
    }

    private List<MessageExt> delivered() {
        ReadResult result = store.read(new ReadRequest(TARGET, 0, 0, 32, 1 << 20, EntryFilter.ALL));
        List<MessageExt> messages = new ArrayList<>();
        if (result instanceof ReadResult.Found found) {
            found.slices()
                    .forEach(
                            slice ->
                                    messages.addAll(
                                            RecordDecoder.decodeAll(slice.buffer().duplicate())));
            found.close();
        }
        return messages;
    }
}
