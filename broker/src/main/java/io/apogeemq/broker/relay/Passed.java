package io.apogeemq.broker.relay;

import io.apogeemq.common.budget.Charge;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.remoting.access.RequestSignature;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.HeaderWriter;
import io.apogeemq.remoting.command.LanguageCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.pop.NotificationResponseHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageResponseHeader;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.server.KeptRequest;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.vitals.RequestNames;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A copy of a client's request, until it is answered. The client's account pays for it.
 *
 * <p>Threads: confined to the io thread of its connection.
 */
final class Passed {
    /** A one-way send waits at the master for as long as its quota demands. */
    private static final Duration ONE_WAY_TIMEOUT = Duration.ofMinutes(10);

    /** Longer than a master waits for its disk and its slaves by default. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(6);

    /**
     * Apache's clients wait a second for a lock. Then 4.9 closes its connection, so all of its groups
     * rebalance. After a refusal it only asks again later.
     */
    static final Duration LOCK_TIME = Duration.ofMillis(800);

    private static final long MAX_POLL_MILLIS = 300_000;
    private static final Set<String> SIGNATURE_FIELDS =
            Set.of(
                    RequestSignature.ACCESS_KEY,
                    RequestSignature.SIGNATURE,
                    RequestSignature.SECURITY_TOKEN);

    private final RemotingCommand request;
    private final Reply reply;
    private final Charge charge;
    private final long pollMillis;
    private final long arrivedNanos;
    private final String topic;

    Passed(RemotingCommand received, Reply reply, long nowNanos) {
        this.reply = reply;
        boolean polls =
                received.code() == RequestCode.POP_MESSAGE
                        || received.code() == RequestCode.NOTIFICATION;
        long asked = polls ? received.fields().longOr("pollTime", 0) : 0;
        this.pollMillis = Math.max(0, Math.min(MAX_POLL_MILLIS, asked));
        this.arrivedNanos = nowNanos;
        var names = RequestNames.of(received);
        reply.concerns(names.topic(), names.group());
        this.topic = RequestCode.carriesMessages(received.code()) ? names.topic() : "";
        int bytes = KeptRequest.memoryBytes(received);
        this.charge =
                isOneWay()
                        ? reply.account().chargeAnyway(Holding.WAITING_SENDS, bytes)
                        : reply.account().charge(Holding.WAITING_SENDS, bytes);
        RemotingCommand detached = received.detach();
        this.request = detached.withBody(detached.body().copy()); // or it holds a whole read buffer
        detached.release();
        if (isLongPoll()) {
            reply.markLongPolling();
        }
    }

    boolean isLongPoll() {
        return pollMillis > 0;
    }

    boolean isOneWay() {
        return !reply.isWanted();
    }

    boolean isSend() {
        return RequestCode.carriesMessages(request.code());
    }

    boolean isLock() {
        return request.code() == RequestCode.LOCK_BATCH_MQ;
    }

    /** Whether its sender would rather try another replica set than wait. */
    boolean canLeave() {
        return request.fields().has(SendMessageRequestHeader.CAN_LEAVE);
    }

    /** A reply may be refused as busy when its copy is stored already. */
    boolean isRepeatedIfBusy() {
        return isOneWay()
                && request.code() != RequestCode.SEND_REPLY_MESSAGE
                && request.code() != RequestCode.SEND_REPLY_MESSAGE_V2;
    }

    long arrivedNanos() {
        return arrivedNanos;
    }

    /** Of a send; empty for any other request. */
    String topic() {
        return topic;
    }

    /** Whether its client may make this broker keep more. */
    boolean hasRoom() {
        return reply.account().hasRoom(Holding.WAITING_SENDS, 1);
    }

    /** Asks as the gRPC gateway does, so the master checks the rights of the client, with its address. */
    CompletableFuture<RemotingCommand> sendTo(String master, Caller client, long nowNanos) {
        Forwarded sender =
                reply.rights().forwarded(reply.connection().remoteAddress().getAddress());
        var copy =
                RemotingCommand.request(
                        request.code(),
                        sender.around(this::writeUnsigned),
                        request.body().retainedDuplicate());
        return client.call(master, copy, timeout(nowNanos));
    }

    private Duration timeout(long nowNanos) {
        if (isLock()) {
            return Duration.ofNanos(Math.max(1, LOCK_TIME.toNanos() - (nowNanos - arrivedNanos)));
        }
        return isOneWay() ? ONE_WAY_TIMEOUT : ANSWER_TIMEOUT.plusMillis(pollMillis);
    }

    private void writeUnsigned(HeaderWriter out) {
        out.put(Forwarded.PORT, reply.connection().remoteAddress().getPort());
        if (request.language() != LanguageCode.JAVA) {
            out.put(Forwarded.LANGUAGE, request.language().code());
        }
        if (isOneWay()) {
            out.put(Forwarded.ONE_WAY, true);
        }
        request.fields()
                .forEach(
                        (name, value) -> {
                            if (!SIGNATURE_FIELDS.contains(name)
                                    && !name.startsWith(Forwarded.PREFIX)) {
                                out.put(name, value);
                            }
                        });
    }

    void handleIn(RelayFeature master) {
        try {
            master.handle(request, reply);
        } finally {
            release();
        }
    }

    /** Takes the master's answer over. */
    void answer(RemotingCommand answer) {
        release();
        String remark = answer.remark().isEmpty() ? null : answer.remark();
        reply.send(RemotingCommand.response(answer.code(), remark, answer.fields(), answer.body()));
    }

    /** Ends a poll as if its time were over. */
    void answerNothing() {
        boolean isPop = request.code() == RequestCode.POP_MESSAGE;
        release();
        if (isPop) {
            reply.send(
                    RemotingCommand.response(
                            ResponseCode.POLLING_TIMEOUT,
                            "the wait at the master has ended early",
                            PopMessageResponseHeader.NOTHING));
        } else {
            reply.succeed(new NotificationResponseHeader(false, false));
        }
    }

    void fail(RequestRefused refusal) {
        release();
        reply.fail(refusal);
    }

    private void release() {
        request.release();
        charge.release();
    }
}
