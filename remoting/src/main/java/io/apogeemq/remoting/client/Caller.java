package io.apogeemq.remoting.client;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.command.RemotingCommand;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Sends requests to servers by address. Over sockets this is a {@link RemotingClient}. */
public interface Caller extends AutoCloseable {
    /** The response, which the caller releases. */
    CompletableFuture<RemotingCommand> call(
            String address, RemotingCommand request, Duration timeout);

    /** The same with a {@link Response}, which nobody has to release. */
    default CompletableFuture<Response> ask(
            String address, RemotingCommand request, Duration timeout) {
        return call(address, request, timeout).thenApply(Response::take);
    }

    /** Sends a request that gets no response. */
    void oneway(String address, RemotingCommand request);

    /** Closes the connection to this address, so that the next request resolves its name again. */
    default void disconnect(String address) {}

    /** Whether the connection to this address is open, and has become so within this time. */
    default boolean hasConnectedWithin(String address, Duration time) {
        return false;
    }

    /** Whether a TLS handshake is under way that the server has answered, or that this process could begin only within this time. */
    default boolean isFinishingHandshake(String address, Duration time) {
        return false;
    }

    /** A view that signs requests; it shares the connections, and closing it closes them. */
    default Caller signingWith(Credentials credentials) {
        return signingWith(() -> credentials);
    }

    /** The same for credentials that change. */
    default Caller signingWith(Supplier<Credentials> credentials) {
        return new SigningCaller(this, credentials);
    }

    /** A view that adds no signature, for requests that have their sender's. */
    default Caller withoutSigning() {
        return this;
    }

    /** Closes every connection; requests in flight fail at once. */
    @Override
    void close();
}
