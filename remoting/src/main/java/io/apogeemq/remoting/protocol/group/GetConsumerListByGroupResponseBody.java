package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to GET_CONSUMER_LIST_BY_GROUP (38): the client ids of a group's members.
 *
 * <p>Source: wire spec, requests-core, "GET_CONSUMER_LIST_BY_GROUP".
 */
public record GetConsumerListByGroupResponseBody(List<String> consumerIdList) implements BoundBody {

    public GetConsumerListByGroupResponseBody {
        consumerIdList = List.copyOf(consumerIdList);
    }
}
