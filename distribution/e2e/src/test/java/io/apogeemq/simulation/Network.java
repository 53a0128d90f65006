package io.apogeemq.simulation;

import io.apogeemq.remoting.machine.Link;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * TCP between simulated hosts. Bytes arrive in order, late and in pieces. While a direction is cut they
 * wait; a host without power answers nothing, and one without the socket resets the connection.
 */
final class Network {
    /** The end of a stream. */
    static final ByteBuffer END = ByteBuffer.allocate(0);

    private static final long RETRANSMISSION = 200 * Timeline.MILLISECOND;

    private record Listener(SimulatedProcess process, Consumer<Socket> accept) {}

    private final Timeline time;
    private final Map<String, Listener> listeners = new HashMap<>(); // by address
    private final Map<List<String>, Long> cutUntil = new HashMap<>(); // by source and destination
    private final Set<String> withoutPower = new HashSet<>();
    private final List<Socket> sockets = new ArrayList<>(); // the open ones
    private int lastPort = 1024;

    Network(Timeline time) {
        this.time = time;
    }

    // ---- faults

    void cut(String from, String to, long nanos) {
        cutUntil.put(List.of(from, to), time.now() + nanos);
    }

    void setPower(String host, boolean isOn) {
        if (isOn) {
            withoutPower.remove(host);
        } else {
            withoutPower.add(host);
        }
    }

    /** Resets some connections of a host, as a firewall may. */
    void resetSome(String host) {
        for (Socket socket : sockets) {
            if (socket.process.host().equals(host) && time.oneIn(2)) {
                socket.inbox.add(END);
            }
        }
    }

    void closeAllOf(SimulatedProcess process) {
        listeners.values().removeIf(listener -> listener.process() == process);
        sockets.stream()
                .filter(socket -> socket.process == process)
                .toList()
                .forEach(Socket::close);
    }

    private boolean passes(String from, String to) {
        return !withoutPower.contains(to)
                && cutUntil.getOrDefault(List.of(from, to), 0L) <= time.now();
    }

    private long latency() {
        return time.upTo((time.oneIn(100) ? 100 : 3) * Timeline.MILLISECOND);
    }

    // ---- sockets

    void listen(SimulatedProcess process, String address, Consumer<Socket> accept) {
        time.check(
                listeners.put(address, new Listener(process, accept)) == null,
                () -> address + " is in use");
    }

    void stopListening(String address) {
        listeners.remove(address);
    }

    CompletableFuture<Socket> connect(SimulatedProcess from, String address, Duration timeout) {
        if (!address.contains(":")) {
            return CompletableFuture.failedFuture(new IOException("no address"));
        }
        CompletableFuture<Socket> connected = from.within(timeout, new CompletableFuture<>());
        from.after(latency(), () -> handshake(from, address, connected));
        return connected;
    }

    private void handshake(
            SimulatedProcess from, String address, CompletableFuture<Socket> connected) {
        if (connected.isDone()) {
            return;
        }
        String host = address.substring(0, address.indexOf(':'));
        Listener listener = listeners.get(address);
        if (!passes(from.host(), host) || !passes(host, from.host())) {
            from.after(Timeline.SECOND, () -> handshake(from, address, connected));
        } else if (listener == null) {
            connected.completeExceptionally(new ConnectException("Connection refused"));
        } else {
            Socket near = new Socket(from);
            near.other = new Socket(listener.process());
            near.other.other = near;
            listener.accept().accept(near.other);
            connected.complete(near);
        }
    }

    /** One end of a connection. */
    final class Socket implements Link {
        private final SimulatedProcess process;
        private final int port = ++lastPort;
        private final Inbox<ByteBuffer> inbox = new Inbox<>();
        private final Deque<ByteBuffer> underWay = new ArrayDeque<>();
        private Socket other;
        private boolean readsWait = true;

        private Socket(SimulatedProcess process) {
            this.process = process;
            sockets.add(this);
        }

        SimulatedProcess process() {
            return process;
        }

        Inbox<ByteBuffer> inbox() {
            return inbox;
        }

        InetSocketAddress remoteAddress() {
            return new InetSocketAddress(other.process.host(), other.port);
        }

        /** Sends bytes in one piece. */
        void send(ByteBuffer bytes) {
            if (!inbox.isClosed() && (process.isAlive() || !bytes.hasRemaining())) {
                underWay.add(bytes);
                if (underWay.size() == 1) {
                    time.after(latency(), this::deliver);
                }
            }
        }

        private void deliver() {
            String from = process.host();
            String to = other.process.host();
            if (withoutPower.contains(from)) {
                underWay.clear();
            } else if (!passes(from, to) || other.inbox.isClosed() && !passes(to, from)) {
                time.after(RETRANSMISSION, this::deliver);
            } else if (other.inbox.isClosed()) {
                underWay.clear();
                inbox.add(END);
            } else {
                other.inbox.add(underWay.remove());
                if (!underWay.isEmpty()) {
                    time.after(latency(), this::deliver);
                }
            }
        }

        @Override
        public int read(ByteBuffer into) throws IOException {
            if (!readsWait && inbox.items().isEmpty() && !inbox.isClosed()) {
                return 0;
            }
            inbox.await(process);
            ByteBuffer next = inbox.items().element();
            if (!next.hasRemaining()) {
                return -1;
            }
            int count = Math.min(next.remaining(), into.remaining());
            into.put(next.slice(next.position(), count));
            if (!next.position(next.position() + count).hasRemaining()) {
                inbox.items().remove();
            }
            return count;
        }

        @Override
        public void write(ByteBuffer first, ByteBuffer second) throws IOException {
            if (inbox.isClosed()) {
                throw new ClosedChannelException();
            }
            ByteBuffer all =
                    ByteBuffer.allocate(first.remaining() + second.remaining())
                            .put(first)
                            .put(second)
                            .flip();
            if (all.limit() > 1 && time.oneIn(10)) {
                all.position(time.random().nextInt(1, all.limit()));
                send(all.slice(0, all.position()));
            }
            send(all);
        }

        /** Now and then the socket has room for only a part. */
        @Override
        public void offer(ByteBuffer first, ByteBuffer second) throws IOException {
            int all = first.remaining() + second.remaining();
            int taken = time.oneIn(10) ? time.random().nextInt(all) : all;
            ByteBuffer head = take(first, Math.min(taken, first.remaining()));
            if (taken > 0) {
                write(head, take(second, taken - head.remaining()));
            }
        }

        private static ByteBuffer take(ByteBuffer from, int bytes) {
            ByteBuffer part = from.slice(from.position(), bytes);
            from.position(from.position() + bytes);
            return part;
        }

        /** Some links keep a thread for reading, as those without epoll do. */
        @Override
        public boolean readOnIoThread(Runnable reader) {
            if (port % 3 == 0) {
                return false;
            }
            readsWait = false;
            inbox.onChange(() -> callWhileReadable(reader));
            callWhileReadable(reader);
            return true;
        }

        private void callWhileReadable(Runnable reader) {
            if (!inbox.items().isEmpty() && !inbox.isClosed()) {
                process.run(
                        () -> {
                            reader.run();
                            callWhileReadable(reader);
                        });
            }
        }

        @Override
        public String peer() {
            return other.process.host() + ':' + other.port;
        }

        @Override
        public void close() {
            send(END);
            inbox.close();
            sockets.remove(this);
        }
    }
}
