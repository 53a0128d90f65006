package io.apogeemq.broker.delay;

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
import io.apogeemq.store.crash.PowerCut;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.flush.FlushConfig;
import io.apogeemq.store.flush.FlushConfig.FlushMode;
import io.apogeemq.store.index.IndexConfig;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import io.apogeemq.store.retention.LogHolds;
import io.apogeemq.store.retention.RetentionConfig;
import io.apogeemq.store.timer.TimerConfig;
import io.apogeemq.store.timer.TimerStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One seed: a producer sends messages with a delay level or a delivery time to a SYNC_FLUSH store whose power goes off at any moment,
 * and recalls some. A consumer reads their topic all the time. Before each start any of the timer files can be lost or damaged. In the
 * end every message that was accepted must have come exactly once, none too early, and none that was recalled.
 *
 * <p>Threads: confined to one.
 */
final class DelaySimulation {
    private static final Path ROOT = Path.of("/store");
    private static final Path CONFIG = ROOT.resolve("config");
    private static final String TARGET = "orders";
    private static final HostAddress HOST = HostAddress.of(new byte[] {127, 0, 0, 1}, 10911);
    private static final List<Duration> LEVELS =
            List.of(
                    Duration.ofMillis(5),
                    Duration.ofMillis(300),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(90)); // longer than messages are kept

    /** Small files, and a wheel that turns more than once. */
    private static final TimerConfig TIMERS = new TimerConfig(128, 52 * 10 + 16);

    private static final long LARGE_STEP_MILLIS = 70_000;

    private final SplittableRandom random;
    private final UnaryOperator<SimulatedDisk> sabotage;
    private final boolean forgetsCopies;
    private final ManualClock clock = new ManualClock();
    private final StoreConfig config;

    private final Map<Integer, Sent> sent = new HashMap<>();
    private int nextId;
    private long consumed; // offset in the target queue
    private SimulatedDisk disk;
    private MessageStore store;
    private ManualLoops loops;
    private DeliveryProgress progress;
    private Timers timers;
    private TimerThread.Task timersTask;
    private int cuts;
    private int largeSteps;

    private static final class Sent {
        private final boolean hasTime; // not a delay level
        private final long end;
        private final long due;
        private boolean accepted;
        private boolean recallWasSent; // without an answer, it may be lost or not
        private boolean recalled;
        private int deliveries;

        Sent(boolean hasTime, long end, long due) {
            this.hasTime = hasTime;
            this.end = end;
            this.due = due;
        }
    }

    /**
     * @param sabotage done to every disk before it is used
     * @param forgetsCopies does not look for copies at a start
     */
    DelaySimulation(long seed, UnaryOperator<SimulatedDisk> sabotage, boolean forgetsCopies) {
        this.random = new SplittableRandom(seed);
        this.sabotage = sabotage;
        this.forgetsCopies = forgetsCopies;
        this.config =
                StoreConfig.at(ROOT)
                        .sizes(70 * 1024, 20 * (5 + random.nextInt(40)), 3500)
                        .flush(new FlushConfig(FlushMode.SYNC_FLUSH, Duration.ofMillis(10)))
                        .preallocateBytes(4096 << random.nextInt(4))
                        .checkpointInterval(Duration.ofMillis(20 + random.nextInt(100)))
                        .openQueueFiles(1 + random.nextInt(6))
                        .index(new IndexConfig(true, 8, 40))
                        .delayLevels(LEVELS)
                        .retention(
                                new RetentionConfig(
                                        Duration.ofSeconds(seed % 2 == 0 ? 40 : 25),
                                        IntStream.range(0, 24).boxed().collect(Collectors.toSet()),
                                        Duration.ofMillis(50),
                                        seed % 2 == 0 ? 0.9 : 0, // 0: waiting messages are carried
                                        0.95,
                                        0.99,
                                        RetentionConfig.Early.NONE,
                                        3,
                                        Duration.ofMillis(10),
                                        700))
                        .build();
    }

