package io.apogeemq.broker.ack;

import io.apogeemq.remoting.code.RequestRefused;
import java.util.Optional;

/**
 * What acknowledgements need to know about the replicas of this master.
 *
 * <p>Threads: safe for any thread; called for each message.
 */
public interface Replicas {

    /** Whether a message is acknowledged only when replicas have it. */
    boolean areAwaited();

    /** Whether as many replicas as configured have the log up to this offset. */
    boolean have(long endOffset);

    /** Whether another broker can be elected, and would have all that is confirmed. */
    default boolean hasSuccessors() {
        return false;
    }

    /** Whether another broker may have been elected without the log up to this offset. */
    default boolean mayDiscard(long endOffset) {
        return false;
    }

    /** A request that is served with any number of replicas needs the log confirmed up to here. */
    default void mustConfirm(long endOffset) {}

    /** Why messages are refused, e.g. because there are too few replicas. Usually empty. */
    Optional<RequestRefused> shortage();
}
