package io.apogeemq.namesrv.route;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.protocol.register.TopicChanges;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The registration of a broker: its identity, and all or some of its topics.
 *
 * <p>Source: wire spec, requests-namesrv, section 2.
 */
record Registration(
        BrokerAddress address,
        String brokerName,
        long brokerId,
        String haServerAddr,
        String externalAddress, // empty: none
        String zoneName, // empty: none
        boolean knowsActingMaster, // since 5.0
        boolean enableActingMaster,
        Duration timeout, // removed if silent for longer
        TopicConfigTable topics,
        boolean hasAllTopics, // the sender says so
        Optional<TopicChanges> changes, // if the topics above are only these
        List<String> filterServers,
        long startMillis,
        boolean relays, // this slave may stand in for its master
        Connection connection) {

    /**
     * A table with a single topic is always a partial update; a broker has more topics than that.
     */
    private static final int TOPICS_OF_AN_UPDATE = 1;

    Registration {
        requireNonNull(address, "address");
        requireNonNull(brokerName, "brokerName");
        requireNonNull(haServerAddr, "haServerAddr");
        requireNonNull(externalAddress, "externalAddress");
        requireNonNull(zoneName, "zoneName");
        requireNonNull(timeout, "timeout");
        requireNonNull(topics, "topics");
        requireNonNull(connection, "connection");
        filterServers = List.copyOf(filterServers);
    }

    BrokerRun run() {
        return BrokerRun.of(startMillis, connection);
    }

    boolean isMaster() {
        return brokerId == BrokerData.MASTER_ID;
    }

    /** Whether this is a partial update, which requires an earlier full registration. */
    boolean isChangeOfOneTopic() {
        return changes.isEmpty() && topics.topics().size() == TOPICS_OF_AN_UPDATE;
    }
}
