package io.apogeemq.grpc.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.ByteString;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.Priority;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.grpc.status.Names;
import io.apogeemq.grpc.status.Refusal;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Predicate;

/**
 * A message of a producer that has passed the checks, with the properties under which remoting clients
 * know its parts. Source: gRPC spec, "SendMessage".
 *
 * @param group of a FIFO message; a delayed one may have one too. Of a lite message, its lite topic
 * @param priority {@link Priority#NONE} unless it is of that type
 * @param properties in their stored form
 * @param isPacked whether the body is still compressed
 */
public record SentMessage(
        String id,
        MessageType type,
        String group,
        int priority,
        long bornMillis,
        String properties,
        ByteString body,
        boolean isPacked) {

    private static final int MAX_ID_CHARS = 128;
    private static final int MAX_GROUP_BYTES = 64;
    private static final int MAX_USER_PROPERTIES = 128;
    private static final int MAX_PROPERTY_BYTES = 16 * 1024;
    private static final long MAX_RECOVERY_SECONDS = 3600;

    /** Reserved names that Apache's proxy lets applications set, and whether a field of the message says the same. */
    private static final Map<String, Predicate<SystemProperties>> SETTABLE =
            Map.of(
                    PropertyKeys.SHARDING_KEY,
                    it -> !it.getMessageGroup().isEmpty(),
                    PropertyKeys.LITE_TOPIC,
                    it -> !it.getLiteTopic().isEmpty(),
                    PropertyKeys.TRACE_CONTEXT,
                    it -> !it.getTraceContext().isBlank(),
                    PropertyKeys.CHECK_IMMUNITY_TIME_IN_SECONDS,
                    SystemProperties::hasOrphanedTransactionRecoveryDuration);

    /**
     * Checks and translates a message.
     *
     * @param sender its address, for a message that names no host
     * @throws Refusal with the code of the part that is wrong
     */
    public static SentMessage of(Message message, String sender, int maxBodyBytes) {
        SystemProperties system = message.getSystemProperties();
        MessageType type = type(system);
        requireBody(message.getBody(), maxBodyBytes);
        StringBuilder properties = new StringBuilder(256);
        addUserProperties(message.getUserPropertiesMap(), system, properties);
        addTagAndKeys(system, properties);
        add(properties, PropertyKeys.UNIQUE_KEY, id(system));
        add(
                properties,
                PropertyKeys.BORN_HOST,
                plain(
                        system.getBornHost().isBlank() ? sender : system.getBornHost(),
                        Code.BAD_REQUEST,
                        "born host"));
        if (!system.getTraceContext().isBlank()) {
            add(
                    properties,
                    PropertyKeys.TRACE_CONTEXT,
                    plain(system.getTraceContext(), Code.BAD_REQUEST, "trace context"));
        }
        addOfType(type, message, properties);
        return new SentMessage(
                system.getMessageId(),
                type,
                type == MessageType.LITE ? system.getLiteTopic() : system.getMessageGroup(),
                system.hasPriority() ? system.getPriority() : Priority.NONE,
                system.hasBornTimestamp()
                        ? Times.millis(system.getBornTimestamp())
                        : System.currentTimeMillis(),
                bounded(properties.toString(), message),
                message.getBody(),
                system.getBodyEncoding() == Encoding.GZIP);
    }

    /** The properties of a batch that begins with this message. Our masters choose its queue by them. */
    public String batchProperties() {
        return priority == Priority.NONE
                ? ""
                : PropertyKeys.PRIORITY + MessageProperties.NAME_END + priority;
    }

    /** The message with its body unpacked. */
    public SentMessage withPlainBody(ByteString plain) {
        requireBody(plain, Integer.MAX_VALUE);
        return new SentMessage(id, type, group, priority, bornMillis, properties, plain, false);
    }

    /** What the message has decides, because SDKs may leave the type out. */
    private static MessageType type(SystemProperties system) {
        MessageType named = system.getMessageType();
        if (named == MessageType.LITE || !system.getLiteTopic().isEmpty()) {

            if (!system.getMessageGroup().isEmpty()
                    || system.hasDeliveryTimestamp()
                    || system.hasPriority()
                    || named == MessageType.TRANSACTION) {
                throw new Refusal(
                        Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                        "a message for a lite topic has no message group, delivery time, priority or transaction");
            }
            Names.liteTopic(system.getLiteTopic());
            return MessageType.LITE;
        }
        boolean isFifo = !system.getMessageGroup().isEmpty() && named != MessageType.DELAY;
        boolean isDelayed = system.hasDeliveryTimestamp();
        boolean isTransactional = named == MessageType.TRANSACTION;
        if (system.hasPriority() || named == MessageType.PRIORITY) {
            requirePriority(
                    system, !system.getMessageGroup().isEmpty() || isDelayed || isTransactional);
            return MessageType.PRIORITY;
        }
        if ((isFifo && isDelayed) || (isTransactional && (isFifo || isDelayed))) {
            throw new Refusal(
                    Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                    "a message has only one of a message group, a delivery time and a transaction");
        }
        if ((named == MessageType.FIFO && !isFifo) || (named == MessageType.DELAY && !isDelayed)) {
            throw new Refusal(
                    Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                    "a message of type "
                            + named
                            + " needs a "
                            + (named == MessageType.FIFO ? "message group" : "delivery time"));
        }
        if (isFifo || isDelayed) {
            return isFifo ? MessageType.FIFO : MessageType.DELAY;
        }
        return isTransactional ? MessageType.TRANSACTION : MessageType.NORMAL;
    }

    private static void requirePriority(SystemProperties system, boolean isOfOtherType) {
        if (isOfOtherType || !system.hasPriority()) {
            throw new Refusal(
                    Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                    "a message of type PRIORITY has a priority, and no message group, delivery time or transaction");
        }
        if (system.getPriority() < 0) {
            throw new Refusal(
                    Code.BAD_REQUEST,
                    "the priority is " + system.getPriority() + ": use 0 or more");
        }
    }

    private static void requireBody(ByteString body, int maxBytes) {
        if (body.isEmpty()) {
            throw new Refusal(
                    Code.MESSAGE_BODY_EMPTY, "the message has no body: send at least one byte");
        }
        if (body.size() > maxBytes) {
            throw new Refusal(
                    Code.MESSAGE_BODY_TOO_LARGE,
                    "the body has "
                            + body.size()
                            + " bytes, at most "
                            + maxBytes
                            + " are allowed: send less, or raise maxMessageSize");
        }
    }

    private static String id(SystemProperties system) {
        String id = system.getMessageId();
        // Recall handles and the index of keys separate ids by spaces.
        if (id.isEmpty() || id.length() > MAX_ID_CHARS || id.indexOf(' ') >= 0) {
            throw new Refusal(
                    Code.ILLEGAL_MESSAGE_ID,
                    "message id "
                            + Refusal.quoted(id)
                            + " must have 1 to "
                            + MAX_ID_CHARS
                            + " characters, and no space");
        }
        return plain(id, Code.ILLEGAL_MESSAGE_ID, "message id");
    }

    /** Whether an application may send a property of this name. */
    static boolean isSettable(String name) {
        return !PropertyKeys.isReserved(name) || SETTABLE.containsKey(name);
    }

    private static void addUserProperties(
            Map<String, String> user, SystemProperties system, StringBuilder properties) {
        if (user.size() > MAX_USER_PROPERTIES) {
            throw new Refusal(
                    Code.MESSAGE_PROPERTIES_TOO_LARGE,
                    "the message has "
                            + user.size()
                            + " properties, at most "
                            + MAX_USER_PROPERTIES
                            + " are allowed");
        }
        for (Map.Entry<String, String> property : user.entrySet()) {
            String name = property.getKey();
            String value = property.getValue();
            if (repeatsField(name, value, system)) {
                continue;
            }
            if (!isSettable(name)) {
                throw new Refusal(
                        Code.ILLEGAL_MESSAGE_PROPERTY_KEY,
                        "property name "
                                + Refusal.quoted(name)
                                + " is reserved for the broker: use another one");
            }
            if (hasControlCharacter(name) || hasControlCharacter(value)) {
                throw new Refusal(
                        Code.ILLEGAL_MESSAGE_PROPERTY_KEY,
                        "property " + Refusal.quoted(name) + " has a control character: encode it");
            }
            // The stored form has no empty name or value.
            boolean isReplaced = SETTABLE.containsKey(name) && SETTABLE.get(name).test(system);
            if (!name.isEmpty() && !value.isEmpty() && !isReplaced) {
                add(properties, name, value);
            }
        }
    }

    /** Spring's starter also copies the headers that gave it these fields into the properties. */
    private static boolean repeatsField(String name, String value, SystemProperties system) {
        return switch (name) {
            case PropertyKeys.KEYS -> value.equals(String.join(" ", system.getKeysList()));
            case PropertyKeys.TAGS -> value.equals(system.getTag());
            default -> false;
        };
    }

    private static void addTagAndKeys(SystemProperties system, StringBuilder properties) {
        String tag = system.getTag();
        if (tag.indexOf('|') >= 0) {
            throw new Refusal(
                    Code.ILLEGAL_MESSAGE_TAG,
                    "tag "
                            + Refusal.quoted(tag)
                            + " must not contain '|', which separates tags in filters");
        }
        if (!tag.isEmpty()) {
            add(properties, PropertyKeys.TAGS, plain(tag, Code.ILLEGAL_MESSAGE_TAG, "tag"));
        }
        StringJoiner keys = new StringJoiner(" ");
        for (String key : system.getKeysList()) {
            if (!key.isEmpty()) {
                keys.add(plain(key, Code.ILLEGAL_MESSAGE_KEY, "key"));
            }
        }
        if (keys.length() > 0) {
            add(properties, PropertyKeys.KEYS, keys.toString());
        }
    }

    private static void addOfType(MessageType type, Message message, StringBuilder properties) {
        SystemProperties system = message.getSystemProperties();
        if (!system.getMessageGroup().isEmpty()) {
            String group =
                    plain(system.getMessageGroup(), Code.ILLEGAL_MESSAGE_GROUP, "message group");
            if (group.getBytes(UTF_8).length > MAX_GROUP_BYTES) {
                throw new Refusal(
                        Code.ILLEGAL_MESSAGE_GROUP,
                        "message group "
                                + Refusal.quoted(group)
                                + " has more than "
                                + MAX_GROUP_BYTES
                                + " bytes");
            }
            add(properties, PropertyKeys.SHARDING_KEY, group);
        }
        if (type == MessageType.PRIORITY) {
            add(properties, PropertyKeys.PRIORITY, Integer.toString(system.getPriority()));
        } else if (type == MessageType.LITE) {
            add(properties, PropertyKeys.LITE_TOPIC, system.getLiteTopic());
        } else if (type == MessageType.DELAY) {
            add(
                    properties,
                    PropertyKeys.TIMER_DELIVER_MS,
                    Long.toString(Times.millis(system.getDeliveryTimestamp())));
        } else if (type == MessageType.TRANSACTION) {
            add(properties, PropertyKeys.TRANSACTION_PREPARED, "true");
            add(properties, PropertyKeys.PRODUCER_GROUP, message.getTopic().getName());
            if (system.hasOrphanedTransactionRecoveryDuration()) {
                add(
                        properties,
                        PropertyKeys.CHECK_IMMUNITY_TIME_IN_SECONDS,
                        Long.toString(recoverySeconds(system)));
            }
        }
    }

    private static long recoverySeconds(SystemProperties system) {
        long seconds = system.getOrphanedTransactionRecoveryDuration().getSeconds();
        if (seconds < 0 || seconds > MAX_RECOVERY_SECONDS) {
            throw new Refusal(
                    Code.BAD_REQUEST,
                    "the time before a transaction is checked is "
                            + seconds
                            + " s: use 0 to "
                            + MAX_RECOVERY_SECONDS);
        }
        return seconds;
    }

    /** The limit is on what the application has set, as in Apache's proxy. */
    private static String bounded(String properties, Message message) {
        if (3L * properties.length() <= MAX_PROPERTY_BYTES) {
            return properties;
        }
        SystemProperties system = message.getSystemProperties();
        long bytes = system.getTagBytes().size();
        for (String key : system.getKeysList()) {
            bytes += key.getBytes(UTF_8).length;
        }
        for (Map.Entry<String, String> property : message.getUserPropertiesMap().entrySet()) {
            bytes += (property.getKey() + property.getValue()).getBytes(UTF_8).length;
        }
        if (bytes > MAX_PROPERTY_BYTES
                || properties.getBytes(UTF_8).length > MessageProperties.MAX_BYTES) {
            throw new Refusal(
                    Code.MESSAGE_PROPERTIES_TOO_LARGE,
                    "properties, tag and keys have more than "
                            + MAX_PROPERTY_BYTES
                            + " bytes: move some into the body");
        }
        return properties;
    }

    /** Control characters separate the stored properties, so one in a text could add any other. */
    private static String plain(String text, Code code, String what) {
        if (text.isBlank() || hasControlCharacter(text)) {
            throw new Refusal(
                    code,
                    what + ' ' + Refusal.quoted(text) + " is blank or has a control character");
        }
        return text;
    }

    private static boolean hasControlCharacter(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) == 0x7F) {
                return true;
            }
        }
        return false;
    }

    private static void add(StringBuilder properties, String name, String value) {
        properties
                .append(name)
                .append(MessageProperties.NAME_END)
                .append(value)
                .append(MessageProperties.VALUE_END);
    }
}
