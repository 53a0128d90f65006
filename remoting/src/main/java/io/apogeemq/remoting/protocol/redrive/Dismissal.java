package io.apogeemq.remoting.protocol.redrive;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * Body of DISMISS_DEAD_LETTERS (30008), and of its reply. The request has the header of GET_CONSUMER_CONNECTION_LIST. The
 * broker reads a limited number of letters for each request, so the tool sends the reply again until it {@link #isComplete}.
 *
 * @param nextOffset queue offset of the next letter to look at
 * @param endOffset the broker lowers it to the end of the queue, so letters that arrive meanwhile stay open
 * @param dismissed number of open letters that were dismissed so far
 */
public record Dismissal(
        DeadLetterFilter filter,
        @Wire.Default long nextOffset,
        @Wire.Default(Long.MAX_VALUE) long endOffset,
        @Wire.Default long dismissed)
        implements BoundBody {

    /** The first request. */
    public static Dismissal of(DeadLetterFilter filter) {
        return new Dismissal(filter, 0, Long.MAX_VALUE, 0);
    }

    public boolean isComplete() {
        return nextOffset >= endOffset;
    }
}
