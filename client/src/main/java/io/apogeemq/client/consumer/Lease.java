package io.apogeemq.client.consumer;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.NoRouteException;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lite.LiteReceiptHeader;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeRequestHeader;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeResponseHeader;
import io.apogeemq.remoting.protocol.pop.FurtherAcks;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pop.Receipt;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import io.apogeemq.remoting.transport.RemotingException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A popped message, and the requests that extend or end its invisible time.
 *
 * <p>Each extension replaces the receipt, so a request waits for the extensions before it.
 *
 * <p>Threads: safe for any thread. Futures complete on io threads.
 */
final class Lease {
    /** What the leases of one consumer have in common. */
    record Holder(
            String group, boolean isOrderly, QueueCalls calls, ClientConnections connections) {
        Clock clock() {
            return connections.clock();
        }
    }

    private static final Duration REPEAT_PAUSE = Duration.ofMillis(250);

    /** A failover is over by then. */
    private static final Duration REPEAT_LIMIT = Duration.ofSeconds(30);

    private final Holder holder;
    private final MessageQueue queue;
    private final String liteTopic; // empty: of an ordinary queue
    private final MessageExt message;
    private final boolean holdsQueue;
    private final long startOffset;

    /** Shared by all that an orderly pop took from one queue, else null. See {@link FurtherAcks#REMEMBERED}. */
    private final AtomicLong acknowledgedOfPop;

    /** Never fails. Guarded by this. */
    private CompletableFuture<Receipt> receipt;

    private volatile long endNanos;

    /**
     * @param endNanos counted from before the pop was sent, so not later than at the broker
     * @param before in the same answer; null for the first, and for lite topics
     */
    Lease(
            Holder holder,
            String topic,
            String liteTopic,
            PoppedMessage popped,
            long endNanos,
            Lease before) {
        Receipt first = popped.receipt();
        this.holder = holder;
        this.liteTopic = liteTopic;
        this.queue = new MessageQueue(topic, first.brokerName(), first.queueId());
        String storedTopic =
                liteTopic.isEmpty()
                        ? first.mark().storedTopic(holder.group(), topic)
                        : LightQueueName.ofChannel(topic, liteTopic);
        // The record of a lite topic has the queue offset of the parent.
        this.message =
                popped.message()
                        .withQueueOffset(first.queueOffset())
                        .receivedFrom(
                                new MessageQueue(storedTopic, first.brokerName(), first.queueId()));
        this.holdsQueue = first.isOrderly();
        this.startOffset = first.startOffset();
        if (before != null
                && before.startOffset == startOffset
                && before.message.queue().equals(message.queue())) {
            this.acknowledgedOfPop = before.acknowledgedOfPop;
        } else {
            this.acknowledgedOfPop = holdsQueue && liteTopic.isEmpty() ? new AtomicLong() : null;
        }
        this.receipt = CompletableFuture.completedFuture(first);
        this.endNanos = endNanos;
    }

    MessageQueue queue() {
        return queue;
    }

    /** False for an orderly pop if the group is ordered by key: then each of its messages has another key. */
    boolean holdsQueue() {
        return holdsQueue;
    }

    String liteTopic() {
        return liteTopic;
    }

    /** The body may be compressed. */
    MessageExt message() {
        return message;
    }

    /** How long the message stays invisible at least; negative if another member may have it. */
    long nanosLeft() {
        return endNanos - holder.clock().nanoTime();
    }

    boolean isBeingExtended() {
        return !newestReceipt().isDone();
    }

    /** Fails if our broker has given the message out again. */
    CompletableFuture<Void> ack() {
        return end("acknowledgement of a message", RequestCode.ACK_MESSAGE, this::ackHeader);
    }

    private CommandHeader ackHeader(Receipt current) {
        var plain = AckMessageRequestHeader.of(holder.group(), queue.topic(), current, true);
        long bit = acknowledgedOfPop == null ? 0 : FurtherAcks.bitOf(current);
        if (bit == 0) {
            return plain;
        }
        long earlier = acknowledgedOfPop.getAndAccumulate(bit, (some, more) -> some | more) & ~bit;
        return naming(earlier, true, plain);
    }

    private CommandHeader withEarlierAcks(CommandHeader change) {
        return acknowledgedOfPop == null ? change : naming(acknowledgedOfPop.get(), false, change);
    }

    private static CommandHeader naming(
            long acknowledged, boolean isRemembered, CommandHeader plain) {
        return out -> {
            plain.write(out);
            FurtherAcks.write(out, acknowledged, isRemembered);
        };
    }

    /** Returns a message that the application has not seen; our broker counts no attempt. */
    CompletableFuture<Void> giveBack() {
        return end(
                "return of a message",
                RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                current ->
                        withEarlierAcks(
                                ChangeInvisibleTimeRequestHeader.givingBack(
                                        holder.group(), queue.topic(), current)));
    }

