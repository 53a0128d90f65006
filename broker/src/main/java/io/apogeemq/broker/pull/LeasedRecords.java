package io.apogeemq.broker.pull;

import io.apogeemq.store.file.MappedSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledUnsafeDirectByteBuf;
import io.netty.util.internal.PlatformDependent;
import java.util.List;

/**
 * Log records as the body of an answer: the mapped memory itself, whose leases are released when
 * the network is done with it. Small records that lie apart are copied instead.
 *
 * <p>Threads: like any buffer; released on the io thread.
 */
public final class LeasedRecords {

    /** Up to this average size, copying a slice costs less than wrapping it and passing it to the kernel. */
    private static final int SMALL_SLICE_BYTES = 2 * 1024;

    /** A larger copy would be copied once more on its way to the socket. */
    private static final int MAX_COPIED_BYTES = 16 * 1024;

    private LeasedRecords() {}

    /** Wraps the records in one buffer, which takes over the leases. */
    public static ByteBuf of(List<MappedSlice> slices) {
        // From Java 25 on, Netty has Unsafe only with the option that our scripts give.
        if (slices.size() == 1
                && slices.get(0).buffer().isDirect()
                && PlatformDependent.hasUnsafe()) {
            return new OneSlice(slices.get(0));
        }
        long bytes = 0;
        for (int i = 0; i < slices.size(); i++) {
            bytes += slices.get(i).length();
        }
        boolean isSmall = bytes <= MAX_COPIED_BYTES && bytes / SMALL_SLICE_BYTES < slices.size();
        return isSmall ? copyOf(slices, (int) bytes) : new ManySlices(slices);
    }

    private static ByteBuf copyOf(List<MappedSlice> slices, int bytes) {
        byte[] copy = new byte[bytes];
        int at = 0;
        try {
            for (int i = 0; i < slices.size(); i++) {
                MappedSlice slice = slices.get(i);
                slice.buffer().get(0, copy, at, slice.length());
                at += slice.length();
            }
        } finally {
            slices.forEach(MappedSlice::close);
        }
        return Unpooled.wrappedBuffer(copy);
    }

    /** The usual case: contiguous records. */
    private static final class OneSlice extends UnpooledUnsafeDirectByteBuf {
        private final MappedSlice slice;

        OneSlice(MappedSlice slice) {
            super(UnpooledByteBufAllocator.DEFAULT, slice.buffer(), slice.length());
            this.slice = slice;
        }

        @Override
        protected void deallocate() {
            super.deallocate(); // forgets the memory, which is not its own
            slice.close();
        }
    }

    private static final class ManySlices extends CompositeByteBuf {
        private final List<MappedSlice> slices;

        ManySlices(List<MappedSlice> slices) {
            super(UnpooledByteBufAllocator.DEFAULT, true, Math.max(2, slices.size()));
            this.slices = slices;
            for (MappedSlice slice : slices) {
                addComponent(true, Unpooled.wrappedBuffer(slice.buffer()));
            }
        }

        @Override
        protected void deallocate() {
            super.deallocate();
            slices.forEach(MappedSlice::close);
        }
    }
}
