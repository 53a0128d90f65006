package io.apogeemq.remoting.protocol.register;

import io.apogeemq.common.io.Crc;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Body of REGISTER_BROKER (103): all topics of a broker, or the changed ones.
 *
 * <p>Three forms on the wire: JSON, a zlib stream ({@link CompressedRegistration}), and the bare
 * table of brokers older than version 37. The first byte tells them apart, because some peers send
 * a wrong compression flag in the header.
 *
 * <p>Source: wire spec, requests-namesrv, section 2.
 */
public record RegisterBrokerBody(TopicConfigTable topicTable, List<String> filterServerList)
        implements JsonBody {

    private static final int FIRST_BYTE_OF_ZLIB = 0x78;
    private static final String TABLE = "topicConfigSerializeWrapper";

    public RegisterBrokerBody {
        Objects.requireNonNull(topicTable, "topicTable");
        filterServerList = List.copyOf(filterServerList);
    }

    /** A registration without filter servers, which current brokers don't have. */
    public static RegisterBrokerBody of(TopicConfigTable topicTable) {
        return new RegisterBrokerBody(topicTable, List.of());
    }

    /** Decodes any of the three forms; the version is that of the request. */
    public static RegisterBrokerBody read(byte[] body, int brokerVersion) {
        if (isCompressed(body)) {
            return CompressedRegistration.read(body, brokerVersion);
        }
        Map<String, TopicConfig> topics = new LinkedHashMap<>();
        JsonObject in =
                WireJson.object(
                        body,
                        List.of(TABLE, TopicConfigTable.TOPICS),
                        (name, value) -> {
                            TopicConfig topic = TopicConfigJson.read(value.asObject());
                            topics.put(topic.topicName(), topic);
                        });
        if (in.has(TopicConfigTable.TOPICS)) {
            return of(TopicConfigTable.read(in));
        }
        return new RegisterBrokerBody(
                TopicConfigTable.read(in.objectOrEmpty(TABLE), topics),
                in.arrayOrEmpty("filterServerList").toStrings());
    }

    /** Whether the body is compressed. */
    public static boolean isCompressed(byte[] body) {
        return body.length > 0 && body[0] == FIRST_BYTE_OF_ZLIB;
    }

    /** Encodes the compressed form. */
    public byte[] toCompressed(int ownVersion) {
        return CompressedRegistration.write(this, ownVersion);
    }

    /** The checksum of the body as sent. */
    public static int crc32(byte[] body) {
        return Crc.of(body) & 0x7FFFFFFF;
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .strings("filterServerList", filterServerList)
                .member(TABLE, topicTable)
                .endObject();
    }
}
