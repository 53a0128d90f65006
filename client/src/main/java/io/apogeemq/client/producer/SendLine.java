package io.apogeemq.client.producer;

import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.FailedAttempt;
import io.apogeemq.client.error.SendFailedException;
import io.apogeemq.client.error.TimedOutException;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.send.DedupFields.Place;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Messages that leave one request after the other. While one is under way, the next messages gather
 * in a batch, which leaves when the response comes. So a message never waits on an idle line, and
 * the busier the line, the larger its batches.
 *
 * <pre>
 * messages of            requests under way         queue
 * a selected queue       one, so they stay in       the selected one, for all attempts
 *                        order whatever happens
 * no selected queue      one for each broker,       of a broker with few requests under way,
 *                        and all full batches       see {@link QueueSpread}
 * </pre>
 *
 * <p>Messages that can't be batched take a round trip each, so a burst of them outlasts any timeout though
 * the broker is well. Each one that is stored restarts the timeouts of those that wait.
 *
 * <p>If a broker refuses a batch, its halves follow, so that in the end only the message that was
 * the reason fails.
 *
 * <p>Threads: safe for any thread. Requests are started and futures completed without the lock; one
 * thread at a time starts requests, which keeps them in order.
 */
final class SendLine {
    /** Between two looks for messages whose time is over: they fail at most this much late. */
    private static final long EXPIRY_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int FIRST_EXPECTED_BYTES = 4096;

    private final Sender sender;
    private final String topic;
    private final Optional<MessageQueue> selected;
    private final BatchLimit limit;
    private final long lingerNanos;

    private final ReentrantLock lock = new ReentrantLock();
    private final Deque<SendBatch> waiting = new ArrayDeque<>(); // guarded by lock
    private final List<SendBatch> underWay = new ArrayList<>(); // guarded by lock
    private final Set<SendBatch> unfinished = ConcurrentHashMap.newKeySet(); // that have left
    private final QueueSpread spread = new QueueSpread(); // guarded by lock
    private boolean starting; // guarded by lock; a thread is starting requests
    private int brokers = 1; // guarded by lock; with queues to send to
    private boolean hasSeveralQueues; // guarded by lock
    private int expectedBytes = FIRST_EXPECTED_BYTES; // guarded by lock; of the next batch
    private long expiryNanos; // guarded by lock; when expire() runs next
    private boolean willExpire; // guarded by lock; whether it will
    private OptionalLong restartNanos = OptionalLong.empty(); // guarded by lock; of timeouts
    private volatile Throwable refusal; // of the last batch that was split; null after a success
    private SendBatch lingering; // guarded by lock; the last batch that got a timer

    /** The line of a queue that was selected, or of all messages to the topic for which none was. */
    SendLine(Sender sender, String topic, Optional<MessageQueue> selected, BatchLimit limit) {
        this.sender = sender;
        this.topic = topic;
        this.selected = selected;
        this.limit = limit;
        this.lingerNanos = sender.linger().toNanos();
    }

    /** Sends the message, now or with the next batch. */
    void add(PendingSend send) {
        SendBatch leaving;
        lock.lock();
        try {
            SendBatch last = waiting.peekLast();
            if (last == null && underWay.isEmpty()) {
                spread.restart();
            }
            spread.added();
            if (last == null || !last.add(send)) {
                waiting.addLast(limit.open(send, share(), expectedBytes));
            }
            leaving = starting ? null : next();
            if (leaving == null) {
                expireAt(send.deadlineNanos());
                return;
            }
            starting = true;
        } finally {
            lock.unlock();
        }
        startFrom(leaving);
    }

    /** Sends a message at once that gains neither an order nor a batch by waiting. */
    void pass(PendingSend send) {
        SendBatch alone = limit.open(send, 1, 0);
        alone.setQueue(selected.orElse(null));
        unfinished.add(alone);
        start(alone);
    }

    /** Adds the messages whose futures may not be complete. */
    void collect(List<PendingSend> open) {
        lock.lock();
        try {
            waiting.forEach(batch -> open.addAll(batch.sends()));
            unfinished.forEach(batch -> open.addAll(batch.sends()));
        } finally {
            lock.unlock();
        }
    }

    /** How many messages one queue may get in the next batch. Call with the lock. */
    private int share() {
        TopicRoute route =
                selected.isPresent() ? null : sender.routes().cachedForSending(topic).orElse(null);
        int queues = route == null ? 0 : route.publishQueues().size();
        return queues > 1 ? spread.maxBatch(queues) : Integer.MAX_VALUE;
    }

    /** Starts what may leave now. */
    void proceed() {
        SendBatch leaving;
        lock.lock();
        try {
            leaving = starting ? null : next();
            if (leaving == null) {
                return;
            }
            starting = true;
        } finally {
            lock.unlock();
        }
        startFrom(leaving);
    }

