package io.apogeemq.broker.send.dedup;

import static io.apogeemq.broker.send.dedup.RecentKeys.NONE;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.concurrent.ManualClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The table of fingerprints, against a list of the newest entries. */
@Live
class RecentKeysTest {
    private static final int CAPACITY = 16;
    private static final long MINUTE = 60_000;

    private final ManualClock clock = new ManualClock();
    private final long[] tickets = new long[4];

    private record Entry(long fingerprint, long offset) {}

    @Test
    void knowsExactlyTheNewestEntriesAlsoWhenTheirNumbersPass32Bits() {
        long seed = TestSeed.get();
        System.out.println("RecentKeysTest -Dseed=" + seed);
        Random random = new Random(seed);
        long[] known = random.longs(60).map(it -> it & 0x3_0000_00FFL | 1).toArray(); // 4 buckets
        for (long firstNumber : new long[] {1L << 30, (1L << 31) - 500, (1L << 32) - 500}) {
            RecentKeys keys = new RecentKeys(CAPACITY, clock, firstNumber);
            int capacity = CAPACITY;
            Deque<Entry> newestFirst = new ArrayDeque<>();
            for (long offset = 20; offset > 10; offset--) {
                long fingerprint = known[random.nextInt(known.length)];
                assertTrue(keys.addOlder(fingerprint, offset, clock.millis()));
                if (find(newestFirst, fingerprint) == NONE) {
                    newestFirst.addLast(new Entry(fingerprint, offset));
                }
            }
            for (long offset = 100; offset < 3000; offset++) {
                long[] one = {known[random.nextInt(known.length)]};
                long[] found = {find(newestFirst, one[0])};
                assertEquals(found[0], keys.find(one[0]));
                assertEquals(found[0] == NONE, keys.claimIfUnknown(one, 1, tickets));
                assertTrue(found[0] == NONE || keys.claimIfUnchanged(one, found, 1, tickets));
                if (newestFirst.size() == capacity) {
                    newestFirst.removeLast();
                }
                if (random.nextInt(4) == 0) {
                    keys.release(tickets, 1);
                } else {
                    if (random.nextInt(50) == 0) { // while a ticket is held
                        capacity = CAPACITY / 2 << random.nextInt(3);
                        keys.resize(capacity);
                    }
                    keys.settle(tickets, 1, new long[] {offset}, clock.millis());
                    newestFirst.addFirst(new Entry(one[0], offset));
                    while (newestFirst.size() > capacity) {
                        newestFirst.removeLast();
                    }
                }
            }
        }
    }

    private static long find(Deque<Entry> newestFirst, long fingerprint) {
        return newestFirst.stream()
                .filter(it -> it.fingerprint == fingerprint)
                .mapToLong(Entry::offset)
                .findFirst()
                .orElse(NONE);
    }

    @Test
    void countsOnlyWhatItForgetsBeforeItsTime() {
        RecentKeys keys = new RecentKeys(CAPACITY, clock);
        for (int i = 1; i <= CAPACITY + 3; i++) {
            keys.add(i, i, clock.millis() + MINUTE);
        }
        assertEquals(3, keys.forgottenEarly());
        assertFalse(keys.addOlder(99, 0, clock.millis()));

        clock.advanceMillis(2 * MINUTE);
        keys.add(100, 100, clock.millis() + MINUTE);

        assertEquals(3, keys.forgottenEarly());
        assertEquals(NONE, keys.find(CAPACITY));
    }

    @Test
    void aBatchIsClaimedWholeOrNotAtAll() {
        RecentKeys keys = new RecentKeys(CAPACITY, clock);
        keys.add(3, 30, clock.millis());

        assertFalse(keys.claimIfUnknown(new long[] {1, 2, 3}, 3, tickets));
        assertFalse(keys.claimIfUnknown(new long[] {1, 2, 1}, 3, tickets));
        assertFalse(keys.claimIfUnchanged(new long[] {1, 3}, new long[] {NONE, NONE}, 2, tickets));
        assertTrue(keys.claimIfUnknown(new long[] {1, 2}, 2, tickets));
    }

    @Test
    void aSecondSendWaitsForTheOutcomeOfTheFirst() throws Exception {
        RecentKeys keys = new RecentKeys(CAPACITY, clock);
        assertTrue(keys.claimIfUnknown(new long[] {1}, 1, tickets));
        assertFalse(keys.claimIfUnknown(new long[] {1}, 1, new long[1]));
        FutureTask<Long> afterRefusal = waitingFor(keys, 1);
        keys.release(tickets, 1);
        assertEquals(NONE, afterRefusal.get(30, TimeUnit.SECONDS));

        assertTrue(keys.claimIfUnknown(new long[] {1}, 1, tickets));
        FutureTask<Long> afterAppend = waitingFor(keys, 1);
        keys.settle(tickets, 1, new long[] {1L << 40}, clock.millis());
        assertEquals(1L << 40, afterAppend.get(30, TimeUnit.SECONDS));
    }

    private static FutureTask<Long> waitingFor(RecentKeys keys, long fingerprint) {
        FutureTask<Long> lookUp = new FutureTask<>(() -> keys.find(fingerprint));
        Thread thread = new Thread(lookUp);
        thread.start();
        await().atMost(Duration.ofSeconds(30))
                .until(() -> thread.getState() == Thread.State.WAITING);
        return lookUp;
    }
}
