package io.apogeemq.remoting.server;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.HeaderLayouts;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.ConnectionOptions;
import io.apogeemq.remoting.transport.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Misbehaving peers: the server stays up, and well-behaved clients notice nothing. */
@Live
class HostilePeersTest {
    private static final int ECHO = 1000;
    private static final int BIG = 1001;
    private static final int NEVER = 1002;
    private static final int QUEUED = 1003;
    private static final int HUGE = 1004;
    private static final int HUGE_BYTES = 12 << 20;
    private static final int BIG_BYTES = 256 * 1024;
    private static final int MAX_FRAME_BYTES = 16 * 1024 * 1024;
    private static final int FRAME_MEMORY_BYTES = 16 * 1024 * 1024;

    private final EventLoops loops =
            new EventLoops(
                    "test-io",
                    2,
                    EventLoops.Transport.AUTO,
                    new MemoryBudget(64 << 20, 2L * FRAME_MEMORY_BYTES));
    private final Queue<Runnable> queued = new ConcurrentLinkedQueue<>();
    private int executed; // of the queued
    private final AtomicInteger bigAnswers = new AtomicInteger();
    private RemotingServer server;
    private RemotingClient client;

    @BeforeEach
    void start() {
        ProcessorTable processors =
                ProcessorTable.builder()
                        .on(
                                ECHO,
                                (request, reply) -> reply.send(RemotingCommand.response(0, "here")))
                        .on(
                                BIG,
                                (request, reply) -> {
                                    bigAnswers.incrementAndGet();
                                    reply.send(
                                            RemotingCommand.response(
                                                    0,
                                                    null,
                                                    CommandHeader.EMPTY,
                                                    new byte[BIG_BYTES]));
                                })
                        .on(
                                HUGE,
                                (request, reply) ->
                                        reply.send(
                                                RemotingCommand.response(
                                                        0,
                                                        null,
                                                        CommandHeader.EMPTY,
                                                        new byte[HUGE_BYTES])))
                        .on(NEVER, (request, reply) -> {})
                        .on(QUEUED, (request, reply) -> reply.fail(0, "done"), queued::add)
                        .build();
        ServerConfig config =
                new ServerConfig(
                        "127.0.0.1",
                        List.of(0),
                        20,
                        new ConnectionOptions(Duration.ofSeconds(2), 1000, 1024 * 1024));
        server = new RemotingServer(config, loops, processors, ConnectionListener.NONE);
        server.start();
        client =
                new RemotingClient(
                        ClientConfig.DEFAULT, loops, ProcessorTable.NONE, ConnectionListener.NONE);
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
        loops.close();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout(20_000);
        return socket;
    }

    private RemotingCommand call(int code) throws Exception {
        return call(code, 0);
    }

    private RemotingCommand call(int code, int bodyBytes) throws Exception {
        return client.call(
                        "127.0.0.1:" + server.port(),
                        RemotingCommand.request(code, CommandHeader.EMPTY, new byte[bodyBytes]),
                        Duration.ofSeconds(20))
                .get(20, SECONDS);
    }

    private void assertStillServes() throws Exception {
        RemotingCommand response = call(ECHO);
        assertEquals("here", response.remark());
        response.release();
    }

    private static byte[] frame(int code, int opaque) {
        return frame(code, opaque, 0);
    }

    private static byte[] frame(int code, int opaque, int bodyBytes) {
        RemotingCommand request =
                RemotingCommand.request(code, CommandHeader.EMPTY, new byte[bodyBytes]);
        request.assignOpaque(opaque);
        ByteBuf frame = Unpooled.buffer();
        new FrameEncoder().encode(request, frame);
        byte[] bytes = new byte[frame.readableBytes()];
        frame.readBytes(bytes);
        return bytes;
    }

    private static boolean isClosedByPeer(Socket socket) throws IOException {
        try {
            InputStream in = socket.getInputStream();
            while (in.read() >= 0) {
                continue; // an answer in flight
            }
            return true;
        } catch (SocketException e) {
            return true; // reset
        }
    }

    @Test
    void closesTheConnectionThatSendsGarbageAndNoOther() throws Exception {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        for (int i = 0; i < 50; i++) {
            try (Socket socket = connect()) {
                byte[] garbage = new byte[64 + random.nextInt(4096)];
                random.nextBytes(garbage);
                garbage[4] =
                        7; // no such header encoding: can't be taken for the start of a long frame
                socket.getOutputStream().write(garbage);
                assertTrue(isClosedByPeer(socket));
            }
            assertStillServes();
        }
    }

