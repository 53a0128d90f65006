package io.apogeemq.grpc.receive;

import apache.rocketmq.v2.Code;
import com.google.protobuf.ByteString;
import io.apogeemq.grpc.call.Call;
import io.apogeemq.grpc.call.LastAnswers;
import io.apogeemq.grpc.call.OrderlyAcks;
import io.apogeemq.grpc.call.Request;
import io.apogeemq.grpc.cluster.Destination;
import io.apogeemq.grpc.cluster.Routes;
import io.apogeemq.grpc.cluster.Target;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.client.PassedOn;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeRequestHeader;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeResponseHeader;
import io.apogeemq.remoting.protocol.pop.FurtherAcks;
import io.apogeemq.remoting.protocol.pop.Receipt;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The requests about the leases that a group has in a topic. Each goes to the master that its receipt names. */
record Leases(Call call, String group, String topic) {
    private static final int TO_DEAD_LETTERS = -1;
    private static final Duration CLEAN_UP = Duration.ofSeconds(5);

    /** For what a receive has popped and does not deliver. */
    static Leases aside(Call call, Pop pop) {
        return new Leases(call.aside(CLEAN_UP), pop.group(), pop.topic().getName());
    }

    CompletableFuture<Void> ack(ReceiptHandle handle) {
        return ack(handle, () -> 0).thenAccept(done -> {});
    }

    /**
     * Returns the further messages that the master has acknowledged with it.
     *
     * @param further is asked whenever the request is written, and must not change after the first time
     */
    CompletableFuture<Long> ack(ReceiptHandle handle, LongSupplier further) {
        Receipt receipt = handle.receipt();
        CommandHeader first =
                handle.around(AckMessageRequestHeader.of(group, topic, receipt, true), false);
        OrderlyAcks.OfPop ofPop = acksOrNull(handle);
        return send(
                receipt,
                target -> {
                    long earlier = ofPop == null ? 0 : ofPop.bits();
                    return Request.repeatable(
                            RequestCode.ACK_MESSAGE,
                            out -> {
                                first.write(out);
                                FurtherAcks.write(
                                        out, further.getAsLong() | earlier, ofPop != null);
                            });
                },
                answer -> {
                    long done = answer.fields().longOr(FurtherAcks.DONE, 0);
                    if (ofPop != null) {
                        ofPop.add(FurtherAcks.bitOf(receipt) | done);
                    }
                    return done;
                });
    }

    /**
     * Keeps a message invisible for so long from now, and returns its new handle.
     *
     * @param isGivenBack whether it then comes again as if it had not been delivered
     */
    CompletableFuture<ReceiptHandle> change(
            ReceiptHandle handle, long invisibleMillis, boolean isGivenBack) {
        Receipt receipt = handle.receipt();
        var header =
                new ChangeInvisibleTimeRequestHeader(
                        group,
                        receipt.mark().storedTopic(group, topic),
                        receipt.queueId(),
                        receipt.text(),
                        receipt.queueOffset(),
                        invisibleMillis,
                        isGivenBack);
        return send(
                receipt,
                changing(handle, header, isGivenBack),
                answer ->
                        handle.with(
                                receipt.after(
                                        ChangeInvisibleTimeResponseHeader.read(answer.fields()))));
    }

    private Request changing(ReceiptHandle handle, CommandHeader plain, boolean isGivenBack) {
        CommandHeader header = handle.around(plain, isGivenBack);
        OrderlyAcks.OfPop ofPop = acksOrNull(handle);
        long earlier = ofPop == null ? 0 : ofPop.bits();
        return Request.repeatable(
                RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                out -> {
                    header.write(out);
                    FurtherAcks.write(out, earlier, false);
                });
    }

    private OrderlyAcks.OfPop acksOrNull(ReceiptHandle handle) {
        return handle.liteTopic().isEmpty()
                ? call.client().orderlyAcks().ofOrNull(group, topic, handle.receipt())
                : null;
    }

    /**
     * Returns a message that no application has seen. If that fails, it comes again when its lease ends.
     * The client may have left, so this first takes the connection of the pop.
     */
    void giveBack(Target master, ReceiptHandle handle) {
        Request request =
                changing(
                        handle,
                        ChangeInvisibleTimeRequestHeader.givingBack(group, topic, handle.receipt()),
                        true);
        call.ask(master.address(), request, PassedOn::isTurnedAway)
                .whenComplete(
                        (isTurnedAway, failure) -> {
                            if (failure != null || isTurnedAway) { // its successor has the lease
                                send(handle.receipt(), request, answer -> null);
                            }
                        });
    }

    void giveBack(LastAnswers.Answer lost) {
        lost.receipts().forEach(it -> giveBack(lost.master(), new ReceiptHandle(it, "", 0, 0)));
    }

    /**
     * Copies a message to the group's dead letters, and then acknowledges it.
     *
     * @param whyUndeliverable empty if a consumer has given it up
     */
    CompletableFuture<Void> deadLetter(
            ReceiptHandle handle, String messageId, String whyUndeliverable) {
        var plain =
                new ConsumerSendMsgBackRequestHeader(
                        handle.physicalOffset(),
                        group,
                        TO_DEAD_LETTERS,
                        messageId,
                        topic,
                        false,
                        -1);
        CommandHeader header = plain.because(whyUndeliverable);
        // The change refuses a receipt that holds no message, which a copy would not.
        return change(handle, Duration.ofMinutes(1).toMillis(), false)
                .thenCompose(
                        held ->
                                send(
                                        held.receipt(),
                                        Request.once(
                                                RequestCode.CONSUMER_SEND_MSG_BACK,
                                                header,
                                                ByteString.EMPTY),
                                        answer -> held))
                .thenCompose(this::ack);
    }

    private <T> CompletableFuture<T> send(
            Receipt receipt, Request request, Function<RemotingCommand, T> read) {
        return send(receipt, target -> request, read);
    }

    private <T> CompletableFuture<T> send(
            Receipt receipt, Function<Target, Request> request, Function<RemotingCommand, T> read) {
        return call.forward(
                topic,
                new Destination.MasterOf(
                        receipt.brokerName(),
                        Code.INVALID_RECEIPT_HANDLE,
                        System.currentTimeMillis() - receipt.popTime()
                                < Routes.UNLISTED.toMillis()),
                request,
                (target, answer) -> {
                    Statuses.requireSuccess(answer, Code.INVALID_RECEIPT_HANDLE);
                    return read.apply(answer);
                });
    }
}
