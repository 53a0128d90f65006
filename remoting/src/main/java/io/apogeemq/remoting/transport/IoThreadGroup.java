package io.apogeemq.remoting.transport;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.concurrent.Executor;

/** Io threads that take new connections in turn, except those that hang. Threads: safe for any thread. */
final class IoThreadGroup extends MultiThreadIoEventLoopGroup {
    /** Clients give up after this time. */
    private static final long HUNG_NANOS = Duration.ofSeconds(3).toNanos();

    IoThreadGroup(String name, int threads, IoHandlerFactory handlers) {
        super(threads, new DefaultThreadFactory(name, true), handlers);
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... args) {
        return new WatchedIoThread(this, executor, handlers);
    }

    @Override
    public IoEventLoop next() {
        IoEventLoop thread = super.next();
        for (int i = 1; i < executorCount() && stallNanos(thread) >= HUNG_NANOS; i++) {
            thread = super.next();
        }
        return thread;
    }

    long longestStallNanos() {
        long longest = 0;
        for (EventExecutor thread : this) {
            longest = Math.max(longest, stallNanos(thread));
        }
        return longest;
    }

    boolean areAllHung() {
        boolean all = true;
        for (EventExecutor thread : this) {
            all &= stallNanos(thread) >= HUNG_NANOS;
        }
        return all;
    }

    private static long stallNanos(EventExecutor thread) {
        return ((WatchedIoThread) thread).stallNanos();
    }
}
