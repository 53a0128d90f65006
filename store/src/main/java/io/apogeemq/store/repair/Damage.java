package io.apogeemq.store.repair;

import io.apogeemq.store.commitlog.LogWalk;
import io.apogeemq.store.commitlog.RecordScanner;
import java.io.IOException;
import java.util.Optional;

/**
 * A part of the log without a valid record. It begins between two records.
 *
 * @param recordBefore physical offset of the last intact record before it; negative if there is none
 * @param log the files when it was found
 */
record Damage(LogSpan span, long recordBefore, FileCopy log) {

    /**
     * The first damage from a record boundary on.
     *
     * @param until the search ends with the record at this offset
     * @param limit where the log is known to end. With {@link Long#MAX_VALUE}, what no record follows is no damage
     */
    static Optional<Damage> find(
            FileCopy log, int fileBytes, RecordScanner scanner, long from, long until, long limit)
            throws IOException {
        var range = new LogWalk.Range(from, limit, false, LogWalk.Range.ALL.zerosAtEnd());
        try (var walk = new LogWalk(log.files(), log.log(), range, scanner)) {
            long before = -1;
            long intactTo = from;
            long begin = walk.position() > from ? from : -1;
            for (LogWalk.Step step = walk.next(); step != LogWalk.Step.END; step = walk.next()) {
                if (step == LogWalk.Step.RECORD && begin >= 0) {
                    return Optional.of(
                            new Damage(new LogSpan(begin, walk.recordOffset()), before, log));
                } else if (step == LogWalk.Step.RECORD) {
                    before = walk.recordOffset();
                    intactTo = walk.position();
                    if (intactTo > until) {
                        return Optional.empty();
                    }
                } else if (step != LogWalk.Step.SEARCHING && begin < 0) {
                    // A shortened file may end within a header.
                    begin = walk.rangeFrom() % fileBytes == 0 ? walk.rangeFrom() : intactTo;
                }
            }
            if (begin < 0) {
                begin =
                        walk.position() % fileBytes == 0 || walk.position() >= limit
                                ? walk.position()
                                : intactTo;
            }
            return limit == Long.MAX_VALUE || begin >= limit
                    ? Optional.empty()
                    : Optional.of(new Damage(new LogSpan(begin, limit), before, log));
        }
    }
}
