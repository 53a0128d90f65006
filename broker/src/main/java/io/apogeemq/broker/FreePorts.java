package io.apogeemq.broker;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reserves free ports for a broker without a configured one: for clients, two below for RocketMQ's
 * "VIP channel", and one above for slaves.
 *
 * <p>The ports are unbound for a moment before the start and between roles. So they come from below
 * the range that the system gives to connections, and the unused port among them stays bound, without
 * listening, to keep other brokers away.
 *
 * <p>Threads: confined to one.
 */
final class FreePorts implements AutoCloseable {
    private static final int TRIES = 100;
    private static final int FIRST = 20_002;
    private static final int WINDOW = 4;
    private static final int WINDOWS = 2_500;
    private static final int[] LISTENED = {-2, 0, 1};

    private final int port;
    private final List<Closeable> reserved; // the claim on the unused port first

    private FreePorts(int port, List<Closeable> reserved) {
        this.port = port;
        this.reserved = reserved;
    }

    /** Reserves the ports. */
    static FreePorts reserve(String bindAddress) {
        try {
            InetAddress address = InetAddress.getByName(bindAddress);
            for (int i = 0; i < TRIES; i++) {
                int port = FIRST + WINDOW * ThreadLocalRandom.current().nextInt(WINDOWS);
                Socket claim = new Socket();
                List<Closeable> sockets = new ArrayList<>(List.of(claim));
                try {
                    claim.bind(new InetSocketAddress(address, port - 1));
                    for (int other : LISTENED) {
                        sockets.add(listen(address, port + other));
                    }
                    return new FreePorts(port, sockets);
                } catch (IOException takenByAnother) { // then the next
                    close(sockets);
                }
            }
            throw new IOException("found no free ports next to each other");
        } catch (IOException e) {
            throw new UncheckedIOException("no free ports on '" + bindAddress + "'", e);
        }
    }

    private static ServerSocket listen(InetAddress address, int port) throws IOException {
        ServerSocket socket = new ServerSocket();
        try {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(address, port));
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** The port for clients. */
    int port() {
        return port;
    }

    /** Lets the broker bind its ports. */
    void handOver() {
        close(reserved.subList(1, reserved.size()));
    }

    @Override
    public void close() {
        close(reserved);
    }

    private static void close(List<Closeable> sockets) {
        try {
            for (Closeable socket : sockets) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot release the reserved ports", e);
        }
    }
}
