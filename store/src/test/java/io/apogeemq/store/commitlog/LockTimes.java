package io.apogeemq.store.commitlog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.store.BenchmarkStore;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.BatchOutcome;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/**
 * How long a message holds the append lock and the log file, when one thread appends. The lock is
 * charged with the median of staging less encoding. The file gets all the rest of staging and
 * publishing: the writes, and the blocks that an appender now and then allocates.
 *
 * <p>A command, used by {@code measure-serial-share}: the arguments are {@code produce} or {@code
 * batch}, and the number of messages. It prints both times in microseconds a message.
 */
final class LockTimes {
    private static final int MESSAGES_PER_WRITE = 64; // what one read of a busy connection brings
    private static final int MESSAGES_PER_BATCH = 32;
    private static final int MOST_BEHIND_BYTES = 1 << 20;

    /** CPU time, since this thread outruns the disk and would count its waits. */
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final MessageStore store;
    private final int requestsPerWrite;
    private final BooleanSupplier encode;
    private final BooleanSupplier stage;

    private LockTimes(
            MessageStore store,
            int requestsPerWrite,
            BooleanSupplier encode,
            BooleanSupplier stage) {
        this.store = store;
        this.requestsPerWrite = requestsPerWrite;
        this.encode = encode;
        this.stage = stage;
    }

    private static LockTimes ofSingles(MessageStore store) {
        AppendRequest request = BenchmarkStore.request(0);
        byte[] topic = request.topic().getBytes(UTF_8);
        RecordWriter writer = new RecordWriter(true);
        AppendReceipt receipt = new AppendReceipt();
        return new LockTimes(
                store,
                MESSAGES_PER_WRITE,
                () -> writer.compose(request, topic),
                () -> {
                    store.stage(request, receipt);
                    return receipt.isStored();
                });
    }

    private static LockTimes ofBatches(MessageStore store) {
        BatchAppendRequest request = BenchmarkStore.batch(MESSAGES_PER_BATCH);
        byte[] topic = request.topic().getBytes(UTF_8);
        BatchWriter writer = new BatchWriter(true);
        return new LockTimes(
                store,
                MESSAGES_PER_WRITE / MESSAGES_PER_BATCH,
                () -> writer.compose(request, topic, Integer.MAX_VALUE, Integer.MAX_VALUE),
                () -> store.stageBatch(request) instanceof BatchOutcome.Appended);
    }

    private String measure(int messages) {
        long[] stageNanos = new long[messages / MESSAGES_PER_WRITE];
        long allNanos = 0;
        for (int i = 0; i < stageNanos.length; i++) {
            stageNanos[i] = nanosOf(stage) - nanosOf(encode);
            long since = THREADS.getCurrentThreadCpuTime();
            store.publish();
            allNanos += stageNanos[i] + THREADS.getCurrentThreadCpuTime() - since;
            store.dispatched().reach(store.offsets().max() - MOST_BEHIND_BYTES).join();
        }
        Arrays.sort(stageNanos);
        double append = stageNanos[stageNanos.length / 2] / 1000.0 / MESSAGES_PER_WRITE;
        double all = allNanos / 1000.0 / MESSAGES_PER_WRITE / stageNanos.length;
        return String.format(Locale.ROOT, "append %.4f%nwrite %.4f", append, all - append);
    }

    private long nanosOf(BooleanSupplier step) {
        long since = THREADS.getCurrentThreadCpuTime();
        for (int i = 0; i < requestsPerWrite; i++) {
            if (!step.getAsBoolean()) {
                throw new IllegalStateException("a message was refused: " + store.troubles());
            }
        }
        return THREADS.getCurrentThreadCpuTime() - since;
    }

    public static void main(String[] arguments) {
        try (BenchmarkStore bench = BenchmarkStore.started()) {
            MessageStore store = bench.store();
            LockTimes times = arguments[0].equals("batch") ? ofBatches(store) : ofSingles(store);
            int half = Integer.parseInt(arguments[1]) / 2;
            times.measure(half); // compiles
            System.out.println(times.measure(half));
        }
    }
}
