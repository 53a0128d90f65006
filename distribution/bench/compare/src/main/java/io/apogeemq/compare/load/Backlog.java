package io.apogeemq.compare.load;

import io.apogeemq.compare.client.Client;
import io.apogeemq.compare.client.Topic;
import io.apogeemq.compare.method.Figure;
import io.apogeemq.compare.method.Linux;
import io.apogeemq.compare.method.Sample;
import io.apogeemq.compare.method.Side;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** One thread sends a backlog as fast as it can. Then each group in turn reads it from the page cache. */
public record Backlog(Topic.Kind kind, Bodies bodies) implements Load {
    private static final long MESSAGES_PER_SECOND_OF_ROUND = 500_000;
    private static final long PATIENCE_SECONDS = 120;

    @Override
    public String description() {
        return "one thread sends "
                + bodies.description()
                + " without waiting, and then two groups read them in turn; kind of topic: "
                + kind.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public Contents contents() {
        return Contents.oneTopic(kind, 4, 2);
    }

    @Override
    public Side open(Target target) throws Exception {
        Client client = target.connect(contents());
        Supplier<byte[]> source = bodies.source();
        long count = MESSAGES_PER_SECOND_OF_ROUND * target.round().toMillis() / 1000;
        Topic topic = contents().topics().get(0);
        return pace -> {
            FreePages.touchFor(target.round());
            Usage sending = send(client, target, any -> topic, source, count);
            new Linux().settle(); // or the consumers would pay for the flush
            Usage consuming = Usage.NONE;
            for (String group : contents().groups()) {
                consuming = consuming.plus(consume(client, target, group, count));
            }
            long consumed = count * contents().groups().size();
            Map<Figure, Double> figures =
                    Map.of(
                            Figure.SEND_RATE, count / sending.seconds(),
                            Figure.SEND_SERVER_CPU, 1e6 * sending.serverCpu() / count,
                            Figure.SEND_CLIENT_CPU, 1e6 * sending.clientCpu() / count,
                            Figure.CONSUME_RATE, consumed / consuming.seconds(),
                            Figure.CONSUME_SERVER_CPU, 1e6 * consuming.serverCpu() / consumed,
                            Figure.CONSUME_CLIENT_CPU, 1e6 * consuming.clientCpu() / consumed);
            return new Sample(figures, sending.plus(consuming).compilerShare(), List.of());
        };
    }

    static Usage send(
            Client client,
            Target target,
            IntFunction<Topic> topics,
            Supplier<byte[]> source,
            long count)
            throws Exception {
        AtomicLong acknowledged = new AtomicLong();
        CompletableFuture<Void> all = new CompletableFuture<>();
        Consumer<Throwable> outcome =
                failure -> {
                    if (failure != null) {
                        all.completeExceptionally(failure);
                    } else if (acknowledged.incrementAndGet() == count) {
                        all.complete(null);
                    }
                };
        Supplier<Usage> watch = Usage.watch(target.pids());
        for (long i = 0; i < count && !all.isDone(); i++) {
            client.stream(topics.apply((int) i), source.get(), outcome);
        }
        all.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        return watch.get();
    }

    /** Measures from the first message to the last, because a group needs time to form. */
    private static Usage consume(Client client, Target target, String group, long count)
            throws Exception {
        AtomicLong received = new AtomicLong();
        CompletableFuture<Supplier<Usage>> watch = new CompletableFuture<>();
        CompletableFuture<Usage> usage = new CompletableFuture<>();
        AutoCloseable consumer =
                client.consume(
                        group,
                        body -> {
                            long number = received.incrementAndGet();
                            if (number == 1) {
                                watch.complete(Usage.watch(target.pids()));
                            } else if (number == count) {
                                usage.complete(watch.join().get());
                            }
                        });
        usage.completeOnTimeout(Usage.NONE, PATIENCE_SECONDS, TimeUnit.SECONDS).join();
        consumer.close();
        if (received.get() != count) {
            throw new IOException(group + " got " + received + " of " + count + " messages");
        }
        return usage.join();
    }
}
