package io.apogeemq.broker.ack;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Decides when a staged message is acknowledged: once it is published, once it is flushed, or once
 * the replicas have it. The first needs nothing here, because an io thread publishes staged messages
 * before it sends their answers. Other answers are parked on the confirmed watermark and completed
 * by the thread that advances it.
 *
 * <p>Each has its own deadline. One timer looks at all of them when the first is due, at most 40 times a
 * second: a timer for each would cost more than the send.
 *
 * <p>Threads: safe for any thread.
 */
public final class AckPolicy {
    /** The answers to a request that stored something. */
    public interface Answers {
        /** For requests whose successful answer has no content. */
        Answers PLAIN = plain(remark -> RemotingCommand.response(ResponseCode.SUCCESS, remark));

        /**
         * For requests that are only told whether they succeeded. What is stored takes effect, so it is a
         * success: after an error, the client would have it done twice.
         *
         * @param success makes the answer from its remark, which may be null
         */
        static Answers plain(Function<String, RemotingCommand> success) {
            return new Answers() {
                @Override
                public RemotingCommand safe() {
                    return success.apply(null);
                }

                @Override
                public RemotingCommand unsure(int responseCode, String reason) {
                    return success.apply(reason);
                }

                @Override
                public RemotingCommand inDoubt(int responseCode, String reason) {
                    return RemotingCommand.response(
                            ResponseCode.SYSTEM_ERROR,
                            "not known whether it takes effect: " + reason);
                }
            };
        }

        /** It is as safe as configured. */
        RemotingCommand safe();

        /** It is stored, but less safe than configured, or not yet known to be safe. */
        RemotingCommand unsure(int responseCode, String reason);

        /** It is stored, but may be lost already: its flush failed, or a new master may lack it. */
        default RemotingCommand inDoubt(int responseCode, String reason) {
            return unsure(responseCode, reason);
        }
    }

    /** Clients give up after three seconds. */
    public static final Duration CLIENT_PATIENCE = Duration.ofMillis(2500);

    /** The limit of the policy for sends: none but the configured one. */
    private static final long OF_PRODUCERS = Long.MAX_VALUE;

    private static final long SWEEP_NANOS = Duration.ofMillis(25).toNanos();

    /** Answered ones are dropped by then, however late their deadlines are. */
    private static final long LONGEST_WAIT_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long NO_SWEEP = Long.MAX_VALUE;

    private final boolean waitsForFlush;
    private final AtomicLong configuredNanos; // written by: admin
    private final long maxTimeoutNanos;
    private final OffsetWatermark confirmed;
    private final Replicas replicas;
    private final ScheduledExecutorService timer;
    private final Clock clock;
    private final ConcurrentLinkedQueue<ParkedAck> parked = new ConcurrentLinkedQueue<>();
    private final long startNanos; // all times count from here
    private final AtomicLong nextSweepNanos = new AtomicLong(NO_SWEEP);

    /** @param timeout how long a producer waits for a flush or for replicas */
    public AckPolicy(
            boolean waitsForFlush,
            Duration timeout,
            OffsetWatermark confirmed,
            Replicas replicas,
            ScheduledExecutorService timer,
            Clock clock) {
        this(
                waitsForFlush,
                new AtomicLong(timeout.toNanos()),
                OF_PRODUCERS,
                confirmed,
                replicas,
                timer,
                clock);
    }

