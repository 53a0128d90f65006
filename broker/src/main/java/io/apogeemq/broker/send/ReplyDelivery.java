package io.apogeemq.broker.send;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.group.RemoteProducers;
import io.apogeemq.broker.send.Requesters.Addressee;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.PushReplyMessageRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.transport.RemotingException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Hands a reply to its requester, over a connection to this broker or to another member of the replica set.
 * If none has one, the master that had the request may know its sender.
 *
 * <p>Threads: io; does not block.
 */
final class ReplyDelivery {
    private static final String REQUESTER = "requester";

    /** In place of {@link #REQUESTER}: the client id alone does not choose the connection. */
    private static final String SENDER = "sender";

    private static final String CORRELATION_ID = "correlationId";
    private static final String REPLIER = "replier";
    private static final String ASKED_BY = "askedBy";

    private final Requesters requesters;
    private final RemoteProducers remote;
    private final OtherMasters masters;
    private final String brokerName;

    ReplyDelivery(
            Requesters requesters,
            RemoteProducers remote,
            OtherMasters masters,
            String brokerName) {
        this.masters = masters;
        this.requesters = requesters;
        this.remote = remote;
        this.brokerName = brokerName;
    }

    /** Answers the replier unless the requester confirms the reply. */
    void deliver(
            String requester,
            String correlationId,
            PushReplyMessageRequestHeader push,
            byte[] body,
            Reply replier,
            Runnable onConfirmed) {
        Addressee to = requesters.addressee(requester, correlationId, replier.rights());
        CompletableFuture<Optional<Response>> answer =
                connectionHere(to, correlationId)
                        .map(it -> call(it, push, body))
                        .orElseGet(() -> callElsewhere(to, correlationId, push, body, replier));
        Runnable ifAbsent =
                () ->
                        replier.fail(
                                ResponseCode.SYSTEM_ERROR,
                                "requester '"
                                        + requester
                                        + "' is not connected to broker '"
                                        + brokerName
                                        + "': it has stopped, or sent no heartbeat here yet");
        settle(answer, to, replier, onConfirmed, ifAbsent);
    }

    /** Handles PASS_REPLY. */
    void deliverForMaster(RemotingCommand request, Reply master) {
        HeaderFields fields = request.fields();
        boolean isForSender = fields.has(SENDER);
        var to =
                new Addressee(
                        fields.requireString(isForSender ? SENDER : REQUESTER),
                        fields.stringOr(REPLIER, ""),
                        Optional.ofNullable(fields.stringOrNull(ASKED_BY)).map(List::of));
        String correlationId = fields.stringOr(CORRELATION_ID, "");
        var push = PushReplyMessageRequestHeader.read(fields);
        Optional<Connection> here =
                isForSender
                        ? connection(to, requesters.sendersOf(to, correlationId))
                        : connectionHere(to, correlationId);
        Optional<Addressee> relayed =
                isForSender
                        ? requesters.relayedFor(to.clientId(), correlationId)
                        : Optional.empty();
        CompletableFuture<Optional<Response>> answer =
                here.map(it -> call(it, push, request.bodyBytes()))
                        .or(
                                () ->
                                        relayed.map(
                                                it ->
                                                        callMembers(
                                                                it,
                                                                correlationId,
                                                                push,
                                                                request.bodyBytes())))
                        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
        settle(answer, to, master, master::succeed, () -> RemoteProducers.answerAbsent(master));
    }

    private Optional<Connection> connectionHere(Addressee to, String correlationId) {
        return connection(to, requesters.of(to))
                .or(() -> connection(to, requesters.sendersOf(to, correlationId)));
    }

    private Optional<Connection> connection(Addressee to, List<Connection> found) {
        if (found.size() > 1) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR,
                    "several users have the client id '"
                            + to.clientId()
                            + "', and broker '"
                            + brokerName
                            + "' does not know which of them has asked: reply to the broker that had the request");
        }
        if (found.size() == 1 && !found.get(0).isWritable()) {
            throw RequestRefused.busy(
                    "requester '"
                            + to.clientId()
                            + "' does not read the replies that it already has: try again later");
        }
        return found.stream().findFirst();
    }

    private static CompletableFuture<Optional<Response>> call(
            Connection requester, CommandHeader push, byte[] body) {
        return requester
                .call(
                        RemotingCommand.request(
                                RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT, push, body),
                        AckPolicy.CLIENT_PATIENCE)
                .thenApply(answer -> Optional.of(Response.take(answer)));
    }

    /** Asks both at once, so that a silent member delays nobody. A requester ignores a second reply. */
    private CompletableFuture<Optional<Response>> callElsewhere(
            Addressee to,
            String correlationId,
            PushReplyMessageRequestHeader push,
            byte[] body,
            Reply replier) {
        var ofMembers = callMembers(to, correlationId, push, body);
        Account payer = replier.account();
        long bytes = body.length + 2L * push.properties().length();
        if (to.askedBy().isPresent() || !payer.tryTake(Holding.WAITING_SENDS, bytes)) {
            return ofMembers;
        }
        var ofMasters =
                callMasters(to, correlationId, push, body)
                        .whenComplete(
                                (answer, failure) -> payer.giveBack(Holding.WAITING_SENDS, bytes));
        var first = ofMasters.thenCompose(it -> it.isPresent() ? ofMasters : ofMembers);
        ofMembers.thenAccept(it -> it.ifPresent(answer -> first.complete(it)));
        return first;
    }

    /** Empty unless the requester has confirmed the reply. */
    private CompletableFuture<Optional<Response>> callMasters(
            Addressee to, String correlationId, CommandHeader push, byte[] body) {
        CommandHeader header =
                out -> {
                    push.write(out);
                    out.put(SENDER, to.clientId());
                    out.putUnlessEmpty(CORRELATION_ID, correlationId);
                };
        return masters.addresses()
                .thenCompose(
                        all ->
                                remote.ask(
                                        all,
                                        RequestCode.PASS_REPLY,
                                        header,
                                        body,
                                        AckPolicy.CLIENT_PATIENCE))
                .thenApply(answer -> answer.filter(Response::isSuccess))
                .exceptionally(unreachable -> Optional.empty());
    }

    /** If several users may have asked, each member could choose another one. */
    private CompletableFuture<Optional<Response>> callMembers(
            Addressee to, String correlationId, CommandHeader push, byte[] body) {
        if (to.askedBy().filter(it -> it.size() != 1).isPresent()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CommandHeader header =
                out -> {
                    push.write(out);
                    out.put(REQUESTER, to.clientId());
                    out.putUnlessEmpty(CORRELATION_ID, correlationId);
                    out.putUnlessEmpty(REPLIER, to.replier());
                    to.askedBy().ifPresent(it -> out.put(ASKED_BY, it.get(0)));
                };
        return remote.ask(RequestCode.PASS_REPLY, header, body, AckPolicy.CLIENT_PATIENCE);
    }

    private static void settle(
            CompletableFuture<Optional<Response>> pending,
            Addressee to,
            Reply reply,
            Runnable onConfirmed,
            Runnable ifAbsent) {
        pending.whenComplete(
                (answer, failure) -> {
                    if (failure != null) {
                        reply.fail(
                                ResponseCode.SYSTEM_ERROR,
                                "requester '"
                                        + to.clientId()
                                        + "' did not confirm the reply: "
                                        + RemotingException.causeOf(failure).getMessage());
                    } else if (answer.isEmpty()) {
                        ifAbsent.run();
                    } else if (answer.get().isSuccess()) {
                        onConfirmed.run();
                    } else {
                        reply.fail(answer.get().code(), answer.get().remark());
                    }
                });
    }
}
