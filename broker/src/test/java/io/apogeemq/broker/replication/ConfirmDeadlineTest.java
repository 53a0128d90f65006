package io.apogeemq.broker.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.remoting.machine.Link;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConfirmDeadlineTest {
    private final ManualClock clock = new ManualClock();
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1);
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final CompletableFuture<Void> due = new CompletableFuture<>();

    /** Keeps the thread busy, so that deadlines stay in its queue. */
    @BeforeEach
    void holdThread() {
        CompletableFuture<Void> held = new CompletableFuture<>();
        thread.setRemoveOnCancelPolicy(true);
        thread.execute(
                () -> {
                    held.complete(null);
                    released.join();
                });
        held.join();
    }

    @AfterEach
    void endThread() {
        released.complete(null);
        thread.shutdown();
    }

    @Test
    void closeSendsShareADeadlineAndALaterOneMovesIt() {
        ConfirmDeadline deadline = deadline(Optional.of(thread));
        assertTrue(deadline.set());
        Runnable first = thread.getQueue().peek();

        clock.advanceMillis(1);
        assertTrue(deadline.set());
        assertSame(first, thread.getQueue().peek());

        clock.advanceMillis(5);
        assertTrue(deadline.set());
        assertNotSame(first, thread.getQueue().peek());
        assertEquals(1, thread.getQueue().size());

        clock.advanceMillis(9);
        assertTrue(deadline.isAhead());
        clock.advanceMillis(1);
        assertFalse(deadline.isAhead());
        released.complete(null);
        due.orTimeout(60, TimeUnit.SECONDS).join();
    }

    @Test
    void leavesItToTheSenderWithoutAnIoThread() {
        thread.shutdown();

        assertFalse(deadline(Optional.empty()).set());
        assertFalse(deadline(Optional.of(thread)).set());
    }

    private ConfirmDeadline deadline(Optional<ScheduledExecutorService> ioThread) {
        return new ConfirmDeadline(
                ConfirmDeadline.CONFIGURED,
                new UnusedLink(ioThread),
                clock,
                () -> due.complete(null));
    }

    private record UnusedLink(Optional<ScheduledExecutorService> ioThread) implements Link {
        @Override
        public int read(ByteBuffer into) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void write(ByteBuffer first, ByteBuffer second) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String peer() {
            return "127.0.0.1:1";
        }

        @Override
        public void close() {}
    }
}
