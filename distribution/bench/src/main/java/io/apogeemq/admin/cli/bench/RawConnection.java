package io.apogeemq.admin.cli.bench;

import io.apogeemq.remoting.machine.Link;
import io.apogeemq.remoting.tls.ClientTls;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * A blocking socket that writes encoded frames and iterates over response frames.
 *
 * <p>Threads: one writer and one reader, which may be the same thread.
 */
final class RawConnection implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final int ALL_BUFFERS_BYTES = 16 << 20; // of a load, in each direction
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);
    private static final byte[] CODE = "{\"code\":".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] OPAQUE = "\"opaque\":".getBytes(StandardCharsets.US_ASCII);

    private final Link link;
    private final ByteBuffer out;
    private final ByteBuffer nothing = ByteBuffer.allocateDirect(0);
    private ByteBuffer in;
    private int frameAt; // of the current frame
    private int frameEnd;

    /**
     * @param connections of the load, which share the memory for buffers
     * @param frameBytes of the largest frame to send
     */
    RawConnection(InetSocketAddress broker, ClientTls tls, int connections, int frameBytes)
            throws IOException {
        int share = Math.min(BUFFER_BYTES, ALL_BUFFERS_BYTES / connections);
        out = ByteBuffer.allocateDirect(Math.max(share, frameBytes));
        in = ByteBuffer.allocateDirect(share).limit(0);
        link = Link.open(broker, tls, CONNECT_TIMEOUT);
    }

    /** The buffer for frames to {@link #send}. */
    ByteBuffer out() {
        return out;
    }

    /** Whether a frame of this size still fits into the buffer. */
    boolean hasRoom(int frameBytes) {
        return out.remaining() >= frameBytes;
    }

    void send() throws IOException {
        link.write(out.flip(), nothing);
        out.clear();
    }

    /** Waits until more bytes have arrived. */
    void receive() throws IOException {
        in.compact();
        if (!in.hasRemaining()) {
            in = ByteBuffer.allocateDirect(in.capacity() * 2).put(in.flip());
        }
        int read = link.read(in);
        in.flip();
        if (read < 0) {
            throw new EOFException("the broker closed the connection");
        }
    }

    /** Moves to the next complete frame; false if there is none. */
    boolean nextFrame() {
        int start = in.position();
        if (in.remaining() < 8 || in.remaining() < 4 + in.getInt(start)) {
            return false;
        }
        frameAt = start;
        frameEnd = start + 4 + in.getInt(start);
        in.position(frameEnd);
        return true;
    }

    /** Response code of the current frame. */
    int code() {
        return (int) number(frameAt + 8 + CODE.length);
    }

    /** Opaque of the current frame. */
    int opaque() {
        return (int) field(OPAQUE, 0);
    }

    /** A numeric extension field of the header, or -1. */
    long field(String name) {
        return field(("\"" + name + "\":\"").getBytes(StandardCharsets.US_ASCII), -1);
    }

    /** Start of the frame's body in {@link #in}. */
    int bodyAt() {
        return frameAt + 8 + (in.getInt(frameAt + 4) & 0xFFFFFF);
    }

    int bodyEnd() {
        return frameEnd;
    }

    ByteBuffer in() {
        return in;
    }

    /** The header's text, for error messages. */
    String header() {
        byte[] text = new byte[in.getInt(frameAt + 4) & 0xFFFFFF];
        in.get(frameAt + 8, text);
        return new String(text, StandardCharsets.UTF_8);
    }

    private long field(byte[] name, long ifAbsent) {
        int end = bodyAt() - name.length;
        for (int i = frameAt + 8; i < end; i++) {
            if (matches(i, name)) {
                return number(i + name.length);
            }
        }
        return ifAbsent;
    }

    private boolean matches(int at, byte[] name) {
        for (int i = 0; i < name.length; i++) {
            if (in.get(at + i) != name[i]) {
                return false;
            }
        }
        return true;
    }

    private long number(int at) {
        long value = 0;
        for (int i = at; in.get(i) >= '0' && in.get(i) <= '9'; i++) {
            value = value * 10 + in.get(i) - '0';
        }
        return value;
    }

    @Override
    public void close() {
        link.close();
    }
}
