package io.apogeemq.grpc.receive;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.grpc.call.Call;
import io.apogeemq.grpc.call.LastAnswers;
import io.apogeemq.grpc.call.Responses;
import io.apogeemq.grpc.call.Sdk;
import io.apogeemq.grpc.cluster.Target;
import io.apogeemq.grpc.group.RetryDelays;
import io.apogeemq.grpc.message.Bodies;
import io.apogeemq.grpc.message.DeliveredMessages;
import io.apogeemq.grpc.message.Times;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.command.ClientQuirk;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends what one pop has leased: the status, the messages and the time of delivery.
 *
 * <p>Messages are unpacked and sent only as fast as the client reads. SDKs pass none of them on before the
 * stream has ended, so if it does not end well, all go back to the master without counting as an attempt.
 *
 * <p>A message above gRPC's usual limit would end the stream each time. It becomes a dead letter if the SDK is
 * known to have that limit. If that is not known, it travels alone, and a failure counts as an attempt.
 */
final class Delivery {
    private static final Logger log = LoggerFactory.getLogger(Delivery.class);

    /** A client that reads nothing for so long loses the messages. */
    private static final Duration STALL = Duration.ofSeconds(30);

    /** A client's refusal of a large message is noticed only while the stream is open. */
    private static final long REFUSAL_MILLIS = 250;

    private static final ReceiveMessageResponse FOUND =
            ReceiveMessageResponse.newBuilder().setStatus(Statuses.OK).build();

    /** @param liteTopic empty unless it was popped from one */
    private record Leased(PoppedMessage popped, String liteTopic) {
        MessageExt message() {
            return popped.message();
        }
    }

    private final Call call;
    private final Responses<ReceiveMessageResponse> out;
    private final int maxMessageBytes;
    private final Pop pop;
    private final Target master;
    private final List<Leased> leased = new ArrayList<>(); // in the order of delivery
    private Future<?> stallCheck; // null until it has begun
    private int sent; // of the leased ones
    private int unpackedBytes; // of the last one that was sent
    private boolean isUnpacking;
    private boolean isOnTrial; // the only message may be too large for the client
    private boolean isFinishing;

    Delivery(
            Call call,
            Responses<ReceiveMessageResponse> out,
            int maxMessageBytes,
            Pop pop,
            Target master) {
        this.call = call;
        this.out = out;
        this.maxMessageBytes = maxMessageBytes;
        this.pop = pop;
        this.master = master;
    }

    /** Acknowledges the message instead, if the client's filter does not want it. */
    void add(PoppedMessage popped, String liteTopic) {
        var next = new Leased(popped, liteTopic);
        if (pop.wants(next.message())) {
            leased.add(next);
        } else {
            leases().ack(handle(next));
        }
    }

    boolean isEmpty() {
        return leased.isEmpty();
    }

    LastAnswers.Answer asAnswer() {
        return new LastAnswers.Answer(
                pop.attemptId(), master, leased.stream().map(it -> it.popped().receipt()).toList());
    }

    boolean hasBegun() {
        return stallCheck != null;
    }

    void begin() {
        out.send(FOUND);
        sendWhileReady();
        watchProgress();
    }

