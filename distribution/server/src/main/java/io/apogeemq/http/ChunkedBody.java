package io.apogeemq.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;

/**
 * Sends a body in chunks, each after the socket has taken the one before. The head goes out with
 * the first chunk, so until then the answer can still become an error.
 *
 * <p>Threads: confined to one stream thread, which it blocks.
 */
final class ChunkedBody extends OutputStream {
    private static final int CHUNK_BYTES = 32 * 1024;

    private final Channel channel;
    private final HttpResponse head;
    private final Duration idleTime;
    private final byte[] chunk = new byte[CHUNK_BYTES];
    private int filled;
    private boolean started;
    private boolean abandoned;

    ChunkedBody(Channel channel, HttpResponse head, Duration idleTime) {
        this.channel = channel;
        this.head = head;
        this.idleTime = idleTime;
    }

    @Override
    public void write(int b) throws IOException {
        if (filled == CHUNK_BYTES) {
            flush();
        }
        chunk[filled++] = (byte) b;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            if (filled == CHUNK_BYTES) {
                flush();
            }
            int part = Math.min(length - done, CHUNK_BYTES - filled);
            System.arraycopy(bytes, offset + done, chunk, filled, part);
            filled += part;
            done += part;
        }
    }

    @Override
    public void flush() throws IOException {
        if (abandoned) {
            filled = 0;
            return;
        }
        if (!started) {
            started = true;
            send(head);
        }
        if (filled > 0) {
            send(new DefaultHttpContent(Unpooled.wrappedBuffer(Arrays.copyOf(chunk, filled))));
            filled = 0;
        }
    }

    /** Drops what is written from here on; returns whether the head has been sent. */
    boolean abandon() {
        abandoned = true;
        return started;
    }

    /** Whether the connection ended within this time. */
    boolean awaitClose(Duration time) {
        return channel.closeFuture().awaitUninterruptibly(time.toMillis());
    }

    private void send(Object part) throws IOException {
        ChannelFuture sent = channel.writeAndFlush(part);
        if (!sent.awaitUninterruptibly(idleTime.toMillis()) || !sent.isSuccess()) {
            channel.close().awaitUninterruptibly(idleTime.toMillis());
            throw new IOException("the peer is gone, or does not read", sent.cause());
        }
    }
}
