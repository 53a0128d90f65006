package io.apogeemq.simulation;

import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.transport.RemotingException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Calls servers over simulated connections, one for each address. */
final class SimulatedClient implements Caller {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    private final SimulatedProcess process;
    private final Network network;
    private final ProcessorTable processors;
    private final ConnectionListener listener;
    private final Map<String, CompletableFuture<SimulatedConnection>> connections = new TreeMap<>();
    private Supplier<SimulatedThread> ioThreads;
    private boolean isClosed;

    SimulatedClient(
            SimulatedProcess process,
            Network network,
            ProcessorTable processors,
            ConnectionListener listener) {
        this.process = process;
        this.network = network;
        this.processors = processors;
        this.ioThreads = process::nextIoThread;
        this.listener = listener;
    }

    /** Keeps its connections away from the io threads of clients. */
    SimulatedClient on(SimulatedThread thread) {
        ioThreads = () -> thread;
        return this;
    }

    @Override
    public CompletableFuture<RemotingCommand> call(
            String address, RemotingCommand request, Duration timeout) {
        var connection = connection(address);
        var answer =
                process.within(timeout, connection.thenCompose(it -> it.call(request, timeout)));
        if (network.probesSilentPeers()) {
            answer.whenComplete(
                    (any, failure) -> {
                        if (failure != null
                                && RemotingException.causeOf(failure) instanceof TimeoutException) {
                            connection.thenAccept(
                                    it -> it.probe(ClientConfig.DEFAULT.silenceTimeout()));
                        }
                    });
        }
        return answer;
    }

    @Override
    public void oneway(String address, RemotingCommand request) {
        connection(address).thenAccept(it -> it.oneway(request));
    }

    private CompletableFuture<SimulatedConnection> connection(String address) {
        if (isClosed) {
            return CompletableFuture.failedFuture(new RemotingException.Closed(address));
        }
        connections
                .values()
                .removeIf(
                        it -> it.isCompletedExceptionally() || it.isDone() && !it.join().isOpen());
        return connections.computeIfAbsent(
                address,
                to ->
                        network.connect(process, to, CONNECT_TIMEOUT)
                                .exceptionally(
                                        failure -> {
                                            throw new RemotingException.ConnectFailed(
                                                    to, RemotingException.causeOf(failure));
                                        })
                                .thenApply(this::opened));
    }

    private SimulatedConnection opened(Network.Socket socket) {
        var connection = new SimulatedConnection(socket, ioThreads.get(), processors, listener);
        listener.onOpen(connection);
        return connection;
    }

    @Override
    public void close() {
        isClosed = true;
        connections.forEach(
                (address, connection) -> {
                    connection.completeExceptionally(new RemotingException.Closed(address));
                    connection.thenAccept(Connection::close);
                });
    }
}
