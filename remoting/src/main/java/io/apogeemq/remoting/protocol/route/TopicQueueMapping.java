package io.apogeemq.remoting.protocol.route;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The logical queues of a static topic that are on one broker now, with their ids there.
 *
 * <p>Source: wire spec, requests-namesrv, section 6. ApogeeMQ brokers have no static topics; name
 * servers forward what other brokers register.
 */
@Wire.Default
public record TopicQueueMapping(
        @Wire.Name("bname") String brokerName,
        String topic,
        int totalQueues,
        @Wire.Default(text = "__global__") String scope,
        @Wire.Default(-1) long epoch,
        boolean dirty,
        SortedMap<Integer, Integer> currIdMap) // logical queue id to queue id on the broker
        implements BoundBody {

    public TopicQueueMapping {
        currIdMap = Collections.unmodifiableSortedMap(new TreeMap<>(currIdMap));
    }
}
