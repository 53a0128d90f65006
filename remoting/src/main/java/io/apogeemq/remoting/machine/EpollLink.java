package io.apogeemq.remoting.machine;

import io.apogeemq.remoting.transport.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;

/**
 * An accepted link that io threads can use too, because its socket never blocks. The io thread that keeps
 * writing to it also gets the peer's answers, so that no other thread has to wake up in between.
 *
 * <p>Threads: as {@link Link}.
 */
final class EpollLink implements Link {
    private static final int BACKLOG = 50;
    private static final int ADDRESS_BYTES = 26; // what Netty needs for the address of a peer
    private static final int COPIED_BYTES = 64 * 1024;

    /** Moving costs about one wake-up, so threads that take turns should not cause it. */
    private static final int OFFERS_BEFORE_MOVING = 8;

    private final WatchedSocket watched;
    private final ByteBufAllocator allocator;
    private final String peer;
    private volatile boolean readsWait = true;

    // confined to the writer
    private final ByteBuffer[] parts = new ByteBuffer[2];
    private Thread offeringThread;
    private long offersInARow;

    private EpollLink(Socket socket, InetSocketAddress remote, EventLoops loops) {
        this.watched = new WatchedSocket(socket, loops);
        this.allocator = loops.allocator();
        this.peer = remote.getAddress().getHostAddress() + ':' + remote.getPort();
    }

    static Link.Port listen(InetSocketAddress address, EventLoops loops) throws IOException {
        if (address.isUnresolved()) {
            throw new UnknownHostException(address.getHostString());
        }
        Socket server = Socket.newSocketStream();
        try {
            server.setReuseAddress(true);
            server.bind(address);
            server.listen(BACKLOG);
        } catch (IOException e) {
            server.close();
            var refused = new BindException(e.getMessage()); // as the JDK's sockets report it
            refused.initCause(e);
            throw refused;
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
        WatchedSocket listening = new WatchedSocket(server, loops.routing());
        return new Link.Port() {
            @Override
            public Link accept() throws IOException {
                return new AcceptedLink(EpollLink.accept(listening, loops), loops.tls());
            }

            @Override
            public void close() {
                listening.close();
            }
        };
    }

    private static EpollLink accept(WatchedSocket listening, EventLoops loops) throws IOException {
        while (true) {
            int descriptor = tryAccept(listening);
            if (descriptor < 0) {
                listening.awaitReadable();
                continue;
            }
            Socket socket = new Socket(descriptor);
            try {
                InetSocketAddress remote = socket.remoteAddress(); // null: it has left already
                if (remote != null) {
                    socket.setTcpNoDelay(true);
                    return new EpollLink(socket, remote, loops);
                }
            } catch (IOException e) {
                socket.close();
                throw e;
            }
            socket.close();
        }
    }

    private static int tryAccept(WatchedSocket listening) throws IOException {
        Socket server = listening.acquire();
        try {
            return server.accept(new byte[ADDRESS_BYTES]);
        } catch (IOException e) {
            throw listening.explain(e);
        } finally {
            listening.release();
        }
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        int count = tryRead(into);
        while (count == 0 && readsWait && into.hasRemaining()) {
            watched.awaitReadable();
            count = tryRead(into);
        }
        return count;
    }

    private int tryRead(ByteBuffer into) throws IOException {
        int room = Math.min(into.remaining(), COPIED_BYTES);
        if (room == 0) {
            return 0;
        }
        if (into.isDirect()) {
            int count = readInto(into);
            into.position(into.position() + Math.max(0, count));
            return count;
        }
        ByteBuf copy = allocator.directBuffer(room);
        try {
            ByteBuffer direct = copy.internalNioBuffer(0, room);
            int count = readInto(direct);
            if (count > 0) {
                into.put(direct.limit(direct.position() + count));
            }
            return count;
        } finally {
            copy.release();
        }
    }

    private int readInto(ByteBuffer direct) throws IOException {
        Socket socket = watched.acquire();
        try {
            return socket.recv(direct, direct.position(), direct.limit());
        } catch (IOException e) {
            throw watched.explain(e);
        } finally {
            watched.release();
        }
    }

    @Override
    public boolean readOnIoThread(Runnable reader) {
        readsWait = false;
        watched.onReadable(reader);
        return true;
    }

    @Override
    public Optional<ScheduledExecutorService> ioThread() {
        return readsWait ? Optional.empty() : Optional.of(watched.watcher());
    }

    @Override
    public void write(ByteBuffer first, ByteBuffer second) throws IOException {
        while (first.hasRemaining() || second.hasRemaining()) {
            if (tryWrite(first, second) == 0) {
                watched.awaitWritable();
            }
        }
    }

    @Override
    public void offer(ByteBuffer first, ByteBuffer second) throws IOException {
        tryWrite(first, second);
        Thread thread = Thread.currentThread();
        offersInARow = thread.equals(offeringThread) ? offersInARow + 1 : 1;
        offeringThread = thread;
        if (offersInARow == OFFERS_BEFORE_MOVING) {
            watched.watchFromHere();
        }
    }

    /** Makes one system call, and moves the buffers behind what it has written. */
    private long tryWrite(ByteBuffer first, ByteBuffer second) throws IOException {
        ByteBuffer head = first.hasRemaining() ? first : second;
        if (!head.isDirect()) {
            return tryWriteCopy(head);
        }
        parts[0] = head;
        parts[1] = second;
        boolean hasTwo = first.hasRemaining() && second.hasRemaining() && second.isDirect();
        Socket socket = watched.acquire();
        try {
            int count = (int) socket.writev(parts, 0, hasTwo ? 2 : 1, Integer.MAX_VALUE);
            int ofHead = Math.min(count, head.remaining());
            head.position(head.position() + ofHead);
            second.position(second.position() + count - ofHead);
            return count;
        } catch (IOException e) {
            throw watched.explain(e);
        } finally {
            watched.release();
        }
    }

    private long tryWriteCopy(ByteBuffer heap) throws IOException {
        int length = Math.min(heap.remaining(), COPIED_BYTES);
        ByteBuf copy = allocator.directBuffer(length);
        try {
            copy.writeBytes(heap.slice(heap.position(), length));
            int count = (int) tryWrite(copy.nioBuffer(), ByteBuffer.allocate(0));
            heap.position(heap.position() + count);
            return count;
        } finally {
            copy.release();
        }
    }

    @Override
    public String peer() {
        return peer;
    }

    @Override
    public void close() {
        watched.close();
    }
}
