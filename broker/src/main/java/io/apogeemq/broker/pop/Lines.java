package io.apogeemq.broker.pop;

import io.apogeemq.broker.pop.Leases.Grant;
import io.apogeemq.broker.pop.Leases.State;
import java.util.List;
import java.util.OptionalLong;

/** Which leases of a queue wait for which. The defaults say that none does; {@link KeyLines} says otherwise. */
interface Lines {
    Lines NONE = new Lines() {};

    /** The order that applies to a lease. */
    default Order orderOf(Grant grant) {
        return grant.isOrderly() ? Order.QUEUE : Order.NONE;
    }

    /** Whether a pop in that order may take ready messages. */
    default boolean serves(Order order) {
        return order != Order.KEY;
    }

    /** The state of a message that no consumer has any more. */
    default State returned(long offset) {
        return State.READY;
    }

    /** The offset of the first lease whose key has to be read; negative if there is none. */
    default long firstWithoutKey() {
        return -1;
    }

    /** Puts the {@link #firstWithoutKey}, or a lease before it, at the end of its line. */
    default void join(int index, long key) {}

    /** The key of a lease; empty if that is not known, or others are in its line. */
    default OptionalLong keyIfAlone(long offset) {
        return OptionalLong.of(0);
    }

    default void popped(long offset, long popTime) {}

    /** Call when a lease has ended: the next of its line becomes ready. */
    default void leave(long offset) {}

    /** The popped messages that others have waited for longest. */
    default List<KeyHold> oldestHolds(int max, int lookAhead) {
        return List.of();
    }

    default long bytes(long next) {
        return 0;
    }
}
