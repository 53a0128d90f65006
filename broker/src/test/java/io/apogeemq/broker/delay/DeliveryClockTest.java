package io.apogeemq.broker.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.redelivery.CopiedSources;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.Crc31;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.crash.ManualLoops;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.index.IndexConfig;
import io.apogeemq.store.timer.TimerConfig;
import io.apogeemq.store.timer.TimerStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Timers and delay levels when the clock is set, and when nothing is due for long. */
class DeliveryClockTest {
    private static final HostAddress HOST = HostAddress.of(new byte[] {127, 0, 0, 1}, 10911);
    private static final TimerConfig SIZES = new TimerConfig(16 * 1024, 1 << 12);
    private static final Duration LEVEL = Duration.ofHours(2);

    private final SplittableRandom random = new SplittableRandom(1);
    private final ManualClock clock = new ManualClock();
    private final ManualLoops loops = new ManualLoops(clock);
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private MessageStore store;
    private TimerStore files;
    private Timers timers;
    private DelayLevels levels;
    private TimerThread.Task timersTask;

    @BeforeEach
    void start() throws IOException {
        Path root = Path.of("/store");
        disk.createDirectories(root);
        store =
                MessageStore.open(
                        StoreConfig.at(root)
                                .sizes(1 << 20, 20 * 1000, 100 << 10)
                                .preallocateBytes(64 << 10)
                                .index(new IndexConfig(true, 8, 40))
                                .delayLevels(List.of(LEVEL))
                                .build(),
                        (topic, queueId, offset, tags, time) -> onArrival(topic, queueId),
                        clock,
                        disk,
                        loops);
        TimerThread thread = new TimerThread(clock, loops, store.failingTasks());
        MessageCopier copier =
                new MessageCopier(store, HOST, topic -> 8, topic -> QueueLayout.PLAIN);
        CopiedSources none = new CopiedSources(store, store.offsets().max());
        files = store.openTimers(TopicName.TIMER_WHEEL, SIZES);
        levels = new DelayLevels(List.of(LEVEL), Map.of(), store, copier, none, thread);
        timers = new Timers(store, SIZES, files, copier, none, clock, Runnable::run);
        timersTask = thread.add("timers", timers);
        store.start();
        thread.start();
        loops.takeTurns(random);
    }

    @AfterEach
    void stop() {
        store.close();
        disk.giveBack();
    }

    private void onArrival(String topic, int queueId) {
        levels.onArrival(topic, queueId);
        if (topic.equals(TopicName.TIMER_WHEEL)) {
            timersTask.runWithin(0);
        }
    }

    @Test
    void deliversOnceAndNoRecalledMessageWhenTheClockIsSetBackWithinASecond() {
        long start = clock.millis() / 1000 * 1000 + 10_000;
        sendTimed(start + 100);
        sendTimed(start + 900);
        sendTimed(start + 950, Map.of(PropertyKeys.UNIQUE_KEY, "A"));
        sendTimed(start + 950, Map.of(PropertyKeys.TIMER_DELETE_UNIQUE_KEY, "Orders+A"));
        clock.advance(Duration.ofMillis(start + 500 - clock.millis()));
        loops.takeTurns(random);
        assertEquals(1, store.maxOffset("Orders", 0));

        clock.setMillis(start - 5000);
        sendTimed(start - 3000);
        for (int i = 0; i < 100; i++) {
            clock.advance(Duration.ofMillis(100));
            loops.takeTurns(random);
        }

        assertEquals(3, store.maxOffset("Orders", 0));
    }

    @Test
    void aRecallIsTooLateOnlyForWhatAClockThatWasAheadHasDelivered() {
        long start = clock.millis();
        long due = start + LEVEL.toMillis();
        sendTimed(due, Map.of(PropertyKeys.UNIQUE_KEY, "early"));
        clock.setMillis(start + Duration.ofHours(8).toMillis());
        assertDeliveredAfter(1, 1);
        clock.setMillis(start);
        sendTimed(due, Map.of(PropertyKeys.UNIQUE_KEY, "waiting"));

        assertEquals(List.of(false, true), List.of(recall(due, "early"), recall(due, "waiting")));
        assertDeliveredAfter(121, 1);
    }

