package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The pulled, unfinished messages of a queue, sorted by offset. They define the queue's consume
 * offset: the smallest unfinished offset, or the next one to pull if there are none.
 *
 * <pre>
 * a ring of slots, ascending by queue offset:
 *   head                     head + taken            head + used
 *   | handed out, or finished | not handed out yet    |   next pull: pulledTo
 *   the slot at head is never a finished one
 * </pre>
 *
 * <p>Messages are handed out in order and may finish in any order. Dropping the queue freezes its
 * consume offset, because another member may get the unfinished messages.
 *
 * <p>Threads: safe for any thread, guarded by {@code lock}; the listener of room is called outside
 * it.
 */
final class ProcessQueue {
    private static final int FIRST_CAPACITY = 64; // a power of two, as all capacities
    private static final Runnable NOBODY = () -> {};

    private final MessageQueue queue;
    private final FlowLimits limits;
    private final Object lock = new Object();

    private long[] offsets = new long[FIRST_CAPACITY]; // guarded by lock
    private MessageExt[] messages =
            new MessageExt[FIRST_CAPACITY]; // guarded by lock; null: finished
    private int head; // guarded by lock
    private int used; // guarded by lock
    private int taken; // guarded by lock
    private int unfinished; // guarded by lock
    private long unfinishedBytes; // guarded by lock
    private long finished; // guarded by lock
    private long pulledTo; // guarded by lock
    private Runnable waitingForRoom = NOBODY; // guarded by lock
    private boolean dropped; // guarded by lock
    private boolean isHeldBack; // guarded by lock
    private CountDownLatch idle; // guarded by lock; null unless somebody waits

    /** Creates an empty queue that starts at this offset. */
    ProcessQueue(MessageQueue queue, long startOffset, FlowLimits limits) {
        this.queue = requireNonNull(queue, "queue");
        this.pulledTo = startOffset;
        this.limits = requireNonNull(limits, "limits");
    }

    MessageQueue queue() {
        return queue;
    }

    /**
     * Adds pulled messages. Skips those below the requested offset or out of order, which are
     * already here.
     *
     * @param nextOffset offset of the next pull; may be higher than the last message if the broker
     *     filtered some
     * @return false if the queue was dropped and nothing was added
     */
    boolean append(List<MessageExt> pulled, long nextOffset) {
        synchronized (lock) {
            if (dropped) {
                return false;
            }
            for (int i = 0; i < pulled.size(); i++) {
                MessageExt message = pulled.get(i);
                if (message.queueOffset() >= pulledTo) {
                    push(message);
                    pulledTo = message.queueOffset() + 1;
                }
            }
            pulledTo = Math.max(pulledTo, nextOffset);
            return true;
        }
    }

    /** Hands out up to this many messages; none if all are handed out or the queue is dropped. */
    List<MessageExt> take(int most) {
        synchronized (lock) {
            return dropped ? List.of() : handOut(most);
        }
    }

    /** Whether there are messages to hand out. */
    boolean hasUntaken() {
        synchronized (lock) {
            return !dropped && !isHeldBack && taken < used;
        }
    }

    /** Hands out all unfinished messages again, in order. */
    void takeBack() {
        synchronized (lock) {
            taken = 0;
            signalIfIdle();
        }
    }

    /** Stops handing out messages, or goes on. */
    void holdBack(boolean isWanted) {
        synchronized (lock) {
            isHeldBack = isWanted;
        }
    }

    boolean isHeldBack() {
        synchronized (lock) {
            return isHeldBack;
        }
    }

    /** Waits until all that was handed out is finished or taken back; false if the time ends first. */
    boolean awaitIdle(long timeoutNanos) throws InterruptedException {
        CountDownLatch latch = new CountDownLatch(1);
        synchronized (lock) {
            idle = latch;
            signalIfIdle();
        }
        return latch.await(timeoutNanos, TimeUnit.NANOSECONDS);
    }

    /** Marks messages as finished; the consume offset may advance. */
    void finish(List<MessageExt> done) {
        finishAndTake(done, 0);
    }

