package io.apogeemq.broker.flow;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.group.UpdateGroupForbiddenRequestHeader;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** The requests that the tests of flow control make. Messages carry a number; the group is CG. */
public final class FlowCalls {
    /** No send expires during a test. */
    public static final String PATIENT = "waitTimeMillsInSendQueue=3600000";

    private final BrokerFixture broker;

    public FlowCalls(BrokerFixture broker) {
        this.broker = broker;
    }

    /** Creates or changes a topic with one queue. */
    public Answer topic(String topic, String attributeChanges) {
        return broker.call(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new CreateTopicRequestHeader(
                        topic, "TBW102", 1, 1, 6, "SINGLE_TAG", 0, false, attributeChanges, false));
    }

    Answer group(String attributeChange, String value) {
        var config =
                SubscriptionGroupConfig.builder("CG").attributes(Map.of(attributeChange, value));
        return broker.call(
                RemotingCommand.request(
                        RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                        CommandHeader.EMPTY,
                        SubscriptionGroupConfigJson.toJson(config.build())));
    }

    Answer readable(String topic, String readable) {
        return broker.call(
                RequestCode.UPDATE_AND_GET_GROUP_FORBIDDEN,
                new UpdateGroupForbiddenRequestHeader("CG", topic, readable));
    }

    public void set(String setting) {
        byte[] body = setting.getBytes(StandardCharsets.UTF_8);
        var request =
                RemotingCommand.request(
                        RequestCode.UPDATE_BROKER_CONFIG, CommandHeader.EMPTY, body);
        assertEquals(ResponseCode.SUCCESS, broker.call(request).code());
    }

    /** With a connection of its own, which is open: requests made while it opens have no order. */
    public RemotingClient otherClient() {
        var client =
                new RemotingClient(
                        ClientConfig.DEFAULT,
                        broker.loops(),
                        ProcessorTable.NONE,
                        ConnectionListener.NONE);
        var status =
                RemotingCommand.request(RequestCode.GET_BROKER_RUNTIME_INFO, CommandHeader.EMPTY);
        BrokerFixture.get(broker.callAsync(client, status));
        return client;
    }

    public static RemotingCommand request(String topic, int number, int bytes) {
        return request(topic, number, bytes, "");
    }

    static RemotingCommand request(String topic, int number, int bytes, String properties) {
        return RemotingCommand.request(
                RequestCode.SEND_MESSAGE_V2,
                BrokerFixture.sendHeader(topic, 0).asV2(properties),
                ByteBuffer.allocate(bytes).putInt(number).array());
    }

    public CompletableFuture<Answer> send(String topic, int number, int bytes) {
        return broker.callAsync(request(topic, number, bytes));
    }

    /** The numbers of the first messages of a topic. */
    public List<Integer> stored(String topic, int count) {
        broker.awaitVisible(topic, 0, count);
        List<Integer> numbers = new ArrayList<>();
        while (numbers.size() < count) {
            for (MessageExt message : broker.pull(topic, 0, numbers.size()).messages()) {
                numbers.add(ByteBuffer.wrap(message.body()).getInt());
            }
        }
        return numbers;
    }

    public long status(String row) {
        return Long.parseLong(broker.status().get(row));
    }

    public void awaitWaiting(int sends) {
        until(() -> status("apogee.sendsWaiting") == sends);
    }

    public static void until(Callable<Boolean> condition) {
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10)).until(condition);
    }
}
