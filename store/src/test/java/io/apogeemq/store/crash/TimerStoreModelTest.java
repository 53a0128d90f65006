package io.apogeemq.store.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.timer.DueTimers;
import io.apogeemq.store.timer.TimerConfig;
import io.apogeemq.store.timer.TimerStore;
import io.apogeemq.store.timer.WheelFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Any sequence of taking in, delivering, flushing, power cuts, kills and damage delivers what a plain list
 * of timers would: each one once, in time. {@code -Dcrash.firstSeed} plays from another seed on.
 */
class TimerStoreModelTest {

    private static final int SEEDS = 150;
    private static final QuietLog QUIET = new QuietLog();
    private static final StoreLayout LAYOUT =
            new StoreLayout(Path.of("/store"), Path.of("/store/commitlog"));
    private static final TimerConfig CONFIG = new TimerConfig(1024, 52 * 20 + 16);
    private static final int WINDOW_SECONDS = 300;

    @BeforeAll
    static void quiet() {
        QUIET.begin();
    }

    @AfterAll
    static void loud() {
        QUIET.end();
    }

    @Test
    @ManySeeds
    void deliversEachTimerOnceWhateverHappens() {
        SeedRuns.playFixed("timerSteps", SEEDS, seed -> run(seed, false));
    }

    @Test
    @ManySeeds
    void losesNoTimerWhenFilesAreDamaged() {
        SeedRuns.playFixed("timerStepsWithDamage", SEEDS, seed -> run(seed, true));
    }

    private static long run(long seed, boolean withDamage) {
        try {
            return new Play(seed, withDamage).run();
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(
                    e.getMessage()
                            + "; replay it with -Dtest=TimerStoreModelTest -Dcrash.firstSeed="
                            + seed,
                    e);
        }
    }

    /** A record of the log: a timer, or the copy of one that was due. */
    private record Entry(long offset, int bytes, long queueOffset, long dueMillis, long source) {
        long end() {
            return offset + bytes;
        }
    }

    private static final class Play {
        private final SplittableRandom random;
        private final boolean withDamage;
        private final ManualClock clock = new ManualClock();
        private final List<Entry> log = new ArrayList<>();
        private SimulatedDisk disk;
        private WheelFile wheelFile; // lives as long as the process
        private TimerStore timers;
        private long logFlushed;
        private long copiesKnownFrom;
        private long copiesKnownBelow;
        private long newestMillis;

        Play(long seed, boolean withDamage) throws IOException {
            this.random = new SplittableRandom(seed);
            this.withDamage = withDamage;
            startOn(new SimulatedDisk(seed));
            disk.createDirectories(LAYOUT.rootDir());
            open();
        }

        private void startOn(SimulatedDisk found) {
            disk = found;
            wheelFile = new WheelFile(found, LAYOUT);
        }

        long run() throws IOException {
            int steps = 50 + random.nextInt(400);
            for (int i = 0; i < steps; i++) {
                step();
            }
            clock.advanceMillis(2 * WINDOW_SECONDS * 1000);
            takeIn(Integer.MAX_VALUE);
            deliverOrRepair(Integer.MAX_VALUE);
            for (Entry entry : log) {
                if (entry.source < 0) {
                    long copies = copiesOf(entry);
                    assertEquals(1, copies, () -> "copies of " + entry);
                }
            }
            assertEquals(TimerStore.NONE, timers.next());
            disk.giveBack();
            return steps;
        }

        private void step() throws IOException {
            switch (random.nextInt(40)) {
                case 0 -> powerCut();
                case 1 -> kill();
                case 2 -> stop();
                case 3, 4, 5 -> timers.prepareFlush(logEnd());
                case 6, 7, 8 -> timers.flush(logFlushed);
                case 9, 10, 11 -> logFlushed = logEnd();
                case 12, 13, 14, 15 -> clock.advanceMillis(random.nextInt(3000));
                case 16 -> clock.advanceMillis(random.nextInt(WINDOW_SECONDS * 2000));
                case 17, 18, 19, 20, 21, 22 -> takeIn(1 + random.nextInt(10));
                case 23, 24, 25, 26 -> deliverOrRepair(1 + random.nextInt(10));
                case 27 -> setClockBack();
                default -> send();
            }
        }

        // ---- what the broker does

        private void setClockBack() {
            clock.setMillis(clock.millis() - random.nextInt(20_000));
        }

        private void send() {
            long after = random.nextInt(4) == 0 ? WINDOW_SECONDS * 1000 : 5000;
            long dueMillis = clock.millis() + random.nextLong(after);
            append(queueEnd(), dueMillis, -1);
        }

        private void append(long queueOffset, long dueMillis, long source) {
            newestMillis = Math.max(newestMillis, clock.millis());
            log.add(new Entry(logEnd(), 100 + random.nextInt(100), queueOffset, dueMillis, source));
        }

        private long queueEnd() {
            return log.stream().filter(e -> e.source < 0).count();
        }

        private long logEnd() {
            return log.isEmpty() ? 0 : log.get(log.size() - 1).end();
        }

        /** A damaged unit is noticed when it is due. */
        private void deliverOrRepair(int most) throws IOException {
            try {
                deliver(most);
            } catch (IOException e) {
                assertTrue(withDamage, e::toString);
                timers.close();
                open();
                takeIn(Integer.MAX_VALUE);
                deliver(most);
            }
        }

