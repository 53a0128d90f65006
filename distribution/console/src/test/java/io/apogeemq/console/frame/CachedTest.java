package io.apogeemq.console.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.common.concurrent.Workers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CachedTest {
    private final Queue<Runnable> readings = new ArrayDeque<>();
    private final AtomicInteger reads = new AtomicInteger();
    private final Workers byHand =
            new Workers() {
                @Override
                public boolean tryExecute(Runnable task) {
                    return readings.add(task);
                }

                @Override
                public void execute(Runnable task) {
                    readings.add(task);
                }

                @Override
                public void close() {}
            };

    @Test
    void visitorsShareOneReadingAndGetTheLastValueWhileItIsSlow() {
        var cached = new Cached<>(Duration.ZERO, reads::incrementAndGet, any -> false, byHand);
        assertEquals(Optional.empty(), cached.soon());
        readings.remove().run();

        assertEquals(1, cached.get());
        assertEquals(1, cached.get());

        assertEquals(1, readings.size());
    }

    @Test
    void nobodyWaitsForALargeValueThatWasSlow() {
        var cached = new Cached<>(Duration.ZERO, reads::incrementAndGet, any -> true, byHand);
        assertEquals(Optional.empty(), cached.soon(), "the moment has passed");
        readings.remove().run();
        cached.amend(same -> same);

        Thread.currentThread().interrupt(); // a wait would throw
        try {
            assertEquals(1, cached.get());
        } finally {
            Thread.interrupted();
        }
    }

    @Test
    void aLargeValueThatWasSlowIsKeptLonger() {
        var cached = slowlyRead();

        cached.prepare();

        assertEquals(0, readings.size());
    }

    @Test
    void changesStartNoReadingsOfASlowValueSideBySide() {
        var cached = slowlyRead();

        for (int i = 0; i < 5; i++) {
            cached.forget();
            cached.prepare();
        }

        assertEquals(1, readings.size());
        readings.remove().run();
        assertEquals(3, cached.get(), "the first one, an outdated one, and one for all changes");
    }

    private Cached<Integer> slowlyRead() {
        var cached = new Cached<>(Duration.ZERO, reads::incrementAndGet, any -> true, byHand);
        assertEquals(Optional.empty(), cached.soon(), "the moment has passed");
        readings.remove().run();
        return cached;
    }

    @Test
    void aReadingFromBeforeAChangeIsNotKept() {
        var cached =
                new Cached<>(Duration.ofHours(1), reads::incrementAndGet, any -> false, byHand);
        cached.prepare();

        cached.forget();
        readings.remove().run();

        assertEquals(Optional.empty(), cached.soon());
        readings.remove().run();
        assertEquals(2, cached.get());
    }

    @Test
    void aChangeShowsAtOnceAndNobodyWaitsForTheNextReading() {
        var cached =
                new Cached<>(Duration.ofHours(1), reads::incrementAndGet, any -> false, byHand);
        cached.prepare();
        readings.remove().run();

        cached.amend(value -> value + 100);

        assertEquals(101, cached.get());
        readings.remove().run();
        assertEquals(2, cached.get());
    }

    @Test
    void aFailureIsKeptLikeAValue() {
        var cached =
                new Cached<>(
                        Duration.ofHours(1),
                        () -> 1 / reads.getAndIncrement(),
                        any -> false,
                        byHand);
        cached.prepare();
        readings.remove().run();

        assertThrows(ArithmeticException.class, cached::get);
        assertEquals(0, readings.size());
    }
}
