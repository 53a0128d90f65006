package io.apogeemq.store.dispatch;

import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.store.append.WriteGate;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.DamagedRanges;
import io.apogeemq.store.commitlog.RecentAppends;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.file.MappedFile;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches new records up to the confirmed offset, so that consumers never see a message that a
 * crash could lose. Recent records come from {@link RecentAppends}, others are read from the log.
 *
 * <p>It sleeps until woken; under steady traffic it {@link Dozes} instead. Under light traffic it need not
 * be woken for each record: the appender adds the queue entry itself ({@link #showEarly}), and this thread
 * follows with all that may touch a file.
 *
 * <p>Threads: runs on the thread {@code dispatch}; {@link #wake} and {@link #showEarly} come from any.
 * The dispatch lock lets one of them work at a time.
 *
 * <p>Errors: if a queue file can't be written, it retries the same record every second.
 */
public final class DispatchThread implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(DispatchThread.class);
    private static final int RECORDS_PER_TURN = 4096;

    /** Few enough that the lock of their queue is held for less than a microsecond. */
    private static final int RECORDS_PER_RUN = 255;

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** More is left to the dispatch thread, whose wake-up is then shared by many records. */
    private static final int MAX_EARLY_BYTES = 16 * 1024;

    /** How long records that were shown early, and those of a slave, may wait for the dispatch thread. */
    private static final long FOLLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The same while nobody waits for them, up to {@link #MAX_UNAWAITED_BYTES}. */
    private static final long UNAWAITED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int MAX_UNAWAITED_BYTES = 256 * 1024;

    private final CommitLog commitLog;
    private final RecentAppends recent;
    private final DamagedRanges damagedRanges;
    private final Dispatcher dispatcher;
    private final RecordRun run;
    private final LongSupplier confirmedOffset;
    private final LongSupplier persistedOffset;
    private final ArrivalListener listener;
    private final OffsetWatermark dispatched;
    private final WriteGate gate;
    private final Optional<CatchUp> catchUp;
    private final Loop thread;
    private final Dozes dozes = new Dozes();

    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    private final ReentrantLock lock = new ReentrantLock();
    private volatile boolean isRunning;
    private volatile long shownEarlyBelow; // written under lock
    private boolean closing; // the closing thread, after the dispatch thread has ended
    private volatile long lastStoreTimestamp; // written by: dispatch
    private volatile String trouble = ""; // written by: dispatch
    private boolean failing; // confined to the dispatch thread
    private MappedFile file; // the one read last, null before; confined to the dispatch thread

    /**
     * @param confirmedOffset end of the stable log
     * @param persistedOffset end of what this broker keeps, confirmed or not
     * @param mayFallBehind a target that catches up when it is behind
     * @param dispatched begins at the end of the recovered log
     */
    public DispatchThread(
            CommitLog commitLog,
            Dispatcher dispatcher,
            Optional<? extends CatchUpTarget> mayFallBehind,
            LongSupplier confirmedOffset,
            LongSupplier persistedOffset,
            OffsetWatermark dispatched,
            ArrivalListener listener,
            WriteGate gate,
            Loops loops) {
        this.commitLog = commitLog;
        this.recent = commitLog.recent();
        this.damagedRanges = commitLog.damagedRanges();
        this.dispatcher = dispatcher;
        this.run = new RecordRun(recent, dispatcher.record());
        this.catchUp =
                mayFallBehind.map(
                        target ->
                                new CatchUp(
                                        commitLog, target, dispatcher.replay(commitLog.files())));
        this.confirmedOffset = confirmedOffset;
        this.persistedOffset = persistedOffset;
        this.dispatched = dispatched;
        this.listener = listener;
        this.gate = gate;
        this.thread =
                loops.loop(
                        "dispatch", this::turn, e -> gate.failStop("the dispatch thread ended", e));
        mayFallBehind.ifPresent(target -> target.wakeWith(thread::wake));
        dispatched.onWait(() -> thread.wakeWithin(FOLLOW_NANOS));
    }

    public void start() {
        isRunning = true;
        thread.start();
    }

    /** The confirmed offset has moved. */
    public void wake() {
        thread.wake();
    }

    /** The same if nobody is in a hurry. */
    public void wakeSoon() {
        long confirmed = confirmedOffset.getAsLong();
        boolean isAwaited =
                dispatched.waiterCount() > 0
                        || confirmed - dispatched.value() > MAX_UNAWAITED_BYTES
                        || (confirmed > shownBelow() && listener.isAwaited());
        thread.wakeWithin(isAwaited ? FOLLOW_NANOS : UNAWAITED_NANOS);
    }

    /**
     * Adds the queue entries of a few confirmed records on the calling thread, and calls the listener. That
     * saves a wake-up, which costs more than the rest of a send. Never blocks: it stops at a record that
     * needs a file, and does nothing while the dispatch thread works or dozes. Hot.
     */
    public void showEarly() {
        long limit = confirmedOffset.getAsLong();
        long behind = limit - shownBelow();
        if (behind <= 0 || behind > MAX_EARLY_BYTES || lock.isLocked() || !lock.tryLock()) {
            return;
        }
        try {
            long at = shownBelow();
            while (isRunning && at < limit && showEarly(at, limit)) {
                at += dispatcher.record().recordBytes();
                shownEarlyBelow = at;
                arrived(dispatcher.record());
            }
        } finally {
            lock.unlock();
        }
        wakeSoon();
    }

    private boolean showEarly(long at, long limit) {
        return recent.peek(at)
                && at + recent.recordBytes() <= limit
                && !dispatcher.needsLog(recent.topic())
                && dispatcher.dispatchInMemory(recent, at);
    }

    /** Consumers can read the records below this offset. It may be ahead of the dispatched offset. */
    public long shownBelow() {
        return Math.max(dispatched.value(), shownEarlyBelow);
    }

    /**
     * Runs a task between two records, e.g. the deletion of queues: nothing is dispatched
     * meanwhile.
     */
    public CompletableFuture<Void> run(Runnable task) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        tasks.add(
                () -> {
                    try {
                        task.run();
                        done.complete(null);
                    } catch (RuntimeException e) {
                        done.completeExceptionally(e);
                    }
                });
        thread.wake();
        return done;
    }

    private long turn() {
        lock.lock();
        try {
            return lockedTurn();
        } finally {
            lock.unlock();
        }
    }

    private long lockedTurn() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
        long untilCaughtUp =
                catchUp.isEmpty() ? Loop.UNTIL_WOKEN : catchUp.get().turn(dispatched.value());
        long from = dispatched.value();
        long limit = end();
        if (from >= limit) {
            dozes.foundNothing();
            return untilCaughtUp;
        }
        try {
            int count = walk(from, limit);
            if (failing) {
                failing = false;
                trouble = "";
                log.info("queue files can be written again physicalOffset={}", dispatched.value());
            }
            boolean hasMore = dispatched.value() < limit || untilCaughtUp == 0;
            if (dozes.follows(count, hasMore) && !closing) {
                thread.doze(Dozes.NANOS);
            }
            return dispatched.value() > from ? 0 : untilCaughtUp;
        } catch (IOException e) {
            trouble = "queue files can't be written, consumers see nothing new: " + e;
            if (!failing) {
                failing = true;
                log.error(
                        "queue files can't be written, consumers see nothing new until they can"
                                + " physicalOffset={}",
                        dispatched.value(),
                        e);
            }
            return Math.min(RETRY_NANOS, untilCaughtUp);
        }
    }

    /**
     * Returns the number of records.
     *
     * @param limit may lie within a record: RocketMQ's slaves confirm bytes
     */
    private int walk(long from, long limit) throws IOException {
        long written = commitLog.writtenOffset();
        long at = from;
        int count = 0;
        DispatchRecord record = dispatcher.record();
        long newest = lastStoreTimestamp;
        try {
            while (at < limit && count < RECORDS_PER_TURN) {
                boolean taken;
                if (recent.find(at) && !dispatcher.needsLog(recent.topic())) {
                    if (at + recent.recordBytes() > limit) {
                        break;
                    }
                    taken = dispatcher.dispatch(recent, at);
                } else {
                    long behind = damagedRanges.pass(at);
                    if (behind > at) {
                        commitLog.damage().report(at); // a third member may have it
                        at = Math.min(behind, limit);
                        continue;
                    }
                    RecordCheck check = read(at, written);
                    if (check != RecordCheck.VALID) {
                        long next = skip(check, at, written);
                        if (next > limit) {
                            break;
                        }
                        at = next;
                        continue;
                    }
                    if (at + dispatcher.scanner().recordBytes() > limit) {
                        break;
                    }
                    taken = dispatcher.dispatch();
                }
                at += record.recordBytes();
                count++;
                newest = record.storeTimestamp();
                if (taken && !closing) {
                    arrived(record);
                    int more = record.isScanned() ? 0 : continueRun(limit);
                    if (more > 0) {
                        at = run.physicalOffset(more - 1) + run.recordBytes(more - 1);
                        count += more;
                    }
                }
            }
        } finally {
            lastStoreTimestamp = newest;
            dispatched.advance(at);
        }
        return count;
    }

    /** Dispatches records that continue the recent append before them, and returns their number. Hot. */
    private int continueRun(long limit) {
        int count = dispatcher.dispatch(run, recent.following(RECORDS_PER_RUN, limit));
        for (int i = 0; i < count; i++) {
            arrived(run.record(i));
        }
        return count;
    }

    /** Reads the record at an offset with the dispatcher's scanner. */
    private RecordCheck read(long at, long limit) {
        if (file == null || at < file.firstOffset() || at >= file.endOffset()) {
            file = fileAt(at);
        }
        int position = (int) (at - file.firstOffset());
        int end = (int) Math.min(file.fileBytes(), limit - file.firstOffset());
        return dispatcher.scanner().inspect(file.buffer(), position, end, at, false);
    }

    private MappedFile fileAt(long physicalOffset) {
        Optional<MappedFile> found = commitLog.files().find(physicalOffset);
        if (found.isEmpty()) {
            throw new IllegalStateException("log offset '" + physicalOffset + "' is in no file");
        }
        return found.get();
    }

    /** Skips the rest of a file. Anything but a filler means that the log is damaged. */
    private long skip(RecordCheck check, long at, long limit) {
        if (check != RecordCheck.BLANK && file.endOffset() - at >= 8) {
            gate.failStop(
                    "the log is damaged at offset " + at + " of file " + file.path(),
                    new IllegalStateException("found " + check));
        }
        return Math.min(file.endOffset(), limit);
    }

    private void arrived(DispatchRecord record) {
        try {
            record.announceTo(listener);
        } catch (RuntimeException e) {
            log.warn(
                    "arrival listener failed topic={} queueId={}",
                    record.topic(),
                    record.queueId(),
                    e);
        }
    }

    /** Store time of the newest record that was dispatched, 0 before the first. */
    public long lastStoreTimestamp() {
        return lastStoreTimestamp;
    }

    /** Why the dispatch is blocked now; empty if it is not. */
    public String trouble() {
        return trouble;
    }

    private long end() {
        return closing ? persistedOffset.getAsLong() : confirmedOffset.getAsLong();
    }

    /**
     * Dispatches everything persisted, unless that fails, and stops. The listener is not called:
     * replicas may not have confirmed these records.
     */
    @Override
    public void close() {
        isRunning = false;
        thread.close();
        closing = true;
        long before;
        do {
            before = dispatched.value();
            turn();
        } while (!failing && dispatched.value() > before && dispatched.value() < end());
    }
}
