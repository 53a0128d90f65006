package io.apogeemq.admin.bench;

import io.apogeemq.admin.CommandFailed;
import io.apogeemq.admin.bench.RawFrames.Template;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends pre-encoded messages or batches.
 *
 * <p>Without a rate, one thread per connection keeps the window full. With a rate, a writer sends
 * each request at its scheduled time, and a reader measures latency from then.
 */
final class RawProduce implements LoadRun {
    private static final int MAX_RING = 1 << 20;
    private static final int ALL_RINGS = 1 << 22;

    private final BenchOptions options;
    private final InetSocketAddress broker;
    private final List<String> topics;
    private final Meter meter;
    private final LoadThreads threads;
    private final List<RawConnection> connections = new ArrayList<>();
    private final AtomicLong left; // requests left to send
    private final DueTimes dueTimes; // null: messages have none
    private final int messagesEach;

    /** Sends to these topics until closed. */
    RawProduce(BenchOptions options, InetSocketAddress broker, Meter meter, List<String> topics) {
        this(options, broker, meter, topics, Long.MAX_VALUE, null);
    }

    /** Sends {@code requests} requests. */
    RawProduce(BenchOptions options, InetSocketAddress broker, Meter meter, long requests) {
        this(options, broker, meter, requests, null);
    }

    /** Sends as many messages with these delivery times, as fast as it can. */
    RawProduce(
            BenchOptions options,
            InetSocketAddress broker,
            Meter meter,
            long requests,
            DueTimes dueTimes) {
        this(options, broker, meter, List.of(options.topic()), requests, dueTimes);
    }

    private RawProduce(
            BenchOptions options,
            InetSocketAddress broker,
            Meter meter,
            List<String> topics,
            long requests,
            DueTimes dueTimes) {
        this.topics = topics;
        this.dueTimes = dueTimes;
        this.options = options;
        this.broker = broker;
        this.meter = meter;
        this.threads = new LoadThreads(meter);
        this.left = new AtomicLong(requests);
        this.messagesEach =
                switch (options.load()) {
                    case BATCH -> options.batch();
                    case DRAIN -> Bench.STORED_AT_ONCE;
                    default -> 1;
                };
    }

    @Override
    public void start() throws IOException {
        List<Template> templates = templates();
        // Connections that send to the same queues at the same time would share the broker's
        // caches.
        int apart = topics.size() == 1 ? 1 : Math.max(1, templates.size() / options.connections());
        int frameBytes =
                templates.stream().mapToInt(it -> it.bytes().length).max().orElseThrow()
                        + new FrameSigner(options.credentials()).growthBytes();
        for (int i = 0; i < options.connections(); i++) {
            RawConnection connection =
                    new RawConnection(broker, options.tls(), options.connections(), frameBytes);
            connections.add(connection);
            int first = i * apart;
            if (isPaced()) {
                startPaced(connection, templates, first);
            } else {
                threads.start("bench-" + i, () -> keepWindowFull(connection, templates, first));
            }
        }
    }

    private List<Template> templates() {
        byte[] body = new byte[options.bodyBytes()];
        List<Template> templates = new ArrayList<>();
        long bytes = (long) template(topics.get(0), 0, body).bytes().length * options.queues();
        if (topics.size() > 1 && bytes * topics.size() > Runtime.getRuntime().maxMemory() / 2) {
            throw new CommandFailed(
                    "a request for each queue does not fit into the heap;"
                            + " lower --topics, --queues, --size or --batch");
        }
        for (String topic : topics) {
            for (int queue = 0; queue < options.queues(); queue++) {
                templates.add(template(topic, queue, body));
            }
        }
        if (topics.size() > 1) {
            Collections.shuffle(templates, new Random(1)); // as from independent producers
        }
        if (!isPaced() && dueTimes == null) { // the others are signed after each patch
            templates.replaceAll(new FrameSigner(options.credentials())::sign);
        }
        return templates;
    }

    private Template template(String topic, int queue, byte[] body) {
        return switch (options.load()) {
            case DELAYED -> RawFrames.sendDelayed(topic, queue, body);
            case TIMED, BURST -> RawFrames.sendTimed(topic, queue, body);
            case BATCH, DRAIN -> RawFrames.batch(topic, queue, body, messagesEach);
            default -> RawFrames.send(topic, queue, body);
        };
    }

