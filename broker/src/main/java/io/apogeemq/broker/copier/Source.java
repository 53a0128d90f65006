package io.apogeemq.broker.copier;

import io.apogeemq.remoting.protocol.copyjob.ClosedLetters;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.copyjob.QueueBounds;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The queues that a job reads, in this store or on another broker.
 *
 * <p>Threads: one request at a time; its result may arrive on any thread.
 *
 * <p>Errors: a {@link RequestRefused} with TOPIC_NOT_EXIST or INVALID_PARAMETER is final, all others are worth a retry.
 */
interface Source {
    /**
     * Has the source keep these ranges, and tells what their queues have.
     *
     * @param mustConfirm see {@link CopyHold#confirmed}
     * @param closed see {@link CopyHold#closed}
     */
    CompletableFuture<QueueBounds> hold(
            List<CopyRange> ranges, boolean mustConfirm, ClosedLetters closed);

    CompletableFuture<SourceBatch> read(int queueId, long queueOffset, int maxMessages);

    /** Ends the hold. */
    CompletableFuture<QueueBounds> release(ClosedLetters closed);
}
