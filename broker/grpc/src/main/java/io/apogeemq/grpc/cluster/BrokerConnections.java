package io.apogeemq.grpc.cluster;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.RemotingException;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    private record Waiting(
            RemotingCommand request, Duration timeout, CompletableFuture<RemotingCommand> answer) {}

    private final RemotingClient connections;
    private final Caller caller;
    private final EventLoop ioThread;
    private final Function<String, String> dialled;
    private Map<String, List<Waiting>> waiting = new HashMap<>(); // by address

    /**
     * @param credentials of the gateway, for which masters believe what it says about the client
     * @param dialled the address to connect to for an address of a route
     */
    public BrokerConnections(
            RemotingClient connections,
            Credentials credentials,
            EventLoop ioThread,
            Function<String, String> dialled) {
        this.connections = connections;
        this.caller = connections.signingWith(credentials);
        this.ioThread = ioThread;
        this.dialled = dialled;
    }

    /** The answer, which the caller releases. Fails with a {@link RemotingException}. */
    public CompletableFuture<RemotingCommand> call(
            String address, RemotingCommand request, long timeoutMillis) {
        if (waiting.isEmpty()) {
            ioThread.execute(this::flush);
        }
        var call =
                new Waiting(request, Duration.ofMillis(timeoutMillis), new CompletableFuture<>());
        waiting.computeIfAbsent(address, any -> new ArrayList<>()).add(call);
        return call.answer();
    }

    private void flush() {
        Map<String, List<Waiting>> leaving = waiting;
        waiting = new HashMap<>();
        leaving.forEach(
                (listed, calls) -> {
                    String address = dialled.apply(listed);
                    Runnable sendAll = () -> calls.forEach(call -> send(address, call));
                    connections
                            .openConnection(address)
                            .ifPresentOrElse(open -> open.holdAnswers(sendAll), sendAll);
                });
    }

    private void send(String address, Waiting call) {
        try {
            caller.call(address, call.request(), call.timeout())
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
        } else if (failure == null) {
            call.answer().complete(answer);
        } else {
            call.answer().completeExceptionally(failure);
        }
    }

    public void closeSoon() {
        ioThread.schedule(caller::close, LINGER_MILLIS, TimeUnit.MILLISECONDS);
    }
}
