package io.apogeemq.remoting.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.TestSeed;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.RemotingCommand;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Streams of frames, cut anywhere. */
class ReceivedBytesTest {

    private static final int READ_BYTES = 64 * 1024;

    private final PooledByteBufAllocator allocator = new PooledByteBufAllocator(true);
    private final IoThreadState ioThread =
            new IoThreadState(allocator, new MemoryBudget(128 << 20, 128 << 20));
    private final List<RemotingCommand> kept = new ArrayList<>();
    private int handled;
    private boolean keeps;
    private int unreadAfter = -1; // the frame behind which the peer leaves its answers unread

    private final class Receiver extends IdleReceiver {
        private final EmbeddedChannel channel;

        Receiver(EmbeddedChannel channel) {
            this.channel = channel;
        }

        @Override
        public void onRequest(RemotingCommand request, ChannelConnection connection) {
            assertEquals(handled++, request.code());
            for (int i = 0; i < request.body().readableBytes(); i += 97) {
                assertEquals((byte) (request.code() + i), request.body().getByte(i));
            }
            if (keeps) {
                kept.add(request.detach());
            }
            if (request.code() == unreadAfter) {
                channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
            }
        }
    }

    private EmbeddedChannel channel() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.config().setAllocator(allocator);
        channel.pipeline()
                .addLast(
                        new ChannelConnection(
                                channel,
                                new InetSocketAddress("127.0.0.1", 1),
                                ConnectionOptions.DEFAULT,
                                new Receiver(channel),
                                ioThread,
                                true));
        return channel;
    }

    private static void appendFrame(int code, int bodyBytes, ByteBuf out) {
        byte[] body = new byte[bodyBytes];
        for (int i = 0; i < bodyBytes; i++) {
            body[i] = (byte) (code + i);
        }
        new FrameEncoder().encode(RemotingCommand.request(code, fields -> {}, body).oneway(), out);
    }

    private void receive(EmbeddedChannel channel, ByteBuf stream, int bytes) {
        channel.writeInbound(allocator.buffer(bytes).writeBytes(stream, bytes));
    }

    @Test
    void buffersAtMostOneIncompleteFrame() {
        EmbeddedChannel channel = channel();
        ByteBuf stream = Unpooled.buffer();
        long most = 0;
        for (int code = 0; code < 10_000; ) {
            while (stream.readableBytes() <= READ_BYTES) {
                appendFrame(code++, 5_000, stream);
            }
            receive(channel, stream, READ_BYTES); // never ends at a frame boundary
            stream.discardReadBytes();
            most = Math.max(most, pinnedBytes());
        }

        assertTrue(handled > 9_900, "handled " + handled);
        assertTrue(most <= 4 * READ_BYTES, "so many bytes were kept: " + most);
        channel.close();
        assertEquals(0, pinnedBytes());
    }

    @Test
    void findsEveryFrameWhereverTheStreamIsCut() {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        EmbeddedChannel channel = channel();
        keeps = true;
        ByteBuf stream = Unpooled.buffer();
        int[] lengths = new int[2_000];
        for (int code = 0; code < lengths.length; code++) {
            lengths[code] =
                    switch (random.nextInt(10)) {
                        case 0 -> 0;
                        case 1 -> random.nextInt(200_000);
                        default -> random.nextInt(500);
                    };
            appendFrame(code, lengths[code], stream);
        }
        while (stream.isReadable()) {
            int most = random.nextInt(3) == 0 ? 12 : READ_BYTES;
            receive(channel, stream, Math.min(stream.readableBytes(), 1 + random.nextInt(most)));
        }

        assertEquals(lengths.length, handled);
        for (RemotingCommand command : kept) { // detached frames are unchanged
            assertEquals(lengths[command.code()], command.body().readableBytes());
            for (int i = 0; i < command.body().readableBytes(); i++) {
                assertEquals((byte) (command.code() + i), command.body().getByte(i));
            }
            command.release();
        }
        channel.close();
        ioThread.release();
        assertEquals(0, pinnedBytes());
    }

    @Test
    void laterReadsDoNotChangeADetachedFrame() {
        EmbeddedChannel channel = channel();
        ByteBuf stream = Unpooled.buffer();
        appendFrame(0, 3_000, stream);
        appendFrame(1, 30_000, stream);
        keeps = true;
        unreadAfter = 0;

        receive(channel, stream, 5_000); // the second frame is incomplete
        ByteBuffer seenByAnotherThread = kept.get(0).body().nioBuffer();
        receive(channel, stream, stream.readableBytes());
        readsItsAnswers(channel, true);
        allocator.directBuffer(5_000).writeZero(5_000).release(); // reuses freed memory

        assertEquals(2, handled);
        for (int i = 0; i < 3_000; i++) {
            assertEquals((byte) i, seenByAnotherThread.get(i), "byte " + i);
        }
        kept.forEach(RemotingCommand::release);
        channel.close();
        assertEquals(0, pinnedBytes());
    }

    @Test
    void stalledFramesHoldOnlyOneBufferThatIsLargerThanTheyAre() {
        EmbeddedChannel channel = channel();
        List<ByteBuf> stalled = new ArrayList<>();
        for (int second = 0; second < 5; second++) {
            ioThread.frameBuffer(1 << 20, channel.eventLoop()).release();
            stalled.add(ioThread.frameBuffer(200_000, channel.eventLoop()));
            passASecond(channel);
        }

        assertEquals(1, stalled.stream().filter(buffer -> buffer.capacity() > 200_000).count());
        stalled.forEach(ByteBuf::release);
        passASecond(channel);
        assertEquals(0, pinnedBytes());
    }

    private static void passASecond(EmbeddedChannel channel) {
        channel.advanceTimeBy(1, TimeUnit.SECONDS);
        channel.runPendingTasks();
    }

    private static void readsItsAnswers(EmbeddedChannel channel, boolean reads) {
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, reads);
        channel.runPendingTasks();
    }

    private long pinnedBytes() {
        return allocator.pinnedDirectMemory() + allocator.pinnedHeapMemory();
    }
}
