package io.apogeemq.store;

import io.apogeemq.store.append.AppendOutcome;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.BatchOutcome;

/** The part of the store that takes messages. Safe for any thread. */
public interface MessageAppends {

    /** Stores one message: stages and publishes it. */
    AppendOutcome append(AppendRequest request);

    /**
     * Stores one message: stages and publishes it. Hot: allocates nothing.
     *
     * @param receipt filled in
     */
    void append(AppendRequest request, AppendReceipt receipt);

    /**
     * Appends one message to the write buffer. It must not be acknowledged before {@link #publish},
     * which the same thread calls once for all messages that it has staged. Hot: allocates nothing.
     *
     * @param receipt filled in
     */
    void stage(AppendRequest request, AppendReceipt receipt);

    /** Stores a client batch, all or nothing: stages and publishes it. */
    BatchOutcome appendBatch(BatchAppendRequest request);

    /** Appends a client batch to the write buffer, as {@link #stage} does. */
    BatchOutcome stageBatch(BatchAppendRequest request);

    /**
     * Writes the staged messages, and wakes flush and dispatch. Before that, none of them is in the
     * log or visible to consumers. Costs two reads if there is nothing new.
     *
     * @throws StoreException if it could not be written: none of it may be acknowledged
     */
    void publish();

    /**
     * The store time that a message would get now. It goes back only if the system clock does so
     * by more than a minute.
     */
    long now();

    /** Whether a topic was deleted after the record at a physical offset was stored. */
    boolean wasDeletedAfter(String topic, long physicalOffset);
}
