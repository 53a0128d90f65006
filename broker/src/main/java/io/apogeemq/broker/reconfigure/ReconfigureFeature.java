package io.apogeemq.broker.reconfigure;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.PREVIEW_RETENTION;
import static io.apogeemq.remoting.code.RequestCode.REMOVE_SETTING;
import static io.apogeemq.remoting.code.RequestCode.STORE_SETTINGS;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_BROKER_CONFIG;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.replication.FollowerFeature;
import io.apogeemq.remoting.access.Permission;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Lets administrators see and change the settings of the broker. */
public final class ReconfigureFeature {
    /**
     * @param stored only on a node
     * @param roles takes a role that an operator sets
     * @param retentionCheck refuses a {@code fileReservedTime} that would drop unconsumed messages
     */
    public ReconfigureFeature(
            Core core,
            FollowerFeature follower,
            Optional<StoredSettings> stored,
            RoleChange.Broker roles,
            Consumer<Duration> retentionCheck) {
        FeatureHost host = core.host();
        var roleChange = new RoleChange(host.live(), follower::master, roles, host.machine());
        var ofSet = new SetChanges(host, stored, core.state().confirmations(), follower::followed);
        var config =
                new ConfigAdmin(
                        host.live(), roleChange, ofSet, host.machine().lockdown(), retentionCheck);
        host.serve(
                GET_BROKER_CONFIG,
                config::show,
                Permission.cluster(GET).orVisiblePart(),
                ADMIN,
                ANY_ROLE);
        host.serve(
                UPDATE_BROKER_CONFIG, config::update, Permission.cluster(UPDATE), ADMIN, ANY_ROLE);
        host.serve(
                PREVIEW_RETENTION,
                config::previewRetention,
                Permission.cluster(UPDATE).reading(),
                ADMIN,
                ANY_ROLE);
        host.serve(REMOVE_SETTING, config::remove, Permission.cluster(UPDATE), ADMIN, MASTER);
        host.serve(STORE_SETTINGS, config::updateForSlave, Permission.SERVER, ADMIN, MASTER);
        core.stats().addStatusRows(config::statusRows);
        stored.ifPresent(it -> core.stats().addStatusRows(it::statusRows));
    }
}
