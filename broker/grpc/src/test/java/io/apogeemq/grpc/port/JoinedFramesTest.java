package io.apogeemq.grpc.port;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JoinedFramesTest {
    private final List<byte[]> writes = new ArrayList<>();
    private final List<ChannelPromise> unconfirmed = new ArrayList<>();
    private int flushes;

    private final EmbeddedChannel channel =
            new EmbeddedChannel(
                    new ChannelOutboundHandlerAdapter() {
                        @Override
                        public void write(
                                ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
                            writes.add(ByteBufUtil.getBytes((ByteBuf) message));
                            ((ByteBuf) message).release();
                            unconfirmed.add(promise);
                        }

                        @Override
                        public void flush(ChannelHandlerContext ctx) {
                            flushes++;
                        }
                    },
                    new JoinedFrames());

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    void keepsTheBytesInOrderAndReleasesEveryBuffer() {
        long seed = System.nanoTime();
        var random = new Random(seed);
        var buffers = new FrameBuffers(UnpooledByteBufAllocator.DEFAULT);
        var expected = new ByteArrayOutputStream();
        List<ByteBuf> parts = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            byte[] bytes = new byte[random.nextInt(1 << random.nextInt(14))];
            random.nextBytes(bytes);
            expected.writeBytes(bytes);
            parts.add(buffers.buffer(bytes.length).writeBytes(bytes));
            channel.write(parts.get(i));
            if (random.nextInt(50) == 0) {
                channel.flush();
            }
        }
        channel.close();

        var written = new ByteArrayOutputStream();
        writes.forEach(written::writeBytes);
        assertArrayEquals(expected.toByteArray(), written.toByteArray(), "seed " + seed);
        assertTrue(parts.stream().allMatch(it -> it.refCnt() == 0), "seed " + seed);
        assertTrue(writes.stream().allMatch(it -> it.length <= 16 * 1024), "seed " + seed);
    }

    @Test
    void writesSucceedAndFailWithTheOneThatCarriesThem() {
        List<ChannelFuture> taken = List.of(write(), write());
        channel.flush();
        List<ChannelFuture> lost = List.of(write(), write());
        channel.flush();
        assertEquals(2, writes.size());
        assertTrue(taken.stream().noneMatch(ChannelFuture::isDone));

        var reset = new IOException("reset");
        unconfirmed.get(0).setSuccess();
        unconfirmed.get(1).setFailure(reset);

        assertTrue(taken.stream().allMatch(ChannelFuture::isSuccess));
        lost.forEach(it -> assertEquals(reset, it.cause()));
    }

    @Test
    void aFlushOfNothingGoesNoFurther() {
        write();
        channel.flush();
        channel.flush();

        assertEquals(1, flushes);
    }

    private ChannelFuture write() {
        return channel.write(Unpooled.wrappedBuffer(new byte[9]));
    }
}
