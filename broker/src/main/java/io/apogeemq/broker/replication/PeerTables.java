package io.apogeemq.broker.replication;

import io.apogeemq.broker.member.BrokerCalls;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupTable;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.remoting.protocol.offset.DelayOffsetTable;
import io.apogeemq.remoting.protocol.replica.ReplicaTables;
import io.apogeemq.remoting.protocol.replica.TableVersions;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.protocol.topic.TopicStatsTable;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Fetches the tables of RocketMQ's master, one by one.
 *
 * <p>Threads: confined to one, which waits for the network.
 */
final class PeerTables {
    private final BrokerCalls calls;

    PeerTables(BrokerCalls calls) {
        this.calls = calls;
    }

    /** The tables whose versions are not known yet. */
    ReplicaTables fetch(String master, TableVersions known) throws IOException {
        TopicConfigTable topics =
                TopicConfigTable.fromJson(calls.body(master, RequestCode.GET_ALL_TOPIC_CONFIG));
        SubscriptionGroupTable groups =
                SubscriptionGroupTable.fromJson(
                        calls.body(master, RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG));
        // The versions of the next two do not change with every offset.
        ConsumerOffsetTable offsets =
                ConsumerOffsetTable.fromJson(
                        calls.body(master, RequestCode.GET_ALL_CONSUMER_OFFSET));
        DelayOffsetTable delays =
                WireJson.read(
                        calls.body(master, RequestCode.GET_ALL_DELAY_OFFSET),
                        DelayOffsetTable.class);
        Map<String, SortedMap<Integer, Long>> nextOffsets =
                known.isFirst() ? nextOffsets(master, topics) : Map.of();
        // The log end is read last: whatever the tables count lies below it.
        PeerMaster.LogRange log = PeerMaster.LogRange.of(calls, master);
        return new ReplicaTables(
                log.end(),
                log.start(),
                Map.of(),
                nextOffsets,
                unless(!known.isFirst() && topics.dataVersion().equals(known.topics()), topics),
                unless(!known.isFirst() && groups.dataVersion().equals(known.groups()), groups),
                Optional.of(offsets),
                Optional.of(delays),
                ReplicaTables.Timers.NONE);
    }

    /** Of queues whose messages have all expired: a replica can't learn them from the log. */
    private Map<String, SortedMap<Integer, Long>> nextOffsets(
            String master, TopicConfigTable topics) throws IOException {
        Map<String, SortedMap<Integer, Long>> byTopic = new HashMap<>();
        for (String topic : topics.topics().keySet()) {
            Optional<byte[]> stats =
                    find(master, RequestCode.GET_TOPIC_STATS_INFO, new TopicHeader(topic));
            if (stats.isEmpty()) {
                continue; // deleted meanwhile
            }
            for (var queue :
                    WireJson.read(stats.get(), TopicStatsTable.class).offsetTable().entrySet()) {
                long next = queue.getValue().maxOffset();
                // 4.x leaves minOffset where it was, but has no time for the last message.
                boolean isExpired =
                        queue.getValue().minOffset() >= next
                                || queue.getValue().lastUpdateTimestamp() <= 0;
                if (next > 0 && isExpired) {
                    byTopic.computeIfAbsent(topic, name -> new TreeMap<>())
                            .put(queue.getKey().queueId(), next);
                }
            }
        }
        return byTopic;
    }

    /** How far timers are delivered; empty if the master has none, as 4.x. */
    Optional<byte[]> timerProgress(String master) throws IOException {
        return find(master, RequestCode.GET_TIMER_CHECK_POINT, CommandHeader.EMPTY);
    }

    private Optional<byte[]> find(String master, int code, CommandHeader header)
            throws IOException {
        Response response = calls.call(master, RemotingCommand.request(code, header));
        return response.isSuccess() ? Optional.of(response.body()) : Optional.empty();
    }

    private static <T> Optional<T> unless(boolean isKnown, T table) {
        return isKnown ? Optional.empty() : Optional.of(table);
    }
}
