package io.apogeemq.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.store.append.AppendOutcome;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.LogHolders;
import io.apogeemq.store.file.Neighbours;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.flush.FlushConfig;
import io.apogeemq.store.retention.DiskRoom;
import io.apogeemq.store.retention.RetentionConfig;
import io.apogeemq.store.retention.UnreadHold;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A quiet master and a busy replica on one disk. The replica has the older files. */
class SharedDiskTest {
    private static final long DISK_BYTES = 1L << 30;

    @TempDir Path root;
    private final ManualClock clock = new ManualClock();
    private final SmallDisk disk = new SmallDisk();
    private final List<HandLoops> loops = new ArrayList<>();
    private final Neighbours.Group group = new Neighbours.Group();
    private final Map<String, StoreFiles> files = new HashMap<>();
    private MessageStore busy;
    private MessageStore quiet;
    private Optional<UnreadHold.Shortage> shortage = Optional.empty();

    private void open(Map<String, Integer> disks) {
        open(disks, 60);
    }

    private void open(Map<String, Integer> disks, int messagesOfReplica) {
        disk.totalBytes = DISK_BYTES;
        disk.usableBytes.set(DISK_BYTES);
        disks.forEach((name, on) -> files.put(name, group.join(disk, on)));
        busy = filled("busy", messagesOfReplica);
        busy.retention().followMaster(0);
        quiet = filled("quiet", 30);
    }

    private MessageStore filled(String name, int messages) {
        StoreConfig config =
                StoreFixture.config(root.resolve(name)).toBuilder()
                        .retention(StoreFixture.retention(0.85, Duration.ofDays(3)))
                        .flush(FlushConfig.sync())
                        .build();
        var own = new HandLoops("retention", "checkpoint");
        loops.add(own);
        MessageStore store =
                MessageStore.open(config, ArrivalListener.NONE, clock, files.get(name), own)
                        .start();
        for (int i = 0; i < messages; i++) {
            StoreFixture.append(store, "t", 0, "p".repeat(10_000));
        }
        clock.advance(Duration.ofHours(1));
        own.run("checkpoint");
        return store;
    }

    @AfterEach
    void close() {
        busy.close();
        quiet.close();
    }

    private void roundsAt(int percentUsed, int rounds) {
        disk.usableBytes.set(DISK_BYTES / 100 * (100 - percentUsed));
        for (int i = 0; i < rounds; i++) {
            clock.advance(Duration.ofSeconds(10));
            loops.forEach(it -> it.run("retention"));
        }
    }

    @Test
    void waitsForNoStoreWithLessThanHalfOfAnEqualShare() {
        open(Map.of("busy", 1, "quiet", 1), 8);

        roundsAt(86, 1);

        assertTrue(quiet.offsets().min() > 0);
    }

    @Test
    void aSmallStoreKeepsTheOldestFilesOfTheDisk() {
        disk.totalBytes = DISK_BYTES;
        disk.usableBytes.set(DISK_BYTES);
        List.of("quiet", "busy").forEach(it -> files.put(it, group.join(disk, 1)));
        quiet = filled("quiet", 15);
        busy = filled("busy", 150);
        roundsAt(50, 1);

        roundsAt(86, 1);

        assertEquals(0, quiet.offsets().min());
        assertTrue(busy.offsets().min() > 0);
    }

    @Test
    void deletesNothingUntilTheOlderFilesOfAnotherStoreAreGone() {
        open(Map.of("busy", 1, "quiet", 1));

        roundsAt(86, 10);
        assertEquals(0, quiet.offsets().min());

        busy.retention().followMaster(busy.offsets().max());
        roundsAt(86, 2);
        assertTrue(busy.offsets().min() > 0);
        assertTrue(quiet.offsets().min() > 0);
    }

    @Test
    void waitsForNoStoreThatHasLeft() {
        open(Map.of("busy", 1, "quiet", 1));
        roundsAt(86, 10);

        group.leave(files.get("busy"));
        roundsAt(86, 2);

        assertTrue(quiet.offsets().min() > 0);
        assertEquals(1, files.get("quiet").neighbours().stores());
    }

