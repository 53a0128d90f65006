package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of HOLD_FOR_COPY (30062): what the source must keep for a job. The answer is {@link QueueBounds}.
 *
 * @param job its name
 * @param ranges replace those held for the job so far; none: releases them
 * @param confirmed whether to answer only when the hold is confirmed, which also proves that the source is still the master
 * @param closed new states of dead letters in the first queue, whose copies are safe; not a part of the hold
 */
public record CopyHold(
        String job,
        String targetBroker,
        String sourceBroker,
        String topic,
        List<CopyRange> ranges,
        boolean confirmed,
        @Wire.Inline ClosedLetters closed)
        implements BoundBody {

    public CopyHold {
        ranges = List.copyOf(ranges);
    }

    /** Without new states. */
    public CopyHold(
            String job,
            String targetBroker,
            String sourceBroker,
            String topic,
            List<CopyRange> ranges,
            boolean confirmed) {
        this(job, targetBroker, sourceBroker, topic, ranges, confirmed, ClosedLetters.NONE);
    }

    /** As the source stores it. */
    public CopyHold withoutStates() {
        return new CopyHold(job, targetBroker, sourceBroker, topic, ranges, confirmed);
    }
}
