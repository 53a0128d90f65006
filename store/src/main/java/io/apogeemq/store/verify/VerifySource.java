package io.apogeemq.store.verify;

import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.index.IndexConfig;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A store to verify: closed, or open and in use.
 *
 * <p>Threads: called by the thread of the verification.
 */
interface VerifySource {

    List<LogFile> logFiles() throws IOException;

    /**
     * Everything below is written and dispatched; {@link Long#MAX_VALUE}: the end must be found.
     */
    long limit();

    /** The start of the first log file to verify; 0 for all. */
    default long from() {
        return 0;
    }

    /** Start offset of the log, or {@link #from} if that is higher. */
    long logMin();

    /** Whether the queues of a topic were deleted after this record. */
    boolean isDeleted(String topic, long physicalOffset);

    /**
     * Whether a record has expired or was deleted with its topic. In an open store that can happen at any moment, so ask
     * after its entries were read.
     */
    default boolean isGone(String topic, long physicalOffset) {
        return physicalOffset < logMin() || isDeleted(topic, physicalOffset);
    }

    /** Whether a topic has RocketMQ's batch queues, which are not checked. */
    boolean hasBatchQueues(String topic);

    /** Whether the topic is in the settings; true if there are none. */
    boolean isKnownTopic(String topic);

    /**
     * Records from here on may lack an entry, because the store was not closed; {@link
     * Long#MAX_VALUE} if it was.
     */
    long queuesMayEndBelow();

    /** Records from this physical offset on need not be in their queues yet. */
    default long unqueuedFrom() {
        return queuesMayEndBelow();
    }

    /** Size of the index files, as far as known. */
    IndexConfig indexConfig();

    /** A queue, if it has files. */
    Optional<QueueView> queue(String topic, int queueId) throws IOException;

    /** All queues. */
    List<QueueView> queues() throws IOException;
}
