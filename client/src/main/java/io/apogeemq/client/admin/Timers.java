package io.apogeemq.client.admin;

import io.apogeemq.client.error.InvalidMessageException;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.send.RecallHandle;
import io.apogeemq.remoting.protocol.send.RecallMessageRequestHeader;
import io.apogeemq.remoting.protocol.timer.ListTimersRequestHeader;
import io.apogeemq.remoting.protocol.timer.WaitingTimer;
import io.apogeemq.remoting.protocol.timer.WaitingTimerList;
import java.util.ArrayList;
import java.util.List;

/**
 * Operations on messages that wait for their delivery time. Threads and errors: see {@link
 * AdminClient}.
 */
public final class Timers {
    private final AdminCalls calls;

    Timers(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * The messages of a broker that wait, the next due ones first.
     *
     * @param topic that they are for; empty: all
     * @param fromSecond 0, or {@code nextSecond} of the previous part
     * @param most at most 1000 are returned at a time, and of one second
     */
    public WaitingTimerList waiting(String brokerAddress, String topic, long fromSecond, int most) {
        return waiting(brokerAddress, new ListTimersRequestHeader(topic, fromSecond, most));
    }

    /** The same for a request that may include the messages with a delay level. */
    public WaitingTimerList waiting(String brokerAddress, ListTimersRequestHeader asked) {
        return calls.ask(
                        "the request for the timers of broker '" + brokerAddress + "'",
                        brokerAddress,
                        RequestCode.LIST_TIMERS,
                        asked)
                .as(WaitingTimerList.class);
    }

    /** Like {@link #waiting}, but asks until it has {@code most} messages, or all. */
    public WaitingTimerList next(String brokerAddress, String topic, long fromSecond, int most) {
        return next(brokerAddress, new ListTimersRequestHeader(topic, fromSecond, most));
    }

    /** The same for a request that may include the messages with a delay level. */
    public WaitingTimerList next(String brokerAddress, ListTimersRequestHeader asked) {
        int most = asked.most();
        List<WaitingTimer> found = new ArrayList<>();
        long next = asked.fromSecond();
        long waiting = 0;
        while (next != WaitingTimerList.END && found.size() < most) {
            WaitingTimerList part =
                    waiting(
                            brokerAddress,
                            new ListTimersRequestHeader(
                                    asked.topic(),
                                    next,
                                    most - found.size(),
                                    asked.withDelayLevels()));
            found.addAll(part.timers());
            next = part.nextSecond();
            waiting = part.waiting();
        }
        return new WaitingTimerList(waiting, found, next);
    }

    /** Recalls a message, so that it is not delivered. */
    public void recall(String brokerAddress, String handle) {
        RecallHandle message =
                RecallHandle.parse(handle)
                        .orElseThrow(
                                () ->
                                        new InvalidMessageException(
                                                "'" + handle + "' is not a recall handle"));
        calls.ask(
                "the recall of message '" + message.uniqueKey() + "'",
                brokerAddress,
                RequestCode.RECALL_MESSAGE,
                new RecallMessageRequestHeader("", message.topic(), handle));
    }
}
