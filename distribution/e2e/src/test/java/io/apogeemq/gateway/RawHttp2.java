package io.apogeemq.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.grpc.Gateway;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;

/** A client that writes the frames of HTTP/2 itself, to do what gRPC's would not. Source: RFC 9113. */
final class RawHttp2 implements AutoCloseable {
    static final int ENHANCE_YOUR_CALM = 11;
    static final int ALIVE = -1;

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int GO_AWAY = 7;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private static final int CANCEL = 8;
    private static final int MAX_FRAME_BYTES = 16_384;

    private record Frame(int type, int stream, ByteBuffer payload) {}

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private int nextStream = 1;
    private int unacknowledged; // SETTINGS frames
    private boolean hasHeaders;

    RawHttp2(Gateway gateway) throws IOException {
        socket = new Socket("127.0.0.1", gateway.port());
        socket.setSoTimeout((int) Deadline.LONG.toMillis());
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 1 << 20));
        out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        write(SETTINGS, 0, 0, new byte[0]);
    }

    /** A client that lets the server send no byte of any response. */
    static RawHttp2 withoutWindow(Gateway gateway) throws IOException {
        RawHttp2 client = new RawHttp2(gateway);
        client.write(SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, 0});
        return client;
    }

    int open(String method) throws IOException {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        String[] fields = {
            ":method",
            "POST",
            ":scheme",
            "http",
            ":path",
            "/" + method,
            ":authority",
            "test",
            "content-type",
            "application/grpc",
            "te",
            "trailers",
            "x-mq-client-id",
            "raw"
        };
        for (int i = 0; i < fields.length; i++) {
            if (i % 2 == 0) {
                block.write(0); // a literal that is not indexed
            }
            block.write(fields[i].length());
            block.writeBytes(fields[i].getBytes(UTF_8));
        }
        int stream = nextStream;
        nextStream += 2;
        write(HEADERS, END_HEADERS, stream, block.toByteArray());
        return stream;
    }

    int call(String method, byte[] request) throws IOException {
        int stream = open(method);
        message(stream, request, true);
        return stream;
    }

    void message(int stream, byte[] message, boolean isLast) throws IOException {
        write(
                DATA,
                isLast ? END_STREAM : 0,
                stream,
                ByteBuffer.allocate(5 + message.length)
                        .put((byte) 0)
                        .putInt(message.length)
                        .put(message)
                        .array());
    }

    /** Announces a request and sends a part of its first window, and returns when the server has taken that. */
    void beginRequest(int stream, int announcedBytes, int sentBytes) throws IOException {
        write(DATA, 0, stream, ByteBuffer.allocate(5).put((byte) 0).putInt(announcedBytes).array());
        for (int frames = 1; frames <= sentBytes / MAX_FRAME_BYTES && !hasHeaders; frames++) {
            write(DATA, 0, stream, new byte[MAX_FRAME_BYTES]);
        }
        assertEquals(ALIVE, awaitHandled());
    }

    void reset(int stream) throws IOException {
        write(RESET, 0, stream, ByteBuffer.allocate(4).putInt(CANCEL).array());
    }

    void awaitHeaders(int stream) throws IOException {
        Frame frame;
        do {
            frame = read();
        } while (frame.type() != HEADERS || frame.stream() != stream);
    }

    /** Whether the server has begun a response. */
    boolean hasHeaders() {
        return hasHeaders;
    }

    /** The error code with which the server leaves, or {@link #ALIVE} if it has handled all that was sent. */
    int awaitHandled() throws IOException {
        write(
                SETTINGS,
                0,
                0,
                new byte[0]); // acknowledged like a ping, of which gRPC allows only few
        while (unacknowledged > 0) {
            Frame frame = read();
            if (frame.type() == GO_AWAY) {
                return frame.payload().getInt(4);
            }
        }
        return ALIVE;
    }

    private void write(int type, int flags, int stream, byte[] payload) throws IOException {
        unacknowledged += type == SETTINGS ? 1 : 0;
        out.writeInt(payload.length << 8 | type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
    }

    private Frame read() throws IOException {
        out.flush();
        int lengthAndType = in.readInt();
        int flags = in.readByte();
        Frame frame =
                new Frame(
                        lengthAndType & 0xFF,
                        in.readInt(),
                        ByteBuffer.wrap(in.readNBytes(lengthAndType >>> 8)));
        hasHeaders |= frame.type() == HEADERS;
        unacknowledged -= frame.type() == SETTINGS && flags != 0 ? 1 : 0;
        return frame;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
