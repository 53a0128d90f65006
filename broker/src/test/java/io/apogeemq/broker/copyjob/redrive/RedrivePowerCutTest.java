package io.apogeemq.broker.copyjob.redrive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.copier.EngineFixture;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.common.Slow;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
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
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A redrive during power cuts, on a simulated disk. In the end every dead letter has one copy in the
 * target topic.
 */
@Slow
class RedrivePowerCutTest {
    private static final int SEEDS = 10;
    private static final int POWER_CUTS = 4;
    private static final int STEPS = 200;
    private static final int DEAD_LETTERS = 60;
    private static final HostAddress HOST = HostAddress.of(new byte[4], 1);

    @ParameterizedTest
    @EnumSource(FlushMode.class)
    @Timeout(120)
    void sendsEveryDeadLetterOnce(FlushMode mode) throws IOException {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Scenario scenario = new Scenario(seed, mode);
            assertEquals(
                    LongStream.range(0, DEAD_LETTERS).boxed().toList(),
                    scenario.play(),
                    "copied dead letters, seed " + seed);
        }
    }

    private static final class Scenario {
        private final SplittableRandom random;
        private final StoreConfig config;
        private final ManualClock clock = new ManualClock();
        private SimulatedDisk disk;
        private ManualLoops loops;
        private MessageStore store;
        private Redrives redrives;
        private LetterTable letters;

        Scenario(long seed, FlushMode mode) throws IOException {
            random = new SplittableRandom(seed);
            config =
                    StoreConfig.at(Path.of("/store"))
                            .retention(SimulatedDisk.WITHOUT_RESERVE)
                            .sizes(70 * 1024, 400, 3500)
                            .preallocateBytes(4096)
                            .flush(new FlushConfig(mode, Duration.ofMillis(40)))
                            .checkpointInterval(Duration.ofMillis(50))
                            .index(new IndexConfig(false, 8, 40))
                            .build();
            disk = new SimulatedDisk(seed);
            disk.createDirectories(Path.of("/config"));
            start();
        }

        private void start() {
            loops = new ManualLoops(clock);
            store = MessageStore.open(config, ArrivalListener.NONE, clock, disk, loops).start();
            var jobs = new EngineFixture(store, clock, loops);
            for (String topic : List.of("T", "%DLQ%G", "%DLQ%H")) {
                jobs.topics().createIfAbsent(TopicConfig.of(topic, 1, 1, 6));
            }
            letters = jobs.letters();
            redrives = new Redrives(jobs.engine(), store, jobs.targets(), HOST);
        }

        /** Returns the queue offsets of the dead letters that have a copy, sorted. */
        List<Long> play() {
            for (int i = 0; i < DEAD_LETTERS; i++) {
                append(i);
            }
            settle();
            redrives.start(
                    new RedriveOrder("G", DeadLetterFilter.ALL, "T", 20, false), "", Rights.ALL);
            settle();
            for (int cut = 0; cut < POWER_CUTS; cut++) {
                takeSteps();
                disk.cutPower();
                disk = disk.afterPowerCut(random.nextLong());
                start();
                assertRedrivenHaveCopies();
            }
            while (latest("G").isRunning()) {
                loops.takeTurns(random);
                clock.advanceMillis(20);
            }
            assertTrue(latest("G").complete());
            assertEquals(DEAD_LETTERS, latest("G").sent());
            settle();
            List<Long> copied = copied();
            assertEquals(DEAD_LETTERS, letters.of("G").count(LetterState.REDRIVEN));
            disk.giveBack();
            return copied;
        }

        private void assertRedrivenHaveCopies() {
            LetterStates states = letters.of("G").states();
            List<Long> redriven =
                    LongStream.range(0, DEAD_LETTERS)
                            .filter(it -> states.at(it) == LetterState.REDRIVEN)
                            .boxed()
                            .toList();
            assertTrue(copied().containsAll(redriven), states::toString);
        }

        private void append(int number) {
            AppendRequest letter =
                    new AppendRequest(
                            "%DLQ%G",
                            0,
                            number,
                            0,
                            number,
                            HOST,
                            HOST,
                            16,
                            0,
                            ByteBuffer.allocate(0),
                            0,
                            new byte[0],
                            0,
                            0);
            assertTrue(store.append(letter) instanceof AppendOutcome.Appended);
        }

        /** Everything that was appended is flushed and visible. */
        private void settle() {
            while (store.offsets().dispatched() < store.offsets().max()
                    || store.offsets().flushed() < store.offsets().max()) {
                loops.takeTurns(random);
                clock.advanceMillis(10);
            }
        }

        private void takeSteps() {
            int steps = random.nextInt(STEPS);
            for (int i = 0; i < steps; i++) {
                switch (random.nextInt(5)) {
                    case 0, 1 -> clock.advanceMillis(random.nextInt(100));
                    case 2 -> redriveAnotherGroup();
                    default -> loops.takeTurns(random);
                }
            }
        }

        /** Its records stand between those of the first one. */
        private void redriveAnotherGroup() {
            List<RedriveStatus> others = redrives.of("H");
            if (others.isEmpty() || !latest("H").isRunning()) {
                redrives.start(
                        new RedriveOrder("H", DeadLetterFilter.ALL, "T", 20, false),
                        "",
                        Rights.ALL);
            }
        }

        private RedriveStatus latest(String group) {
            List<RedriveStatus> all = redrives.of(group);
            return all.get(all.size() - 1);
        }

        private List<Long> copied() {
            List<Long> copied = new ArrayList<>();
            long next = store.minOffset("T", 0);
            while (next < store.maxOffset("T", 0)) {
                ReadResult result =
                        store.read(new ReadRequest("T", 0, next, 32, 1 << 20, EntryFilter.ALL));
                if (result instanceof ReadResult.Found found) {
                    try (found) {
                        found.slices()
                                .forEach(
                                        slice ->
                                                SourceRecord.allOf(slice)
                                                        .forEach(
                                                                it ->
                                                                        copied.add(
                                                                                it
                                                                                        .bornTimestamp())));
                    }
                    next = found.nextOffset();
                } else if (result instanceof ReadResult.NoMatchUntil gap) {
                    next = gap.nextOffset();
                } else {
                    throw new AssertionError("unexpected " + result);
                }
            }
            copied.sort(null);
            return copied;
        }
    }
}
