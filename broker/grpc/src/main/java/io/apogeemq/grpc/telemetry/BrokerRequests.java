package io.apogeemq.grpc.telemetry;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.NotifyUnsubscribeLiteCommand;
import apache.rocketmq.v2.PrintThreadStackTraceCommand;
import apache.rocketmq.v2.RecoverOrphanedTransactionCommand;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TelemetryCommand;
import apache.rocketmq.v2.VerifyMessageCommand;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.grpc.call.Client;
import io.apogeemq.grpc.message.DeliveredMessages;
import io.apogeemq.grpc.send.TransactionId;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.ClientQuirk;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.protocol.admin.ConsumeMessageDirectlyResult;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.admin.GetConsumerRunningInfoRequestHeader;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.lite.UnsubscribeLiteHeader;
import io.apogeemq.remoting.protocol.transaction.CheckTransactionStateRequestHeader;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Reply;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** Passes the requests that masters send to a client on to its telemetry stream. */
public final class BrokerRequests {
    private final Client client;
    private final IntSupplier maxMessageBytes;

    private BrokerRequests(Client client, IntSupplier maxMessageBytes) {
        this.client = client;
        this.maxMessageBytes = maxMessageBytes;
    }

    /** The processors for the connections of one client. */
    public static ProcessorTable of(Client client, IntSupplier maxMessageBytes) {
        var requests = new BrokerRequests(client, maxMessageBytes);
        return ProcessorTable.builder()
                .on(RequestCode.CHECK_TRANSACTION_STATE, requests::checkTransaction)
                .on(RequestCode.GET_CONSUMER_RUNNING_INFO, requests::runningInfo)
                .on(RequestCode.CONSUME_MESSAGE_DIRECTLY, requests::consumeDirectly)
                .on(RequestCode.NOTIFY_UNSUBSCRIBE_LITE, requests::evicted)
                .on(
                        RequestCode.NOTIFY_CONSUMER_IDS_CHANGED,
                        (request, reply) -> {}) // nothing is assigned
                .build();
    }

    /** The client answers with EndTransaction. A question that can't be passed on is asked again later. */
    private void checkTransaction(RemotingCommand request, Reply reply) {
        var half = request.fields().as(CheckTransactionStateRequestHeader.class);
        var id =
                new TransactionId(
                        half.brokerName(), half.commitLogOffset(), half.tranStateTableOffset());
        String marked =
                (client.sdk().has(ClientQuirk.SDK_SHOWS_ID_OF_CHECK)
                                ? ""
                                : TransactionId.markOf(half.transactionId()))
                        + (client.sdk().has(ClientQuirk.SDK_DIES_OF_REFUSED_CHECK)
                                ? TransactionId.OF_CHECK
                                : "")
                        + id.text();
        message(request)
                .thenAccept(
                        message ->
                                stream()
                                        .tell(
                                                TelemetryCommand.newBuilder()
                                                        .setRecoverOrphanedTransactionCommand(
                                                                RecoverOrphanedTransactionCommand
                                                                        .newBuilder()
                                                                        .setMessage(message)
                                                                        .setTransactionId(marked))
                                                        .build()));
    }

    /** If the client does not hear of it, the master tells it again when it next sends its whole set. */
    private void evicted(RemotingCommand request, Reply reply) {
        String liteTopic = request.fields().as(UnsubscribeLiteHeader.class).liteTopic();
        client.liteTopics().remove(liteTopic);
        client.commands()
                .ifPresent(
                        it ->
                                it.tell(
                                        TelemetryCommand.newBuilder()
                                                .setNotifyUnsubscribeLiteCommand(
                                                        NotifyUnsubscribeLiteCommand.newBuilder()
                                                                .setLiteTopic(liteTopic))
                                                .build()));
    }

    private void runningInfo(RemotingCommand request, Reply reply) {
        if (!request.fields().as(GetConsumerRunningInfoRequestHeader.class).jstackEnable()) {
            answer(reply, CompletableFuture.completedFuture(runningInfo("")));
            return;
        }
        String nonce = UUID.randomUUID().toString();
        TelemetryCommand command =
                TelemetryCommand.newBuilder()
                        .setPrintThreadStackTraceCommand(
                                PrintThreadStackTraceCommand.newBuilder().setNonce(nonce))
                        .build();
        answer(
                reply,
                stream()
                        .ask(nonce, command)
                        .thenApply(
                                it -> runningInfo(it.getThreadStackTrace().getThreadStackTrace())));
    }

    private JsonBody runningInfo(String threads) {
        return new ConsumerRunningInfo(
                Map.of("PROP_CONSUME_TYPE", ConsumeType.CONSUME_POP.name(), "protocol", "gRPC"),
                client.consuming().map(ConsumerData::subscriptionDataSet).orElse(List.of()),
                new TreeMap<>(),
                new TreeMap<>(),
                Map.of(),
                Map.of(),
                threads);
    }

    private void consumeDirectly(RemotingCommand request, Reply reply) {
        String nonce = UUID.randomUUID().toString();
        long startNanos = System.nanoTime();
        answer(
                reply,
                message(request)
                        .thenCompose(
                                message ->
                                        stream()
                                                .ask(
                                                        nonce,
                                                        TelemetryCommand.newBuilder()
                                                                .setVerifyMessageCommand(
                                                                        VerifyMessageCommand
                                                                                .newBuilder()
                                                                                .setNonce(nonce)
                                                                                .setMessage(
                                                                                        message))
                                                                .build()))
                        .thenApply(it -> result(it.getStatus(), System.nanoTime() - startNanos)));
    }

    private static JsonBody result(Status status, long nanos) {
        boolean isOk = status.getCode() == Code.OK;
        return new ConsumeMessageDirectlyResult(
                false,
                true,
                isOk ? "CR_SUCCESS" : "CR_LATER",
                isOk ? "" : (status.getCode() + " " + status.getMessage()).trim(),
                TimeUnit.NANOSECONDS.toMillis(nanos));
    }

    private CompletableFuture<Message> message(RemotingCommand request) {
        MessageExt stored = RecordDecoder.decode(request.body().nioBuffer());
        Resource topic = Resource.newBuilder().setName(stored.topic()).build();
        return DeliveredMessages.plainBody(client, stored, maxMessageBytes.getAsInt())
                .thenApply(
                        body ->
                                DeliveredMessages.of(
                                        stored, body, topic, SystemProperties.newBuilder()));
    }

    private Client.Commands stream() {
        return client.commands()
                .orElseThrow(
                        () ->
                                new RequestRefused(
                                        ResponseCode.SYSTEM_ERROR,
                                        "gRPC client "
                                                + Refusal.quoted(client.id())
                                                + " has no telemetry stream at this gateway"));
    }

    private static void answer(Reply reply, CompletableFuture<JsonBody> body) {
        body.whenComplete(
                (done, failure) -> {
                    if (failure == null) {
                        reply.succeedWith(done);
                    } else {
                        reply.fail(ResponseCode.SYSTEM_ERROR, failure.getCause().getMessage());
                    }
                });
    }
}
