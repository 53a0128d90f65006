package io.apogeemq.remoting.protocol.route;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The route of a topic: its queues on each broker, and the addresses of the brokers. Body of the
 * reply to GET_ROUTEINFO_BY_TOPIC (105).
 *
 * <p>Source: wire spec, requests-core, "Route". Clients older than 4.9.4 get {@link #toBareKeyJson}
 * unless they ask for standard JSON.
 */
public record TopicRouteData(
        @Wire.Sparse String orderTopicConf, // broker:queues;broker:queues; empty: none
        List<QueueData> queueDatas,
        List<BrokerData> brokerDatas,
        Map<String, List<String>> filterServerTable, // by broker address
        @Wire.Sparse Map<String, TopicQueueMapping> topicQueueMappingByBroker) // static topics only
        implements BoundBody {

    private static final int MAX_FIXED_QUEUES = 65_536;

    public TopicRouteData {
        queueDatas = List.copyOf(queueDatas);
        brokerDatas = List.copyOf(brokerDatas);
        filterServerTable = Map.copyOf(filterServerTable);
        topicQueueMappingByBroker = Map.copyOf(topicQueueMappingByBroker);
    }

    /** The route of an ordinary topic. */
    public static TopicRouteData of(List<QueueData> queueDatas, List<BrokerData> brokerDatas) {
        return new TopicRouteData("", queueDatas, brokerDatas, Map.of(), Map.of());
    }

    /** Reads a body that is a route, in either form. */
    public static TopicRouteData fromJson(byte[] body) {
        return WireJson.read(body, TopicRouteData.class);
    }

    /** The numbers of queues in {@code orderTopicConf}, by broker and in its order. Skips invalid entries. */
    public Map<String, Integer> fixedQueues() {
        Map<String, Integer> queues = new LinkedHashMap<>();
        for (String entry : orderTopicConf.split(";", -1)) {
            int colon = entry.lastIndexOf(':');
            int count = colon > 0 ? countOrZero(entry.substring(colon + 1)) : 0;
            if (count > 0) {
                queues.put(entry.substring(0, colon).trim(), Math.min(count, MAX_FIXED_QUEUES));
            }
        }
        return queues;
    }

    private static int countOrZero(String text) {
        try {
            return Integer.parseInt(text.trim());
        } catch (NumberFormatException e) {
            return 0; // a typo only hides this broker, not the whole topic
        }
    }

    /** The old form with unquoted broker ids, for clients below version 401. */
    public byte[] toBareKeyJson() {
        return WireJson.bytesWithBareKeys(this);
    }
}
