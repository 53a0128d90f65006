package io.apogeemq.store.loss;

import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.loss.Loss.Cause;
import io.apogeemq.store.loss.Loss.State;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.queue.EntryCounts;
import io.apogeemq.store.repair.LogRepairs;
import io.apogeemq.store.repair.LogSpan;
import io.apogeemq.store.replica.RecordMark;
import io.apogeemq.store.replica.ReplicaLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The confirmed messages of which an open store knows that they can't be read.
 *
 * <p>Threads: any that may wait for the disk. {@code lock} is held while the log is read and the file
 * is written.
 */
public final class Losses {
    private static final Logger log = LoggerFactory.getLogger(Losses.class);

    /** A longer tail is counted by its queue entries. */
    private static final long MAX_READ_BYTES = 256 << 20;

    private final LossesAtStart start;
    private final LossFile file;
    private final CommitLog commitLog;
    private final ReplicaLog records;
    private final ConsumeQueueTable queues;
    private final OffsetWatermark dispatched;
    private final DamageLosses damage;
    private final LostRecords lostRecords;
    private final long endAtOpen;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile boolean isSettled; // written under lock
    private volatile long truncatable; // number of a tail that may go; 0: none
    private long countedRepairs = -1; // guarded by lock
    private boolean isTruncating; // guarded by lock
    private boolean isClosed; // guarded by lock

    public Losses(
            LossesAtStart start,
            CommitLog commitLog,
            ReplicaLog records,
            ConsumeQueueTable queues,
            OffsetWatermark dispatched,
            LogRepairs repairs) {
        this.start = start;
        this.file = start.file;
        this.commitLog = commitLog;
        this.records = records;
        this.queues = queues;
        this.dispatched = dispatched;
        this.damage = new DamageLosses(start, commitLog, queues, repairs);
        this.lostRecords = new LostRecords(start, records);
        this.endAtOpen = commitLog.writtenOffset();
        this.isSettled = file.all().isEmpty();
    }

    /** Notes the damage that recovery has seen, and asks the other copies again for what is known. */
    public void open() {
        reviewOrLog();
        for (Loss loss : reported()) {
            if (loss.cause() == Cause.DAMAGE && loss.from() >= commitLog.minOffset()) {
                commitLog.damage().report(loss.from());
            }
        }
    }

    /** What no operator has acknowledged, as of the last {@link #review}. Does not wait. */
    public List<Loss> reported() {
        return file.all().stream().filter(it -> it.state() == State.REPORTED).toList();
    }

    /** Notes new damage and repairs, unless another thread is at work. Reads nothing if there are none. */
    public void review() {
        if (lock.tryLock()) {
            try {
                if (!isClosed) {
                    damage.review(dispatched.value());
                    noteDisplaced();
                    file.save();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "lost messages can't be noted, check the disk: " + e, e);
            } finally {
                lock.unlock();
            }
        }
    }

    /** Each replay of that part of the log displaces them again. */
    private void noteDisplaced() {
        for (var next = queues.takeDisplaced(); next.isPresent(); next = queues.takeDisplaced()) {
            ConsumeQueueTable.Displaced it = next.get();
            if (file.of(Cause.DISPLACED).stream()
                    .noneMatch(
                            known ->
                                    known.from() <= it.from()
                                            && it.from() < known.to()
                                            && known.messages()
                                                    .byTopic()
                                                    .containsKey(it.topic()))) {
                displaced(new LogSpan(it.from(), it.to()), Map.of(it.topic(), it.messages()));
            }
        }
    }

    /** The same for a caller that has to go on. */
    public void reviewOrLog() {
        try {
            review();
        } catch (UncheckedIOException e) {
            log.warn("lost messages can't be noted, check the disk", e.getCause());
        }
    }

    /** Durably ends the reports of the losses up to a number, and returns them. */
    public List<Loss> acknowledge(long upTo) throws IOException {
        lock.lock();
        try {
            requireOpen();
            List<Loss> seen = reported().stream().filter(it -> it.number() <= upTo).toList();
            seen.forEach(it -> file.replace(it, List.of(it.in(State.CLOSED))));
            try {
                file.save();
            } catch (IOException e) {
                seen.forEach(it -> file.replace(it.in(State.CLOSED), List.of(it)));
                throw e;
            }
            return seen;
        } finally {
            lock.unlock();
        }
    }

