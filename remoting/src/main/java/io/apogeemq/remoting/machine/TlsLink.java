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
 * <p>Threads: as {@link Link}. A reader that waits may have to write too, when keys are changed. An io thread
 * leaves that to the next write.
 */
final class TlsLink implements Link {
    private static final int RECORD_BYTES = 16 * 1024;

    /** Room for a record with its overhead, whatever the suite. */
    private static final int PACKET_BYTES = 2 * RECORD_BYTES + 2048;

    private static final int BUFFER_BYTES = 4 * PACKET_BYTES;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final Link plain;
    private final SSLEngine engine;
    private volatile boolean readsWait = true;
    private volatile boolean isTrusted; // we have chosen the peer, or admitted it

    // Confined to the reader, and ready to be read from.
    private ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);
    private ByteBuffer decrypted = ByteBuffer.allocate(PACKET_BYTES).flip();

    // Guarded by writeLock, and ready to be written to.
    private final Object writeLock = new Object();
    private ByteBuffer record = ByteBuffer.allocate(RECORD_BYTES);
    private ByteBuffer encrypted = ByteBuffer.allocate(BUFFER_BYTES);
    private int encryptedAhead; // bytes that the next write begins with, and that an offer has

    // encrypted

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
            secure.isTrusted = true;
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
                if (!decrypt() && receive(BUFFER_BYTES) <= 0) {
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

    /**
     * The buffer, or a direct one with the same bytes before its position. That spares the engine and the socket a
     * copy each. Only a collection frees it, so a stranger's link gets none.
     */
    private ByteBuffer offHeap(ByteBuffer filling) {
        return isTrusted && !filling.isDirect()
                ? ByteBuffer.allocateDirect(filling.capacity()).put(filling.flip())
                : filling;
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
    public boolean readOnIoThread(Runnable reader) {
        if (!(plain instanceof EpollLink)) {
            return false;
        }
        isTrusted = true;
        readsWait = false;
        return plain.readOnIoThread(reader);
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        int count = takeReceived(into);
        while (count == 0 && into.hasRemaining()) {
            // What the caller has no room for stays in the socket, where it makes an io thread come
            // back.
            if (receive(into.remaining()) < 0) {
                return -1;
            }
            count = takeReceived(into);
            if (!readsWait) {
                break;
            }
        }
        return count;
    }

    private int takeReceived(ByteBuffer into) throws IOException {
        int start = into.position();
        move(decrypted, into);
        while (into.hasRemaining() && received.hasRemaining() && decrypt()) {
            move(decrypted, into);
            if (readsWait) {
                followEngine();
            }
        }
        return into.position() - start;
    }

    /** Takes the next record; false if none is complete. */
    private boolean decrypt() throws SSLException {
        SSLEngineResult result;
        try {
            decrypted = offHeap(decrypted.compact());
            result = engine.unwrap(received, decrypted);
        } finally {
            decrypted.flip();
        }
        if (result.getStatus() == Status.BUFFER_OVERFLOW) {
            throw new SSLException("a TLS record is too large");
        }
        HandshakeStatus next = result.getHandshakeStatus();
        if (!readsWait && next == HandshakeStatus.NEED_TASK) {
            throw new SSLException("the peer has begun a second TLS handshake");
        }
        return result.bytesConsumed() > 0
                || result.bytesProduced() > 0
                || (readsWait
                        && result.getStatus() != Status.CLOSED
                        && next != HandshakeStatus.NEED_UNWRAP
                        && next != HandshakeStatus.NOT_HANDSHAKING);
    }

    /** Reads from the other link; negative at the end of the stream. */
    private int receive(int maxBytes) throws IOException {
        received = offHeap(received.compact());
        received.limit(received.position() + Math.min(maxBytes, received.remaining()));
        try {
            return engine.isInboundDone() || !received.hasRemaining() ? -1 : plain.read(received);
        } finally {
            received.flip();
        }
    }

    @Override
    public void write(ByteBuffer first, ByteBuffer second) throws IOException {
        synchronized (writeLock) {
            int ofFirst = Math.min(encryptedAhead, first.remaining());
            first.position(first.position() + ofFirst);
            second.position(second.position() + encryptedAhead - ofFirst);
            encryptedAhead = 0;
            do {
                encrypt(first, second);
                send();
            } while (first.hasRemaining() || second.hasRemaining());
        }
    }

    /** The peer can't use a part of a record, so bytes count as written only if all their records have left. */
    @Override
    public void offer(ByteBuffer first, ByteBuffer second) throws IOException {
        if (readsWait) {
            return; // the reader may hold the lock while it waits for the socket
        }
        synchronized (writeLock) {
            if (encrypted.position() > 0) {
                return;
            }
            int firstStart = first.position();
            int secondStart = second.position();
            try {
                encrypt(first, second);
                plain.offer(encrypted.flip(), NOTHING);
            } catch (IOException e) {
                close(); // records are missing, so no write may follow
                throw e;
            }
            if (encrypted.hasRemaining()) {
                encryptedAhead = first.position() - firstStart + second.position() - secondStart;
                first.position(firstStart);
                second.position(secondStart);
            }
            encrypted.compact();
        }
    }

    /** Adds as many records as there is room for. Without bytes, adds what the engine has to say. */
    private void encrypt(ByteBuffer first, ByteBuffer second) throws IOException {
        record = offHeap(record);
        encrypted = offHeap(encrypted);
        boolean hasMore = true;
        while (hasMore && encrypted.remaining() >= PACKET_BYTES) {
            move(first, record.clear());
            move(second, record);
            wrap(record.flip());
            hasMore = first.hasRemaining() || second.hasRemaining();
        }
    }

    private void wrap(ByteBuffer bytes) throws IOException {
        do {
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
