package io.apogeemq.broker.config.reconfigure;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_BROKER_CONFIG;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.replication.FollowerFeature;
import io.apogeemq.remoting.access.Permission;

/** Lets administrators see and change the settings of the broker. */
public final class ReconfigureFeature {
    /** @param roles takes a role that an operator sets */
    public ReconfigureFeature(FeatureHost host, FollowerFeature follower, RoleChange.Broker roles) {
        var roleChange = new RoleChange(host.live(), follower::master, roles, host.machine());
        var config = new ConfigAdmin(host.live(), roleChange);
        host.serve(GET_BROKER_CONFIG, config::show, Permission.cluster(GET), ADMIN, ANY_ROLE);
        host.serve(
                UPDATE_BROKER_CONFIG, config::update, Permission.cluster(UPDATE), ADMIN, ANY_ROLE);
    }
}
