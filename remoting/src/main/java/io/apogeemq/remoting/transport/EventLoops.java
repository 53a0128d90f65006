package io.apogeemq.remoting.transport;

import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.concurrent.SharedThreads;
import io.apogeemq.common.config.Lockdown;
import io.apogeemq.remoting.balancer.Balancers;
import io.apogeemq.remoting.protocol.inspect.Refused.Stake;
import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.remoting.tls.TlsClient;
import io.apogeemq.remoting.tls.TlsServer;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.vitals.ProcessWatch;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.uring.IoUring;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.channel.uring.IoUringServerSocketChannel;
import io.netty.channel.uring.IoUringSocketChannel;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.internal.PlatformDependent;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The io threads of a process and their transport, TLS included, shared by servers and clients.
 *
 * <p>A broker's clients can keep these threads busy, and its disk can block them. What must go on meanwhile
 * runs on {@link #control} or {@link #routing}.
 *
 * <p>Threads: safe for any thread. Threads start on first use; {@link #close} stops and joins them.
 */
public final class EventLoops implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EventLoops.class);
    private static final long STOP_TIMEOUT_SECONDS = 5;

    private static final int MAX_ROUTING_THREADS = 8;
    private static final int PAGE_BYTES = 8 * 1024;
    private static final int CHUNK_ORDER = 6; // 512 KiB chunks keep an idle server small

    private final EventLoops owner; // this, unless it is the control or routing thread
    private final String threadName;
    private final Transport transport;
    private final IoThreadGroup group;
    private final ByteBufAllocator allocator;
    private final ThreadLocal<IoThreadState> ioThreadState =
            ThreadLocal.withInitial(this::newIoThreadState);
    private final Queue<IoThreadState> ioThreadStates = new ConcurrentLinkedQueue<>();
    private final AtomicInteger accepted;
    private final OwnPorts ownPorts;
    private final Loops background;
    private final MemoryBudget budget;
    private final ProcessWatch watch;
    private final Balancers balancers;
    private final TlsServer tls;
    private final Lockdown lockdown;
    private final ClientTls clientTls;
    private final Optional<TlsClient> tlsClient;
    private EventLoops control; // guarded by this; null: not needed so far
    private volatile EventLoops routing = this;

    /**
     * Creates io threads with the given transport.
     *
     * @param threadName prefix of the thread names
     * @throws TransportUnavailable if this machine does not support the transport
     */
    public EventLoops(String threadName, int threads, Transport wanted) {
        this(threadName, threads, wanted, TlsSettings.DEFAULT);
    }

    /** The same, for servers with these settings of TLS. */
    public EventLoops(String threadName, int threads, Transport wanted, TlsSettings tls) {
        this(threadName, threads, wanted, budgetOfThisProcess(), tls);
    }

    /** The same, for servers whose peers share this budget. */
    public EventLoops(String threadName, int threads, Transport wanted, MemoryBudget budget) {
        this(threadName, threads, wanted, budget, TlsSettings.DEFAULT);
    }

    /** The same with both. */
    public EventLoops(
            String threadName,
            int threads,
            Transport wanted,
            MemoryBudget budget,
            TlsSettings tlsSettings) {
        this.owner = this;
        this.threadName = threadName;
        this.accepted = new AtomicInteger();
        this.ownPorts = new OwnPorts();
        this.background = new SharedThreads();
        this.budget = budget;
        this.watch = new ProcessWatch(Clock.SYSTEM, budget, tlsSettings);
        this.balancers =
                new Balancers(
                        accepted,
                        (peer, reason) ->
                                watch.refusals()
                                        .countConnection(
                                                Stake.PROGRESS, "PROXY_PROTOCOL", peer, reason));
        this.lockdown = new Lockdown();
        this.tls = new TlsServer(tlsSettings);
        tls.onRefusal(
                (peer, reason) ->
                        watch.refusals().countConnection(Stake.PROGRESS, "TLS", peer, reason));
        this.clientTls = tlsSettings.client();
        this.tlsClient =
                clientTls.isEnabled() ? Optional.of(new TlsClient(clientTls)) : Optional.empty();
        this.transport = wanted.resolve();
        this.group = new IoThreadGroup(threadName, threads, transport.ioHandlerFactory());
        this.allocator =
                new PooledByteBufAllocator(
                        true, 1, threads, PAGE_BYTES, CHUNK_ORDER, 256, 64, false);

        log.info(
                "io threads started name={} threads={} transport={}",
                threadName,
                threads,
                transport);
    }

    /** More threads beside those of the owner, which closes them. */
    private EventLoops(
            EventLoops owner,
            String purpose,
            int threads,
            MemoryBudget budget,
            TlsServer tls,
            Optional<TlsClient> tlsClient) {
        this.owner = owner;
        this.threadName = purpose + '-' + owner.threadName;
        this.transport = owner.transport;
        this.group = new IoThreadGroup(threadName, threads, transport.ioHandlerFactory());
        this.allocator = owner.allocator;
        this.accepted = owner.accepted;
        this.ownPorts = owner.ownPorts;
        this.background = owner.background;
        this.watch = owner.watch;
        this.balancers = owner.balancers;
        this.clientTls = owner.clientTls;
        this.budget = budget;
        this.lockdown = owner.lockdown;
        this.tls = tls;
        this.tlsClient = tlsClient;
    }

    /**
     * The thread for a controller and for calls to controllers, made at the first call. It shares neither its
     * budget nor its queue of TLS handshakes with clients. Nothing on it may use the disk.
     */
    public EventLoops control() {
        return owner.ownControl();
    }

    private synchronized EventLoops ownControl() {
        if (control == null) {
            if (group.isShuttingDown()) {
                return this; // nobody would stop a new thread
            }
            var own =
                    new MemoryBudget(
                            Runtime.getRuntime().maxMemory() / 8,
                            PlatformDependent.maxDirectMemory() / 16);
            own.onRefusal(watch.refusals()::countLimit);
            control =
                    new EventLoops(
                            this,
                            "control",
                            1,
                            own,
                            tls.withOwnThread(),
                            tlsClient.map(TlsClient::withOwnThread));
        }
        return control;
    }

    /** Gives {@link #routing} threads of its own, one for every two cores, and returns them. Call once, before any port opens. */
    public EventLoops separateRouting() {
        return separateRouting(Runtime.getRuntime().availableProcessors());
    }

    EventLoops separateRouting(int cores) {
        int threads = Math.max(1, Math.min(MAX_ROUTING_THREADS, cores / 2));
        routing = new EventLoops(this, "routing", threads, budget, tls, tlsClient);
        return routing;
    }

    /**
     * Where connections are accepted, and NameServers are served and called. Nothing of that uses the disk.
     * Without {@link #separateRouting}, it runs on these threads.
     */
    public EventLoops routing() {
        return routing;
    }

    /** The longest time for which callers have seen one of the clients' io threads in the same read or task. */
    public long stallNanos() {
        return owner.group.longestStallNanos();
    }

    /** Whether no thread would serve a new connection, or even count it and notice its end. */
    public boolean areAllHung() {
        return group.areAllHung();
    }

    /** A new budget that has all the memory of this process. */
    public static MemoryBudget budgetOfThisProcess() {
        return new MemoryBudget(
                Runtime.getRuntime().maxMemory(), PlatformDependent.maxDirectMemory());
    }

    /** What the peers of all servers on these threads may make them keep. */
    public MemoryBudget budget() {
        return budget;
    }

    /** What all servers on these threads notice about themselves. */
    public ProcessWatch watch() {
        return watch;
    }

    /** Runs the background loops of all servers on these threads. */
    public Loops background() {
        return background;
    }

    /** The transport in use, never {@link Transport#AUTO}. */
    public Transport transport() {
        return transport;
    }

    /** The threads, for Netty's bootstraps. */
    public EventLoopGroup group() {
        return group;
    }

    /** The allocator of network buffers. */
    public ByteBufAllocator allocator() {
        return allocator;
    }

    /** The load balancers in front of the ports that are served on these threads. */
    public Balancers balancers() {
        return balancers;
    }

    /** What all servers of the process have given up. */
    public Lockdown lockdown() {
        return lockdown;
    }

    /** TLS of the ports that are served on these threads. */
    public TlsServer tls() {
        return tls;
    }

    /** How servers on these threads connect to other servers. */
    public ClientTls clientTls() {
        return clientTls;
    }

    /**
     * What all connections with {@link #clientTls} share, so that the last usable certificates outlive each
     * of them. Empty for plaintext.
     */
    public Optional<TlsClient> tlsClient() {
        return tlsClient;
    }

    /** Number of sockets opened by or for peers of all servers, which maintain it. */
    public AtomicInteger accepted() {
        return accepted;
    }

    /** Says that this name or address leads to the ports that listen on all addresses here. */
    public void setOwnHost(String host) {
        ownPorts.setOwnHost(host);
    }

    OwnPorts ownPorts() {
        return ownPorts;
    }

    /** The state shared by the connections of the calling io thread. */
    IoThreadState ioThreadState() {
        return ioThreadState.get();
    }

    private IoThreadState newIoThreadState() {
        IoThreadState state = new IoThreadState(allocator, budget);
        ioThreadStates.add(state);
        return state;
    }

    /**
     * Runs work on the calling io thread that may answer many requests. The answers leave afterwards, with
     * one write for each connection.
     */
    public void gatherAnswers(Runnable work) {
        WatchedIoThread.beginStep(ThreadExecutorMap.currentExecutor());
        IoThreadState state = ioThreadState();
        state.gathersAnswers(true);
        try {
            work.run();
        } finally {
            state.gathersAnswers(false);
        }
    }

    /** Whether the calling thread is an io thread, which must not block. */
    public boolean isIoThread() {
        if (!(Thread.currentThread() instanceof FastThreadLocalThread)) {
            return false; // not made by our thread factory; producers ask for each message
        }
        for (EventExecutor thread : group) {
            if (thread.inEventLoop()) {
                return true;
            }
        }
        return false;
    }

    Class<? extends ServerChannel> serverChannel() {
        return transport.serverChannel();
    }

    Class<? extends Channel> clientChannel() {
        return transport.clientChannel();
    }

    /** Stops and joins the threads, and releases their memory. */
    @Override
    public void close() {
        routing.stopThreads(); // first, since it passes new connections to the others
        stopThreads();
        closeTls();
        EventLoops ofControl = ownControl();
        ofControl.stopThreads();
        ofControl.closeTls();
    }

    private void closeTls() {
        tls.close();
        if (tlsClient.isPresent()) {
            tlsClient.get().close();
        }
    }

    private void stopThreads() {
        group.shutdownGracefully(0, STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
        for (IoThreadState state; (state = ioThreadStates.poll()) != null; ) {
            state.release();
        }
    }

    /** The socket API. */
    public enum Transport {
        /** Epoll if available, else NIO. */
        AUTO {
            @Override
            Transport resolve() {
                return Epoll.isAvailable() ? EPOLL : NIO;
            }
        },
        /** Linux io_uring. */
        IO_URING {
            @Override
            Transport resolve() {
                if (!IoUring.isAvailable()) {
                    throw unavailable(this, IoUring.unavailabilityCause());
                }
                return this;
            }

            @Override
            IoHandlerFactory ioHandlerFactory() {
                return IoUringIoHandler.newFactory();
            }

            /**
             * A second read would follow the reads of other connections, too late for the answers.
             */
            @Override
            int maxReadsInARow() {
                return 1;
            }

            @Override
            Class<? extends ServerChannel> serverChannel() {
                return IoUringServerSocketChannel.class;
            }

            @Override
            Class<? extends Channel> clientChannel() {
                return IoUringSocketChannel.class;
            }
        },
        /** Linux epoll. */
        EPOLL {
            @Override
            Transport resolve() {
                if (!Epoll.isAvailable()) {
                    throw unavailable(this, Epoll.unavailabilityCause());
                }
                return this;
            }

            @Override
            IoHandlerFactory ioHandlerFactory() {
                return EpollIoHandler.newFactory();
            }

            @Override
            Class<? extends ServerChannel> serverChannel() {
                return EpollServerSocketChannel.class;
            }

            @Override
            Class<? extends Channel> clientChannel() {
                return EpollSocketChannel.class;
            }
        },
        /** The JDK's selectors; available everywhere. */
        NIO;

        Transport resolve() {
            return this;
        }

        IoHandlerFactory ioHandlerFactory() {
            return NioIoHandler.newFactory();
        }

        /** After this many reads the answers are sent, and other connections get their turn. */
        int maxReadsInARow() {
            return 4;
        }

        Class<? extends ServerChannel> serverChannel() {
            return NioServerSocketChannel.class;
        }

        Class<? extends Channel> clientChannel() {
            return NioSocketChannel.class;
        }

        private static TransportUnavailable unavailable(Transport wanted, Throwable cause) {
            return new TransportUnavailable(wanted, cause);
        }
    }
}
