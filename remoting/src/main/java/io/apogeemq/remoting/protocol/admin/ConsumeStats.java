package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Body of the reply to GET_CONSUME_STATS (208): progress and speed of a group.
 *
 * <p>Source: wire spec, requests-admin, "GET_CONSUME_STATS".
 */
public record ConsumeStats(
        SortedMap<MessageQueue, QueueProgress> offsetTable, @Wire.Default double consumeTps)
        implements BoundBody {

    public ConsumeStats {
        offsetTable = Collections.unmodifiableSortedMap(new TreeMap<>(offsetTable));
    }

    /** Number of messages left to consume in all queues. */
    public long behind() {
        return offsetTable.values().stream().mapToLong(QueueProgress::behind).sum();
    }
}
