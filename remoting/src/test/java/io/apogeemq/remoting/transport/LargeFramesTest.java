package io.apogeemq.remoting.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.EventLoops.Transport;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.uring.IoUring;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Frames that are read straight into a buffer, which all connections of a thread use in turn. */
@Live
class LargeFramesTest {
    private static final int ECHO = 1000;

    @ParameterizedTest
    @EnumSource(
            value = Transport.class,
            names = {"AUTO", "NIO", "IO_URING"})
    void arriveIntactAndStaySoWhileTheyAreKept(Transport transport) throws Exception {
        assumeTrue(transport != Transport.IO_URING || IoUring.isAvailable());
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        ProcessorTable processors =
                ProcessorTable.builder().on(ECHO, LargeFramesTest::echo).build();
        EventLoops loops = new EventLoops("test-io", 1, transport);
        try (loops;
                RemotingServer server =
                        new RemotingServer(
                                ServerConfig.onPort(0),
                                loops,
                                processors,
                                ConnectionListener.NONE);
                Caller client = Machine.of(loops).client()) {
            server.start();
            for (int round = 0; round < 30; round++) {
                echoSome(client, "127.0.0.1:" + server.port(), random);
                sendHalfAFrame(server.port());
            }
            Awaitility.await().until(() -> loops.accepted().get() == 1);
        }

        assertEquals(0, ((PooledByteBufAllocator) loops.allocator()).pinnedDirectMemory());
    }

    private static void echo(RemotingCommand request, Reply reply) {
        reply.send(
                RemotingCommand.response(
                        0, null, fields -> {}, request.body().retainedDuplicate()));
    }

    private static void echoSome(Caller client, String address, Random random) {
        List<byte[]> bodies = new ArrayList<>();
        List<CompletableFuture<RemotingCommand>> calls = new ArrayList<>();
        for (int left = random.nextInt(8); left >= 0; left--) {
            byte[] body = new byte[random.nextInt(1 << (15 + random.nextInt(8)))];
            random.nextBytes(body);
            bodies.add(body);
            calls.add(
                    client.call(
                            address,
                            RemotingCommand.request(ECHO, fields -> {}, body),
                            Duration.ofSeconds(30)));
        }
        List<RemotingCommand> answers = calls.stream().map(CompletableFuture::join).toList();
        for (int i = 0; i < answers.size(); i++) {
            assertArrayEquals(bodies.get(i), answers.get(i).bodyBytes());
            answers.get(i).release();
        }
    }

    private static void sendHalfAFrame(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(ByteBuffer.allocate(200_000).putInt(400_000).array());
        }
    }
}
