package io.apogeemq.remoting.protocol.topic;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * The offset range of one queue of a topic.
 *
 * <p>Source: wire spec, requests-admin, "GET_TOPIC_STATS_INFO".
 */
@Wire.Default
public record TopicOffset(
        long minOffset,
        long maxOffset,
        long lastUpdateTimestamp) // ms, store time of the last message
        implements BoundBody {}
