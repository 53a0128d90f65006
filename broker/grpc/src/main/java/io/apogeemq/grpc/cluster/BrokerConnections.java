package io.apogeemq.grpc.cluster;

import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.transport.RemotingException;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One client's connections to brokers. To a master, it is a client like any other: its membership,
 * its limits and its held leases end with them.
 *
 * <p>The requests that one read from the client has caused leave in one write to each broker.
 *
 * <p>Threads: confined to the io thread of the client, on which futures complete.
 */
public final class BrokerConnections {
    /** Time for the last requests of a client that has gone, which give its messages back. */
    private static final int LINGER_MILLIS = 500;

    private static final int CLOSE_STEP_MILLIS = 10;

    private record Waiting(
            RemotingCommand request, Duration timeout, CompletableFuture<RemotingCommand> answer) {}

    /** How to send on a connection whose broker has been asked. */
    private record Trusted(Connection connection, Caller caller) {}

    private final RemotingClient connections;
    private final BrokerTrust trust;
    private final Map<String, Trusted> trusted = new HashMap<>(); // by address
    private final Map<String, List<Waiting>> parked = new HashMap<>(); // while the broker is asked
    private final Caller caller;
    private final EventLoop ioThread;
    private final Function<String, String> dialled;
    private Map<String, List<Waiting>> waiting = new HashMap<>(); // by address
    private int unanswered;

    /**
     * @param dialled the address to connect to for an address of a route
     */
    public BrokerConnections(
            RemotingClient connections,
            BrokerTrust trust,
            EventLoop ioThread,
            Function<String, String> dialled) {
        this.connections = connections;
        this.caller = connections.signingWith(trust.credentials());
        this.trust = trust;
        this.ioThread = ioThread;
        this.dialled = dialled;
    }

    /** The answer, which the caller releases. Fails with a {@link RemotingException} or a {@link Refusal}. */
    public CompletableFuture<RemotingCommand> call(
            String address, RemotingCommand request, long timeoutMillis) {
        if (waiting.isEmpty()) {
            ioThread.execute(this::flush);
        }
        var call =
                new Waiting(request, Duration.ofMillis(timeoutMillis), new CompletableFuture<>());
        waiting.computeIfAbsent(address, any -> new ArrayList<>()).add(call);
        unanswered++;
        return call.answer();
    }

    private void flush() {
        Map<String, List<Waiting>> leaving = waiting;
        waiting = new HashMap<>();
        leaving.forEach((listed, calls) -> send(dialled.apply(listed), calls));
    }

    private void send(String address, List<Waiting> calls) {
        Connection open = connections.openConnection(address).orElse(null);
        Trusted known = trusted.get(address);
        if (!trust.asks(address)) {
            send(address, calls, caller);
        } else if (parked.containsKey(address)) {
            parked.get(address).addAll(calls);
        } else if (known != null && known.connection().equals(open)) {
            send(address, calls, known.caller());
        } else {
            askFirst(address, calls);
        }
    }

    /** Each new connection is asked, since a broker may have restarted with other settings. */
    private void askFirst(String address, List<Waiting> calls) {
        parked.put(address, calls);
        trusted.remove(address);
        // Composed, so that an address that is none fails the future.
        CompletableFuture.completedFuture(address)
                .thenCompose(it -> trust.ask(connections, it, calls.get(0).timeout()))
                .whenCompleteAsync(
                        (credentials, failure) -> {
                            parked.remove(address);
                            if (failure == null) {
                                Caller signing = connections.signingWith(credentials);
                                connections
                                        .openConnection(address)
                                        .ifPresent(
                                                open ->
                                                        trusted.put(
                                                                address,
                                                                new Trusted(open, signing)));
                                send(address, calls, signing);
                            } else {
                                Throwable cause = failure.getCause();
                                // Whatever became of the question, these requests have not left.
                                Throwable unsent =
                                        cause instanceof Refusal
                                                        || cause
                                                                instanceof
                                                                RemotingException.ConnectFailed
                                                ? cause
                                                : new RemotingException.ConnectFailed(
                                                        address, cause);
                                calls.forEach(call -> complete(call, null, unsent));
                            }
                        },
                        ioThread);
    }

    private void send(String address, List<Waiting> calls, Caller signing) {
        Runnable sendAll = () -> calls.forEach(call -> send(address, call, signing));
        connections
                .openConnection(address)
                .ifPresentOrElse(open -> open.holdAnswers(sendAll), sendAll);
    }

    private void send(String address, Waiting call, Caller signing) {
        Optional<Connection> open = connections.openConnection(address);
        boolean isShown = open.isPresent() && open.get().showInProcess(trust.credentials());
        try {
            (isShown ? connections : signing)
                    .call(address, call.request(), call.timeout())
                    .whenComplete((answer, failure) -> complete(call, answer, failure));
        } catch (
                IllegalArgumentException
                        e) { // a broker has registered something that is no address
            complete(call, null, new RemotingException.ConnectFailed(address, e));
        }
    }

    private void complete(Waiting call, RemotingCommand answer, Throwable failure) {
        if (!ioThread.inEventLoop()) { // host names are resolved on a thread of their own
            ioThread.execute(() -> complete(call, answer, failure));
            return;
        }
        unanswered--;
        if (failure == null) {
            call.answer().complete(answer);
        } else {
            call.answer().completeExceptionally(failure);
        }
    }

    /** Fails the requests that wait at a broker, as if its process had ended. */
    public void disconnect(String address) {
        connections.disconnect(dialled.apply(address));
    }

    public void closeSoon() {
        ioThread.schedule(caller::close, LINGER_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Closes when every request has its answer, so that no popped message is left without an owner. */
    public void closeWhenAnswered(Runnable then) {
        ioThread.schedule(
                () -> {
                    if (unanswered > 0) {
                        closeWhenAnswered(then);
                    } else {
                        caller.close();
                        then.run();
                    }
                },
                CLOSE_STEP_MILLIS,
                TimeUnit.MILLISECONDS);
    }
}
