package io.apogeemq.store.loss;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.checkpoint.StoreCheckpoint;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.LogStart;
import io.apogeemq.store.commitlog.LogWalk;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.loss.Loss.Cause;
import io.apogeemq.store.loss.Loss.State;
import io.apogeemq.store.queue.ConsumeQueue;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.queue.EntryCounts;
import io.apogeemq.store.replica.ConfirmedFile;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Notes what a log has lost while its store was closed. Recovery makes the other files fit the
 * log, so this saves their evidence first.
 *
 * <p>Threads: confined to the one that opens the store.
 */
public final class LossesAtStart {
    final StoreFiles files;
    final StoreLayout layout;
    final LossFile file;
    private final long confirmed;

    public LossesAtStart(StoreFiles files, StoreLayout layout, Clock clock) throws IOException {
        this.files = files;
        this.layout = layout;
        this.file = new LossFile(files, layout, clock);
        this.confirmed = ConfirmedFile.read(files, layout.confirmedFile());
    }

    /** Looks for an emptied log and for lost oldest files. Call before the queues are loaded. */
    public void checkFiles(StoreCheckpoint.Found checkpoint) throws IOException {
        List<LogFile> log = LogFile.of(files, layout.commitLogDir());
        long start = LogStart.read(files, layout.logStartFile());
        if (log.isEmpty()) {
            var left =
                    EntryCounts.inFiles(
                            files, layout, start == Long.MAX_VALUE ? 0 : start, Long.MAX_VALUE);
            suspectEnd(0, Math.max(left.endOffset(), confirmed), new Tally(left.entries(), false));
        } else if (start < log.get(0).firstOffset() && checkpoint.isOurs()) {
            long end = log.get(0).firstOffset();
            if (file.of(Cause.DAMAGE).stream().noneMatch(it -> it.covers(start, end))) {
                Map<String, Long> left = EntryCounts.inFiles(files, layout, start, end).entries();
                file.add(
                        Cause.DAMAGE,
                        State.REPORTED,
                        start,
                        end,
                        0,
                        new Tally(left, !left.isEmpty()));
            }
        }
        file.trySave();
    }

    /** Compares the recovered log with what it had. Call before checkpoint and registry are written. */
    public void checkEnd(
            long end,
            StoreCheckpoint.Found checkpoint,
            QueueRegistry.Content registered,
            ConsumeQueueTable queues) {
        long had = checkpoint.wasChanged() ? 0 : Math.max(confirmed, checkpoint.flushedOffset());
        if (end < had) {
            Map<String, Long> counts = new HashMap<>();
            for (QueueRegistry.Queue was : registered.queues()) {
                if (was.hasFiles() && was.lastPhysicalOffset() >= end) {
                    long left =
                            queues.find(was.topic(), was.queueId())
                                    .map(ConsumeQueue::maxOffset)
                                    .orElse(0L);
                    counts.merge(
                            was.topic(),
                            was.maxOffset() - Math.max(left, was.minOffset()),
                            Long::sum);
                }
            }
            suspectEnd(end, had, new Tally(counts, registered.asOfPhysicalOffset() >= had));
        }
        for (Loss damage : file.of(Cause.DAMAGE)) {
            if (damage.to() > end) {
                file.remove(damage); // other records may get its offsets
                if (damage.state() == State.REPORTED) {
                    suspectEnd(damage.from(), damage.to(), damage.messages());
                }
            }
        }
        file.trySave();
    }

    /**
     * Call before a log that is not flushed for each send is cut at a hole that a power cut has left. All of the rest
     * counts, since the power cut may have set the confirmed offset back.
     */
    public void beforeCutAt(long hole) throws IOException {
        long end = confirmed;
        try (LogWalk walk = Tally.walk(files, layout, hole, Long.MAX_VALUE, new RecordScanner())) {
            for (LogWalk.Step step = walk.next(); step != LogWalk.Step.END; step = walk.next()) {
                end = step == LogWalk.Step.RECORD ? Math.max(end, walk.position()) : end;
            }
        }
        suspectEnd(hole, end, Tally.ofTail(files, layout, hole, end));
        file.trySave();
    }

    /**
     * A hole that a power cut may have left in a log which is flushed before each acknowledgement.
     *
     * @param hasCopies then a lost write is usually repaired or truncated, and a hole that stays is reported
     */
    public void excuseUnlessConfirmed(long from, long to, boolean hasCopies) {
        if (from >= confirmed) {
            State state = hasCopies ? State.SUSPECTED : State.CLOSED;
            file.add(Cause.DAMAGE, state, from, to, 0, new Tally(Map.of(), false));
            file.trySave();
        }
    }

    private void suspectEnd(long from, long to, Tally messages) {
        if (from < to
                && !messages.isNothing()
                && file.all().stream().noneMatch(it -> explains(it, from, to))) {
            file.add(Cause.LOST_END, State.SUSPECTED, from, to, 0, messages);
        }
    }

    private static boolean explains(Loss known, long from, long to) {
        return known.covers(from, to)
                && (known.state() == State.SUSPECTED
                        || (known.cause() == Cause.NOT_ON_MASTER && known.from() == from));
    }
}
