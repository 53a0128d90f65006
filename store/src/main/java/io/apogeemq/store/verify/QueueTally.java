package io.apogeemq.store.verify;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Tracks the records of one queue, and merges consecutive problems of the same kind into one
 * finding.
 *
 * <p>Threads: confined to one.
 */
final class QueueTally {

    private final String topic;
    private final int queueId;
    private final Optional<QueueView> view;
    private final Path directory;
    private final Findings findings;

    // queue offsets of the records: the first one, and behind the last
    private long first = Long.MAX_VALUE;
    private long next = -1;
    private long lastPhysicalOffset;

    private FindingKind runKind; // null: no run
    private long runFrom;
    private long runTo;
    private long runPhysicalOffset;
    private String runDetail = "";

    /**
     * @param view the queue's files, if it has any
     */
    QueueTally(
            String topic,
            int queueId,
            Optional<QueueView> view,
            Path directory,
            Findings findings) {
        this.topic = topic;
        this.queueId = queueId;
        this.view = view;
        this.directory = directory;
        this.findings = findings;
        String problem = view.map(QueueView::problem).orElse("");
        if (!problem.isEmpty()) {
            problem(FindingKind.QUEUE_DAMAGED, Finding.NONE, 1, Finding.NONE, problem);
            endRun();
        }
    }

    String topic() {
        return topic;
    }

    int queueId() {
        return queueId;
    }

    Optional<QueueView> view() {
        return view;
    }

    /** Queue offset of the first record; {@link Long#MAX_VALUE} if there is none. */
    long first() {
        return first;
    }

    /** Queue offset after the newest record; -1 if there is none. */
    long next() {
        return next;
    }

    /** Adds a record, and reports missing and duplicate queue offsets. */
    void record(long queueOffset, long physicalOffset, long logMin) {
        if (queueOffset > next && lastPhysicalOffset < logMin) {
            first = queueOffset; // the records between may have expired, which the second pass
            // checks
        } else if (next >= 0 && queueOffset > next) {
            problem(
                    FindingKind.MESSAGE_LOST,
                    next,
                    queueOffset - next,
                    Finding.NONE,
                    "no record has '" + next + "' to '" + (queueOffset - 1) + "'");
        } else if (queueOffset < next) {
            problem(
                    FindingKind.OFFSET_TWICE,
                    queueOffset,
                    1,
                    physicalOffset,
                    "the next one should be '" + next + "'");
        }
        first = Math.min(first, queueOffset);
        next = Math.max(next, queueOffset + 1);
        lastPhysicalOffset = physicalOffset;
    }

    /** Adds a problem to the current run, or starts a new one. */
    void problem(
            FindingKind kind, long queueOffset, long count, long physicalOffset, String detail) {
        if (kind == runKind && queueOffset == runTo) {
            runTo += count;
            return;
        }
        endRun();
        runKind = kind;
        runFrom = queueOffset;
        runTo = queueOffset + count;
        runPhysicalOffset = physicalOffset;
        runDetail = detail;
    }

    /** Reports the current run, if any. */
    void endRun() {
        if (runKind == null) {
            return;
        }
        Optional<QueueView> place =
                view.filter(it -> runFrom >= it.minOffset() && runFrom < it.maxOffset());
        findings.add(
                new Finding(
                        runKind,
                        place.map(it -> it.fileOf(runFrom)).orElse(directory),
                        place.map(it -> it.positionOf(runFrom)).orElse((long) Finding.NONE),
                        runPhysicalOffset,
                        topic,
                        queueId,
                        runFrom,
                        runTo - runFrom,
                        runDetail));
        runKind = null;
    }
}