        private void takeIn(int most) throws IOException {
            int left = most;
            for (Entry entry : List.copyOf(log)) {
                boolean isNext = entry.source < 0 && entry.queueOffset == timers.queueOffset();
                if (isNext && left-- > 0 && isCopied(entry.offset)) {
                    timers.skip(entry.queueOffset, entry.end());
                } else if (isNext && left >= 0) {
                    timers.add(
                            entry.queueOffset,
                            entry.dueMillis,
                            false,
                            false,
                            false,
                            entry.offset,
                            entry.bytes,
                            7);
                }
            }
        }

        private void deliver(int most) throws IOException {
            long now = clock.millis();
            int left = most;
            long second = timers.next();
            while (second != TimerStore.NONE && second <= now / 1000) {
                DueTimers due = timers.load(second);
                while (!due.isEmpty() && due.dueMillis() <= now) {
                    if (left-- == 0) {
                        return;
                    }
                    copy(due);
                    due.removeFirst();
                }
                if (!due.isEmpty()) {
                    return;
                }
                if (second == now / 1000) {
                    return; // others may be added to it
                }
                timers.deliveredBefore(second + 1, logEnd());
                second = timers.next();
            }
            timers.deliveredBefore(now / 1000, logEnd());
        }

        private void copy(DueTimers due) {
            long source = due.physicalOffset();
            Entry entry =
                    log.stream()
                            .filter(e -> e.offset == source && e.bytes == due.recordBytes())
                            .findFirst()
                            .orElseGet(() -> fail("no record at " + source));
            assertTrue(entry.dueMillis <= clock.millis(), () -> "early " + entry);
            if (!isCopied(source)) {
                append(-1, 0, source);
            }
        }

        /** Whether a start finds a copy. */
        private boolean isCopied(long source) {
            return log.stream()
                    .anyMatch(
                            e ->
                                    e.source == source
                                            && e.offset >= copiesKnownFrom
                                            && e.offset < copiesKnownBelow);
        }

        private long copiesOf(Entry entry) {
            return log.stream().filter(e -> e.source == entry.offset).count();
        }

        // ---- what happens to it

        private void powerCut() throws IOException {
            cutWhileFlushing();
            disk.cutPower();
            SimulatedDisk left = disk.afterPowerCut(random.nextLong());
            disk.giveBack();
            startOn(left);
            long logEnd =
                    logFlushed
                            + (random.nextBoolean()
                                    ? 0
                                    : random.nextLong(logEnd() + 1 - logFlushed));
            log.removeIf(entry -> entry.end() > logEnd);
            reopen();
        }

        private void cutWhileFlushing() throws IOException {
            if (random.nextBoolean()) {
                disk.cutPowerAfter(1 + random.nextInt(15));
                try {
                    timers.prepareFlush(logEnd());
                    timers.flush(logFlushed);
                } catch (PowerCut expected) {
                    // as planned
                }
            }
        }

        private void kill() throws IOException {
            SimulatedDisk left = disk.afterKill(random.nextLong());
            disk.giveBack();
            startOn(left);
            reopen();
        }

        /** Ends the role, but not the process. */
        private void stop() throws IOException {
            logFlushed = logEnd();
            timers.finish(logFlushed);
            timers.close();
            reopen();
        }

        private void reopen() throws IOException {
            while (withDamage && random.nextBoolean()) {
                damage();
            }
            logFlushed = logEnd();
            while (true) {
                try {
                    if (random.nextInt(4) == 0) {
                        disk.cutPowerAfter(1 + random.nextInt(15));
                    }
                    open();
                    disk.cutPowerAfter(0);
                    return;
                } catch (PowerCut again) {
                    SimulatedDisk left = disk.afterPowerCut(random.nextLong());
                    disk.giveBack();
                    startOn(left);
                }
            }
        }

        private void damage() {
            List<Path> files = disk.filesBelow(LAYOUT.rootDir());
            if (files.isEmpty()) {
                return;
            }
            Path file = files.get(random.nextInt(files.size()));
            int length = disk.bytesOf(file).length;
            int kind = length == 0 ? 0 : random.nextInt(4);
            if (kind == 0) {
                disk.remove(file);
            } else if (kind == 1) {
                disk.truncate(file, random.nextInt(length + 1));
            } else {
                int at = random.nextInt(length) / 512 * 512;
                byte[] sector = new byte[Math.min(512, length - at)];
                if (kind == 2) {
                    random.nextBytes(sector);
                }
                disk.damage(file, at, sector);
            }
        }

        private void open() throws IOException {
            timers =
                    TimerStore.open(
                            disk,
                            LAYOUT,
                            CONFIG,
                            clock,
                            wheelFile,
                            logEnd(),
                            newestMillis,
                            queueEnd(),
                            this::queueOffsetAt);
            copiesKnownFrom = timers.copiesFrom();
            copiesKnownBelow = logEnd();
        }

        private long queueOffsetAt(long offset) {
            return log.stream()
                    .filter(entry -> entry.offset == offset && entry.source < 0)
                    .mapToLong(Entry::queueOffset)
                    .findFirst()
                    .orElse(-1);
        }
    }
}
