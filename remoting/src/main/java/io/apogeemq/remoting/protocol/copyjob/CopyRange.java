package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.json.BoundBody;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a source queue that a job copies.
 *
 * @param fromOffset first queue offset; the job begins at the oldest message if that is later
 * @param endOffset queue offset behind the last message, or {@link #OPEN}
 */
public record CopyRange(int queueId, long fromOffset, long endOffset) implements BoundBody {
    /** The job follows the queue until it is told to finish. */
    public static final long OPEN = Long.MAX_VALUE;

    public static final int MAX_IN_A_JOB = 1024;

    /** All that a queue has and will get. */
    public static CopyRange following(int queueId) {
        return new CopyRange(queueId, 0, OPEN);
    }

    /**
     * Cuts gaps out of ranges, for as long as the parts fit into a job. The last part of a range stays even if it is empty.
     *
     * @param gaps in ascending order within each queue
     */
    public static List<CopyRange> without(List<CopyRange> ranges, List<CopyRange> gaps) {
        List<CopyRange> parts = new ArrayList<>();
        int spare = MAX_IN_A_JOB - ranges.size();
        for (CopyRange range : ranges) {
            long from = range.fromOffset;
            for (CopyRange gap : gaps) {
                if (spare > 0
                        && gap.queueId == range.queueId
                        && gap.fromOffset >= from
                        && gap.endOffset <= range.endOffset) {
                    parts.add(new CopyRange(range.queueId, from, gap.fromOffset));
                    from = gap.endOffset;
                    spare--;
                }
            }
            parts.add(new CopyRange(range.queueId, from, range.endOffset));
        }
        return parts;
    }

    public boolean isOpen() {
        return endOffset == OPEN;
    }
}
