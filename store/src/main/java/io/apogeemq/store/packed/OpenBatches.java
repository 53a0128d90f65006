package io.apogeemq.store.packed;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.message.RecordFormatException;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.commitlog.RecordScanner;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens packed batches, and keeps those used last: a client that can't unpack takes a few messages
 * of a batch at a time. They take at most 32 MiB, and a 32nd of the heap.
 *
 * <p>Threads: any; no batch is opened under the lock.
 */
public final class OpenBatches {
    private static final Logger log = LoggerFactory.getLogger(OpenBatches.class);
    private static final long MAX_BYTES = Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 32);

    private final LogThrottle warnings = new LogThrottle(Duration.ofMinutes(1), Clock.SYSTEM);
    private final Map<Long, OpenBatch> recent =
            new LinkedHashMap<>(64, 0.75f, true); // guarded by this
    private long bytes; // guarded by this

    public synchronized Optional<OpenBatch> find(long physicalOffset) {
        return Optional.ofNullable(recent.get(physicalOffset));
    }

    /**
     * Empty if the record is no batch, or can't be unpacked. We refuse such a batch, but RocketMQ may
     * have stored it.
     *
     * @param record the bytes of the record that the scanner has just parsed
     */
    public Optional<OpenBatch> open(ByteBuffer record, RecordScanner scanner) {
        if (!scanner.isInnerBatch() || !SysFlag.needsUnwrap(scanner.sysFlag())) {
            return Optional.empty();
        }
        try {
            return find(scanner.physicalOffset())
                    .or(() -> Optional.of(keep(new OpenBatch(record, scanner))));
        } catch (RecordFormatException e) {
            warnings.warn(
                    log,
                    "a batch can't be unpacked, readers get it as one message topic={} physicalOffset={} cause={}",
                    scanner.topic(),
                    scanner.physicalOffset(),
                    e.getMessage());
            return Optional.empty();
        }
    }

    private synchronized OpenBatch keep(OpenBatch batch) {
        if (batch.memoryBytes() <= MAX_BYTES
                && recent.putIfAbsent(batch.physicalOffset(), batch) == null) {
            bytes += batch.memoryBytes();
        }
        for (Iterator<OpenBatch> oldest = recent.values().iterator(); bytes > MAX_BYTES; ) {
            bytes -= oldest.next().memoryBytes();
            oldest.remove();
        }
        return batch;
    }
}
