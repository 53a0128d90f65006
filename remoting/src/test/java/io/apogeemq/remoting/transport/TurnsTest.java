package io.apogeemq.remoting.transport;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.EventLoops.Transport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A consumer that catches up shares its io thread with senders. */
@Live
class TurnsTest {
    private static final int PULLS = 24;
    private static final int PULLED_BYTES = 40 * 1024;
    private static final int OTHER_WORK = -1;

    private final List<Integer> handled = new CopyOnWriteArrayList<>();

    /** A due timer stands for another socket: the thread looks at both between two turns. */
    private final class Backlog extends IdleReceiver {
        @Override
        public void onRequest(RemotingCommand request, ChannelConnection connection) {
            handled.add(request.code());
            connection.ioThread().schedule(() -> handled.add(OTHER_WORK), 0, TimeUnit.SECONDS);
            ByteBuf body = Unpooled.directBuffer(PULLED_BYTES).writeZero(PULLED_BYTES);
            RemotingCommand answer = RemotingCommand.response(0, null, fields -> {}, body);
            answer.answer(request.opaque(), request.encoding());
            connection.send(answer);
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = Transport.class,
            names = {"AUTO", "NIO", "IO_URING"})
    void manyLargeAnswersLeaveRoomForOtherWork(Transport transport) throws Exception {
        try (EventLoops loops = new EventLoops("turns", 1, transport);
                Socket peer = new Socket()) {
            Channel listening =
                    Channels.listen(
                                    loops,
                                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                    ConnectionOptions.DEFAULT,
                                    channel -> new Backlog())
                            .sync()
                            .channel();
            peer.connect(listening.localAddress());
            peer.setSoTimeout(20_000);
            pullAtOnce(peer, 0);
            await().until(() -> handled.size() == 2 * PULLS); // or the turns of both would add up
            pullAtOnce(peer, PULLS); // the connection is read again
            listening.close().sync();
        }

        assertEquals(
                IntStream.range(0, 2 * PULLS).boxed().toList(),
                handled.stream().filter(it -> it != OTHER_WORK).toList());
        int inARow = 0;
        for (int each : handled) {
            inARow = each == OTHER_WORK ? 0 : inARow + 1;
            assertTrue(inARow <= 14, handled::toString);
        }
    }

    private static void pullAtOnce(Socket peer, int firstCode) throws IOException {
        ByteBuf requests = Unpooled.buffer();
        for (int i = 0; i < PULLS; i++) {
            new FrameEncoder()
                    .encode(RemotingCommand.request(firstCode + i, fields -> {}), requests);
        }
        peer.getOutputStream().write(requests.array(), 0, requests.readableBytes());
        DataInputStream in = new DataInputStream(peer.getInputStream());
        for (int i = 0; i < PULLS; i++) {
            in.readFully(new byte[in.readInt()]);
        }
    }
}
