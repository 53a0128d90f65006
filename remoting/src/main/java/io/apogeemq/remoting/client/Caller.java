package io.apogeemq.remoting.client;

import io.apogeemq.remoting.command.RemotingCommand;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends requests to servers by address. Over sockets this is a {@link RemotingClient}. */
public interface Caller extends AutoCloseable {
    /** The response, which the caller releases. */
    CompletableFuture<RemotingCommand> call(
            String address, RemotingCommand request, Duration timeout);

    /** Sends a request that gets no response. */
    void oneway(String address, RemotingCommand request);

    /** Closes every connection; requests in flight fail at once. */
    @Override
    void close();
}
