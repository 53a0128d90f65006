package io.apogeemq.admin.bench;

import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.code.ResponseCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The bystander of another load: small messages at a fixed rate, and the time from when each is due
 * until a long poll has it.
 *
 * <p>Threads: one sends, one discards the answers, one pulls.
 */
final class QuietTopic {
    private static final String NAME = "Quiet";
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final AtomicLongArray tookNanos = new AtomicLongArray(1 << 20); // 0: not received
    private final AtomicInteger lastReceived = new AtomicInteger();
    private final long intervalNanos;
    private final long startNanos;

    QuietTopic(InetSocketAddress broker, LoadThreads threads) throws IOException {
        this(broker, threads, 400);
    }

    QuietTopic(InetSocketAddress broker, LoadThreads threads, int perSecond) throws IOException {
        intervalNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
        RawConnection producer = new RawConnection(broker);
        send(producer, 0);
        while (!producer.nextFrame()) {
            producer.receive();
        }
        if (producer.code() != ResponseCode.SUCCESS) {
            throw new IOException("the first send was refused: " + producer.header());
        }
        long offset = producer.field("queueOffset");
        RawFrames.Template pull = RawFrames.pull(NAME, "quiet", 0, 32, 15_000);
        startNanos = System.nanoTime();
        threads.start("quiet-pull", () -> follow(broker, pull, offset, this::received));
        threads.start("quiet-write", () -> write(producer));
        threads.start("quiet-read", () -> discardAnswers(producer));
    }

    /** Pulls one queue for ever. */
    static void follow(
            InetSocketAddress broker, RawFrames.Template pull, long from, Consumer<MessageExt> use)
            throws IOException {
        try (RawConnection connection = new RawConnection(broker)) {
            for (long offset = from; ; ) {
                pull.put(connection.out(), RawFrames.FIRST_OPAQUE, offset);
                connection.send();
                while (!connection.nextFrame()) {
                    connection.receive();
                }
                int at = connection.bodyAt();
                ByteBuffer records = connection.in().slice(at, connection.bodyEnd() - at);
                while (records.hasRemaining()) {
                    use.accept(RecordDecoder.decode(records));
                }
                offset = Math.max(offset, connection.field("nextBeginOffset"));
            }
        }
    }

    /** The number of messages that are due so far. */
    int sent() {
        return (int) ((System.nanoTime() - startNanos) / intervalNanos);
    }

    /** Of these messages. One that is refused, or has not come 3 s later, counts as endlessly late. */
    double[] sortedMillis(int[] numbers) {
        int end = numbers[numbers.length - 1];
        while (lastReceived.get() < end && System.nanoTime() - dueNanos(end) < PATIENCE_NANOS) {
            LockSupport.parkNanos(intervalNanos);
        }
        return IntStream.of(numbers)
                .mapToLong(tookNanos::get)
                .mapToDouble(took -> took == 0 ? Double.POSITIVE_INFINITY : took / 1e6)
                .sorted()
                .toArray();
    }

    private void write(RawConnection producer) throws IOException {
        for (int number = 1; ; number++) {
            while (System.nanoTime() - dueNanos(number) < 0) {
                LockSupport.parkNanos(dueNanos(number) - System.nanoTime());
            }
            send(producer, number);
        }
    }

    private static void send(RawConnection producer, int number) throws IOException {
        byte[] body = ByteBuffer.allocate(128).putInt(number).array();
        RawFrames.send(NAME, 0, body).put(producer.out(), RawFrames.opaque(number));
        producer.send();
    }

    private static void discardAnswers(RawConnection producer) throws IOException {
        while (true) {
            if (!producer.nextFrame()) {
                producer.receive();
            }
        }
    }

    private void received(MessageExt message) {
        int number = ByteBuffer.wrap(message.body()).getInt();
        tookNanos.set(number, System.nanoTime() - dueNanos(number));
        lastReceived.set(number);
    }

    private long dueNanos(int number) {
        return startNanos + number * intervalNanos;
    }
}
