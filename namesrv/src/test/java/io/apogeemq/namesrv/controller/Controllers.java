package io.apogeemq.namesrv.controller;

import static io.apogeemq.common.Deadlines.awaitServers;

import io.apogeemq.namesrv.controller.raft.RaftConfig;
import io.apogeemq.namesrv.controller.raft.RaftNode;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** A group of controllers in this process, and a client for them. */
final class Controllers implements AutoCloseable {
    private static final RequestProcessor NO_SETTINGS =
            (request, reply) -> reply.fail(1, "these controllers have no settings");

    private final Path folder;
    private final boolean allowsUnclean;
    private final EventLoops loops = new EventLoops("io", 2, EventLoops.Transport.NIO);
    private final SortedMap<String, String> peers = new TreeMap<>();
    private final SortedMap<String, ControllerServer> running = new TreeMap<>();
    private final SortedMap<String, SlowReads> reads = new TreeMap<>();
    private final RemotingClient client =
            new RemotingClient(
                    ClientConfig.DEFAULT, loops, ProcessorTable.NONE, ConnectionListener.NONE);

    Controllers(Path folder, int members, boolean allowsUnclean) {
        this.folder = folder;
        this.allowsUnclean = allowsUnclean;
        for (int i = 0; i < members; i++) {
            peers.put("n" + i, "127.0.0.1:" + TestPorts.next());
        }
        peers.keySet().forEach(this::start);
    }

    void start(String id) {
        String address = peers.get(id);
        RaftConfig raft = new RaftConfig("test", id, peers, folder.resolve(id));
        ControllerServer server =
                new ControllerServer(
                        new ControllerConfig(
                                ServerConfig.onPort(
                                        Integer.parseInt(
                                                address.substring(address.indexOf(':') + 1))),
                                raft,
                                () -> allowsUnclean,
                                AccessConfig.OFF,
                                () -> false),
                        Machine.of(loops),
                        caller -> {
                            reads.put(id, new SlowReads(new RaftNode(raft, caller)));
                            return reads.get(id);
                        },
                        NO_SETTINGS,
                        NO_SETTINGS);
        server.start();
        running.put(id, server);
    }

    void stop(String id) {
        running.remove(id).close();
    }

    SlowReads readsOfLeader() {
        return reads.get(leader());
    }

    List<String> addresses() {
        return new ArrayList<>(peers.values());
    }

    /** Id of the leader, once all running controllers agree and may vote. */
    String leader() {
        awaitServers()
                .until(
                        () ->
                                running.keySet().stream()
                                        .noneMatch(
                                                id ->
                                                        Files.exists(
                                                                folder.resolve(id)
                                                                        .resolve("newcomer"))));
        return awaitServers()
                .ignoreExceptions()
                .until(
                        () -> {
                            String leader = "";
                            for (String id : running.keySet()) {
                                String known = metadata(id).controllerLeaderId();
                                if (!leader.isEmpty() && !leader.equals(known)) {
                                    return "";
                                }
                                leader = known;
                            }
                            return running.containsKey(leader) && metadata(leader).isLeader()
                                    ? leader
                                    : "";
                        },
                        leader -> !leader.isEmpty());
    }

    /** Repeats requests that need one leader, if another election came between them. */
    <T> T underOneLeader(Supplier<T> requests) {
        while (true) {
            long term = readsOfLeader().term();
            T result = requests.get();
            if (running.keySet().stream().allMatch(id -> reads.get(id).term() <= term)) {
                return result;
            }
        }
    }

    ControllerMetadataResponseHeader metadata(String id) throws Exception {
        RemotingCommand response =
                client.call(
                                peers.get(id),
                                RemotingCommand.request(
                                        RequestCode.CONTROLLER_GET_METADATA_INFO,
                                        CommandHeader.EMPTY),
                                Duration.ofSeconds(10))
                        .get();
        try {
            return response.fields().as(ControllerMetadataResponseHeader.class);
        } finally {
            response.release();
        }
    }

    @Override
    public void close() {
        running.values().forEach(ControllerServer::close);
        client.close();
        loops.close();
    }
}
