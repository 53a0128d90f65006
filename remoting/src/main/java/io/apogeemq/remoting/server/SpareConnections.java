package io.apogeemq.remoting.server;

import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.transport.ChannelConnection;
import io.apogeemq.remoting.transport.RequestReceiver;
import java.net.InetAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Lets administrators and other servers in while clients have all connections. Only its requests tell who a
 * peer is. So a few connections beyond the limit are served until one begins to produce or consume.
 *
 * <p>Threads: safe for any thread. The monitor guards the table, and no channel is closed under it.
 */
final class SpareConnections implements RequestReceiver {
    static final int PLACES = 64;

    /** Time for a handshake and the first request. */
    private static final int SILENT_SECONDS = 3;

    private static final int TOOL_HEARTBEAT_BYTES = 1024;

    private final RequestReceiver server;

    /** Whether each has been served; the one that has been idle for longest comes first. */
    private final Map<ChannelConnection, Boolean> open = new LinkedHashMap<>(PLACES, 1, true);

    SpareConnections(RequestReceiver server) {
        this.server = server;
    }

    @Override
    public void onOpen(ChannelConnection connection) {
        server.onOpen(connection);
        displacedBy(connection).ifPresent(ChannelConnection::close);
        connection
                .ioThread()
                .schedule(() -> closeIfSilent(connection), SILENT_SECONDS, TimeUnit.SECONDS);
    }

    /** The address with the most connections gives one up: a silent one, or else the longest idle. */
    private synchronized Optional<ChannelConnection> displacedBy(ChannelConnection newcomer) {
        Optional<ChannelConnection> displaced = Optional.empty();
        if (open.size() == PLACES) {
            Map<InetAddress, Integer> counts = new HashMap<>();
            open.keySet().forEach(it -> counts.merge(addressOf(it), 1, Integer::sum));
            int most = Collections.max(counts.values());
            displaced =
                    open.entrySet().stream()
                            .filter(it -> counts.get(addressOf(it.getKey())) == most)
                            .min(Map.Entry.comparingByValue())
                            .map(Map.Entry::getKey);
            displaced.ifPresent(open::remove);
        }
        open.put(newcomer, false);
        return displaced;
    }

    private static InetAddress addressOf(ChannelConnection connection) {
        return connection.remoteAddress().getAddress();
    }

    private void closeIfSilent(ChannelConnection connection) {
        boolean isSilent;
        synchronized (this) {
            isSilent = open.remove(connection, false);
        }
        if (isSilent) {
            connection.close();
        }
    }

    @Override
    public void onRequest(RemotingCommand request, ChannelConnection connection) {
        if (!producesOrConsumes(request)) {
            synchronized (this) {
                open.replace(connection, true);
            }
            server.onRequest(request, connection);
            return;
        }
        if (!request.isOneway()) {
            RemotingCommand busy =
                    RemotingCommand.response(
                            ResponseCode.SYSTEM_BUSY,
                            "[OVERLOAD]system busy: the server has no room for more connections from this address;"
                                    + " use fewer, try again later, or give the server a larger -Xmx and ulimit -n");
            busy.answer(request.opaque(), request.encoding());
            connection.send(busy);
        }
        connection.ioThread().execute(connection::close); // after the answer has left
    }

    private static boolean producesOrConsumes(RemotingCommand request) {
        return switch (request.code()) {
            case RequestCode.HEART_BEAT -> !isOfTool(request);
            case RequestCode.PULL_MESSAGE,
                    RequestCode.LITE_PULL_MESSAGE,
                    RequestCode.POP_MESSAGE,
                    RequestCode.POP_LITE_MESSAGE,
                    RequestCode.NOTIFICATION,
                    RequestCode.LITE_SUBSCRIPTION_CTL ->
                    true;
            default -> RequestCode.carriesMessages(request.code());
        };
    }

    /** Apache's mqadmin and dashboard send heartbeats too, for a producer that every client has. */
    private static boolean isOfTool(RemotingCommand heartbeat) {
        if (heartbeat.body().readableBytes() > TOOL_HEARTBEAT_BYTES) {
            return false;
        }
        try {
            HeartbeatData members = WireJson.read(heartbeat.bodyBytes(), HeartbeatData.class);
            return members.consumerDataSet().isEmpty()
                    && members.producerDataSet().stream()
                            .allMatch(it -> it.groupName().equals(GroupName.CLIENT_INNER_PRODUCER));
        } catch (MqException malformed) {
            return false;
        }
    }

    @Override
    public void publish() {
        server.publish();
    }

    @Override
    public void onClose(ChannelConnection connection) {
        synchronized (this) {
            open.remove(connection);
        }
        server.onClose(connection);
    }

    void close() {
        List<ChannelConnection> all;
        synchronized (this) {
            all = List.copyOf(open.keySet());
        }
        all.forEach(ChannelConnection::close);
    }
}
