package io.apogeemq.common.message;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.zip.CRC32;

/**
 * A message as a broker stored it.
 *
 * <p>The body may still be compressed, see {@link SysFlag}. It is not copied and must not be
 * modified. Source: wire spec, "Message wire record".
 *
 * <p>Threads: immutable, as long as the body is not modified.
 */
public record MessageExt(
        String topic,
        int queueId,
        long queueOffset, // position in the ConsumeQueue
        long physicalOffset, // position in the CommitLog, in bytes
        int flag, // application-defined
        int sysFlag,
        long bornTimestamp, // milliseconds since 1970, by the producer
        InetSocketAddress bornHost,
        long storeTimestamp, // milliseconds since 1970, by the broker
        InetSocketAddress storeHost,
        int reconsumeTimes,
        long preparedTransactionOffset,
        int bodyCrc,
        byte[] body,
        MessageProperties properties,
        int storedBytes) { // length of the whole record

    /**
     * In place of the checksum: it is calculated when somebody asks. A message of a packed batch has
     * none of its own, and the batch's was verified. Real checksums are not negative.
     */
    static final int CRC_OF_BODY = 0x8A7C4ED1;

    public MessageExt {
        requireNonNull(topic, "topic");
        requireNonNull(bornHost, "bornHost");
        requireNonNull(storeHost, "storeHost");
        requireNonNull(body, "body");
        requireNonNull(properties, "properties");
    }

    @Override
    public int bodyCrc() {
        return bodyCrc == CRC_OF_BODY ? crcOf(body) : bodyCrc;
    }

    /** The id shown to users: the producer's unique key, else the offset id. */
    public String msgId() {
        Optional<String> uniqueKey = properties.get(PropertyKeys.UNIQUE_KEY);
        return uniqueKey.isPresent() ? uniqueKey.get() : offsetMsgId();
    }

    /** The offset id: broker address and physical offset. */
    public String offsetMsgId() {
        return MessageId.text(
                storeHost.getAddress().getAddress(), storeHost.getPort(), physicalOffset);
    }

    /** The topic that it was sent to, while a broker keeps it in an internal one; otherwise {@link #topic}. */
    public String addressedTopic() {
        return TopicName.PARKING.contains(topic)
                ? properties.getOr(PropertyKeys.REAL_TOPIC, topic)
                : topic;
    }

    /**
     * The queue that a consumer has got it from, in which {@link #queueOffset} counts. That may be a light queue, or one of
     * a retry topic. Empty for a message that was looked up.
     */
    public Optional<MessageQueue> queue() {
        return Optional.ofNullable(properties.queueOrNull());
    }

    /** A copy that knows its {@link #queue}. */
    public MessageExt receivedFrom(MessageQueue queue) {
        return with(topic, queueId, sysFlag, body, properties.from(queue), reconsumeTimes);
    }

    /** See {@link Message.Builder#messageGroup}. */
    public Optional<String> messageGroup() {
        return property(PropertyKeys.SHARDING_KEY);
    }

    public Optional<String> tags() {
        return properties.get(PropertyKeys.TAGS);
    }

    /** The channel inside its topic that it was sent to. */
    public Optional<String> liteTopic() {
        return properties.get(PropertyKeys.LITE_TOPIC);
    }

    /** As its producer has set it, also if the topic has fewer levels. */
    public OptionalInt priority() {
        return Priority.of(properties);
    }

    public List<String> keys() {
        return Message.splitKeys(properties.getOr(PropertyKeys.KEYS, ""));
    }

    public Optional<String> property(String name) {
        return properties.get(name);
    }

    public TransactionType transactionType() {
        return SysFlag.transactionType(sysFlag);
    }

    public boolean isCompressed() {
        return SysFlag.isCompressed(sysFlag);
    }

    /**
     * Whether this is a whole batch of a packed topic. Consumers get single messages, and a batch
     * only if it is damaged and can't be unpacked.
     */
    public boolean isPacked() {
        return SysFlag.needsUnwrap(sysFlag);
    }

    /** Whether the body matches its checksum; false once it is decompressed. */
    public boolean hasIntactBody() {
        return bodyCrc == CRC_OF_BODY || crcOf(body) == bodyCrc;
    }

    /** The body checksum of a record: CRC-32 without the sign bit, 0 for an empty body. */
    public static int crcOf(byte[] body) {
        return crcOf(body, body.length);
    }

    static int crcOf(byte[] body, int length) {
        if (length == 0) {
            return 0;
        }
        CRC32 crc = new CRC32();
        crc.update(body, 0, length);
        return (int) (crc.getValue() & 0x7FFFFFFF);
    }

    /** A copy with the decompressed body and without compression flags. */
    public MessageExt withPlainBody(byte[] plainBody) {
        return with(
                topic,
                queueId,
                SysFlag.withoutCompression(sysFlag),
                plainBody,
                properties,
                reconsumeTimes);
    }

    /**
     * The message for sending it on: with its id, body, flag, tags, keys, priority and the application's
     * properties, but without its delay, transaction and retries. A request can still be answered.
     *
     * <p>If it returns to the topic that it came from, {@code RETRY_TOPIC} says so. Otherwise a topic
     * that de-duplicates would drop it as a repeat. Only there does it keep its lite topic.
     *
     * @throws IllegalStateException if the body is still compressed
     */
    public Message toMessage(String newTopic) {
        if (isCompressed()) {
            throw new IllegalStateException(
                    "message '"
                            + msgId()
                            + "' is still compressed: raise the consumer's maxBodyBytes, or use withPlainBody");
        }
        boolean returns =
                newTopic.equals(topic)
                        || newTopic.equals(properties.getOr(PropertyKeys.RETRY_TOPIC, ""));
        MessageProperties.Builder kept = properties.toBuilder();
        properties.forEach(
                (name, value) -> {
                    if (!PropertyKeys.Trait.SENT_ON.isOf(name)
                            && !(returns && PropertyKeys.Trait.OF_TOPIC.isOf(name))) {
                        kept.remove(name);
                    }
                });
        if (messageGroup().isPresent()) {
            kept.remove(PropertyKeys.PRIORITY); // order wins, and a producer refuses both
        }
        if (returns) {
            kept.put(PropertyKeys.RETRY_TOPIC, newTopic);
        }
        return Message.builder(newTopic).flag(flag).body(body).build().withProperties(kept.build());
    }

    public MessageExt withTopic(String newTopic) {
        return with(newTopic, queueId, sysFlag, body, properties, reconsumeTimes);
    }

    public MessageExt withQueue(String newTopic, int newQueueId) {
        return with(newTopic, newQueueId, sysFlag, body, properties, reconsumeTimes);
    }

    public MessageExt withQueueOffset(long newQueueOffset) {
        return new MessageExt(
                topic,
                queueId,
                newQueueOffset,
                physicalOffset,
                flag,
                sysFlag,
                bornTimestamp,
                bornHost,
                storeTimestamp,
                storeHost,
                reconsumeTimes,
                preparedTransactionOffset,
                bodyCrc,
                body,
                properties,
                storedBytes);
    }

    public MessageExt withProperties(MessageProperties newProperties) {
        MessageProperties located = queue().map(newProperties::from).orElse(newProperties);
        return with(topic, queueId, sysFlag, body, located, reconsumeTimes);
    }

    /** A copy with this number of earlier deliveries. */
    public MessageExt withReconsumeTimes(int newReconsumeTimes) {
        return with(topic, queueId, sysFlag, body, properties, newReconsumeTimes);
    }

    private MessageExt with(
            String newTopic,
            int newQueueId,
            int newSysFlag,
            byte[] newBody,
            MessageProperties newProperties,
            int newReconsumeTimes) {
        return new MessageExt(
                newTopic,
                newQueueId,
                queueOffset,
                physicalOffset,
                flag,
                newSysFlag,
                bornTimestamp,
                bornHost,
                storeTimestamp,
                storeHost,
                newReconsumeTimes,
                preparedTransactionOffset,
                bodyCrc,
                newBody,
                newProperties,
                storedBytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MessageExt that
                && topic.equals(that.topic)
                && queueId == that.queueId
                && queueOffset == that.queueOffset
                && physicalOffset == that.physicalOffset
                && flag == that.flag
                && sysFlag == that.sysFlag
                && bornTimestamp == that.bornTimestamp
                && bornHost.equals(that.bornHost)
                && storeTimestamp == that.storeTimestamp
                && storeHost.equals(that.storeHost)
                && reconsumeTimes == that.reconsumeTimes
                && preparedTransactionOffset == that.preparedTransactionOffset
                && bodyCrc() == that.bodyCrc()
                && Arrays.equals(body, that.body)
                && properties.equals(that.properties)
                && storedBytes == that.storedBytes;
    }

    @Override
    public int hashCode() {
        return Objects.hash(topic, queueId, queueOffset, physicalOffset, storeHost);
    }

    /** Omits the body, which may be large or secret. */
    @Override
    public String toString() {
        return "MessageExt[topic="
                + topic
                + ", queueId="
                + queueId
                + ", queueOffset="
                + queueOffset
                + ", physicalOffset="
                + physicalOffset
                + ", msgId="
                + msgId()
                + ", bodyBytes="
                + body.length
                + ']';
    }
}
