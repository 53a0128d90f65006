package io.apogeemq.remoting.tls;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.Channels;
import io.apogeemq.remoting.transport.EventLoops;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The beginning of a connection, with peers that behave and peers that do not. */
@Live
class HandshakeTest {
    private static final Duration NEVER = Duration.ofHours(1);
    private static final byte GREETING = 42;

    private final EventLoops loops = new EventLoops("handshakes", 1, EventLoops.Transport.AUTO);
    private final List<Channel> accepted = new CopyOnWriteArrayList<>();
    private final List<Socket> sockets = new ArrayList<>();
    private TlsServer tls;
    private int port;
    private int cores = 2;

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        loops.close();
        if (tls != null) {
            tls.close();
        }
    }

    @Test
    void aServerThatSpeaksFirstIsHeardWithAndWithoutTls() throws IOException {
        listen(NEVER, 10);

        try (SSLSocket secure = JdkPeer.connect(port)) {
            SSLParameters parameters = secure.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            secure.setSSLParameters(parameters);
            assertEquals(GREETING, secure.getInputStream().read());
            assertEquals("h2", secure.getApplicationProtocol());
        }
        Socket plain = send(new byte[] {'P'});
        assertEquals(GREETING, plain.getInputStream().read());
        assertEquals('P', plain.getInputStream().read());
        assertTrue(accepted.get(1).pipeline().first() instanceof Greeter);
    }

    @Test
    void aHandshakeThatNeverEndsIsClosed() throws IOException {
        listen(Duration.ofMillis(100), 10);

        Socket afterHello = send(JdkPeer.clientHello());
        Socket afterOneByte = send(new byte[] {Records.HANDSHAKE});

        awaitEnd(afterHello);
        awaitEnd(afterOneByte);
        await().atMost(EchoPort.PATIENCE).until(() -> tls.handshakes().size() == 0);
    }

    @Test
    void stalledHandshakesMakeRoomForOneThatGoesOn() throws IOException {
        listen(NEVER, 3);
        for (int i = 0; i < 3; i++) {
            assertEquals(Records.HANDSHAKE, send(JdkPeer.clientHello()).getInputStream().read());
        }
        awaitTasks();

        try (SSLSocket secure = JdkPeer.connect(port)) {
            assertEquals(GREETING, secure.getInputStream().read());
        }

        awaitEnd(sockets.get(0));
        assertTrue(accepted.get(1).isActive() && accepted.get(2).isActive());
    }

    @Test
    void whileHandshakesWaitPlaintextIsServedAndLittleIsRead() throws IOException {
        listen(NEVER, 10);
        var busy = new CompletableFuture<Void>();
        assertTrue(tls.tryExecute(busy::join));
        try {
            Socket waiting = send(JdkPeer.clientHello());
            waiting.getOutputStream().write(new byte[32 * 1024]);

            await().atMost(EchoPort.PATIENCE)
                    .until(() -> !accepted.isEmpty() && !accepted.get(0).config().isAutoRead());
            assertEquals(GREETING, send(new byte[] {0}).getInputStream().read());
        } finally {
            busy.complete(null);
        }
        awaitEnd(sockets.get(0));
    }

    @Test
    void aLargerMachineShakesSeveralHandsAtOnce() throws IOException {
        cores = 8;
        listen(NEVER, 100);
        var busy = new CompletableFuture<Void>();
        assertTrue(tls.tryExecute(busy::join));
        try {
            byte[] hello = JdkPeer.clientHello();
            for (int i = 0; i < 30; i++) {
                send(hello);
            }
            try (SSLSocket secure = JdkPeer.connect(port)) {
                assertEquals(GREETING, secure.getInputStream().read());
            }
            for (Socket socket : sockets) {
                assertEquals(Records.HANDSHAKE, socket.getInputStream().read());
            }
        } finally {
            busy.complete(null);
        }
    }

    @Test
    void aFloodOfHellosWithJunkDisturbsNobody() throws IOException {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        byte[] hello = JdkPeer.clientHello();
        try (var log = new CapturedLog();
                var echo = new EchoPort(Map.of());
                RemotingClient secure = echo.client(ClientTls.unverified());
                RemotingClient plain = echo.client(ClientTls.OFF)) {
            port = echo.port();
            echo.echo(secure, new byte[1]).join();
            var connection = secure.openConnection(echo.address());
            assertTrue(secure.hasConnectedWithin(echo.address(), NEVER));
            assertFalse(secure.hasConnectedWithin(echo.address(), Duration.ZERO));
            assertFalse(plain.hasConnectedWithin(echo.address(), NEVER));

            for (int i = 0; i < 150; i++) {
                byte[] bytes = new byte[hello.length + 1 + random.nextInt(2000)];
                random.nextBytes(bytes);
                int intact = i % 2 == 0 ? hello.length : 1 + random.nextInt(hello.length);
                System.arraycopy(hello, 0, bytes, 0, intact);
                sendLast(bytes);
                assertEquals(i, echo.echo(i % 2 == 0 ? plain : secure, new byte[i]).join().length);
            }

            for (Socket socket : sockets) {
                awaitEnd(socket);
            }
            assertEquals(connection, secure.openConnection(echo.address()));
            assertEquals("ok", echo.attempt(ClientTls.unverified()));
            List<String> warnings = log.warnings();
            assertTrue(
                    warnings.size() < 20
                            && warnings.stream().allMatch(it -> it.startsWith("refused a")),
                    "seed " + seed + ": " + warnings);
        }
    }

    @Test
    void aClientKnowsWhetherTheServerHasAnsweredItsHandshake() throws IOException {
        try (var echo = new EchoPort(Map.of());
                var between = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                RemotingClient secure = echo.client(ClientTls.unverified())) {
            String address = "127.0.0.1:" + between.getLocalPort();
            secure.oneway(address, RemotingCommand.request(1, CommandHeader.EMPTY));
            Socket client = between.accept();
            sockets.add(client);
            port = echo.port();
            Socket server = send(readRecord(client));
            assertFalse(secure.isFinishingHandshake(address, Duration.ZERO));
            assertTrue(secure.isFinishingHandshake(address, Duration.ofHours(1)), "it began late");

            client.getOutputStream().write(readRecord(server));
            await().until(() -> secure.isFinishingHandshake(address, Duration.ZERO));

            client.close();
            await().until(() -> !secure.isFinishingHandshake(address, Duration.ZERO));
        }
    }

    private static byte[] readRecord(Socket from) throws IOException {
        byte[] header = from.getInputStream().readNBytes(5);
        byte[] rest = from.getInputStream().readNBytes(ByteBuffer.wrap(header).getChar(3));
        return ByteBuffer.allocate(header.length + rest.length).put(header).put(rest).array();
    }

    @Test
    void junkAfterAHelloEndsTheConnection() throws IOException {
        listen(NEVER, 10);
        Socket socket = send(JdkPeer.clientHello());
        assertEquals(Records.HANDSHAKE, socket.getInputStream().read());

        socket.getOutputStream()
                .write(new byte[] {'G', 'E', 'T', ' ', '/', '\r', '\n', '\r', '\n'});

        awaitEnd(socket);
    }

    /** Until no handshake has work on the thread tls, which then tells the io thread. */
    private void awaitTasks() {
        var done = new CompletableFuture<Void>();
        assertTrue(tls.tryExecute(() -> loops.group().execute(() -> done.complete(null))));
        done.join();
    }

    private void listen(Duration timeout, int maxHandshakes) {
        tls = new TlsServer(TlsSettings.DEFAULT, timeout, maxHandshakes, cores);
        Channel listening =
                Channels.listener(loops)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        accepted.add(channel);
                                        channel.pipeline().addLast(new Greeter());
                                        tls.addTo(channel, TlsServer.Protocol.H2);
                                    }
                                })
                        .bind("127.0.0.1", 0)
                        .syncUninterruptibly()
                        .channel();
        port = ((InetSocketAddress) listening.localAddress()).getPort();
    }

    /** Greets, then echoes. */
    private static final class Greeter extends ChannelInboundHandlerAdapter {
        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            ctx.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {GREETING}));
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            ctx.writeAndFlush(bytes);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }
    }

    private Socket send(byte[] bytes) throws IOException {
        Socket socket = JdkPeer.plain(port);
        sockets.add(socket);
        socket.getOutputStream().write(bytes);
        return socket;
    }

    private void sendLast(byte[] bytes) throws IOException {
        Socket socket = send(bytes);
        try {
            socket.shutdownOutput();
        } catch (SocketException e) {
            // The server has reset the connection already.
        }
    }

    private static void awaitEnd(Socket socket) throws IOException {
        try {
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (SocketException e) {
            // A reset is an end too; a timeout is not.
        }
    }
}
