package io.apogeemq.client.connection;

import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.command.RemotingCommand;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Sends the requests for some addresses another way than all others. Threads: safe for any thread. */
record SplitCaller(Caller usual, Set<String> addresses, Caller other) implements Caller {
    private Caller to(String address) {
        return addresses.contains(address) ? other : usual;
    }

    @Override
    public CompletableFuture<RemotingCommand> call(
            String address, RemotingCommand request, Duration timeout) {
        return to(address).call(address, request, timeout);
    }

    @Override
    public void oneway(String address, RemotingCommand request) {
        to(address).oneway(address, request);
    }

    @Override
    public void disconnect(String address) {
        to(address).disconnect(address);
    }

    @Override
    public boolean hasConnectedWithin(String address, Duration time) {
        return to(address).hasConnectedWithin(address, time);
    }

    @Override
    public boolean isFinishingHandshake(String address, Duration time) {
        return to(address).isFinishingHandshake(address, time);
    }

    @Override
    public void close() {
        usual.close();
        other.close();
    }
}
