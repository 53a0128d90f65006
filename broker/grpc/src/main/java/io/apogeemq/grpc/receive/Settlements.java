package io.apogeemq.grpc.receive;

import apache.rocketmq.v2.AckMessageEntry;
import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.AckMessageResultEntry;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.ChangeInvisibleDurationResponse;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueResponse;
import apache.rocketmq.v2.Status;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.grpc.call.Call;
import io.apogeemq.grpc.group.Groups;
import io.apogeemq.grpc.group.RetryDelays;
import io.apogeemq.grpc.message.Times;
import io.apogeemq.grpc.status.Names;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.command.ClientQuirk;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a consumer says about a message that it has received: done, later, or never. */
public final class Settlements {
    private static final int MAX_ENTRIES = 1024;
    private static final int BYTES_OF_AN_ENTRY = 1024;

    private Settlements() {}

    /** Handles AckMessage. */
    public static CompletableFuture<AckMessageResponse> ack(Call call, AckMessageRequest request) {
        var leases =
                new Leases(call, Names.group(request.getGroup()), Names.topic(request.getTopic()));
        int count = request.getEntriesCount();
        if (count == 0 || count > MAX_ENTRIES) {
            throw new Refusal(
                    Code.BAD_REQUEST,
                    "the request has "
                            + count
                            + " entries: acknowledge 1 to "
                            + MAX_ENTRIES
                            + " at once");
        }
        call.charge().add((long) count * BYTES_OF_AN_ENTRY);
        List<CompletableFuture<Status>> statuses = new ArrayList<>(count);
        for (AckMessageEntry entry : request.getEntriesList()) {
            statuses.add(ack(leases, entry));
        }
        return Futures.all(statuses).thenApply(all -> response(request, all));
    }

    private static CompletableFuture<Status> ack(Leases leases, AckMessageEntry entry) {
        try {
            return SharedAck.send(leases, ReceiptHandle.parse(entry.getReceiptHandle()))
                    .handle(
                            (done, failure) ->
                                    failure == null
                                            ? Statuses.OK
                                            : Statuses.refusal(failure).status());
        } catch (Refusal e) {
            return CompletableFuture.completedFuture(e.status());
        }
    }

    private static AckMessageResponse response(AckMessageRequest request, List<Status> statuses) {
        AckMessageResponse.Builder response =
                AckMessageResponse.newBuilder().setStatus(Statuses.ofAll(statuses));
        for (int i = 0; i < statuses.size(); i++) {
            response.addEntries(
                    AckMessageResultEntry.newBuilder()
                            .setMessageId(request.getEntries(i).getMessageId())
                            .setReceiptHandle(request.getEntries(i).getReceiptHandle())
                            .setStatus(statuses.get(i))
                            .build());
        }
        return response.build();
    }

    /** Handles ChangeInvisibleDuration, which is also how a push consumer retries. */
    public static CompletableFuture<ChangeInvisibleDurationResponse> change(
            Call call, ChangeInvisibleDurationRequest request) {
        var leases =
                new Leases(call, Names.group(request.getGroup()), Names.topic(request.getTopic()));
        ReceiptHandle handle = ReceiptHandle.parse(request.getReceiptHandle());
        ChangeInvisibleDurationResponse.Builder response =
                ChangeInvisibleDurationResponse.newBuilder();
        CompletableFuture<ReceiptHandle> changed;
        try {
            changed =
                    delayMillis(leases, handle, request)
                            .thenCompose(
                                    millis -> leases.change(handle, millis, request.getSuspend()));
        } catch (Refusal e) {
            changed = CompletableFuture.failedFuture(e);
        }
        if (call.client().sdk().has(ClientQuirk.SDK_REPEATS_REFUSED_CHANGE)) {
            changed = unlessGone(call, changed, handle);
        }
        // Java's SDK keeps the handle of the response whatever its status is.
        return changed.handle(
                (renewed, failure) ->
                        failure == null
                                ? response.setStatus(Statuses.OK)
                                        .setReceiptHandle(renewed.text())
                                        .build()
                                : response.setStatus(Statuses.refusal(failure).status())
                                        .setReceiptHandle(request.getReceiptHandle())
                                        .build());
    }

    /**
     * Hides from a push consumer that its lease is gone, since it would repeat the request for ever. The message comes
     * again, or was skipped or deleted on purpose.
     */
    private static <T> CompletableFuture<T> unlessGone(
            Call call, CompletableFuture<T> request, T instead) {
        return request.exceptionally(
                failure -> {
                    Refusal refusal = Statuses.refusal(failure);
                    boolean isGone =
                            refusal.code() == Code.INVALID_RECEIPT_HANDLE
                                    || refusal.code() == Code.TOPIC_NOT_FOUND;
                    if (isGone && call.client().isPushing()) {
                        return instead;
                    }
                    throw refusal;
                });
    }

    /** What the client asks for, unless that only comes close to its group's policy. */
    private static CompletableFuture<Long> delayMillis(
            Leases leases, ReceiptHandle handle, ChangeInvisibleDurationRequest request) {
        long asked = invisibleMillis(request.getInvisibleDuration(), 0);
        if (handle.attempt() == 0 || request.getSuspend()) {
            return CompletableFuture.completedFuture(asked);
        }
        return Groups.recent(leases.call(), leases.group(), leases.topic())
                .thenApply(it -> RetryDelays.millisAfter(handle.attempt(), it.groupRetryPolicy()))
                .exceptionally(unknown -> asked);
    }

    /** Handles ForwardMessageToDeadLetterQueue. */
    public static CompletableFuture<ForwardMessageToDeadLetterQueueResponse> deadLetter(
            Call call, ForwardMessageToDeadLetterQueueRequest request) {
        var leases =
                new Leases(call, Names.group(request.getGroup()), Names.topic(request.getTopic()));
        ReceiptHandle handle = ReceiptHandle.parse(request.getReceiptHandle());
        return unlessGone(call, leases.deadLetter(handle, request.getMessageId(), ""), null)
                .thenApply(
                        done ->
                                ForwardMessageToDeadLetterQueueResponse.newBuilder()
                                        .setStatus(Statuses.OK)
                                        .build());
    }

    static long invisibleMillis(com.google.protobuf.Duration asked, long minMillis) {
        long millis = Times.millis(asked);
        if (millis < minMillis || millis > RetryDelays.MAX_INVISIBLE.toMillis()) {
            throw new Refusal(
                    Code.ILLEGAL_INVISIBLE_TIME,
                    "the invisible time is "
                            + millis
                            + " ms: use "
                            + minMillis
                            + " ms to "
                            + RetryDelays.MAX_INVISIBLE.toHours()
                            + " hours");
        }
        return millis;
    }
}
