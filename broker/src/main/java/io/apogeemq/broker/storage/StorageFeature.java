package io.apogeemq.broker.storage;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.remoting.code.RequestCode.CLEAN_EXPIRED_CONSUMEQUEUE;
import static io.apogeemq.remoting.code.RequestCode.DELETE_EXPIRED_COMMITLOG;
import static io.apogeemq.remoting.code.RequestCode.VERIFY_STORE;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.remoting.access.Permission;

/** Lets administrators verify the store and delete its old files. */
public final class StorageFeature {
    public StorageFeature(FeatureHost host) {
        var checks = new StoreAdmin(host.store());
        var retention = new RetentionAdmin(host.store().retention());
        host.serve(VERIFY_STORE, checks::verify, StoreAdmin.PERMISSION, ADMIN, ANY_ROLE);
        host.serve(
                DELETE_EXPIRED_COMMITLOG,
                retention::deleteExpiredLog,
                Permission.cluster(UPDATE),
                IO,
                ANY_ROLE);
        host.serve(
                CLEAN_EXPIRED_CONSUMEQUEUE,
                retention::cleanQueues,
                Permission.cluster(UPDATE),
                IO,
                ANY_ROLE);
    }
}
