package io.apogeemq.broker.feature;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.FailingTasks;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@Live
class PeriodicTasksTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration OFTEN = Duration.ofMillis(100);

    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private final BoundedExecutor admin = new BoundedExecutor("admin", 4, 1000);
    private final FailingTasks failing = new FailingTasks(Clock.SYSTEM);
    private final PeriodicTasks tasks = new PeriodicTasks(scheduler, admin, failing);
    private final AtomicInteger runs = new AtomicInteger();

    @AfterEach
    void stop() {
        scheduler.shutdownNow();
        admin.close();
    }

    @Test
    void eachTaskKeepsItsInterval() {
        List<Integer> order = new CopyOnWriteArrayList<>();
        for (int millis : new int[] {20, 30}) {
            tasks.add("task", Duration.ofMillis(millis), Runnable::run, () -> order.add(millis));
        }

        tasks.start();

        await().atMost(TIMEOUT).until(() -> order.size() >= 7);
        assertEquals(List.of(20, 30, 20, 20, 30, 20, 30), List.copyOf(order).subList(0, 7));
    }

    @Test
    void aTaskThatBlocksHoldsUpNoOther() {
        var next = new CompletableFuture<Void>();
        tasks.add("blocks", OFTEN, admin, next::join);
        tasks.add("next", OFTEN, admin, () -> next.complete(null));

        tasks.start();

        await().atMost(TIMEOUT).until(next::isDone);
    }

    @Test
    void aTaskThatThrowsIsListedAndHoldsUpNoOther() {
        Runnable throwing =
                () -> {
                    throw new IllegalStateException("meant to be logged");
                };
        tasks.add("on-scheduler", OFTEN, Runnable::run, throwing);
        tasks.add("on-admin", OFTEN, admin, throwing);
        tasks.add("next", OFTEN, admin, runs::incrementAndGet);

        tasks.start();

        await().atMost(TIMEOUT).until(() -> runs.get() >= 2 && failing.problems().size() == 2);
        assertEquals(Set.of("on-scheduler", "on-admin"), failing.problems().keySet());
    }

    @Test
    void aCheckRunsWhenItIsAskedToAndThenAtItsDeadlines() {
        Runnable now =
                tasks.addCheck("check", () -> runs.incrementAndGet() < 3 ? 1 : Long.MAX_VALUE);

        now.run(); // without a start, nothing else runs it

        await().atMost(TIMEOUT).until(() -> runs.get() == 3);
    }
}
