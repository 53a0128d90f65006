package io.apogeemq.remoting.protocol.register;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicFilterType;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.route.TopicQueueMapping;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * The compressed form of a registration.
 *
 * <pre>
 * one zlib stream; all lengths and counts int32, big-endian
 *   length + bytes             data version, JSON
 *   count
 *   per topic: length + bytes  "name readNums writeNums perm filterType attributesJson"
 *   length + bytes             filter servers, JSON array
 *   count                      from broker version 413 on
 *   per item: length + bytes   queue mapping of a static topic, JSON
 * </pre>
 *
 * Source: wire spec, requests-namesrv, section 2. A topic's order and topicSysFlag are not encoded.
 *
 * <p>Decoding uses at most a quarter of the heap, whatever the lengths in the stream say.
 *
 * <p>Threads: one instance per decoded body, confined to its thread.
 */
final class CompressedRegistration {

    /** Maximum heap for one registration. */
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 4;

    private static final int BYTES_PER_TOPIC = 150; // beside its text
    private static final int BYTES_PER_ATTRIBUTE = 120;
    private static final int BYTES_PER_QUEUE = 80; // of a static topic
    private static final int MAX_BLOCK_BYTES = 1 << 20; // such as the settings of one topic
    private static final int FIRST_VERSION_WITH_MAPPINGS = 413;

    private final DataInputStream in;
    private long bytesLeft = MAX_BYTES;

    private CompressedRegistration(DataInputStream in) {
        this.in = in;
    }

    static byte[] write(RegisterBrokerBody body, int version) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(new DeflaterOutputStream(bytes))) {
            TopicConfigTable table = body.topicTable();
            writeBlock(out, table.dataVersion().toJson());
            out.writeInt(table.topics().size());
            for (TopicConfig topic : table.topics().values()) {
                writeBlock(out, topicText(topic).getBytes(StandardCharsets.UTF_8));
            }
            writeBlock(out, filterServers(body.filterServerList()));
            if (version >= FIRST_VERSION_WITH_MAPPINGS) {
                out.writeInt(table.mappings().size());
                for (TopicQueueMapping mapping : table.mappings().values()) {
                    writeBlock(out, mapping.toJson());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("a stream in memory failed to take bytes", e);
        }
        return bytes.toByteArray();
    }

    private static void writeBlock(DataOutputStream out, byte[] block) throws IOException {
        out.writeInt(block.length);
        out.write(block);
    }

    private static String topicText(TopicConfig topic) {
        JsonBody attributes =
                out -> {
                    out.beginObject();
                    topic.attributes().forEach((key, value) -> out.member(key, value));
                    out.endObject();
                };
        return topic.topicName()
                + ' '
                + topic.readQueueNums()
                + ' '
                + topic.writeQueueNums()
                + ' '
                + topic.perm()
                + ' '
                + topic.topicFilterType().name()
                + ' '
                + WireJson.text(attributes);
    }

    private static byte[] filterServers(List<String> servers) {
        JsonBody array =
                out -> {
                    out.beginArray();
                    servers.forEach(server -> out.value(server));
                    out.endArray();
                };
        return array.toJson();
    }

    static RegisterBrokerBody read(byte[] body, int version) {
        // Closed, because an inflater holds native memory.
        try (DataInputStream in =
                new DataInputStream(new InflaterInputStream(new ByteArrayInputStream(body)))) {
            return new CompressedRegistration(in).read(version);
        } catch (IOException e) {
            throw new MqException(
                    ErrorCategory.CALLER,
                    "compressed registration of " + body.length + " bytes ends early or is damaged",
                    e);
        }
    }

    private RegisterBrokerBody read(int version) throws IOException {
        DataVersion dataVersion = WireJson.read(readBlock(), DataVersion.class);
        Map<String, TopicConfig> topics = new LinkedHashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            take(BYTES_PER_TOPIC);
            TopicConfig topic = parseTopic(new String(readBlock(), StandardCharsets.UTF_8));
            take(BYTES_PER_ATTRIBUTE * topic.attributes().size());
            topics.put(topic.topicName(), topic);
        }
        List<String> filterServers = WireJson.array(readBlock()).toStrings();
        Map<String, TopicQueueMapping> mappings = new LinkedHashMap<>();
        int mappingCount = version >= FIRST_VERSION_WITH_MAPPINGS ? readIntOrZero() : 0;
        for (int left = mappingCount; left > 0; left--) {
            TopicQueueMapping mapping = WireJson.read(readBlock(), TopicQueueMapping.class);
            take(BYTES_PER_QUEUE * mapping.currIdMap().size());
            mappings.put(mapping.topic(), mapping);
        }
        in.read(); // detects a missing end or a wrong checksum
        return new RegisterBrokerBody(
                new TopicConfigTable(dataVersion, topics, DataVersion.NONE, mappings),
                filterServers);
    }

    private int readIntOrZero() throws IOException {
        int first = in.read();
        return first < 0 ? 0 : first << 24 | in.readUnsignedByte() << 16 | in.readUnsignedShort();
    }

    private byte[] readBlock() throws IOException {
        int length = in.readInt();
        if (length < 0 || length > MAX_BLOCK_BYTES) {
            throw problem("has a part of " + length + " bytes; at most " + MAX_BLOCK_BYTES);
        }
        take(length);
        byte[] block = in.readNBytes(length); // allocates as the bytes arrive
        if (block.length < length) {
            throw new EOFException();
        }
        return block;
    }

    private void take(int bytes) {
        bytesLeft -= bytes;
        if (bytesLeft < 0) {
            throw problem(
                    "takes more than "
                            + (MAX_BYTES >> 20)
                            + " MiB to read, a quarter of the heap; raise it (-Xmx)");
        }
    }

    private static TopicConfig parseTopic(String text) {
        String[] parts = text.split(" ", 6);
        if (parts.length < 5) {
            throw problem("describes a topic as '" + text + "', which needs five parts");
        }
        try {
            return TopicConfig.of(
                            parts[0],
                            Integer.parseInt(parts[1]),
                            Integer.parseInt(parts[2]),
                            Integer.parseInt(parts[3]))
                    .withTopicFilterType(TopicFilterType.parse(parts[4]))
                    .withAttributes(attributes(parts));
        } catch (NumberFormatException e) {
            throw problem("describes a topic as '" + text + "', where a number is wrong");
        }
    }

    private static Map<String, String> attributes(String[] parts) {
        boolean hasThem = parts.length == 6 && !parts[5].isBlank();
        return hasThem ? WireJson.object(parts[5]).toTexts() : Map.of();
    }

    private static MqException problem(String problem) {
        return new MqException(ErrorCategory.CALLER, "compressed registration " + problem);
    }
}
