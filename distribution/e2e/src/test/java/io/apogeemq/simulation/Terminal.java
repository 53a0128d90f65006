package io.apogeemq.simulation;

import io.apogeemq.admin.cli.MqAdminOverClient;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.ConnectionsOverCaller;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An operator's machine, on which the real mqadmin runs in simulated time. */
final class Terminal implements Caller {
    private static final Logger log = LoggerFactory.getLogger(Terminal.class);

    private final Timeline time;
    private final SimulatedProcess process;
    private final Caller client;
    private final AdminClient admin;
    private final StringBuilder output = new StringBuilder();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();

    /** @param unused io threads, which a client wants even without sockets */
    Terminal(Timeline time, Network network, String host, String nameServer, EventLoops unused) {
        this(time, network, host, nameServer, unused, Credentials.NONE);
    }

    /** The same for a user who signs all requests. */
    Terminal(
            Timeline time,
            Network network,
            String host,
            String nameServer,
            EventLoops unused,
            Credentials user) {
        this.time = time;
        this.process = new SimulatedProcess(time, network, host);
        this.client = process.client().signingWith(() -> user);
        var settings =
                ClientConnections.builder()
                        .nameServers(nameServer)
                        .eventLoops(unused)
                        .clock(process);
        this.admin =
                AdminClient.over(
                        ConnectionsOverCaller.build(settings, this), AdminClient.DEFAULT_TIMEOUT);
    }

    AdminClient admin() {
        return admin;
    }

    /** Runs one command in the background. */
    Terminal start(String command, long afterNanos) {
        var out =
                new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8) {
                    @Override
                    public void write(byte[] bytes, int from, int length) {
                        String text = new String(bytes, from, length, StandardCharsets.UTF_8);
                        output.append(text);
                        text.lines()
                                .filter(line -> !line.isBlank())
                                .forEach(line -> log.info("| {}", line));
                    }
                };
        process.after(
                afterNanos,
                () -> {
                    log.info("$ mqadmin {}", command);
                    exitCode.complete(MqAdminOverClient.run(command, out, admin));
                    time.check(output.indexOf(": unexpected ") < 0, output::toString);
                    process.kill();
                });
        return this;
    }

    /** The same for the part of a command that needs no files. */
    Terminal start(String name, Consumer<AdminClient> part) {
        process.run(
                () -> {
                    log.info("$ mqadmin {}", name);
                    try {
                        part.accept(admin);
                        exitCode.complete(0);
                    } catch (CommandFailed | MqException e) {
                        log.info("| {}", e.getMessage());
                        output.append(e.getMessage());
                        exitCode.complete(1);
                    }
                    process.kill();
                });
        return this;
    }

    /** Waits for the end of the command, and kills it if that takes too long. */
    Terminal endWithin(long nanos) {
        long end = time.now() + nanos;
        while (!exitCode.isDone() && time.now() < end) {
            time.sleep(Timeline.SECOND / 4);
        }
        kill();
        return this;
    }

    void kill() {
        if (exitCode.complete(-1)) {
            log.info("killed {}", process.host());
            process.kill();
        }
    }

    /** Stops the command for a while, at any point between two requests. */
    void freeze(long afterNanos, long nanos) {
        time.after(afterNanos, () -> process.freeze(nanos));
    }

    boolean hasSucceeded() {
        return exitCode.getNow(-1) == 0;
    }

    String output() {
        return output.toString();
    }

    /** Returns only with the answer, since the client would wait for it in real time. */
    @Override
    public CompletableFuture<RemotingCommand> call(
            String address, RemotingCommand request, Duration timeout) {
        CompletableFuture<RemotingCommand> answer = client.call(address, request, timeout);
        process.await(answer.handle((response, failure) -> true));
        return answer;
    }

    @Override
    public void oneway(String address, RemotingCommand request) {
        client.oneway(address, request);
    }

    /** Ends the client's real thread. Call when the simulation is over. */
    @Override
    public void close() {
        admin.connections().close();
    }
}