    /** Plays the seed; returns how often the power went off. */
    long run() {
        try {
            disk = new SimulatedDisk(random.nextLong());
            disk.createDirectories(CONFIG);
            int generations = 2 + random.nextInt(4);
            for (int i = 0; i < generations; i++) {
                live();
            }
            open();
            for (int i = 0; i < 200 + largeSteps * LARGE_STEP_MILLIS / 700; i++) {
                clock.advance(Duration.ofMillis(700));
                consume();
            }
            check();
            disk.giveBack();
            return cuts;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** From a start to a power cut, a kill or a clean stop. */
    private void live() throws IOException {
        if (random.nextInt(4) > 0) {
            disk.cutPowerAfter(1 + random.nextInt(random.nextInt(600) + 1));
        }
        try {
            open();
            int steps = random.nextInt(200);
            for (int i = 0; i < steps; i++) {
                step();
            }
            if (random.nextInt(4) == 0) {
                loops.takeTurns(random);
                progress.close();
                timers.close();
                store.close();
            }
        } catch (PowerCut cut) {
            cuts++;
        }
        noteAccepted();
        SimulatedDisk before = disk;
        before.cutPower();
        long seed = random.nextLong();
        disk =
                sabotage.apply(
                        random.nextInt(6) == 0
                                ? before.afterKill(seed)
                                : before.afterPowerCut(seed));
        before.giveBack();
        while (random.nextInt(3) == 0) {
            damageTimerFile();
        }
    }

    private void damageTimerFile() {
        List<Path> files =
                disk.filesBelow(ROOT).stream()
                        .filter(path -> path.toString().contains("timer"))
                        .toList();
        if (files.isEmpty()) {
            return;
        }
        Path file = files.get(random.nextInt(files.size()));
        int length = disk.bytesOf(file).length;
        int kind = random.nextInt(3);
        if (length == 0 || kind == 0) {
            disk.remove(file);
        } else if (kind == 1) {
            disk.truncate(file, random.nextInt(length));
        } else {
            byte[] garbage = new byte[1 + random.nextInt(600)];
            random.nextBytes(garbage);
            int from = random.nextInt(length);
            disk.damage(
                    file, from, Arrays.copyOf(garbage, Math.min(garbage.length, length - from)));
        }
    }

    private void open() throws IOException {
        loops = new ManualLoops(clock);
        store = null;
        DelayLevels[] levels = new DelayLevels[1];
        store =
                MessageStore.open(
                        config,
                        (topic, queueId, offset, tags, time) -> {
                            levels[0].onArrival(topic, queueId);
                            if (topic.equals(TopicName.TIMER_WHEEL)) {
                                timersTask.runWithin(0);
                            }
                        },
                        clock,
                        disk,
                        loops);
        TimerThread timer = new TimerThread(clock, loops, store.failingTasks());
        progress = new DeliveryProgress(store.smallFiles(), CONFIG, store, Runnable::run, clock);
        TimerStore timerStore = store.openTimers(TopicName.TIMER_WHEEL, TIMERS);
        long from =
                forgetsCopies
                        ? store.offsets().max()
                        : Math.min(
                                progress.copiedBelow(LEVELS.size()),
                                Timers.copiedBelow(timerStore, store));
        CopiedSources copied = new CopiedSources(store, from);
        MessageCopier copier =
                new MessageCopier(store, HOST, topic -> 8, topic -> QueueLayout.PLAIN);
        levels[0] = new DelayLevels(LEVELS, progress.offsets(), store, copier, copied, timer);
        timers = new Timers(store, TIMERS, timerStore, copier, copied, clock, Runnable::run);
        timersTask = timer.add("timers", timers);
        progress.follow(levels[0]::offsets, () -> Long.MAX_VALUE);
        timer.add("progress", progress);
        LogHolds holds = store.retention().holds();
        holds.add("levels", levels[0]::oldestWaiting, levels[0]::wake);
        holds.add("timers", timers::oldestWaiting, () -> timersTask.runWithin(0));
        store.start();
        timer.start();
    }

    private void step() {
        switch (random.nextInt(8)) {
            case 0, 1 -> send();
            case 2 -> {
                if (random.nextInt(4) == 0) {
                    recall();
                } else {
                    send();
                }
            }
            case 3 -> clock.advance(Duration.ofMillis(random.nextInt(1500)));
            case 4 -> consume();
            case 5 -> {
                if (random.nextInt(20) == 0) {
                    clock.setMillis(clock.millis() + random.nextInt(20_000) - 10_000);
                } else if (random.nextInt(40) == 0) {
                    largeSteps++;
                    clock.setMillis(clock.millis() - LARGE_STEP_MILLIS);
                }
            }
            default -> loops.takeTurn(random);
        }
    }

    private void send() {
        int id = nextId++;
        int level = random.nextInt(2) * (1 + random.nextInt(LEVELS.size())); // 0: by time
        long asked = clock.millis() + random.nextInt(random.nextInt(90_000) + 1);
        AppendReceipt receipt =
                append(
                        level > 0 ? TopicName.SCHEDULE : TopicName.TIMER_WHEEL,
                        Math.max(0, level - 1),
                        Map.of(
                                level > 0 ? PropertyKeys.DELAY : PropertyKeys.TIMER_OUT_MS,
                                Long.toString(level > 0 ? level : asked),
                                PropertyKeys.UNIQUE_KEY,
                                Integer.toString(id)),
                        id
                                + " "
                                        .repeat(
                                                random.nextInt(
                                                        config.retention().cleanRatio() > 0
                                                                ? 700
                                                                : 3400)));
        if (receipt.isStored()) {
            long due =
                    level > 0 ? receipt.storeTimestamp() + LEVELS.get(level - 1).toMillis() : asked;
            sent.put(id, new Sent(level == 0, receipt.endOffset(), due));
        }
    }

    /** Recalls a message that is not due. Only the broker's answer says whether that was in time. */
    private void recall() {
        int id = random.nextInt(nextId + 1);
        Sent message = sent.get(id);
        if (message == null || !message.hasTime || message.due <= clock.millis()) {
            return;
        }
        message.recallWasSent = true;
        String key = "recall " + id;
        timers.whenTakenIn(key).thenAccept(inTime -> message.recalled |= inTime);
        append(
                TopicName.TIMER_WHEEL,
                0,
                Map.of(
                        PropertyKeys.TIMER_OUT_MS,
                        Long.toString(message.due),
                        PropertyKeys.TIMER_DELETE_UNIQUE_KEY,
                        TARGET + '+' + id,
                        PropertyKeys.UNIQUE_KEY,
                        key),
                "0");
    }

    private AppendReceipt append(String topic, int queueId, Map<String, String> more, String text) {
        byte[] properties =
                MessageProperties.of(more).toBuilder()
                        .put(PropertyKeys.REAL_TOPIC, TARGET)
                        .put(PropertyKeys.REAL_QUEUE_ID, "0")
                        .build()
                        .encodeToBytes();
        ByteBuffer body = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        AppendReceipt receipt = new AppendReceipt();
        store.append(
                new AppendRequest(
                        topic,
                        queueId,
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
        return receipt;
    }

    /** Under SYNC_FLUSH the producer is answered when the log is flushed. */
    private void noteAccepted() {
        if (store != null) {
            long flushed = store.flushed().value();
            sent.values().forEach(message -> message.accepted |= message.end <= flushed);
            sent.values().removeIf(message -> !message.accepted && message.deliveries == 0);
        }
    }

    private void consume() {
        loops.takeTurns(random);
        while (true) {
            ReadResult result =
                    store.read(new ReadRequest(TARGET, 0, consumed, 32, 1 << 20, EntryFilter.ALL));
            if (result instanceof ReadResult.NoMatchUntil damaged) {
                consumed = damaged.nextOffset();
                continue;
            }
            if (result instanceof ReadResult.OutOfRange range && consumed < range.minOffset()) {
                consumed = range.minOffset(); // the first records are damaged
                continue;
            }
            if (!(result instanceof ReadResult.Found found)) {
                return;
            }
            for (MappedSlice slice : found.slices()) {
                RecordDecoder.decodeAll(slice.buffer().duplicate()).forEach(this::arrived);
            }
            consumed = found.nextOffset();
            found.close();
        }
    }

    private void arrived(MessageExt message) {
        int id = Integer.parseInt(new String(message.body(), StandardCharsets.UTF_8).strip());
        Sent known = sent.get(id);
        if (known != null) {
            known.deliveries++;
            // A level counts the time that has passed, whatever the clock says after a large step.
            boolean isComparable = known.hasTime || largeSteps == 0;
            require(
                    !isComparable || message.storeTimestamp() >= known.due,
                    "message " + id + " came too early");
        }
    }

    private void check() {
        sent.forEach(
                (id, message) ->
                        require(
                                message.recalled
                                        ? message.deliveries == 0
                                        : message.deliveries == 1
                                                || message.recallWasSent && message.deliveries == 0,
                                "message " + id + " came " + message.deliveries + " times"));
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
