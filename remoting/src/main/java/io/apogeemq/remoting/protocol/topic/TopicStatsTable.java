package io.apogeemq.remoting.protocol.topic;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Body of the reply to GET_TOPIC_STATS_INFO (202).
 *
 * <p>Source: wire spec, requests-admin, "GET_TOPIC_STATS_INFO".
 */
public record TopicStatsTable(
        SortedMap<MessageQueue, TopicOffset> offsetTable, @Wire.Default double topicPutTps)
        implements BoundBody {

    public TopicStatsTable {
        offsetTable = Collections.unmodifiableSortedMap(new TreeMap<>(offsetTable));
    }
}
