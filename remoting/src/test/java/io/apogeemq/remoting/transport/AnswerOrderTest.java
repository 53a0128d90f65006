package io.apogeemq.remoting.transport;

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
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An answer may acknowledge a record, so it must not be sent before the record is written. */
@Live
class AnswerOrderTest {
    private static final int PULL = 1;
    private static final int SEND = 2;
    private static final int PULLED_BYTES = 6 * 1024 * 1024;

    private EventLoops loops;

    /**
     * Answers pulls with large bodies and sends with small ones; writing the records of the sends
     * fails.
     */
    private static final class BrokenLog extends IdleReceiver {
        private boolean hasStaged;

        @Override
        public void onRequest(RemotingCommand request, ChannelConnection connection) {
            hasStaged |= request.code() == SEND;
            int bytes = request.code() == PULL ? PULLED_BYTES : 0;
            RemotingCommand answer =
                    RemotingCommand.response(
                            0, null, fields -> {}, Unpooled.directBuffer(bytes).writeZero(bytes));
            answer.answer(request.opaque(), request.encoding());
            connection.send(answer);
        }

        @Override
        public void publish() {
            if (hasStaged) {
                throw new IllegalStateException("the log can't be written");
            }
        }
    }

    @AfterEach
    void stop() {
        loops.close();
    }

    @ParameterizedTest
    @EnumSource(
            value = Transport.class,
            names = {"AUTO", "NIO", "IO_URING"})
    void aSendBehindUnreadAnswersIsNotAnsweredBeforeItIsWritten(Transport transport)
            throws Exception {
        loops = new EventLoops("order", 1, transport);
        Channel listening =
                Channels.listen(
                                loops,
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                ConnectionOptions.DEFAULT,
                                channel -> new BrokenLog())
                        .sync()
                        .channel();
        try (Socket peer = new Socket()) {
            peer.connect(listening.localAddress());
            peer.setSoTimeout(20_000);
            ByteBuf requests = Unpooled.buffer();
            for (int code : new int[] {PULL, SEND}) {
                new FrameEncoder().encode(RemotingCommand.request(code, fields -> {}), requests);
            }
            peer.getOutputStream().write(requests.array(), 0, requests.readableBytes());

            List<Integer> answers = frameLengthsUntilClosed(peer);

            assertEquals(1, answers.size(), "lengths of the answers: " + answers);
            assertTrue(answers.stream().allMatch(length -> length > PULLED_BYTES));
        } finally {
            listening.close().sync();
        }
    }

    private static List<Integer> frameLengthsUntilClosed(Socket peer) throws IOException {
        List<Integer> lengths = new ArrayList<>();
        DataInputStream in = new DataInputStream(peer.getInputStream());
        try {
            while (true) {
                byte[] frame = new byte[in.readInt()];
                in.readFully(frame);
                lengths.add(frame.length);
            }
        } catch (EOFException | SocketException e) {
            return lengths;
        }
    }
}
