package io.apogeemq.remoting.client;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.access.RequestSignature;
import io.apogeemq.remoting.command.RemotingCommand;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Signs each request, on the calling thread, with the credentials of that moment. */
record SigningCaller(Caller unsigned, Supplier<Credentials> credentials) implements Caller {
    @Override
    public CompletableFuture<RemotingCommand> call(
            String address, RemotingCommand request, Duration timeout) {
        return unsigned.call(address, RequestSignature.sign(request, credentials.get()), timeout);
    }

    @Override
    public void oneway(String address, RemotingCommand request) {
        unsigned.oneway(address, RequestSignature.sign(request, credentials.get()));
    }

    @Override
    public Caller signingWith(Supplier<Credentials> others) {
        return unsigned.signingWith(others);
    }

    @Override
    public Caller withoutSigning() {
        return unsigned.withoutSigning();
    }

    @Override
    public boolean hasConnectedWithin(String address, Duration time) {
        return unsigned.hasConnectedWithin(address, time);
    }

    @Override
    public boolean isFinishingHandshake(String address, Duration time) {
        return unsigned.isFinishingHandshake(address, time);
    }

    @Override
    public void disconnect(String address) {
        unsigned.disconnect(address);
    }

    @Override
    public void close() {
        unsigned.close();
    }
}
