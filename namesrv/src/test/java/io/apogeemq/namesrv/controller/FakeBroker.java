package io.apogeemq.namesrv.controller;

import static io.apogeemq.common.Deadlines.awaitServers;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.AlterSyncStateSetRequestHeader;
import io.apogeemq.remoting.protocol.controller.ApplyBrokerIdRequestHeader;
import io.apogeemq.remoting.protocol.controller.BrokerNameHeader;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Condition;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.controller.MasterHeader;
import io.apogeemq.remoting.protocol.controller.NextBrokerIdResponseHeader;
import io.apogeemq.remoting.protocol.controller.RegisterToControllerRequestHeader;
import io.apogeemq.remoting.protocol.controller.SyncStateSet;
import io.apogeemq.remoting.protocol.register.BrokerHeartbeatRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * What a controller sees of a broker: a port, and requests over one connection. It finds the leader as
 * brokers do.
 */
final class FakeBroker implements AutoCloseable {
    static final String CLUSTER = "c";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String name;
    private final List<String> controllers;
    private final EventLoops loops = new EventLoops("broker-io", 1, EventLoops.Transport.NIO);
    private final RemotingClient client =
            new RemotingClient(
                    ClientConfig.DEFAULT, loops, ProcessorTable.NONE, ConnectionListener.NONE);
    private final RemotingServer server;

    /** Masters that the controller has told, latest last. */
    final BlockingQueue<MasterHeader> notices = new LinkedBlockingQueue<>();

    private long id;

    /** The response without its memory. */
    record Response(int code, String remark, MasterHeader master, byte[] body) {}

    FakeBroker(String name, List<String> controllers) {
        this.name = name;
        this.controllers = controllers;
        this.server =
                new RemotingServer(
                        ServerConfig.onPort(TestPorts.next()),
                        loops,
                        ProcessorTable.builder()
                                .on(
                                        RequestCode.NOTIFY_BROKER_ROLE_CHANGED,
                                        (request, reply) ->
                                                notices.add(MasterHeader.read(request.fields())))
                                .build(),
                        ConnectionListener.NONE);
        server.start();
    }

    long id() {
        return id;
    }

    String address() {
        return "127.0.0.1:" + server.port();
    }

    /** Gets an id, and registers. */
    FakeBroker join() {
        RemotingCommand next =
                call(
                        RequestCode.CONTROLLER_GET_NEXT_BROKER_ID,
                        new BrokerNameHeader(CLUSTER, name));
        id = next.fields().as(NextBrokerIdResponseHeader.class).nextBrokerId();
        next.release();
        assertEquals(
                ResponseCode.SUCCESS,
                send(
                                RequestCode.CONTROLLER_APPLY_BROKER_ID,
                                new ApplyBrokerIdRequestHeader(CLUSTER, name, id, address()),
                                new byte[0])
                        .code());
        register();
        return this;
    }

    Response register() {
        return send(
                RequestCode.CONTROLLER_REGISTER_BROKER,
                new RegisterToControllerRequestHeader(CLUSTER, name, id, address(), 0),
                new byte[0]);
    }

    /** Sends a heartbeat of a broker of ours, and returns whom the response names as master. */
    MasterHeader heartbeat(int epoch, long maxOffset, Duration limit) {
        return heartbeat(epoch, maxOffset, limit, Condition.READY);
    }

    MasterHeader heartbeat(int epoch, long maxOffset, Duration limit, Condition condition) {
        return send(
                        RequestCode.BROKER_HEARTBEAT,
                        PlainHeartbeat.of(
                                new BrokerHeartbeatRequestHeader(
                                        CLUSTER,
                                        address(),
                                        name,
                                        id,
                                        epoch,
                                        maxOffset,
                                        maxOffset,
                                        limit.toMillis(),
                                        0),
                                condition,
                                true,
                                ControllerHeartbeatRequestHeader.Room.TIGHT),
                        new byte[0])
                .master();
    }

    /** Asks for a master, as a broker that has none. */
    Response elect() {
        return elect(id, false);
    }

    /** Names a master, as an operator. */
    Response elect(long wanted, boolean isNamed) {
        return send(
                RequestCode.CONTROLLER_ELECT_MASTER,
                new ElectMasterRequestHeader(CLUSTER, name, wanted, isNamed),
                new byte[0]);
    }

    Response changeInSyncSet(MasterHeader master, Long... ids) {
        return send(
                RequestCode.CONTROLLER_ALTER_SYNC_STATE_SET,
                new AlterSyncStateSetRequestHeader(name, id, master.masterEpoch()),
                new SyncStateSet(List.of(ids), master.syncStateSetEpoch()).toJson());
    }

    Response send(int code, CommandHeader header, byte[] body) {
        RemotingCommand response = call(code, header, body);
        try {
            return new Response(
                    response.code(),
                    response.remark(),
                    MasterHeader.read(response.fields()),
                    response.bodyBytes());
        } finally {
            response.release();
        }
    }

    private RemotingCommand call(int code, CommandHeader header) {
        return call(code, header, new byte[0]);
    }

    /** Asks one controller after the other until the leader answers. */
    private RemotingCommand call(int code, CommandHeader header, byte[] body) {
        return awaitServers()
                .ignoreExceptions()
                .until(
                        () -> {
                            for (String controller : controllers) {
                                RemotingCommand response =
                                        client.call(
                                                        controller,
                                                        RemotingCommand.request(code, header, body),
                                                        TIMEOUT)
                                                .exceptionally(failure -> null)
                                                .get();
                                if (response != null
                                        && response.code() != ResponseCode.CONTROLLER_NOT_LEADER) {
                                    return response;
                                }
                                if (response != null) {
                                    response.release();
                                }
                            }
                            return null;
                        },
                        response -> response != null);
    }

    /** Closes its connections and keeps its port, as if the network had failed. */
    void disconnect() {
        client.close();
    }

    /** Ends like a killed process. */
    @Override
    public void close() {
        server.close();
        client.close();
        loops.close();
    }
}
