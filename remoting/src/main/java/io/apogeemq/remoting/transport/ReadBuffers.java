package io.apogeemq.remoting.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/**
 * Gives a channel the buffers to read into. The rest of a large frame is read to where it belongs,
 * which saves a copy and most system calls; other buffers adapt to the size of recent reads.
 *
 * <p>Threads: confined to the channel's io thread.
 */
@SuppressWarnings("deprecation") // Netty's Handle, which its interface still asks for
final class ReadBuffers extends AdaptiveRecvByteBufAllocator {
    private final ReceivedBytes received;

    ReadBuffers(ReceivedBytes received) {
        this.received = received;
    }

    @Override
    public Handle newHandle() {
        return new Reads((ExtendedHandle) super.newHandle());
    }

    private final class Reads extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle adaptive;

        /** A large frame is enough for one turn: its answer leaves, and other connections are read. */
        private boolean wasLarge;

        Reads(ExtendedHandle adaptive) {
            super(adaptive);
            this.adaptive = adaptive;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            ByteBuf rest = received.restOfLargeFrame();
            wasLarge = rest != null;
            return wasLarge ? rest : adaptive.allocate(allocator);
        }

        @Override
        public boolean continueReading() {
            return !wasLarge && adaptive.continueReading();
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
            return !wasLarge && adaptive.continueReading(mayHaveMore);
        }
    }
}