    private AckPolicy(
            boolean waitsForFlush,
            AtomicLong configuredNanos,
            long maxTimeoutNanos,
            OffsetWatermark confirmed,
            Replicas replicas,
            ScheduledExecutorService timer,
            Clock clock) {
        this.waitsForFlush = waitsForFlush;
        this.configuredNanos = configuredNanos;
        this.maxTimeoutNanos = maxTimeoutNanos;
        this.confirmed = confirmed;
        this.replicas = replicas;
        this.timer = timer;
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    /**
     * The policy for other requests than sends. It answers before clients give up, however long
     * producers are set to wait, and does not wait for members that are merely eligible.
     */
    public AckPolicy withinClientPatience() {
        return new AckPolicy(
                waitsForFlush,
                configuredNanos,
                CLIENT_PATIENCE.toNanos(),
                confirmed,
                replicas,
                timer,
                clock);
    }

    /**
     * Call before appending what must not depend on this machine alone.
     *
     * @throws RequestRefused if too few replicas are in sync
     */
    public void requireReplicas() {
        require(replicas);
    }

    static void require(Replicas replicas) {
        Optional<RequestRefused> shortage = replicas.shortage();
        if (shortage.isPresent()) {
            throw shortage.get();
        }
    }

    /** The policy for a request whose client has said that it waits long. It answers within this time, whatever is configured. */
    public AckPolicy within(Duration limit) {
        return new AckPolicy(
                waitsForFlush,
                new AtomicLong(limit.toNanos()),
                limit.toNanos(),
                confirmed,
                replicas,
                timer,
                clock);
    }

    /** For whoever waits for the replicas without an answer to park. */
    public Replicas replicas() {
        return replicas;
    }

    /** Whether {@link #requireReplicas} would throw. */
    public boolean lacksReplicas() {
        return replicas.shortage().isPresent();
    }

    /**
     * Answers at once, or when the message is as safe as configured.
     *
     * @param endOffset end of the message in the log
     * @param producerWaits false if the producer does not want to wait
     */
    public void acknowledge(long endOffset, boolean producerWaits, Reply reply, Answers answers) {
        acknowledge(endOffset, producerWaits, 0, reply, answers);
    }

    /** @param patienceMillis after which the producer needs an answer; 0 if it has not said that */
    public void acknowledge(
            long endOffset,
            boolean producerWaits,
            int patienceMillis,
            Reply reply,
            Answers answers) {
        if (maxTimeoutNanos != OF_PRODUCERS) {
            replicas.mustConfirm(endOffset);
        }
        if (!producerWaits || !reply.isWanted()) {
            reply.send(answers.safe());
            return;
        }
        if (!waitsForFlush && !replicas.areAwaited()) {
            reply.send(answer(answers, endOffset));
            return;
        }
        long timeoutNanos = Math.min(configuredNanos.get(), maxTimeoutNanos);
        if (patienceMillis > 0) {
            timeoutNanos = Math.min(timeoutNanos, TimeUnit.MILLISECONDS.toNanos(patienceMillis));
        }
        long now = sinceStart();
        ParkedAck ack = new ParkedAck(reply, answers, endOffset, now + timeoutNanos);
        confirmed.onReached(endOffset, ack);
        dropAnswered();
        if (!ack.isAnswered()) {
            parked.add(ack);
            sweepBy(ack.deadlineNanos, now);
        }
    }

    private RemotingCommand answer(Answers answers, long endOffset) {
        return replicas.have(endOffset)
                ? answers.safe()
                : withoutReplicas(
                        answers,
                        endOffset,
                        ResponseCode.SLAVE_NOT_AVAILABLE,
                        "the message is stored, but no slave is in sync: 'mqadmin haStatus' shows them");
    }

    /** Takes another timeout, for the answers that are parked from now on. */
    public void change(Duration timeout) {
        configuredNanos.set(timeout.toNanos());
    }

    private RemotingCommand withoutReplicas(
            Answers answers, long endOffset, int responseCode, String reason) {
        return replicas.mayDiscard(endOffset)
                ? answers.inDoubt(responseCode, reason)
                : answers.unsure(responseCode, reason);
    }

    private long sinceStart() {
        return clock.nanoTime() - startNanos;
    }

    /** Hot: usually an earlier sweep is planned. */
    private void sweepBy(long deadlineNanos, long now) {
        long due =
                (Math.min(deadlineNanos, now + LONGEST_WAIT_NANOS) / SWEEP_NANOS + 1) * SWEEP_NANOS;
        if (due < nextSweepNanos.get() && due < nextSweepNanos.getAndAccumulate(due, Math::min)) {
            try {
                timer.schedule(() -> sweep(due), due - now, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                // The broker is closing: closing the store completes all parked answers.
            }
        }
    }

    private void sweep(long due) {
        if (!nextSweepNanos.compareAndSet(due, NO_SWEEP)) {
            return; // an earlier one has taken its place
        }
        long now = sinceStart();
        long first = NO_SWEEP;
        for (ParkedAck ack : parked) {
            if (now >= ack.deadlineNanos) {
                ack.expire();
            } else if (!ack.isAnswered()) {
                first = Math.min(first, ack.deadlineNanos);
            }
        }
        parked.removeIf(ParkedAck::isAnswered);
        if (first != NO_SWEEP) {
            sweepBy(first, now);
        }
    }

    private void dropAnswered() {
        ParkedAck head;
        while ((head = parked.peek()) != null && head.isAnswered()) {
            parked.remove(head);
        }
    }

    /** A parked answer; the first event (confirmed, failure, timeout) completes it. */
    private final class ParkedAck implements OffsetWatermark.Waiter {
        private final Reply reply;
        private final Answers answers;
        private final long endOffset;
        private final long deadlineNanos;
        private final AtomicBoolean answered = new AtomicBoolean();

        ParkedAck(Reply reply, Answers answers, long endOffset, long deadlineNanos) {
            this.reply = reply;
            this.answers = answers;
            this.endOffset = endOffset;
            this.deadlineNanos = deadlineNanos;
        }

        boolean isAnswered() {
            return answered.get();
        }

        @Override
        public void reached() {
            if (answered.compareAndSet(false, true)) {
                reply.send(answer(answers, endOffset));
            }
        }

        @Override
        public void failed(Throwable cause) {
            if (answered.compareAndSet(false, true)) {
                reply.send(
                        answers.inDoubt(
                                ResponseCode.FLUSH_DISK_TIMEOUT,
                                "the message is stored, but the disk refused it: see the broker's log"));
            }
        }

        void expire() {
            if (answered.compareAndSet(false, true)) {
                reply.send(
                        replicas.have(endOffset)
                                ? answers.unsure(
                                        ResponseCode.FLUSH_DISK_TIMEOUT,
                                        "the message is stored, but not yet known to be on disk")
                                : withoutReplicas(
                                        answers,
                                        endOffset,
                                        ResponseCode.FLUSH_SLAVE_TIMEOUT,
                                        "the message is stored, but not yet known to be on a slave"));
            }
        }
    }
}
