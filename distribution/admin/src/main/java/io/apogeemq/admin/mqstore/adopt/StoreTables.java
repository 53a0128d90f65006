package io.apogeemq.admin.mqstore.adopt;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.json.WireJsonException;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupTable;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The tables of one broker, as files in a folder. Three have RocketMQ's names and format, so an export
 * of its own tool can be read too. Immutable.
 *
 * @param ends absent in RocketMQ's export
 * @param millis when the export was made
 */
public record StoreTables(
        TopicConfigTable topics,
        SubscriptionGroupTable groups,
        ConsumerOffsetTable offsets,
        Optional<QueueEnds> ends,
        long millis) {
    private static final String TOPICS = "topics.json";
    private static final String GROUPS = "subscriptionGroup.json";
    private static final String OFFSETS = "consumerOffset.json";
    private static final String ENDS = "queues.json";

    /** Asks a running broker, and returns the content of each file by its name. */
    public static Map<String, JsonBody> export(Cluster cluster, String address) {
        BrokerContents broker = cluster.contents(address);
        QueueEnds ends =
                QueueEnds.of(cluster, address); // first: the tables know all below its mark
        Map<String, JsonBody> files = new LinkedHashMap<>();
        files.put(TOPICS, broker.topicTable());
        files.put(GROUPS, broker.groupTable());
        files.put(OFFSETS, broker.offsetTable());
        files.put(ENDS, ends);
        return files;
    }

    static StoreTables read(Path folder) throws IOException {
        TopicConfigTable topics =
                read(folder, TOPICS, TopicConfigTable.TOPICS, TopicConfigTable::read);
        if (topics.topics().isEmpty()) { // every broker has topics of its own
            throw new CommandFailed(
                    "'" + folder.resolve(TOPICS) + "' has no topics; export the tables again");
        }
        var groups = read(folder, GROUPS, "subscriptionGroupTable", SubscriptionGroupTable::read);
        var offsets = read(folder, OFFSETS, "offsetTable", ConsumerOffsetTable::read);
        if (Files.exists(folder.resolve(ENDS))) {
            QueueEnds ends =
                    read(folder, ENDS, QueueEnds.NEXT_OFFSETS, in -> in.as(QueueEnds.class));
            return new StoreTables(topics, groups, offsets, Optional.of(ends), ends.millis());
        }
        long oldest = Long.MAX_VALUE;
        for (String name : new String[] {TOPICS, GROUPS, OFFSETS}) {
            oldest = Math.min(oldest, Files.getLastModifiedTime(folder.resolve(name)).toMillis());
        }
        return new StoreTables(topics, groups, offsets, Optional.empty(), oldest);
    }

    private static <T> T read(
            Path folder, String name, String member, Function<JsonObject, T> reader)
            throws IOException {
        Path file = folder.resolve(name);
        if (!Files.isRegularFile(file)) {
            throw new CommandFailed(
                    "'"
                            + file
                            + "' is missing; 'mqadmin exportMetadata -b BROKER --forStore' writes it");
        }
        try {
            JsonObject json = WireJson.file(Files.readAllBytes(file));
            json.requireObject(member); // any other file would be read as an empty table
            return reader.apply(json);
        } catch (WireJsonException e) {
            throw new CommandFailed(
                    "'"
                            + file
                            + "' can't be read: "
                            + e.getMessage()
                            + "; export the tables again");
        }
    }

    /** Writes the tables where a broker reads them. */
    void writeTo(Path configDir) throws IOException {
        Files.createDirectories(configDir);
        for (var table : Map.of(TOPICS, topics, GROUPS, groups, OFFSETS, offsets).entrySet()) {
            AtomicFile file = new AtomicFile(configDir.resolve(table.getKey()));
            byte[] json = table.getValue().toJson();
            file.replace(json);
            file.replace(json); // or the backup would be a file from before RocksDB
        }
    }
}
