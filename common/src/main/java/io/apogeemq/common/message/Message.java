package io.apogeemq.common.message;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.topic.LightQueueName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * A message to be sent.
 *
 * <p>The body is not copied and must not be modified afterwards. Topic, sizes and delay are
 * validated by the producer and the broker.
 *
 * <p>Threads: immutable, as long as the body is not modified.
 */
public final class Message {
    private static final String KEY_SEPARATOR = " ";

    private final String topic;
    private final int flag;
    private final byte[] body;
    private final MessageProperties properties;

    private Message(String topic, int flag, byte[] body, MessageProperties properties) {
        this.topic = topic;
        this.flag = flag;
        this.body = body;
        this.properties = properties;
    }

    public static Message of(String topic, byte[] body) {
        requireNonNull(topic, "topic");
        requireNonNull(body, "body");
        return new Message(topic, 0, body, MessageProperties.EMPTY);
    }

    public static Builder builder(String topic) {
        return new Builder(topic);
    }

    public String topic() {
        return topic;
    }

    /** An application-defined number, stored unchanged. */
    public int flag() {
        return flag;
    }

    public byte[] body() {
        return body;
    }

    /** All properties, including reserved ones. */
    public MessageProperties properties() {
        return properties;
    }

    public Optional<String> property(String name) {
        return properties.get(name);
    }

    /** The application's own properties. */
    public Map<String, String> userProperties() {
        Map<String, String> user = new LinkedHashMap<>(properties.asMap());
        user.keySet().removeIf(PropertyKeys::isReserved);
        return user;
    }

    /** See {@link Builder#messageGroup}. */
    public Optional<String> messageGroup() {
        return property(PropertyKeys.SHARDING_KEY);
    }

    public Optional<String> tags() {
        return properties.get(PropertyKeys.TAGS);
    }

    public List<String> keys() {
        return splitKeys(properties.getOr(PropertyKeys.KEYS, ""));
    }

    /** The delay level; 0 if not delayed. */
    public int delayLevel() {
        String level = properties.getOr(PropertyKeys.DELAY, "0");
        return Integer.parseInt(level);
    }

    /** See {@link Builder#liteTopic}. */
    public Optional<String> liteTopic() {
        return properties.get(PropertyKeys.LITE_TOPIC);
    }

    /** See {@link Builder#priority}. */
    public OptionalInt priority() {
        return Priority.of(properties);
    }

    /** Whether the send waits for the configured flush and replication. */
    public boolean isWaitStoreOk() {
        return !"false".equals(properties.getOr(PropertyKeys.WAIT, "true"));
    }

    /** A copy with other properties; for clients that add to a message. */
    public Message withProperties(MessageProperties newProperties) {
        return new Message(topic, flag, body, requireNonNull(newProperties, "newProperties"));
    }

    public Message withTopic(String newTopic) {
        return new Message(requireNonNull(newTopic, "newTopic"), flag, body, properties);
    }

