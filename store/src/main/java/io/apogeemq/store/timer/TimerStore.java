package io.apogeemq.store.timer;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which records of the timer topic are due in which second.
 *
 * <p>There are no files before the first timer. They are flushed in an order that never leaves a
 * slot pointing to a unit that is not on disk, and only when the records and copies that they refer
 * to are flushed:
 *
 * <pre>
 * {@link #prepareFlush}   copies the changed pages of the wheel             timer thread
 * {@link #flush}          writes timer log, then wheel, then timercheck     checkpoint thread
 * </pre>
 *
 * <p>After a crash, timers that were not flushed are taken in again from the timer topic. A wheel
 * that does not fit {@code timercheck} is rebuilt from the timer log. Where the timer log is
 * damaged it is cut off, and the timers behind are taken in again. Which of them are delivered is
 * known from {@link Delivered} and from the copies in the log.
 *
 * <p>A replica delivers nothing. It empties the slots as its master does; see {@link #follow}.
 *
 * <p>Threads: confined to the timer thread, except {@link #flush} and {@link #count}.
 *
 * <p>Errors: {@link #add} throws if the disk is full or broken; the timer was not added. {@link
 * #load} and {@link #prepareFlush} throw if the files are damaged; opening them again repairs them.
 */
public final class TimerStore implements AutoCloseable {

    private static final Logger logger = LoggerFactory.getLogger(TimerStore.class);

    /** There is no timer. */
    public static final long NONE = TimerWheel.NONE;

    /** Growth of the CommitLog after which the files are flushed even without a change. */
    private static final long LOG_BETWEEN_FLUSHES = 64 << 20;

    /** The same while a timer waits: only then does a start search that part for copies. */
    private static final long SEARCHED_LOG_BETWEEN_FLUSHES = 64 << 10;

    private final StoreFiles files;
    private final WheelFile wheelFile;
    private final AtomicFile checkFile;
    private final TimerLog log;
    private final TimerWheel wheel;
    private final OldestTimers oldest;
    private final Clock clock;
    private final TimerUnit unit = new TimerUnit();

    // confined to the timer thread
    private DueTimers due = new DueTimers(); // of the second that is being delivered
    private DueTimers ahead = new DueTimers(); // of a later second
    private final Map<Long, DueTimers> interrupted = new HashMap<>(); // the clock was set back
    private boolean hasFiles;
    private TimerCheck check = TimerCheck.NONE; // as read, or as last prepared
    private long second; // all slots before it are empty
    private long queueOffset; // of the next timer to take in
    private long writtenBelow; // end of the timer topic when the files were opened
    private volatile Delivered delivered = Delivered.NOTHING; // any thread reads
    private long takenInBelow; // physical offset behind the last timer that was taken in
    private long unsettledUntil; // up to here, slots don't tell which timers are delivered
    private boolean isWheelFileOutdated; // as a whole
    private long oldestUnit; // that waited when the last but one flush was prepared

    private final ReentrantLock flushing = new ReentrantLock(); // for writing the timer files
    private volatile Flush prepared; // null: the last one is on disk
    private volatile boolean hasFlushFailed; // written by: checkpoint

    /** What is to be written next. */
    private record Flush(
            TimerCheck check,
            List<StoreFile> logFiles,
            List<TimerWheel.Page> pages,
            boolean isWholeWheel) {}

    private TimerStore(
            StoreFiles files,
            StoreLayout layout,
            TimerConfig config,
            Clock clock,
            WheelFile wheelFile) {
        this.files = files;
        this.clock = clock;
        this.wheelFile = wheelFile;
        this.checkFile = new AtomicFile(files, layout.timerCheckFile());
        this.log = new TimerLog(files, layout.timerLogDir(), config.logFileBytes());
        this.wheel = new TimerWheel(config.slots());
        this.oldest = new OldestTimers(log, wheel);
    }

    // ---- opening

    /**
     * Opens the files; without any, nothing is created.
     *
     * @param logEnd end of the CommitLog, which is flushed
     * @param newestCopyMillis no copy in it is newer
     * @param queueEnd end offset of the timer topic
     * @param queueOffsetAt queue offset of the record at a physical offset, negative if there is no
     *     such record
     */
    public static TimerStore open(
            StoreFiles files,
            StoreLayout layout,
            TimerConfig config,
            Clock clock,
            WheelFile wheelFile,
            long logEnd,
            long newestCopyMillis,
            long queueEnd,
            LongUnaryOperator queueOffsetAt)
            throws IOException {
        TimerStore store = new TimerStore(files, layout, config, clock, wheelFile);
        store.second = clock.millis() / 1000;
        store.unsettledUntil = Math.max(store.second, newestCopyMillis / 1000);
        store.writtenBelow = queueEnd;
        return store.loaded(logEnd, queueOffsetAt);
    }

    /** Opens the files of a replica, whose own clock says nothing about deliveries. */
    static TimerStore openToFollow(
            StoreFiles files,
            StoreLayout layout,
            TimerConfig config,
            Clock clock,
            WheelFile wheelFile,
            long logEnd,
            LongUnaryOperator queueOffsetAt)
            throws IOException {
        return new TimerStore(files, layout, config, clock, wheelFile)
                .loaded(logEnd, queueOffsetAt);
    }

    private TimerStore loaded(long logEnd, LongUnaryOperator queueOffsetAt) throws IOException {
        try {
            load(logEnd, queueOffsetAt);
            return this;
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private void load(long logEnd, LongUnaryOperator queueOffsetAt) throws IOException {
        log.open();
        hasFiles =
                log.end() > 0
                        || wheelFile.exists()
                        || files.exists(checkFile.path())
                        || files.exists(checkFile.backupPath());
        if (!hasFiles) {
            return;
        }
        Optional<TimerCheck> found = readCheck(logEnd);
        check = found.orElse(TimerCheck.NONE);
        second = found.map(TimerCheck::second).orElse(second);
        queueOffset = check.queueOffset();
        unsettledUntil = Math.max(unsettledUntil, check.unsettledUntil());
        delivered = check.isOurs() ? check.delivered() : check.delivered().withCopiesFrom(logEnd);
        takenInBelow = check.takenInBelow();
        if (!check.hasWheel() || !loadWheel()) {
            link(logEnd, queueOffsetAt);
        }
    }

    private Optional<TimerCheck> readCheck(long logEnd) throws IOException {
        try {
            return TimerCheck.read(checkFile, logEnd);
        } catch (AccessDeniedException e) {
            throw e;
        } catch (IOException e) {
            logger.warn("progress of the timers is lost, delivered ones may come again", e);
            checkFile.moveAway();
            return Optional.empty();
        }
    }

    /** Loads the wheel as it was flushed; false if the files don't fit each other. */
    private boolean loadWheel() throws IOException {
        boolean hasUnits =
                log.firstPosition() <= check.oldestUnit()
                        && log.isWhole()
                        && check.logEnd() <= log.end();
        if (!hasUnits || !wheelFile.exists() || !wheelFile.load(wheel, check.wheelChecksum())) {
            return false;
        }
        log.truncate(check.logEnd());
        return true;
    }

    /**
     * Rebuilds the wheel from the timer log, up to the first damaged unit; the timers behind it are
     * taken in again. RocketMQ may have added units behind the end that it noted.
     */
    private void link(long logEnd, LongUnaryOperator queueOffsetAt) throws IOException {
        wheel.clear();
        long first = log.firstPosition();
        boolean isFileMissing = check.isOurs() && first > check.oldestUnit();
        long end = check.isOurs() ? Math.min(check.logEnd(), log.end()) : log.end();
        long at = first;
        long newestRecord = NONE;
        while (!isFileMissing
                && at < end
                && log.read(at, unit)
                && unit.recordEnd() <= logEnd
                && linkUnit(at)) {
            newestRecord = unit.physicalOffset();
            at = log.after(at);
        }
        // If no unit is lost, the timers behind the newest one were left out as delivered.
        if (!check.hasWheel() || isFileMissing || at < check.logEnd()) {
            queueOffset = newestRecord == NONE ? 0 : queueOffsetAt.applyAsLong(newestRecord) + 1;
        }
        logger.info(
                "timer wheel rebuilt from the timer log from={} to={} nextQueueOffset={}",
                first,
                at,
                queueOffset);
        log.endAt(at);
        isWheelFileOutdated = true;
        prepareFlush(logEnd);
        flush(logEnd);
        log.truncate(at); // last: until here the old files still fit each other
    }

    private boolean linkUnit(long position) {
        long due = unit.dueSecond();
        takenInBelow = Math.max(takenInBelow, unit.recordEnd());
        boolean isDelivered =
                check.isOurs() ? delivered.contains(unit.physicalOffset(), due) : due < second;
        if (isDelivered) {
            return true;
        }
        if (unit.previous() == TimerLog.NONE) {
            wheel.clear(due); // the units before were delivered, then the clock was set back
        }
        boolean isNext =
                unit.previous() == wheel.last(due) || unit.previous() < log.firstPosition();
        if (isNext && wheel.isFreeFor(due)) {
            wheel.add(due, position);
            second = Math.min(second, due);
            return true;
        }
        return false;
    }

    // ---- taking timers in

    /** Queue offset of the next timer to take in; lower than before after damage. */
    public long queueOffset() {
        return queueOffset;
    }

    /**
     * Takes in the next record of the timer topic. Allocates nothing.
     *
     * @param isRolled whether it is to be put in the timer topic again at that time
     * @param isRecall whether it recalls a message that is due in the same second
     * @param isCarried whether it replaces an older record that is due in the same second
     * @param topicHash hash of the name of the topic that the message is for
     */
    public void add(
            long recordQueueOffset,
            long dueMillis,
            boolean isRolled,
            boolean isRecall,
            boolean isCarried,
            long physicalOffset,
            int recordBytes,
            int topicHash)
            throws IOException {
        long due = Math.max(1, dueMillis / 1000);
        if (!delivered.contains(physicalOffset, due)) {
            long slot = slotFor(due);
            int flags =
                    TimerUnit.MESSAGE
                            | (isRolled ? TimerUnit.ROLLED : 0)
                            | (isRecall ? TimerUnit.RECALL : 0)
                            | (isCarried ? TimerUnit.CARRIED : 0);
            unit.set(
                    flags,
                    clock.millis(),
                    slot == due ? dueMillis : slot * 1000,
                    physicalOffset,
                    recordBytes,
                    topicHash);
            wheel.add(slot, log.append(unit, wheel.last(slot)));
            if (slot < second || slot != due) {
                unsettledUntil = Math.max(unsettledUntil, Math.max(second, slot));
                second = Math.min(second, slot);
            }
            isWheelFileOutdated |= !hasFiles;
            hasFiles = true;
        }
        skip(recordQueueOffset, physicalOffset + recordBytes);
    }

    /** Leaves out a record of the timer topic that is no timer or already delivered. */
    public void skip(long recordQueueOffset, long recordEnd) {
        takenInBelow = Math.max(takenInBelow, recordEnd);
        skipTo(recordQueueOffset + 1);
    }

    /** Leaves out what is missing in the timer topic. */
    public void skipTo(long nextQueueOffset) {
        queueOffset = nextQueueOffset;
    }

    /**
     * A late timer goes to its own second, too: there the recall of a message finds it, whenever
     * they are taken in.
     */
    private long slotFor(long due) {
        long slot = due;
        while (!wheel.isFreeFor(slot)) {
            slot++; // the clock was changed by more than a week
        }
        return slot;
    }

    /** Whether all timers are taken in that were in the timer topic when the files were opened. */
    public boolean isComplete() {
        return queueOffset >= writtenBelow;
    }

    // ---- delivering

    /** The next second with timers, or {@link #NONE}. */
    public long next() {
        return wheel.next(second);
    }

    /** The next second from this one on with timers, or {@link #NONE}. */
    public long nextFrom(long from) {
        long next = wheel.next(Math.max(from, second));
        return next < from ? NONE : next;
    }

    /** Number of timers that wait. */
    public long size() {
        return wheel.size() - oldest.released();
    }

    /** Number of timers of a second that were taken in. Any thread may ask. */
    public int count(long ofSecond) {
        return wheel.count(ofSecond);
    }

    /**
     * Loads the timers of the {@link #next} second, or those that were added to it since the last
     * call. From now on, late timers are added to this second.
     *
     * @return what is left of them
     */
    public DueTimers load(long ofSecond) throws IOException {
        if (due.second() != ofSecond) {
            if (due.isBegun()) {
                interrupted.put(due.second(), due);
                due = new DueTimers();
            }
            if (interrupted.containsKey(ofSecond)) {
                due = interrupted.remove(ofSecond);
            } else if (ahead.second() == ofSecond) {
                DueTimers next = ahead;
                ahead = due;
                due = next;
            } else {
                due.begin(ofSecond);
            }
            second = Math.max(second, ofSecond);
        }
        read(ofSecond, due);
        return due;
    }

    /** Loads and sorts the timers of a later second, to have them when it begins. Cheap if done. */
    public DueTimers loadAhead(long ofSecond) throws IOException {
        if (ahead.second() != ofSecond) {
            ahead.begin(ofSecond);
            read(ofSecond, ahead);
        }
        return ahead;
    }

    /** Whether some timers of the current second are delivered, and the second is not over. */
    public boolean isWithinSecond() {
        return due.isBegun();
    }

    /** Whether no timer of a second can have been delivered, even if the clock was set back. */
    public boolean isUntouched(long ofSecond) {
        return ofSecond > Math.max(second, unsettledUntil);
    }

    /** Begins to read the timers of a second; changes nothing. */
    public SecondReader reader(long ofSecond) {
        return new SecondReader(log, wheel, ofSecond);
    }

    private void read(long ofSecond, DueTimers into) throws IOException {
        int count = wheel.count(ofSecond);
        if (count == into.loaded()) {
            return;
        }
        log.write();
        into.reserve(count);
        long newest = wheel.last(ofSecond);
        long at = newest;
        for (int i = count - 1; i >= into.loaded(); i--) {
            if (!log.read(at, unit) || unit.dueSecond() != ofSecond) {
                wheelFile.delete(); // so that opening reads the timer log
                throw new IOException("timer log is damaged at position " + at);
            }
            into.set(i, unit);
            at = unit.previous();
        }
        into.loaded(count);
    }

    /**
     * Notes that everything due before a second is delivered.
     *
     * @param logEnd the copies are below this physical offset
     */
    public void deliveredBefore(long newSecond, long logEnd) {
        if (newSecond <= second) {
            return; // this second may be delivered in part
        }
        clearBefore(newSecond);
        if (newSecond > unsettledUntil && isComplete()) {
            long recordsBelow = Math.max(takenInBelow, delivered.recordsBelow());
            delivered = new Delivered(recordsBelow, newSecond, logEnd);
        }
    }

    /**
     * Takes the progress of a master, unless it does not cover what these files count. The caller
     * takes in only the timers below {@link #delivered}: a late one would be cleared with its second.
     */
    public void follow(Delivered master) {
        if (master.recordsBelow() >= takenInBelow
                && master.second() >= delivered.second()
                && master.second() > unsettledUntil
                && !master.equals(delivered)) {
            clearBefore(master.second());
            delivered = master;
        }
    }

    private void clearBefore(long newSecond) {
        for (long s = next(); s != NONE && s < newSecond; s = wheel.next(s)) {
            wheel.clear(s);
        }
        due.begin(NONE);
        if (ahead.second() < newSecond) {
            ahead.begin(NONE);
        }
        second = newSecond;
        oldest.deliveredBefore(newSecond);
        interrupted.keySet().removeIf(over -> over < newSecond);
    }

    /**
     * Progress for RocketMQ's slaves, in their format. As old as the last flush: their log must not
     * lack copies that this counts.
     */
    public byte[] peerProgress() {
        TimerCheck saved =
                check.second() > 0
                        ? check
                        : new TimerCheck(true, second, 0, 0, 0, Delivered.NOTHING, 0, 0, 0, 0, 0);
        return saved.toPeerBytes(clock.millis());
    }

    // ---- durability

    /**
     * Prepares the next {@link #flush}, if there is something to flush and the last one is done.
     *
     * @param logEnd all records and copies that count here are below this physical offset
     * @return whether all changes are flushed or prepared
     */
    public boolean prepareFlush(long logEnd) throws IOException {
        if (hasFlushFailed) {
            throw new IOException("timers could not be flushed");
        }
        boolean hasTimers = check.oldestUnit() < check.logEnd();
        long mostLog = hasTimers ? SEARCHED_LOG_BETWEEN_FLUSHES : LOG_BETWEEN_FLUSHES;
        boolean hasChanged =
                hasFiles
                        && (wheel.hasChanged()
                                || isWheelFileOutdated
                                || queueOffset != check.queueOffset()
                                || delivered.recordsBelow()
                                        > Math.max(takenInBelow, check.delivered().recordsBelow())
                                || copiesFrom() - check.delivered().copiesFrom() > mostLog);
        if (!hasChanged || prepared != null) {
            return !hasChanged;
        }
        log.deleteBelow(
                Math.min(
                        oldestUnit,
                        check.oldestUnit())); // neither version of timercheck needs them
        log.write();
        oldestUnit = check.oldestUnit();
        List<TimerWheel.Page> pages = wheel.takeChanges();
        TimerCheck next =
                new TimerCheck(
                        true,
                        second,
                        log.end(),
                        queueOffset,
                        check.changes() + 1,
                        delivered,
                        takenInBelow,
                        logEnd,
                        unsettledUntil,
                        wheel.firstUnit(log.end()),
                        wheel.checksum());
        boolean hasNewUnits = isWheelFileOutdated || log.end() != check.logEnd();
        List<StoreFile> logFiles = hasNewUnits ? log.filesBehind(check.logEnd()) : List.of();
        prepared = new Flush(next, logFiles, pages, isWheelFileOutdated);
        isWheelFileOutdated = false;
        check = next;
        return true;
    }

    /**
     * Writes what was prepared, unless it refers to records that are not flushed yet. After an
     * error it is tried again; only if the disk may have lost something, the files must be opened
     * again.
     *
     * @param logFlushed end of the flushed log
     * @return whether nothing prepared is left
     */
    public boolean flush(long logFlushed) throws IOException {
        flushing.lock();
        try {
            Flush next = prepared;
            if (next == null) {
                return true;
            }
            if (next.check().recordsBelow() > logFlushed || hasFlushFailed) {
                return false;
            }
            write(next);
            prepared = null;
            return true;
        } finally {
            flushing.unlock();
        }
    }

    private void write(Flush next) throws IOException {
        for (StoreFile file : next.logFiles()) {
            force(file);
        }
        if (next.isWholeWheel() || !next.pages().isEmpty()) {
            wheelFile.write(wheel, next.pages(), next.isWholeWheel(), this::force);
        }
        byte[] content = next.check().toBytes(clock.millis());
        checkFile.replace(content);
        if (next.isWholeWheel()) {
            checkFile.replace(content); // the previous version does not fit the timer log
        }
    }

    private void force(StoreFile file) throws IOException {
        try {
            file.force();
        } catch (IOException e) {
            hasFlushFailed = true; // the kernel may have dropped what it could not write
            throw e;
        }
    }

    /** The timers that hold the oldest log files. */
    public OldestTimers oldest() {
        return oldest;
    }

    /** Flushes everything, on a clean stop. */
    public void finish(long logFlushed) throws IOException {
        boolean isLast;
        do {
            isLast = prepareFlush(logFlushed);
            if (!flush(logFlushed)) {
                throw new IOException("timers can't be flushed before the log");
            }
        } while (!isLast);
    }

    /** Physical offset from which a start looks for copies of timers that were not counted. */
    public long copiesFrom() {
        return delivered.copiesFrom();
    }

    /** What is delivered for sure, with the log as it is now. Any thread may ask. */
    public Delivered delivered() {
        return delivered;
    }

    /** Closes the files without flushing. No late {@link #flush} writes to them: they may be opened again. */
    @Override
    public void close() {
        flushing.lock();
        try {
            prepared = null;
            log.close();
        } finally {
            flushing.unlock();
        }
    }
}
