package io.apogeemq.remoting.client;

import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.RemotingException;

/**
 * The rules for a request that a server passes on to a master: when it was certainly not taken, and
 * what its client is told without an answer. Threads: pure functions.
 */
public final class PassedOn {
    private PassedOn() {}

    /**
     * Whether the broker has done nothing, because it can't act as the master now. The codes alone
     * don't tell: they also stand for requests whose outcome is unknown.
     */
    public static boolean isTurnedAway(RemotingCommand answer) {
        return answer.code() == ResponseCode.GO_AWAY
                || answer.hasReason(Reason.SLAVE)
                || answer.hasReason(Reason.HANDING_OVER)
                || answer.hasReason(Reason.CHANGING_ROLE)
                || answer.hasReason(Reason.TOO_FEW_REPLICAS);
    }

    /** For a call that has failed. It says that nothing was done only if that is certain. */
    public static RequestRefused unanswered(Throwable failure) {
        String why = RemotingException.causeOf(failure).getMessage();
        return RemotingException.isUnsent(failure)
                ? notTaken(why)
                : new RequestRefused(
                        ResponseCode.SYSTEM_ERROR,
                        "this broker passed the request on to its master, and it is not known whether it takes effect: "
                                + why);
    }

    /** For a request that has certainly had no effect. */
    public static RequestRefused notTaken(String obstacle) {
        return RequestRefused.unavailable(
                "no master of this replica set has taken the request, try again: " + obstacle);
    }
}
