package io.apogeemq.broker.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.member.BrokerCalls;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.replica.ReplicaTables;
import io.apogeemq.remoting.protocol.replica.TableVersions;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import io.apogeemq.remoting.protocol.topic.TopicStatsTable;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What a slave learns from the answers of RocketMQ's master. */
@Live
class PeerTablesTest {
    @Test
    void findsTheEndsOfQueuesWhoseMessagesHaveExpired() throws IOException {
        SortedMap<MessageQueue, TopicOffset> queues = new TreeMap<>();
        queues.put(new MessageQueue("Old", "a", 0), new TopicOffset(7, 7, 0));
        queues.put(new MessageQueue("Old", "a", 1), new TopicOffset(0, 2, -1)); // as of 4.9
        queues.put(new MessageQueue("Old", "a", 2), new TopicOffset(3, 9, 1_000));
        queues.put(new MessageQueue("Old", "a", 3), new TopicOffset(0, 0, 0));
        DataVersion none = DataVersion.NONE;
        RequestProcessor empty = answer(out -> out.beginObject().endObject());
        ProcessorTable answers =
                ProcessorTable.builder()
                        .on(
                                RequestCode.GET_ALL_TOPIC_CONFIG,
                                answer(
                                        TopicConfigTable.of(
                                                none, List.of(TopicConfig.named("Old")))))
                        .on(
                                RequestCode.GET_TOPIC_STATS_INFO,
                                answer(new TopicStatsTable(queues, 0)))
                        .on(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, empty)
                        .on(RequestCode.GET_ALL_CONSUMER_OFFSET, empty)
                        .on(RequestCode.GET_ALL_DELAY_OFFSET, empty)
                        .on(RequestCode.GET_BROKER_RUNTIME_INFO, empty)
                        .build();
        try (EventLoops loops = new EventLoops("peer", 1, EventLoops.Transport.AUTO);
                RemotingServer master =
                        new RemotingServer(
                                ServerConfig.onPort(0), loops, answers, ConnectionListener.NONE);
                Caller client = Machine.of(loops).client()) {
            master.start();

            ReplicaTables tables =
                    new PeerTables(new BrokerCalls(client, Duration.ofMinutes(1), Clock.SYSTEM))
                            .fetch(
                                    "127.0.0.1:" + master.port(),
                                    new TableVersions(true, none, none, none, none));

            assertEquals(Map.of("Old", Map.of(0, 7L, 1, 2L)), tables.nextOffsets());
        }
    }

    private static RequestProcessor answer(JsonBody body) {
        return (request, reply) ->
                reply.send(
                        RemotingCommand.response(ResponseCode.SUCCESS, null, null, body.toJson()));
    }
}
