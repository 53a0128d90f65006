package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;

import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Real files on a disk that is as full as a test says, whatever the broker deletes. */
public final class FillingDisk extends ForwardingFiles {
    private static final long PERCENT_BYTES = 1L << 30;

    private final AtomicLong measurements = new AtomicLong();
    private volatile int usedPercent = 10;

    public FillingDisk() {
        super(StoreFiles.onDisk());
    }

    public void fillTo(int percent) {
        usedPercent = percent;
    }

    /** Waits for ten rounds of retention, each of which measures twice. */
    void awaitRetention() {
        long enough = measurements.get() + 20;
        await().atMost(Duration.ofSeconds(60)).until(() -> measurements.get() >= enough);
    }

    @Override
    public long totalBytes(Path path) {
        return 100 * PERCENT_BYTES;
    }

    @Override
    public long usableBytes(Path path) {
        measurements.incrementAndGet();
        return (100 - usedPercent) * PERCENT_BYTES;
    }
}
