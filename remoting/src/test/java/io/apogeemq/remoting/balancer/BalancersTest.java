package io.apogeemq.remoting.balancer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.tls.JdkPeer;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.transport.ChannelConnection;
import io.apogeemq.remoting.transport.Channels;
import io.apogeemq.remoting.transport.ConnectionOptions;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.remoting.transport.EventLoops.Transport;
import io.apogeemq.remoting.transport.RequestReceiver;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The PROXY protocol at a port that answers each request with the address of its client. */
@Live
class BalancersTest {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String CLIENT = "203.0.113.7";
    private static final byte[] NONE = {};

    private EventLoops loops;
    private int port;
    private TlsSettings tls = TlsSettings.DEFAULT;

    @AfterEach
    void stop() {
        if (loops != null) {
            loops.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"AUTO, permissive", "NIO, permissive", "AUTO, enforcing"})
    void believesAListedBalancer(Transport transport, String tlsMode) throws IOException {
        tls = TlsSettings.of(Map.of("tls.server.mode", tlsMode));
        listen(transport, LOOPBACK);

        for (String client : List.of(CLIENT, "fd00:0:0:0:0:0:0:7")) {
            assertEquals(client, seenThrough(Balancer.version1(client)));
            assertEquals(client, seenThrough(Balancer.version2(client, 4000)));
        }
        assertEquals(LOOPBACK, seenThrough(Balancer.local()));
        assertEquals(LOOPBACK, seenThrough(ascii("PROXY UNKNOWN\r\n")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"permissive", "enforcing"})
    void skipsTheHeaderOfAnyOtherPeer(String tlsMode) throws IOException {
        tls = TlsSettings.of(Map.of("tls.server.mode", tlsMode));
        listen(Transport.AUTO, "192.0.2.1");

        for (byte[] header :
                List.of(Balancer.version1(CLIENT), Balancer.version2(CLIENT, 9), NONE)) {
            assertEquals(LOOPBACK, seenThrough(header));
        }
    }

    /** A second header is what the client has sent, and one that is missing would let the client send the first. */
    @Test
    void closesAListedBalancerThatDoesNotSendExactlyOneValidHeader() {
        listen(Transport.AUTO, LOOPBACK);

        for (byte[] header :
                List.of(
                        NONE,
                        joined(Balancer.version1(CLIENT), Balancer.version1("10.0.0.1")),
                        joined(Balancer.version2(CLIENT, 0), Balancer.version2("10.0.0.1", 0)),
                        Balancer.version1("localhost"),
                        Balancer.version2(CLIENT, 5000),
                        ascii("PROXY " + "x".repeat(200)))) {
            var closed = assertThrows(CompletionException.class, () -> seenThrough(header));
            assertTrue(closed.getMessage().contains("closed"), closed::toString);
        }
        assertEquals(0, loops.accepted().get());
    }

    @Test
    void connectionsWithoutAHeaderCountAgainstTheLimit() throws IOException {
        listen(Transport.AUTO, LOOPBACK);
        loops.balancers().trust(AddressSet.parse(LOOPBACK), 1);

        try (Socket first = JdkPeer.plain(port);
                Socket second = JdkPeer.plain(port)) {
            assertEquals(-1, second.getInputStream().read());
            assertEquals(1, loops.accepted().get());
            assertTrue(first.isConnected());
        }
    }

    @Test
    void closesABalancerThatStaysSilent() {
        var connections = new AtomicInteger();
        var balancers = new Balancers(connections, (peer, reason) -> {});
        balancers.trust(AddressSet.ALL, 1);
        var channel = new EmbeddedChannel();
        balancers.awaitHeader(channel, () -> {});

        channel.advanceTimeBy(30, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();

        assertFalse(channel.isOpen());
        assertEquals(0, connections.get());
    }

    @Test
    void readsAHeaderThatComesByteByByte() {
        for (byte[] header : List.of(Balancer.version1(CLIENT), Balancer.version2(CLIENT, 9))) {
            List<SocketAddress> clients = new ArrayList<>();

            assertEquals("rest", passedByteByByte(joined(header, ascii("rest")), clients));
            assertEquals(List.of(new InetSocketAddress(CLIENT, Balancer.CLIENT_PORT)), clients);
        }
        assertEquals("PRI * HTTP/2.0", passedByteByByte(ascii("PRI * HTTP/2.0"), null));
    }

    /** @param clients null for a peer that is not listed */
    private static String passedByteByByte(byte[] bytes, List<SocketAddress> clients) {
        var balancers = new Balancers(new AtomicInteger(), (peer, reason) -> {});
        var channel =
                new EmbeddedChannel(
                        clients == null
                                ? new ProxyHeader(balancers)
                                : new ProxyHeader(balancers, clients::add));
        for (byte b : bytes) {
            channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {b}));
        }
        var passed = new StringBuilder();
        for (ByteBuf part; (part = channel.readInbound()) != null; part.release()) {
            passed.append(part.toString(US_ASCII));
        }
        return passed.toString();
    }

    private void listen(Transport transport, String listed) {
        loops = new EventLoops("balanced", 1, transport, tls);
        loops.balancers().trust(AddressSet.parse(listed), 100);
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        SocketAddress bound =
                Channels.listen(loops, address, ConnectionOptions.DEFAULT, any -> new Mirror())
                        .syncUninterruptibly()
                        .channel()
                        .localAddress();
        port = ((InetSocketAddress) bound).getPort();
    }

    /** The request is large, so that it takes many reads. */
    private String seenThrough(byte[] header) throws IOException {
        try (var balancer = new Balancer(LOOPBACK, port, header);
                var client =
                        new RemotingClient(
                                ClientConfig.DEFAULT.withTls(tls.client()),
                                loops,
                                ProcessorTable.NONE,
                                ConnectionListener.NONE)) {
            var request = RemotingCommand.request(1, CommandHeader.EMPTY, new byte[1 << 20]);
            RemotingCommand answer =
                    client.call(balancer.address(), request, Duration.ofMinutes(1)).join();
            String address = answer.remark();
            answer.release();
            return address;
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(US_ASCII);
    }

    private static byte[] joined(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
    }

    private static final class Mirror implements RequestReceiver {
        @Override
        public void onRequest(RemotingCommand request, ChannelConnection connection) {
            RemotingCommand answer =
                    RemotingCommand.response(
                            0, connection.remoteAddress().getAddress().getHostAddress());
            answer.answer(request.opaque(), request.encoding());
            connection.send(answer);
        }

        @Override
        public void publish() {}

        @Override
        public void onOpen(ChannelConnection connection) {}

        @Override
        public void onClose(ChannelConnection connection) {}
    }
}
