package io.apogeemq.broker.relay;

import io.apogeemq.common.budget.Charge;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.remoting.access.RequestSignature;
import io.apogeemq.remoting.command.HeaderWriter;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.server.KeptRequest;
import io.apogeemq.remoting.server.Reply;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A copy of a client's request, until it is answered. The client's account pays for it.
 *
 * <p>Threads: confined to the io thread of its connection.
 */
final class Passed {
    /** After that, a producer is better off with another replica set. */
    private static final Duration PATIENCE = Duration.ofMillis(800);

    /** Nobody repeats a one-way request. */
    private static final Duration ONE_WAY_PATIENCE = Duration.ofSeconds(5);

    /** Longer than a master waits for its disk and its slaves by default. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(6);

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
    private final long dueNanos;

    Passed(RemotingCommand received, Reply reply, long nowNanos) {
        this.reply = reply;
        this.pollMillis =
                Math.max(0, Math.min(MAX_POLL_MILLIS, received.fields().longOr("pollTime", 0)));
        this.dueNanos = nowNanos + (reply.isWanted() ? PATIENCE : ONE_WAY_PATIENCE).toNanos();
        this.charge =
                reply.account().charge(Holding.WAITING_SENDS, KeptRequest.memoryBytes(received));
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

    /** Whether it has waited long enough for a master that takes it. */
    boolean isOverdue(long nowNanos) {
        return nowNanos - dueNanos >= 0;
    }

    /** Asks as the gRPC gateway does, so the master checks the rights of the client, with its address. */
    CompletableFuture<RemotingCommand> sendTo(String master, Relay relay) {
        Forwarded sender =
                reply.rights().forwarded(reply.connection().remoteAddress().getAddress());
        var copy =
                RemotingCommand.request(
                        request.code(),
                        sender.around(this::writeUnsigned),
                        request.body().retainedDuplicate());
        return relay.clientFor(request.code())
                .call(master, copy, ANSWER_TIMEOUT.plusMillis(pollMillis));
    }

    private void writeUnsigned(HeaderWriter out) {
        request.fields()
                .forEach(
                        (name, value) -> {
                            if (!SIGNATURE_FIELDS.contains(name)) {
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

    void fail(int code, String remark) {
        release();
        reply.fail(code, remark);
    }

    private void release() {
        request.release();
        charge.release();
    }
}
