package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.offset.QueryConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Changes and reads the tables of one broker with single requests, which are never repeated. */
final class TableCalls {
    private final BiFunction<String, RemotingCommand, RemotingCommand> client;

    /** @param client returns the answer from an address */
    TableCalls(BiFunction<String, RemotingCommand, RemotingCommand> client) {
        this.client = client;
    }

    /** A half message. */
    record Half(long queueOffset, long physicalOffset, String id) {}

    void setTopics(String broker, TopicConfig... topics) {
        succeed(
                broker,
                RemotingCommand.request(
                        RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                        CommandHeader.EMPTY,
                        new TopicConfigList(List.of(topics)).toJson()));
    }

    void deleteTopic(String broker, String topic) {
        succeed(
                broker,
                RemotingCommand.request(
                        RequestCode.DELETE_TOPIC_IN_BROKER, out -> out.put("topic", topic)));
    }

    Optional<TopicConfig> topic(String broker, String topic) {
        return find(
                broker,
                RequestCode.GET_TOPIC_CONFIG,
                out -> out.put("topic", topic),
                it -> TopicConfigJson.fromJson(it.bodyBytes()));
    }

    void setGroup(String broker, SubscriptionGroupConfig group) {
        succeed(
                broker,
                RemotingCommand.request(
                        RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                        CommandHeader.EMPTY,
                        SubscriptionGroupConfigJson.toJson(group)));
    }

    Optional<SubscriptionGroupConfig> group(String broker, String group) {
        return find(
                broker,
                RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG,
                out -> out.put("group", group),
                it -> SubscriptionGroupConfigJson.fromJson(it.bodyBytes()));
    }

    // ---- the group "G" in queue 0

    void commit(String broker, String topic, long offset) {
        succeed(
                broker,
                RemotingCommand.request(
                        RequestCode.UPDATE_CONSUMER_OFFSET,
                        new UpdateConsumerOffsetRequestHeader("G", topic, 0, offset)));
    }

    void resetToStart(String broker, String topic) {
        succeed(
                broker,
                RemotingCommand.request(
                        RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                        out -> {
                            out.put("topic", topic);
                            out.put("group", "G");
                            out.put("timestamp", 0L);
                            out.put("isForce", "true");
                        }));
    }

    /** The offset, or -1. */
    long committed(String broker, String topic) {
        return find(
                        broker,
                        RequestCode.QUERY_CONSUMER_OFFSET,
                        new QueryConsumerOffsetRequestHeader("G", topic, 0, false),
                        it -> it.fields().requireLong("offset"))
                .orElse(-1L);
    }

    // ---- messages in queue 0

    void send(String broker, String topic, int count) {
        for (int i = 0; i < count; i++) {
            send(broker, topic, Map.of());
        }
    }

    void send(String broker, String topic, Map<String, String> properties) {
        succeed(broker, message(topic, properties));
    }

    Half sendHalf(String broker, String topic, String id) {
        var properties = Map.of("TRAN_MSG", "true", "PGROUP", "P", "UNIQ_KEY", id);
        var receipt = succeed(broker, message(topic, properties)).fields();
        return new Half(
                receipt.requireLong("queueOffset"),
                MessageId.parse(receipt.requireString("msgId")).physicalOffset(),
                id);
    }

    /** Returns the response code. */
    int end(String broker, Half half, int decision) {
        var header =
                new EndTransactionRequestHeader(
                        "",
                        "P",
                        half.queueOffset,
                        half.physicalOffset,
                        decision,
                        false,
                        half.id,
                        half.id);
        return client.apply(broker, RemotingCommand.request(RequestCode.END_TRANSACTION, header))
                .code();
    }

    private static RemotingCommand message(String topic, Map<String, String> properties) {
        MessageProperties.Builder all = MessageProperties.builder();
        new TreeMap<>(properties).forEach(all::put);
        return Producers.request(topic, 0, 0, all, "m");
    }

    private RemotingCommand succeed(String broker, RemotingCommand request) {
        RemotingCommand answer = client.apply(broker, request);
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return answer;
    }

    private <T> Optional<T> find(
            String broker, int code, CommandHeader header, Function<RemotingCommand, T> read) {
        return Optional.of(client.apply(broker, RemotingCommand.request(code, header)))
                .filter(RoutedClient::isSuccess)
                .map(read);
    }
}
