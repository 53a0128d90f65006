package io.apogeemq.broker.send;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.budget.Account;

/**
 * The transactions that wait for their end.
 *
 * <p>Threads: safe for any thread.
 */
public interface OpenTransactions {

    /** Whether another one can be opened; throws {@code MqException} (busy) if only the payer has no room. */
    boolean hasRoom(Account payer);

    /** A half message was stored at this offset of the half topic's queue. */
    void add(long queueOffset, Account payer);

    /**
     * Whether a half message was delivered. False if that is not known. May read the disk, so not for
     * io threads.
     */
    boolean isCommitted(SourceRecord half);

    /** Whether a half message is open, and most of the time before its producer is asked is still left. */
    boolean isFresh(SourceRecord half);
}
