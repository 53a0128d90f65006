package io.apogeemq.remoting.machine;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.common.config.Lockdown;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.Guard;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Server;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.tls.TlsServer;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.remoting.vitals.ProcessWatch;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;

/**
 * What a server gets from the machine that it runs on: time, threads and the network. The simulation
 * of a cluster has its own, so servers start no thread and wait for nothing in any other way.
 *
 * <p>Threads: safe for any thread.
 */
public interface Machine extends Loops {
    /** The real machine; the io threads belong to the caller. */
    static Machine of(EventLoops ioThreads) {
        return of(ioThreads, Clock.SYSTEM);
    }

    /** The real machine with another time of day. */
    static Machine of(EventLoops ioThreads, Clock clock) {
        return new RealMachine(ioThreads, clock);
    }

    /** This machine for a server that signs all its requests; without credentials, this itself. */
    default Machine signingWith(Credentials own) {
        return own.isPresent() ? new SigningMachine(this, own) : this;
    }

    /** This machine for a broker in a test, on which {@link #readsAwaitDispatch} holds. */
    default Machine awaitingDispatch() {
        return new ForwardingMachine(this) {
            @Override
            public boolean readsAwaitDispatch() {
                return true;
            }
        };
    }

    /** Whether a broker may block its io threads so that each request sees all acknowledged messages. */
    default boolean readsAwaitDispatch() {
        return false;
    }

    /** With which its clients sign. */
    default Credentials credentials() {
        return Credentials.NONE;
    }

    Clock clock();

    /** What peers may make this process keep. */
    MemoryBudget budget();

    /** The heap by which tables of a fixed size are sized. */
    default long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /** What this process notices about itself. */
    ProcessWatch watch();

    /**
     * The longest time for which one of the clients' io threads has been stuck in its current work; 0
     * if none is. Never blocks. It is as exact as the interval between the calls.
     */
    default long ioStallNanos() {
        return 0;
    }

    /** A pool of threads with a bounded queue. */
    Workers workers(String name, int threads, int queueCapacity);

    /** The access control of a server on this machine; see {@link Guard#Guard}. */
    default Guard guard(
            AccessConfig config, BooleanSupplier isLogOnly, String server, String cluster) {
        return new Guard(
                config,
                isLogOnly,
                server,
                cluster,
                clock(),
                tls(),
                lockdown(),
                queued -> workers("audit", 1, queued));
    }

    /** What all servers on this machine have given up. */
    default Lockdown lockdown() {
        return new Lockdown();
    }

    /** One thread for short tasks. */
    ScheduledExecutorService scheduler(String name);

    /** A client with connections of its own. */
    Caller client(ConnectionListener listener);

    default Caller client() {
        return client(ConnectionListener.NONE);
    }

    /** A client for calls to controllers, on {@link EventLoops#control}. */
    default Caller controlClient() {
        return client();
    }

    /** A client for calls to NameServers, on {@link EventLoops#routing}. */
    default Caller routingClient(ConnectionListener listener) {
        return client(listener);
    }

    /** A client that asks for this peer of a server. Its sockets count towards the limit of connections. */
    default Caller clientFor(Connection peer) {
        return client();
    }

    /** A server, not yet started. */
    Server server(ServerConfig config, ProcessorTable processors, ConnectionListener listener);

    /** What the ports offer of TLS; empty on a machine that has none, such as a simulated one. */
    default Optional<TlsServer> tls() {
        return Optional.empty();
    }

    /** Opens a port for links. */
    Link.Port listen(String bindAddress, int port) throws IOException;

    /**
     * Opens a link to {@code host:port}.
     *
     * @throws ConnectException if nobody listens there
     */
    Link connect(String address, Duration timeout) throws IOException;

    /** Connects to a port and leaves at once. Fails like {@link #connect}. */
    default void knock(String address, Duration timeout) throws IOException {
        connect(address, timeout).close();
    }

    /** Whether a port accepts connections. Blocks. */
    default boolean isAccepted(String address, Duration timeout) {
        try {
            knock(address, timeout);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether a port refuses connections: then its process has ended. Blocks. */
    default boolean isRefused(String address, Duration timeout) {
        try {
            knock(address, timeout);
            return false;
        } catch (ConnectException e) {
            return true;
        } catch (IOException e) {
            return false; // no answer is no proof
        }
    }
}
