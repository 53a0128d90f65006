package io.apogeemq.broker.pull;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.server.Reply;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The boundary of a pull or pop that goes on outside its first call, where nobody else would answer it. */
public final class Reads {
    private static final Logger log = LoggerFactory.getLogger(Reads.class);

    private Reads() {}

    /**
     * Continues a read on a thread that may wait for the disk.
     *
     * @param what is read, for the log
     * @param ifNotDone gives back what {@code work} would have sent
     */
    public static void continueOn(
            Executor coldRead, Reply reply, Object what, Runnable work, Runnable ifNotDone) {
        Runnable answering =
                () -> {
                    try {
                        work.run();
                    } catch (RuntimeException e) {
                        ifNotDone.run();
                        fail(reply, what, e);
                    }
                };
        if (!reply.continueOn(coldRead, answering)) {
            ifNotDone.run();
            reply.fail(
                    ResponseCode.SYSTEM_BUSY,
                    "[OVERLOAD]system busy: too many reads wait for the disk, try again later");
        }
    }

    public static void fail(Reply reply, Object what, RuntimeException cause) {
        if (cause instanceof RequestRefused refusal) {
            reply.fail(refusal.responseCode(), refusal.getMessage());
        } else if (cause instanceof MqException busy && busy.category() == ErrorCategory.BUSY) {
            reply.fail(ResponseCode.SYSTEM_BUSY, busy.getMessage());
        } else {
            log.error("a read failed with an internal error read={}", what, cause);
            reply.fail(
                    ResponseCode.SYSTEM_ERROR,
                    "internal error while reading; the broker's log has the cause");
        }
    }
}
