package io.apogeemq.broker.copier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.Slow;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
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
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two jobs over the same queues during power cuts, on a simulated disk. In the end each has copied every message once. */
@Slow
class CopyPowerCutTest {
    private static final int SEEDS = Integer.getInteger("copy.seeds", 5);
    private static final int POWER_CUTS = 6;
    private static final int STEPS = 300;
    private static final int QUEUES = 3;
    private static final int MESSAGES = 300;
    private static final int RATE = 100;
    private static final List<String> TARGETS = List.of("Ordered", "Spread");

    private final ManualClock clock = new ManualClock();
    private SplittableRandom random;
    private StoreConfig config;
    private SimulatedDisk disk;
    private ManualLoops loops;
    private MessageStore store;
    private CopyEngine engine;

    @ParameterizedTest
    @EnumSource(FlushMode.class)
    void copiesEveryMessageOnce(FlushMode mode) throws IOException {
        List<Long> all = LongStream.range(0, MESSAGES).boxed().toList();
        for (int seed = 1; seed <= SEEDS; seed++) {
            begin(seed, mode);
            for (int cut = 0; cut < POWER_CUTS; cut++) {
                startJobs(); // a cut may have taken their start
                takeSteps();
                disk.cutPower();
                disk = disk.afterPowerCut(random.nextLong());
                open();
            }
            startJobs();
            runUntil(() -> engine.jobs().stream().allMatch(Job::hasEnded) && isSettled());

            for (String target : TARGETS) {
                assertEquals(
                        all, copies(target).stream().sorted().toList(), target + ", seed " + seed);
                assertEquals(
                        MESSAGES,
                        engine.find(target).orElseThrow().status().copied(),
                        "seed " + seed);
            }
            disk.giveBack();
        }
    }

    /** A cut can leave copies behind a hole, which a job that is stopped at once has not counted. */
    @Test
    void copiesEveryMessageOnceIfItIsStoppedWhileAnotherJobRuns() throws IOException {
        List<Long> all = LongStream.range(0, MESSAGES).boxed().toList();
        for (int seed = 1; seed <= SEEDS; seed++) {
            begin(seed, FlushMode.ASYNC_FLUSH);
            start("Spread", "Spread", RATE);
            runUntil(this::isSettled);
            for (int cut = 0; cut < POWER_CUTS; cut++) {
                takeSteps();
                disk.cutPower();
                disk = disk.afterPowerCut(random.nextLong());
                open();
                engine.tell("Spread", JobSpec.Wish.STOP);
                runUntil(() -> job("Spread").hasEnded());
                start("other" + cut, "Ordered", CopyOrder.UNLIMITED);
                runUntil(() -> engine.jobs().stream().allMatch(Job::hasEnded));
                restart("Spread");
                runUntil(this::isSettled);
            }
            runUntil(() -> job("Spread").hasEnded() && isSettled());

            assertEquals(all, copies("Spread").stream().sorted().toList(), "seed " + seed);
            disk.giveBack();
        }
    }

    @Test
    void isNoLongerStoppedOnceItIsRestarted() throws IOException {
        begin(1, FlushMode.ASYNC_FLUSH);
        start("Spread", "Spread", 1);
        engine.tell("Spread", JobSpec.Wish.STOP);
        while (!job("Spread").hasEnded()) { // single turns: its run is still known afterwards
            if (!loops.takeTurn(random)) {
                clock.advanceMillis(10);
            }
        }

        restart("Spread");

        assertFalse(job("Spread").hasEnded());
    }

    /** Its group is past the messages that it has yet to copy. */
    @Test
    void aStoppedJobOutlastsAThousandThatHaveCompletedSince() throws IOException {
        begin(1, FlushMode.ASYNC_FLUSH);
        start("Spread", "Spread", 1);
        engine.tell("Spread", JobSpec.Wish.STOP);
        List<CopyRange> nothing = List.of(new CopyRange(0, 0, 0));

        for (int i = 1; i <= 1020; i++) {
            var order =
                    new CopyOrder(
                            "plan" + i,
                            EngineFixture.BROKER,
                            "Orders",
                            "Spread",
                            true,
                            nothing,
                            RATE);
            engine.change(() -> engine.starting(order));
            if (i % 15 == 0) {
                runUntil(() -> engine.jobs().stream().allMatch(Job::hasEnded));
            }
        }

        assertTrue(engine.find("plan1").isEmpty());
        assertTrue(engine.find("Spread").isPresent());
    }