    private void startFrom(SendBatch first) {
        SendBatch leaving = first;
        while (leaving != null) {
            start(leaving);
            lock.lock();
            try {
                leaving = next();
                starting = leaving != null;
            } finally {
                lock.unlock();
            }
        }
    }

    /** Takes the next batch that may leave, or null. Call with the lock. */
    private SendBatch next() {
        while (!waiting.isEmpty() && mayLeave(waiting.peekFirst())) {
            SendBatch batch = waiting.pollFirst().withoutSettled();
            if (batch != null) {
                batch.setQueue(selected.isPresent() ? selected.get() : nextQueue(batch));
                expectedBytes = Math.max(FIRST_EXPECTED_BYTES, batch.bytes() + batch.bytes() / 4);
                restartNanos.ifPresent(batch::restartTimeouts);
                if (batch.first().holdsLine()) {
                    underWay.add(batch);
                }
                unfinished.add(batch);
                return batch;
            }
        }
        return null;
    }

    private boolean mayLeave(SendBatch batch) {
        if (underWay.isEmpty()) {
            return !lingers(batch);
        }
        if (selected.isPresent() || !hasSeveralQueues) {
            return false;
        }
        // A full batch leaves, because the message that would close it may be waiting for room.
        // With a linger it stays, or the idle line would begin again with small batches.
        boolean isReady = batch.isClosed() || (lingerNanos == 0 && batch.isFull());
        return isReady || (underWay.size() < brokers && !lingers(batch));
    }

    private boolean lingers(SendBatch batch) {
        if (lingerNanos == 0 || batch.isClosed() || sender.isHurried()) {
            return false;
        }
        long left = batch.first().beganNanos() + lingerNanos - sender.clock().nanoTime();
        if (left > 0 && lingering != batch) {
            lingering = batch;
            sender.timer().after(Duration.ofNanos(left), this::proceed);
        }
        return left > 0;
    }

    /** Null if the route was lost: the attempt will look for it. */
    private MessageQueue nextQueue(SendBatch batch) {
        TopicRoute route = sender.routes().cachedForSending(topic).orElse(null);
        if (route == null || route.publishQueues().isEmpty()) {
            return null;
        }
        brokers = route.publishBrokers();
        hasSeveralQueues = route.publishQueues().size() > 1;
        int turn = sender.rotation().takeIdle(route.publishQueues(), this::isBusy);
        return spread.take(route.publishQueues(), turn, batch.sends().size());
    }

    /** Whether a broker has more requests under way than the average, as one that hangs soon has. */
    private boolean isBusy(String brokerName) {
        int requests = 0;
        for (SendBatch batch : underWay) {
            if (batch.queue() != null && batch.queue().brokerName().equals(brokerName)) {
                requests++;
            }
        }
        return requests > underWay.size() / brokers;
    }

    private void start(SendBatch batch) {
        if (sender.isClosed()) {
            done(batch, null, List.of(), sender.closedError());
            return;
        }
        if (batch.first().isOneway()) {
            done(batch, null, List.of(), writeOneway(batch));
            return;
        }
        SendAttempt attempt;
        try {
            attempt =
                    new SendAttempt(
                            sender,
                            batch.outgoing(),
                            selected.isPresent(),
                            batch.latest().timeoutNanos(),
                            batch.latest().deadlineNanos(),
                            (receipt, places, failure) -> done(batch, receipt, places, failure));
        } catch (Throwable t) { // no memory: the messages fail, the line goes on
            done(batch, null, List.of(), t);
            return;
        }
        attempt.startAt(batch.queue());
    }

    /** Returns the failure, or null. */
    private Throwable writeOneway(SendBatch batch) {
        try {
            sender.oneway(batch.outgoing(), Optional.ofNullable(batch.queue()));
            return null;
        } catch (Throwable t) { // the line goes on
            return t;
        }
    }

    /** Starts the next request before the futures complete, whose callbacks may take long. */
    private void done(SendBatch batch, SendReceipt receipt, List<Place> places, Throwable failure) {
        boolean isSplit = false;
        lock.lock();
        try {
            boolean heldLine = underWay.remove(batch);
            if (failure == null || receipt != null) {
                refusal = null;
                batch.stored(limit);
                if (heldLine && !batch.first().fitsIntoBatch()) {
                    restartNanos = OptionalLong.of(sender.clock().nanoTime());
                    sender.noteRestart();
                }
            } else if (batch.sends().size() > 1
                    && mayConcernOneMessage(failure)
                    && batch.latest().deadlineNanos() - sender.clock().nanoTime() > 0) {
                isSplit = true;
                refusal = failure;
                List<SendBatch> halves = batch.halves();
                waiting.addFirst(halves.get(1));
                waiting.addFirst(halves.get(0));
                unfinished.remove(batch);
            }
        } finally {
            lock.unlock();
        }
        if (isSplit) {
            proceed();
            return;
        }
        sender.settle(batch.sends());
        proceed();
        if (failure != null && receipt == null) {
            fail(batch.sends(), failure);
        } else {
            complete(batch.sends(), receipt, places, failure);
        }
        unfinished.remove(batch);
    }