    @Test
    void closesTheConnectionThatAnnouncesAGiantFrame() throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(8).putInt(Integer.MAX_VALUE).putInt(16).array());
            assertTrue(isClosedByPeer(socket));
        }
        assertStillServes();
    }

    @Test
    void readsAFrameThatComesByteByByte() throws Exception {
        try (Socket socket = connect()) {
            for (byte b : frame(ECHO, 77)) {
                socket.getOutputStream().write(b);
                socket.getOutputStream().flush();
            }
            assertEquals(77, readFrame(socket).opaque());
        }
    }

    @Test
    void closesAConnectionThatStopsInTheMiddleOfAFrame() throws Exception {
        try (Socket socket = connect()) {
            byte[] frame = frame(ECHO, 1);
            socket.getOutputStream().write(frame, 0, frame.length / 2);
            assertTrue(isClosedByPeer(socket)); // after the idle time
        }
        assertStillServes();
    }

    /**
     * All connections have the same address, so the remaining memory is also what a well-behaved
     * client gets.
     */
    @Test
    void incompleteFramesUseOnlyTheirShareOfMemory() throws Exception {
        int unfinished = 20;
        byte[] begin = frame(ECHO, 1, 1024 * 1024);
        List<Socket> sockets = new ArrayList<>();
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        try {
            for (int i = 0; i < unfinished - 1; i++) {
                Socket socket = connect();
                sockets.add(socket);
                writes.add(
                        CompletableFuture.runAsync(() -> write(socket, begin, begin.length - 1)));
            }
            await().until(() -> pinnedBytes() > FRAME_MEMORY_BYTES / 5);
            for (int i = 0; i < 20; i++) {
                RemotingCommand response = call(ECHO, 300 * 1024);
                assertEquals("here", response.remark());
                response.release();
            }
            assertTrue(
                    pinnedBytes() < FRAME_MEMORY_BYTES * 3 / 4, "bytes in use: " + pinnedBytes());
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        CompletableFuture.allOf(writes.toArray(new CompletableFuture<?>[0])).join();
        await().until(() -> pinnedBytes() < 1024 * 1024);
    }

    @Test
    void queuedRequestsUseOnlyTheirShareOfMemory() throws Exception {
        int wanted = 8;
        byte[] request = frame(QUEUED, 1, 1024 * 1024);
        try (Socket socket = connect()) {
            CompletableFuture<Void> writes =
                    CompletableFuture.runAsync(
                            () -> {
                                for (int i = 0; i < wanted; i++) {
                                    write(socket, request, request.length);
                                }
                            });
            await().until(() -> queued.size() >= wanted / 2);
            RemotingCommand response = call(ECHO, 300 * 1024);
            assertEquals("here", response.remark());
            response.release();
            assertTrue(queued.size() < wanted, "all requests are queued");

            await().until(() -> runQueued() == wanted); // as memory gets free the others are read
            writes.join();
        }
        await().until(() -> pinnedBytes() < 1024 * 1024);
    }

    private int runQueued() {
        for (Runnable task; (task = queued.poll()) != null; ) {
            task.run();
            executed++;
        }
        return executed;
    }

    private static void write(Socket socket, byte[] frame, int length) {
        try {
            socket.getOutputStream().write(frame, 0, length);
        } catch (IOException e) {
            return; // the server does not read all of it
        }
    }

    private long pinnedBytes() {
        return ((PooledByteBufAllocator) loops.allocator()).pinnedDirectMemory();
    }

    @Test
    void stopsReadingFromAPeerThatLeavesItsAnswersUnreadThenClosesIt() throws Exception {
        try (Socket socket = connect()) {
            int wanted = 500;
            for (int i = 0; i < wanted; i++) {
                socket.getOutputStream().write(frame(BIG, i));
            }
            await().atMost(Duration.ofSeconds(20)).until(() -> server.connections() == 0);
            assertTrue(
                    bigAnswers.get() < wanted / 4,
                    bigAnswers.get() + " answers were made for nobody");
        }
        assertStillServes();
    }

    @Test
    void closesConnectionsWhoseUnreadAnswersExceedTheShareOfTheirAddress() throws Exception {
        loops.budget().setLimit(Holding.ANSWERS, BIG_BYTES);
        try (Socket socket = connect()) {
            for (int i = 0; i < 500; i++) {
                socket.getOutputStream().write(frame(BIG, i));
            }
            await().until(
                            () ->
                                    loops.budget().refusals().keySet().stream()
                                            .anyMatch(it -> it.holding() == Holding.ANSWERS));
            await().until(() -> server.connections() == 0);
        }
        assertEquals(0, loops.budget().all().bytes(Holding.ANSWERS));
        assertStillServes();
    }

    @Test
    void oneAddressCannotTakeAllConnections() throws Exception {
        loops.budget().setLimit(Holding.CONNECTIONS, 4L * ConnectionLimit.CONNECTION_BYTES);
        try (Socket one = connect();
                Socket two = connect();
                Socket three = connect()) {
            await().until(() -> server.connections() == 3);
            try (Socket four = connect()) {
                four.getOutputStream().write(frame(RequestCode.HEART_BEAT, 1));
                assertTrue(isClosedByPeer(four));
            }
            assertTrue(one.isConnected() && two.isConnected() && three.isConnected());
            assertEquals(3, server.connections());
        }
        await().until(() -> loops.budget().all().bytes(Holding.CONNECTIONS) == 0);
        assertStillServes();
    }

    @Test
    void oneAnswerAboveTheLimitReachesASlowReader() throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(frame(HUGE, 1));
            await().until(
                            () ->
                                    loops.budget().all().bytes(Holding.ANSWERS) > 0
                                            || !loops.budget().refusals().isEmpty());

            assertEquals(HUGE_BYTES, readFrame(socket).body().readableBytes());
        }
    }

    @Test
    void answersBusyToAPeerWithTooManyRequestsInFlight() throws Exception {
        loops.budget().setLimit(Holding.REQUESTS, 2 * 10 * 256);
        try (Socket socket = connect()) {
            for (int i = 0; i < 11; i++) {
                socket.getOutputStream().write(frame(NEVER, i));
            }
            RemotingCommand refusal = readFrame(socket);

            assertEquals(10, refusal.opaque());
            assertEquals(ResponseCode.SYSTEM_BUSY, refusal.code());
            assertTrue(
                    refusal.remark()
                            .startsWith(
                                    "[OVERLOAD]system busy: this connection of address 127.0.0.1"),
                    refusal.remark());
            assertStillServes();
        }
    }

    @Test
    void closesClientsBeyondTheLimitAtOnceAndKeepsAnAdministrator() throws Exception {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 20; i++) {
                sockets.add(connect());
            }
            await().until(() -> server.connections() == 20);
            Socket oneTooMany = connect();
            sockets.add(oneTooMany);
            oneTooMany.getOutputStream().write(frame(RequestCode.HEART_BEAT, 1));
            assertEquals(ResponseCode.SYSTEM_BUSY, readFrame(oneTooMany).code());
            assertTrue(isClosedByPeer(oneTooMany));

            Socket administrator = connect();
            sockets.add(administrator);
            for (int i = 0; i < 2 * SpareConnections.PLACES; i++) {
                administrator.getOutputStream().write(frame(RequestCode.GET_BROKER_CONFIG, i));
                assertEquals(i, readFrame(administrator).opaque());
                sockets.add(connect());
            }
            assertTrue(isClosedByPeer(sockets.get(sockets.indexOf(administrator) + 1)));
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        await().until(() -> server.connections() == 0);
        assertStillServes();
    }

    @Test
    void drainingRejectsNewRequestsAndCompletesOldOnes() throws Exception {
        CompletableFuture<RemotingCommand> open =
                client.call(
                        "127.0.0.1:" + server.port(),
                        RemotingCommand.request(NEVER, CommandHeader.EMPTY),
                        Duration.ofSeconds(20));
        await().until(() -> server.inFlight() == 1);
        try (Socket socket = connect()) {
            socket.getOutputStream().write(frame(ECHO, 1));
            assertEquals(0, readFrame(socket).code());

            server.drain(Duration.ofMillis(50));

            socket.getOutputStream().write(frame(ECHO, 2));
            assertEquals(ResponseCode.GO_AWAY, readFrame(socket).code());
        }
        assertEquals(false, open.isDone());
    }

    private static RemotingCommand readFrame(Socket socket) throws IOException {
        InputStream in = socket.getInputStream();
        byte[] length = in.readNBytes(4);
        byte[] rest = in.readNBytes(ByteBuffer.wrap(length).getInt());
        return new FrameDecoder(MAX_FRAME_BYTES, new HeaderLayouts())
                .decode(Unpooled.wrappedBuffer(length, rest));
    }
}
