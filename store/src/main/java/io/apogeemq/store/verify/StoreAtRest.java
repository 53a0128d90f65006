package io.apogeemq.store.verify;

import io.apogeemq.store.checkpoint.AbortMarker;
import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.checkpoint.StoreCheckpoint;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.index.IndexConfig;
import io.apogeemq.store.queue.DeletedTopics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A closed store; the caller holds its lock.
 *
 * <p>Threads: confined to one.
 */
public final class StoreAtRest implements VerifySource {

    private final StoreFiles files;
    private final StoreLayout layout;
    private final StoreSizes sizes;
    private final ReadMeter meter;
    private final DeletedTopics deletedTopics = new DeletedTopics();
    private final TopicSettings topics;
    private final long queuesMayEndBelow;
    private final long unqueuedFrom;

    /** Reads the small files. */
    public StoreAtRest(StoreFiles files, StoreLayout layout, StoreSizes sizes, ReadMeter meter)
            throws IOException {
        this.files = files;
        this.layout = layout;
        this.sizes = sizes;
        this.meter = meter;
        this.topics = TopicSettings.read(files, layout);
        boolean wasClosed = !new AbortMarker(files, layout.abortFile()).isPresent();
        StoreCheckpoint.Found checkpoint =
                StoreCheckpoint.read(files, layout.checkpointFile()).found();
        this.queuesMayEndBelow = wasClosed ? Long.MAX_VALUE : checkpoint.queuesOffset();
        // Under a controller, RocketMQ queues only the records that it knows to be confirmed.
        boolean isElectedPeer =
                !checkpoint.isOurs()
                        && files.exists(layout.rootDir().resolve("epochFileCheckpoint"));
        this.unqueuedFrom = isElectedPeer && wasClosed ? lastQueued() + 1 : queuesMayEndBelow;
        readDeletedTopics();
    }

    /** The physical offset of the newest record in any queue; -1 if there is none. */
    private long lastQueued() {
        long last = -1;
        EntryWindow window = new EntryWindow(1);
        try {
            for (QueueView queue : queues()) {
                if (queue.isReadable() && queue.maxOffset() > queue.minOffset()) {
                    queue.read(queue.maxOffset() - 1, window);
                    last = Math.max(last, window.physicalOffset(0));
                }
            }
        } catch (IOException e) {
            // Reported by the check of that queue.
        }
        return last;
    }

    @Override
    public long unqueuedFrom() {
        return unqueuedFrom;
    }

    private void readDeletedTopics() {
        try {
            new QueueRegistry(files, layout.queuesFile())
                    .read()
                    .deletedTopics()
                    .forEach(d -> deletedTopics.delete(d.topic(), d.belowPhysicalOffset()));
        } catch (IOException e) {
            // Reported by the check of the small files; no topic counts as deleted here.
        }
    }

    @Override
    public List<LogFile> logFiles() throws IOException {
        return LogFile.of(files, layout.commitLogDir());
    }

    @Override
    public long limit() {
        return Long.MAX_VALUE;
    }

    @Override
    public long logMin() {
        return 0;
    }

    @Override
    public boolean isDeleted(String topic, long physicalOffset) {
        return deletedTopics.isDeleted(topic, physicalOffset);
    }

    @Override
    public boolean hasBatchQueues(String topic) {
        return files.exists(layout.batchConsumeQueueDir(topic));
    }

    @Override
    public boolean isKnownTopic(String topic) {
        return topics.hasTopic(topic);
    }

    /** The default: most stores use it, and our index files contain their size. */
    @Override
    public IndexConfig indexConfig() {
        return IndexConfig.defaults();
    }

    @Override
    public long queuesMayEndBelow() {
        return queuesMayEndBelow;
    }

    @Override
    public Optional<QueueView> queue(String topic, int queueId) throws IOException {
        Path directory = layout.consumeQueueDir(topic, queueId);
        return files.listFiles(directory).isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new RestingQueue(
                                files, meter, topic, queueId, directory, sizes.queueFileBytes()));
    }

    @Override
    public List<QueueView> queues() throws IOException {
        List<QueueView> queues = new ArrayList<>();
        for (Path topic : files.listDirectories(layout.consumeQueueDir())) {
            for (Path queue : files.listDirectories(topic)) {
                String id = queue.getFileName().toString();
                if (id.matches("[0-9]{1,5}")) {
                    queue(topic.getFileName().toString(), Integer.parseInt(id))
                            .ifPresent(queues::add);
                }
            }
        }
        return queues;
    }
}
