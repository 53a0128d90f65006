package io.apogeemq.client.producer;

import io.apogeemq.client.error.InvalidMessageException;
import io.apogeemq.client.error.MessageTooLargeException;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import java.util.List;
import java.util.Optional;

/** Validates messages before sending, to save a round trip. */
final class MessageChecks {

    private MessageChecks() {}

    /** Throws if the message can't be sent to its topic. */
    static void check(Message message, int maxBytes) {
        checkTopic(message.topic());
        checkBody(message, maxBytes);
    }

    /** Throws if the broker would drop the message's priority. */
    static void checkPriority(Message message) {
        MessageProperties properties = message.properties();
        if (properties.has(PropertyKeys.PRIORITY)
                && (hasToWait(properties) || properties.has(PropertyKeys.SHARDING_KEY))) {
            throw new InvalidMessageException(
                    "message to topic '"
                            + message.topic()
                            + "' has a priority, and also a delay, a transaction or a message group; brokers would ignore the priority, so leave one out");
        }
    }

    /** Throws if the message has no body, or one that is too large. */
    static void checkBody(Message message, int maxBytes) {
        if (message.body().length == 0) {
            throw new InvalidMessageException(
                    "message to topic '"
                            + message.topic()
                            + "' has an empty body, which brokers do not store; put at least one byte"
                            + " into it");
        }
        if (message.body().length > maxBytes) {
            throw new MessageTooLargeException(
                    "body of the message to topic '" + message.topic() + "'",
                    message.body().length,
                    maxBytes,
                    "split it, keep it elsewhere and send a reference, or raise maxMessageSize here"
                            + " and at the brokers");
        }
    }

    /** Throws if the messages can't be sent as one batch. */
    static void checkBatch(List<Message> messages, int maxBytes) {
        if (messages.isEmpty()) {
            throw new InvalidMessageException("batch has no message; give it at least one");
        }
        Message first = messages.get(0);
        if (TopicName.isRetry(first.topic())) {
            throw new InvalidMessageException(
                    "batch to retry topic '" + first.topic() + "' cannot be sent; send one by one");
        }
        for (Message message : messages) {
            check(message, maxBytes);
            if (!message.topic().equals(first.topic())) {
                throw new InvalidMessageException(
                        "batch has messages to topic '"
                                + first.topic()
                                + "' and to topic '"
                                + message.topic()
                                + "'; send one batch for each topic");
            }
            if (message.isWaitStoreOk() != first.isWaitStoreOk()) {
                throw new InvalidMessageException(
                        "batch to topic '"
                                + first.topic()
                                + "' has messages with waitStoreOk true and false; send one batch"
                                + " for each");
            }
            if (message.priority().isPresent() || message.liteTopic().isPresent()) {
                throw new InvalidMessageException(
                        "batch to topic '"
                                + first.topic()
                                + "' has a message with a priority or a lite topic; send it alone");
            }
            if (hasToWait(message.properties())) {
                throw new InvalidMessageException(
                        "batch to topic '"
                                + first.topic()
                                + "' has a delayed or transactional message; send it alone");
            }
        }
    }

    /** Not true of a received message that has its delay or transaction behind it. */
    private static boolean hasToWait(MessageProperties properties) {
        return (isDelayed(properties) || properties.has(PropertyKeys.TRANSACTION_PREPARED))
                && !properties.has(PropertyKeys.REAL_TOPIC)
                && !properties.has(PropertyKeys.TRANSACTION_ID);
    }

    /** Throws if the encoded properties don't fit into a record. */
    static void checkProperties(String topic, String text) {
        if (text.length() * 3L <= MessageProperties.MAX_BYTES) {
            return; // fits with any characters
        }
        int bytes = utf8Length(text);
        if (bytes > MessageProperties.MAX_BYTES) {
            throw new MessageTooLargeException(
                    "properties of the message to topic '" + topic + "' with those the client adds",
                    bytes,
                    MessageProperties.MAX_BYTES,
                    "move large values to the body");
        }
    }

    static void checkTopic(String topic) {
        Optional<String> problem = TopicName.problem(topic);
        if (problem.isPresent()) {
            throw new InvalidMessageException("topic cannot be sent to: " + problem.get());
        }
        if (!TopicName.isSendable(topic)) {
            throw new InvalidMessageException(
                    "topic '" + topic + "' is reserved for brokers; use another topic");
        }
    }

    static boolean isDelayed(MessageProperties properties) {
        return properties.has(PropertyKeys.DELAY)
                || properties.has(PropertyKeys.TIMER_DELAY_SEC)
                || properties.has(PropertyKeys.TIMER_DELAY_MS)
                || properties.has(PropertyKeys.TIMER_DELIVER_MS);
    }

    private static int utf8Length(String text) {
        int bytes = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < 0x80) {
                bytes++;
            } else if (c < 0x800) {
                bytes += 2;
            } else {
                bytes += Character.isSurrogate(c) ? 2 : 3;
            }
        }
        return bytes;
    }
}
