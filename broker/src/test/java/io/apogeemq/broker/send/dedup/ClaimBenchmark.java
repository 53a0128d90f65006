package io.apogeemq.broker.send.dedup;

import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.BatchCheck;
import io.apogeemq.store.append.BatchOutcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * What de-duplication adds to a new message, in its worst case: all 2^20 keys are in their window, so
 * each message also pushes one out.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class ClaimBenchmark {
    private static final int BATCH = 32;
    private static final int BODY_BYTES = 1024;
    private static final int COUNTER_DIGITS = 12;
    private static final String PROPERTIES =
            "KEYS=order-4711 WAIT=true TAGS=created MSG_REGION=DefaultRegion TRACE_ON=true"
                    + " CLUSTER=DefaultCluster UNIQ_KEY=7F0000010A2C18B4AAC2934E5B3A0001";
    private static final TopicConfig PLAIN_TOPIC = TopicConfig.named("T");

    /** Shared by all threads. */
    @State(Scope.Benchmark)
    public static class Broker {
        private Path directory;
        private DedupStore log;
        private Deduplicator deduplicator;

        @Setup(Level.Trial)
        public void open() throws IOException {
            directory = Files.createTempDirectory("claim-benchmark");
            log = new DedupStore(directory);
            deduplicator = log.load(1 << 20);
        }

        @TearDown(Level.Trial)
        public void close() throws IOException {
            log.close();
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /** The requests of one io thread; the id is at the end of each message's properties. */
    @State(Scope.Thread)
    public static class Sender {
        private final AppendRequest message =
                DedupStore.message(0, PROPERTIES, ByteBuffer.allocateDirect(BODY_BYTES));
        private final ByteBuffer properties = ByteBuffer.wrap(message.properties());
        private final AppendReceipt receipt = new AppendReceipt();
        private final BatchOutcome.Appended appended =
                new BatchOutcome.Appended(new long[BATCH], 0, 0, System.currentTimeMillis());
        private BatchAppendRequest batch;
        private Claim claim;
        private long counter;

        @Setup(Level.Trial)
        public void prepare(Broker broker) {
            String[] messages = Collections.nCopies(BATCH, PROPERTIES).toArray(String[]::new);
            byte[] encoded = Sends.encodedBatch(new byte[BODY_BYTES], messages);
            ByteBuffer direct = ByteBuffer.allocateDirect(encoded.length).put(encoded).flip();
            batch =
                    new BatchAppendRequest(
                            "T",
                            0,
                            0,
                            0,
                            DedupStore.HOST,
                            DedupStore.HOST,
                            0,
                            direct,
                            BatchCheck.NONE);
            receipt.stored(0, 0, 1, System.currentTimeMillis());
            claim = broker.deduplicator.newClaim();
            counter = Thread.currentThread().getId() << 40;
        }

        private void nextId(ByteBuffer text, int end) {
            long digits = counter++;
            for (int at = end - COUNTER_DIGITS; at < end; at++, digits >>>= 4) {
                text.put(at, (byte) ('A' + (digits & 0xF)));
            }
        }
    }

    @Benchmark
    public boolean off(Sender sender) {
        try (Claim claim = sender.claim) {
            boolean deduplicates = claim.begin(PLAIN_TOPIC, "");
            claim.stored(sender.receipt);
            return deduplicates;
        }
    }

    @Benchmark
    public void single(Sender sender) {
        sender.nextId(sender.properties, sender.properties.limit());
        try (Claim claim = sender.claim) {
            requireNew(claim.begin(DedupStore.TOPIC, "") && claim.tryTake(sender.message));
            claim.stored(sender.receipt);
        }
    }

    @Benchmark
    @OperationsPerInvocation(BATCH)
    public void inBatch(Sender sender) {
        ByteBuffer encoded = sender.batch.encoded();
        for (int i = 1; i <= BATCH; i++) {
            sender.nextId(encoded, i * (encoded.limit() / BATCH) - 1);
        }
        try (Claim claim = sender.claim) {
            requireNew(claim.begin(DedupStore.TOPIC, "") && claim.tryTake(sender.batch));
            claim.stored(sender.appended);
        }
    }

    private static void requireNew(boolean isTaken) {
        if (!isTaken) {
            throw new IllegalStateException("a new message was taken for a repeat");
        }
    }
}
