package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.json.BoundBody;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Body of the replies to INVOKE_BROKER_TO_GET_CONSUMER_STATUS (223), by client, and to
 * GET_CONSUMER_STATUS_FROM_CLIENT (221), of one client.
 *
 * <p>Source: wire spec, requests-core, "Broker-to-consumer calls".
 */
public record ConsumerStatus(
        SortedMap<MessageQueue, Long> messageQueueTable,
        Map<String, SortedMap<MessageQueue, Long>> consumerTable)
        implements BoundBody {

    public ConsumerStatus {
        messageQueueTable = Collections.unmodifiableSortedMap(new TreeMap<>(messageQueueTable));
        consumerTable = Map.copyOf(consumerTable);
    }
}
