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
import io.apogeemq.remoting.server.RequestProcessor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets administrators verify the store and delete its old files. */
public final class StorageFeature {
    private static final Logger log = LoggerFactory.getLogger(StorageFeature.class);

    public StorageFeature(FeatureHost host) {
        var checks = new StoreAdmin(host.store());
        var retention = host.store().retention();
        host.serve(VERIFY_STORE, checks::verify, StoreAdmin.PERMISSION, ADMIN, ANY_ROLE);
        host.serve(
                DELETE_EXPIRED_COMMITLOG,
                deleting("expired log files", retention::requestExpired),
                Permission.cluster(UPDATE),
                IO,
                ANY_ROLE);
        host.serve(
                CLEAN_EXPIRED_CONSUMEQUEUE,
                deleting("queue files without messages", retention::requestDerived),
                Permission.cluster(UPDATE),
                IO,
                ANY_ROLE);
    }

    /** A thread of the store deletes the files, whatever the hour. The answer confirms the start. */
    private static RequestProcessor deleting(String files, Runnable begin) {
        return (request, reply) -> {
            begin.run();
            log.info("deleting {} on request peer={}", files, reply.connection().remoteAddress());
            reply.succeed();
        };
    }
}
