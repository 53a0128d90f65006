package io.apogeemq.remoting.protocol.heartbeat;

import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireEnum;
import java.util.List;
import java.util.Objects;

/**
 * One consumer group in a heartbeat, with the member's subscriptions.
 *
 * <p>Source: wire spec, requests-core, "HEART_BEAT".
 */
public record ConsumerData(
        String groupName,
        ConsumeType consumeType,
        MessageModel messageModel,
        ConsumeFrom consumeFromWhere,
        List<SubscriptionData> subscriptionDataSet,
        boolean unitMode)
        implements JsonBody {

    public ConsumerData {
        Objects.requireNonNull(groupName, "groupName");
        Objects.requireNonNull(consumeType, "consumeType");
        Objects.requireNonNull(messageModel, "messageModel");
        Objects.requireNonNull(consumeFromWhere, "consumeFromWhere");
        subscriptionDataSet = List.copyOf(subscriptionDataSet);
    }

    public static ConsumerData read(JsonObject in) {
        return new ConsumerData(
                in.requireString("groupName"),
                ConsumeType.parse(WireEnum.CONSUME_TYPE.nameOr(in, "consumeType", "")),
                MessageModel.parse(WireEnum.MESSAGE_MODEL.nameOr(in, "messageModel", "")),
                ConsumeFrom.parse(WireEnum.CONSUME_FROM.nameOr(in, "consumeFromWhere", "")),
                in.arrayOrEmpty("subscriptionDataSet").toObjects(SubscriptionData::read),
                in.booleanOr("unitMode", false));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("consumeFromWhere", consumeFromWhere.name())
                .member("consumeType", consumeType.name())
                .member("groupName", groupName)
                .member("messageModel", messageModel.name())
                .objects("subscriptionDataSet", subscriptionDataSet)
                .member("unitMode", unitMode)
                .endObject();
    }
}
