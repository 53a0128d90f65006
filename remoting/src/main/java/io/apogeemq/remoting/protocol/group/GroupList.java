package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to QUERY_TOPIC_CONSUME_BY_WHO (300): the groups that consume a topic.
 *
 * <p>Source: wire spec, requests-admin, "Others".
 */
public record GroupList(List<String> groupList) implements BoundBody {

    public GroupList {
        groupList = List.copyOf(groupList);
    }
}
