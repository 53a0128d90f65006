package io.apogeemq.broker.lag;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.heartbeat.UnregisterClientRequestHeader;
import io.apogeemq.remoting.protocol.lag.GetLagRequestHeader;
import io.apogeemq.remoting.protocol.lag.LagReport;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import java.util.List;
import java.util.Set;

/** Plays the consumers and the administrator of one group, over the connection of a fixture. */
public record GroupDriver(BrokerFixture broker, String group) {

    public GroupDriver create() {
        return create(SubscriptionGroupConfig.named(group));
    }

    GroupDriver create(SubscriptionGroupConfig config) {
        ask(
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                SubscriptionGroupConfigJson.toJson(config));
        return this;
    }

    public void join(MessageModel model, String topic, String tags) {
        join(model, topic, SubscriptionData.TAG, tags);
    }

    void join(MessageModel model, String topic, String type, String expression) {
        var subscription =
                new SubscriptionData(topic, expression, type, 1, Set.of(), Set.of(), false);
        var data =
                new ConsumerData(
                        group,
                        ConsumeType.CONSUME_PASSIVELY,
                        model,
                        ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                        List.of(subscription),
                        false);
        ask(
                RequestCode.HEART_BEAT,
                new HeartbeatData("client", List.of(), List.of(data), 0, false).toJson());
    }

    public void leave() {
        ask(RequestCode.UNREGISTER_CLIENT, new UnregisterClientRequestHeader("client", "", group));
    }

    public void commit(String topic, int queueId, long offset) {
        ask(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                new UpdateConsumerOffsetRequestHeader(group, topic, queueId, offset));
    }

    /** @param level 0: as the group's policy says */
    void sendBack(MessageExt message, int level) {
        ask(
                RequestCode.CONSUMER_SEND_MSG_BACK,
                new ConsumerSendMsgBackRequestHeader(
                        message.physicalOffset(), group, level, "", message.topic(), false, 16));
    }

    public TopicLag in(String topic) {
        return report(GetLagRequestHeader.of(group, topic)).topics().get(0);
    }

    LagReport report() {
        return report(GetLagRequestHeader.of(group, ""));
    }

    LagReport report(GetLagRequestHeader header) {
        return WireJson.read(ask(RequestCode.GET_LAG, header), LagReport.class);
    }

    /** Sends messages, and waits until consumers can see them. */
    public void fill(String topic, int queueId, int messages) {
        long end = broker.maxOffset(topic, queueId) + messages;
        for (int i = 0; i < messages; i++) {
            bodyOf(broker.send(topic, queueId));
        }
        broker.awaitVisible(topic, queueId, end);
    }

    /** The body of the answer to a request that must succeed. */
    public byte[] ask(int code, CommandHeader header) {
        return bodyOf(broker.call(code, header));
    }

    private void ask(int code, byte[] body) {
        bodyOf(broker.call(RemotingCommand.request(code, CommandHeader.EMPTY, body)));
    }

    private static byte[] bodyOf(Answer answer) {
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return answer.body();
    }
}
