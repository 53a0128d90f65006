package io.apogeemq.admin.cli.bench;

import io.apogeemq.admin.cli.bench.BenchOptions.Load;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.message.Message;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;

/**
 * Sends through the client library: asynchronously with a window, one at a time, or at a fixed
 * rate.
 */
final class ClientProduce implements LoadRun {
    /** Timing each message would add to the CPU time that is measured. */
    private static final int TIMED_EVERY = 17;

    private static final long MAX_BYTES_IN_FLIGHT = 32 << 20;

    private final BenchOptions options;
    private final Meter meter;
    private final LoadThreads threads;
    private final Pacer pacer;
    private final Producer producer;

    ClientProduce(BenchOptions options, Meter meter) {
        this.options = options;
        this.meter = meter;
        this.threads = new LoadThreads(meter);
        this.pacer = new Pacer(options.ratePerSecond());
        Producer.Builder builder =
                Producer.builder()
                        .nameServers(options.nameServers())
                        .credentials(options.credentials())
                        .tls(options.tls())
                        .group("bench");
        this.producer =
                (isFlood() ? builder.maxInFlight(window(), MAX_BYTES_IN_FLIGHT) : builder).build();
    }

    @Override
    public void start() {
        if (options.load() == Load.SYNC) {
            threads.start("bench-send", this::sendOneByOne);
        } else if (options.ratePerSecond() > 0) {
            threads.start("bench-send", this::sendWhenDue);
        } else if (isFlood()) {
            threads.start("bench-send", this::flood);
        } else {
            threads.start("bench-send", this::keepWindowFull);
        }
    }

    private boolean isFlood() {
        return options.load() == Load.PRODUCE && options.ratePerSecond() == 0;
    }

    private int window() {
        return options.window() * options.connections();
    }

    /** Sends single messages as fast as the producer takes them. */
    private void flood() {
        BiConsumer<SendReceipt, Throwable> untimed = (receipt, failure) -> count(failure, 1);
        long now = 0;
        for (long sent = 0; !threads.isStopping(); sent++) {
            BiConsumer<SendReceipt, Throwable> whenDone = untimed;
            if (sent % TIMED_EVERY == 0) {
                now = System.nanoTime();
                long since = now;
                whenDone = (receipt, failure) -> count(failure, 1, since);
            }
            producer.sendAsyncWhenRoom(message(now)).whenComplete(whenDone);
        }
    }

    private void keepWindowFull() throws InterruptedException {
        int window = window();
        Semaphore room = new Semaphore(window);
        while (!threads.isStopping()) {
            room.acquire();
            sendAsync(System.nanoTime(), room::release);
        }
        room.acquire(window); // wait for all sends in flight
    }

    private void sendOneByOne() {
        while (!threads.isStopping()) {
            long now = pacer.awaitTurn();
            producer.send(message(now));
            count(null, 1, now);
        }
    }

    private void sendWhenDue() {
        while (!threads.isStopping()) {
            sendAsync(pacer.awaitTurn(), () -> {});
        }
    }

    private void sendAsync(long dueNanos, Runnable whenDone) {
        int each = options.load() == Load.BATCH ? options.batch() : 1;
        CompletableFuture<SendReceipt> sent =
                each == 1
                        ? producer.sendAsync(message(dueNanos))
                        : producer.sendAsync(batch(dueNanos, each));
        sent.whenComplete(
                (receipt, failure) -> {
                    count(failure, each, dueNanos);
                    whenDone.run();
                });
    }

    private void count(Throwable failure, int messages, long sinceNanos) {
        count(failure, messages);
        if (failure == null) {
            meter.latency(System.nanoTime() - sinceNanos);
        }
    }

    private void count(Throwable failure, int messages) {
        if (failure != null) {
            meter.failed(failure.getMessage());
        } else {
            meter.done(messages);
        }
    }

    private List<Message> batch(long nanos, int count) {
        List<Message> messages = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            messages.add(message(nanos));
        }
        return messages;
    }

    /**
     * A message whose body starts with its scheduled time, from which the consumer computes the
     * latency.
     */
    private Message message(long dueNanos) {
        byte[] body = new byte[Math.max(Long.BYTES, options.bodyBytes())];
        ByteBuffer.wrap(body).putLong(dueNanos);
        return Message.builder(options.topic()).body(body).tags("bench").build();
    }

    @Override
    public boolean isFinished() {
        return threads.areDone();
    }

    @Override
    public void close() {
        threads.requestStop();
        threads.awaitEnd();
        threads.close();
        producer.close();
    }
}
