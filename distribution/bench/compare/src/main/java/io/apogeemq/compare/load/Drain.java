package io.apogeemq.compare.load;

import io.apogeemq.compare.client.Client;
import io.apogeemq.compare.client.Library;
import io.apogeemq.compare.client.Puller;
import io.apogeemq.compare.client.Topic;
import io.apogeemq.compare.method.Figure;
import io.apogeemq.compare.method.Pace;
import io.apogeemq.compare.method.Sample;
import io.apogeemq.compare.method.Side;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Reads some topics of a backlog, until a round or the backlog is over. A round at {@link Pace#IDLE} only waits until
 * the consumer is ready.
 */
public record Drain(MixedBacklog backlog, List<Topic> topics, String group) implements Load {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int POLL_MILLIS = 20;

    @Override
    public String description() {
        return "a drain of " + backlog.description();
    }

    @Override
    public Contents contents() {
        return new Contents(topics, backlog.queues(), List.of(group));
    }

    @Override
    public Side open(Target target) throws Exception {
        long all = backlog.messagesOf(topics);
        AtomicLong received = new AtomicLong();
        if (target.library() == Library.FRAMES || target.library() == Library.KAFKA) {
            FreePages.touchFor(target.round());
            Puller puller =
                    Puller.connect(
                            target.library(), target.endpoints(), topics, backlog.queues(), group);
            return new Rounds(
                    target,
                    all,
                    received,
                    () -> received.addAndGet(puller.next()),
                    List.of(puller));
        }
        Client client = target.connect(contents());
        AutoCloseable consumer = client.consume(group, body -> received.incrementAndGet());
        var rounds =
                new Rounds(
                        target,
                        all,
                        received,
                        () -> Thread.sleep(POLL_MILLIS),
                        List.of(consumer, client::close));
        rounds.await(1, PATIENCE); // a group needs time to form
        return rounds;
    }

    private interface Step {
        void take() throws Exception;
    }

    private record Rounds(
            Target target, long all, AtomicLong received, Step step, List<AutoCloseable> parts)
            implements Side {
        @Override
        public Sample round(Pace pace) throws Exception {
            if (pace == Pace.IDLE) {
                return new Sample(Map.of(), 0, List.of());
            }
            Supplier<Usage> watch = Usage.watch(target.pids());
            long bytesBefore = bytesRead();
            long before = received.get();
            double seconds = await(all, target.round());
            long messages = received.get() - before;
            double bytes = (double) (bytesRead() - bytesBefore);
            Usage usage = watch.get();
            return new Sample(
                    Map.of(
                            Figure.RATE, messages / seconds,
                            Figure.DISK_RATE, bytes / seconds / 1e6,
                            Figure.DISK_BYTES, bytes / messages / 1e3,
                            Figure.SERVER_CPU, 1e6 * usage.serverCpu() / messages,
                            Figure.CLIENT_CPU, 1e6 * usage.clientCpu() / messages),
                    usage.compilerShare(),
                    messages > 0 && bytes > 0
                            ? List.of()
                            : List.of("no message came from the disk"));
        }

        /** Returns the seconds that it took. */
        double await(long messages, Duration longest) throws Exception {
            long start = System.nanoTime();
            while (received.get() < messages && System.nanoTime() - start < longest.toNanos()) {
                step.take();
            }
            return (System.nanoTime() - start) / 1e9;
        }

        private long bytesRead() throws IOException {
            long sum = 0;
            for (long pid : target.pids()) {
                String counts = Files.readString(Path.of("/proc/" + pid + "/io"));
                sum += Long.parseLong(counts.replaceAll("(?s).*read_bytes: (\\d+).*", "$1"));
            }
            return sum;
        }

        @Override
        public void disconnect() throws Exception {
            for (AutoCloseable part : parts) {
                part.close();
            }
        }
    }
}
