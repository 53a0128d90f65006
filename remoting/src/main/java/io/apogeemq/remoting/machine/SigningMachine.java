package io.apogeemq.remoting.machine;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Server;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.tls.TlsServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/** A machine whose clients sign. Servers have no other way to ask each other, so none can forget it. */
record SigningMachine(Machine plain, Credentials credentials) implements Machine {
    @Override
    public Caller client(ConnectionListener listener) {
        return plain.client(listener).signingWith(credentials);
    }

    @Override
    public Clock clock() {
        return plain.clock();
    }

    @Override
    public Loop loop(String name, Loop.Turn turn, Consumer<Throwable> onFailure) {
        return plain.loop(name, turn, onFailure);
    }

    @Override
    public Workers workers(String name, int threads, int queueCapacity) {
        return plain.workers(name, threads, queueCapacity);
    }

    @Override
    public ScheduledExecutorService scheduler(String name) {
        return plain.scheduler(name);
    }

    @Override
    public Server server(
            ServerConfig config, ProcessorTable processors, ConnectionListener listener) {
        return plain.server(config, processors, listener);
    }

    @Override
    public Optional<TlsServer> tls() {
        return plain.tls();
    }

    @Override
    public Link.Port listen(String bindAddress, int port) throws IOException {
        return plain.listen(bindAddress, port);
    }

    @Override
    public Link connect(String address, Duration timeout) throws IOException {
        return plain.connect(address, timeout);
    }

    @Override
    public void knock(String address, Duration timeout) throws IOException {
        plain.knock(address, timeout);
    }
}
