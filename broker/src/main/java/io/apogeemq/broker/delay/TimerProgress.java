package io.apogeemq.broker.delay;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.replica.ReplicaTables;
import io.apogeemq.remoting.protocol.timer.TimerCheckpoint;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.read.TimeBoundary;
import io.apogeemq.store.timer.ClosedTimers;
import io.apogeemq.store.timer.Delivered;
import io.apogeemq.store.timer.TimerConfig;
import java.io.IOException;
import java.util.Optional;

/**
 * What a slave knows about delivered timers. RocketMQ's copies don't name their sources, so without its
 * progress a promoted slave would deliver every timer in the log again. Under a master of ours it also keeps a {@link ReplicaWheel}.
 *
 * <p>Threads: {@code ha-tables} copies, any thread shows.
 */
public final class TimerProgress implements AutoCloseable {
    /** How much later than its store time RocketMQ may have taken a timer in. */
    private static final long TAKE_IN_MILLIS = 10_000;

    private final MessageStore store;
    private final ClosedTimers file;
    private final ReplicaWheel wheel;
    private volatile Optional<byte[]> saved; // written by: ha-tables
    private volatile ReplicaTables.Timers copied = ReplicaTables.Timers.NONE; // the same

    public TimerProgress(MessageStore store, TimerConfig config) {
        this.store = store;
        this.file = store.closedTimers();
        this.wheel = new ReplicaWheel(store, config);
        try {
            file.dropBehind(store.offsets().max());
            this.saved = file.peerProgress();
        } catch (IOException e) {
            this.saved = Optional.empty(); // reported and repaired when a master opens the timers
        }
    }

    /**
     * Saves the progress of RocketMQ's master.
     *
     * @param logEnd flushed and dispatched; the deliveries that the progress counts lie below it
     */
    public void copy(byte[] progress, long logEnd) throws IOException {
        TimerCheckpoint master = TimerCheckpoint.read(progress);
        if (master.queueOffset() > 0) {
            wheel.close(); // RocketMQ rolls timers later, so its seconds are not ours
            long recordsBelow = Math.min(logEnd, Timers.offsetOf(master.queueOffset(), store));
            file.markDelivered(
                    new Delivered(recordsBelow, certainBefore(master.second()), logEnd), logEnd);
        }
        saved = Optional.of(progress);
    }

    /** Saves the progress of a master of ours. Nothing is opened before that has had a timer. */
    public void copy(ReplicaTables.Timers master, long logEnd) throws IOException {
        if (master.recordsBelow() > 0) {
            wheel.follow(delivered(master), logEnd);
            copied = master;
        }
    }

    /** The last such progress, which a standby passes on to its slaves. Any thread. */
    ReplicaTables.Timers copied() {
        return copied;
    }

    /** Saves the progress that a backup has, in a store without timer files. */
    public static void restore(MessageStore store, ReplicaTables.Timers saved, long logEnd)
            throws IOException {
        if (saved.recordsBelow() > 0) {
            store.closedTimers().markDelivered(delivered(saved), logEnd);
        }
    }

    private static Delivered delivered(ReplicaTables.Timers progress) {
        return new Delivered(progress.recordsBelow(), progress.second(), progress.copiesFrom());
    }

    /** Takes a few of the timers in that the progress covers; returns whether there are more. */
    public boolean takeIn() throws IOException {
        return wheel.step();
    }

    /** Whether a promotion would first have to read many timers. Any thread. */
    boolean isBuilding() {
        return wheel.isBuilding();
    }

    /** Call after {@code ha-tables} has ended. */
    @Override
    public void close() {
        wheel.close();
    }

    /**
     * A timer beyond the roll window counts as delivered at the end of that window. RocketMQ's window
     * begins a little later than ours, so it may not have rolled the timer yet. Going back to such a
     * timer repeats a few seconds of others, but loses none.
     */
    private long certainBefore(long second) {
        long storedBefore = second * 1000 - Timers.ROLL_WINDOW_MILLIS;
        long end = store.maxOffset(TopicName.TIMER_WHEEL, 0);
        long first =
                store.offsetByTime(
                        TopicName.TIMER_WHEEL,
                        0,
                        storedBefore - TAKE_IN_MILLIS,
                        TimeBoundary.LOWER);
        for (long at = Math.max(0, first); at < end; at++) {
            try (MappedSlice slice = store.record(Timers.offsetOf(at, store)).orElse(null)) {
                if (slice == null) {
                    continue;
                }
                SourceRecord timer = SourceRecord.of(slice);
                if (timer.storeTimestamp() >= storedBefore) {
                    break;
                }
                long rollMillis = timer.storeTimestamp() + Timers.ROLL_WINDOW_MILLIS;
                if (Timers.dueMillis(timer) > rollMillis) {
                    return rollMillis / 1000;
                }
            }
        }
        return second;
    }

    /** Handles GET_TIMER_CHECK_POINT (60). */
    public void show(RemotingCommand request, Reply reply) {
        saved.ifPresentOrElse(
                body -> reply.succeed(null, body),
                () -> reply.fail(ResponseCode.SYSTEM_ERROR, "this slave has no timer progress"));
    }
}
