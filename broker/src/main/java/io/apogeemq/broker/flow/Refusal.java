package io.apogeemq.broker.flow;

import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.server.Reply;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * One way in which a lane refuses sends. The remark starts and ends like RocketMQ's, which log
 * filters and runbooks look for.
 *
 * <p>Threads: confined to the lane's io thread.
 *
 * <p>Hot path: under overload most sends are refused. A remark for each would bring on collections
 * that hold up all topics, so the refusals of one millisecond share theirs.
 */
final class Refusal {
    private static final long SHARED_NANOS = 1_000_000;

    private final String word;
    private final Supplier<String> cause;
    private final WaitingSends waiting;
    private String remark; // null before the first refusal
    private long remarkNanos;

    Refusal(String word, Supplier<String> cause, WaitingSends waiting) {
        this.word = word;
        this.cause = cause;
        this.waiting = waiting;
    }

    void refuse(Reply reply, long waitedNanos, long nowNanos) {
        if (remark == null || nowNanos - remarkNanos >= SHARED_NANOS) {
            remarkNanos = nowNanos;
            remark =
                    word
                            + "broker busy, the message is not stored: "
                            + cause.get()
                            + "; send it again later, period in queue: "
                            + TimeUnit.NANOSECONDS.toMillis(waitedNanos)
                            + "ms, size of queue: "
                            + waiting.count();
        }
        reply.fail(ResponseCode.SYSTEM_BUSY, remark);
    }
}
