package io.apogeemq.remoting.protocol.group;

import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireEnum;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import java.util.List;
import java.util.Map;

/**
 * Body of the reply to GET_CONSUMER_CONNECTION_LIST (203): the members of a consumer group and what
 * it subscribes to.
 *
 * <p>Source: wire spec, requests-admin, "GET_CONSUMER_CONNECTION_LIST".
 */
@Wire.Default
public record ConsumerConnection(
        List<ClientConnection> connectionSet,
        Map<String, SubscriptionData> subscriptionTable, // by topic
        @WireEnum.Of(WireEnum.CONSUME_TYPE) ConsumeType consumeType,
        @WireEnum.Of(WireEnum.MESSAGE_MODEL) MessageModel messageModel,
        @WireEnum.Of(WireEnum.CONSUME_FROM) ConsumeFrom consumeFromWhere)
        implements BoundBody {

    public ConsumerConnection {
        connectionSet = List.copyOf(connectionSet);
        subscriptionTable = Map.copyOf(subscriptionTable);
    }
}
