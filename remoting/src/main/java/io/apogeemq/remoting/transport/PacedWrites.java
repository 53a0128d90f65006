package io.apogeemq.remoting.transport;

import io.apogeemq.remoting.tls.TlsStarted;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import java.nio.channels.ClosedChannelException;

/**
 * Feeds the TLS handler of a connection, one copied piece at a time, when the socket has taken
 * the piece before. Left to itself, that handler would
 *
 * <ul>
 *   <li>send what was not flushed when it closes or changes keys, so an answer could leave before
 *       its record is in the log;
 *   <li>encrypt all that a slow peer has asked for into direct memory, where it could wait as slices
 *       of the mapped log;
 *   <li>make a record of each message of a pull;
 *   <li>read the mapped log in native code, where a page that the disk can't read ends the process.
 * </ul>
 *
 * <p>What waits here counts towards the channel's back pressure. Promises of writes are not completed:
 * {@link OutboundBatch} passes void ones.
 *
 * <p>Threads: confined to the channel's io thread.
 */
final class PacedWrites extends ChannelOutboundHandlerAdapter implements ChannelFutureListener {
    /** Four full records, and one system call. */
    private static final int PIECE_BYTES = 64 * 1024;

    private ChannelHandlerContext context;
    private PendingWriteQueue waiting;
    private long writtenBytes; // all three: since the connection was opened
    private long flushedBytes;
    private long passedBytes;
    private boolean isSending; // a piece is not yet in the socket
    private boolean isPassing; // in passOn, which a piece that is sent at once would enter again

    /** Bytes given to the TLS handler so far. */
    long passedBytes() {
        return passedBytes;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        waiting = new PendingWriteQueue(ctx);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        writtenBytes += ((ByteBuf) message).readableBytes();
        waiting.add(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        flushedBytes = writtenBytes;
        passOn();
    }

    @Override
    public void operationComplete(ChannelFuture sent) {
        if (sent.isSuccess()) {
            isSending = false;
            passOn();
        } else {
            context.fireExceptionCaught(sent.cause());
        }
    }

    /** Whether so many bytes can go to {@link #send} now, which spares them the queue and a second copy. */
    boolean takesAtOnce(long bytes) {
        return bytes <= PIECE_BYTES
                && !isSending
                && !isPassing
                && waiting.isEmpty()
                && context.channel().isActive();
    }

    /** Takes over a piece that is no part of the mapped log, and flushes it. */
    void send(ByteBuf piece) {
        writtenBytes += piece.readableBytes();
        flushedBytes = writtenBytes;
        pass(piece);
    }

    private void pass(ByteBuf piece) {
        passedBytes += piece.readableBytes();
        isSending = true;
        context.writeAndFlush(piece).addListener(this);
    }

    private void passOn() {
        if (isPassing) {
            return;
        }
        isPassing = true;
        try {
            while (!isSending && passedBytes < flushedBytes && context.channel().isActive()) {
                pass(take((int) Math.min(PIECE_BYTES, flushedBytes - passedBytes)));
            }
        } catch (RuntimeException | VirtualMachineError e) { // no memory, or the log can't be read
            isSending = true; // for good: bytes are missing
            context.fireExceptionCaught(e);
        } finally {
            isPassing = false;
        }
    }

    private ByteBuf take(int bytes) {
        ByteBuf piece = context.alloc().directBuffer(bytes, bytes);
        try {
            while (piece.isWritable()) {
                ByteBuf next = (ByteBuf) waiting.current();
                piece.writeBytes(next, Math.min(next.readableBytes(), piece.writableBytes()));
                if (!next.isReadable()) {
                    waiting.remove();
                }
            }
            return piece.retain();
        } finally {
            piece.release();
        }
    }

    /** A peer that does not read gets no close_notify, for which the TLS handler would wait. */
    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        ChannelHandlerContext tls = ctx.pipeline().context(TlsStarted.HANDLER);
        (isSending && tls != null ? tls : ctx).close(promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (!waiting.isEmpty()) {
            waiting.removeAndFailAll(new ClosedChannelException());
        }
    }
}