    @Test
    void givesUpNoFileForALargerStoreWhoseOlderFileStays() {
        open(Map.of("busy", 1, "quiet", 1));

        roundsAt(95, 10);

        assertEquals(0, quiet.offsets().min());
        assertEquals(DiskRoom.STUCK, quiet.retention().room());
        roundsAt(84, 1);
        assertEquals(DiskRoom.TIGHT, quiet.retention().room());
    }

    /** Otherwise the first of three equal nodes to delete a large file would get all leads. */
    @Test
    void aDiskWithinOneFileOfTheMarginAttractsNoLead() {
        open(Map.of("busy", 1, "quiet", 1), 1);
        long margin = DISK_BYTES / 5; // 5 points below the limit of 85 %

        disk.usableBytes.set(margin + 100);
        clock.advance(Duration.ofSeconds(10));
        loops.forEach(it -> it.run("retention"));

        assertEquals(DiskRoom.AMPLE, busy.retention().room());
        assertEquals(DiskRoom.TIGHT, busy.retention().roomToLead());
        roundsAt(79, 1);
        assertEquals(DiskRoom.AMPLE, busy.retention().roomToLead());
    }

    @Test
    void aReplicaWithoutItsMastersTablesLogsTheTrueAgeOfADeletedFile() {
        long storedAt = clock.millis();
        open(Map.of("busy", 1, "quiet", 2));
        busy.retention().makeRoomBelow(busy.offsets().max());

        try (var log = new CapturedLog()) {
            roundsAt(86, 1);

            String line =
                    log.lines().stream()
                            .filter(it -> it.matches("log file deleted.*busy.*"))
                            .findFirst()
                            .orElseThrow();
            assertTrue(line.endsWith("lastMessage=" + Instant.ofEpochMilli(storedAt)), line);
        }
    }

    @Test
    void deletesWhatIsReadThoughTheOlderFileOfALargerStoreIsHeld() {
        open(Map.of("busy", 1, "quiet", 1));
        long unreadFrom = quiet.offsets().max() / 2;
        keepUnread(unreadFrom);

        roundsAt(86, 2);

        assertTrue(quiet.offsets().min() > 0);
        assertTrue(quiet.offsets().min() <= unreadFrom);
        assertEquals(0, busy.offsets().min());
    }

    @Test
    void aRefusalNamesWhoHoldsTheFileOfAnotherStoreAndLeavesThemRoom() {
        open(Map.of("busy", 1, "quiet", 1));
        keepUnread(0);
        roundsAt(50, 1);
        busy.retention().unread().heldBy(new LogHolders("group 'billing'", Set.of("host@7#1")));

        roundsAt(92, 1);

        assertTrue(
                quiet.state().toString().contains("held by group 'billing'"),
                quiet.state()::toString);
        assertEquals(Set.of("host@7#1"), shortage.orElseThrow().holders().clientIds());
        StoreFixture.append(quiet, "t", 0, "of a reader");
        roundsAt(96, 1);
        assertInstanceOf(
                AppendOutcome.Refused.class, quiet.append(StoreFixture.message("t", 0, "late")));
    }

    /** Gives the master the default settings, and readers who stand at a physical offset. */
    private void keepUnread(long from) {
        quiet.retention().change(RetentionConfig.defaults());
        quiet.retention()
                .unread()
                .ask(
                        new UnreadHold.Readers() {
                            @Override
                            public UnreadHold.Unread look() {
                                return new UnreadHold.Unread(from, LogHolders.NONE);
                            }

                            @Override
                            public void onCheck(Optional<UnreadHold.Shortage> found) {
                                shortage = found;
                            }
                        });
    }

    @Test
    void passesOverASmallerStoreWhoseFileStays() {
        open(Map.of("busy", 1, "quiet", 1), 15);

        roundsAt(95, 3);
        assertEquals(0, quiet.offsets().min());

        roundsAt(95, 1);
        assertTrue(quiet.offsets().min() > 0);
        assertEquals(0, busy.offsets().min());
    }

    @Test
    void doesNotWaitForAStoreOnAnotherDisk() {
        open(Map.of("busy", 1, "quiet", 2));

        roundsAt(86, 1);

        assertTrue(quiet.offsets().min() > 0);
    }
}
