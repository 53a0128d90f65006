package io.apogeemq.remoting.protocol.growth;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to GET_PENDING_WORK (30072).
 *
 * @param sends messages of all topics that the broker has taken since its start
 * @param delayed messages in delay levels, and timers from the requested offset on; may be too high
 * @param timersFrom queue offset in the timer topic; LIST_TIMERS knows all timers before it
 * @param topics by name, without system topics
 * @param continueAfter for the next request; empty if these were the last topics
 */
public record PendingWork(
        long sends,
        long delayed,
        long timersFrom,
        List<TopicWork> topics,
        @Wire.Default String continueAfter)
        implements BoundBody {

    public PendingWork {
        topics = List.copyOf(topics);
    }
}
