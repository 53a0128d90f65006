package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.remoting.code.RequestRefused;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets a member handle one call at a time, as the proof of Raft assumes. Ratis checks a call under its lock, but logs the
 * entries later on other threads. So it could acknowledge an entry, and also vote for a candidate that lacks it.
 *
 * <p>A call that overlaps another is refused, because a queue would grow without a limit behind a hung disk.
 * No turn may include a call to another member.
 *
 * <p>Threads: safe for any thread that does not hold Ratis' lock.
 */
final class CallTurns {
    private static final String BUSY = "this controller has not finished an earlier call";

    private static final Duration BEFORE_REPEAT = Duration.ofMillis(10);

    interface Call<T> {
        T run() throws IOException;
    }

    private final Semaphore turn = new Semaphore(1);

    /**
     * The turn is free again before the result completes, so the caller's next call finds it free.
     *
     * @param call its future completes when all that it has changed is flushed
     */
    <T> CompletableFuture<T> take(Call<CompletableFuture<T>> call) throws IOException {
        if (!turn.tryAcquire()) {
            throw RequestRefused.busy(BUSY);
        }
        try {
            return call.run().whenComplete((result, failure) -> turn.release());
        } catch (IOException | RuntimeException e) {
            turn.release();
            throw e;
        }
    }

    /** Repeats a call to another member while that one refuses it for overlapping. */
    static <T> T repeatWhileBusy(Duration patience, Call<T> call) throws IOException {
        Deadline end = Deadline.after(patience, Clock.SYSTEM);
        while (true) {
            try {
                return call.run();
            } catch (IOException e) {
                if (!String.valueOf(e.getMessage()).endsWith(BUSY) || end.hasPassed()) {
                    throw e;
                }
                LockSupport.parkNanos(BEFORE_REPEAT.toNanos()); // an interrupt ends the next call
            }
        }
    }

    /** Returns when the calls that began before have ended. */
    void awaitEarlier(Duration patience) throws IOException {
        try {
            if (!turn.tryAcquire(patience.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(BUSY);
            }
            turn.release();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(BUSY);
        }
    }
}
