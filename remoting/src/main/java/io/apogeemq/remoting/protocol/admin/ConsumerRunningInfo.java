package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Body of the reply to GET_CONSUMER_RUNNING_INFO (307): internal state of a consumer.
 *
 * <p>Source: wire spec, requests-admin, "GET_CONSUMER_RUNNING_INFO".
 */
public record ConsumerRunningInfo(
        Map<String, String> properties,
        List<SubscriptionData> subscriptionSet,
        SortedMap<MessageQueue, ProcessQueueInfo> mqTable,
        SortedMap<MessageQueue, PopProcessQueueInfo> mqPopTable,
        Map<String, ConsumeStatus> statusTable,
        Map<String, String> userConsumerInfo,
        @Wire.Sparse String jstack)
        implements BoundBody {

    public ConsumerRunningInfo {
        properties = Map.copyOf(properties);
        subscriptionSet = List.copyOf(subscriptionSet);
        mqTable = Collections.unmodifiableSortedMap(new TreeMap<>(mqTable));
        mqPopTable = Collections.unmodifiableSortedMap(new TreeMap<>(mqPopTable));
        statusTable = Map.copyOf(statusTable);
        userConsumerInfo = Map.copyOf(userConsumerInfo);
    }

    /** The queues that the member consumes. */
    public List<MessageQueue> heldQueues() {
        return mqTable.entrySet().stream()
                .filter(it -> !it.getValue().dropped())
                .map(Map.Entry::getKey)
                .toList();
    }
}
