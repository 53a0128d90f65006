package io.apogeemq.admin.cli.pipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.admin.output.StrictText;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.json.WireJsonException;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The JSON object that {@code consume} writes for a message, and {@code produce} reads.
 *
 * <p>Errors: {@link IllegalArgumentException} for a line that is no such object.
 */
final class MessageLine {
    private static final List<String> SENT =
            List.of(
                    "body",
                    "bodyBase64",
                    "tag",
                    "keys",
                    "properties",
                    "messageGroup",
                    "liteTopic",
                    "priority",
                    "flag");

    /** These describe the original. A copy with its id would be dropped as a repeat. */
    private static final Set<String> IGNORED =
            Set.of(
                    "topic",
                    "originTopic",
                    "brokerName",
                    "queueId",
                    "queueOffset",
                    "msgId",
                    "bornTime",
                    "storeTime");

    /** The protocol's reader takes such an object for none. */
    private static final Pattern REFERENCE = Pattern.compile("\\{\\s*\"\\$ref\"");

    private MessageLine() {}

    static void write(JsonOut json, String brokerName, MessageExt message, byte[] body) {
        json.beginObject()
                .member("topic", message.topic())
                .memberUnlessEmpty(
                        "originTopic", message.property(PropertyKeys.RETRY_TOPIC).orElse(""))
                .member("brokerName", brokerName)
                .member("queueId", message.queueId())
                .member("queueOffset", message.queueOffset())
                .member("msgId", message.msgId())
                .member("bornTime", message.bornTimestamp())
                .member("storeTime", message.storeTimestamp())
                .memberUnlessEmpty("tag", message.tags().orElse(""))
                .strings("keys", message.keys())
                .memberUnlessEmpty("messageGroup", message.messageGroup().orElse(""))
                .memberUnlessEmpty("liteTopic", message.liteTopic().orElse(""));
        if (message.messageGroup().isEmpty()) { // a producer refuses both
            message.priority().ifPresent(it -> json.member("priority", it));
        }
        if (message.flag() != 0) {
            json.member("flag", message.flag());
        }
        json.texts("properties", userProperties(message));
        Optional<String> text = hasControlBytes(body) ? Optional.empty() : StrictText.decode(body);
        if (text.isPresent()) {
            json.member("body", text.get());
        } else {
            json.member("bodyBase64", Base64.getEncoder().encodeToString(body));
        }
        json.endObject();
    }

    private static Map<String, String> userProperties(MessageExt message) {
        Map<String, String> own = new HashMap<>();
        message.properties().forEach(own::put);
        own.keySet()
                .removeIf(it -> PropertyKeys.isReserved(it) || it.equals(PropertyKeys.LITE_TOPIC));
        return own;
    }

    private static boolean hasControlBytes(byte[] body) {
        for (byte b : body) {
            if (b == 0x7F || (b >= 0 && b < ' ' && b != '\t' && b != '\n' && b != '\r')) {
                return true;
            }
        }
        return false;
    }

    /**
     * @param source empty unless the line names its broker and queue
     * @param originTopic that of a dead letter or retry which is put back, or else empty
     */
    record Read(Message.Builder message, Optional<SourceQueue> source, String originTopic) {}

