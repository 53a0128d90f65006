package io.apogeemq.remoting.client;

import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RequestDispatcher;
import io.apogeemq.remoting.transport.ChannelConnection;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.remoting.transport.RemotingException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Sends requests to servers by address. Connections are opened on demand and shared; opening one
 * counts against the request's timeout.
 *
 * <p>If a server answers GO_AWAY because it is shutting down, the request is retried once over a
 * new connection. Connections to silent peers are replaced too, see {@link SilentPeers}. Host names
 * are resolved again for each new connection, and in servers also for open ones, see {@link MovedNames}.
 *
 * <p>Threads: safe for any thread. Futures complete on an io thread: callbacks must not block.
 */
public final class RemotingClient implements Caller {
    private final EventLoops loops;
    private final ConnectionPool connections;
    private final SilentPeers silentPeers;

    /**
     * Creates a client without connections.
     *
     * @param processors for requests that servers send over these connections
     */
    public RemotingClient(
            ClientConfig config,
            EventLoops loops,
            ProcessorTable processors,
            ConnectionListener listener) {
        this.loops = loops;
        this.connections =
                new ConnectionPool(config, loops, new RequestDispatcher(processors, listener));
        this.silentPeers = new SilentPeers(config.silenceTimeout());
    }

    private RemotingClient(RemotingClient parent, EventLoop ioThread, ProcessorTable processors) {
        this.loops = parent.loops;
        this.connections =
                new ConnectionPool(
                        parent.connections,
                        ioThread,
                        new RequestDispatcher(processors, ConnectionListener.NONE));
        this.silentPeers = parent.silentPeers;
    }

    /**
     * A client with connections of its own, all on one of our io threads. It is cheap to make and to close,
     * since it shares the rest, and works only while this one is open.
     */
    public RemotingClient child(EventLoop ioThread, ProcessorTable processors) {
        return new RemotingClient(this, ioThread, processors);
    }

    /**
     * Reads the files for TLS now, if it is on, rather than at the first request. Blocks.
     *
     * @throws io.apogeemq.remoting.tls.TlsException if they can't be used
     */
    public void prepareTls() {
        connections.prepareTls();
    }

    /**
     * Sends a request and returns its response, a detached command that the caller releases.
     *
     * <p>Fails with {@link RemotingException}. The request's body is released in any case.
     *
     * @param address {@code host:port}
     * @throws IllegalArgumentException if the address has another form
     */
    @Override
    public CompletableFuture<RemotingCommand> call(
            String address, RemotingCommand request, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        ByteBuf bodyForRetry = request.body().retainedDuplicate();
        ChannelConnection open = connections.openConnection(address);
        CompletableFuture<RemotingCommand> response =
                open != null
                        ? open.call(request, timeout)
                        : connectAndCall(address, request, deadline);
        CompletableFuture<RemotingCommand> settled = new CompletableFuture<>();
        response.whenComplete(
                (answer, failure) -> {
                    if (failure != null) {
                        bodyForRetry.release();
                        Throwable cause = RemotingException.causeOf(failure);
                        if (cause instanceof RemotingException.TimedOut) {
                            checkPeer(address);
                        }
                        settled.completeExceptionally(cause);
                    } else if (answer.code() == ResponseCode.GO_AWAY) {
                        answer.release();
                        retry(address, request.withBody(bodyForRetry), deadline, settled);
                    } else {
                        bodyForRetry.release();
                        settled.complete(answer);
                    }
                });
        return settled;
    }

    /** Sends a one-way request; silently dropped if the server can't be reached. */
    @Override
    public void oneway(String address, RemotingCommand request) {
        ChannelConnection open = connections.openConnection(address);
        if (open != null) {
            open.oneway(request);
            return;
        }
        connections
                .get(address)
                .inTurn(
                        (connection, failure) -> {
                            if (failure != null) {
                                request.release();
                            } else {
                                connection.oneway(request);
                            }
                        });
    }

    /** The open connection to this address; empty if the next request has to open one. */
    public Optional<Connection> openConnection(String address) {
        return Optional.ofNullable(connections.openConnection(address));
    }

    @Override
    public boolean hasConnectedWithin(String address, Duration time) {
        return connections.hasConnectedWithin(address, time);
    }

    @Override
    public boolean isFinishingHandshake(String address, Duration time) {
        return connections.isFinishingHandshake(address, time);
    }

    @Override
    public void disconnect(String address) {
        openConnection(address).ifPresent(Connection::close);
    }

    /** Closes every connection; requests in flight fail at once. */
    @Override
    public void close() {
        connections.close();
    }

    private CompletableFuture<RemotingCommand> connectAndCall(
            String address, RemotingCommand request, long deadline) {
        CompletableFuture<RemotingCommand> response = new CompletableFuture<>();
        Opening opening = connections.get(address);
        if (!opening.isDone()) {
            timeOutAt(deadline, address, request, response);
        }
        opening.inTurn(
                (connection, failure) -> {
                    if (failure != null) {
                        request.release();
                        response.completeExceptionally(failure);
                    } else if (response.isDone()) {
                        request.release();
                    } else {
                        forward(connection.call(request, left(deadline)), response);
                    }
                });
        return response;
    }

    private void checkPeer(String address) {
        ChannelConnection connection = connections.openConnection(address);
        if (connection != null) {
            silentPeers.check(connection);
        }
    }

    /** Connecting may outlast the request's timeout; the caller does not wait for it. */
    private void timeOutAt(
            long deadline,
            String address,
            RemotingCommand request,
            CompletableFuture<RemotingCommand> response) {
        Duration left = left(deadline);
        Future<?> timer;
        try {
            timer =
                    loops.group()
                            .schedule(
                                    () ->
                                            response.completeExceptionally(
                                                    new RemotingException.TimedOut(
                                                            address, request, left.toMillis())),
                                    left.toNanos(),
                                    TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            response.completeExceptionally(new RemotingException.Closed(address));
            return;
        }
        response.whenComplete((answer, failure) -> timer.cancel(false));
    }

    private void retry(
            String address,
            RemotingCommand request,
            long deadline,
            CompletableFuture<RemotingCommand> settled) {
        ChannelConnection leaving = connections.openConnection(address);
        if (leaving != null) {
            connections.forget(address, leaving);
        }
        forward(connectAndCall(address, request, deadline), settled);
    }

    private static void forward(
            CompletableFuture<RemotingCommand> from, CompletableFuture<RemotingCommand> to) {
        from.whenComplete(
                (answer, failure) -> {
                    if (failure != null) {
                        to.completeExceptionally(RemotingException.causeOf(failure));
                    } else if (!to.complete(answer)) {
                        answer.release();
                    }
                });
    }

    private static Duration left(long deadline) {
        return Duration.ofNanos(Math.max(1_000_000, deadline - System.nanoTime()));
    }
}
