package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.json.BoundBody;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Body of SHOW_LOG (30432): what a broker has in its log. Two logs that have the same record are equal
 * before it, so members compare their logs by looking for each other's marks.
 *
 * @param members the addresses of all members of its replica set; empty outside nodes
 * @param hasHadMaster whether its node has ever seen a master of the set
 * @param confirmedElsewhere how far the log was confirmed when its node last served with another store; else 0
 * @param messages how many it has ever stored in the topics of applications
 * @param lastMillis the latest store time; 0 without records
 * @param last its last record. In a dispute, a former master leaves out those that it alone has had
 * @param confirmed its last record that is known to be confirmed; later ones may be too
 * @param has with {@code lacks}, the marks of the other members that it has looked for
 */
public record MemberLog(
        long id,
        String address,
        List<String> members,
        boolean hasHadMaster,
        long confirmedElsewhere,
        int epoch,
        long logStart,
        long logEnd,
        long messages,
        long lastMillis,
        Mark last,
        Mark confirmed,
        List<Mark> has,
        List<Mark> lacks)
        implements BoundBody {

    public static final int MAX_BYTES = 16 << 10;

    /** Identifies a record by its place and the checksum of its bytes. */
    public record Mark(long physicalOffset, int recordBytes, int crc32) implements BoundBody {
        /** There is no such record. */
        public static final Mark NONE = new Mark(0, 0, 0);

        public long endOffset() {
            return physicalOffset + recordBytes;
        }
    }

    /** Whether the store has never been used. */
    public boolean isEmpty() {
        return epoch == 0 && last.equals(Mark.NONE);
    }

    /** Whether it is known if this log has the other's marks. */
    public boolean isComparedWith(MemberLog other) {
        return Stream.of(other.last, other.confirmed)
                .allMatch(it -> contains(other, it) || lacks.contains(it));
    }

    /** Whether this log has the other one up to one of that log's marks, or has let that part expire. */
    public boolean contains(MemberLog other, Mark mark) {
        return mark.equals(Mark.NONE)
                || last.equals(other.last)
                || has.contains(mark)
                || (mark.endOffset() <= logStart && other.lastMillis <= lastMillis);
    }

    /** For operators. */
    public String summary() {
        return "%s (id %d): %d, %s"
                .formatted(
                        address,
                        id,
                        messages,
                        lastMillis == 0 ? "-" : Instant.ofEpochSecond(lastMillis / 1000));
    }
}
