package io.apogeemq.store;

import static io.apogeemq.store.StoreFixture.append;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.flush.FlushConfig;
import io.apogeemq.store.retention.TopicRetention;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What expires when the clock is wrong, and after it was corrected. */
class ClockRetentionTest {
    private static final long YEARS = Duration.ofDays(730).toMillis();
    private static final int FILE_BYTES = 128 * 1024;
    private static final long DISK_BYTES = 1L << 30;

    @TempDir Path root;
    private final ManualClock clock = new ManualClock();
    private final SmallDisk files = new SmallDisk();
    private HandLoops loops;
    private MessageStore store;

    @BeforeEach
    void open() {
        StoreConfig config =
                StoreFixture.config(root).toBuilder()
                        .flush(FlushConfig.sync())
                        .retention(StoreFixture.retention(0.85, Duration.ofHours(72)))
                        .build();
        files.totalBytes = DISK_BYTES;
        files.usableBytes.set(DISK_BYTES / 2);
        loops = new HandLoops("retention", "checkpoint");
        store = MessageStore.open(config, ArrivalListener.NONE, clock, files, loops).start();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void keepsFilesForADayAfterTheClockJumpedForward() {
        fillAFile();
        jump(YEARS);

        passHours(24);
        assertEquals(0, deletedFiles());
        passHours(25);
        assertEquals(1, deletedFiles());
    }

    @Test
    void keepsFilesThroughStartsWithAClockThatIsAhead() {
        fillAFile();
        close();
        jump(YEARS);
        open();
        fillAFile();
        close();
        open();

        passHours(23);
        jump(-YEARS);
        passHours(48);
        assertEquals(0, deletedFiles());
    }

    @Test
    void givesNoGraceWhenTheDiskFills() {
        fillAFile();
        jump(YEARS);
        files.usableBytes.set(DISK_BYTES / 5);

        passHours(1);
        assertEquals(1, deletedFiles());
    }

    @Test
    void aJumpNeitherShortensNorLengthensTheRetentionOfATopicOrOfDeadLetters() {
        keepTopicForHours(5);
        append(store, "t", 0, "before");
        append(store, "%DLQ%g", 0, "dead");
        passHours(2);
        jump(YEARS);
        passHours(1);
        append(store, "t", 0, "after");

        passHours(1);
        assertEquals(0, store.minOffset("t", 0));
        passHours(2);
        assertEquals(1, store.minOffset("t", 0));
        passHours(3);
        assertEquals(2, store.minOffset("t", 0));
        assertEquals(0, store.minOffset("%DLQ%g", 0));
    }

    @Test
    void theRestartOfAnIdleStoreBringsNoExpiredMessageBack() {
        fillAFile();
        passHours(6);
        close();
        open();

        keepTopicForHours(5);

        assertEquals(150, store.minOffset("t", 0));
    }

    @Test
    void theGraceOfAStoreThatIsStoppedEveryNightDoesNotGrow() {
        fillAFile();
        for (int day = 0; day < 8; day++) {
            passHours(8);
            close();
            clock.advance(Duration.ofHours(16));
            open();
        }

        passHours(23);
        assertEquals(1, deletedFiles());
    }

    @Test
    void showsTheMessagesOfATopicAgainWhenTheClockIsCorrected() {
        keepTopicForHours(50);
        append(store, "t", 0, "m");
        jump(YEARS);
        passHours(26);
        assertEquals(1, store.minOffset("t", 0));

        jump(-YEARS);
        passHours(1);
        assertEquals(0, store.minOffset("t", 0));
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 1})
    void expiresAtTheRightTimeWhatWasStoredWithAWrongClock(long direction) {
        keepTopicForHours(5);
        append(store, "t", 0, "right");
        jump(direction * YEARS);
        fillAFile();
        jump(-direction * YEARS);
        passHours(1);
        assertEquals(0, store.minOffset("t", 0));
        append(store, "t", 0, "right again");
        close();
        open();
        keepTopicForHours(5);

        passHours(3);
        assertEquals(0, store.minOffset("t", 0));
        passHours(2);
        assertEquals(151, store.minOffset("t", 0));
        passHours(65);
        assertEquals(0, deletedFiles());
        passHours(25);
        assertEquals(1, deletedFiles());
    }

    private void keepTopicForHours(int hours) {
        store.retention()
                .expireTopics(
                        new TopicRetention.Rules() {
                            @Override
                            public Map<String, Duration> retentions() {
                                return Map.of("t", Duration.ofHours(hours));
                            }

                            @Override
                            public long heldFrom(String topic, int queueId) {
                                return Long.MAX_VALUE;
                            }
                        });
    }

    private void fillAFile() {
        for (int i = 0; i < 150; i++) {
            append(store, "t", 0, "p".repeat(1000));
        }
    }

    private void jump(long millis) {
        clock.setMillis(clock.millis() + millis);
    }

    private void passHours(int hours) {
        for (int i = 0; i < hours; i++) {
            clock.advance(Duration.ofHours(1));
            loops.run("checkpoint");
            loops.run("retention");
        }
    }

    private long deletedFiles() {
        return store.offsets().min() / FILE_BYTES;
    }
}
