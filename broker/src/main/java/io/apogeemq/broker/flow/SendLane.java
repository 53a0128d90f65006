package io.apogeemq.broker.flow;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.KeptRequest;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.transport.Connection;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The waiting sends of one connection to one topic, in order. It exists only while there are some.
 *
 * <pre>
 *                         send with an answer      one-way send
 * its time is over        refused                  waits on
 * the lane is full        refused                  waits; the connection is not read meanwhile
 * no memory at all        refused                  stored at once, behind those before it
 * the connection closed   dropped                  waits on
 * the broker stops        dropped                  stored at once
 * </pre>
 *
 * A lane books one turn of the quota at a time, so the connections of a topic take turns. The turn
 * belongs to the lane, not to a send: under overload the first send is always about to expire.
 *
 * <p>Threads: confined to the connection's io thread, except for {@link #wake} and {@link #stop}.
 */
final class SendLane {
    /** Then the other connections of the io thread are served. */
    private static final int BYTES_AT_A_TIME = 128 << 10;

    /** How soon to ask again if the quota is booked for longer than sends may wait. */
    private static final long REBOOK_NANOS = RateLimit.BURST_NANOS / 2;

    /** A timer that fires a little late should not cost a send its turn. */
    private static final long GRACE_NANOS = 50_000_000;

    /**
     * What all lanes share.
     *
     * @param sends stages messages
     * @param publish writes what is staged
     */
    record Shared(
            RequestProcessor sends,
            Runnable publish,
            LogRoom room,
            WaitingSends waiting,
            LongSupplier maxWaitNanos,
            Clock clock) {}

    private record Send(
            KeptRequest request,
            long sequence,
            long arrivedNanos,
            int messages,
            int bytes,
            int heapBytes) {}

    private final Shared shared;
    private final TopicGate gate;
    private final Connection connection;
    // Two queues, so that sends expire in time behind one-way sends, which never do.
    private final ArrayDeque<Send> answered = new ArrayDeque<>();
    private final ArrayDeque<Send> oneways = new ArrayDeque<>();
    private final Runnable roomWaiter = this::onRoom;
    private long arrivals;
    private long heapBytes;
    private Turn turn; // null if none is booked
    private Future<?> timer; // null if none is set
    private long timerDueNanos;
    private boolean awaitsRoom;
    private boolean hasPausedReading;

    SendLane(Shared shared, TopicGate gate, Connection connection) {
        this.shared = shared;
        this.gate = gate;
        this.connection = connection;
    }

    /** Takes a send. Call while its connection is being read. */
    void add(RemotingCommand request, Reply reply, long nowNanos) {
        int size = KeptRequest.heapBytes(request);
        WaitingSends waiting = shared.waiting();
        boolean hasRoom = waiting.hasRoom(size, gate.waitingBytes(), heapBytes);
        if (!hasRoom && reply.isWanted()) {
            waiting.countRefusedFull();
            refuse(reply, "[OVERLOAD]", "too many sends wait because " + cause(), 0);
        } else if (hasRoom || waiting.canKeep(size)) {
            keep(request, reply, size, nowNanos);
            if (!hasRoom && !hasPausedReading) {
                hasPausedReading = true;
                connection.pauseReading();
            }
        } else {
            waiting.countStoredEarly();
            keep(request, reply, size, nowNanos);
            storeAll();
        }
        // More leave than arrive. Otherwise a busy producer's lane would outlast the shortage.
        advance(2L * size, nowNanos);
    }

    /** Makes the lane look again what becomes of its sends. Any thread. */
    void wake() {
        onIoThread(this::resume);
    }

