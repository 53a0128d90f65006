package io.apogeemq.namesrv.route;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicName;

/** Additions to a route that depend on the settings. */
record RouteView(
        boolean withActingMaster, // a slave replaces a missing master
        String orderConf) { // broker:queues;broker:queues; empty: none

    static final RouteView PLAIN = new RouteView(false, "");
    static final RouteView WITH_ACTING_MASTER = new RouteView(true, "");

    RouteView {
        requireNonNull(orderConf, "orderConf");
    }

    /** Whether a slave of this group appears as its master in the route of the topic. */
    boolean showsActingMaster(String topic, BrokerGroup group, TopicOnBroker placed) {
        return withActingMaster
                && group.data().enableActingMaster()
                && !group.hasMaster()
                && !QueuePermission.isWritable(placed.queues().perm())
                && !topic.startsWith(TopicName.SYNC_MEMBER_PREFIX);
    }
}
