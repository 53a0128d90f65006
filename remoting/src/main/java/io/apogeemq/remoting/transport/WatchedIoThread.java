package io.apogeemq.remoting.transport;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An io thread that numbers its tasks and reads, so that others can see that it is stuck without waking it.
 * The observers keep the time. So the thread reads no clock, and a pause of the whole process is rarely taken
 * for a stall.
 *
 * <p>Threads: any may call {@link #stallNanos}.
 */
final class WatchedIoThread extends SingleThreadIoEventLoop {
    private static final long IDLE = 0;

    private record Sighting(long step, long firstNanos) {}

    private final AtomicLong step = new AtomicLong(IDLE); // written by this thread
    private long steps; // confined to this thread
    private volatile Sighting last = new Sighting(IDLE, 0); // a lost update only shortens a stall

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

    /** The time since a caller first saw the thread at its present step. */
    long stallNanos() {
        long now = System.nanoTime();
        long current = step.get();
        if (current == IDLE || isShuttingDown()) {
            return 0;
        }
        Sighting seen = last;
        if (seen.step() == current) {
            return Math.max(0, now - seen.firstNanos());
        }
        last = new Sighting(current, System.nanoTime());
        return 0;
    }
}
