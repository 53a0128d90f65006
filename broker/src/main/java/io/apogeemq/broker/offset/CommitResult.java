package io.apogeemq.broker.offset;

/** The result of a consumer's commit. All but the first leave the offset unchanged. */
public enum CommitResult {
    /** The offset is committed, or was already. */
    STORED,
    /** Below the current offset: a consumer that lost the queue may be late. */
    STALE,
    /** A reset is pending that the consumer does not know of yet. */
    RESET_PENDING,
    /** The offset or queue id is out of range. */
    REFUSED_NEGATIVE,
    /** Beyond the end of the queue. */
    REFUSED_BEYOND_END,
    /** This master may have been replaced by an unclean election. */
    REFUSED_WITHOUT_LEASE
}
