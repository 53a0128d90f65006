package io.apogeemq.e2e.limits;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** One user with some connections to a server. */
public final class User implements AutoCloseable {
    public record Answer(int code, String remark, String body) {}

    final String name;
    private final String address;
    private final List<Caller> connections;

    public User(String name, String address, Machine machine, int connections) {
        this.name = name;
        this.address = address;
        Machine signing = machine.signingWith(new Credentials(name, "hush-" + name));
        this.connections = Stream.generate(signing::client).limit(connections).toList();
    }

    /** @param number chooses the connection */
    public CompletableFuture<Answer> ask(int number, RemotingCommand request) {
        return connections
                .get(number % connections.size())
                .call(address, request, Duration.ofMinutes(2))
                .thenApply(
                        response -> {
                            try {
                                return new Answer(
                                        response.code(),
                                        String.valueOf(response.remark()),
                                        new String(response.bodyBytes(), UTF_8));
                            } finally {
                                response.release();
                            }
                        });
    }

    public Answer succeeds(RemotingCommand request) {
        int code = request.code();
        Answer answer = ask(0, request).join();
        assertEquals(
                ResponseCode.SUCCESS,
                answer.code(),
                name + ", request " + code + ": " + answer.remark());
        return answer;
    }

    @Override
    public void close() {
        connections.forEach(Caller::close);
    }
}
