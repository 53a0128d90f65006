package io.apogeemq.admin.cli.bench;

import io.apogeemq.admin.cli.bench.BenchOptions.Load;
import io.apogeemq.admin.cli.bench.RawFrames.Template;
import io.apogeemq.admin.operations.CommandFailed;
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
 * Sends pre-encoded messages or batches to each of the brokers.
 *
 * <p>Without a rate, one thread per connection keeps the window full. With a rate, a writer sends
 * each request at its scheduled time, and a reader measures latency from then.
 */
final class RawProduce implements LoadRun {
    private static final int MAX_RING = 1 << 20;
    private static final int ALL_RINGS = 1 << 22;

    /**
     * A connection with its part of the work.
     *
     * @param index among the connections to all brokers
     * @param first the template that it begins with
     * @param left the number of its broker's next request, counting down; negative when none is left
     */
    private record Sender(RawConnection connection, int index, int first, AtomicLong left) {}

    private final BenchOptions options;
    private final List<InetSocketAddress> brokers;
    private final List<String> topics;
    private final Meter meter;
    private final LoadThreads threads;
    private final List<RawConnection> connections = new ArrayList<>();
    private final long requests;
    private final DueTimes dueTimes; // null: messages have none
    private final int messagesEach;

    /** Sends to these topics until closed. */
    RawProduce(
            BenchOptions options,
            List<InetSocketAddress> brokers,
            Meter meter,
            List<String> topics) {
        this(options, brokers, meter, topics, Long.MAX_VALUE, null);
    }

    /** Sends so many requests. If they have delivery times, it sends them as fast as it can. */
    RawProduce(
            BenchOptions options,
            List<InetSocketAddress> brokers,
            Meter meter,
            List<String> topics,
            long requests,
            DueTimes dueTimes) {
        this.topics = topics;
        this.dueTimes = dueTimes;
        this.options = options;
        this.brokers = brokers;
        this.meter = meter;
        this.threads = new LoadThreads(meter);
        this.requests = requests;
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
        for (int broker = 0; broker < brokers.size(); broker++) {
            AtomicLong left = new AtomicLong(requests - 1 - broker);
            for (int i = 0; i < options.connections(); i++) {
                RawConnection connection =
                        new RawConnection(
                                brokers.get(broker), options.tls(), allConnections(), frameBytes);
                connections.add(connection);
                start(
                        new Sender(connection, i * brokers.size() + broker, i * apart, left),
                        templates);
            }
        }
    }

    private void start(Sender sender, List<Template> templates) {
        if (!isPaced()) {
            threads.start("bench-" + sender.index(), () -> keepWindowFull(sender, templates));
            return;
        }
        long[] dueAt = newRing();
        if (!isOneAtATime()) {
            threads.start(
                    "bench-read-" + sender.index(), () -> readAnswers(sender.connection(), dueAt));
        }
        threads.start("bench-write-" + sender.index(), () -> sendWhenDue(sender, templates, dueAt));
    }

    private int allConnections() {
        return options.connections() * brokers.size();
    }

    private List<Template> templates() {
        byte[] body = new byte[Math.max(options.bodyBytes(), isStamped() ? Long.BYTES : 0)];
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
        if (!isStamped()) { // the others are signed after each patch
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
        int share = Math.min(MAX_RING, ALL_RINGS / allConnections());
        return new long[Integer.highestOneBit(Math.max(share, 4 * options.window()))];
    }

    /** The rate of a timed load is that of its deliveries, and the rate of a drain that of its pulls. */
    private boolean isPaced() {
        return options.ratePerSecond() > 0 && dueTimes == null && options.load() != Load.DRAIN;
    }

    private boolean isOneAtATime() {
        return options.load() == Load.SYNC && options.window() == 1;
    }

    /** Whether a consumer reads from each body when it was due. */
    private boolean isStamped() {
        return options.load() == Load.E2E || dueTimes != null;
    }

    private void keepWindowFull(Sender sender, List<Template> templates) throws IOException {
        RawConnection connection = sender.connection();
        long[] sentAt = newRing();
        FrameSigner signer = new FrameSigner(options.credentials());
        int inFlight = 0;
        long next = sender.first();
        while (inFlight > 0 || !threads.isStopping()) {
            long now = System.nanoTime();
            while (inFlight < options.window() && !threads.isStopping()) {
                Template template = templates.get((int) (next % templates.size()));
                if (!connection.hasRoom(template.bytes().length + signer.growthBytes())) {
                    break;
                }
                long request = sender.left().getAndAdd(-brokers.size());
                if (request < 0) {
                    break;
                }
                int opaque = RawFrames.opaque(next++);
                sentAt[opaque & (sentAt.length - 1)] = now;
                if (dueTimes == null) {
                    put(template, connection.out(), opaque, now, signer);
                } else {
                    int start = connection.out().position();
                    putTimed(template, connection.out(), opaque, request);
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

    private void put(
            Template template, ByteBuffer out, int opaque, long dueNanos, FrameSigner signer) {
        int start = out.position();
        template.put(out, opaque);
        if (isStamped()) {
            out.putLong(start + template.bodyAt(), dueNanos);
            signer.signLast(out, start);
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

    private void readAnswers(RawConnection connection, long[] dueAt) throws IOException {
        while (!threads.isStopping()) {
            connection.receive();
            countAnswers(connection, dueAt);
        }
    }

    private void sendWhenDue(Sender sender, List<Template> templates, long[] dueAt)
            throws IOException {
        RawConnection connection = sender.connection();
        long intervalNanos = (long) (1e9 * allConnections() / options.ratePerSecond());
        long next = sender.first();
        long due = System.nanoTime() + intervalNanos / allConnections() * sender.index();
        FrameSigner signer = new FrameSigner(options.credentials());
        while (!threads.isStopping()) {
            long wait = due - System.nanoTime();
            if (wait > 0) {
                LockSupport.parkNanos(wait);
                continue;
            }
            if (sender.left().getAndAdd(-brokers.size()) < 0) {
                return;
            }
            Template template = templates.get((int) (next % templates.size()));
            int opaque = RawFrames.opaque(next++);
            dueAt[opaque & (dueAt.length - 1)] = due;
            put(template, connection.out(), opaque, due, signer);
            connection.send();
            while (isOneAtATime() && countAnswers(connection, dueAt) == 0) {
                connection.receive();
            }
            due += intervalNanos;
        }
    }

    @Override
    public boolean isFinished() {
        // The readers of a paced load never end by themselves.
        return threads.areDone() || meter.total() / messagesEach + meter.failures() >= requests;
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
