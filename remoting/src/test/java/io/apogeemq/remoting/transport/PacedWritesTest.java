package io.apogeemq.remoting.transport;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.tls.JdkPeer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Answers over TLS: their order, a peer that does not read, and a log that can't be written. */
@Live
class PacedWritesTest {
    private static final Duration PATIENCE = Duration.ofMillis(JdkPeer.PATIENCE_MILLIS);
    private static final int PULL = 1;
    private static final int SEND = 2;
    private static final int ASK = 3;
    private static final int PULLED_BYTES = 1 << 20;

    /** More than the limit for unsent answers and the buffers of both sockets hold. */
    private static final int PULLS = 40;

    private final EventLoops loops = new EventLoops("paced", 1, EventLoops.Transport.AUTO);
    private final List<ByteBuf> leases = new CopyOnWriteArrayList<>();
    private final ByteBuf mapped = Unpooled.directBuffer(PULLED_BYTES).writeZero(PULLED_BYTES);
    private volatile Channel accepted;
    private volatile boolean wasPublished;
    private Socket peer;

    /** Answers with slices of one buffer, as of the log; writing the records of sends fails. */
    private final class Log extends IdleReceiver {
        private boolean hasStaged;

        @Override
        public void onRequest(RemotingCommand request, ChannelConnection connection) {
            hasStaged |= request.code() == SEND;
            ByteBuf number = Unpooled.directBuffer(Integer.BYTES).writeInt(leases.size());
            ByteBuf lease =
                    request.code() == ASK
                            ? number
                            : Unpooled.wrappedBuffer(mapped.retainedSlice(), number);
            leases.add(lease);
            RemotingCommand answer = RemotingCommand.response(0, null, fields -> {}, lease);
            answer.answer(request.opaque(), request.encoding());
            connection.send(answer);
        }

        @Override
        public void publish() {
            if (hasStaged) {
                wasPublished = true;
                throw new IllegalStateException("the log can't be written");
            }
        }
    }

    @BeforeEach
    void connect() throws IOException {
        Channel listening =
                Channels.listen(
                                loops,
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                ConnectionOptions.DEFAULT,
                                channel -> {
                                    accepted = channel;
                                    return new Log();
                                })
                        .syncUninterruptibly()
                        .channel();
        peer = JdkPeer.connect(((InetSocketAddress) listening.localAddress()).getPort());
        peer.setReceiveBufferSize(256 * 1024);
    }

    @AfterEach
    void stop() throws IOException {
        loops.close();
        peer.close();
        mapped.release();
    }

    @Test
    void aPeerThatReadsLateGetsAllAnswersInOrder() throws IOException {
        request(PULL, PULLS);
        awaitBackPressure();

        var in = new DataInputStream(peer.getInputStream());
        for (int i = 0; i < PULLS; i++) {
            in.skipNBytes(in.readInt() - Integer.BYTES);
            assertEquals(i, in.readInt());
        }

        assertTrue(leases.stream().allMatch(lease -> lease.refCnt() == 0));
    }

    @Test
    void aSmallAnswerDoesNotOvertakeThoseThatWait() throws Exception {
        var in = new DataInputStream(peer.getInputStream());
        for (int i = 0; i < 2 * PULLS; i++) {
            request(i % 2 == 0 ? ASK : PULL, 1);
        }
        awaitBackPressure();

        for (int i = 0; i < 2 * PULLS; i++) {
            in.skipNBytes(in.readInt() - Integer.BYTES);
            assertEquals(i, in.readInt());
        }
    }

    @Test
    void unreadAnswersWaitUnencryptedAndAreReleasedAtTheClose() throws IOException {
        request(PULL, PULLS);
        awaitBackPressure();

        assertTrue(leases.size() < PULLS);
        long used =
                ((ByteBufAllocatorMetricProvider) loops.allocator()).metric().usedDirectMemory();
        assertTrue(used < 2L * PULLED_BYTES, used + " bytes");

        accepted.close().syncUninterruptibly();

        await().atMost(PATIENCE).until(() -> leases.stream().allMatch(it -> it.refCnt() == 0));
    }

    @Test
    void aSendIsNotAnsweredIfItsRecordCannotBeWritten() throws IOException {
        request(SEND, 1);

        int first;
        try {
            first = peer.getInputStream().read();
        } catch (SSLException | SocketException e) {
            first = -1;
        }

        assertEquals(1, leases.size());
        assertEquals(-1, first);
    }

    @Test
    void aSendBeforeABrokenFrameIsPublished() throws IOException {
        ByteBuf bytes = Unpooled.buffer();
        new FrameEncoder().encode(RemotingCommand.request(SEND, fields -> {}), bytes);
        bytes.writeLong(-1);

        peer.getOutputStream().write(bytes.array(), 0, bytes.readableBytes());

        await().atMost(PATIENCE).until(() -> wasPublished);
    }

    private void request(int code, int count) throws IOException {
        ByteBuf requests = Unpooled.buffer();
        for (int i = 0; i < count; i++) {
            new FrameEncoder().encode(RemotingCommand.request(code, fields -> {}), requests);
        }
        peer.getOutputStream().write(requests.array(), 0, requests.readableBytes());
    }

    private void awaitBackPressure() {
        await().atMost(PATIENCE).until(() -> !leases.isEmpty() && !accepted.isWritable());
    }
}
