package io.apogeemq.broker.group;

import io.apogeemq.common.access.IpAddress;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What outlasts the connection of a {@link TransactionSender}, and the role of its broker. */
record SenderNote(
        InetSocketAddress address,
        String user,
        String clientId,
        boolean isRelayed,
        long firstOffset,
        Map<String, Set<String>> topicsByGroup)
        implements JsonBody {

    static SenderNote read(JsonObject in) {
        return new SenderNote(
                new InetSocketAddress(
                        IpAddress.parse(in.requireString("host")).toInetAddress(),
                        in.requireInt("port")),
                in.requireString("user"),
                in.requireString("clientId"),
                in.booleanOr("relayed", false),
                in.requireLong("firstOffset"),
                in.requireObject("topics")
                        .toMap(JsonValue::asString, it -> Set.copyOf(it.asArray().toStrings())));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("clientId", clientId)
                .member("firstOffset", firstOffset)
                .member("host", IpAddress.of(address.getAddress()).toString())
                .member("port", address.getPort())
                .member("relayed", isRelayed)
                .name("topics")
                .beginObject();
        new TreeMap<>(topicsByGroup)
                .forEach((group, topics) -> out.strings(group, new TreeSet<>(topics)));
        out.endObject().member("user", user).endObject();
    }
}
