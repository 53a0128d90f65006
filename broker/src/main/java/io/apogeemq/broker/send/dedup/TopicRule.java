package io.apogeemq.broker.send.dedup;

import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.topic.TopicConfig;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * What makes two messages of one topic the same, and for how long.
 *
 * <pre>
 * message                         identified by
 * with keys, under dedup.by=key   all its keys, as one text
 * half message                    unique id and content: only its own producer can end its transaction
 * any other                       unique id and content
 * </pre>
 *
 * The id alone is not enough: Apache's clients keep it in a message object that the application
 * changes and sends again.
 *
 * <p>Threads: immutable.
 *
 * @param config that the rule was read from
 * @param seed of the fingerprints; differs from topic to topic
 * @param scope the queues besides its own that a message enters, joined by commas; a repeat enters the same
 */
record TopicRule(TopicConfig config, long windowMillis, boolean isByKey, long seed, String scope) {
    private static final byte[] KEYS = PropertyKeys.KEYS.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] UNIQUE_KEY =
            PropertyKeys.UNIQUE_KEY.getBytes(StandardCharsets.US_ASCII);

    /** The topic's rule for the messages of one scope. Hot: most have none. */
    TopicRule within(String queues) {
        return queues.isEmpty()
                ? this
                : new TopicRule(
                        config, windowMillis, isByKey, Fingerprint.of(seed, queues), queues);
    }

    String topic() {
        return config.topicName();
    }

    /** False for a queue that was removed: nobody reads what it still holds. */
    boolean hasQueue(int queueId) {
        return queueId < config.maxQueueNums();
    }

    /** Equal for a message and its repeats; {@link Fingerprint#ABSENT} without id and keys. Hot. */
    long fingerprint(
            byte[] properties,
            int propertiesLength,
            ByteBuffer buffer,
            int bodyOffset,
            int bodyLength,
            boolean isHalf) {
        if (isByKey && !isHalf) {
            long keys = PropertyScanner.find(properties, 0, propertiesLength, KEYS);
            if (keys != PropertyScanner.NOT_FOUND && !isBlank(properties, keys)) {
                return hash(seed, properties, keys);
            }
        }
        long id = PropertyScanner.find(properties, 0, propertiesLength, UNIQUE_KEY);
        if (id == PropertyScanner.NOT_FOUND) {
            return Fingerprint.ABSENT;
        }
        long body = Fingerprint.ofSample(isHalf ? ~seed : seed, buffer, bodyOffset, bodyLength);
        return hash(body, properties, id);
    }

    /** Whether the second message repeats the first. Exact, unlike a fingerprint. */
    boolean isRepeat(Content first, Content second) {
        if (first.isHalf() != second.isHalf() || second.returnsTo(topic())) {
            return false;
        }
        if (isByKey && !second.isHalf() && second.hasKeys()) {
            return first.hasSame(KEYS, second);
        }
        return !second.uniqueKey().isEmpty()
                && first.hasSame(UNIQUE_KEY, second)
                && first.isSameAs(second);
    }

    private static long hash(long seed, byte[] text, long value) {
        return Fingerprint.of(
                seed, text, PropertyScanner.position(value), PropertyScanner.length(value));
    }

    /** Spaces separate keys, so they alone are no key. */
    private static boolean isBlank(byte[] text, long value) {
        int end = PropertyScanner.position(value) + PropertyScanner.length(value);
        for (int at = PropertyScanner.position(value); at < end; at++) {
            if (text[at] != ' ') {
                return false;
            }
        }
        return true;
    }
}
