package io.apogeemq.broker.state;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.store.MessageStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * A table with its file, and how far each of the two is in the log. The file has RocketMQ's format and one more member, the
 * <em>stamp</em>: the physical offset where its replay begins.
 *
 * <p>Threads: guarded by the lock of the journal, except for {@link #write}.
 */
final class TableFile {
    private static final String STAMP = StateJournal.STAMP;
    private static final long NONE = Long.MAX_VALUE;
    private static final long SMALL_TABLE_ROWS = 10_000;

    /** Each change lies elsewhere in the log, so reading it costs as much as writing so many rows. */
    private static final int ROWS_PER_CHANGE = 100;

    private static final long SHORT_REPLAY_ROWS = 20L * ROWS_PER_CHANGE;

    private static final int SMALL_FILE_BYTES = 64 << 10;
    private static final int BYTES_PER_ROW = 16;

    /** A larger file gets its changes after so many rounds, which is a minute by default. */
    private static final int MOST_ROUNDS = 12;

    /** The content at one moment; a later one has a higher revision or stamp. */
    record Snapshot(Consumer<JsonOut> members, long stamp, long revision, boolean isUnused)
            implements JsonBody {
        @Override
        public void write(JsonOut out) {
            members.accept(out.beginObject());
            out.member(STAMP, stamp).endObject();
        }
    }

    private final StateTable table;
    private final MessageStore store;
    private final JsonTable<Long> file;
    private final ReentrantLock writeLock = new ReentrantLock();
    private StateReader reader;
    private long appliedBelow;
    private long aheadTo; // the content has all changes up to there already
    private long revision;
    private long localRevision; // of the last change that no replay brings back
    private long replayCost; // of the journal behind the file, in rows
    private int roundsWaited;
    private long firstUnsaved = NONE; // physical offset
    private volatile boolean isAbsent; // an unused table has no file; written under writeLock
    private volatile long savedRevision; // written under writeLock
    private volatile long savedStamp; // the same

    TableFile(StateTable table, MessageStore store, Path configDir) {
        this.table = table;
        this.store = store;
        this.file =
                new JsonTable<>(
                        store.smallFiles(), configDir.resolve(table.fileName()), this::restore);
    }

    StateTable table() {
        return table;
    }

    private long restore(JsonObject snapshot) {
        long stamp = snapshot.longOr(STAMP, NONE);
        table.restore(snapshot);
        return stamp;
    }

    /**
     * Reads the file, and replays the rest.
     *
     * @param ownLogEnd a file without a stamp, or with one beyond this offset, counts as written there
     * @param oldestStamp of the files read so far. None has passed a record of a table that has no file yet
     * @return where the replay began; 2^63-1 if that is further back than other tables need to go
     */
    long load(long ownLogEnd, long oldestStamp) {
        Optional<Long> read = table.canBeRebuilt() ? file.loadIfReadable() : file.load();
        isAbsent = read.isEmpty() && table.isUnused();
        if (isAbsent && table.mayHaveHadFile()) {
            continueAt(0);
            isAbsent = false; // with a file, the next start need not look again
            changed();
            table.loaded(false);
            return NONE;
        }
        long stamp = read.orElse(isAbsent ? Math.min(oldestStamp, ownLogEnd) : NONE);
        savedStamp = Math.min(stamp, ownLogEnd);
        if (stamp > ownLogEnd || !(file.wasNewest() || isAbsent)) {
            changed();
        }
        continueAt(savedStamp);
        table.loaded(file.wasNewest());
        return table.rows() > SMALL_TABLE_ROWS ? NONE : savedStamp;
    }

    /** Whether the table has never had content, and so has no file. */
    boolean isAbsent() {
        return isAbsent;
    }

    /** Takes the snapshot of a master, whose log this broker has up to the stamp. */
    void install(JsonObject snapshot) {
        reader.read(snapshot.requireLong(STAMP), this::apply); // these overrule local changes
        changed();
        stopRunningAhead();
        continueAt(restore(snapshot));
    }

    /** Takes the snapshot of a master before the log has come, and skips the older changes. */
    void runAhead(JsonObject snapshot) {
        long stamp = snapshot.requireLong(STAMP);
        restore(snapshot);
        aheadTo = stamp;
    }

    void stopRunningAhead() {
        aheadTo = 0;
    }

    private void continueAt(long stamp) {
        appliedBelow = stamp;
        reader = new StateReader(store, stamp, new StateRecords(table.name()));
        replay();
    }

    /** Applies what has arrived; false if nothing has. */
    boolean replay() {
        boolean hasMore = reader.hasMore();
        if (hasMore) {
            reader.read(NONE, this::apply);
        }
        return hasMore;
    }

    /** Applies this table's part of a change. */
    void apply(List<StateEntry> entries, long startOffset, long endOffset) {
        passed(ROWS_PER_CHANGE + entries.size());
        appliedBelow = endOffset;
        List<StateEntry> own = new ArrayList<>();
        for (StateEntry entry : entries) {
            if (entry.table().equals(table.name())) {
                own.add(entry);
            }
        }
        if (!own.isEmpty() && endOffset > aheadTo) {
            changedAt(startOffset);
            table.apply(own, endOffset);
        }
    }

    /** The table has changed by the record at a physical offset. */
    void changedAt(long startOffset) {
        firstUnsaved = Math.min(oldestUnsaved(), startOffset);
        revision++;
    }

    /** The table has changed without a record. */
    void changed() {
        localRevision = revision + 1;
        changedAt(NONE);
    }

    /** The journal has grown by so many entries. */
    void passed(int entries) {
        replayCost += entries;
    }

    /** See {@link StateTable#rows}. */
    private boolean isWorthWriting() {
        return isAbsent
                || savedRevision < localRevision
                || table.rows() - SMALL_TABLE_ROWS <= replayCost;
    }

    private boolean isCheaperThanReplay() {
        return file.bytes() - SMALL_FILE_BYTES <= replayCost * BYTES_PER_ROW;
    }

    /**
     * Counts a periodic round; returns whether it should write the changes.
     *
     * @param isRecording whether the log takes batches; if not, only the file can keep local changes
     */
    boolean endRound(boolean isRecording) {
        if (!isRecording && savedRevision < localRevision) {
            return true;
        }
        return isChanged()
                && isWorthWriting()
                && (++roundsWaited >= MOST_ROUNDS || isCheaperThanReplay());
    }

    /** Whether its changes are quickly written, or no replay would bring them back. */
    boolean isUrgent() {
        return isChanged() && (savedRevision < localRevision || file.bytes() <= SMALL_FILE_BYTES);
    }

    boolean isWorthStamping() {
        return isStampBehind() && isWorthWriting() && isCheaperThanReplay();
    }

    boolean hasLongReplay() {
        return replayCost > SHORT_REPLAY_ROWS && isWorthStamping();
    }

    void written() {
        replayCost = 0;
        roundsWaited = 0;
    }

    boolean isChanged() {
        return revision != savedRevision;
    }

    /** Whether a start would read records that are known to be applied. */
    boolean isStampBehind() {
        return savedStamp < appliedBelow;
    }

    /** No applied record below this physical offset is missing in the file. */
    long oldestUnsaved() {
        return isChanged() && isStampBehind() ? Math.max(firstUnsaved, savedStamp) : NONE;
    }

    long firstUnread() {
        return reader.firstUnread();
    }

    Snapshot snapshot() {
        return new Snapshot(table.snapshot(), appliedBelow, revision, table.isUnused());
    }

    /** Replaces the file, unless another thread has written a later snapshot. */
    void write(Snapshot snapshot) {
        writeLock.lock();
        try {
            if (snapshot.revision > savedRevision
                    || snapshot.revision == savedRevision && snapshot.stamp > savedStamp) {
                if (!isAbsent || !snapshot.isUnused) {
                    file.write(snapshot);
                    isAbsent = false;
                }
                savedStamp = snapshot.stamp;
                savedRevision = snapshot.revision;
            }
        } finally {
            writeLock.unlock();
        }
    }
}
