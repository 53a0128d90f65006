package io.apogeemq.broker.archive.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.FailingTasks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No reader of the archive takes all threads or the whole cache. */
@Live
class FairShareTest {
    private final AtomicLong nanos = new AtomicLong();
    private final Clock clock =
            new Clock() {
                @Override
                public long millis() {
                    return 0;
                }

                @Override
                public long nanoTime() {
                    return nanos.get();
                }
            };
    private final Fetches fetches =
            new Fetches(new BoundedExecutor("test", 1, 4096), new FailingTasks(clock), clock);

    @AfterEach
    void stop() {
        fetches.close();
    }

    @Test
    void tenantsTakeTurnsAndOneFillsOnlyItsOwnQueue() {
        var begun = new CompletableFuture<Boolean>();
        var released = new CompletableFuture<Boolean>();
        List<String> order = new CopyOnWriteArrayList<>();
        var last =
                fetches.start("greedy", () -> begun.complete(true) && BrokerFixture.get(released));
        BrokerFixture.get(begun);
        for (int i = 0; i <= Fetches.QUEUED_PER_TENANT; i++) {
            last = fetches.start("greedy", () -> order.add("greedy"));
        }
        var other = fetches.start("other", () -> order.add("other"));

        assertTrue(last.isCompletedExceptionally());
        released.complete(true);
        BrokerFixture.get(other);
        assertEquals(1, order.indexOf("other"));
    }

    @Test
    void aTenantEvictsOnlyItsOwnRunsWhileItHasMost() {
        Run modest = run("other", 0);
        var cache = new RunCache(() -> 12 * modest.bytes);
        cache.add(modest);

        for (int i = 0; i < 100; i++) {
            cache.add(run("greedy", i));
        }

        assertSame(modest, cache.findOrNull(modest.queue, 0));
        assertEquals(12 * modest.bytes, cache.bytes());
        assertTrue(cache.hasRoomAhead(run("other", 1)));
        assertFalse(cache.hasRoomAhead(run("greedy", 100)));
    }

    @Test
    void aQueueReadsAheadNoMoreThanItsShare() {
        var cache = new RunCache(() -> 30L * Run.BYTES);
        for (int queueId = 1; queueId < 4; queueId++) {
            cache.add(Run.gap(new Run.Queue("T", "T", queueId), 0, 0, 1));
        }
        List<Integer> ahead = new ArrayList<>();

        for (int i = 0; i < 5; i++) {
            Run awaited = cache.add(run("T", i));
            awaited.wasAwaited = true;
            ahead.add(cache.noteRead(awaited));
        }

        assertEquals(List.of(0, 2, 5, 5, 5), ahead);
    }

    @Test
    void figuresDoWithoutTheArchiveForAWhileAfterAWaitInVain() {
        Fetches.Call<String> slowFailure =
                () -> {
                    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
                    throw new IOException("down");
                };
        assertEquals("unknown", fetches.callOr("unknown", "T", slowFailure));
        assertEquals("unknown", fetches.callOr("unknown", "T", () -> "known"));

        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        assertEquals("known", fetches.callOr("unknown", "T", () -> "known"));
    }

    private static Run run(String tenant, long from) {
        return Run.gap(new Run.Queue(tenant, tenant, 0), 0, from, from + 1);
    }
}
