package io.apogeemq.e2e.failover;

import static io.apogeemq.common.Deadlines.awaitServers;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.common.Live;
import io.apogeemq.namesrv.controller.ControllerConfig;
import io.apogeemq.namesrv.controller.ControllerServer;
import io.apogeemq.namesrv.controller.raft.RaftConfig;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code mqadmin removeController} with real controllers in this process. */
@Live
class RemoveControllerTest {
    @TempDir private Path folder;
    private final EventLoops loops = new EventLoops("io", 1, EventLoops.Transport.NIO);
    private final SortedMap<String, String> peers = new TreeMap<>();
    private final Map<String, ControllerServer> running = new TreeMap<>();

    @AfterEach
    void stop() {
        running.values().forEach(ControllerServer::close);
        loops.close();
    }

    @Test
    void theCommandFollowsALeaderThatHandsOver() {
        Map<String, Integer> ports = Map.of("n0", TestPorts.next(), "n1", TestPorts.next());
        ports.forEach((id, port) -> peers.put(id, "127.0.0.1:" + port));
        ports.forEach(this::start);
        awaitServers()
                .until(
                        () ->
                                ports.keySet().stream()
                                        .noneMatch(
                                                id ->
                                                        Files.exists(
                                                                folder.resolve(id)
                                                                        .resolve("newcomer"))));
        String leader =
                mqadmin("getControllerMetaData").out().contains("LeaderId\tn0") ? "n0" : "n1";

        // A busy machine may cause other refusals.
        awaitServers()
                .until(
                        () -> {
                            CommandLineRun run = mqadmin("removeController -i " + leader);
                            assertFalse(run.err().contains("is not the leader"), run.err());
                            return run.exitCode() == 0 || run.err().contains("is none of");
                        });

        awaitServers().until(running.get(leader).ended()::isDone);
        assertFalse(running.get(leader).ended().isCompletedExceptionally());
    }

    private CommandLineRun mqadmin(String command) {
        return CommandLineRun.in(
                Map.of(), (command + " -a " + String.join(";", peers.values())).split(" "));
    }

    private void start(String id, int port) {
        var raft = new RaftConfig("test", id, peers, folder.resolve(id));
        var config =
                new ControllerConfig(
                        ServerConfig.onPort(port),
                        raft,
                        () -> false,
                        AccessConfig.OFF,
                        () -> false);
        RequestProcessor noSettings = (request, reply) -> reply.fail(1, "no settings");
        running.put(id, new ControllerServer(config, loops, noSettings, noSettings));
        running.get(id).start();
    }
}
