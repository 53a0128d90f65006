package io.apogeemq.testkit;

import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicFilterType;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import io.apogeemq.remoting.protocol.topic.TopicStatsTable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;

/**
 * The admin requests of the kit.
 *
 * <p>Threads: safe for any thread; waits for the broker.
 */
final class BrokerAdmin {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Caller caller;
    private final String address;

    BrokerAdmin(Caller caller, String address) {
        this.caller = caller;
        this.address = address;
    }

    /** The broker answers when the NameServer knows the topic. */
    void createTopic(String topic, int queues) {
        var header =
                new CreateTopicRequestHeader(
                        topic,
                        TopicName.AUTO_CREATE_TEMPLATE,
                        queues,
                        queues,
                        QueuePermission.READ_WRITE,
                        TopicFilterType.SINGLE_TAG.name(),
                        0,
                        false,
                        "",
                        false);
        require(
                ask(RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_TOPIC, header)),
                "creation of topic '" + topic + "'");
    }

    void createGroup(String group) {
        byte[] config = SubscriptionGroupConfigJson.toJson(SubscriptionGroupConfig.named(group));
        int code = RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP;
        require(
                ask(RemotingCommand.request(code, CommandHeader.EMPTY, config)),
                "creation of group '" + group + "'");
        createTopic(GroupName.retryTopic(group), 1);
        createTopic(GroupName.deadLetterTopic(group), 1);
    }

    void createMissingTopicsOf(String group) {
        for (String topic :
                List.of(GroupName.retryTopic(group), GroupName.deadLetterTopic(group))) {
            if (stats(topic).code() == ResponseCode.TOPIC_NOT_EXIST) {
                createTopic(topic, 1);
            }
        }
    }

    long messageCount(String topic) {
        Response answer = stats(topic);
        if (answer.code() == ResponseCode.TOPIC_NOT_EXIST) {
            return 0;
        }
        var stats =
                WireJson.read(
                        require(answer, "count of topic '" + topic + "'"), TopicStatsTable.class);
        return stats.offsetTable().values().stream().mapToLong(TopicOffset::maxOffset).sum();
    }

    private Response stats(String topic) {
        return ask(
                RemotingCommand.request(RequestCode.GET_TOPIC_STATS_INFO, new TopicHeader(topic)));
    }

    private Response ask(RemotingCommand request) {
        try {
            return Response.take(caller.call(address, request, TIMEOUT).join());
        } catch (CompletionException e) {
            throw new IllegalStateException(
                    "the embedded broker is closed or does not respond", e.getCause());
        }
    }

    private static byte[] require(Response answer, String what) {
        if (!answer.isSuccess()) {
            throw new IllegalArgumentException(what + " was refused: " + answer.remark());
        }
        return answer.body();
    }
}
