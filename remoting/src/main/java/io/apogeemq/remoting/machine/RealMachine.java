package io.apogeemq.remoting.machine;

import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Daemons;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.common.config.Lockdown;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.client.HostNames;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.Server;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.tls.TlsClient;
import io.apogeemq.remoting.tls.TlsServer;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.remoting.vitals.ProcessWatch;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;

/** A clock, the threads of the JVM, and sockets. */
record RealMachine(EventLoops ioThreads, Clock clock) implements Machine {

    @Override
    public Loop loop(String name, Loop.Turn turn, Consumer<Throwable> onFailure) {
        return ioThreads.background().loop(name, turn, onFailure);
    }

    @Override
    public MemoryBudget budget() {
        return ioThreads.budget();
    }

    @Override
    public ProcessWatch watch() {
        return ioThreads.watch();
    }

    @Override
    public long ioStallNanos() {
        return ioThreads.stallNanos();
    }

    @Override
    public Workers workers(String name, int threads, int queueCapacity) {
        return new BoundedExecutor(
                name, threads, queueCapacity, e -> watch().tasks().failedOnce(name, e));
    }

    @Override
    public ScheduledExecutorService scheduler(String name) {
        ScheduledThreadPoolExecutor scheduler =
                new ScheduledThreadPoolExecutor(1, Daemons.named(name));
        scheduler.setRemoveOnCancelPolicy(true);
        return scheduler;
    }

    @Override
    public RemotingClient client(ConnectionListener listener) {
        return new RemotingClient(
                ClientConfig.DEFAULT.withTls(ioThreads.clientTls()),
                ioThreads,
                ProcessorTable.NONE,
                listener);
    }

    @Override
    public Caller controlClient() {
        return new RealMachine(ioThreads.control(), clock).client();
    }

    @Override
    public Caller routingClient(ConnectionListener listener) {
        return new RealMachine(ioThreads.routing(), clock).client(listener);
    }

    @Override
    public Caller clientFor(Connection peer) {
        return client(ConnectionListener.NONE)
                .child((EventLoop) peer.ioThread(), ProcessorTable.NONE);
    }

    @Override
    public Server server(
            ServerConfig config, ProcessorTable processors, ConnectionListener listener) {
        return new RemotingServer(config, ioThreads, processors, listener);
    }

    @Override
    public Optional<TlsServer> tls() {
        return Optional.of(ioThreads.tls());
    }

    @Override
    public Link.Port listen(String bindAddress, int port) throws IOException {
        var address = new InetSocketAddress(bindAddress, port);
        return ioThreads.transport() == EventLoops.Transport.EPOLL
                ? EpollLink.listen(address, ioThreads)
                : SocketLink.listen(address, ioThreads.tls());
    }

    @Override
    public Link connect(String address, Duration timeout) throws IOException {
        Optional<TlsClient> tls = ioThreads.tlsClient();
        return tls.isPresent()
                ? TlsLink.connect(resolve(address), tls.get(), timeout)
                : SocketLink.connect(resolve(address), timeout);
    }

    /** Without a handshake, which a frozen process would not answer. */
    @Override
    public void knock(String address, Duration timeout) throws IOException {
        SocketLink.connect(resolve(address), timeout).close();
    }

    private static InetSocketAddress resolve(String address) throws IOException {
        try {
            HostAndPort peer = HostAndPort.parse(address);
            return new InetSocketAddress(HostNames.OF_PROCESS.lookUp(peer.host()), peer.port());
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public Lockdown lockdown() {
        return ioThreads.lockdown();
    }
}
