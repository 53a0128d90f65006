package io.apogeemq.grpc.call;

import apache.rocketmq.v2.Code;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.grpc.cluster.Cluster;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.remoting.balancer.Balancers;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.inspect.Refused.Subject;
import io.apogeemq.remoting.transport.Channels;
import io.grpc.Metadata;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** A gRPC connection. It usually carries one client, and many if it comes from a load balancer. */
final class Peer {
    private static final int MAX_CLIENTS = 256;
    private static final int MAX_ID_CHARS = 255;

    /** What may still arrive for calls that have been answered: a client can't know that at once. */
    private static final int MAX_UNWANTED_BYTES = 16 * 1024 * 1024;

    /** Two users who claim the same id share nothing. */
    record Key(String clientId, String accessKey) {}

    private final Channel channel;
    private final Peers shared;
    private final Account account; // by address: only a master can tell whether a user is genuine
    private final Identities identities;
    private final Map<Key, Client> clients =
            new LinkedHashMap<>(16, 0.75f, true); // the last caller is last
    private CompletableFuture<?> lastWork = CompletableFuture.completedFuture(null);

    private Uploads uploads; // null before the first call
    private long unwantedBytes;

    Peer(Channel channel, Peers shared) {
        this.channel = channel;
        this.shared = shared;
        InetAddress address = ((InetSocketAddress) Balancers.clientOf(channel)).getAddress();
        this.account = shared.budget.ofAddress(address).newConnection();
        this.identities = new Identities(address);
    }

    EventLoop ioThread() {
        return channel.eventLoop();
    }

    Peers all() {
        return shared;
    }

    Cluster cluster() {
        return shared.cluster;
    }

    Forwarded identity(Metadata headers) {
        return identities.of(headers);
    }

    /** The client that makes a call, which is added if it is new. The caller must {@link Client#endCall}. */
    Client client(Metadata headers, Forwarded identity) {
        String id = headers.get(Identities.CLIENT_ID);
        if (id == null || id.isBlank() || id.length() > MAX_ID_CHARS) {
            throw new Refusal(
                    Code.CLIENT_ID_REQUIRED,
                    "the call needs the header x-mq-client-id, of 1 to "
                            + MAX_ID_CHARS
                            + " characters");
        }
        Key key = new Key(id, identity.accessKey());
        Client client = clients.get(key);
        if (client == null) {
            if (clients.size() == MAX_CLIENTS && !makeRoom()) {
                throw new Refusal(
                        Code.TOO_MANY_REQUESTS,
                        "a connection carries at most "
                                + MAX_CLIENTS
                                + " clients with open calls: open another one");
            }
            client = new Client(id, Sdk.of(headers), identity, this, shared.connector);
            clients.put(key, client);
        }
        client.beginCall();
        return client;
    }

    /** Not all SDKs say when a client ends. One that holds no leases goes first. */
    private boolean makeRoom() {
        Optional<Client> idle =
                clients.values().stream()
                        .filter(Client::isIdle)
                        .min(Comparator.comparing(it -> !it.lenders().isEmpty()));
        idle.ifPresent(Client::evict);
        return idle.isPresent();
    }

    void remove(Client client) {
        clients.values().remove(client);
    }

    /** Runs long work on another thread, one task of this connection at a time so that others get their turn. */
    <T> CompletableFuture<T> elsewhere(Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<Void> turnOver = new CompletableFuture<>();
        lastWork.thenRun(() -> start(work, result, turnOver));
        lastWork = turnOver;
        return result;
    }

    private <T> void start(
            Supplier<T> work, CompletableFuture<T> result, CompletableFuture<Void> turnOver) {
        CompletableFuture<T> running;
        try {
            running = CompletableFuture.supplyAsync(work, shared.workers);
        } catch (RejectedExecutionException e) {
            running =
                    CompletableFuture.failedFuture(
                            new Refusal(
                                    Code.TOO_MANY_REQUESTS,
                                    "too many compressed messages wait to be unpacked: try again"));
        }
        running.whenCompleteAsync(
                (value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(failure);
                    }
                    turnOver.complete(null);
                },
                ioThread());
    }

    Uploads uploads() {
        if (uploads == null) {
            uploads = new Uploads(channel, account, shared);
            LatePingAcks.addTo(channel);
        }
        return uploads;
    }

    Account account() {
        return account;
    }

    void countRefused(Code code) {
        shared.countRefused(code);
    }

    void report(Subject subject, String clientId, String text) {
        String host = ((InetSocketAddress) Balancers.clientOf(channel)).getHostString();
        shared.report(subject, clientId.isEmpty() ? host : host + " (" + clientId + ")", text);
    }

    long bytesInUse() {
        return account.bytes(Holding.GRPC_CALLS)
                + account.bytes(Holding.CLIENTS)
                + account.bytes(Holding.WAITING_PULLS);
    }

    /** gRPC buffers these until it has sent the answer, which a client can put off for ever. */
    void addUnwanted(long bytes) {
        unwantedBytes += bytes;
        if (unwantedBytes > MAX_UNWANTED_BYTES) {
            ioThread().execute(channel::close);
        }
    }

    /** Callable from any thread. */
    void inItsThread(Runnable work) {
        if (channel.isRegistered()) {
            ioThread().execute(work);
        }
    }

    /** gRPC answers a close with GOAWAY, and lets the open calls finish. */
    void sendAway() {
        channel.close();
        endWaitingCalls();
    }

    /** Callable from any thread. */
    void sever() {
        Channels.sever(channel);
    }

    void endWaitingCalls() {
        List.copyOf(clients.values()).forEach(Client::endWaitingCalls);
    }

    void disconnect(String broker) {
        List.copyOf(clients.values()).forEach(it -> it.brokers().disconnect(broker));
    }

    void sweep() {
        List.copyOf(clients.values()).forEach(Client::closeIfIdle);
    }

    void close() {
        List.copyOf(clients.values()).forEach(Client::close);
    }
}
