package io.apogeemq.grpc.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.concurrent.ManualClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LatePingAcksTest {
    private static final long OF_BANDWIDTH = 1234;
    private static final String ACK = "000008060100000000" + "00000000000004d2";

    private final ManualClock clock = new ManualClock();
    private final EmbeddedChannel channel =
            new EmbeddedChannel(new LatePingAcks(clock), new ChannelInboundHandlerAdapter());
    private final DefaultHttp2FrameWriter frames = new DefaultHttp2FrameWriter();

    @AfterEach
    void close() {
        frames.close();
        channel.finishAndReleaseAll();
    }

    @Test
    void theAnswerToAPingForTheBandwidthLeavesOnceAndLate() {
        answerPing(OF_BANDWIDTH);
        writeData("ab");
        assertEquals("000001000000000001" + "ab", flushed());

        clock.advance(LatePingAcks.DELAY);

        assertEquals(ACK, flushed());
        assertEquals("", flushed());
    }

    @Test
    void otherPingsAreAnsweredAtOnce() {
        answerPing(1111);
        assertEquals("000008060100000000" + "0000000000000457", flushed());

        answerPing(OF_BANDWIDTH);
        answerPing(OF_BANDWIDTH);
        assertEquals(ACK, flushed());
    }

    @Test
    void dataThatLooksLikeTheAnswerPasses() {
        writeData(ACK);
        answerPing(OF_BANDWIDTH);

        assertEquals("000011000000000001" + ACK, flushed());
    }

    private void answerPing(long payload) {
        frames.writePing(channel.pipeline().lastContext(), true, payload, channel.newPromise());
    }

    private void writeData(String hex) {
        ByteBuf data = Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hex));
        frames.writeData(channel.pipeline().lastContext(), 1, data, 0, false, channel.newPromise());
    }

    private String flushed() {
        channel.flush();
        StringBuilder hex = new StringBuilder();
        for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
            hex.append(ByteBufUtil.hexDump(next));
            next.release();
        }
        return hex.toString();
    }
}
