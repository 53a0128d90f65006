package io.apogeemq.client.consumer;

import io.apogeemq.common.message.MessageExt;

/**
 * One delivery of a message to a {@link SimpleConsumer}, which acknowledges or extends it.
 *
 * <p>Threads: safe for any thread.
 */
public final class LeasedMessage {
    private final MessageExt message;
    private final Lease lease;

    LeasedMessage(MessageExt message, Lease lease) {
        this.message = message;
        this.lease = lease;
    }

    /** The message; {@link MessageExt#reconsumeTimes} counts its earlier deliveries. */
    public MessageExt message() {
        return message;
    }

    Lease lease() {
        return lease;
    }

    @Override
    public String toString() {
        return message.toString();
    }
}
