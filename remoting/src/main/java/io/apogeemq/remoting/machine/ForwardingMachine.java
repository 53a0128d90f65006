package io.apogeemq.remoting.machine;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.common.config.Lockdown;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Server;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.tls.TlsServer;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.vitals.ProcessWatch;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/** Passes every call on to another machine. A subclass overrides what it changes. */
public abstract class ForwardingMachine implements Machine {
    private final Machine inner;

    protected ForwardingMachine(Machine inner) {
        this.inner = inner;
    }

    @Override
    public boolean readsAwaitDispatch() {
        return inner.readsAwaitDispatch();
    }

    @Override
    public Credentials credentials() {
        return inner.credentials();
    }

    @Override
    public Caller client(ConnectionListener listener) {
        return inner.client(listener);
    }

    @Override
    public Caller controlClient() {
        return inner.controlClient();
    }

    @Override
    public Caller routingClient(ConnectionListener listener) {
        return inner.routingClient(listener);
    }

    @Override
    public Caller clientFor(Connection peer) {
        return inner.clientFor(peer);
    }

    @Override
    public Clock clock() {
        return inner.clock();
    }

    @Override
    public Loop loop(String name, Loop.Turn turn, Consumer<Throwable> onFailure) {
        return inner.loop(name, turn, onFailure);
    }

    @Override
    public MemoryBudget budget() {
        return inner.budget();
    }

    @Override
    public long heapBytes() {
        return inner.heapBytes();
    }

    @Override
    public ProcessWatch watch() {
        return inner.watch();
    }

    @Override
    public long ioStallNanos() {
        return inner.ioStallNanos();
    }

    @Override
    public Workers workers(String name, int threads, int queueCapacity) {
        return inner.workers(name, threads, queueCapacity);
    }

    @Override
    public ScheduledExecutorService scheduler(String name) {
        return inner.scheduler(name);
    }

    @Override
    public Server server(
            ServerConfig config, ProcessorTable processors, ConnectionListener listener) {
        return inner.server(config, processors, listener);
    }

    @Override
    public Optional<TlsServer> tls() {
        return inner.tls();
    }

    @Override
    public Link.Port listen(String bindAddress, int port) throws IOException {
        return inner.listen(bindAddress, port);
    }

    @Override
    public Link connect(String address, Duration timeout) throws IOException {
        return inner.connect(address, timeout);
    }

    @Override
    public void knock(String address, Duration timeout) throws IOException {
        inner.knock(address, timeout);
    }

    @Override
    public Lockdown lockdown() {
        return inner.lockdown();
    }
}