    void sendWhileReady() {
        while (sent < leased.size() && !isUnpacking && out.isReady()) {
            call.charge().remove(unpackedBytes);
            unpackedBytes = 0;
            CompletableFuture<ByteString> body =
                    DeliveredMessages.plainBody(
                            call.client(), leased.get(sent).message(), maxMessageBytes);
            boolean isLater = !body.isDone();
            isUnpacking = isLater;
            call.keepMemoryFor(body)
                    .whenComplete(
                            (plain, failure) -> {
                                isUnpacking = false;
                                sendNext(plain, failure);
                                if (isLater) {
                                    sendWhileReady();
                                }
                            });
        }
        if (sent == leased.size() && !isOnTrial) {
            finish();
        } else if (isOnTrial && !isFinishing && out.isReady()) {
            isFinishing = true;
            long millis = Math.min(REFUSAL_MILLIS, call.millisLeft() / 2);
            call.ioThread().schedule(this::finish, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void finish() {
        out.send(
                ReceiveMessageResponse.newBuilder()
                        .setDeliveryTimestamp(Times.timestamp(System.currentTimeMillis()))
                        .build());
        out.complete();
    }

    private void sendNext(ByteString plain, Throwable failure) {
        if (sent >= leased.size()) {
            return; // given back meanwhile
        }
        Leased next = leased.get(sent);
        try {
            ReceiveMessageResponse response = response(next, plain, failure);
            boolean isRisky = call.client().sdk().mayReject(response);
            if (isRisky && sent > 0) {
                giveBackFrom(sent);
                return;
            }
            if (failure == null && next.message().isCompressed()) {
                call.charge().add(plain.size());
                unpackedBytes = plain.size();
            }
            if (isRisky) {
                giveBackFrom(1);
                isOnTrial = true;
            }
            sent++;
            out.send(response);
        } catch (RuntimeException e) {
            Refusal refusal = Statuses.refusal(e);
            if (refusal.code() == Code.TOO_MANY_REQUESTS) {
                giveBackFrom(sent);
            } else if (failure != null && refusal.code() == Code.INTERNAL_SERVER_ERROR) {
                abort(refusal); // no memory or no native library: the message is not to blame
            } else {
                deadLetter(leased.remove(sent), refusal);
            }
        }
    }

    /** @param failure why the body could not be unpacked; null if it is plain */
    private ReceiveMessageResponse response(Leased next, ByteString plain, Throwable failure) {
        Sdk sdk = call.client().sdk();
        SystemProperties.Builder system =
                SystemProperties.newBuilder()
                        .setReceiptHandle(handle(next).text())
                        .setInvisibleDuration(Times.duration(pop.invisibleMillis()));
        ReceiveMessageResponse.Builder builder = ReceiveMessageResponse.newBuilder();
        if (failure == null) {
            builder.setMessage(DeliveredMessages.of(next.message(), plain, pop.topic(), system));
        } else {
            Refusal refusal = Statuses.refusal(failure);
            if (refusal.code() != Code.MESSAGE_BODY_TOO_LARGE
                    || !sdk.has(ClientQuirk.SDK_UNPACKS_BODIES)) {
                throw refusal;
            }
            if (sdk.has(ClientQuirk.SDK_UNPACKS_ONLY_ZLIB)
                    && !Bodies.isDeflated(UnsafeByteOperations.unsafeWrap(next.message().body()))) {
                throw new Refusal(
                        Code.MESSAGE_BODY_TOO_LARGE,
                        "the body is too large for the gateway to unpack, and the consumer's SDK reads neither ZSTD nor LZ4: send less, or compress it with ZLIB");
            }
            builder.setMessage(DeliveredMessages.packed(next.message(), pop.topic(), system));
        }
        if (!next.liteTopic().isEmpty()) { // offset options count in the channel
            builder.getMessageBuilder()
                    .getSystemPropertiesBuilder()
                    .setLiteTopic(next.liteTopic())
                    .setQueueOffset(next.popped().receipt().queueOffset());
        }
        ReceiveMessageResponse response = builder.build();
        if (sdk.rejects(response)) {
            throw new Refusal(
                    Code.MESSAGE_BODY_TOO_LARGE,
                    "with its properties it has "
                            + response.getSerializedSize()
                            + " bytes, and the consumer's SDK takes "
                            + Sdk.USUAL_RESPONSE_BYTES
                            + ": send less, or read it with the Java SDK");
        }
        return response;
    }

    /** The client can't read it, and it must not hold up the others. */
    private void deadLetter(Leased unreadable, Refusal reason) {
        log.warn(
                "a message can't be delivered over gRPC, and goes to the dead letters: {} group={} topic={} msgId={}",
                reason.getMessage(),
                pop.group(),
                pop.topic().getName(),
                unreadable.message().msgId());
        if (pop.topic().getName().equals(GroupName.deadLetterTopic(pop.group()))) {
            leases().ack(handle(unreadable)); // a copy would come again, without end
        } else {
            leases().deadLetter(
                            handle(unreadable), unreadable.message().msgId(), reason.getMessage());
        }
    }

    private void watchProgress() {
        int sentBefore = sent;
        stallCheck =
                call.ioThread()
                        .schedule(
                                () -> {
                                    if (sent > sentBefore || isUnpacking) {
                                        watchProgress();
                                    } else {
                                        giveBackFrom(0);
                                        out.fail(
                                                new Refusal(
                                                        Code.REQUEST_TIMEOUT,
                                                        "the client has read nothing for "
                                                                + STALL.toSeconds()
                                                                + " s"));
                                    }
                                },
                                STALL.toMillis(),
                                TimeUnit.MILLISECONDS);
    }

    void abort(Throwable failure) {
        giveBackFrom(0);
        out.refuse(failure);
    }

    void onEnd(boolean isDelivered) {
        if (hasBegun()) {
            stallCheck.cancel(false);
        }
        if (!isDelivered && isOnTrial && !leased.isEmpty()) {
            countAttempt(leased.remove(0));
        } else if (!isDelivered) {
            giveBackFrom(0);
        }
    }

    private void countAttempt(Leased large) {
        log.warn(
                "a consumer has not taken a message above gRPC's usual limit of 4 MiB, which counts as a"
                        + " failed attempt: raise the client's limit, or send less group={} topic={} msgId={}",
                pop.group(),
                pop.topic().getName(),
                large.message().msgId());
        leases().change(handle(large), 0, false);
    }

    private void giveBackFrom(int index) {
        List<Leased> unwanted = leased.subList(index, leased.size());
        unwanted.forEach(popped -> leases().giveBack(master, handle(popped)));
        unwanted.clear();
        sent = Math.min(sent, index);
    }

    private ReceiptHandle handle(Leased lease) {
        var handle = ReceiptHandle.of(lease.popped(), lease.liteTopic());
        // Simple consumers and the listeners of lite topics may choose their own delays.
        boolean followsPolicy = pop.isPush() && handle.liteTopic().isEmpty();
        return followsPolicy && RetryDelays.areInexactFor(call.client().sdk())
                ? handle.ofAttempt(lease.message().reconsumeTimes() + 1)
                : handle;
    }

    private Leases leases() {
        return Leases.aside(call, pop);
    }
}