    /**
     * Refusals by an overloaded or closing broker, or for lack of a topic or permission, concern
     * all messages. The halves of a batch that may be stored would not know that.
     */
    private static boolean mayConcernOneMessage(Throwable failure) {
        if (!(failure instanceof SendFailedException failed)
                || failed.mayBeStored()
                || !(failed.getCause() instanceof BrokerRefusedException refused)) {
            return false;
        }
        return switch (refused.code()) {
            case ResponseCode.SYSTEM_BUSY,
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    ResponseCode.GO_AWAY,
                    ResponseCode.FLOW_CONTROL,
                    ResponseCode.TOPIC_NOT_EXIST,
                    ResponseCode.NO_PERMISSION ->
                    false;
            default -> true;
        };
    }

    /** Each message of a gathered batch gets its own receipt, also if it is not confirmed. */
    private static void complete(
            List<PendingSend> sends, SendReceipt whole, List<Place> places, Throwable failure) {
        OffsetIds ids = sends.size() == 1 ? null : new OffsetIds(whole.offsetMessageId());
        for (int i = 0; i < sends.size(); i++) {
            SendReceipt own = ids == null ? whole : whole.ofOne(i, ids.next(), places);
            if (failure instanceof SendNotConfirmedException it) {
                sends.get(i)
                        .completeExceptionally(new SendNotConfirmedException(own, it.attempts()));
            } else {
                sends.get(i).complete(own);
            }
        }
    }

    private static void fail(List<PendingSend> sends, Throwable failure) {
        for (PendingSend send : sends) {
            send.completeExceptionally(
                    sends.size() > 1 && failure instanceof SendFailedException failed
                            ? new SendFailedException(
                                    failed.topic(),
                                    failed.attempts(),
                                    failed.mayBeStored(),
                                    failed.getCause())
                            : failure);
        }
    }

    /** Makes sure that {@link #expire} runs at this time or before. Call with the lock. */
    private void expireAt(long nanos) {
        if (!willExpire || nanos - expiryNanos < 0) {
            willExpire = true;
            expiryNanos = nanos;
            long left = Math.max(0, nanos - sender.clock().nanoTime());
            sender.timer().after(Duration.ofNanos(left), this::expire);
        }
    }

    /** Fails the messages whose time is over. The last of a request fail with its attempt. */
    private void expire() {
        List<PendingSend> late = new ArrayList<>();
        List<PendingSend> lateUnderWay = new ArrayList<>();
        lock.lock();
        try {
            long now = sender.clock().nanoTime();
            if (!willExpire || expiryNanos - now > 0) {
                return; // a newer timer will do it
            }
            willExpire = false;
            long next = Long.MAX_VALUE; // nanoseconds from now
            for (SendBatch batch : waiting) {
                restartNanos.ifPresent(batch::restartTimeouts);
                next = Math.min(next, expire(batch.sends(), now, late));
            }
            for (SendBatch batch : underWay) {
                if (batch.sends().size() > 1) {
                    long end = Math.min(now, batch.latest().deadlineNanos() - 1);
                    next = Math.min(next, expire(batch.sends(), end, lateUnderWay));
                }
            }
            if (next != Long.MAX_VALUE) {
                expireAt(now + Math.max(next, EXPIRY_STEP_NANOS));
            }
        } finally {
            lock.unlock();
        }
        for (PendingSend send : late) {
            sender.budget().release(send.plainBytes());
            send.completeExceptionally(timedOut(send));
        }
        for (PendingSend send : lateUnderWay) {
            sender.budget().release(send.plainBytes());
            FailedAttempt unanswered =
                    new FailedAttempt("broker", "no response yet", send.timeoutMillis());
            send.completeExceptionally(
                    new SendFailedException(topic, List.of(unanswered), true, timedOut(send)));
        }
    }

    /** Collects late messages; returns the time until the next one will be late. */
    private static long expire(List<PendingSend> sends, long now, List<PendingSend> late) {
        long next = Long.MAX_VALUE;
        for (PendingSend send : sends) {
            long left = send.deadlineNanos() - now;
            if (left > 0) {
                next = Math.min(next, left);
            } else if (send.settle()) {
                late.add(send);
            }
        }
        return next;
    }

    private TimedOutException timedOut(PendingSend send) {
        String what = "send to topic '" + topic + "'";
        Throwable reason = refusal;
        return reason == null
                ? new TimedOutException(what, send.timeoutMillis())
                : new TimedOutException(what, send.timeoutMillis(), reason);
    }
}
