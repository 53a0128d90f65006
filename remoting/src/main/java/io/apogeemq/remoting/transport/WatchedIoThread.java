package io.apogeemq.remoting.transport;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An io thread that numbers its tasks and reads, so that others can see that it is stuck without waking it.
 * The observers keep the time. So the thread reads no clock, and a pause of the whole process counts
 * for little.
 *
 * <p>Threads: any may call {@link #stallNanos}.
 */
final class WatchedIoThread extends SingleThreadIoEventLoop {
    private static final long IDLE = 0;

    /** The most that the time between two looks counts. */
    private static final long MAX_GAP_NANOS = Duration.ofMillis(1200).toNanos();

    private record Sighting(long step, long atNanos, long stallNanos) {}

    private final AtomicLong step = new AtomicLong(IDLE); // written by this thread
    private long steps; // confined to this thread
    private volatile Sighting last =
            new Sighting(IDLE, 0, 0); // a lost update only shortens a stall

    WatchedIoThread(IoEventLoopGroup parent, Executor executor, IoHandlerFactory handlers) {
        super(parent, executor, handlers);
    }

    /** Call on the thread before work that a socket has caused. Hot: one store without a fence. */
    static void beginStep(Executor ioThread) {
        if (ioThread instanceof WatchedIoThread watched) {
            watched.step.lazySet(++watched.steps);
        }
    }

    @Override
    protected Runnable pollTask() {
        beginStep(this);
        return super.pollTask();
    }

    @Override
    protected int runIo() {
        step.lazySet(IDLE);
        return super.runIo();
    }

    /** For how long callers have seen the thread at its present step. */
    long stallNanos() {
        long now = System.nanoTime();
        long current = step.get();
        if (current == IDLE || isShuttingDown()) {
            return 0;
        }
        Sighting seen = last;
        long gap = Math.max(0, Math.min(now - seen.atNanos(), MAX_GAP_NANOS));
        long stall = seen.step() == current ? seen.stallNanos() + gap : 0;
        last = new Sighting(current, now, stall);
        return stall;
    }
}
