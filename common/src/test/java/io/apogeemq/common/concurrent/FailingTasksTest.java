package io.apogeemq.common.concurrent;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FailingTasksTest {
    private static final String SINCE = " since=1970-01-01T00:00:00Z)";

    private final ManualClock clock = new ManualClock(0);
    private final FailingTasks tasks = new FailingTasks(clock);

    @Test
    void listsATaskUntilItSucceeds() {
        tasks.failed("save", new IOException("not saved", new IOException("disk")));
        clock.advance(Duration.ofDays(1));

        assertEquals(
                Map.of(
                        "save",
                        "java.io.IOException: not saved: java.io.IOException: disk (failures=1"
                                + SINCE),
                tasks.problems());
        tasks.succeeded("save");
        assertEquals(Map.of(), tasks.problems());
        tasks.failed("save", "again");
        assertEquals(
                Map.of("save", "again (failures=1 since=1970-01-02T00:00:00Z)"), tasks.problems());
    }

    @Test
    void keepsATaskThatFailsEveryOtherTime() {
        for (int i = 0; i < 20; i++) {
            tasks.failed("save", "disk");
            tasks.succeeded("save");
            clock.advance(Duration.ofSeconds(1));
        }

        assertEquals(Map.of("save", "disk (failures=20" + SINCE), tasks.problems());
        clock.advance(Duration.ofSeconds(9));
        assertEquals(Map.of(), tasks.problems());
    }

    @Test
    void keepsAnEndedThreadWhenATaskOfTheSameNameSucceeds() {
        tasks.ended("archive", new UnsatisfiedLinkError("no zstd"));
        Map<String, String> atFirst = tasks.problems();

        tasks.succeeded("archive");
        clock.advance(Duration.ofDays(1));

        assertEquals(atFirst, tasks.problems());
    }

    @Test
    void listsALoopThatAnErrorHasEnded() throws Exception {
        CompletableFuture<Throwable> handled = new CompletableFuture<>();
        Loop.Turn broken =
                () -> {
                    throw new AssertionError("bug");
                };
        tasks.watch("save", () -> "");

        try (Loop loop = tasks.watching(Loops.threads()).loop("save", broken, handled::complete)) {
            loop.start();
            handled.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }

        assertEquals(
                Map.of(
                        "save",
                        "the thread has ended, restart the server: java.lang.AssertionError: bug (failures=1"
                                + SINCE),
                tasks.problems());
    }
}
