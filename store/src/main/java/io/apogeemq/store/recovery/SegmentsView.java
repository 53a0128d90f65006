package io.apogeemq.store.recovery;

import io.apogeemq.store.checkpoint.StoreCheckpoint;
import io.apogeemq.store.commitlog.RecordProbe;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.dispatch.LogReplay;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.MappedFileQueue;
import io.apogeemq.store.queue.LogView;
import io.apogeemq.store.queue.RecordPlaces;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The log files as the queues see them.
 *
 * <p>Threads: safe for any thread; {@link #confirms} and {@link #distrustQueues} only while the
 * store is opened.
 */
final class SegmentsView implements LogView {

    private final MappedFileQueue segments;
    private final StoreCheckpoint checkpoint;
    private final List<Duration> delayLevels;
    private final RecordProbe probe = new RecordProbe(new RecordScanner()); // guarded by this

    SegmentsView(MappedFileQueue segments, StoreCheckpoint checkpoint, List<Duration> delayLevels) {
        this.segments = segments;
        this.checkpoint = checkpoint;
        this.delayLevels = delayLevels;
    }

    @Override
    public LogReplay replay() {
        return new LogReplay(segments, delayLevels, checkpoint::checksumsFrom);
    }

    @Override
    public void distrustQueues(long fromPhysicalOffset) throws IOException {
        checkpoint.distrustQueues(fromPhysicalOffset);
    }

    @Override
    public long minOffset() {
        return segments.minOffset();
    }

    @Override
    public synchronized boolean confirms(
            String topic, int queueId, long queueOffset, long physicalOffset, int recordBytes) {
        Optional<MappedFile> file = segments.find(physicalOffset);
        if (file.isEmpty()) {
            return false;
        }
        RecordCheck check = probe.inspect(file.get(), physicalOffset, file.get().endOffset());
        RecordScanner scanner = probe.scanner();
        boolean isRecord = check == RecordCheck.VALID && scanner.recordBytes() == recordBytes;
        return isRecord
                && (RecordPlaces.mayHaveOthers(scanner, topic)
                        || scanner.queueId() == queueId
                                && scanner.queueOffset() == queueOffset
                                && scanner.topic().equals(topic));
    }
}
