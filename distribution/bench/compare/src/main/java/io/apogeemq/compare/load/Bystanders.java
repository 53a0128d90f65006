package io.apogeemq.compare.load;

import io.apogeemq.compare.client.Client;
import io.apogeemq.compare.method.Figure;
import io.apogeemq.compare.method.Pace;
import io.apogeemq.compare.method.Sample;
import io.apogeemq.compare.method.Side;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.HdrHistogram.Recorder;

/**
 * Senders that go on between their rounds, while another JVM drains a backlog. A round returns at once, with the
 * latency since the round before. One at {@link Pace#IDLE} makes them pause, and waits for the open answers.
 */
public record Bystanders() implements Load {
    private static final int RATE = 1000;
    private static final int HURRY = 10;

    @Override
    public String description() {
        return "%,d sends a second".formatted(RATE);
    }

    @Override
    public Contents contents() {
        return new Contents(List.of(MixedBacklog.LIVE), 0, List.of());
    }

    @Override
    public Side open(Target target) throws Exception {
        return new Senders(target.connect(contents()));
    }

    private static final class Senders implements Side {
        private final Client client;
        private final byte[] body = MixedBacklog.body();
        private final Recorder answers = new Recorder(3);
        private final AtomicInteger open = new AtomicInteger();
        private final AtomicReference<Throwable> failure = new AtomicReference<>();
        private volatile int rate;
        private Thread thread; // null during a pause

        Senders(Client client) {
            this.client = client;
        }

        @Override
        public Sample round(Pace pace) throws InterruptedException {
            rate = pace == Pace.IDLE ? 0 : pace == Pace.HURRIED ? HURRY * RATE : RATE;
            if (rate == 0) {
                thread.join();
                thread = null;
                while (open.get() > 0) {
                    Thread.sleep(1);
                }
            } else if (thread == null) {
                thread = new Thread(this::send, "bystanders");
                thread.start();
            }
            return new Sample(
                    Map.of(
                            Figure.ANSWER_P99,
                            answers.getIntervalHistogram().getValueAtPercentile(99) / 1e6),
                    0,
                    Stream.ofNullable(failure.getAndSet(null))
                            .map(it -> "a send failed with " + it)
                            .toList());
        }

        private void send() {
            long next = System.nanoTime();
            for (int now = rate; now > 0; now = rate) {
                long due = TrafficSide.awaitTime(next);
                next += 1_000_000_000L / now;
                open.incrementAndGet();
                try {
                    client.stream(MixedBacklog.LIVE, body, outcome -> answered(due, outcome));
                } catch (Exception e) {
                    answered(due, e);
                }
            }
        }

        private void answered(long dueNanos, Throwable outcome) {
            answers.recordValue(System.nanoTime() - dueNanos);
            failure.compareAndSet(null, outcome);
            open.decrementAndGet();
        }

        @Override
        public void disconnect() throws Exception {
            client.close();
        }
    }
}
