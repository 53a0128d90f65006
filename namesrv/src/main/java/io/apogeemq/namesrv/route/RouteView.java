package io.apogeemq.namesrv.route;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.util.Optional;

/** Additions to a route that depend on the settings, and on who asks. */
record RouteView(
        boolean withActingMaster, // a slave replaces a missing master, for reading only
        String orderConf, // broker:queues;broker:queues; empty: none
        Optional<StandIns> standIns) { // empty: the asker wants the real masters

    RouteView {
        requireNonNull(orderConf, "orderConf");
    }

    /** The members of a group with a slave as their master, if the route of the topic shows one. */
    Optional<BrokerData> withSlaveAsMaster(
            String topic, BrokerGroup group, TopicOnBroker placed, RouteSnapshot snapshot) {
        if (group.hasMaster() || topic.startsWith(TopicName.SYNC_MEMBER_PREFIX)) {
            return Optional.empty();
        }
        if (withActingMaster
                && group.data().enableActingMaster()
                && !QueuePermission.isWritable(placed.queues().perm())) {
            return Optional.of(group.withActingMaster(group.data().brokerAddrs().firstKey()));
        }
        // Whatever the topic is: a client has one table of addresses for all of them.
        return standIns.flatMap(it -> it.idIn(placed.brokerName(), snapshot))
                .map(group::withActingMaster);
    }
}
