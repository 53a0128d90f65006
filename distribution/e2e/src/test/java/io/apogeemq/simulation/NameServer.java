package io.apogeemq.simulation;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.namesrv.BrokerMemberGroup;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.register.RegisterBrokerRequestHeader;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.Connection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** What brokers need of a name server: it names the members that are connected to it. */
final class NameServer {
    static final String HOST = "127.0.3.1";
    static final int PORT = 9876;
    static final String ADDRESS = HOST + ":" + PORT;

    private final Map<Connection, RegisterBrokerRequestHeader> registered = new LinkedHashMap<>();

    void start(Machine machine) {
        ProcessorTable table =
                ProcessorTable.builder()
                        .on(RequestCode.REGISTER_BROKER, this::register)
                        .on(RequestCode.GET_BROKER_MEMBER_GROUP, this::members)
                        .on(RequestCode.GET_BROKER_CLUSTER_INFO, this::cluster)
                        .build();
        machine.server(ServerConfig.onPort(PORT), table, ConnectionListener.NONE).start();
    }

    private void register(RemotingCommand request, Reply reply) {
        RegisterBrokerRequestHeader broker = request.fields().as(RegisterBrokerRequestHeader.class);
        registered.values().removeIf(it -> it.brokerAddr().equals(broker.brokerAddr()));
        registered.put(reply.connection(), broker);
        reply.send(RemotingCommand.response(ResponseCode.SUCCESS, null));
    }

    private void members(RemotingCommand request, Reply reply) {
        answer(
                reply,
                new BrokerMemberGroup(BrokerHost.CLUSTER, BrokerHost.NAME, addresses()).toJson());
    }

    /** A broker asks for this if its request for the members has timed out. */
    private void cluster(RemotingCommand request, Reply reply) {
        var group = new BrokerData(BrokerHost.CLUSTER, BrokerHost.NAME, addresses(), false, "");
        answer(reply, new ClusterInfo(Map.of(BrokerHost.NAME, group), Map.of()).toJson());
    }

    private SortedMap<Long, String> addresses() {
        registered.keySet().removeIf(connection -> !connection.isOpen());
        SortedMap<Long, String> addresses = new TreeMap<>();
        registered.values().forEach(it -> addresses.put(it.brokerId(), it.brokerAddr()));
        return addresses;
    }

    private static void answer(Reply reply, byte[] body) {
        reply.send(RemotingCommand.response(ResponseCode.SUCCESS, null, CommandHeader.EMPTY, body));
    }
}
