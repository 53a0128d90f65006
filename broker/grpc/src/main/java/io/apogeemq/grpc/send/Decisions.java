package io.apogeemq.grpc.send;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.EndTransactionResponse;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.RecallMessageResponse;
import apache.rocketmq.v2.TransactionSource;
import io.apogeemq.grpc.call.Call;
import io.apogeemq.grpc.call.Request;
import io.apogeemq.grpc.cluster.Destination;
import io.apogeemq.grpc.status.Names;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.ClientQuirk;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.RecallHandle;
import io.apogeemq.remoting.protocol.send.RecallMessageRequestHeader;
import io.apogeemq.remoting.protocol.send.RecallMessageResponseHeader;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import java.util.concurrent.CompletableFuture;

/** What a producer decides about a message that waits at a master: commit, rollback and recall. */
public final class Decisions {
    private static final EndTransactionResponse ENDED =
            EndTransactionResponse.newBuilder().setStatus(Statuses.OK).build();

    private Decisions() {}

    /** Handles EndTransaction. */
    public static CompletableFuture<EndTransactionResponse> endTransaction(
            Call call, EndTransactionRequest request) {
        boolean isCheck =
                request.getSource() == TransactionSource.SOURCE_SERVER_CHECK
                        || TransactionId.isOfCheck(request.getTransactionId());
        if (isCheck && call.client().sdk().has(ClientQuirk.SDK_DIES_OF_REFUSED_CHECK)) {
            // A transaction that stays open is checked again.
            return CompletableFuture.completedFuture(request)
                    .thenCompose(it -> end(call, it, true))
                    .exceptionally(hidden -> ENDED);
        }
        return end(call, request, isCheck);
    }

    private static CompletableFuture<EndTransactionResponse> end(
            Call call, EndTransactionRequest request, boolean isCheck) {
        String topic = Names.topic(request.getTopic());
        TransactionId id = TransactionId.parse(request.getTransactionId());
        if (request.getMessageId()
                .isEmpty()) { // the master checks with it that the offsets are still right
            throw new Refusal(
                    Code.ILLEGAL_MESSAGE_ID,
                    "the end of a transaction needs the id of its message");
        }
        var header =
                new EndTransactionRequestHeader(
                        topic,
                        topic, // as the producer group
                        id.queueOffset(),
                        id.physicalOffset(),
                        switch (request.getResolution()) {
                            case COMMIT -> EndTransactionRequestHeader.COMMIT;
                            case ROLLBACK -> EndTransactionRequestHeader.ROLLBACK;
                            case TRANSACTION_RESOLUTION_UNSPECIFIED, UNRECOGNIZED ->
                                    EndTransactionRequestHeader.UNKNOWN;
                        },
                        isCheck,
                        request.getMessageId(),
                        TransactionId.markOf(request.getTransactionId()) + request.getMessageId());
        return call.forward(
                topic,
                new Destination.MasterOf(id.brokerName(), Code.INVALID_TRANSACTION_ID),
                target -> Request.repeatable(RequestCode.END_TRANSACTION, header),
                (target, answer) -> {
                    if (isAboutAnotherMessage(answer)) {
                        throw new Refusal(Code.INVALID_TRANSACTION_ID, answer.remark());
                    }
                    Statuses.requireSuccess(answer);
                    return ENDED;
                });
    }

    private static boolean isAboutAnotherMessage(RemotingCommand answer) {
        return answer.hasReason(Reason.NO_HALF_MESSAGE)
                || answer.hasReason(Reason.WRONG_PRODUCER_GROUP)
                || answer.hasReason(Reason.WRONG_HALF_OFFSET)
                || answer.hasReason(Reason.WRONG_LOG_OFFSET)
                || answer.hasReason(Reason.WRONG_MESSAGE_ID);
    }

    /** Handles RecallMessage. */
    public static CompletableFuture<RecallMessageResponse> recall(
            Call call, RecallMessageRequest request) {
        String topic = Names.topic(request.getTopic());
        RecallHandle handle =
                RecallHandle.parse(request.getRecallHandle())
                        .filter(it -> it.topic().equals(topic))
                        .orElseThrow(
                                () ->
                                        new Refusal(
                                                Code.BAD_REQUEST,
                                                Refusal.quoted(request.getRecallHandle())
                                                        + " is no recall handle of topic '"
                                                        + topic
                                                        + "': pass on the one from the send"));
        var header = new RecallMessageRequestHeader(topic, topic, request.getRecallHandle());
        return call.forward(
                topic,
                new Destination.MasterOf(handle.brokerName(), Code.BAD_REQUEST),
                target -> Request.repeatable(RequestCode.RECALL_MESSAGE, header),
                (target, answer) -> {
                    Statuses.requireSuccess(answer);
                    return RecallMessageResponse.newBuilder()
                            .setStatus(Statuses.OK)
                            .setMessageId(
                                    answer.fields().as(RecallMessageResponseHeader.class).msgId())
                            .build();
                });
    }
}
