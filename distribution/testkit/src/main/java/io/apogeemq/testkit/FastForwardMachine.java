package io.apogeemq.testkit;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.machine.Link;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Server;
import io.apogeemq.remoting.server.ServerConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/**
 * A real machine whose time of day can be set forward. Its monotonic time stays real: heartbeats,
 * locks and timeouts are measured by that.
 *
 * <p>Threads: safe for any thread.
 */
final class FastForwardMachine implements Machine, Clock {
    private static final Duration MAX_LEAD = Duration.ofDays(3653);

    private final Machine real;
    private final List<Loop> loops = new CopyOnWriteArrayList<>();
    private volatile long leadMillis; // written under this

    FastForwardMachine(Machine real) {
        this.real = real;
    }

    /** Sets the clock forward, and wakes the loops, which may sleep until a time that has now come. */
    synchronized void advance(Duration time) {
        if (time.isNegative() || time.compareTo(MAX_LEAD.minusMillis(leadMillis)) > 0) {
            throw new IllegalArgumentException(
                    "the clock can't be advanced by '"
                            + time
                            + "': it only goes forward, by ten years in all");
        }
        leadMillis = leadMillis + time.toMillis();
        loops.forEach(Loop::wake);
    }

    @Override
    public Clock clock() {
        return this;
    }

    @Override
    public long millis() {
        return real.clock().millis() + leadMillis;
    }

    @Override
    public long nanoTime() {
        return real.clock().nanoTime();
    }

    @Override
    public Loop loop(String name, Loop.Turn turn, Consumer<Throwable> onFailure) {
        Loop loop = real.loop(name, turn, onFailure);
        loops.add(loop);
        return loop;
    }

    @Override
    public Workers workers(String name, int threads, int queueCapacity) {
        return real.workers(name, threads, queueCapacity);
    }

    @Override
    public ScheduledExecutorService scheduler(String name) {
        return real.scheduler(name);
    }

    @Override
    public Caller client(ConnectionListener listener) {
        return real.client(listener);
    }

    @Override
    public Server server(
            ServerConfig config, ProcessorTable processors, ConnectionListener listener) {
        return real.server(config, processors, listener);
    }

    @Override
    public Link.Port listen(String bindAddress, int port) throws IOException {
        return real.listen(bindAddress, port);
    }

    @Override
    public Link connect(String address, Duration timeout) throws IOException {
        return real.connect(address, timeout);
    }
}
