package io.apogeemq.remoting.transport;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.RemotingCommand;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;

/**
 * Received bytes that are not yet handled, split into frames. Frames are decoded in the read
 * buffer; only an incomplete frame at its end is copied, into a buffer of its own, once the
 * peer's account has room. If much of it is missing, that is read straight into this buffer.
 *
 * <p>Detached frames point into their buffer, so a buffer is neither modified nor grown after a
 * frame was decoded from it, until they are released.
 *
 * <p>Threads: confined to the connection's io thread.
 */
final class ReceivedBytes {

    /** A shorter rest is read together with the frames behind it. */
    private static final int LARGE_REST_BYTES = 64 * 1024;

    private final IoThreadState ioThread;
    private final FrameDecoder decoder;
    private final Channel channel;
    private final Account account;

    /** The incomplete frame of an earlier read, in its own buffer; null: none. */
    private ByteBuf incomplete;

    /** Unhandled bytes after it; null: none. */
    private ByteBuf read;

    /** The part of the incomplete frame that the next read goes to; null: it has its own buffer. */
    private ByteBuf rest;

    private int takenBytes; // of the memory, for the incomplete frame
    private boolean lacksMemory;
    private boolean isEncrypted;

    ReceivedBytes(IoThreadState ioThread, Channel channel, Account account) {
        this.ioThread = ioThread;
        this.decoder = ioThread.decoder();
        this.channel = channel;
        this.account = account;
    }

    /** The socket has TLS records, which must not be read into a frame. */
    void expectEncryptedReads() {
        isEncrypted = true;
    }

    /** The buffer for the next read if much of a frame is missing, else null. The caller owns it. */
    ByteBuf restOfLargeFrame() {
        int missing =
                incomplete == null || read != null || isEncrypted
                        ? 0
                        : takenBytes - incomplete.readableBytes();
        rest =
                missing < LARGE_REST_BYTES
                        ? null
                        : incomplete.slice(incomplete.writerIndex(), missing).clear().retain();
        return rest;
    }

    /** Adds a read buffer, taking it over. */
    @SuppressWarnings("ReferenceEquality") // equals compares the content
    void add(ByteBuf bytes) {
        if (bytes == rest) {
            incomplete.writerIndex(incomplete.writerIndex() + bytes.readableBytes());
            bytes.release();
            rest = null;
        } else {
            read = read == null ? bytes : joined(read, bytes);
        }
    }

    /**
     * Returns the next complete frame, valid until the next call of any method; null if there is
     * none, or if it {@link #lacksMemory}.
     *
     * @throws io.apogeemq.remoting.command.CorruptFrameException see {@link FrameDecoder}
     */
    RemotingCommand next() {
        releaseHandled();
        lacksMemory = false;
        if (incomplete == null) {
            RemotingCommand command = read == null ? null : decoder.decode(read);
            if (command != null || read == null) {
                return command;
            }
            int frameBytes = read.readableBytes() + decoder.missingBytes(read);
            if (!takeMemory(frameBytes)) {
                return null;
            }
            incomplete = ioThread.frameBuffer(frameBytes, channel.eventLoop());
        }
        completeFrame();
        RemotingCommand command = decoder.decode(incomplete);
        if (command != null) {
            giveMemoryBack();
        }
        return command;
    }

    /**
     * Completes the frame as far as its bytes have arrived; needs two steps if its length is
     * incomplete.
     */
    private void completeFrame() {
        int missing;
        while (read != null
                && (missing = decoder.missingBytes(incomplete)) > 0
                && takeMemory(incomplete.readableBytes() + missing)) {
            incomplete.ensureWritable(missing);
            incomplete.writeBytes(read, Math.min(missing, read.readableBytes()));
            if (!read.isReadable()) {
                read.release();
                read = null;
            }
        }
    }

    private boolean takeMemory(int frameBytes) {
        int more = frameBytes - takenBytes;
        if (more > 0 && !account.tryTake(Holding.FRAMES, more)) {
            lacksMemory = true;
            return false;
        }
        takenBytes = Math.max(takenBytes, frameBytes);
        return true;
    }

    private void giveMemoryBack() {
        if (takenBytes > 0) {
            account.giveBack(Holding.FRAMES, takenBytes);
            takenBytes = 0;
        }
    }

    /** Whether the last frame waits for memory; {@link #next} retries. */
    boolean lacksMemory() {
        return lacksMemory;
    }

    /**
     * Always allocates: the first buffer can't grow, since frames may have been detached from it.
     */
    private ByteBuf joined(ByteBuf first, ByteBuf second) {
        int bytes = first.readableBytes() + second.readableBytes();
        try {
            ByteBuf joined = channel.alloc().ioBuffer(bytes).writeBytes(first).writeBytes(second);
            first.release();
            return joined;
        } finally {
            second.release();
        }
    }

    /** Releases the memory of handled frames. */
    void releaseHandled() {
        if (incomplete != null && !incomplete.isReadable()) {
            incomplete.release();
            incomplete = null;
        }
        if (read != null && !read.isReadable()) {
            read.release();
            read = null;
        }
    }

    /** Whether all bytes are handled. */
    boolean isEmpty() {
        return incomplete == null && read == null;
    }

    /** Releases everything, handled or not. */
    void release() {
        rest = null;
        giveMemoryBack();
        lacksMemory = false;
        if (incomplete != null) {
            incomplete.release();
            incomplete = null;
        }
        if (read != null) {
            read.release();
            read = null;
        }
    }
}
