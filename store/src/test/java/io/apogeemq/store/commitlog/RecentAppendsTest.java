package io.apogeemq.store.commitlog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.TestSeed;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Records on their way from the append to the dispatch, past the log. */
class RecentAppendsTest {
    private static final int BYTES = 100;
    private static final int SLOTS = 1 << 14;

    private final RecentAppends recent = new RecentAppends();

    @Test
    void givesBackEveryFieldOfARecord() {
        for (int keyCount = 0; keyCount <= 5; keyCount++) {
            RecordKeys keys = keys(-7 - keyCount, keyCount);
            recent.add("topic" + keyCount, 65_535, 1L << 40, at(keyCount), 123, -5, keys);

            assertTrue(recent.find(at(keyCount)));

            assertEquals("topic" + keyCount, recent.topic());
            assertEquals(65_535, recent.queueId());
            assertEquals(1L << 40, recent.queueOffset());
            assertEquals(123, recent.recordBytes());
            assertEquals(-5, recent.storeTimestamp());
            RecordKeys found = new RecordKeys();
            recent.keysTo(0, found);
            assertEquals(-7 - keyCount, found.tagHash());
            assertEquals(keyCount, found.count());
            for (int i = 0; i < keyCount; i++) {
                assertEquals(keys.hash(i), found.hash(i));
            }
        }
    }

    @Test
    void findsARecordAgainUntilTheNextIsLookedFor() {
        add(1);
        add(2);

        assertTrue(recent.find(at(1)));
        assertTrue(recent.find(at(1)));
        assertTrue(recent.find(at(2)));
        assertFalse(recent.find(at(1)));
    }

    @Test
    void aRunEndsWhereAnythingButSizeAndKeysDiffers() {
        RecordKeys keys = keys(0, 1);
        recent.add("t", 0, 0, at(0), BYTES, 0, keys);
        recent.add("t", 0, 1, at(1), 2 * BYTES, 0, keys(5, 3));
        recent.add("other", 0, 2, at(3), BYTES, 0, keys);
        recent.add("other", 1, 3, at(4), BYTES, 0, keys);
        recent.add("other", 1, 5, at(5), BYTES, 0, keys);
        recent.add("other", 1, 6, at(7), BYTES, 0, keys);
        recent.add("other", 1, 7, at(8), BYTES, 1, keys);

        assertTrue(recent.find(at(0)));
        assertEquals(1, recent.following(10, Long.MAX_VALUE));
        assertEquals(0, recent.following(10, at(3) - 1));
        for (int number : new int[] {1, 3, 4, 5, 7, 8}) {
            assertTrue(recent.find(at(number)));
            assertEquals(0, recent.following(10, Long.MAX_VALUE), "record " + number);
        }
    }

    @Test
    void aRunGoesRoundTheEndOfTheRing() {
        for (int i = 0; i < SLOTS + 5; i++) {
            recent.add("t", 0, i, at(i), BYTES, 0, keys(i, 1));
            assertTrue(i > SLOTS - 3 || recent.find(at(i)));
        }

        assertTrue(recent.find(at(SLOTS - 2)));
        assertEquals(4, recent.following(4, Long.MAX_VALUE));
        assertEquals(6, recent.following(10, Long.MAX_VALUE));
        assertEquals(at(SLOTS + 4), recent.physicalOffset(6));
        assertEquals(SLOTS + 4, recent.tagHash(6));
    }

    @Test
    void doesNotHaveARecordWithManyKeys() {
        recent.add("topic", 0, 0, at(1), BYTES, 0, keys(0, 6));
        add(2);

        assertFalse(recent.find(at(1)));
        assertTrue(recent.find(at(2)));
    }

    @Test
    void takesNothingFromWhenItIsFullUntilItIsEmpty() {
        for (int i = 0; i <= SLOTS; i++) {
            add(i);
        }
        assertTrue(recent.find(at(SLOTS - 1)));
        add(SLOTS + 1);
        assertFalse(recent.find(at(SLOTS)));
        assertFalse(recent.find(at(SLOTS + 1)));

        add(SLOTS + 2);

        assertTrue(recent.find(at(SLOTS + 2)));
    }

    @Test
    void saysTheSameAsTheLogToAReaderOnAnotherThread() throws Exception {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        int records = 1_000_000;
        AtomicInteger written = new AtomicInteger();
        Thread writer =
                new Thread(
                        () -> {
                            for (int i = 0; i < records; i++) {
                                add(i);
                                written.setRelease(i + 1);
                            }
                        });
        writer.start();
        int found = 0;
        for (int i = 0; i < records; i += 1 + random.nextInt(3)) {
            while (written.getAcquire() <= i) {
                Thread.onSpinWait();
            }
            if (recent.find(at(i))) {
                found++;
                assertEquals(i, recent.queueOffset());
                assertEquals(i % 8, recent.queueId());
                assertEquals(-i, recent.storeTimestamp());
            }
        }
        writer.join();
        assertTrue(found >= SLOTS / 3, found + " of " + records); // the first ones were all taken
        assertFalse(recent.find(at(records)));
        add(records + 1);
        assertTrue(recent.find(at(records + 1)));
    }

    private void add(int number) {
        recent.add("topic", number % 8, number, at(number), BYTES, -number, keys(number, 1));
    }

    private static RecordKeys keys(long tagHash, int count) {
        RecordKeys keys = new RecordKeys();
        keys.restart(tagHash);
        for (int i = 0; i < count; i++) {
            keys.add(Integer.MAX_VALUE - i * 3);
        }
        return keys;
    }

    private static long at(int number) {
        return (long) number * BYTES;
    }
}
