package io.apogeemq.broker.storage.unread;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.storage.unread.FloodWatch.Traffic;
import io.apogeemq.store.file.LogHolders;
import io.apogeemq.store.retention.DiskUsage;
import io.apogeemq.store.retention.UnreadHold.Shortage;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A disk of 100,000 bytes with 5,000 left for sends; each message has 10 bytes. */
class FloodWatchTest {

    private final FloodWatch watch = new FloodWatch();
    private final Map<String, Traffic> topics = new HashMap<>();
    private long roomBytes = 5000;
    private Set<String> refused = Set.of();

    private void add(String topic, long sent, long read) {
        Traffic was = topics.getOrDefault(topic, new Traffic(0, 0, 0, 0));
        topics.put(
                topic,
                new Traffic(
                        was.sentMessages() + sent,
                        was.sentBytes() + 10 * sent,
                        was.passed() + read,
                        was.unread() + sent - read));
    }

    private Set<String> judge(long heldBytes) {
        var disk = new DiskUsage(Path.of("store"), 100_000, 10_000 + roomBytes);
        refused =
                watch.judge(
                        topics, new Shortage(disk, roomBytes, true, heldBytes, LogHolders.NONE));
        return refused;
    }

    @Test
    void theLargestBacklogIsRefusedAtOnceAndASmallerOneIsNot() {
        add("flood", 6000, 0);
        add("orders", 2200, 0);
        add("busy", 9000, 9000);

        assertEquals(Set.of("flood"), judge(85_000));
    }

    @Test
    void aBacklogInASmallLogIsRefusedOnlyWhenItGrows() {
        add("orders", 500, 0);
        assertEquals(Set.of(), judge(0));

        add("orders", 100, 0);
        add("busy", 400, 400);
        assertEquals(Set.of(), judge(0));

        add("orders", 50, 0);
        assertEquals(Set.of("orders"), judge(0));
    }

    @Test
    void aFloodThatBeginsDuringTheShortageIsRefused() {
        judge(85_000);

        add("flood", 130, 0);

        assertEquals(Set.of("flood"), judge(85_000));
    }

    @Test
    void aFloodOfTimersIsRefusedThoughItsQueuesAreEmpty() {
        add("timers", 1, 1);
        judge(85_000);

        topics.put("timers", new Traffic(201, 2010, 1, 0));

        assertEquals(Set.of("timers"), judge(85_000));
    }

    @Test
    void aFloodOfTimersIsAcceptedAgainWhenHalfOfThemAreRead() {
        add("timers", 0, 0);
        judge(85_000);
        topics.put("timers", new Traffic(200, 2000, 0, 0));
        assertEquals(Set.of("timers"), judge(85_000));

        topics.put("timers", new Traffic(200, 2000, 90, 0));
        assertEquals(Set.of("timers"), judge(85_000));
        topics.put("timers", new Traffic(200, 2000, 110, 0));
        assertEquals(Set.of(), judge(85_000));
    }

    @Test
    void aFloodThatIsSpreadOverManyTopicsLeavesRoomForAQuietOne() {
        for (int round = 0; round < 100; round++) {
            for (int i = 0; i < 50; i++) {
                if (!refused.contains("flood" + i)) {
                    add("flood" + i, 2, 0);
                    roomBytes -= 20;
                }
            }
            add("orders", 1, 1);
            assertFalse(judge(0).contains("orders"));
        }
        assertEquals(50, refused.size());
        assertTrue(roomBytes >= 2000, () -> roomBytes + " bytes are left");
    }

    @Test
    void aTopicIsAcceptedAgainWhenHalfOfItsBacklogIsReadOrTheShortageEnds() {
        add("flood", 3000, 0);
        assertEquals(Set.of("flood"), judge(85_000));
        add("flood", 0, 1400);
        assertEquals(Set.of("flood"), judge(85_000));
        add("flood", 0, 200);
        assertEquals(Set.of(), judge(85_000));

        add("flood", 200, 0);
        assertEquals(Set.of("flood"), judge(85_000));
        watch.end();
        assertEquals(Set.of(), judge(85_000));
    }
}