    /** For the times of a connection's requests in flight, by opaque; its length is a power of two. */
    private long[] newRing() {
        int share = Math.min(MAX_RING, ALL_RINGS / options.connections());
        return new long[Integer.highestOneBit(Math.max(share, 4 * options.window()))];
    }

    private boolean isPaced() {
        return options.ratePerSecond() > 0 && dueTimes == null;
    }

    private void keepWindowFull(RawConnection connection, List<Template> templates, int first)
            throws IOException {
        long[] sentAt = newRing();
        FrameSigner signer = new FrameSigner(options.credentials());
        int inFlight = 0;
        long next = first;
        while (inFlight > 0 || !threads.isStopping()) {
            long now = System.nanoTime();
            while (inFlight < options.window() && !threads.isStopping()) {
                Template template = templates.get((int) (next % templates.size()));
                if (!connection.hasRoom(template.bytes().length + signer.growthBytes())) {
                    break;
                }
                long request = left.getAndDecrement();
                if (request <= 0) {
                    break;
                }
                int opaque = RawFrames.opaque(next++);
                sentAt[opaque & (sentAt.length - 1)] = now;
                if (dueTimes == null) {
                    template.put(connection.out(), opaque);
                } else {
                    int start = connection.out().position();
                    putTimed(template, connection.out(), opaque, request - 1);
                    signer.signLast(connection.out(), start);
                }
                inFlight++;
            }
            if (inFlight == 0) {
                return;
            }
            connection.send();
            connection.receive();
            inFlight -= countAnswers(connection, sentAt);
        }
    }

    private void putTimed(Template template, ByteBuffer out, int opaque, long message) {
        long dueMillis = dueTimes.millis(message);
        int start = out.position();
        template.put(out, opaque, dueMillis);
        out.putLong(start + template.bodyAt(), dueTimes.nanos(dueMillis));
    }

    private int countAnswers(RawConnection connection, long[] since) {
        int answers = 0;
        long now = System.nanoTime();
        while (connection.nextFrame()) {
            answers++;
            if (connection.code() == 0) {
                meter.done(messagesEach);
                meter.latency(now - since[connection.opaque() & (since.length - 1)]);
            } else {
                meter.failed(connection.header());
            }
        }
        return answers;
    }

    private void startPaced(RawConnection connection, List<Template> templates, int first) {
        long[] dueAt = newRing();
        long intervalNanos = (long) (1e9 * options.connections() / options.ratePerSecond());
        threads.start("bench-read-" + first, () -> readAnswers(connection, dueAt));
        threads.start(
                "bench-write-" + first,
                () -> sendWhenDue(connection, templates, dueAt, intervalNanos, first));
    }

    private void readAnswers(RawConnection connection, long[] dueAt) throws IOException {
        while (!threads.isStopping()) {
            connection.receive();
            countAnswers(connection, dueAt);
        }
    }

    private void sendWhenDue(
            RawConnection connection,
            List<Template> templates,
            long[] dueAt,
            long intervalNanos,
            int first)
            throws IOException {
        long next = first;
        long due = System.nanoTime();
        FrameSigner signer = new FrameSigner(options.credentials());
        while (!threads.isStopping() && left.get() > 0) {
            long wait = due - System.nanoTime();
            if (wait > 0) {
                LockSupport.parkNanos(wait);
                continue;
            }
            Template template = templates.get((int) (next % templates.size()));
            int opaque = RawFrames.opaque(next++);
            dueAt[opaque & (dueAt.length - 1)] = due;
            ByteBuffer out = connection.out();
            int start = out.position();
            template.put(out, opaque);
            out.putLong(start + template.bodyAt(), due);
            signer.signLast(out, start);
            connection.send();
            due += intervalNanos;
            left.decrementAndGet();
        }
    }

    @Override
    public boolean isFinished() {
        return threads.areDone();
    }

    @Override
    public void close() throws IOException {
        threads.requestStop();
        if (!isPaced()) {
            threads.awaitEnd();
        }
        for (RawConnection connection : connections) {
            connection.close();
        }
        threads.close();
    }
}
