package io.apogeemq.broker;

import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.transport.Connection;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;

/** Passes on the codes of the answers to a request that came over no connection. */
public record CodeReply(IntConsumer answers) implements Reply {
    @Override
    public void send(RemotingCommand response) {
        answers.accept(response.code());
    }

    @Override
    public boolean handOver(RemotingCommand request, Executor executor, RequestProcessor next) {
        throw new AssertionError("nobody hands the request over");
    }

    @Override
    public boolean isWanted() {
        return true;
    }

    @Override
    public Connection connection() {
        throw new AssertionError("nobody asks for the connection");
    }
}