    /** The loss with a number, also if it is acknowledged. */
    public Optional<Loss> find(long number) {
        return file.all().stream().filter(it -> it.number() == number).findAny();
    }

    /** What is left of the lost messages. */
    public LostRecords records() {
        return lostRecords;
    }

    /** Notes an operator's consent to truncate a tail. It lasts until the store is closed. */
    public void allowTruncation(long number) {
        truncatable = number;
    }

    /** Whether that consent covers the log from an offset on. */
    public boolean mayTruncate(long from) {
        return find(truncatable)
                .filter(it -> it.cause() == Cause.NOT_ON_MASTER && it.from() <= from)
                .filter(it -> it.to() == commitLog.writtenOffset())
                .isPresent();
    }

    /**
     * Durably ends the losses whose messages the master has again, and returns them.
     *
     * @param number of this store's loss; 0 if another member had the records. Then a lost end or a forced takeover
     *     ends, if it is where the logs have parted
     * @param from with {@code to}, the physical offsets of those records
     */
    public List<Loss> salvaged(long number, long from, long to) throws IOException {
        lock.lock();
        try {
            requireOpen();
            List<Loss> ended =
                    number > 0
                            ? find(number).stream().toList()
                            : reported().stream().filter(it -> isExplained(it, from, to)).toList();
            for (Loss loss : ended) {
                file.replace(loss, number > 0 ? List.of() : List.of(loss.in(State.CLOSED)));
            }
            file.save();
            return ended;
        } finally {
            lock.unlock();
        }
    }

    private boolean isExplained(Loss loss, long from, long to) {
        return (loss.cause() == Cause.FORCED || loss.cause() == Cause.LOST_END)
                && from <= loss.from()
                && loss.to() <= to
                && records.endOfRecordsBelow(loss.from()) <= from;
    }

    /** Repaired records have no place in their queues. Does not wait: the next review saves it. */
    public void displaced(LogSpan span, Map<String, Long> messages) {
        file.add(
                Cause.DISPLACED,
                State.REPORTED,
                span.from(),
                span.to(),
                0,
                new Tally(messages, true));
    }

    /** Notes messages that should have outlasted their log files. They join the open loss that has no place. */
    public void deletedEarly(String topic, long messages) {
        lock.lock();
        try {
            List<Loss> earlier =
                    reported().stream()
                            .filter(it -> it.cause() == Cause.DAMAGE && it.to() < 0)
                            .toList();
            Tally all =
                    earlier.stream()
                            .map(Loss::messages)
                            .reduce(new Tally(Map.of(topic, messages), true), Tally::plus);
            file.add(Cause.DAMAGE, State.REPORTED, -1, -1, 0, all);
            earlier.forEach(file::remove);
            file.trySave();
        } finally {
            lock.unlock();
        }
    }

    /** Durably notes that the master lacks this log from an offset on. A repeat adds only what was repaired. */
    public void masterLacks(long from) throws IOException {
        lock.lock();
        try {
            requireOpen();
            long to = commitLog.writtenOffset();
            int crc = records.lastRecord(to).map(RecordMark::crc32).orElse(0);
            List<Loss> same =
                    file.of(Cause.NOT_ON_MASTER).stream()
                            .filter(it -> it.to() == to && it.lastCrc() == crc)
                            .toList();
            Optional<Loss> known = same.stream().findFirst();
            long knownFrom = known.map(Loss::from).orElse(to);
            Tally before = known.map(Loss::messages).orElse(Tally.NOTHING);
            Tally messages = before;
            long repairs = commitLog.damage().repairs();
            if (!before.isComplete() && repairs != countedRepairs) {
                // A repair may have brought more back, and what was counted may be damaged by now.
                messages = count(knownFrom, to).atLeast(before);
            }
            countedRepairs = repairs;
            if (from < knownFrom) {
                messages = messages.plus(count(from, knownFrom));
            }
            if (from < knownFrom || !messages.byTopic().equals(before.byTopic())) {
                file.add(
                        Cause.NOT_ON_MASTER,
                        State.REPORTED,
                        Math.min(from, knownFrom),
                        to,
                        crc,
                        messages);
                same.forEach(file::remove);
                isSettled = false;
            }
            file.save();
        } finally {
            lock.unlock();
        }
    }

