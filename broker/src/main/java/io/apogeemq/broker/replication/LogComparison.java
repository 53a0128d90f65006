package io.apogeemq.broker.replication;

import io.apogeemq.broker.member.Marks;
import io.apogeemq.remoting.protocol.replica.AttachReplicaResponseHeader;
import io.apogeemq.store.replica.CommonHistory;
import io.apogeemq.store.replica.RecordMark;
import io.apogeemq.store.replica.ReplicaLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds out up to where the logs of a replica and its master are equal, by searching for the last record
 * that proves their {@link CommonHistory}.
 *
 * <p>Usually the last record is equal and one request is enough. Otherwise each further request
 * narrows the range by the factor {@link #PROBES}.
 *
 * <p>Threads: confined to one.
 */
public final class LogComparison {
    private static final int PROBES = 32;
    private static final long FIRST_DISTANCE = 4096;

    /** A longer log that differs is not dropped as a whole: more than was in flight must be a mistake. */
    private static final long MAX_UNCONFIRMED_BYTES = 16 << 20;

    /**
     * What is known about the replica's log.
     *
     * @param wasShared whether it equalled the group's when they were last compared
     * @param isOfEarlierMasters whether it ends in an epoch before the master's
     */
    record Origin(boolean wasShared, boolean isOfEarlierMasters) {}

    /** Asks the master which of these records it has. */
    interface Master {
        AttachReplicaResponseHeader compare(List<RecordMark> newestFirst, boolean isAtEnd)
                throws IOException;
    }

    /** What the replica has to do. */
    public sealed interface Result {
        /**
         * The logs are equal: follow from the end on.
         *
         * @param logStart of the master
         * @param logEnd of the master
         */
        record Follow(String haAddress, long ticket, long logStart, long logEnd)
                implements Result {}

        /** The log is only equal up to this offset. */
        record Truncate(long logEnd) implements Result {}

        /**
         * The logs have no record in common, and that is no sign of a mistake: all of this one goes.
         *
         * @param differentFrom what lies below, the master has deleted
         */
        record StartOver(long differentFrom) implements Result {}

        /** The log is empty, the master's begins at this offset. */
        record BeginAt(long firstOffset) implements Result {}

        /** This is no replica of that master. */
        record Foreign(String why) implements Result {}
    }

    private final ReplicaLog log;
    private final long end;
    private final Master master;
    private final Origin origin;

    /**
     * @param end of the replica's log
     *
     */
    LogComparison(ReplicaLog log, long end, Origin origin, Master master) {
        this.origin = origin;
        this.log = log;
        this.end = end;
        this.master = master;
    }

    Result run() throws IOException {
        List<RecordMark> marks = marksAtGrowingDistance();
        AttachReplicaResponseHeader answer = master.compare(marks, true);
        if (answer.fileBytes() != log.fileBytes()) {
            return new Result.Foreign(
                    "the master's log files have '"
                            + answer.fileBytes()
                            + "' bytes each, ours '"
                            + log.fileBytes()
                            + "': set mappedFileSizeCommitLog to the master's value");
        }
        if (answer.ticket() != AttachReplicaResponseHeader.NO_TICKET) {
            return new Result.Follow(
                    answer.haAddress(), answer.ticket(), answer.logStart(), answer.logEnd());
        }
        if (marks.isEmpty()) {
            return new Result.BeginAt(answer.logStart());
        }
        long differentFrom = end;
        while (answer.shared() == AttachReplicaResponseHeader.NONE) {
            // The last equal record may lie between the start of both logs and the oldest one
            // tried.
            long start = Math.max(answer.logStart(), log.firstOffset());
            for (RecordMark mark : marks) {
                differentFrom =
                        mark.physicalOffset() >= start ? mark.physicalOffset() : differentFrom;
            }
            marks = marksBetween(start, differentFrom);
            if (marks.isEmpty()) {
                return withNothingInCommon(answer.logStart());
            }
            answer = master.compare(marks, false);
        }
        while (answer.shared() != AttachReplicaResponseHeader.NONE) {
            RecordMark equal = marks.get(answer.shared());
            if (answer.shared() > 0) {
                differentFrom = marks.get(answer.shared() - 1).physicalOffset();
            }
            marks = marksBetween(equal.endOffset(), differentFrom);
            if (marks.isEmpty()) {
                return new Result.Truncate(equal.endOffset());
            }
            marks.add(equal);
            answer = master.compare(marks, false);
        }
        return foreign();
    }

    private Result withNothingInCommon(long masterStart) {
        long start = Math.max(masterStart, log.firstOffset());
        boolean isPassed = origin.wasShared() && masterStart > log.firstOffset();
        boolean mayBeTail = origin.isOfEarlierMasters() && (start == 0 || origin.wasShared());
        return (isPassed || mayBeTail) && end - start <= MAX_UNCONFIRMED_BYTES
                ? new Result.StartOver(start)
                : foreign();
    }

    public static Result foreign() {
        return new Result.Foreign(
                "it has none of our messages. If the master has lost its store, 'mqadmin salvage'"
                        + " copies them to it. If this store is another broker's, or older than"
                        + " all that the master keeps: stop this slave, delete its store, and start it");
    }

    private List<RecordMark> marksAtGrowingDistance() {
        List<RecordMark> marks = new ArrayList<>();
        long below = end;
        for (long distance = FIRST_DISTANCE; marks.size() < Marks.MAX_COUNT; distance *= 2) {
            if (!add(below, marks)) {
                break;
            }
            below = Math.min(marks.get(marks.size() - 1).physicalOffset(), end - distance);
        }
        return marks;
    }

    /** Some of the records between two offsets, newest first. */
    private List<RecordMark> marksBetween(long from, long differentFrom) {
        List<RecordMark> marks = new ArrayList<>();
        long step = Math.max(1, (differentFrom - from) / PROBES);
        long below = differentFrom;
        while (marks.size() < Marks.MAX_COUNT - 1
                && add(below, marks)
                && marks.get(marks.size() - 1).physicalOffset() >= from) {
            below = Math.min(marks.get(marks.size() - 1).physicalOffset(), below - step);
        }
        marks.removeIf(mark -> mark.physicalOffset() < from);
        return marks;
    }

    private boolean add(long below, List<RecordMark> marks) {
        return log.lastRecord(below).map(marks::add).orElse(false);
    }
}
