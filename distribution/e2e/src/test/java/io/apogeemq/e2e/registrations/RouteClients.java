package io.apogeemq.e2e.registrations;

import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Recorder;

/**
 * Clients that fetch routes, each on its own connection, six every 30 s. One request in ten is for a
 * wide topic. Latency counts from the time at which a request was due, so a stall hides nothing.
 *
 * <p>Threads: one sends; io threads record.
 */
final class RouteClients implements AutoCloseable {
    private static final Duration BETWEEN_REQUESTS_OF_A_CLIENT = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int WIDE_EVERY = 10;

    final Recorder narrowNanos = new Recorder(3);
    final Recorder wideNanos = new Recorder(3);
    final AtomicLong failures = new AtomicLong();

    private final List<RemotingClient> clients = new ArrayList<>();
    private final String nameServer;
    private final TopicLayout layout;
    private final Thread sender = new Thread(this::send, "route-clients");
    private volatile boolean isClosed;

    RouteClients(int count, String nameServer, TopicLayout layout, EventLoops loops) {
        this.nameServer = nameServer;
        this.layout = layout;
        for (int i = 0; i < count; i++) {
            clients.add(client(loops));
        }
        sender.start();
    }

    static RemotingClient client(EventLoops loops) {
        return new RemotingClient(
                ClientConfig.DEFAULT, loops, ProcessorTable.NONE, ConnectionListener.NONE);
    }

    static CompletableFuture<RemotingCommand> ask(
            RemotingClient client, String nameServer, String topic) {
        var header = new GetRouteInfoRequestHeader(topic, true, "", false);
        return client.call(
                nameServer,
                RemotingCommand.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, header),
                TIMEOUT);
    }

    private void send() {
        Random random = new Random(1);
        long stepNanos = BETWEEN_REQUESTS_OF_A_CLIENT.toNanos() / clients.size();
        long startNanos = System.nanoTime();
        for (int request = 0; !isClosed; request++) {
            long dueNanos = startNanos + request * stepNanos;
            while (System.nanoTime() - dueNanos < 0) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            boolean isWide = random.nextInt(WIDE_EVERY) == 0;
            String topic =
                    isWide
                            ? TopicLayout.wide(random.nextInt(TopicLayout.WIDE_TOPICS))
                            : TopicLayout.narrow(random.nextInt(layout.narrowTopics()));
            ask(clients.get(request % clients.size()), nameServer, topic)
                    .whenComplete(
                            (answer, failure) ->
                                    record(answer, isWide ? wideNanos : narrowNanos, dueNanos));
        }
    }

    private void record(RemotingCommand answer, Recorder latencies, long dueNanos) {
        latencies.recordValue(System.nanoTime() - dueNanos);
        if (answer == null || answer.code() != ResponseCode.SUCCESS) {
            failures.incrementAndGet();
        }
        if (answer != null) {
            answer.release();
        }
    }

    /** Forgets what was recorded. */
    void reset() {
        narrowNanos.reset();
        wideNanos.reset();
        failures.set(0);
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            sender.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        clients.forEach(RemotingClient::close);
    }
}
