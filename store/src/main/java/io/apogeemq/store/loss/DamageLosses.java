package io.apogeemq.store.loss;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.DamageReports;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.LogWalk;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.loss.Loss.Cause;
import io.apogeemq.store.loss.Loss.State;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.queue.EntryCounts;
import io.apogeemq.store.repair.FileCopy;
import io.apogeemq.store.repair.LogRepairs;
import io.apogeemq.store.repair.LogSpan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Turns sightings of damage into losses, and removes those that are repaired.
 *
 * <p>Threads: guarded by the lock of {@link Losses}.
 */
final class DamageLosses {
    /** Further places are noted when an operator has acknowledged these. */
    private static final int MAX_REPORTED = 1000;

    private final StoreFiles files;
    private final StoreLayout layout;
    private final LossFile file;
    private final CommitLog commitLog;
    private final ConsumeQueueTable queues;
    private final LogRepairs repairs;
    private long seenRepairs = -1;

    DamageLosses(
            LossesAtStart start,
            CommitLog commitLog,
            ConsumeQueueTable queues,
            LogRepairs repairs) {
        this.files = start.files;
        this.layout = start.layout;
        this.file = start.file;
        this.commitLog = commitLog;
        this.queues = queues;
        this.repairs = repairs;
    }

    /** @param dispatched the queues can count only what lies below */
    void review(long dispatched) throws IOException {
        DamageReports reports = commitLog.damage();
        long repairsNow = reports.repairs();
        if (repairsNow != seenRepairs) {
            for (Loss loss : file.of(Cause.DAMAGE)) {
                removeRepaired(loss);
            }
            seenRepairs = repairsNow;
        }
        for (long offset : reports.sightings()) {
            if (offset < dispatched) {
                note(offset);
                reports.forgetSighting(offset);
            }
        }
    }

    private void removeRepaired(Loss loss) throws IOException {
        if (loss.from() < commitLog.minOffset()) {
            return; // retention has taken the evidence, not the loss
        }
        List<Loss> left = new ArrayList<>();
        long at = loss.from();
        while (at < loss.to()) {
            Optional<LogSpan> next = repairs.damageBetween(at, loss.to());
            if (next.isEmpty()) {
                break;
            }
            LogSpan span = next.get();
            boolean isSame = span.from() == loss.from() && span.to() == loss.to();
            left.add(isSame ? loss : loss.part(span.from(), span.to(), count(span)));
            at = span.to();
        }
        if (loss.from() >= commitLog.minOffset()) {
            file.replace(loss, left);
        }
    }

    private void note(long offset) throws IOException {
        // The daily check names only where damage begins, so that offset is looked at again.
        List<Loss> known = file.of(Cause.DAMAGE);
        if (known.stream().anyMatch(it -> it.from() < offset && offset < it.to())
                || known.stream().filter(it -> it.state() == State.REPORTED).count()
                        >= MAX_REPORTED) {
            return;
        }
        LogSpan span = repairs.damageAt(offset).orElse(null);
        if (span == null) {
            return;
        }
        // Damage may grow around a place that is known, and perhaps acknowledged.
        long from = span.from();
        for (Loss other : known.stream().sorted(Comparator.comparingLong(Loss::from)).toList()) {
            if (other.to() > from && other.from() < span.to()) {
                add(new LogSpan(from, other.from()));
                from = other.to();
            }
        }
        add(new LogSpan(from, span.to()));
    }

    private void add(LogSpan span) throws IOException {
        if (span.bytes() > 0 && span.from() >= commitLog.minOffset()) {
            file.add(Cause.DAMAGE, State.REPORTED, span.from(), span.to(), 0, count(span));
        }
    }

    private Tally count(LogSpan span) throws IOException {
        EntryCounts counts = EntryCounts.of(queues, span.from(), span.to());
        if (!counts.entries().isEmpty()) {
            // After a crash, the queues know only the part before the checkpoint.
            return new Tally(counts.entries(), true)
                    .plus(new Tally(counts.gaps(), counts.gaps().isEmpty()));
        }
        // The dispatch has never seen these records, or they belong to no queue.
        var log = new FileCopy("this store", files, LogFile.of(files, layout.commitLogDir()));
        ByteBuffer head = log.bytes(span.from(), Long.BYTES);
        boolean hasHead = head.remaining() == Long.BYTES;
        boolean isSingle = hasHead && head.getInt(RecordLayout.TOTAL_SIZE) == span.bytes();
        String topic = topicAt(span);
        if (isSingle && !topic.isEmpty()) {
            return queues.wasDeletedAfter(topic, span.from())
                    ? Tally.NOTHING
                    : new Tally(
                            Map.of(
                                    topic,
                                    queues.isPacked(topic)
                                            ? counts.gaps().getOrDefault(topic, 1L)
                                            : 1L),
                            !queues.isPacked(topic));
        }
        boolean endsFile =
                commitLog
                        .files()
                        .find(span.from())
                        .filter(it -> it.endOffset() == span.to())
                        .isPresent();
        if (endsFile
                && (isSingle
                        || (hasHead
                                && head.getInt(RecordLayout.MAGIC) == RecordLayout.MAGIC_BLANK))) {
            return Tally.NOTHING; // only a filler reaches the end of its file
        }
        Map<String, Long> found = new HashMap<>(counts.gaps());
        if (!topic.isEmpty()) {
            found.putIfAbsent(topic, 1L);
        }
        return new Tally(found, false);
    }

    private String topicAt(LogSpan span) throws IOException {
        try (LogWalk walk =
                Tally.walk(files, layout, span.from(), span.to(), new RecordScanner(() -> 0))) {
            LogWalk.Step step = walk.next();
            return step == LogWalk.Step.DAMAGE || step == LogWalk.Step.SEARCHING
                    ? walk.lostTopic()
                    : "";
        }
    }
}
