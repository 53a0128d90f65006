package io.apogeemq.remoting.server;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.Refusal;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.LanguageCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.transport.Connection;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * The answer to one request, to be sent exactly once, from any thread. A second answer is logged
 * and dropped; answers to one-way requests are dropped silently.
 */
public interface Reply {
    /** Fixed, so that the limit of queued work stands for a number of places in the queues. */
    int QUEUED_BYTES = 2048;

    /** Sends the response, taking over its body. */
    void send(RemotingCommand response);

    /** Sends a success without content. */
    default void succeed() {
        send(RemotingCommand.response(ResponseCode.SUCCESS, null));
    }

    /** Sends a success that has only a remark, which may be empty. */
    default void succeedWithRemark(String remark) {
        send(RemotingCommand.response(ResponseCode.SUCCESS, remark.isEmpty() ? null : remark));
    }

    /** Sends a success with a header. */
    default void succeed(CommandHeader header) {
        send(RemotingCommand.response(ResponseCode.SUCCESS, null, header));
    }

    /** Sends a success with a header, which may be null, and a body. */
    default void succeed(CommandHeader header, byte[] body) {
        send(RemotingCommand.response(ResponseCode.SUCCESS, null, header, body));
    }

    /** Sends a success with a body. */
    default void succeedWith(JsonBody body) {
        succeed(null, body.toJson());
    }

    /** Sends an error code and a text that says what is wrong and what to do. */
    default void fail(int responseCode, String remark) {
        send(RemotingCommand.response(responseCode, remark));
    }

    /** Sends a refusal, with the field of its reason. */
    default void fail(RequestRefused refusal) {
        send(responseTo(refusal));
    }

    /** The answer that {@link #fail(RequestRefused)} sends. */
    static RemotingCommand responseTo(RequestRefused refusal) {
        CommandHeader field =
                refusal.reason()
                        .<CommandHeader>map(it -> out -> out.put(Reason.FIELD, it.name()))
                        .orElse(null);
        return RemotingCommand.response(refusal.responseCode(), refusal.getMessage(), field);
    }

    /**
     * Continues the request on another thread, which may block. Returns false if that thread is
     * overloaded or waiting requests use too much memory: the peer should retry later.
     *
     * @param next receives the request, valid until it returns, and this reply
     */
    boolean handOver(RemotingCommand request, Executor executor, RequestProcessor next);

    /** The same for work that no longer needs the request. */
    default boolean continueOn(Executor executor, Runnable work) {
        Account account = account();
        boolean isBurst =
                executor instanceof BurstExecutor
                        && account.fits(Holding.WAITING_PULLS, QUEUED_BYTES);
        if (!isBurst && queueRefusalOrNull() != null) {
            return false;
        }
        Holding holding = isBurst ? Holding.WAITING_PULLS : Holding.QUEUED_WORK;
        Runnable task =
                () -> {
                    account.giveBack(holding, QUEUED_BYTES);
                    work.run();
                };
        account.add(holding, QUEUED_BYTES);
        try {
            if (executor instanceof BurstExecutor bursts) {
                bursts.executeFor(account.user(), task);
            } else {
                executor.execute(task);
            }
            return true;
        } catch (RejectedExecutionException e) {
            account.giveBack(holding, QUEUED_BYTES);
            return false;
        }
    }

    /** One request of a user always finds room. Otherwise a user at the limit could not delete anything. */
    default Refusal queueRefusalOrNull() {
        Account account = account();
        return account.user().bytes(Holding.QUEUED_WORK) == 0
                ? null
                : account.refusalOrNull(Holding.QUEUED_WORK, QUEUED_BYTES);
    }

    /** Notes that the request waits for an event, so that its time says nothing about the server. */
    default void markLongPolling() {}

    /** Names the request for the count of refusals, if it may be refused after its processor has returned. */
    default void concerns(String topic, String group) {}

    /** False for a one-way request: answers are dropped. */
    boolean isWanted();

    /** What the sender may do, for checks that the request's permission can't make beforehand. */
    default Rights rights() {
        return Rights.ALL;
    }

    /** For a pop or its receipt, the address of the client behind a gateway or a slave; otherwise empty. */
    default String forwardedFor() {
        return "";
    }

    /** The language of the request, to ask for quirks. */
    default LanguageCode language() {
        return LanguageCode.JAVA;
    }

    /** Pays for what this request makes the server keep. */
    default Account account() {
        return connection().account(rights().user());
    }

    /** The connection of the request. */
    Connection connection();
}
