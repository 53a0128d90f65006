package io.apogeemq.broker.pop;

/** Which messages must wait while one is open. It does not depend on the {@link QueueChoice}. */
enum Order {
    NONE,
    /** All others of its queue. {@link OrderlyAttempts} counts their deliveries. */
    QUEUE,
    /** The later ones of its key, in their {@link KeyLines}. */
    KEY;

    /** Whether a pop may find more, now that a message is acknowledged. */
    boolean isUnblocked(Leases left) {
        return switch (this) {
            case NONE -> false;
            case QUEUE -> left.isNothingOut();
            case KEY -> left.isNothingOut() || left.count(Leases.State.READY) > 0;
        };
    }
}
