package io.apogeemq.remoting.protocol.backup;

import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.replica.ReplicaTables;
import java.util.Map;

/**
 * The tables of a broker at one moment: the document that READ_BACKUP_TABLES (30031) returns.
 *
 * @param core topics, groups and progress, which a restore adapts to the restored log
 * @param files the content of every other table's file, by its name in {@code config/}
 */
public record BackupTables(ReplicaTables core, Map<String, String> files) implements BoundBody {

    public BackupTables {
        files = Map.copyOf(files);
    }
}
