package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.offset.QueryConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.EventLoops;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Changes and reads the tables of one broker with single requests, which are never repeated. */
final class StateCalls implements AutoCloseable {
    private final EventLoops loops = new EventLoops("state-io", 1, EventLoops.Transport.AUTO);
    private final RemotingClient client =
            new RemotingClient(
                    ClientConfig.DEFAULT, loops, ProcessorTable.NONE, ConnectionListener.NONE);

    void setTopics(String broker, TopicConfig... topics) {
        succeed(
                broker,
                RemotingCommand.request(
                        RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                        CommandHeader.EMPTY,
                        new TopicConfigList(List.of(topics)).toJson()));
    }

    Optional<TopicConfig> topic(String broker, String topic) {
        return find(
                broker,
                RequestCode.GET_TOPIC_CONFIG,
                out -> out.put("topic", topic),
                it -> TopicConfigJson.fromJson(it.bodyBytes()));
    }

    // ---- the group "G" in queue 0

    void commit(String broker, String topic, long offset) {
        succeed(
                broker,
                RemotingCommand.request(
                        RequestCode.UPDATE_CONSUMER_OFFSET,
                        new UpdateConsumerOffsetRequestHeader("G", topic, 0, offset)));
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

    void send(String broker, String topic, String properties, int count) {
        for (int i = 0; i < count; i++) {
            succeed(broker, message(topic, properties));
        }
    }

    private static RemotingCommand message(String topic, String properties) {
        return message(topic, properties, new byte[1]);
    }

    /** A send to queue 0. */
    static RemotingCommand message(String topic, String properties, byte[] body) {
        var header =
                new SendMessageRequestHeader(
                        "P",
                        topic,
                        "TBW102",
                        1,
                        0,
                        0,
                        System.currentTimeMillis(),
                        0,
                        0,
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        false,
                        "");
        return RemotingCommand.request(RequestCode.SEND_MESSAGE_V2, header.asV2(properties), body);
    }

    private void succeed(String broker, RemotingCommand request) {
        assertEquals(
                "",
                call(
                        broker,
                        request,
                        it ->
                                it.code() == ResponseCode.SUCCESS
                                        ? ""
                                        : it.code() + ": " + it.remark()));
    }

    private <T> Optional<T> find(
            String broker, int code, CommandHeader header, Function<RemotingCommand, T> read) {
        return call(
                broker,
                RemotingCommand.request(code, header),
                answer ->
                        Optional.of(answer)
                                .filter(it -> it.code() == ResponseCode.SUCCESS)
                                .map(read));
    }

    private <T> T call(String broker, RemotingCommand request, Function<RemotingCommand, T> read) {
        RemotingCommand answer = client.call(broker, request, Deadline.LONG).join();
        try {
            return read.apply(answer);
        } finally {
            answer.release();
        }
    }

    @Override
    public void close() {
        client.close();
        loops.close();
    }
}