    private Tally count(long from, long to) throws IOException {
        return to - from <= MAX_READ_BYTES
                ? Tally.ofTail(start.files, start.layout, from, to)
                : new Tally(EntryCounts.of(queues, from, to).entries(), dispatched.value() >= to);
    }

    /** Notes that this log becomes the master's although it may lack confirmed messages. */
    public void forced() {
        lock.lock();
        try {
            long end = commitLog.writtenOffset();
            file.add(Cause.FORCED, State.REPORTED, end, end, 0, new Tally(Map.of(), false));
            file.trySave();
        } finally {
            lock.unlock();
        }
    }

    /** As {@link #settle}, for a new master. A truncation that it has announced won't happen. */
    public void lead(long end) {
        lock.lock();
        try {
            isTruncating = false;
            settle(end);
        } finally {
            lock.unlock();
        }
    }

    /** The end of this log is about to go, so it no longer proves that the master has it. */
    public void beforeTruncation() {
        lock.lock();
        try {
            isTruncating = true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Decides on lost ends, when this log has become the master's or has caught up with it. What it
     * lacks now, replication won't bring back.
     *
     * @param end of what was recovered or replicated
     */
    public void settle(long end) {
        if (isSettled) {
            return;
        }
        lock.lock();
        try {
            if (isClosed || isTruncating) {
                return;
            }
            for (Loss loss : file.all()) {
                if (loss.to() <= end && isBack(loss)) {
                    file.remove(loss);
                } else if (loss.state() == State.SUSPECTED && loss.cause() == Cause.DAMAGE) {
                    file.remove(loss);
                    commitLog.damage().sighted(loss.from()); // the review counts it
                } else if (loss.state() == State.SUSPECTED) {
                    long from = end < loss.to() ? Math.max(end, loss.from()) : loss.from();
                    file.add(
                            Cause.LOST_END,
                            State.REPORTED,
                            from,
                            loss.to(),
                            0,
                            lostFrom(loss, from));
                    file.remove(loss);
                }
            }
            isSettled = true;
            reviewOrLog();
        } finally {
            lock.unlock();
        }
    }

    private boolean isBack(Loss loss) {
        if (loss.cause() != Cause.LOST_END && loss.cause() != Cause.NOT_ON_MASTER) {
            return false;
        }
        if (loss.to() <= commitLog.minOffset()) { // the master's retention has passed it
            return loss.state() == State.SUSPECTED;
        }
        Optional<RecordMark> last = records.lastRecord(loss.to());
        if (loss.cause() == Cause.NOT_ON_MASTER) {
            return last.filter(it -> it.crc32() == loss.lastCrc()).isPresent();
        }
        // Once a master has gone on without them, newer records may end at the same offset.
        return last.filter(
                        it -> it.endOffset() == loss.to() || loss.to() % records.fileBytes() == 0)
                .filter(
                        it ->
                                loss.state() == State.SUSPECTED
                                        || (endAtOpen < loss.to() && isOlder(it, loss)))
                .isPresent();
    }

    private boolean isOlder(RecordMark record, Loss loss) {
        try (MappedSlice bytes =
                records.slice(record.physicalOffset(), record.recordBytes()).orElse(null)) {
            var scanner = new RecordScanner();
            return bytes != null
                    && scanner.inspect(
                                    bytes.buffer(),
                                    0,
                                    bytes.length(),
                                    record.physicalOffset(),
                                    false)
                            == RecordScanner.RecordCheck.VALID
                    && scanner.storeTimestamp() < loss.foundMillis();
        }
    }

    /** Leaves out the part that was fetched again. */
    private Tally lostFrom(Loss loss, long from) {
        try {
            return loss.messages()
                    .minus(EntryCounts.of(queues, loss.from(), from).entries())
                    .atLeast(
                            Tally.ofTruncated(
                                    start.files, start.layout, loss.from(), loss.to(), records));
        } catch (IOException e) {
            return loss.messages(); // too many are better than none
        }
    }

    private void requireOpen() throws IOException {
        if (isClosed) {
            throw new IOException("the store is closed");
        }
    }

    /** Call while the log and the queues can still be read. */
    public void close() {
        lock.lock();
        try {
            reviewOrLog();
            isClosed = true;
        } finally {
            lock.unlock();
        }
    }
}
