package io.apogeemq.broker.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Slow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The table of half messages. */
@Slow
class HalfMessagesTest {
    private static final int SEEDS = 50;
    private static final int STEPS = 60_000;

    @Test
    void equalsASortedMap() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            compareWithSortedMap(new SplittableRandom(seed), "seed " + seed);
        }
    }

    private static void compareWithSortedMap(SplittableRandom random, String seed) {
        HalfMessages halves = new HalfMessages();
        TreeMap<Long, HalfState> model = new TreeMap<>();
        TreeSet<Long> open = new TreeSet<>();
        TreeSet<Long> unrecorded = new TreeSet<>();
        int rate = 1 + random.nextInt(10);
        long next = 0;
        for (int i = 0; i < STEPS; i++) {
            if (random.nextInt(10) < rate) { // two io threads can add in either order
                boolean isSwapped = random.nextInt(4) == 0;
                halves.add(isSwapped ? next + 1 : next);
                halves.add(isSwapped ? next : next + 1);
                for (int k = 0; k < 2; k++) {
                    model.put(next, HalfState.OPEN);
                    open.add(next++);
                }
            } else if (!open.isEmpty()) {
                long wanted = Math.max(0, open.first() + random.nextInt(40) - 5);
                HalfState expected = model.getOrDefault(wanted, HalfState.UNKNOWN);
                HalfState found = halves.claim(wanted);
                boolean isForgotten = found == HalfState.ENDED && wanted < open.first();
                assertTrue(found == expected || isForgotten, seed + ": " + found);
                if (expected == HalfState.OPEN && random.nextInt(5) == 0) {
                    halves.release(wanted);
                } else if (expected == HalfState.OPEN) {
                    HalfState how =
                            random.nextBoolean() ? HalfState.COMMITTED : HalfState.ROLLED_BACK;
                    halves.finish(wanted, how, 0);
                    model.put(wanted, how);
                    open.remove(wanted);
                    unrecorded.add(wanted);
                }
            }
            if (random.nextInt(100) == 0) {
                long from = open.isEmpty() ? 0 : open.first() + random.nextInt(20);
                Long following = open.ceiling(from);
                assertEquals(
                        following == null ? HalfMessages.NONE : following,
                        halves.nextOpen(from),
                        seed);
                long[] ended = halves.takeEnded(0).queueOffsets();
                Arrays.sort(ended);
                assertEquals(
                        new ArrayList<>(unrecorded), Arrays.stream(ended).boxed().toList(), seed);
                unrecorded.clear();
                assertEquals(open.size(), halves.openCount(), seed);
                assertEquals(open.isEmpty() ? next : open.first(), halves.firstUnrecorded(), seed);
            }
        }
    }

    @Test
    void letsOneThreadDecide() throws InterruptedException {
        int messages = 20_000;
        HalfMessages halves = new HalfMessages();
        for (int i = 0; i < messages; i++) {
            halves.add(i);
        }
        AtomicInteger ended = new AtomicInteger();
        CountDownLatch start = new CountDownLatch(1);
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Thread thread =
                    new Thread(
                            () -> {
                                awaitUninterrupted(start);
                                for (int at = 0; at < messages; at++) {
                                    if (halves.claim(at) == HalfState.OPEN) {
                                        halves.finish(at, HalfState.COMMITTED, 0);
                                        ended.incrementAndGet();
                                    }
                                }
                            });
            thread.start();
            threads.add(thread);
        }
        start.countDown();
        for (Thread thread : threads) {
            thread.join();
        }

        assertEquals(messages, ended.get());
        assertEquals(0, halves.openCount());
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void isFullWhenTooManyAreOpen() {
        HalfMessages halves = new HalfMessages();
        for (int i = 0; i < HalfMessages.MOST_OPEN; i++) {
            assertTrue(halves.hasRoom());
            halves.add(i);
        }

        assertFalse(halves.hasRoom());
        halves.claim(5);
        halves.finish(5, HalfState.ROLLED_BACK, 0);
        assertTrue(halves.hasRoom());
    }
}
