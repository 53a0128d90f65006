package io.apogeemq.store.timer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a million pending timers cost. */
@Live
class TimerStoreCostTest {
    private static final int TIMERS = 1_000_000;
    private static final int RECORD_BYTES = 300;
    private static final long DISK_LIMIT_KIB = 60_000;
    private static final long OPEN_LIMIT_MILLIS = 3_000;

    private final ManualClock clock = new ManualClock();
    @TempDir Path directory;

    @Test
    void takesInAMillionTimersWithoutGarbageAndOpensThemQuickly() throws Exception {
        long logEnd = (long) TIMERS * RECORD_BYTES;
        try (TimerStore timers = open(logEnd)) {
            add(timers, 0, TIMERS / 2);
            timers.finish(logEnd);
            long before = allocated();
            add(timers, TIMERS / 2, TIMERS);
            long allocated = allocated() - before;
            timers.prepareFlush(logEnd);
            timers.flush(logEnd);
            assertTrue(allocated < TIMERS / 2, allocated + " bytes for half a million timers");
        }

        long start = System.nanoTime();
        try (TimerStore timers = open(logEnd)) {
            long millis = (System.nanoTime() - start) / 1_000_000;

            System.out.println("opened in " + millis + " ms, " + diskKib() + " KiB on disk");
            assertEquals(TIMERS, timers.size());
            assertEquals(TIMERS, timers.queueOffset());
            assertTrue(millis < OPEN_LIMIT_MILLIS, millis + " ms");
            assertTrue(diskKib() < DISK_LIMIT_KIB, diskKib() + " KiB");
        }
    }

    @Test
    void readsACrowdedSecondInSmallSteps() throws IOException {
        long due = clock.millis() + 60_000;
        try (TimerStore timers = open(0)) {
            for (int i = 0; i < 50_000; i++) {
                timers.add(i, due, false, false, false, (long) i * RECORD_BYTES, RECORD_BYTES, 7);
            }

            SecondReader reader = timers.reader(due / 1000);
            int steps = 1;
            while (!reader.step()) {
                steps++;
            }

            assertEquals(50, steps);
            DueTimers all = reader.sorted();
            assertEquals(50_000, all.size());
            assertEquals(49_999L * RECORD_BYTES, all.physicalOffset(49_999));
        }
    }

    @Test
    void aNewMasterDoesNotReadTheWheelOfItsLastTerm() throws IOException {
        long logEnd = 10L * RECORD_BYTES;
        try (TimerStore timers = open(logEnd)) {
            add(timers, 0, 10);
            timers.finish(logEnd);
        }
        Delivered delivered = new Delivered(0, clock.millis() / 1000, logEnd);
        new ClosedTimers(
                        StoreFiles.onDisk(),
                        layout(),
                        clock,
                        new WheelFile(StoreFiles.onDisk(), layout()),
                        at -> -1)
                .markDelivered(delivered, logEnd);
        StoreFiles files =
                new ForwardingFiles(StoreFiles.onDisk()) {
                    @Override
                    public StoreFile open(Path path) throws IOException {
                        assertNotEquals(layout().timerWheelFile(), path);
                        return super.open(path);
                    }
                };

        try (TimerStore timers = open(files, logEnd)) {
            assertEquals(0, timers.size());
            assertEquals(0, timers.queueOffset());
            assertEquals(delivered, timers.delivered());
        }
    }

    private StoreLayout layout() {
        return new StoreLayout(directory, directory.resolve("commitlog"));
    }

    private TimerStore open(long logEnd) throws IOException {
        return open(StoreFiles.onDisk(), logEnd);
    }

    private TimerStore open(StoreFiles files, long logEnd) throws IOException {
        return TimerStore.open(
                files,
                layout(),
                TimerConfig.DEFAULT,
                clock,
                new WheelFile(files, layout()),
                logEnd,
                clock.millis(),
                TIMERS,
                offset -> offset / RECORD_BYTES);
    }

    /** Timers within two days. */
    private void add(TimerStore timers, int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            long due = clock.millis() + i * 7919L % 172_800 * 1000;
            timers.add(i, due, false, false, false, (long) i * RECORD_BYTES, RECORD_BYTES, 7);
        }
    }

    private static long allocated() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean())
                .getCurrentThreadAllocatedBytes();
    }

    private long diskKib() throws Exception {
        Process du = new ProcessBuilder("du", "-sk", directory.toString()).start();
        String out = new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return Long.parseLong(out.split("\\s")[0]);
    }
}
