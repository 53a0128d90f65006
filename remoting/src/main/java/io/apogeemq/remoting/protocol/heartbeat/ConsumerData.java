package io.apogeemq.remoting.protocol.heartbeat;

import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireEnum;
import java.util.List;

/**
 * One consumer group in a heartbeat, with the member's subscriptions.
 *
 * <p>Source: wire spec, requests-core, "HEART_BEAT".
 */
public record ConsumerData(
        String groupName,
        @Wire.Default @WireEnum.Of(WireEnum.CONSUME_TYPE) ConsumeType consumeType,
        @Wire.Default @WireEnum.Of(WireEnum.MESSAGE_MODEL) MessageModel messageModel,
        @Wire.Default @WireEnum.Of(WireEnum.CONSUME_FROM) ConsumeFrom consumeFromWhere,
        List<SubscriptionData> subscriptionDataSet,
        boolean unitMode)
        implements BoundBody {

    public ConsumerData {
        subscriptionDataSet = List.copyOf(subscriptionDataSet);
    }
}
