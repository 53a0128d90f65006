package io.apogeemq.admin.bench;

import io.apogeemq.remoting.code.ResponseCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * The producers of {@link PeakLoad}: they send 1 KiB at a rate, whatever the broker answers. What the
 * socket does not take within 0.1 s of its time is left out, so less may be offered than was asked.
 *
 * <p>Threads: a writer and a reader for each queue, on one connection.
 */
final class BusyTopic {
    static final String NAME = "Busy";
    static final int QUEUES = 4;

    /** In place of a rate: as fast as the broker answers. */
    static final double CLOSED_LOOP = -1;

    private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final int WINDOW = 512;
    private static final int AT_ONCE = 64;
    private static final int REMEMBERED = 1 << 20; // far more than can be in flight

    /** @param late stored, but not answered with SEND_OK within the deadline */
    record Counts(long nanoTime, long sent, long inTime, long late, long refused) {
        long unanswered() {
            return sent - inTime - late - refused;
        }
    }

    private final LongAdder sent = new LongAdder();
    private final LongAdder inTime = new LongAdder();
    private final LongAdder late = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private volatile double perSecond;

    BusyTopic(InetSocketAddress broker, LoadThreads threads) throws IOException {
        for (int queue = 0; queue < QUEUES; queue++) {
            Producer producer = new Producer(new RawConnection(broker), queue);
            threads.start("busy-write", producer::write);
            threads.start("busy-read", producer::read);
        }
    }

    void offer(double messagesPerSecond) {
        perSecond = messagesPerSecond;
    }

    Counts counts() {
        return new Counts(System.nanoTime(), sent.sum(), inTime.sum(), late.sum(), refused.sum());
    }

    private final class Producer {
        private final RawConnection connection;
        private final RawFrames.Template frame;
        private final AtomicLongArray sentNanos = new AtomicLongArray(REMEMBERED);
        private final AtomicLong answered = new AtomicLong();
        private volatile Thread writer;

        Producer(RawConnection connection, int queue) {
            this.connection = connection;
            this.frame = RawFrames.send(NAME, queue, new byte[1024]);
        }

        void write() throws IOException {
            writer = Thread.currentThread();
            long requests = 0;
            long last = System.nanoTime();
            double due = 0;
            while (true) {
                long now = System.nanoTime();
                double rate = perSecond / QUEUES;
                due =
                        rate < 0
                                ? WINDOW - (requests - answered.get())
                                : Math.min(due + rate * (now - last) / 1e9, 1 + rate / 10);
                last = now;
                int count = (int) Math.max(0, Math.min(due, AT_ONCE));
                for (int i = 0; i < count; i++, requests++) {
                    sentNanos.lazySet((int) (requests % REMEMBERED), now);
                    frame.put(connection.out(), RawFrames.opaque(requests));
                }
                connection.send();
                sent.add(count);
                due -= count;
                if (due < 1) {
                    LockSupport.parkNanos(1_000_000);
                }
            }
        }

        void read() throws IOException {
            while (true) {
                connection.receive();
                long now = System.nanoTime();
                while (connection.nextFrame()) {
                    int request = (connection.opaque() - RawFrames.FIRST_OPAQUE) % REMEMBERED;
                    outcome(connection.code(), now - sentNanos.get(request)).increment();
                    answered.incrementAndGet();
                }
                if (perSecond < 0) {
                    LockSupport.unpark(writer);
                }
            }
        }

        private LongAdder outcome(int code, long tookNanos) {
            return switch (code) {
                case ResponseCode.SUCCESS -> tookNanos <= DEADLINE_NANOS ? inTime : late;
                case ResponseCode.FLUSH_DISK_TIMEOUT -> late;
                default -> refused;
            };
        }
    }
}
