package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of a request to start a copy job: which messages go where. It is sent to the master of the target. Both topics must
 * exist; their permissions don't matter.
 *
 * @param name identifies the job on the target's broker
 * @param sourceBroker broker name; the target's own for a local copy
 * @param spread whether copies go round all queues of the target; otherwise each queue goes, in order, to the one with its id
 * @param ranges at most one for each queue
 * @param messagesPerSecond maximum rate, or {@link #UNLIMITED}
 */
public record CopyOrder(
        String name,
        String sourceBroker,
        String sourceTopic,
        String targetTopic,
        boolean spread,
        List<CopyRange> ranges,
        @Wire.Default(UNLIMITED) int messagesPerSecond)
        implements BoundBody {

    public static final int UNLIMITED = 0;

    /** Begins the names of the jobs of a topicMove. */
    public static final String MOVE_PREFIX = "move:";

    public CopyOrder {
        ranges = List.copyOf(ranges);
    }

    public CopyOrder withRate(int perSecond) {
        return new CopyOrder(
                name, sourceBroker, sourceTopic, targetTopic, spread, ranges, perSecond);
    }
}
