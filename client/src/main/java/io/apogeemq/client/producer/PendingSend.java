package io.apogeemq.client.producer;

import io.apogeemq.common.message.Message;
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
    private final long timeoutNanos;
    private final long deadlineNanos;
    private OutgoingMessage batch; // of the application; null: one message
    private boolean isOneway;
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
        this.fitsIntoBatch = MessageChecks.fitsIntoBatch(message);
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
