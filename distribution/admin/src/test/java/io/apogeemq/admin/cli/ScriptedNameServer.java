package io.apogeemq.admin.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The NameServer of a node that has no broker of its own, with the answers that a test gives it. */
public final class ScriptedNameServer implements AutoCloseable {
    private final EventLoops loops = new EventLoops("scripted", 1, EventLoops.Transport.NIO);
    private final int port = TestPorts.next();
    private final Map<Integer, String> bodies = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> refusals = new ConcurrentHashMap<>();
    private final RemotingServer server;

    /** @param codes the further requests that it answers */
    public ScriptedNameServer(int... codes) {
        var node =
                new NodeState(
                        "mq1", List.of("mq1"), "", true, true, "", Map.of(), false, List.of());
        answer(RequestCode.GET_NODE_STATE, new String(node.toJson(), UTF_8));
        answer(RequestCode.GET_BROKER_CLUSTER_INFO, "{}");
        answer(RequestCode.GET_GONE_BROKERS, "{\"names\":[],\"waiting\":[]}");
        for (int code : codes) {
            answer(code, "{}");
        }
        var table = ProcessorTable.builder();
        for (int code : bodies.keySet()) {
            table.on(
                    code,
                    (request, reply) -> {
                        if (refusals.containsKey(code)) {
                            reply.fail(refusals.get(code), "");
                        } else {
                            reply.succeed(null, bodies.get(code).getBytes(UTF_8));
                        }
                    });
        }
        server =
                new RemotingServer(
                        ServerConfig.onPort(port), loops, table.build(), ConnectionListener.NONE);
        server.start();
    }

    public String address() {
        return "127.0.0.1:" + port;
    }

    public void answer(int code, String body) {
        bodies.put(code, body);
    }

    public void refuse(int code, int responseCode) {
        refusals.put(code, responseCode);
    }

    /** Lists the replica set "old" with these members, written as {@code 0:"host:port"}. */
    public void register(String members) {
        answer(
                RequestCode.GET_BROKER_CLUSTER_INFO,
                """
                {"brokerAddrTable":{"old":{"brokerAddrs":{%s},"brokerName":"old","cluster":"DefaultCluster"}},
                "clusterAddrTable":{"DefaultCluster":["old"]}}"""
                        .formatted(members));
    }

    @Override
    public void close() {
        server.close();
        loops.close();
    }
}