    /** Stores the one-way sends now, since the broker stops. Any thread. */
    CompletableFuture<Void> stop() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Runnable last =
                () -> {
                    dropIfClosed();
                    storeAll();
                    end();
                };
        boolean isQueued =
                onIoThread(
                        () -> {
                            publishThenAnswer(last);
                            done.complete(null);
                        });
        return isQueued ? done : CompletableFuture.completedFuture(null);
    }

    private void keep(RemotingCommand request, Reply reply, int size, long nowNanos) {
        Send send =
                new Send(
                        new KeptRequest(request, reply),
                        arrivals++,
                        nowNanos,
                        SendRequests.messages(request),
                        SendRequests.bytes(request),
                        size);
        queueOf(send).add(send);
        heapBytes += size;
        gate.addWaitingBytes(size);
        shared.waiting().add(size);
    }

    private void resume() {
        if (first() != null) {
            publishThenAnswer(() -> advance(BYTES_AT_A_TIME, shared.clock().nanoTime()));
        }
    }

    /** The processor only stages, and no read of the connection follows that would publish. */
    private void publishThenAnswer(Runnable work) {
        connection.holdAnswers(
                () -> {
                    work.run();
                    shared.publish().run();
                });
    }

    /** Stores what may go, refuses what is overdue, and arranges the next look. */
    private void advance(long maxBytes, long nowNanos) {
        dropIfClosed();
        expire(nowNanos, GRACE_NANOS);
        long delayNanos = 0;
        long left = maxBytes;
        Send send;
        while (left > 0 && (send = first()) != null && (delayNanos = admit(send, nowNanos)) == 0) {
            left -= send.heapBytes();
            store(send);
        }
        if (delayNanos > 0) {
            expire(nowNanos, 0);
        }
        if (first() == null) {
            end();
            return;
        }
        if (hasPausedReading && shared.waiting().hasRoom(0, gate.waitingBytes(), heapBytes)) {
            resumeReading();
        }
        if (!answered.isEmpty()) {
            delayNanos = Math.min(delayNanos, nanosLeft(answered.getFirst(), nowNanos));
        }
        if (delayNanos != Long.MAX_VALUE) {
            lookAgain(nowNanos, Math.max(0, delayNanos));
        }
    }

    /** 0 if the send may go, which is then accounted for; else the time until the next look. */
    private long admit(Send send, long nowNanos) {
        if (!shared.room().hasRoom()) {
            awaitRoom();
            return Long.MAX_VALUE;
        }
        RateLimit limit = gate.limitOrNull();
        if (limit == null) {
            return 0;
        }
        if (turn == null || turn.limit() != limit) {
            long maxDelay = oneways.isEmpty() ? nanosLeft(answered.getLast(), nowNanos) : maxWait();
            long delay = limit.book(send.messages(), send.bytes(), nowNanos, maxDelay);
            if (delay == RateLimit.NOT_BOOKED) {
                return REBOOK_NANOS;
            }
            turn = new Turn(limit, nowNanos + delay, send.messages(), send.bytes());
        }
        if (turn.dueNanos() - nowNanos > 0) {
            return turn.dueNanos() - nowNanos;
        }
        turn.use(send.messages(), send.bytes());
        turn = null;
        return 0;
    }

    private void awaitRoom() {
        if (!awaitsRoom) {
            awaitsRoom = true;
            shared.room().onRoom(roomWaiter);
        }
    }

    private void onRoom() {
        onIoThread(
                () -> {
                    awaitsRoom = false;
                    resume();
                });
    }

    private void lookAgain(long nowNanos, long delayNanos) {
        if (timer != null && timerDueNanos - nowNanos <= delayNanos) {
            return;
        }
        cancelTimer();
        timerDueNanos = nowNanos + delayNanos;
        timer = connection.ioThread().schedule(this::onTimer, delayNanos, TimeUnit.NANOSECONDS);
    }

    private void onTimer() {
        timer = null;
        resume();
    }

    private void expire(long nowNanos, long graceNanos) {
        while (!answered.isEmpty() && nanosLeft(answered.getFirst(), nowNanos) <= -graceNanos) {
            Send late = answered.getFirst();
            shared.waiting().countRefusedLate();
            refuse(
                    remove(late).reply(),
                    "[TIMEOUT_CLEAN_QUEUE]",
                    cause(),
                    nowNanos - late.arrivedNanos());
        }
    }

    /** Their producer has seen them fail, and may send them again. */
    private void dropIfClosed() {
        while (!answered.isEmpty() && !connection.isOpen()) {
            remove(answered.getFirst())
                    .reply()
                    .fail(ResponseCode.SYSTEM_BUSY, "the connection is closed");
        }
    }

    /** Starts and ends like RocketMQ's text, which log filters and runbooks look for. */
    private void refuse(Reply reply, String word, String cause, long waitedNanos) {
        reply.fail(
                ResponseCode.SYSTEM_BUSY,
                word
                        + "broker busy, the message is not stored: "
                        + cause
                        + "; send it again later, period in queue: "
                        + TimeUnit.NANOSECONDS.toMillis(waitedNanos)
                        + "ms, size of queue: "
                        + shared.waiting().count());
    }

    private String cause() {
        return gate.quota().isUnlimited() || !shared.room().hasRoom()
                ? shared.room().shortage()
                : "topic '" + gate.topic() + "' is over its quota ('mqadmin quotaList')";
    }

    private void storeAll() {
        Send send;
        while ((send = first()) != null) {
            store(send);
        }
    }

    private void store(Send send) {
        remove(send).process(shared.sends());
    }

    /** Removes the first send of either queue. */
    private KeptRequest remove(Send send) {
        queueOf(send).removeFirst();
        heapBytes -= send.heapBytes();
        gate.addWaitingBytes(-send.heapBytes());
        shared.waiting().remove(send.heapBytes());
        return send.request();
    }

    private void end() {
        gate.remove(connection, this);
        cancelTimer();
        resumeReading();
        if (awaitsRoom) {
            shared.room().forget(roomWaiter);
        }
        if (turn != null) {
            turn.use(0, 0);
            turn = null;
        }
    }

    private Send first() {
        Send send = answered.peekFirst();
        Send oneway = oneways.peekFirst();
        return send == null || (oneway != null && oneway.sequence() < send.sequence())
                ? oneway
                : send;
    }

    private ArrayDeque<Send> queueOf(Send send) {
        return send.request().reply().isWanted() ? answered : oneways;
    }

    private long nanosLeft(Send send, long nowNanos) {
        return maxWait() - (nowNanos - send.arrivedNanos());
    }

    private long maxWait() {
        return shared.maxWaitNanos().getAsLong();
    }

    private void resumeReading() {
        if (hasPausedReading) {
            hasPausedReading = false;
            connection.resumeReading();
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private boolean onIoThread(Runnable task) {
        try {
            connection.ioThread().execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false; // the io threads are shut down, after the broker
        }
    }
}
