package io.apogeemq.grpc.message;

import apache.rocketmq.v2.Digest;
import apache.rocketmq.v2.DigestType;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.Priority;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.grpc.call.Client;
import io.netty.util.concurrent.FastThreadLocal;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;

/**
 * Gives stored messages the form that SDKs read. Source: gRPC spec, "ReceiveMessage".
 *
 * <p>Threads: safe for any thread.
 */
public final class DeliveredMessages {
    /** Remoting producers compress before the limit applies, so their bodies may be larger. */
    private static final int MIN_UNPACKED_LIMIT = 16 * 1024 * 1024;

    private static final HexFormat DIGITS = HexFormat.of().withUpperCase();

    /** SDKs spell CRC32 in three ways. */
    private static final FastThreadLocal<MessageDigest> MD5 =
            new FastThreadLocal<>() {
                @Override
                protected MessageDigest initialValue() throws NoSuchAlgorithmException {
                    return MessageDigest.getInstance("MD5");
                }
            };

    private DeliveredMessages() {}

    /** The body as it was before it was compressed; see {@link Bodies}. */
    public static CompletableFuture<ByteString> plainBody(
            Client client, MessageExt stored, int maxMessageBytes) {
        ByteString body = UnsafeByteOperations.unsafeWrap(stored.body());
        return stored.isCompressed()
                ? Bodies.unpack(client, body, Math.max(MIN_UNPACKED_LIMIT, maxMessageBytes))
                : CompletableFuture.completedFuture(body);
    }

    /**
     * @param topic as the client has named it
     * @param system has what belongs to this delivery, such as the receipt
     */
    public static Message of(
            MessageExt stored,
            ByteString plainBody,
            Resource topic,
            SystemProperties.Builder system) {
        return withBody(stored, plainBody, topic, system.setBodyEncoding(Encoding.IDENTITY));
    }

    /** The same with the body still compressed. Apache's proxy calls every format GZIP. */
    public static Message packed(
            MessageExt stored, Resource topic, SystemProperties.Builder system) {
        ByteString body = UnsafeByteOperations.unsafeWrap(stored.body());
        return withBody(stored, body, topic, system.setBodyEncoding(Encoding.GZIP));
    }

    private static Message withBody(
            MessageExt stored, ByteString body, Resource topic, SystemProperties.Builder system) {
        Message.Builder message = Message.newBuilder().setTopic(topic).setBody(body);
        MessageDigest md5 = MD5.get();
        md5.update(body.asReadOnlyByteBuffer());
        system.setMessageId(stored.msgId())
                .setMessageType(type(stored.properties()))
                .setBodyDigest(
                        Digest.newBuilder()
                                .setType(DigestType.MD5)
                                .setChecksum(DIGITS.formatHex(md5.digest())))
                .setBornTimestamp(Times.timestamp(stored.bornTimestamp()))
                .setStoreTimestamp(Times.timestamp(stored.storeTimestamp()))
                .setStoreHost(
                        stored.storeHost().getHostString() + ':' + stored.storeHost().getPort())
                .setQueueId(stored.queueId())
                .setQueueOffset(stored.queueOffset())
                .setDeliveryAttempt(stored.reconsumeTimes() + 1);
        stored.priority().ifPresent(system::setPriority);
        stored.properties().forEach((name, value) -> add(name, value, message, system));
        if (system.getBornHost().isEmpty()) {
            system.setBornHost(stored.bornHost().getHostString());
        }
        return message.setSystemProperties(system).build();
    }

    /** Other reserved properties are left out, so an application can send on all that it gets. */
    private static void add(
            String name, String value, Message.Builder message, SystemProperties.Builder system) {
        switch (name) {
            case PropertyKeys.TAGS -> system.setTag(value);
            case PropertyKeys.KEYS -> addKeys(value, system);
            case PropertyKeys.SHARDING_KEY -> system.setMessageGroup(value);
            case PropertyKeys.LITE_TOPIC -> system.setLiteTopic(value);
            case PropertyKeys.BORN_HOST -> system.setBornHost(value);
            case PropertyKeys.TRACE_CONTEXT -> system.setTraceContext(value);
            case PropertyKeys.TIMER_DELIVER_MS, PropertyKeys.TIMER_OUT_MS ->
                    addDeliveryTime(value, system);
            case PropertyKeys.DLQ_ORIGIN_TOPIC ->
                    system.getDeadLetterQueueBuilder().setTopic(value);
            case PropertyKeys.DLQ_ORIGIN_MESSAGE_ID ->
                    system.getDeadLetterQueueBuilder().setMessageId(value);
            default -> {}
        }
        if (SentMessage.isSettable(name)) {
            message.putUserProperties(name, value);
        }
    }

    private static void addKeys(String keys, SystemProperties.Builder system) {
        for (String key : keys.split(" ", -1)) {
            if (!key.isEmpty()) {
                system.addKeys(key);
            }
        }
    }

    private static void addDeliveryTime(String millis, SystemProperties.Builder system) {
        try {
            if (!system.hasDeliveryTimestamp()) {
                system.setDeliveryTimestamp(Times.timestamp(Long.parseLong(millis)));
            }
        } catch (NumberFormatException e) {
            // It had no effect on the delivery either.
        }
    }

    private static MessageType type(MessageProperties properties) {
        if (Boolean.parseBoolean(properties.getOr(PropertyKeys.TRANSACTION_PREPARED, ""))) {
            return MessageType.TRANSACTION;
        }
        if (properties.has(PropertyKeys.TIMER_DELIVER_MS)
                || properties.has(PropertyKeys.TIMER_OUT_MS)
                || properties.has(PropertyKeys.DELAY)) {
            return MessageType.DELAY;
        }
        if (properties.has(PropertyKeys.LITE_TOPIC)) {
            return MessageType.LITE;
        }
        if (properties.has(PropertyKeys.SHARDING_KEY)) {
            return MessageType.FIFO;
        }
        return Priority.of(properties).isPresent() ? MessageType.PRIORITY : MessageType.NORMAL;
    }
}