    private boolean recall(long dueMillis, String key) {
        var inTime = timers.whenTakenIn("recall");
        sendTimed(
                dueMillis,
                Map.of(
                        PropertyKeys.UNIQUE_KEY,
                        "recall",
                        PropertyKeys.TIMER_DELETE_UNIQUE_KEY,
                        "Orders+" + key));
        clock.advance(Duration.ofSeconds(1));
        loops.takeTurns(random);
        return inTime.join();
    }

    @Test
    void deliversInTimeAfterTheClockWasSetForward() {
        sendTimed(clock.millis() + LEVEL.toMillis());
        send(TopicName.SCHEDULE, Map.of(PropertyKeys.DELAY, "1"), 10);
        loops.takeTurns(random);

        clock.setMillis(clock.millis() + LEVEL.toMillis());
        for (int i = 0; i < 10; i++) {
            clock.advance(Duration.ofSeconds(1));
            loops.takeTurns(random);
        }

        assertEquals(2, store.maxOffset("Orders", 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLevelKeepsItsDelayWhenTheClockIsSetBackByHours(boolean isUndone) {
        long step = Duration.ofHours(8).toMillis();
        send(TopicName.SCHEDULE, Map.of(PropertyKeys.DELAY, "1"), 10);
        assertDeliveredAfter(30, 0);
        clock.setMillis(clock.millis() - step);
        assertDeliveredAfter(30, 0);
        send(TopicName.SCHEDULE, Map.of(PropertyKeys.DELAY, "1"), 10);
        clock.setMillis(clock.millis() + (isUndone ? step : 0));

        assertDeliveredAfter(59, 0);
        assertDeliveredAfter(2, 1);
        assertDeliveredAfter(58, 1);
        assertDeliveredAfter(2, 2);
    }

    private void assertDeliveredAfter(int minutes, long count) {
        clock.advance(Duration.ofMinutes(minutes));
        loops.takeTurns(random);
        assertEquals(count, store.maxOffset("Orders", 0));
    }

    @Test
    void leavesLittleOfTheLogToAStartAfterLongIdleTimes() {
        sendTimed(clock.millis() + LEVEL.toMillis());
        loops.takeTurns(random);
        for (int i = 0; i < 20; i++) {
            send("Plain", Map.of(), 50 << 10);
            clock.advance(Duration.ofSeconds(1));
            loops.takeTurns(random);
        }

        long toRead = store.offsets().max() - files.copiesFrom();
        assertTrue(toRead <= 500 << 10, "a start would read " + toRead + " bytes");
    }

    @Test
    void keepsWaitingMessagesBeforeAStartHasFoundItsPlace() {
        for (int i = 0; i < 30; i++) {
            send(TopicName.SCHEDULE, Map.of(PropertyKeys.DELAY, "1"), 50 << 10);
        }
        for (int i = 0; i < 100; i++) {
            clock.advance(Duration.ofHours(1)); // the first log files expire
            loops.takeTurns(random);
        }
        assertTrue(store.minOffset(TopicName.SCHEDULE, 0) > 0);
        long waiting = store.offsets().max();
        send(TopicName.SCHEDULE, Map.of(PropertyKeys.DELAY, "1"), 10);

        DelayLevels withoutProgress =
                new DelayLevels(
                        List.of(LEVEL),
                        Map.of(),
                        store,
                        new MessageCopier(store, HOST, topic -> 8, topic -> QueueLayout.PLAIN),
                        new CopiedSources(store, 0),
                        new TimerThread(clock, loops, store.failingTasks()));

        assertTrue(withoutProgress.oldestWaiting() <= waiting);
    }

    private void sendTimed(long dueMillis) {
        sendTimed(dueMillis, Map.of());
    }

    private void sendTimed(long dueMillis, Map<String, String> more) {
        Map<String, String> properties = new HashMap<>(more);
        properties.put(PropertyKeys.TIMER_OUT_MS, Long.toString(dueMillis));
        send(TopicName.TIMER_WHEEL, properties, 10);
    }

    private void send(String topic, Map<String, String> more, int bodyBytes) {
        byte[] properties =
                MessageProperties.of(more).toBuilder()
                        .put(PropertyKeys.REAL_TOPIC, "Orders")
                        .put(PropertyKeys.REAL_QUEUE_ID, "0")
                        .build()
                        .encodeToBytes();
        ByteBuffer body = ByteBuffer.allocate(bodyBytes);
        AppendReceipt receipt = new AppendReceipt();
        store.append(
                new AppendRequest(
                        topic,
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
        assertTrue(receipt.isStored(), receipt::detail);
        loops.takeTurns(random);
    }
}