    @Test
    void keepsToItsRate() throws IOException {
        begin(1, FlushMode.ASYNC_FLUSH);
        long began = clock.millis();

        startJobs();
        runUntil(() -> engine.jobs().stream().allMatch(Job::hasEnded));

        assertEquals(MESSAGES * 1000.0 / RATE, clock.millis() - began, 300);
    }

    private void begin(int seed, FlushMode mode) throws IOException {
        random = new SplittableRandom(seed);
        config =
                StoreConfig.at(Path.of("/store"))
                        .retention(SimulatedDisk.WITHOUT_RESERVE)
                        .sizes(70 * 1024, 400, 3500)
                        .preallocateBytes(4096)
                        .flush(new FlushConfig(mode, Duration.ofMillis(200)))
                        .checkpointInterval(Duration.ofMillis(300))
                        .index(new IndexConfig(false, 8, 40))
                        .build();
        disk = new SimulatedDisk(seed);
        disk.createDirectories(Path.of("/config"));
        open();
        HostAddress host = EngineFixture.HOST;
        for (int i = 0; i < MESSAGES; i++) {
            var message =
                    new AppendRequest(
                            "Orders",
                            i % QUEUES,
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
        runUntil(this::isSettled);
    }

    private void open() {
        loops = new ManualLoops(clock);
        store = MessageStore.open(config, ArrivalListener.NONE, clock, disk, loops).start();
        var jobs = new EngineFixture(store, clock, loops);
        Stream.of("Orders", "Ordered", "Spread")
                .forEach(it -> jobs.topics().createIfAbsent(TopicConfig.of(it, QUEUES, QUEUES, 6)));
        engine = jobs.engine();
    }

    private void startJobs() {
        TARGETS.forEach(target -> start(target, target, RATE));
    }

    private void start(String name, String target, int rate) {
        List<CopyRange> ranges =
                IntStream.range(0, QUEUES)
                        .mapToObj(id -> new CopyRange(id, 0, MESSAGES / QUEUES))
                        .toList();
        boolean spread = target.equals("Spread");
        var order =
                new CopyOrder(name, EngineFixture.BROKER, "Orders", target, spread, ranges, rate);
        engine.change(() -> engine.starting(order));
    }

    private void restart(String name) {
        if (job(name).progress().state() == CopyStatus.State.STOPPED) {
            engine.change(() -> engine.restarting(job(name), RATE));
        }
    }

    private Job job(String name) {
        return engine.find(name).orElseThrow();
    }

    private void takeSteps() {
        for (int step = random.nextInt(STEPS); step > 0; step--) {
            if (random.nextInt(6) == 0 || !loops.takeTurn(random)) {
                clock.advanceMillis(random.nextInt(40));
            }
        }
    }

    private boolean isSettled() {
        return Math.min(store.offsets().dispatched(), store.offsets().flushed())
                == store.offsets().max();
    }

    private void runUntil(BooleanSupplier condition) {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            assertTrue(i < 10_000, () -> "the jobs don't end: " + engine.jobs());
            clock.advanceMillis(10);
            loops.takeTurns(random);
        }
    }

    /** The numbers of their messages. */
    private List<Long> copies(String topic) {
        List<Long> numbers = new ArrayList<>();
        for (int queueId = 0; queueId < QUEUES; queueId++) {
            store.readToEnd(
                    topic,
                    queueId,
                    store.minOffset(topic, queueId),
                    slice ->
                            SourceRecord.allOf(slice)
                                    .forEach(copy -> numbers.add(copy.bornTimestamp())));
        }
        return numbers;
    }
}
