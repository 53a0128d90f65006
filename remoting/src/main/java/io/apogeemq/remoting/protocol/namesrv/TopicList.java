package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.ArrayList;
import java.util.List;

/**
 * Body with a list of topics (codes 206, 224, 304, 305, 311 to 313, 343).
 *
 * <p>Source: wire spec, requests-namesrv, section 10.
 */
public record TopicList(
        List<String> topicList,
        @Wire.Sparse String brokerAddr) // ip:port of any broker; empty: none
        implements BoundBody {

    public TopicList {
        topicList = List.copyOf(topicList);
    }

    /** A list without a broker's address. */
    public static TopicList of(Iterable<String> topics) {
        List<String> list = new ArrayList<>();
        topics.forEach(list::add);
        return new TopicList(list, "");
    }
}
