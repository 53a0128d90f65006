package io.apogeemq.remoting.protocol.growth;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to GET_PENDING_WORK (30072).
 *
 * @param sends messages of all topics that the broker has taken since its start
 * @param delayed always 0; the mqadmin of 0.9 refuses an answer without it
 * @param timersFrom likewise
 * @param topics by name, without system topics
 * @param continueAfter for the next request; empty if these were the last topics
 */
public record PendingWork(
        long sends,
        @Wire.Default long delayed,
        @Wire.Default long timersFrom,
        List<TopicWork> topics,
        @Wire.Default String continueAfter)
        implements BoundBody {

    public PendingWork {
        topics = List.copyOf(topics);
    }
}
