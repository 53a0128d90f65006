package io.apogeemq.remoting.protocol.growth;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import java.util.List;

/**
 * The offsets of a group in the queues of one topic on one broker.
 *
 * @param offsets by queue id; {@link #NONE} where it has none
 * @param finished what it has acknowledged beyond them, in ascending order; only for a topic that moves
 */
public record GroupOffsets(String group, List<Long> offsets, @Wire.Sparse List<CopyRange> finished)
        implements BoundBody {
    public static final long NONE = -1;

    /** In a {@link TopicChange}: the beginning of the queue, unless the group has an offset there. */
    public static final long BEGIN_IF_NONE = -2;

    public GroupOffsets {
        offsets = List.copyOf(offsets);
        finished = List.copyOf(finished);
    }

    public GroupOffsets(String group, List<Long> offsets) {
        this(group, offsets, List.of());
    }

    public long offset(int queueId) {
        return queueId < offsets.size() ? offsets.get(queueId) : NONE;
    }

    public boolean hasAny() {
        return offsets.stream().anyMatch(offset -> offset != NONE);
    }
}
