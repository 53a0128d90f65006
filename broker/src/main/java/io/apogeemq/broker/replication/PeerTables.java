package io.apogeemq.broker.replication;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupTable;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.remoting.protocol.offset.DelayOffsetTable;
import io.apogeemq.remoting.protocol.replica.ReplicaTables;
import io.apogeemq.remoting.protocol.replica.TableVersions;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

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
                DelayOffsetTable.fromJson(calls.body(master, RequestCode.GET_ALL_DELAY_OFFSET));
        // The log end is read last: whatever the tables count lies below it.
        PeerMaster.LogRange log = PeerMaster.LogRange.of(calls, master);
        return new ReplicaTables(
                log.end(),
                log.start(),
                Map.of(),
                Map.of(),
                unless(!known.isFirst() && topics.dataVersion().equals(known.topics()), topics),
                unless(!known.isFirst() && groups.dataVersion().equals(known.groups()), groups),
                Optional.of(offsets),
                Optional.of(delays));
    }

    private static <T> Optional<T> unless(boolean isKnown, T table) {
        return isKnown ? Optional.empty() : Optional.of(table);
    }
}
