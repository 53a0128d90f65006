package io.apogeemq.grpc.receive;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.Resource;
import com.google.protobuf.ByteString;
import io.apogeemq.common.group.KeyOrder;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.grpc.call.Client;
import io.apogeemq.grpc.call.Request;
import io.apogeemq.grpc.call.Sdk;
import io.apogeemq.grpc.call.Starts;
import io.apogeemq.grpc.group.Subscriptions;
import io.apogeemq.grpc.message.Times;
import io.apogeemq.grpc.status.Names;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.ClientQuirk;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.group.NewGroup;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.lite.PopLiteRequestHeader;
import io.apogeemq.remoting.protocol.pop.NotificationRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import java.util.concurrent.TimeUnit;

/**
 * A ReceiveMessage request that has passed the checks.
 *
 * @param isHeld whether the master renews the lease while the client is connected
 * @param isPush whether a listener gets the messages
 * @param isConcurrent whether its settings may have told the client to consume without order
 * @param waitEndNanos as the client asks; the call's deadline may come first
 */
record Pop(
        String group,
        Resource topic,
        String brokerName,
        SubscriptionData filter,
        int maxMessages,
        long invisibleMillis,
        boolean isHeld,
        boolean isPush,
        boolean isConcurrent,
        Sdk sdk,
        long waitEndNanos,
        String attemptId,
        Starts starts) {
    private static final long HELD_MILLIS = 60_000;
    private static final long USUAL_WAIT_MILLIS = 20_000;
    static final long MAX_WAIT_MILLIS = 60_000;
    private static final int MAX_ATTEMPT_ID_CHARS = 128;

    /** For the master's answer and the messages to reach the client before its deadline. */
    static final long MARGIN_MILLIS = 400;

    /** Messages that come after the call has ended are still given back. */
    private static final long GRACE_MILLIS = 3000;

    /** @throws Refusal with the code of the part that is wrong */
    static Pop of(ReceiveMessageRequest request, Client client) {
        Resource topic = request.getMessageQueue().getTopic();
        long waitMillis =
                request.hasLongPollingTimeout()
                        ? Times.millis(request.getLongPollingTimeout())
                        : client.usualWaitMillis().orElse(USUAL_WAIT_MILLIS); // as old SDKs name it
        if (waitMillis < 0) {
            throw new Refusal(
                    Code.ILLEGAL_POLLING_TIME,
                    "the time to wait is " + waitMillis + " ms: use 0 or more");
        }
        if (request.getBatchSize() < 1) {
            throw new Refusal(
                    Code.BAD_REQUEST,
                    "the batch size is " + request.getBatchSize() + ": ask for 1 or more");
        }
        if (request.getAttemptId().length() > MAX_ATTEMPT_ID_CHARS) {
            throw new Refusal(
                    Code.BAD_REQUEST,
                    "the attempt id has more than " + MAX_ATTEMPT_ID_CHARS + " characters");
        }
        return new Pop(
                Names.group(request.getGroup()),
                Names.echo(topic),
                request.getMessageQueue().getBroker().getName(),
                Subscriptions.of(Names.topic(topic), request.getFilterExpression()),
                Math.min(request.getBatchSize(), PopMessageRequestHeader.MAX_MESSAGES),
                request.getAutoRenew()
                        ? HELD_MILLIS
                        : Settlements.invisibleMillis(request.getInvisibleDuration(), 1),
                request.getAutoRenew(),
                client.hasNamedType() ? client.isPushing() : request.getAutoRenew(),
                !client.isFifo()
                        .orElse(!client.sdk().has(ClientQuirk.SDK_RECEIVES_APART_FROM_SETTINGS)),
                client.sdk(),
                System.nanoTime()
                        + TimeUnit.MILLISECONDS.toNanos(Math.min(waitMillis, MAX_WAIT_MILLIS)),
                request.getAttemptId(),
                client.starts());
    }

    /** Negative when the wait is over. */
    long waitLeftMillis() {
        return TimeUnit.NANOSECONDS.toMillis(waitEndNanos - System.nanoTime());
    }

    /** The request for the master, whose wait ends in time for the call. */
    Request request(SubscriptionGroupConfig config, long waitLeftMillis, long callLeftMillis) {
        boolean isOrderly = config.consumeMessageOrderly();
        // A FIFO push consumer works through a batch in turn, so one key would hold up the others.
        boolean isSingle =
                isOrderly
                        && isPush
                        && (KeyOrder.isSet(config)
                                || !takesInTurn(ClientQuirk.SDK_CONSUMES_BATCH_IN_TURN));
        var header =
                new PopMessageRequestHeader(
                        group,
                        topic.getName(),
                        PopMessageRequestHeader.ANY_QUEUE,
                        isSingle ? 1 : maxMessages,
                        invisibleMillis,
                        Math.max(0, Math.min(waitLeftMillis, callLeftMillis - MARGIN_MILLIS)),
                        System.currentTimeMillis(),
                        PopMessageRequestHeader.FROM_LAST,
                        filter.expressionType(),
                        filter.subString(),
                        isOrderly,
                        attemptId,
                        isHeld);
        return new Request(
                RequestCode.POP_MESSAGE,
                starts.around(NewGroup.around(header, isOrderly), topic.getName()),
                ByteString.EMPTY,
                true,
                GRACE_MILLIS);
    }

    /** One that started before its group became orderly would consume a batch all at once. */
    private boolean takesInTurn(ClientQuirk ofItsKind) {
        return !isConcurrent && sdk.has(ofItsKind);
    }

    /** Waits until {@link #request} may find a message. */
    Request notification(SubscriptionGroupConfig config, long waitMillis) {
        var header =
                new NotificationRequestHeader(
                        group,
                        topic.getName(),
                        PopMessageRequestHeader.ANY_QUEUE,
                        waitMillis,
                        System.currentTimeMillis(),
                        config.consumeMessageOrderly(),
                        "",
                        filter.expressionType(),
                        filter.subString());
        return new Request(
                RequestCode.NOTIFICATION,
                starts.around(header.inTurn(), topic.getName()),
                ByteString.EMPTY,
                true,
                GRACE_MILLIS);
    }

    /** Whether a master has found no message. */
    static boolean isEmpty(RemotingCommand answer) {
        return answer.code() == ResponseCode.POLLING_TIMEOUT
                || answer.code() == ResponseCode.PULL_NOT_FOUND;
    }

    /** The request for the channels of a lite consumer. */
    Request liteRequest(
            SubscriptionGroupConfig config,
            String clientId,
            boolean reportUnsubscribed,
            long waitLeftMillis,
            long callLeftMillis) {
        boolean isInTurn =
                config.consumeMessageOrderly()
                        && takesInTurn(ClientQuirk.SDK_CONSUMES_LITE_BATCH_IN_TURN);
        var header =
                new PopLiteRequestHeader(
                        clientId,
                        group,
                        topic.getName(),
                        isPush && !isInTurn ? 1 : maxMessages,
                        invisibleMillis,
                        Math.max(0, Math.min(waitLeftMillis, callLeftMillis - MARGIN_MILLIS)),
                        System.currentTimeMillis(),
                        attemptId,
                        isHeld,
                        reportUnsubscribed);
        return new Request(
                RequestCode.POP_LITE_MESSAGE, header, ByteString.EMPTY, true, GRACE_MILLIS);
    }

    /** Masters compare only the hashes of tags, and SDKs don't filter again. */
    boolean wants(MessageExt message) {
        return filter.tagsSet().isEmpty()
                || filter.tagsSet().contains(message.properties().getOr(PropertyKeys.TAGS, ""));
    }
}
