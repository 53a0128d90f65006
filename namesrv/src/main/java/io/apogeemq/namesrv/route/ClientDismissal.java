package io.apogeemq.namesrv.route;

import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.route.NodeLookup;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Closes the connections of clients while the node is cut off. Nothing else moves all of Apache's clients to another name
 * server. The own machine, and those from which the brokers of nodes have registered, are always served.
 *
 * <p>Threads: any; {@code peers} changes it.
 */
final class ClientDismissal implements ConnectionListener {
    /** Lets the answer leave, and the client ask for its other topics. */
    private static final long LINGER_MILLIS = 200;

    private static final Set<String> LOCALHOST = Set.of("127.0.0.1", "0:0:0:0:0:0:0:1");
    private static final CommandHeader CUT_OFF = out -> out.put(NodeLookup.CUT_OFF, true);

    /** When a client's connection is closed. */
    enum When {
        NEVER,
        AT_ONCE,
        AFTER_ROUTE
    }

    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private final Map<String, InetAddress> machines = new ConcurrentHashMap<>(); // by node
    private volatile When when = When.NEVER;

    void spare(String node, Connection ofItsBroker) {
        machines.put(node, ofItsBroker.remoteAddress().getAddress());
    }

    void set(When next) {
        when = next;
        if (next == When.AT_ONCE) {
            open.stream().filter(this::isClient).forEach(Connection::close);
        }
    }

    private boolean isClient(Connection connection) {
        InetAddress from = connection.remoteAddress().getAddress();
        return !machines.containsValue(from) && !LOCALHOST.contains(from.getHostAddress());
    }

    void sendRoute(Reply reply, byte[] route) {
        reply.succeed(when == When.NEVER ? null : CUT_OFF, route);
        closeSoon(reply.connection());
    }

    void refuseRoute(Reply reply, RequestRefused refusal) {
        if (when == When.NEVER) {
            reply.fail(refusal);
            return;
        }
        reply.send(RemotingCommand.response(refusal.responseCode(), refusal.getMessage(), CUT_OFF));
        closeSoon(reply.connection());
    }

    private void closeSoon(Connection client) {
        if (when != When.NEVER && isClient(client) && open.remove(client)) {
            client.ioThread().schedule(client::close, LINGER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void onOpen(Connection connection) {
        open.add(connection);
        if (when == When.AT_ONCE && isClient(connection)) {
            connection.close();
        }
    }

    @Override
    public void onClose(Connection connection) {
        open.remove(connection);
    }
}
