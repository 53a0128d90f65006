package io.apogeemq.broker.pull;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.read.QueueRead.Later;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The boundary of a pull or pop that goes on outside its first call, where nobody else would answer it. */
public final class Reads {
    private static final Logger log = LoggerFactory.getLogger(Reads.class);

    /** A pull or a pop, as far as {@link #await} has to know it. */
    public interface Reader {
        /** What it reads, for the log. */
        Object what();

        /** On a thread that may wait for the disk. */
        void readBlocking();

        /** On the io thread. */
        void readAgain();

        /** On the io thread, after a wait that has brought no news. */
        void stillLater(Later later);
    }

    private Reads() {}

    /**
     * Waits for what a read lacks, and holds no thread meanwhile. A failed fetch is the answer.
     *
     * @param longest for a fetch; the other causes have their own short pause
     */
    public static void await(
            Later later, Duration longest, Executor coldRead, Reply reply, Reader reader) {
        var ioThread = reply.connection().ioThread();
        Runnable ifLate = () -> reader.stillLater(later);
        switch (later.cause()) {
            case DISK -> continueOn(coldRead, reply, reader.what(), reader::readBlocking);
            case FETCH ->
                    afterFetch(
                            later.fetched(), longest, ioThread, reply, reader::readAgain, ifLate);
            case ENTRIES, REPAIR, READER -> {
                reply.markLongPolling();
                Executor afterPause =
                        task ->
                                ioThread.schedule(
                                        task, later.cause().pauseMillis, TimeUnit.MILLISECONDS);
                continueOn(afterPause, reply, reader.what(), ifLate);
            }
        }
    }

    /**
     * Continues a read on a thread that may wait for the disk.
     *
     * @param what is read, for the log
     */
    public static void continueOn(Executor coldRead, Reply reply, Object what, Runnable work) {
        Runnable answering =
                () -> {
                    try {
                        work.run();
                    } catch (RuntimeException e) {
                        fail(reply, what, e);
                    }
                };
        if (!reply.continueOn(coldRead, answering)) {
            reply.fail(
                    ResponseCode.SYSTEM_BUSY,
                    "[OVERLOAD]system busy: too many reads wait for the disk, try again later");
        }
    }

    /**
     * Continues a read when the archive has answered, and holds no thread until then. A failure of the
     * archive is the answer.
     *
     * @param ifLate runs in place of {@code work} if the archive takes longer
     */
    public static void afterFetch(
            CompletableFuture<?> fetched,
            Duration longest,
            Executor next,
            Reply reply,
            Runnable work,
            Runnable ifLate) {
        var isRejected = new AtomicBoolean();
        Executor later =
                task ->
                        fetched.copy()
                                .orTimeout(longest.toNanos(), TimeUnit.NANOSECONDS)
                                .whenComplete(
                                        (result, failure) -> {
                                            try {
                                                next.execute(task);
                                            } catch (RejectedExecutionException e) {
                                                isRejected.set(true);
                                                task.run(); // it gives back what the wait was
                                                // charged
                                            }
                                        });
        Runnable continuing =
                () -> {
                    if (isRejected.get()) {
                        failAsLate(reply);
                    } else if (fetched.isDone()) {
                        Later.after(fetched).throwIfFailed();
                        work.run();
                    } else {
                        ifLate.run();
                    }
                };
        continueOn(later, reply, "after a fetch", continuing);
    }

    public static void failAsLate(Reply reply) {
        reply.fail(ResponseCode.SYSTEM_BUSY, Later.Cause.FETCH.why);
    }

    public static void fail(Reply reply, Object what, RuntimeException cause) {
        if (cause instanceof RequestRefused refusal) {
            reply.fail(refusal);
        } else if (cause instanceof MqException busy && busy.category() == ErrorCategory.BUSY) {
            reply.fail(ResponseCode.SYSTEM_BUSY, busy.getMessage());
        } else {
            log.error("a read failed with an internal error read={}", what, cause);
            reply.fail(
                    ResponseCode.SYSTEM_ERROR,
                    "internal error while reading; the broker's log has the cause");
        }
    }
}
