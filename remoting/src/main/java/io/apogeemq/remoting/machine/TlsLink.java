package io.apogeemq.remoting.machine;

import io.apogeemq.remoting.tls.Failures;
import io.apogeemq.remoting.tls.TlsClient;
import io.apogeemq.remoting.tls.TlsException;
import io.netty.util.ReferenceCountUtil;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/**
 * TLS over another link. It ends without close_notify: what links carry has lengths of its own.
 *
 * <p>Threads: as {@link Link}. The reader may have to write too, when keys are changed.
 */
final class TlsLink implements Link {
    private static final int RECORD_BYTES = 16 * 1024;

    /** Room for a record with its overhead, whatever the suite. */
    private static final int PACKET_BYTES = 2 * RECORD_BYTES + 2048;

    private static final int BUFFER_BYTES = 4 * PACKET_BYTES;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final Link plain;
    private final SSLEngine engine;

    // Confined to the reader, and ready to be read from.
    private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);
    private final ByteBuffer decrypted = ByteBuffer.allocate(PACKET_BYTES).flip();

    // Guarded by writeLock, and ready to be written to.
    private final Object writeLock = new Object();
    private final ByteBuffer record = ByteBuffer.allocate(RECORD_BYTES);
    private final ByteBuffer encrypted = ByteBuffer.allocate(BUFFER_BYTES);

    /**
     * Takes over the link and the engine.
     *
     * @param first what was read from the link already
     */
    TlsLink(Link plain, SSLEngine engine, ByteBuffer first) {
        this.plain = plain;
        this.engine = engine;
        received.put(first).flip();
    }

    /**
     * @param timeout of connecting, and again of the handshake
     */
    static TlsLink connect(InetSocketAddress peer, TlsClient tls, Duration timeout)
            throws IOException {
        Link socket = SocketLink.connect(peer, timeout);
        try {
            SSLEngine engine = tls.newEngine(peer.getHostString(), peer.getPort());
            var secure = new TlsLink(socket, engine, ByteBuffer.allocate(0));
            secure.handshake(timeout);
            return secure;
        } catch (IOException | TlsException e) {
            socket.close();
            throw new IOException(Failures.ofClient(e).getMessage(), e);
        }
    }

    /** Call once, before the rest. Closes the link if it fails. */
    void handshake(Duration timeout) throws IOException {
        var timer = new CompletableFuture<Void>();
        timer.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(
                        timedOut -> {
                            plain.close();
                            return null;
                        });
        try {
            engine.beginHandshake();
            while (followEngine() != HandshakeStatus.NOT_HANDSHAKING) {
                if (!decrypt() && !receive()) {
                    throw new EOFException("the peer closed the connection in the TLS handshake");
                }
            }
        } catch (IOException e) {
            sendAlert();
            close();
            throw timer.isDone()
                    ? new SocketTimeoutException("the TLS handshake did not end in time")
                    : e;
        } finally {
            timer.complete(null);
        }
    }

    private void sendAlert() {
        try {
            write(NOTHING, NOTHING);
        } catch (IOException e) {
            // The peer learns it from the end of the connection.
        }
    }

    /** Does what the engine asks for, until it needs bytes or nothing. */
    private HandshakeStatus followEngine() throws IOException {
        while (true) {
            HandshakeStatus status = engine.getHandshakeStatus();
            if (status == HandshakeStatus.NEED_WRAP) {
                write(NOTHING, NOTHING);
            } else if (status == HandshakeStatus.NEED_TASK) {
                for (Runnable task; (task = engine.getDelegatedTask()) != null; ) {
                    task.run();
                }
            } else {
                return status;
            }
        }
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        int start = into.position();
        while (into.hasRemaining()) {
            if (decrypted.hasRemaining()) {
                move(decrypted, into);
            } else if (decrypt()) {
                followEngine();
            } else if (into.position() > start) {
                break;
            } else if (!receive()) {
                return -1;
            }
        }
        return into.position() - start;
    }

    /** Takes the next record; false if none is complete. */
    private boolean decrypt() throws SSLException {
        SSLEngineResult result;
        try {
            result = engine.unwrap(received, decrypted.compact());
        } finally {
            decrypted.flip();
        }
        if (result.getStatus() == Status.BUFFER_OVERFLOW) {
            throw new SSLException("a TLS record is too large");
        }
        HandshakeStatus next = result.getHandshakeStatus();
        return result.bytesConsumed() > 0
                || result.bytesProduced() > 0
                || (result.getStatus() != Status.CLOSED
                        && next != HandshakeStatus.NEED_UNWRAP
                        && next != HandshakeStatus.NOT_HANDSHAKING);
    }

    /** Waits for more bytes; false at the end of the stream. */
    private boolean receive() throws IOException {
        received.compact();
        try {
            return !engine.isInboundDone() && plain.read(received) > 0;
        } finally {
            received.flip();
        }
    }

    @Override
    public void write(ByteBuffer first, ByteBuffer second) throws IOException {
        synchronized (writeLock) {
            do {
                move(first, record.clear());
                move(second, record);
                encrypt(record.flip());
            } while (first.hasRemaining() || second.hasRemaining());
            send();
        }
    }

    private void encrypt(ByteBuffer bytes) throws IOException {
        do {
            if (encrypted.remaining() < PACKET_BYTES) {
                send();
            }
            SSLEngineResult result = engine.wrap(bytes, encrypted);
            boolean isStuck = result.bytesConsumed() == 0 && result.bytesProduced() == 0;
            if (isStuck && (result.getStatus() == Status.CLOSED || bytes.hasRemaining())) {
                throw new ClosedChannelException();
            }
        } while (bytes.hasRemaining());
    }

    private void send() throws IOException {
        try {
            plain.write(encrypted.flip(), NOTHING);
        } finally {
            encrypted.clear();
        }
    }

    private static void move(ByteBuffer from, ByteBuffer to) {
        int bytes = Math.min(from.remaining(), to.remaining());
        if (bytes > 0) {
            to.put(to.position(), from, from.position(), bytes).position(to.position() + bytes);
            from.position(from.position() + bytes);
        }
    }

    @Override
    public String peer() {
        return plain.peer();
    }

    @Override
    public void close() {
        plain.close();
        synchronized (engine) {
            if (ReferenceCountUtil.refCnt(engine) > 0) {
                ReferenceCountUtil.release(engine);
            }
        }
    }
}