    static Read read(String topic, String line) {
        JsonObject object;
        try {
            object = WireJson.object(line);
        } catch (WireJsonException e) {
            throw new IllegalArgumentException(
                    "it is not one JSON object (%s); 'jq -c' writes one a line"
                            .formatted(e.getMessage()),
                    e);
        }
        Message.Builder message = Message.builder(topic);
        Optional<SourceQueue> source;
        String origin = "";
        try {
            Map<String, JsonValue> members = members(object);
            members.forEach((name, value) -> set(message, name, value));
            source = source(members.get("brokerName"), members.get("queueId"));
            if (GroupName.ofRetryOrDeadLetterTopic(topic).isPresent()
                    && members.containsKey("originTopic")) {
                origin = text("originTopic", members.get("originTopic"));
            }
        } catch (WireJsonException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        if (object.has("body") == object.has("bodyBase64")) {
            throw new IllegalArgumentException("it needs either 'body' or 'bodyBase64'");
        }
        if (!object.has("properties") && REFERENCE.matcher(line).find()) {
            throw new IllegalArgumentException(
                    "'$ref' can't be the only property; add another, or use --property");
        }
        return new Read(message, source, origin);
    }

    /** Lines from elsewhere may have anything under these names, or nothing. */
    private static Optional<SourceQueue> source(JsonValue broker, JsonValue queue) {
        boolean isQueue =
                broker != null
                        && broker.isString()
                        && queue != null
                        && !queue.isStructure()
                        && queue.asString().matches("\\d{1,9}");
        return isQueue
                ? Optional.of(
                        new SourceQueue(broker.asString(), Integer.parseInt(queue.asString())))
                : Optional.empty();
    }

    private static Map<String, JsonValue> members(JsonObject object) {
        Map<String, JsonValue> members = new LinkedHashMap<>();
        for (JsonObject.Entry entry : object.entries()) {
            String name = text("a name", entry.key());
            if (members.put(name, entry.value()) != null) {
                throw new IllegalArgumentException("it has '" + name + "' twice");
            }
        }
        return members;
    }

    private static void set(Message.Builder message, String name, JsonValue value) {
        switch (name) {
            case "body" -> message.body(text(name, value));
            case "bodyBase64" -> message.body(base64(text(name, value)));
            case "tag" -> unlessEmpty(word(name, value), message::tags);
            case "keys" -> unlessEmpty(keys(value), message::keys);
            case "messageGroup" -> unlessEmpty(word(name, value), message::messageGroup);
            case "liteTopic" -> unlessEmpty(word(name, value), message::liteTopic);
            case "priority" -> message.priority(value.asInt());
            case "flag" -> message.flag(value.asInt());
            case "properties" ->
                    members(value.asObject())
                            .forEach((key, it) -> message.property(key, word(key, it)));
            default -> requireIgnored(name);
        }
    }

    private static void requireIgnored(String name) {
        if (!IGNORED.contains(name)) {
            throw new IllegalArgumentException(
                    "'%s' is none of the fields %s; without --input json, each line is a body"
                            .formatted(name, String.join(", ", SENT)));
        }
    }

    private static void unlessEmpty(String value, Consumer<String> setter) {
        if (!value.isEmpty()) {
            setter.accept(value);
        }
    }

    private static String keys(JsonValue value) {
        return value.isStructure()
                ? joinKeys(value.asArray().toList(it -> word("keys", it)))
                : word("keys", value);
    }

    static String joinKeys(List<String> keys) {
        for (String key : keys) {
            if (key.isEmpty() || key.contains(" ")) {
                throw new IllegalArgumentException(
                        "key '" + key + "' must be one word, since blanks separate keys");
            }
        }
        return String.join(" ", keys);
    }

    private static byte[] base64(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'bodyBase64' is not Base64: " + e.getMessage(), e);
        }
    }

    /** Also takes what has only one spelling as text. A fraction has many. */
    private static String word(String name, JsonValue value) {
        boolean isExact =
                !value.isString()
                        && !value.isStructure()
                        && value.asString().matches("-?\\d+|true|false");
        return isExact ? value.asString() : text(name, value);
    }

    private static String text(String name, JsonValue value) {
        if (!value.isString()) {
            throw new IllegalArgumentException(
                    "'" + name + "' must be a string; jq's tostring makes one");
        }
        String text = value.asString();
        if (!new String(text.getBytes(UTF_8), UTF_8).equals(text)) {
            throw new IllegalArgumentException(
                    "'" + name + "' has half of a surrogate pair, which UTF-8 can't hold");
        }
        return text;
    }
}
