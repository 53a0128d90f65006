package io.apogeemq.broker.delay;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.redelivery.CopiedSources;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.replica.ReplicaTables;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.QueueCursor;
import io.apogeemq.store.QueueCursor.Step;
import io.apogeemq.store.StoreException;
import io.apogeemq.store.query.KeyQuery;
import io.apogeemq.store.query.QueryResult;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.timer.Delivered;
import io.apogeemq.store.timer.DueTimers;
import io.apogeemq.store.timer.SecondReader;
import io.apogeemq.store.timer.TimerConfig;
import io.apogeemq.store.timer.TimerStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Messages with a delivery time: takes new ones in from the timer topic, has {@link TimerMessages}
 * deliver those that are due, and flushes the {@link TimerStore}.
 *
 * <p>Threads: runs on the thread {@code timer}; an executor flushes; any may ask for numbers.
 *
 * <p>Errors: a record without a valid delivery time is counted and skipped. Damaged timer files are
 * opened again, which repairs them. So they are after a failed write to the log.
 */
public final class Timers implements TimedWork, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Timers.class);

    /** RocketMQ's window: later timers are put in the timer topic again after that time. */
    static final long ROLL_WINDOW_MILLIS = Duration.ofDays(2).toMillis();

    private static final int TAKEN_IN_PER_RUN = 1000;
    private static final int BYTES_PER_RUN = 4 << 20;
    private static final long FLUSH_INTERVAL_MILLIS = 1000;
    private static final long OPEN_INTERVAL_MILLIS = 1000;
    private static final Duration RECALL_TIMEOUT = AckPolicy.CLIENT_PATIENCE;
    private static final Duration LAST_FLUSH_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration LOOK_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration SECOND_TIMEOUT = Duration.ofMillis(1500);
    private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);

    private final MessageStore store;
    private final TimerConfig config;
    private final Clock clock;
    private final Executor executor;
    private final MessageCopier copier;
    private final TimerStats stats;
    private final ReturningTimers returning = new ReturningTimers();
    private final TimerCarrier carrier;
    private final AtomicLong malformed = new AtomicLong();
    private final Map<String, CompletableFuture<Boolean>> recalls = new ConcurrentHashMap<>();

    private TimerMessages messages; // confined to timer
    private volatile TimerStore timers; // written by: timer
    private volatile long oldestWaiting; // written by: timer
    private volatile long countedBelow; // queue offset up to which that holds; written after it
    private volatile long waiting; // the same
    private volatile long takenInBelow; // the same
    private final Queue<Runnable> looks = new ConcurrentLinkedQueue<>();
    private Runnable wake = () -> {}; // set before the start
    private boolean mustOpen; // the files, again
    private long pauseMillis; // until the next message can be taken in
    private long openNanos;
    private volatile CompletableFuture<Void> secondEnd = NOW; // written by: timer
    private long nextFlushNanos;
    private CompletableFuture<Void> flushing = CompletableFuture.completedFuture(null);

    /**
     * @param opened the timer files
     */
    public Timers(
            MessageStore store,
            TimerConfig config,
            TimerStore opened,
            MessageCopier copier,
            CopiedSources copied,
            Clock clock,
            Executor executor) {
        this.store = store;
        this.config = config;
        this.timers = opened;
        this.clock = clock;
        this.executor = executor;
        this.copier = copier;
        this.stats = new TimerStats(clock);
        this.carrier = new TimerCarrier(store, copier, returning, clock);
        this.messages = newMessages(copied);
        this.nextFlushNanos = clock.nanoTime();
    }

    private TimerMessages newMessages(CopiedSources copied) {
        return new TimerMessages(store, copier, copied, clock, stats, returning);
    }

    @Override
    public long run() throws Exception {
        if (mustOpen) {
            long wait = openNanos - clock.nanoTime();
            if (wait > 0 || !flushing.isDone()) {
                return Math.max(1, TimeUnit.NANOSECONDS.toMillis(wait));
            }
            open();
        }
        try {
            for (int i = looks.size(); i > 0; i--) { // not those that come meanwhile
                looks.remove().run();
            }
            boolean hasMore = takeIn();
            takenInBelow = timers.queueOffset();
            returning.takenInBelow(takenInBelow);
            if (hasMore && !timers.isComplete()) {
                // After a loss of timer files, a message's recall may be still to come.
                return pauseMillis;
            }
            long wait = messages.run(timers);
            noteSecond();
            hasMore |= releaseOldest();
            boolean isFlushed = flush();
            if (hasMore) {
                return Math.min(wait, pauseMillis);
            }
            // Also without timers: the files say from where on a start has to read the log.
            return Math.min(wait, isFlushed ? LONGEST_WAIT_MILLIS : FLUSH_INTERVAL_MILLIS);
        } catch (IOException e) {
            returnToLastFlush();
            throw new IOException("timer files are damaged or can't be written", e);
        } catch (StoreException e) { // timers count as delivered whose copies were not written
            returnToLastFlush();
            throw e;
        }
    }

    /** Forgets what is in memory, as a crash would; the files and the log say what is left to do. */
    private void returnToLastFlush() {
        timers.close();
        mustOpen = true;
        openNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(OPEN_INTERVAL_MILLIS);
    }

    /** Returns whether there is more to do. Does nothing until retention has wanted a file. */
    private boolean releaseOldest() throws IOException {
        boolean isWanted =
                oldestWaiting
                        < Math.max(store.retention().holds().carryBelow(), store.offsets().min());
        long released = timers.oldest().released();
        if (!isWanted && released == 0) {
            return false;
        }
        boolean hasMore = carrier.run(timers);
        if (!hasMore && timers.oldest().released() > released) {
            noteWaiting();
        }
        return hasMore;
    }

    private void noteWaiting() throws IOException {
        oldestWaiting = timers.oldest().firstRecord();
        countedBelow = timers.queueOffset();
        waiting = timers.size();
    }

    private void noteSecond() {
        if (!timers.isWithinSecond()) {
            secondEnd.complete(null);
        } else if (secondEnd.isDone()) {
            secondEnd = new CompletableFuture<>();
        }
    }

    /**
     * Waits until a second that was delivered in part is over, before the timer stops. RocketMQ
     * delivers seconds as a whole: if it takes over the store, it would repeat that part.
     */
    public void awaitEndOfSecond() {
        clock.awaitEnd(secondEnd, SECOND_TIMEOUT);
    }

    private void open() throws IOException {
        openNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(OPEN_INTERVAL_MILLIS);
        timers = store.openTimers(TopicName.TIMER_WHEEL, config);
        messages = newMessages(new CopiedSources(store, copiedBelow(timers, store)));
        mustOpen = false;
    }

    // ---- taking in

    /** Returns whether there is more. */
    private boolean takeIn() throws IOException {
        QueueCursor cursor = store.queues().cursor(TopicName.TIMER_WHEEL, 0, timers.queueOffset());
        Step step =
                cursor.next(
                        TAKEN_IN_PER_RUN,
                        BYTES_PER_RUN,
                        EntryFilter.ALL,
                        found -> {
                            for (SourceRecord record : SourceRecord.allOf(found)) {
                                takeIn(record);
                            }
                        });
        pauseMillis = cursor.pauseMillis();
        boolean wasBeyondEnd = step == Step.END && timers.queueOffset() > cursor.offset();
        if (wasBeyondEnd || timers.queueOffset() < cursor.offset()) {
            timers.skipTo(cursor.offset());
        }
        return cursor.offset() < store.maxOffset(TopicName.TIMER_WHEEL, 0);
    }

    private void takeIn(SourceRecord record) throws IOException {
        long recordEnd = record.physicalOffset() + record.recordBytes();
        Optional<Carried> carried = Carried.of(record);
        // A carried one is taken in even if delivered: it has to replace its older copies.
        if (carried.isEmpty() && messages.isCopied(record)) {
            timers.skip(record.queueOffset(), recordEnd);
            return;
        }
        long due = dueMillis(record);
        String topic = record.property(PropertyKeys.REAL_TOPIC);
        if (isMalformed(due, topic)) {
            malformed.incrementAndGet();
            log.warn(
                    "no delivery time or topic in a message of the timer topic, skipped"
                            + " physicalOffset={}",
                    record.physicalOffset());
            timers.skip(record.queueOffset(), recordEnd);
            return;
        }
        boolean isRecall = !record.property(PropertyKeys.TIMER_DELETE_UNIQUE_KEY).isEmpty();
        add(record, timers);
        stats.takenIn();
        if (!isRecall
                && carried.isEmpty()
                && record.property(PropertyKeys.TIMER_ROLL_TIMES).isEmpty()) {
            stats.accepted(topic);
        }
        if (isRecall) {
            CompletableFuture<Boolean> waiting =
                    recalls.remove(record.property(PropertyKeys.UNIQUE_KEY));
            if (waiting != null) {
                answer(waiting, record, due);
            }
        }
    }

    static boolean isMalformed(SourceRecord record) {
        return isMalformed(dueMillis(record), record.property(PropertyKeys.REAL_TOPIC));
    }

    private static boolean isMalformed(long dueMillis, String topic) {
        return dueMillis <= 0 || topic.isEmpty();
    }

    private void answer(CompletableFuture<Boolean> inTime, SourceRecord recall, long due) {
        boolean isDue = due <= clock.millis();
        if (isDue || due > Math.max(messages.latestDueMillis(), store.highestStoreTimestamp())) {
            inTime.complete(!isDue);
            return;
        }
        // The clock has been past this time before, so the message may be delivered.
        String topic = recall.property(PropertyKeys.REAL_TOPIC);
        String key =
                recall.property(PropertyKeys.TIMER_DELETE_UNIQUE_KEY).substring(topic.length() + 1);
        var query = new KeyQuery(topic, key, true, 1, 1, 0, Long.MAX_VALUE);
        store.dispatched()
                .reach(store.offsets().max())
                .thenRunAsync(
                        () -> {
                            try (QueryResult copies = store.query(query).orElseThrow()) {
                                inTime.complete(copies.records().isEmpty());
                            }
                        },
                        executor)
                .exceptionally(
                        unknown -> { // also without an index
                            inTime.completeExceptionally(unknown);
                            return null;
                        });
    }

    /** Takes a record of the timer topic into the timer files. */
    public static void add(SourceRecord record, TimerStore timers) throws IOException {
        Optional<Carried> carried = Carried.of(record);
        long due = dueMillis(record);
        long latest =
                carried.isPresent()
                        ? carried.get().wheelMillis()
                        : record.storeTimestamp() + ROLL_WINDOW_MILLIS;
        timers.add(
                record.queueOffset(),
                Math.min(due, latest),
                due > latest,
                !record.property(PropertyKeys.TIMER_DELETE_UNIQUE_KEY).isEmpty(),
                carried.isPresent(),
                record.physicalOffset(),
                record.recordBytes(),
                record.property(PropertyKeys.REAL_TOPIC).hashCode());
    }

    /**
     * Completes when a recall was taken in: with true if that was before the message was due.
     *
     * @param key unique key of the recall, which is not yet in the timer topic
     */
    CompletableFuture<Boolean> whenTakenIn(String key) {
        CompletableFuture<Boolean> taken = new CompletableFuture<>();
        recalls.put(key, taken);
        return taken.orTimeout(RECALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((inTime, late) -> recalls.remove(key));
    }

    /** The delivery time of a message in the timer topic; 0 or less if it has no valid one. */
    static long dueMillis(SourceRecord record) {
        try {
            return Long.parseLong(record.property(PropertyKeys.TIMER_OUT_MS));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** A recall could not be stored. */
    void recallFailed(String key, RequestRefused why) {
        CompletableFuture<Boolean> waiting = recalls.remove(key);
        if (waiting != null) {
            waiting.completeExceptionally(why);
        }
    }

    // ---- flushing

    /** Returns whether nothing is left to flush. */
    private boolean flush() throws IOException {
        if (!flushing.isDone() || clock.nanoTime() < nextFlushNanos) {
            return false;
        }
        nextFlushNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(FLUSH_INTERVAL_MILLIS);
        noteWaiting();
        boolean isPrepared = timers.prepareFlush(store.offsets().max());
        TimerStore now = timers;
        flushing =
                store.flushed()
                        .reach(store.offsets().max())
                        .thenRunAsync(() -> flush(now), executor)
                        .whenComplete(
                                (done, failure) -> {
                                    store.failingTasks().completed("timer-flush", failure);
                                    if (failure != null) {
                                        log.warn("timers can't be flushed, will retry", failure);
                                    }
                                });
        return isPrepared;
    }

    private void flush(TimerStore now) {
        try {
            now.flush(stableBelow());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Timer files that count only records below this physical offset outlast a truncation. */
    private long stableBelow() {
        store.confirm(); // the flush may have completed first
        return store.hasUnconfirmedTail()
                ? 0
                : Math.min(store.flushed().value(), store.confirmed().value());
    }

    /**
     * Physical offset below which all copies of timers are known to the timer files. However old their
     * progress is, a copy lies behind its timer.
     */
    public static long copiedBelow(TimerStore timers, MessageStore store) {
        long firstOpen =
                Math.min(store.offsets().dispatched(), offsetOf(timers.queueOffset(), store));
        try {
            return Math.max(
                    timers.copiesFrom(), Math.min(firstOpen, timers.oldest().firstRecord()));
        } catch (IOException e) {
            return timers.copiesFrom(); // the first run meets the error again, and reports it
        }
    }

    /** Physical offset of the first timer from a queue offset on; 2^63-1 if there is none. */
    static long offsetOf(long queueOffset, MessageStore store) {
        return store.physicalOffset(
                TopicName.TIMER_WHEEL,
                0,
                Math.max(queueOffset, store.minOffset(TopicName.TIMER_WHEEL, 0)));
    }

    /** Flushes the rest, after the thread {@code timer} has ended. */
    @Override
    public void close() {
        if (mustOpen) {
            return; // the next start does
        }
        try {
            clock.await(
                    flushing.handle((done, failure) -> done).thenCompose(done -> store.flush()),
                    LAST_FLUSH_TIMEOUT);
            // RocketMQ needs the last deliveries, confirmed or not. A truncation falls back on the
            // previous version of timercheck, so that one must be stable.
            if (timers.flush(stableBelow())) {
                timers.finish(store.flushed().value());
            }
        } catch (CompletionException | IOException e) {
            log.warn("timers are not flushed, the next start reads some of them again", e);
        }
        timers.close();
    }

    // ---- numbers

    /** For slaves. Any thread. */
    public ReplicaTables.Timers delivered() {
        Delivered now = timers.delivered();
        // A slave may still have timers that had expired here before they could be taken in.
        boolean hadTimers = now.second() > 0 && store.maxOffset(TopicName.TIMER_WHEEL, 0) > 0;
        long recordsBelow = Math.max(now.recordsBelow(), hadTimers ? store.offsets().min() : 0);
        return new ReplicaTables.Timers(recordsBelow, now.second(), now.copiesFrom());
    }

    /** Looks at the timers on their thread. */
    interface Look<T> {
        T at(TimerStore timers) throws Exception;
    }

    /** Has the thread {@code timer} take a short look at the timers, and waits for it. */
    <T> T look(Look<T> look) {
        return look(look, LOOK_TIMEOUT);
    }

    <T> T look(Look<T> look, Duration timeout) {
        CompletableFuture<T> result = new CompletableFuture<>();
        looks.add(
                () -> {
                    try {
                        result.complete(look.at(timers));
                    } catch (Exception e) { // the asker's, not the timer's
                        result.completeExceptionally(e);
                    }
                });
        wake.run();
        try {
            return clock.await(result, timeout);
        } catch (CompletionException e) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR, "the timers can't be read: " + e.getCause());
        }
    }

    /** The timers of a second, read in steps so that deliveries go on. Any thread that may wait. */
    DueTimers read(long second) {
        SecondReader reader = look(opened -> opened.reader(second));
        boolean isRead = false;
        while (!isRead) {
            isRead = look(opened -> reader.step());
        }
        return reader.sorted();
    }

    /** Sets how to wake the thread {@code timer}. Call before it starts. */
    public void wakeWith(Runnable waker) {
        wake = waker;
    }

    /** Number of messages that were taken in and wait, a second ago at most. */
    public long waiting() {
        return waiting;
    }

    /** Number of messages in the timer topic that are still to be taken in. */
    public long notTakenIn() {
        return Math.max(0, store.maxOffset(TopicName.TIMER_WHEEL, 0) - takenInBelow);
    }

    /** Physical offset of the oldest message that waits; 2^63-1 if there is none. */
    public long oldestWaiting() {
        long notCounted = offsetOf(countedBelow, store);
        return Math.min(notCounted, oldestWaiting);
    }

    /** Number of messages that are due in a second, as far as they were taken in. */
    public int count(long second) {
        return timers.count(second);
    }

    public TimerStats stats() {
        return stats;
    }

    /** Records of the timer topic that were skipped since the start. */
    public long malformed() {
        return malformed.get();
    }
}
