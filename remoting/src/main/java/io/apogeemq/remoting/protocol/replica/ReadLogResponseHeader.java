package io.apogeemq.remoting.protocol.replica;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to READ_LOG (30034). The body has unverified bytes of the log; none if the member lacks the
 * offset.
 *
 * @param epoch in which the first of them was written; 0 without a controller
 * @param epochStart physical offset where that epoch begins
 * @param confirmedEnd how far the member knows that epoch to be confirmed
 */
public record ReadLogResponseHeader(int epoch, long epochStart, long confirmedEnd)
        implements BoundHeader {

    /**
     * The offset below which both members have confirmed the same history; 0 if they differ in the epoch. Also 0 without
     * a controller: two configured masters can each confirm other messages at the same offset.
     */
    public long sameBelow(ReadLogResponseHeader other) {
        return epoch > 0 && epoch == other.epoch && epochStart == other.epochStart
                ? Math.min(confirmedEnd, other.confirmedEnd)
                : 0;
    }
}
