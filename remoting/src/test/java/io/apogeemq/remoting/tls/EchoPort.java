package io.apogeemq.remoting.tls;

import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.ChannelConnection;
import io.apogeemq.remoting.transport.Channels;
import io.apogeemq.remoting.transport.ConnectionOptions;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.remoting.transport.EventLoops.Transport;
import io.apogeemq.remoting.transport.RequestReceiver;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A remoting port that answers each request with its body. */
final class EchoPort implements RequestReceiver, AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private final EventLoops loops;
    private final Channel listening;

    EchoPort(Map<String, String> settings) {
        this(settings, Transport.AUTO);
    }

    EchoPort(Map<String, String> settings, Transport transport) {
        this(new EventLoops("echo", 2, transport, TlsSettings.of(settings)));
    }

    EchoPort(EventLoops loops) {
        this.loops = loops;
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        listening =
                Channels.listen(loops, address, ConnectionOptions.DEFAULT, channel -> this)
                        .syncUninterruptibly()
                        .channel();
    }

    EventLoops loops() {
        return loops;
    }

    int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    String address() {
        return "127.0.0.1:" + port();
    }

    RemotingClient client(ClientTls tls) {
        return new RemotingClient(
                new ClientConfig(PATIENCE, PATIENCE, ConnectionOptions.DEFAULT, tls),
                loops,
                ProcessorTable.NONE,
                ConnectionListener.NONE);
    }

    CompletableFuture<byte[]> echo(RemotingClient client, byte[] body) {
        return client.call(
                        address(), RemotingCommand.request(1, CommandHeader.EMPTY, body), PATIENCE)
                .thenApply(
                        answer -> {
                            byte[] bytes = answer.bodyBytes();
                            answer.release();
                            return bytes;
                        });
    }

    /** "ok" if a new client gets its answer, else why not. */
    String attempt(ClientTls tls) {
        try (RemotingClient client = client(tls)) {
            return echo(client, new byte[] {1})
                    .handle((body, failure) -> failure == null ? "ok" : failure.getMessage())
                    .join();
        }
    }

    @Override
    public void onRequest(RemotingCommand request, ChannelConnection connection) {
        RemotingCommand answer =
                RemotingCommand.response(
                        0, null, CommandHeader.EMPTY, Unpooled.wrappedBuffer(request.bodyBytes()));
        answer.answer(request.opaque(), request.encoding());
        connection.send(answer);
    }

    @Override
    public void publish() {}

    @Override
    public void onOpen(ChannelConnection connection) {}

    @Override
    public void onClose(ChannelConnection connection) {}

    @Override
    public void close() {
        listening.close().syncUninterruptibly();
        loops.close();
    }
}
