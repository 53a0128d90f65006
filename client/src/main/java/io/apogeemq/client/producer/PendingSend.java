package io.apogeemq.client.producer;

import io.apogeemq.common.message.BatchProperties;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/**
 * A message on its way to a broker, alone or in a batch. This is the future that the application
 * holds.
 *
 * <p>Its outcome is decided by whoever {@link #settle settles} it: the response to its request, or
 * its deadline.
 *
 * <p>Threads: safe for any thread.
 */
final class PendingSend extends CompletableFuture<SendReceipt> {
    private static final AtomicIntegerFieldUpdater<PendingSend> SETTLED =
            AtomicIntegerFieldUpdater.newUpdater(PendingSend.class, "settled");

    private final Message message;
    private final String id;
    private final byte[] body;
    private final int sysFlag;
    private final int plainBytes;
    private final boolean fitsIntoBatch;
    private final long beganNanos;
    private final long timeoutNanos;
    private long deadlineNanos; // guarded by the lock of its line until it leaves
    private OutgoingMessage batch; // of the application; null: one message
    private boolean isOneway;
    private boolean isAwaited;
    private volatile int settled; // 1: yes

    /**
     * @param body the message's, compressed if {@code sysFlag} says so
     */
    PendingSend(
            Message message,
            String id,
            byte[] body,
            int sysFlag,
            long beganNanos,
            long timeoutNanos) {
        this.message = message;
        this.id = id;
        this.body = body;
        this.sysFlag = sysFlag;
        this.plainBytes = message.body().length;
        this.fitsIntoBatch = BatchProperties.fitsIntoBatch(message);
        this.beganNanos = beganNanos;
        this.timeoutNanos = timeoutNanos;
        this.deadlineNanos = beganNanos + timeoutNanos;
    }

    /** A batch that the application has made. */
    PendingSend(OutgoingMessage batch, long beganNanos, long timeoutNanos) {
        this(
                batch.message(),
                batch.ids().get(0),
                batch.message().body(),
                0,
                beganNanos,
                timeoutNanos);
        this.batch = batch;
    }

    /** Makes it complete, with null, when its request is written. Call before it is shared. */
    void markOneway() {
        isOneway = true;
    }

    boolean isOneway() {
        return isOneway;
    }

    /** Notes that its thread sends nothing more until it completes. Call before it is shared. */
    void markAwaited() {
        isAwaited = true;
    }

    /** Whether later messages gain an order or a batch by waiting for its answer. */
    boolean holdsLine() {
        return !isAwaited || fitsIntoBatch();
    }

    /** Whether its place in a line means nothing: it enters its queue later, or is a request. */
    boolean mayOvertake() {
        MessageProperties properties = message.properties();
        return !fitsIntoBatch
                && (properties.has(PropertyKeys.TRANSACTION_PREPARED)
                        || properties.has(PropertyKeys.REPLY_TO_CLIENT)
                        || MessageChecks.isDelayed(properties));
    }

    /** Lets its timeout begin no earlier than this, unless a thread waits for it. */
    void restartTimeout(long nanos) {
        if (!isAwaited && nanos + timeoutNanos - deadlineNanos > 0) {
            deadlineNanos = nanos + timeoutNanos;
        }
    }

    /** Whether it may share its request with others. */
    boolean fitsIntoBatch() {
        return fitsIntoBatch && batch == null && !isOneway;
    }

    /** The content of a request of its own. */
    OutgoingMessage alone() {
        return batch != null ? batch : OutgoingMessage.single(this);
    }

    Message message() {
        return message;
    }

    String id() {
        return id;
    }

    byte[] body() {
        return body;
    }

    /** The room that it takes. The io thread reads it here, since the message is not in its cache. */
    int plainBytes() {
        return batch != null ? batch.bodyBytes() : plainBytes;
    }

    int sysFlag() {
        return sysFlag;
    }

    long beganNanos() {
        return beganNanos;
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    long timeoutMillis() {
        return TimeUnit.NANOSECONDS.toMillis(timeoutNanos);
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    /** True for the first caller, who releases the room of the message and completes it. */
    boolean settle() {
        return SETTLED.compareAndSet(this, 0, 1);
    }

    boolean isSettled() {
        return settled != 0;
    }
}
