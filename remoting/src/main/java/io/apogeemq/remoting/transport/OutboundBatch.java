package io.apogeemq.remoting.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.IovArray;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Frames that are sent together: headers and small bodies share one buffer; large bodies are kept
 * as they are, with their positions in it.
 *
 * <p>Threads: confined to an io thread, and reused for one write after another.
 */
final class OutboundBatch {
    /** Holds the copied answers to the pulls of eight queues. */
    private static final int USUAL_BYTES = 128 * 1024;

    private final ByteBuf bytes;
    private final List<ByteBuf> bodies = new ArrayList<>();
    private int[] places = new int[4]; // positions of the bodies in the bytes
    private int bodyBytes;

    OutboundBatch(ByteBufAllocator allocator) {
        this.bytes = allocator.directBuffer(USUAL_BYTES);
    }

    /** The buffer for headers and small bodies. */
    ByteBuf bytes() {
        return bytes;
    }

    /** Appends a body in direct memory, taking it over. */
    void addBody(ByteBuf body) {
        if (bodies.size() == places.length) {
            places = Arrays.copyOf(places, 2 * places.length);
        }
        places[bodies.size()] = bytes.writerIndex();
        bodies.add(body);
        bodyBytes += body.readableBytes();
    }

    /** Whether more bytes fit without growing the buffer. */
    boolean hasRoomFor(int more) {
        return bytes.writableBytes() >= more;
    }

    boolean hasBodies() {
        return !bodies.isEmpty();
    }

    boolean isOfUsualSize() {
        return bytes.capacity() <= USUAL_BYTES;
    }

    /**
     * Writes to a socket as much as it accepts.
     *
     * @param iov used during the call
     * @return number of bytes written; 0 if the socket is broken
     */
    long writeTo(FileDescriptor socket, IovArray iov) {
        try {
            if (bodies.isEmpty() && bytes.hasMemoryAddress()) {
                return socket.writeAddress(bytes.memoryAddress(), 0, bytes.writerIndex());
            }
            iov.clear();
            gather(iov);
            return socket.writevAddresses(iov.memoryAddress(0), iov.count());
        } catch (IOException e) {
            return 0; // the channel notices too and closes itself
        }
    }

    private void gather(IovArray iov) {
        int from = 0;
        for (int i = 0; i < bodies.size(); i++) {
            ByteBuf body = bodies.get(i);
            if (!iov.add(bytes, from, places[i] - from)
                    || !iov.add(body, body.readerIndex(), body.readableBytes())) {
                return; // the rest is written later
            }
            from = places[i];
        }
        if (from < bytes.writerIndex()) {
            iov.add(bytes, from, bytes.writerIndex() - from);
        }
    }

    /** Total number of bytes. */
    long size() {
        return (long) bytes.writerIndex() + bodyBytes;
    }

    /**
     * Passes the unwritten rest to the channel: the bodies, and copies of the other bytes so that a
     * slow peer retains no more memory than necessary.
     *
     * @return number of buffers passed
     * @throws OutOfMemoryError if the copies can't be allocated; nothing was passed then
     */
    int handTo(Channel channel, long written) {
        int maxToCopy = (int) Math.min(bytes.writerIndex(), size() - written);
        Rest rest = new Rest(channel, written, channel.alloc().directBuffer(maxToCopy));
        int from = 0;
        for (int i = 0; i < bodies.size(); i++) {
            rest.copy(bytes, from, places[i]);
            rest.give(bodies.get(i));
            from = places[i];
        }
        rest.copy(bytes, from, bytes.writerIndex());
        rest.copies.release();
        bodies.clear();
        return rest.buffers;
    }

    /** Skips the written bytes and passes on the rest. */
    private static final class Rest {
        private final Channel channel;
        private final ByteBuf copies; // one buffer, so that only one allocation can fail
        private long written;
        private int buffers;

        Rest(Channel channel, long written, ByteBuf copies) {
            this.channel = channel;
            this.written = written;
            this.copies = copies;
        }

        void copy(ByteBuf bytes, int from, int to) {
            int length = to - from - skipped(to - from);
            if (length > 0) {
                write(copies.writeBytes(bytes, to - length, length).readRetainedSlice(length));
            }
        }

        void give(ByteBuf body) {
            body.skipBytes(skipped(body.readableBytes()));
            if (body.isReadable()) {
                write(body);
            } else {
                body.release();
            }
        }

        private int skipped(int length) {
            int skipped = (int) Math.min(written, length);
            written -= skipped;
            return skipped;
        }

        private void write(ByteBuf buffer) {
            channel.write(buffer, channel.voidPromise());
            buffers++;
        }
    }

    /** Releases the bodies; the batch can be reused. */
    void clear() {
        bodies.forEach(ByteBuf::release);
        bodies.clear();
        bodyBytes = 0;
        bytes.clear();
    }

    /** Releases everything. */
    void release() {
        clear();
        bytes.release();
    }
}