    /** Asks for the group's {@code retryMaxTimes}. */
    CompletableFuture<Integer> retryLimit() {
        return RetryPolicyLookup.settingsOf(holder.group(), queue, holder.calls())
                .thenApply(it -> it.retryMaxTimes());
    }

    /** Has the message copied to the group's dead letters, and then acknowledges it. */
    CompletableFuture<Void> makeDeadLetter(String reason) {
        var header =
                new ConsumerSendMsgBackRequestHeader(
                        message.physicalOffset(),
                        holder.group(),
                        ConsumeResult.DEAD_LETTER.delayLevel(),
                        message.msgId(),
                        queue.topic(),
                        false,
                        RetrySettings.NO_LIMIT);
        return ask(
                        "return of a failed message",
                        RequestCode.CONSUMER_SEND_MSG_BACK,
                        header.because(reason))
                .thenCompose(copied -> ack());
    }

    /** The message stays invisible for this time from now, and then comes again. */
    CompletableFuture<Void> extend(Duration time) {
        CompletableFuture<Receipt> next = new CompletableFuture<>();
        CompletableFuture<Receipt> before;
        synchronized (this) {
            before = receipt;
            receipt = next;
        }
        return before.thenCompose(current -> throughFailover(() -> change(current, time)))
                .whenComplete(
                        (changed, failure) ->
                                next.complete(failure == null ? changed : before.join()))
                .thenAccept(changed -> {});
    }

    private CompletableFuture<Receipt> change(Receipt current, Duration time) {
        long wantedEnd = holder.clock().nanoTime() + time.toNanos();
        var header =
                ChangeInvisibleTimeRequestHeader.of(
                        holder.group(), queue.topic(), current, time.toMillis());
        return holder.calls()
                .ask(
                        queue,
                        "change of a message's invisible time",
                        RemotingCommand.request(
                                RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                                inLiteTopic(withEarlierAcks(header))),
                        answer -> {
                            var changed =
                                    ChangeInvisibleTimeResponseHeader.read(
                                            answer.orRefused().fields());
                            endNanos = wantedEnd;
                            return current.after(changed);
                        });
    }

    private CompletableFuture<Void> end(
            String what, int code, Function<Receipt, CommandHeader> header) {
        return newestReceipt()
                .thenCompose(
                        current ->
                                throughFailover(
                                        () -> ask(what, code, inLiteTopic(header.apply(current)))));
    }

    /** An ordered lease that its master does not hear of holds up its queue or key, so its requests are repeated. */
    private <T> CompletableFuture<T> throughFailover(Supplier<CompletableFuture<T>> request) {
        return repeatUntil(holder.clock().nanoTime() + REPEAT_LIMIT.toNanos(), request);
    }

    private <T> CompletableFuture<T> repeatUntil(
            long lastNanos, Supplier<CompletableFuture<T>> request) {
        ClientConnections connections = holder.connections();
        return request.get()
                .exceptionallyCompose(
                        failure -> {
                            if (!mayPass(RemotingException.causeOf(failure))
                                    || connections.isClosed()
                                    || nanosLeft() <= 0
                                    || holder.clock().nanoTime() - lastNanos > 0) {
                                return CompletableFuture.failedFuture(failure);
                            }
                            connections.routes().refresh(queue.topic());
                            // Not on the client's timer, which drops its tasks when it is closed.
                            return new CompletableFuture<Void>()
                                    .completeOnTimeout(
                                            null, REPEAT_PAUSE.toMillis(), TimeUnit.MILLISECONDS)
                                    .thenCompose(paused -> repeatUntil(lastNanos, request));
                        });
    }

    /** A group may be ordered by key although this consumer has not asked for an order. Its master then says to repeat. */
    private boolean mayPass(Throwable cause) {
        return cause instanceof BrokerRefusedException refusal
                ? refusal.code() == ResponseCode.SERVICE_NOT_AVAILABLE
                        || (holder.isOrderly() && refusal.code() == ResponseCode.SYSTEM_ERROR)
                : holder.isOrderly()
                        && (cause instanceof RemotingException
                                || cause instanceof NoRouteException);
    }

    private CommandHeader inLiteTopic(CommandHeader plain) {
        boolean isGivenBack =
                plain instanceof ChangeInvisibleTimeRequestHeader change && change.giveBack();
        return liteTopic.isEmpty() ? plain : new LiteReceiptHeader(plain, liteTopic, isGivenBack);
    }

    private synchronized CompletableFuture<Receipt> newestReceipt() {
        return receipt;
    }

    private CompletableFuture<Void> ask(String what, int code, CommandHeader header) {
        return holder.calls()
                .ask(
                        queue,
                        what,
                        RemotingCommand.request(code, header),
                        answer -> {
                            answer.orRefused();
                            return null;
                        });
    }
}
