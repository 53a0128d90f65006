package io.apogeemq.remoting.protocol.backup;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.replica.ReplicaTables;
import java.util.Map;
import java.util.TreeMap;

/**
 * The tables of a broker at one moment: the document that READ_BACKUP_TABLES (30031) returns.
 *
 * @param core topics, groups and progress, which a restore adapts to the restored log
 * @param files the content of every other table's file, by its name in {@code config/}
 */
public record BackupTables(ReplicaTables core, Map<String, String> files) implements JsonBody {

    public BackupTables {
        files = Map.copyOf(files);
    }

    public static BackupTables read(JsonObject in) {
        return new BackupTables(
                ReplicaTables.read(in.requireObject("core")), in.objectOrEmpty("files").toTexts());
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().member("core", core).texts("files", new TreeMap<>(files)).endObject();
    }
}
