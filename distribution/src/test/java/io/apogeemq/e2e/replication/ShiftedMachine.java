package io.apogeemq.e2e.replication;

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
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/** A real machine whose clock shows another date. */
record ShiftedMachine(Machine real, long shiftMillis) implements Machine, Clock {
    @Override
    public Clock clock() {
        return this;
    }

    @Override
    public long millis() {
        return real.clock().millis() + shiftMillis;
    }

    @Override
    public long nanoTime() {
        return real.clock().nanoTime();
    }

    @Override
    public Loop loop(String name, Loop.Turn turn, Consumer<Throwable> onFailure) {
        return real.loop(name, turn, onFailure);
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
