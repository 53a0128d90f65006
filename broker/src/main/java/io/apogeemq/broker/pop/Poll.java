package io.apogeemq.broker.pop;

import io.apogeemq.broker.pull.LongPollTable;
import io.apogeemq.broker.pull.Reads;
import io.apogeemq.broker.pull.Waiter;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.read.EntryFilter;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A pop or a notification from its arrival to its answer. It looks at the queues, waits in the {@link LongPollTable},
 * and looks again until its time is over.
 *
 * <p>Threads: one at a time; it waits on the io thread of its connection.
 */
abstract class Poll implements Waiter {

    /** What all polls use. */
    record Parts(MessageReads store, PopTopics popped, PopGate gate, Clock clock) {}

    final Parts parts;

    /** With the order that the group had at the last look. */
    volatile Ask ask;

    private final Ask sent;

    final QueueChoice choice;
    private final Reply reply;
    private final long deadlineNanos;

    // of the last look
    private volatile PopTopic popped;
    private volatile int queueCount;

    private volatile boolean isHeld;
    private volatile boolean isAtLimit;

    Poll(Parts parts, Ask ask, QueueChoice choice, long pollMillis, Reply reply) {
        this.choice = choice;
        this.parts = parts;
        this.ask = ask;
        this.sent = ask;
        this.reply = reply;
        long millis =
                reply.isWanted()
                        ? Math.max(
                                0, Math.min(pollMillis, parts.gate.config().maxWait().toMillis()))
                        : 0;
        this.deadlineNanos = parts.clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Answers, or calls {@link #await}. Nothing holds the group back. */
    abstract void look(PopTopic topic, TopicConfig config, boolean mayBlock);

    /** @param isFull whether it could not wait because too many do */
    abstract void answerNothing(String why, boolean isFull);

    /** Looks at the queues; never throws. Everything is checked again each time: it may have changed during a wait. */
    final void run(boolean mayBlock) {
        boolean hasWaited = popped != null;
        try {
            TopicConfig config = hasWaited ? readmit() : parts.gate.admit(ask, reply);
            queueCount = config.readQueueNums();
            choice.admit(reply);
            long since = parts.gate.startOf(ask);
            popped = parts.popped.findOrAdd(ask.group(), ask.topic());
            popped.beginAt(since);
            popped.chargeTo(reply.account().user());
            ask = choice.inOrder(sent, popped, parts.gate);
            PopGate.Hold hold = parts.gate.holdOrNull(ask);
            if (hold == null) {
                look(popped, config, mayBlock);
            } else {
                await(hold, false, mayBlock);
            }
        } catch (RuntimeException e) { // otherwise nobody would answer
            Reads.fail(reply, ask, e);
            if (hasWaited) {
                passOn();
            }
        }
    }

    /** Throws the refusal that a new request would get. */
    final TopicConfig readmit() {
        reply.rights().requireConsuming(ask.parent(), ask.topic());
        return parts.gate.admit(ask, reply);
    }

    /**
     * Waits for a message, or for the end of a hold; answers if the time is over.
     *
     * @param isElsewhere whether this is not the io thread
     */
    final void await(PopGate.Hold holdOrNull, boolean atLimit, boolean isElsewhere) {
        if (isElsewhere) {
            reply.connection().ioThread().execute(() -> await(holdOrNull, atLimit, false));
            return;
        }
        String why = holdOrNull == null ? "NO_MESSAGE_IN_QUEUE" : holdOrNull.why();
        long left = nanosLeft();
        if (left <= 0) {
            answerNothing(why, false);
            return;
        }
        isHeld = holdOrNull != null;
        isAtLimit = atLimit;
        LongPollTable table = parts.popped.longPolls();
        Duration longest =
                Duration.ofNanos(holdOrNull == null ? left : Math.min(left, holdOrNull.nanos()));
        // The look-ahead may fill the limit by itself, and what an ack makes ready needs no room.
        boolean isWoken =
                holdOrNull == null
                        || (atLimit && ask.isByKey() && !holdOrNull.equals(PopGate.OVERLOADED));
        LongPollTable.ParkResult parked =
                isWoken
                        ? table.park(choice.waiting(popped), this, longest)
                        : table.hold(this, longest);
        if (parked instanceof LongPollTable.Full full) {
            answerNothing(full.why(), true);
        } else if (parked == LongPollTable.Result.CLOSED) {
            answerNothing(why, false);
        }
    }

    final long nanosLeft() {
        return deadlineNanos - parts.clock.nanoTime();
    }

    @Override
    public final Reply reply() {
        return reply;
    }

    @Override
    public final String group() {
        return ask.parent();
    }

    @Override
    public final String topic() {
        return ask.topic();
    }

    @Override
    public final EntryFilter filter() {
        return ask.filter();
    }

    @Override
    public final boolean isOver() {
        if (isHeld) {
            return !isAtLimit && parts.gate.holdOrNull(ask) == null;
        }
        return hasNews() || parts.popped.findOrNull(ask.group(), ask.topic()) != popped;
    }

    /** Whether a look may find something. */
    final boolean hasNews() {
        return choice.hasNews(ask, popped, queueCount, parts.store);
    }

    @Override
    public final boolean reads(String storedTopic, int queueId) {
        return ask.reads(storedTopic, queueId);
    }

    @Override
    public final boolean wants(long queueOffset, long tagsCode) {
        return tagsCode == ArrivalListener.ANY_TAG || ask.filter().accepts(tagsCode);
    }

    @Override
    public final void resume(Duration left) {
        if (!reply.connection().isOpen()) {
            abandon();
            return;
        }
        run(false);
    }

    @Override
    public final void abandon() {
        reply.fail(
                ResponseCode.POLLING_TIMEOUT,
                "the connection closes"); // also completes the request if it is not sent
        passOn();
    }

    /** Ends the waits of a consumer that has left its group. What they took would reach nobody. On its io thread. */
    static void dismissAll(LongPollTable table, String group, Connection consumer) {
        for (Waiter waiter :
                table.take(consumer, it -> it instanceof Poll && it.group().equals(group))) {
            ((Poll) waiter).dismiss("the consumer has left its group");
        }
    }

    final void dismiss(String why) {
        answerNothing(why, false);
        passOn();
    }

    /** It may have been woken for a message that the others have not heard of. */
    final void passOn() {
        choice.passOn(ask, popped, parts.store);
    }
}
