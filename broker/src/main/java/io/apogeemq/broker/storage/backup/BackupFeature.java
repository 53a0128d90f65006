package io.apogeemq.broker.storage.backup;

import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.remoting.code.RequestCode.BEGIN_BACKUP;
import static io.apogeemq.remoting.code.RequestCode.MARK_BACKUP_LOG;
import static io.apogeemq.remoting.code.RequestCode.READ_BACKUP_LOG;
import static io.apogeemq.remoting.code.RequestCode.READ_BACKUP_TABLES;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.replication.MasterTables;
import io.apogeemq.remoting.access.Permission;

/** Lets {@code mqadmin backup} read the log and the tables of a master. */
public final class BackupFeature {
    public BackupFeature(FeatureHost host, MasterTables tables) {
        var backup = new BackupProcessor(host.store(), tables::all);
        host.serve(BEGIN_BACKUP, backup::begin, Permission.SUPER_USER, ADMIN, MASTER);
        host.serve(
                READ_BACKUP_TABLES,
                backup::readTables,
                Permission.SUPER_USER.reading(),
                ADMIN,
                MASTER);
        host.serve(
                READ_BACKUP_LOG, backup::readLog, Permission.SUPER_USER.reading(), ADMIN, MASTER);
        host.serve(
                MARK_BACKUP_LOG, backup::markLog, Permission.SUPER_USER.reading(), ADMIN, MASTER);
    }
}