    /** {@link #finish} and {@link #take} with one lock. */
    List<MessageExt> finishAndTake(List<MessageExt> done, int most) {
        Runnable wakeUp = NOBODY;
        List<MessageExt> next;
        synchronized (lock) {
            if (dropped) {
                return List.of();
            }
            for (int i = 0; i < done.size(); i++) {
                finish(done.get(i).queueOffset());
            }
            popFinished();
            signalIfIdle();
            next = handOut(most);
            if (waitingForRoom != NOBODY && roomNow()) {
                wakeUp = waitingForRoom;
                waitingForRoom = NOBODY;
            }
        }
        wakeUp.run();
        return next;
    }

    /**
     * Whether there is room for another pull. If not, calls the listener once when there is, on the
     * thread that finishes messages.
     */
    boolean hasRoomOrCall(Runnable onRoom) {
        synchronized (lock) {
            if (roomNow()) {
                return true;
            }
            waitingForRoom = onRoom;
            return false;
        }
    }

    /** The consume offset: all messages below it are finished. */
    long progress() {
        synchronized (lock) {
            return used == 0 ? pulledTo : offsets[head];
        }
    }

    /** The offset of the next pull. */
    long pulledTo() {
        synchronized (lock) {
            return pulledTo;
        }
    }

    /** Stops accepting and handing out messages; returns the final consume offset. */
    long drop() {
        synchronized (lock) {
            dropped = true;
            waitingForRoom = NOBODY;
            return used == 0 ? pulledTo : offsets[head];
        }
    }

    boolean isDropped() {
        synchronized (lock) {
            return dropped;
        }
    }

    /** Number of messages finished so far. */
    long finished() {
        synchronized (lock) {
            return finished;
        }
    }

    int unfinished() {
        synchronized (lock) {
            return unfinished;
        }
    }

    long unfinishedBytes() {
        synchronized (lock) {
            return unfinishedBytes;
        }
    }

    private List<MessageExt> handOut(int most) {
        if (most == 0 || taken == used || isHeldBack) {
            return List.of();
        }
        if (most == 1 && messages[slot(taken)] != null) {
            return List.of(messages[slot(taken++)]);
        }
        List<MessageExt> batch = new ArrayList<>(Math.min(most, used - taken));
        while (taken < used && batch.size() < most) {
            MessageExt message = messages[slot(taken++)];
            if (message != null) {
                batch.add(message);
            }
        }
        return batch;
    }

    private void signalIfIdle() {
        if (idle != null && taken == 0) {
            idle.countDown();
            idle = null;
        }
    }

    private boolean roomNow() {
        return unfinished < limits.messages()
                && unfinishedBytes < limits.bytes()
                && (used == 0 || pulledTo - 1 - offsets[head] <= limits.span());
    }

    private void push(MessageExt message) {
        if (used == messages.length) {
            grow();
        }
        int slot = slot(used++);
        offsets[slot] = message.queueOffset();
        messages[slot] = message;
        unfinished++;
        unfinishedBytes += message.storedBytes();
    }

    private void finish(long offset) {
        int low = 0;
        int high = used - 1;
        // the first look finds it, unless a filter left gaps
        int middle = (int) Math.max(0, Math.min(high, offset - offsets[head]));
        for (; low <= high; middle = (low + high) >>> 1) {
            int slot = slot(middle);
            if (offsets[slot] < offset) {
                low = middle + 1;
            } else if (offsets[slot] > offset) {
                high = middle - 1;
            } else {
                clear(slot);
                return;
            }
        }
    }

    private void clear(int slot) {
        MessageExt message = messages[slot];
        if (message != null) {
            messages[slot] = null;
            unfinished--;
            finished++;
            unfinishedBytes -= message.storedBytes();
        }
    }

    private void popFinished() {
        while (used > 0 && messages[head] == null) {
            head = slot(1);
            used--;
            taken = Math.max(0, taken - 1);
        }
    }

    private void grow() {
        long[] wideOffsets = new long[offsets.length * 2];
        MessageExt[] wideMessages = new MessageExt[offsets.length * 2];
        for (int i = 0; i < used; i++) {
            wideOffsets[i] = offsets[slot(i)];
            wideMessages[i] = messages[slot(i)];
        }
        offsets = wideOffsets;
        messages = wideMessages;
        head = 0;
    }

    private int slot(int index) {
        return (head + index) & (messages.length - 1);
    }
}
