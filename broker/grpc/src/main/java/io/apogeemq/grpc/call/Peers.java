package io.apogeemq.grpc.call;

import apache.rocketmq.v2.Code;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.grpc.cluster.BrokerConnections;
import io.apogeemq.grpc.cluster.Cluster;
import io.apogeemq.remoting.code.Remarks;
import io.apogeemq.remoting.protocol.inspect.Refused.Subject;
import io.apogeemq.remoting.vitals.RefusalCounts;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * The open connections, and what they share.
 *
 * <p>Threads: safe for any thread.
 */
public final class Peers {
    /** Opens the connections of a client to brokers. */
    @FunctionalInterface
    public interface Connector {
        BrokerConnections connect(Client client, EventLoop ioThread);
    }

    /** gRPC does not show its channels, only their addresses. */
    private record Ends(SocketAddress local, SocketAddress remote) {}

    static final Attributes.Key<Peer> PEER = Attributes.Key.create("peer");

    final Cluster cluster;
    final Connector connector;
    final Workers workers;
    final MemoryBudget budget;
    private final RefusalCounts refusals;
    private final IntSupplier maxMessageBytes;
    final AtomicInteger uploadsInTurn = new AtomicInteger();
    final ConcurrentMap<Peer.Key, Client> withStream = new ConcurrentHashMap<>();
    private final ConcurrentMap<Ends, Peer> open = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, Long> refusedCalls = new ConcurrentHashMap<>(); // by code
    private final Set<CompletableFuture<Void>> unsettled = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;
    private volatile boolean isSendingAway;

    /**
     * @param workers for work that is too long for an io thread
     *
     */
    public Peers(
            Cluster cluster,
            Connector connector,
            Workers workers,
            MemoryBudget budget,
            RefusalCounts refusals,
            IntSupplier maxMessageBytes) {
        this.cluster = cluster;
        this.connector = connector;
        this.workers = workers;
        this.budget = budget;
        this.refusals = refusals;
        this.maxMessageBytes = maxMessageBytes;
        makeRoomForLargestRequest();
    }

    int maxRequestBytes() {
        return maxMessageBytes.getAsInt() + RequestReader.MAX_STRUCTURE_BYTES;
    }

    /** One connection gets half, and must have room for the largest request in both of its forms. */
    void makeRoomForLargestRequest() {
        long needed = 5L * maxRequestBytes();
        if (budget.limit(Holding.GRPC_CALLS) < needed) {
            budget.setLimit(Holding.GRPC_CALLS, needed);
        }
    }

    /** Adds an accepted channel, before gRPC gets it. */
    public void add(Channel channel) {
        Ends ends = new Ends(channel.localAddress(), channel.remoteAddress());
        Peer peer = new Peer(channel, this);
        open.put(ends, peer);
        channel.closeFuture()
                .addListener(
                        closed -> {
                            open.remove(ends, peer);
                            peer.close();
                        });
    }

    /** Lets the calls of a connection find its {@link Peer}. */
    public ServerTransportFilter filter() {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes known) {
                Peer peer =
                        open.get(
                                new Ends(
                                        known.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                                        known.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
                return peer == null ? known : known.toBuilder().set(PEER, peer).build();
            }
        };
    }

    /** From now on, clients that leave are taken to move to another gateway, and no call waits. */
    public void beginStop() {
        isStopping = true;
    }

    /** Treats the clients as a stop does, until {@link #takeClients}. Returns what ends the connections that stay. */
    public Runnable sendAway() {
        isSendingAway = true;
        List<Peer> leaving = List.copyOf(open.values());
        leaving.forEach(peer -> peer.inItsThread(peer::sendAway));
        return () -> (isSendingAway ? open.values() : leaving).forEach(Peer::sever);
    }

    public void takeClients() {
        isSendingAway = false;
    }

    boolean isStopping() {
        return isStopping || isSendingAway;
    }

    /** Returns what to run when the masters have answered the last requests of a client. */
    Runnable expectSettlement() {
        var settled = new CompletableFuture<Void>();
        unsettled.add(settled);
        return () -> {
            unsettled.remove(settled);
            settled.complete(null);
        };
    }

    /** Completes when that is so for all clients that have left since {@link #beginStop}. */
    public CompletableFuture<Void> settled() {
        return CompletableFuture.allOf(unsettled.toArray(CompletableFuture<?>[]::new));
    }

    /** Ends the calls that only wait, so that their connections can close. */
    public void endWaitingCalls() {
        open.values().forEach(peer -> peer.inItsThread(peer::endWaitingCalls));
    }

    /** Closes the connections of all clients to a broker. */
    public void disconnect(String broker) {
        open.values().forEach(peer -> peer.inItsThread(() -> peer.disconnect(broker)));
    }

    /** Drops the clients that have been silent for a while. */
    public void sweep() {
        open.values().forEach(peer -> peer.inItsThread(peer::sweep));
    }

    public int count() {
        return open.size();
    }

    void countRefused(Code code) {
        refusedCalls.merge(code.name(), 1L, Long::sum);
    }

    void report(Subject subject, String client, String text) {
        if (!Remarks.isPaused(text) && !Remarks.isMoving(text)) {
            refusals.count(subject, client, text);
        }
    }

    /** The calls that were refused as a whole so far, by the name of their code. */
    public Map<String, Long> refusedCalls() {
        return Map.copyOf(refusedCalls);
    }

    /** The memory that calls and clients take now. */
    public long bytesInUse() {
        return open.values().stream().mapToLong(Peer::bytesInUse).sum();
    }
}
