package io.apogeemq.remoting.protocol.inspect;

import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of FREE_DISK (30090) and its preview: whose unread messages to give up. With both lists, those are only these
 * groups in these topics. With neither, nobody's.
 */
public record FreeDiskOrder(List<String> topics, List<String> groups) implements BoundBody {

    public FreeDiskOrder {
        topics = List.copyOf(topics);
        groups = List.copyOf(groups);
    }

    public boolean isEmpty() {
        return topics.isEmpty() && groups.isEmpty();
    }

    /** @param group empty for a topic that has none */
    public boolean names(String group, String topic) {
        return !isEmpty()
                && (topics.isEmpty() || topics.contains(topic))
                && (groups.isEmpty() || (!group.isEmpty() && groups.contains(group)));
    }
}
