package io.apogeemq.e2e.soak;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.MessageExt;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * What one group got of a stream. Checks each delivery: none is early, none is of a message that was
 * rolled back, each repeat has a cause, and ordered messages come in their order.
 *
 * <p>Threads: called by all members of the group.
 */
final class Deliveries {
    private static final int FAILS_EVERY = 499;

    private final String group;
    private final Stream stream;
    private final int batchSize;
    private final Events events;
    private final Consumer<String> violations;
    private final BitSet consumed = new BitSet(); // guarded by this
    private final Map<String, Integer> repeats = new TreeMap<>(); // by cause, guarded by this
    private final int[] nextInLane; // guarded by this
    private final boolean[] isLaneBusy; // guarded by this

    /**
     * @param lanes number n belongs to lane n % lanes, whose messages are ordered; 0: no order
     */
    Deliveries(
            String group,
            Stream stream,
            int batchSize,
            int lanes,
            Events events,
            Consumer<String> violations) {
        this.group = group;
        this.stream = stream;
        this.batchSize = batchSize;
        this.events = events;
        this.violations = violations;
        this.nextInLane = new int[lanes];
        Arrays.setAll(nextInLane, lane -> lane);
        this.isLaneBusy = new boolean[lanes];
    }

    String group() {
        return group;
    }

    Stream stream() {
        return stream;
    }

    /** A member of the group that lacks nothing but connections. */
    PushConsumer.Builder member() {
        PushConsumer.Builder member =
                PushConsumer.builder()
                        .group(group)
                        .subscribe(stream.topic())
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .retryLevel(1)
                        .suspendTime(Duration.ofMillis(100))
                        .threads(4);
        return nextInLane.length > 0
                ? member.orderly(this::takeOrdered)
                : member.listener(batchSize, this::take);
    }

    /** A listener that fails at first with some messages. */
    ConsumeResult take(List<MessageExt> messages) {
        for (MessageExt message : messages) {
            if (message.reconsumeTimes() == 0 && Payload.of(message).number() % FAILS_EVERY == 7) {
                return ConsumeResult.RETRY_LATER;
            }
        }
        messages.forEach(this::note);
        return ConsumeResult.SUCCESS;
    }

    /** A listener for one message of a lane at a time. */
    ConsumeResult takeOrdered(MessageExt message) {
        Payload payload = Payload.of(message);
        int lane = payload.number() % nextInLane.length;
        synchronized (this) {
            if (isLaneBusy[lane]) {
                requireCause("consumed by two members at once", payload, message);
            }
            isLaneBusy[lane] = true;
        }
        try {
            Thread.yield(); // gives another member a chance to break in
            return take(List.of(message));
        } finally {
            synchronized (this) {
                isLaneBusy[lane] = false;
            }
        }
    }

    /** Notes a message as consumed. */
    private synchronized void note(MessageExt message) {
        Payload payload = Payload.of(message);
        int number = payload.number();
        if (System.currentTimeMillis() < payload.dueMillis()) {
            report("early", payload, message);
        }
        if (!stream.isDelivered(number)) {
            report("rolled back, but delivered", payload, message);
        }
        if (consumed.get(number)) {
            requireCause("repeated", payload, message);
            return;
        }
        consumed.set(number);
        if (nextInLane.length > 0) {
            int lane = number % nextInLane.length;
            if (number != nextInLane[lane]) {
                report("not in order, expected " + nextInLane[lane], payload, message);
            }
            nextInLane[lane] = number + nextInLane.length;
        }
    }

    /** Acknowledged messages among these that did not arrive yet. */
    synchronized BitSet missing(BitSet acknowledged) {
        BitSet missing = (BitSet) acknowledged.clone();
        missing.andNot(consumed);
        return missing;
    }

    private void requireCause(String what, Payload payload, MessageExt message) {
        Optional<String> cause = events.between(payload.sentMillis(), System.currentTimeMillis());
        if (cause.isPresent()) {
            repeats.merge(what + " after " + cause.get(), 1, Integer::sum);
        } else {
            report(what + " without a cause", payload, message);
        }
    }

    private void report(String what, Payload payload, MessageExt message) {
        violations.accept(
                "group "
                        + group
                        + ": "
                        + what
                        + ": "
                        + payload
                        + " at "
                        + System.currentTimeMillis()
                        + " "
                        + message);
    }

    @Override
    public synchronized String toString() {
        return group + ": " + consumed.cardinality() + " messages, " + repeats;
    }
}
