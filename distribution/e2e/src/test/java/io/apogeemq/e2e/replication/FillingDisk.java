package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;

import io.apogeemq.store.ForwardingFile;
import io.apogeemq.store.file.FileMap;
import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Real files on a disk that is as full as a test says, whatever the broker deletes. */
public final class FillingDisk extends ForwardingFiles {
    private static final long PERCENT_BYTES = 1L << 30;

    private final AtomicLong measurements = new AtomicLong();
    private volatile int usedPercent = 10;
    private volatile CompletableFuture<Void> flushes = CompletableFuture.completedFuture(null);
    private volatile CompletableFuture<Void> writes = flushes;

    public FillingDisk() {
        super(StoreFiles.onDisk());
    }

    /** Makes flushes of the log wait, and its writes too if that is asked, until the result is completed. */
    public CompletableFuture<Void> stallLog(boolean withWrites) {
        flushes = new CompletableFuture<>();
        writes = withWrites ? flushes : writes;
        return flushes;
    }

    @Override
    public StoreFile create(Path path) throws IOException {
        StoreFile file = super.create(path);
        return path.toString().contains("commitlog") ? new StallingFile(file) : file;
    }

    @Override
    public StoreFile open(Path path) throws IOException {
        StoreFile file = super.open(path);
        return path.toString().contains("commitlog") ? new StallingFile(file) : file;
    }

    private final class StallingFile extends ForwardingFile {
        StallingFile(StoreFile file) {
            super(file);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            writes.join();
            super.write(source, position);
        }

        @Override
        public FileMap map(int bytes) throws IOException {
            FileMap map = super.map(bytes);
            return new FileMap() {
                @Override
                public ByteBuffer buffer() {
                    return map.buffer();
                }

                @Override
                public boolean isCached(int position) {
                    return map.isCached(position);
                }

                @Override
                public void force(int from, int length) throws IOException {
                    flushes.join();
                    map.force(from, length);
                }

                @Override
                public void unmap() {
                    map.unmap();
                }
            };
        }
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
