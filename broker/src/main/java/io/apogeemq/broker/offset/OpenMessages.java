package io.apogeemq.broker.offset;

/**
 * The leases of a group in one queue.
 *
 * @param next offset of the first message that was never popped
 * @param inFlight messages that consumers have
 * @param putOff messages whose invisible time was changed, which is how consumers ask for a retry
 * @param returned messages below {@code next} that the next pop gets
 * @param oldest offset of the first message that is not acknowledged
 */
public record OpenMessages(long next, int inFlight, int putOff, int returned, long oldest) {

    public int count() {
        return inFlight + putOff + returned;
    }
}
