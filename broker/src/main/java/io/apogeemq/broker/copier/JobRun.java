package io.apogeemq.broker.copier;

import io.apogeemq.broker.copier.JobSpec.Wish;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.copyjob.ClosedLetters;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus.State;
import io.apogeemq.remoting.protocol.copyjob.QueueBounds;
import io.apogeemq.remoting.protocol.copyjob.QueueProgress;
import io.apogeemq.remoting.transport.RemotingException;
import io.apogeemq.store.MessageStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A job while it runs on this master, in short turns that never wait for the network or a flush.
 *
 * <pre>
 * begin   wait until the recorded progress is safe; find the copies that it does not count
 * copy    hold the source; read its queues in turn and append; record the progress twice a second
 * end     record the last progress; release the source; record the end. A halt keeps the hold
 * </pre>
 *
 * <p>Threads: confined to {@code copy}; any thread may ask for the {@link #view}, and whether it {@link #isOver}.
 */
final class JobRun {
    private static final Logger log = LoggerFactory.getLogger(JobRun.class);

    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final long POLL_NANOS = SECOND / 10;
    static final long RETRY_NANOS = SECOND / 2;
    private static final long RECORD_NANOS = SECOND / 2;
    private static final long RELEASE_PATIENCE_NANOS = 30 * SECOND;
    private static final int BATCHES_PER_SECOND = 10;

    /** Limits how much of the log is searched after a crash. Smaller log files lower it to their size. */
    private static final long MOST_UNCOUNTED_BYTES = 64 << 20;

    /** How far a cursor may be ahead of its safe position; a {@link CopyMark} has only the low bits of an offset. */
    private static final long MOST_UNCOUNTED_MESSAGES = 1 << 22;

    private final MessageStore store;
    private final Source source;
    private final ProgressRecorder recorder;
    private final LetterChanges letters;
    private final BatchCopier copier;
    private final List<Cursor> cursors = new ArrayList<>();
    private final EarlierCopies earlier;
    private final Runnable wake;

    private JobSpec spec;
    private CompletableFuture<Runnable>
            answer; // of the source, as what to do with it; null: nothing is asked
    private volatile String waitsFor = "";
    private String haltedBy = "";
    private boolean isFollowing;
    private boolean isHeld;
    private boolean isReleased;
    private volatile JobProgress last; // null until it ends or halts
    private int turnOfQueues;

    // as the clock's nanoTime
    private long now;
    private long retryAt;
    private long nextBatchAt;
    private long heldAt;
    private long recordedAt;
    private long answeredAt;

    JobRun(Job job, Source source, Selection selection, CopyEngine.Parts parts, Runnable wake) {
        this.store = parts.store();
        this.source = source;
        this.wake = wake;
        this.spec = job.spec();
        this.recorder = new ProgressRecorder(job, parts.journal(), parts.confirmations(), wake);
        this.letters = new LetterChanges(job, parts.letters());
        this.copier = new BatchCopier(job, selection, letters, store, parts.copier());
        job.progress()
                .queues()
                .forEach(queue -> cursors.add(new Cursor(cursors.size(), queue, letters)));
        this.earlier =
                new EarlierCopies(
                        store, job.progress().copiesFrom(), spec, selection, cursors, letters);
        this.isFollowing = job.progress().isFollowing();
        if (job.progress().state() == State.RUNNING
                && !job.isRedrive()
                && job.progress().copiesFrom() > store.offsets().max()) {
            haltedBy =
                    "the store was restored to an earlier time, and may lack copies that the job counts: stop the job";
        }
        now = retryAt = nextBatchAt = recordedAt = answeredAt = parts.clock().nanoTime();
    }

    /** The job with its safe progress, which may be behind the table's. */
    Job view(JobSpec latest) {
        String unconfirmed = recorder.problem();
        return new Job(latest, recorder.safe(), unconfirmed.isEmpty() ? waitsFor : unconfirmed);
    }

    /** Whether its end or halt is safe. */
    boolean isOver() {
        return recorder.safe().equals(last);
    }

    /** Does a bounded part, and returns the nanoseconds until the next one. */
    long turn(JobSpec latest, long nowNanos) {
        spec = latest;
        now = nowNanos;
        recorder.advance(now, spec.redrive().isEmpty() && spec.wish() != Wish.STOP);
        if (!recorder.hasBegun() || last != null || (answer != null && !answer.isDone())) {
            return POLL_NANOS;
        }
        if (answer != null) {
            Runnable continuation = answer.join();
            answer = null;
            continuation.run();
            return 0;
        }
        if (!earlier.areFound()) {
            earlier.searchOn();
            return 0;
        }
        if (isComplete()) {
            return end(State.COMPLETE);
        }
        if (spec.wish() == Wish.STOP) {
            return end(State.STOPPED);
        }
        return haltedBy.isEmpty() ? copy() : end(State.HALTED);
    }

    /** Tries again later. */
    void waitFor(String problem) {
        if (waitsFor.isEmpty()) {
            log.warn("copy job waits name={} problem={}", spec.name(), problem);
        }
        waitsFor = problem;
        retryAt = now + RETRY_NANOS;
    }

    private boolean isComplete() {
        return !isFollowing && cursors.stream().allMatch(cursor -> cursor.remaining() == 0);
    }

    // ---- copy

    private long copy() {
        if (recorder.isIdle() && now - recordedAt >= RECORD_NANOS) {
            recordedAt = now;
            if (hasAdvanced() || isSearchLong()) {
                recorder.record(progress(State.RUNNING), letters.take());
                return 0;
            }
        }
        if (now - retryAt < 0) {
            return retryAt - now;
        }
        Optional<Cursor> due = recorder.problem().isEmpty() ? nextCursor() : Optional.empty();
        boolean isFinishing = isFollowing && spec.wish() == Wish.FINISH;
        if (!isHeld || isFinishing || now - heldAt >= (due.isPresent() ? SECOND : POLL_NANOS)) {
            heldAt = now;
            ClosedLetters closed = recorder.closed();
            ask(
                    source.hold(
                            recorder.safe().uncopied(spec.order()), !isHeld || isFinishing, closed),
                    it -> {
                        letters.told(closed.states());
                        held(it, isFinishing);
                    });
            return 0;
        }
        if (due.isEmpty() || now - nextBatchAt < 0) {
            return due.isEmpty() ? POLL_NANOS : Math.min(POLL_NANOS, nextBatchAt - now);
        }
        Cursor cursor = due.get();
        turnOfQueues = cursor.range() + 1;
        ask(
                source.read(cursor.queueId(), cursor.next(), batchSize(cursor)),
                batch -> copy(cursor, batch));
        return 0;
    }

    private boolean hasAdvanced() {
        JobProgress safe = recorder.safe();
        JobProgress current = progress(State.RUNNING);
        return safe.isFollowing() != isFollowing
                || !safe.queues().equals(current.queues())
                || (safe.state() == State.RUNNING && !safe.problem().equals(current.problem()));
    }

    /** Whether the log since the last record is long, or in the way of retention. */
    private boolean isSearchLong() {
        long from = recorder.safe().copiesFrom();
        long most = Math.min(MOST_UNCOUNTED_BYTES, store.replicaLog().fileBytes());
        return !hasEarlierCopiesAhead()
                && (store.offsets().max() - from > most
                        || from < store.retention().holds().wantedBelow());
    }

    private boolean hasEarlierCopiesAhead() {
        return cursors.stream().anyMatch(Cursor::hasEarlierCopiesAhead);
    }

    private Optional<Cursor> nextCursor() {
        List<QueueProgress> safe = recorder.safe().queues();
        for (int i = 0; i < cursors.size(); i++) {
            Cursor cursor = cursors.get((turnOfQueues + i) % cursors.size());
            if (cursor.remaining() > 0
                    && cursor.next() - safe.get(cursor.range()).nextOffset()
                            < MOST_UNCOUNTED_MESSAGES) {
                return Optional.of(cursor);
            }
        }
        return Optional.empty();
    }

    private int batchSize(Cursor cursor) {
        int rate = spec.order().messagesPerSecond();
        int most =
                rate == CopyOrder.UNLIMITED
                        ? SourceQueues.MAX_MESSAGES
                        : Math.max(1, rate / BATCHES_PER_SECOND);
        return (int) Math.min(most, cursor.remaining());
    }

    private void held(QueueBounds bounds, boolean isFinishing) {
        for (Cursor cursor : cursors) {
            CopyRange queue = bounds.queues().get(cursor.range());
            saw(cursor, queue.fromOffset(), queue.endOffset());
        }
        isHeld = true;
        isFollowing &= !isFinishing || !haltedBy.isEmpty();
        if (nextCursor().isEmpty()) { // else the next batch shows whether all is well
            waitsFor = "";
        }
    }

    /** Takes the bounds of a source queue; returns whether the cursor stays where it is. */
    private boolean saw(Cursor cursor, long minOffset, long maxOffset) {
        boolean isOpen = isFollowing && spec.order().ranges().get(cursor.range()).isOpen();
        if (isOpen) {
            cursor.extendTo(maxOffset);
        } else if (cursor.remaining() == 0) {
            return false;
        }
        long end = cursor.next() + cursor.remaining();
        if (cursor.next() < minOffset) {
            // A gap would shift the offsets of ordered copies. Other jobs save what is left.
            if (cursor.hasCopied() && !spec.order().spread()) {
                haltedBy =
                        queueOf(cursor)
                                + " has lost messages "
                                + cursor.next()
                                + " to "
                                + (minOffset - 1)
                                + " before they were copied: stop the job";
            } else {
                cursor.skipTo(minOffset);
            }
            return false;
        }
        if (maxOffset < end && spec.redrive().isEmpty()) {
            haltedBy =
                    queueOf(cursor)
                            + " ends at "
                            + maxOffset
                            + ", not at "
                            + end
                            + ": if the source has lost messages, their offsets now go to others; stop the job";
            return false;
        }
        if (cursor.next() >= maxOffset) {
            cursor.skipTo(end);
            return false;
        }
        return true;
    }

    private String queueOf(Cursor cursor) {
        return "queue " + cursor.queueId() + " of topic '" + spec.order().sourceTopic() + "'";
    }

    private void copy(Cursor cursor, SourceBatch batch) {
        long before = cursor.next();
        if (!saw(cursor, batch.queue().minOffset(), batch.queue().maxOffset())) {
            return;
        }
        BatchCopier.Outcome outcome = copier.copy(cursor, batch);
        if (outcome instanceof BatchCopier.Done done) {
            waitsFor = "";
            int rate = spec.order().messagesPerSecond();
            if (rate != CopyOrder.UNLIMITED) {
                long unused = Math.min(now - nextBatchAt, POLL_NANOS);
                nextBatchAt = now - unused + done.appended() * SECOND / rate;
            }
            if (cursor.next()
                    == before) { // the source is repairing its queue, or reads its archive
                retryAt = now + POLL_NANOS;
            }
        } else if (outcome instanceof BatchCopier.Refused refused) {
            waitFor("this broker takes no copies: " + refused.reason());
        } else if (outcome instanceof BatchCopier.Halted halted) {
            haltedBy = halted.reason();
        }
    }

    // ---- end

    private long end(State state) {
        if (!recorder.isIdle()) {
            return POLL_NANOS;
        }
        boolean mustRelease = state != State.HALTED && !isReleased;
        if (mustRelease && hasAdvanced()) {
            recorder.record(progress(State.RUNNING), letters.take());
        } else if (mustRelease
                && (waitsFor.isEmpty() || now - answeredAt < RELEASE_PATIENCE_NANOS)) {
            if (now - retryAt < 0) {
                return retryAt - now;
            }
            ask(source.release(recorder.closed()), nothing -> isReleased = true);
        } else {
            last = progress(state);
            recorder.record(last, letters.take());
            waitsFor = "";
            String format = "copy job ends name={} state={} copied={} problem={}";
            long copied = new Job(spec, last, "").status().copied();
            if (state == State.HALTED || !isReleased) {
                log.warn(format, spec.name(), state, copied, last.problem());
            } else {
                log.info(format, spec.name(), state, copied, last.problem());
            }
        }
        return 0;
    }

    private JobProgress progress(State state) {
        long counted = state == State.RUNNING ? store.offsets().max() : JobProgress.ALL_COUNTED;
        return new JobProgress(
                state,
                isFollowing,
                cursors.stream().map(Cursor::progress).toList(),
                hasEarlierCopiesAhead() ? recorder.safe().copiesFrom() : counted,
                copier.skipped(),
                problem(state),
                state.hasEnded() ? store.now() : 0,
                state.hasEnded() ? ClosedLetters.NONE : letters.untold());
    }

    private String problem(State state) {
        if (state == State.HALTED) {
            return haltedBy;
        }
        if (state.hasEnded() && !isReleased) {
            return "broker '"
                    + spec.order().sourceBroker()
                    + "' could not be reached and may still keep its log for this job:"
                    + " release it with 'mqadmin copyJobs --release'";
        }
        return isFollowing && !isHeld && !state.hasEnded()
                ? JobProgress.SOURCE_NOT_SEEN
                : copier.lastSkipped();
    }

    // ---- source

    private <T> void ask(CompletableFuture<T> request, Consumer<T> use) {
        answer =
                request.handle(
                        (result, failure) ->
                                () -> {
                                    if (failure == null) {
                                        answeredAt = now;
                                        use.accept(result);
                                    } else {
                                        failed(RemotingException.causeOf(failure));
                                    }
                                });
        answer.thenRun(wake);
    }

    private void failed(Throwable cause) {
        int code =
                cause instanceof RequestRefused refused
                        ? refused.responseCode()
                        : ResponseCode.SYSTEM_ERROR;
        boolean isFinal =
                code == ResponseCode.TOPIC_NOT_EXIST || code == ResponseCode.INVALID_PARAMETER;
        if (isFinal && spec.redrive().isPresent()) { // its dead letters were deleted
            cursors.forEach(cursor -> cursor.skipTo(Long.MAX_VALUE));
        } else if (isFinal
                && (isComplete() || spec.wish() == Wish.STOP)) { // such a source holds nothing
            isReleased = true;
        } else if (isFinal) {
            haltedBy = cause.getMessage();
        } else {
            waitFor(
                    "broker '"
                            + spec.order().sourceBroker()
                            + "' can't be read: "
                            + cause.getMessage());
        }
    }
}
