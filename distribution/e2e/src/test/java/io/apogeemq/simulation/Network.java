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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/**
 * TCP between simulated hosts. Bytes arrive in order, late and in pieces. While a direction is cut they
 * wait; a host without power answers nothing, and one without the socket resets the connection.
 */
final class Network {
    /** The end of a stream. */
    static final ByteBuffer END = ByteBuffer.allocate(0);

    private static final long RETRANSMISSION = 200 * Timeline.MILLISECOND;

    private static final int SEGMENT_BYTES = 1460;

    /** What a direction adds to the usual latency. It loses this share of its packets, and TCP sends them again. */
    record Quality(long delayNanos, double loss, long nanosPerByte) {
        static final Quality GOOD = new Quality(0, 0, 0);
    }

    /** Bytes on their way, which can't arrive before {@code due} is complete. */
    private record Piece(ByteBuffer bytes, CompletableFuture<Void> due) {}

    private record Listener(SimulatedProcess process, Consumer<Socket> accept) {}

    private final Timeline time;
    private final Map<String, Listener> listeners = new HashMap<>(); // by address
    private final Map<List<String>, Long> cutUntil = new HashMap<>(); // by source and destination
    private final Map<List<String>, Quality> qualities = new HashMap<>(); // the same
    private final Set<String> withoutPower = new HashSet<>();
    private final List<Socket> sockets = new ArrayList<>(); // the open ones
    private boolean probesSilentPeers;
    private int largestPiece;
    private int lastPort = 1024;

    Network(Timeline time) {
        this.time = time;
    }

    /** From now on, clients close a connection whose peer stays silent after a timeout, as {@code SilentPeers} does. */
    void probeSilentPeers() {
        probesSilentPeers = true;
    }

    /** The most bytes that were sent at once since the last call. */
    int takeLargestPiece() {
        int largest = largestPiece;
        largestPiece = 0;
        return largest;
    }

    boolean probesSilentPeers() {
        return probesSilentPeers;
    }

    // ---- faults

    void cut(String from, String to, long nanos) {
        cutUntil.put(List.of(from, to), time.now() + nanos);
    }

    void degrade(String from, String to, Quality quality) {
        qualities.put(List.of(from, to), quality);
    }

    void mendAll() {
        cutUntil.clear();
        qualities.clear();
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

    private Quality quality(String from, String to) {
        return qualities.getOrDefault(List.of(from, to), Quality.GOOD);
    }

    /** Each loss doubles TCP's timeout. */
    private long lateness(String from, String to, long timeoutNanos) {
        Quality quality = quality(from, to);
        long nanos = quality.delayNanos();
        for (long wait = timeoutNanos;
                quality.loss() > 0 && time.random().nextDouble() < quality.loss();
                wait *= 2) {
            nanos += wait;
        }
        return nanos;
    }

    /** Draws what a bad link adds to a request and its answer. */
    long roundTripLateness(String one, String other) {
        return lateness(one, other, RETRANSMISSION) + lateness(other, one, RETRANSMISSION);
    }

    boolean connects(String one, String other) {
        return passes(one, other) && passes(other, one);
    }

    private static String hostOf(String address) {
        return address.substring(0, address.indexOf(':'));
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
        String host = hostOf(address);
        long late =
                lateness(from.host(), host, Timeline.SECOND)
                        + lateness(host, from.host(), Timeline.SECOND);
        from.after(latency() + late, () -> handshake(from, address, connected));
        return connected;
    }

    private void handshake(
            SimulatedProcess from, String address, CompletableFuture<Socket> connected) {
        if (connected.isDone()) {
            return;
        }
        String host = hostOf(address);
        Listener listener = listeners.get(address);
        if (!connects(from.host(), host)) {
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
        private final Deque<Piece> underWay = new ArrayDeque<>();
        private Socket other;
        private ScheduledExecutorService ioThread; // null: reads wait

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
            largestPiece = Math.max(largestPiece, bytes.remaining());
            if (!inbox.isClosed() && (process.isAlive() || !bytes.hasRemaining())) {
                long late = lateness(process.host(), other.process.host(), RETRANSMISSION);
                underWay.add(
                        new Piece(bytes, process.progress().thenCompose(any -> time.delay(late))));
                if (underWay.size() == 1) {
                    deliverSoon();
                }
            }
        }

        private long nanosPerByte() {
            return quality(process.host(), other.process.host()).nanosPerByte();
        }

        private void deliverSoon() {
            Piece next = underWay.element();
            long nanos = latency() + next.bytes().remaining() * nanosPerByte();
            next.due().thenRun(() -> time.after(nanos, this::deliver));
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
                other.inbox.add(underWay.remove().bytes());
                if (!underWay.isEmpty()) {
                    deliverSoon();
                }
            }
        }

        @Override
        public int read(ByteBuffer into) throws IOException {
            if (ioThread != null && inbox.items().isEmpty() && !inbox.isClosed()) {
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
            ByteBuffer more = inbox.items().peek();
            boolean readsOn =
                    process.isCatchingUp()
                            && more != null
                            && more.hasRemaining()
                            && into.hasRemaining();
            return readsOn ? count + read(into) : count;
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
            while (nanosPerByte() > 0 && all.remaining() > SEGMENT_BYTES) {
                send(take(all, SEGMENT_BYTES));
            }
            send(all);
        }

        /** Now and then the socket has room for only a part. */
        @Override
        public void offer(ByteBuffer first, ByteBuffer second) throws IOException {
            if (!hasEpoll()) {
                return;
            }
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

        /** Some links leave all work to threads of their own, as {@code SocketLink} does. */
        private boolean hasEpoll() {
            return port % 3 != 0;
        }

        @Override
        public Optional<ScheduledExecutorService> ioThread() {
            return Optional.ofNullable(ioThread);
        }

        @Override
        public boolean readOnIoThread(Runnable reader) {
            if (!hasEpoll()) {
                return false;
            }
            SimulatedThread thread = process.nextIoThread();
            ioThread = new SimulatedExecutor(process, () -> thread);
            inbox.onChange(() -> callWhileReadable(thread, reader));
            callWhileReadable(thread, reader);
            return true;
        }

        private void callWhileReadable(SimulatedThread thread, Runnable reader) {
            if (!inbox.items().isEmpty() && !inbox.isClosed()) {
                process.after(
                        0,
                        thread,
                        () -> {
                            reader.run();
                            callWhileReadable(thread, reader);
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
