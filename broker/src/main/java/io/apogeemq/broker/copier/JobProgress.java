package io.apogeemq.broker.copier;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.copyjob.ClosedLetters;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus.State;
import io.apogeemq.remoting.protocol.copyjob.QueueProgress;
import java.util.ArrayList;
import java.util.List;

/**
 * How far a job is. While it runs, only the job changes it.
 *
 * @param isFollowing whether open ranges still grow with their queues
 * @param copiesFrom physical offset below which all copies are counted, or {@link #ALL_COUNTED}
 * @param skipped number of selected messages that a redrive could not copy
 * @param problem why it halted, or why the last message was skipped
 * @param closed new states of the dead letters at the source, which it may not have heard yet
 */
public record JobProgress(
        State state,
        @Wire.Name("following") boolean isFollowing,
        List<QueueProgress> queues,
        long copiesFrom,
        @Wire.Default long skipped,
        @Wire.Default String problem,
        @Wire.Default long endedMillis,
        @Wire.Inline ClosedLetters closed)
        implements BoundBody {

    /** The job made no copy after this progress. */
    static final long ALL_COUNTED = Long.MAX_VALUE;

    static final String SOURCE_NOT_SEEN = "the job has not reached its source yet";

    public JobProgress {
        queues = List.copyOf(queues);
    }

    /** Nothing is copied yet. */
    public static JobProgress initial(CopyOrder order, long logEnd) {
        boolean isFollowing = order.ranges().stream().anyMatch(CopyRange::isOpen);
        return new JobProgress(
                State.RUNNING,
                isFollowing,
                order.ranges().stream().map(JobProgress::initial).toList(),
                logEnd,
                0,
                isFollowing ? SOURCE_NOT_SEEN : "",
                0,
                ClosedLetters.NONE);
    }

    private static QueueProgress initial(CopyRange range) {
        long from = range.fromOffset();
        return new QueueProgress(
                range.queueId(), from, from, range.isOpen() ? from : range.endOffset(), 0);
    }

    /** Runs again after a halt. */
    JobProgress resumed(long logEnd) {
        return new JobProgress(
                State.RUNNING,
                isFollowing,
                queues,
                Math.min(copiesFrom, logEnd),
                skipped,
                "",
                0,
                closed);
    }

    /** What the source must keep, for each range of the order. */
    List<CopyRange> uncopied(CopyOrder order) {
        List<CopyRange> ranges = new ArrayList<>();
        for (int i = 0; i < queues.size(); i++) {
            QueueProgress queue = queues.get(i);
            boolean isOpen = isFollowing && order.ranges().get(i).isOpen();
            ranges.add(
                    new CopyRange(
                            queue.queueId(),
                            queue.nextOffset(),
                            isOpen ? CopyRange.OPEN : queue.endOffset()));
        }
        return ranges;
    }
}
