package io.apogeemq.admin.cli.bench;

import io.apogeemq.admin.cli.bench.RawFrames.Template;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Pulls all queues of the topic with pre-encoded frames, one pull in flight per queue.
 *
 * <p>A drain finishes a queue when the broker has no more messages. Otherwise it uses long polling,
 * and measures latency from the scheduled time that {@link RawProduce} writes into the first eight
 * bytes of the body.
 *
 * <p>A broker that may have lost messages sends a new reader back. That is followed for one pull, which is not counted,
 * since its messages are older than this run.
 */
final class RawConsume implements LoadRun {
    private static final int SUCCESS = 0;
    private static final int NOT_FOUND = 19;
    private static final int RETRY_IMMEDIATELY = 20;
    private static final int OFFSET_MOVED = 21;
    private static final int LONG_POLL_MILLIS = 15_000;
    private static final int SYS_FLAG_AT = 36;
    private static final int BODY_LENGTH_AT = 84; // with IPv4 hosts

    private final BenchOptions options;
    private final List<InetSocketAddress> brokers;
    private final Meter meter;
    private final LoadThreads threads;
    private final boolean drain;
    private final long[][] startOffsets; // by broker and queue
    private final Pacer pacer;
    private final List<RawConnection> connections = new ArrayList<>();

    RawConsume(
            BenchOptions options,
            List<InetSocketAddress> brokers,
            Meter meter,
            Pacer pacer,
            long[][] startOffsets) {
        this.options = options;
        this.brokers = brokers;
        this.meter = meter;
        this.threads = new LoadThreads(meter);
        this.pacer = pacer;
        this.drain = options.load() == BenchOptions.Load.DRAIN;
        this.startOffsets = startOffsets;
    }

    @Override
    public void start() throws IOException {
        int sockets = Math.min(options.connections(), options.queues());
        int all = sockets * brokers.size();
        for (int i = 0; i < all; i++) {
            RawConnection connection =
                    new RawConnection(brokers.get(i / sockets), options.tls(), all, 0);
            connections.add(connection);
            long[] offsets = startOffsets[i / sockets].clone();
            int first = i % sockets;
            threads.start("bench-pull-" + i, () -> pull(connection, offsets, first, sockets));
        }
    }

    /** Serves the queues first, first + step, ... */
    private void pull(RawConnection connection, long[] offsets, int first, int step)
            throws IOException {
        List<Template> pulls = new ArrayList<>();
        for (int queue = 0; queue < options.queues(); queue++) {
            pulls.add(
                    RawFrames.pull(
                            options.topic(),
                            "bench-group",
                            queue,
                            options.batch(),
                            drain ? 0 : LONG_POLL_MILLIS));
        }
        boolean[] isSentBack = new boolean[offsets.length];
        FrameSigner signer = new FrameSigner(options.credentials());
        int open = 0;
        for (int queue = first; queue < options.queues(); queue += step) {
            put(pulls.get(queue), queue, offsets[queue], signer, connection.out());
            open++;
        }
        while (open > 0 && !threads.isStopping()) {
            connection.send();
            connection.receive();
            while (connection.nextFrame()) {
                int queue = connection.opaque() - RawFrames.FIRST_OPAQUE;
                int code = connection.code();
                long next = connection.field("nextBeginOffset");
                if (code == OFFSET_MOVED) {
                    isSentBack[queue] =
                            next < offsets[queue]
                                    && offsets[queue] <= connection.field("maxOffset");
                } else if (code != SUCCESS && code != NOT_FOUND && code != RETRY_IMMEDIATELY) {
                    meter.failed(connection.header());
                    open--;
                    continue;
                } else if (isSentBack[queue]) {
                    isSentBack[queue] = false;
                    next = offsets[queue];
                } else if (code == SUCCESS) {
                    count(connection, (int) (next - offsets[queue]));
                } else if (drain && code == NOT_FOUND) {
                    open--;
                    continue;
                }
                if (!isSentBack[queue]) {
                    offsets[queue] = next;
                }
                put(pulls.get(queue), queue, next, signer, connection.out());
            }
        }
    }

    private void count(RawConnection connection, int messages) {
        if (drain) {
            pacer.awaitTurn();
        } else {
            countLatencies(connection);
        }
        meter.done(messages);
    }

    private static void put(
            Template pull, int queue, long offset, FrameSigner signer, ByteBuffer out) {
        int start = out.position();
        pull.put(out, RawFrames.FIRST_OPAQUE + queue, offset);
        signer.signLast(out, start);
    }

    private void countLatencies(RawConnection connection) {
        ByteBuffer in = connection.in();
        long now = System.nanoTime();
        int at = connection.bodyAt();
        while (at < connection.bodyEnd()) {
            int sysFlag = in.getInt(at + SYS_FLAG_AT);
            int hosts = ((sysFlag & 0x10) != 0 ? 12 : 0) + ((sysFlag & 0x20) != 0 ? 12 : 0);
            meter.latency(now - in.getLong(at + BODY_LENGTH_AT + 4 + hosts));
            at += in.getInt(at);
        }
    }

    @Override
    public boolean isFinished() {
        return threads.areDone();
    }

    @Override
    public void close() throws IOException {
        threads.requestStop();
        if (drain) {
            threads.awaitEnd();
        }
        for (RawConnection connection : connections) {
            connection.close();
        }
        threads.close();
    }
}