    /** The single keys of a {@code KEYS} property. */
    public static List<String> splitKeys(String text) {
        List<String> keys = new ArrayList<>();
        for (String key : text.split(KEY_SEPARATOR, -1)) {
            if (!key.isEmpty()) {
                keys.add(key);
            }
        }
        return List.copyOf(keys);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Message that
                && topic.equals(that.topic)
                && flag == that.flag
                && Arrays.equals(body, that.body)
                && properties.equals(that.properties);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * topic.hashCode() + properties.hashCode()) + Arrays.hashCode(body);
    }

    /** Omits the body, which may be large or secret. */
    @Override
    public String toString() {
        return "Message[topic="
                + topic
                + ", flag="
                + flag
                + ", properties="
                + properties
                + ", bodyBytes="
                + body.length
                + ']';
    }

    /** Builds a message. Threads: confined to its creator. */
    public static final class Builder {
        private static final List<String> DELAYS =
                List.of(
                        PropertyKeys.DELAY,
                        PropertyKeys.TIMER_DELAY_MS,
                        PropertyKeys.TIMER_DELIVER_MS);

        private final String topic;
        private final MessageProperties.Builder properties = MessageProperties.builder();
        private int flag;
        private byte[] body = new byte[0];

        private Builder(String topic) {
            this.topic = requireNonNull(topic, "topic");
        }

        public Builder body(byte[] bytes) {
            body = requireNonNull(bytes, "bytes");
            return this;
        }

        /** The body as UTF-8. */
        public Builder body(String text) {
            return body(text.getBytes(StandardCharsets.UTF_8));
        }

        public Builder tags(String tags) {
            properties.put(PropertyKeys.TAGS, tags);
            return this;
        }

        public Builder keys(String... keys) {
            return keys(Arrays.asList(keys));
        }

        public Builder keys(Collection<String> keys) {
            properties.put(PropertyKeys.KEYS, String.join(KEY_SEPARATOR, keys));
            return this;
        }

        /**
         * Sets the key by which a group with {@code order=key} keeps messages in order. Without a selector it also
         * chooses the queue, as it does for the gRPC SDKs.
         */
        public Builder messageGroup(String key) {
            properties.put(PropertyKeys.SHARDING_KEY, key);
            return this;
        }

        public Builder flag(int value) {
            flag = value;
            return this;
        }

        /**
         * Delays delivery by a level, 1 to 18 unless the broker defines others: 1, 5, 10, 30 seconds,
         * 1 to 10, 20, 30 minutes, 1, 2 hours. A message has one delay: the last one set.
         */
        public Builder delayLevel(int level) {
            return delay(PropertyKeys.DELAY, level);
        }

        /** Delays delivery from the time the broker receives the message; replaces other delays. */
        public Builder deliverAfter(Duration delay) {
            return delay(PropertyKeys.TIMER_DELAY_MS, TimeUnit.MILLISECONDS.convert(delay));
        }

        /** Delivers at this time, at once if it is over; replaces other delays. */
        public Builder deliverAt(Instant time) {
            return delay(PropertyKeys.TIMER_DELIVER_MS, time.toEpochMilli());
        }

        private Builder delay(String property, long value) {
            DELAYS.forEach(properties::remove);
            properties.put(property, Long.toString(value));
            return this;
        }

        /**
         * Puts the message into the queue of this number, or into the last one. In a topic with {@code
         * message.type=PRIORITY}, consumers that pop get higher priorities first. Such a message can't be delayed,
         * transactional or part of a batch.
         *
         * @throws IllegalArgumentException if it is negative
         */
        public Builder priority(int priority) {
            if (priority < 0) {
                throw new IllegalArgumentException(
                        "priority '" + priority + "' is negative; use 0 or more");
            }
            properties.put(PropertyKeys.PRIORITY, Integer.toString(priority));
            return this;
        }

        /**
         * Sends the message to a lite topic: an ordered channel inside its topic, which its first message creates. Such
         * a message can't be delayed, transactional or part of a batch.
         *
         * @throws IllegalArgumentException unless the name has 1 to 64 letters, digits, '-' and '_'
         */
        public Builder liteTopic(String name) {
            LightQueueName.channelProblem(name)
                    .ifPresent(
                            problem -> {
                                throw new IllegalArgumentException(problem);
                            });
            properties.put(PropertyKeys.LITE_TOPIC, name);
            return this;
        }

        /**
         * Also enters the message in these light queues. Without a selector it goes to the first broker of its topic, by
         * name. Such a message can't be delayed, transactional or part of a batch.
         *
         * @throws IllegalArgumentException if a name is invalid; each begins with {@code %LMQ%}
         */
        public Builder lightQueues(String... names) {
            for (String name : names) {
                LightQueueName.problem(name)
                        .ifPresent(
                                problem -> {
                                    throw new IllegalArgumentException(problem);
                                });
            }
            properties.put(PropertyKeys.INNER_MULTI_DISPATCH, String.join(",", names));
            return this;
        }

        /** See {@link Message#isWaitStoreOk()}. */
        public Builder waitStoreOk(boolean wait) {
            properties.put(PropertyKeys.WAIT, Boolean.toString(wait));
            return this;
        }

        /**
         * Sets an application property.
         *
         * @throws IllegalArgumentException if the name is reserved, or the name or value cannot
         *     be encoded
         */
        public Builder property(String name, String value) {
            if (name.equals(PropertyKeys.INNER_MULTI_DISPATCH)) {
                return lightQueues(value.split(",", -1));
            }
            // Users of RocketMQ, and the input of our tools, may name a priority as this property.
            if (PropertyKeys.isReserved(name) && !name.equals(PropertyKeys.PRIORITY)) {
                throw new IllegalArgumentException(
                        "property '" + name + "' is reserved by the system; use another name");
            }
            properties.put(name, value);
            return this;
        }

        public Message build() {
            return new Message(topic, flag, body, properties.build());
        }
    }
}
