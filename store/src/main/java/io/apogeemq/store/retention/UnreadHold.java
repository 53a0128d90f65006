package io.apogeemq.store.retention;

import io.apogeemq.store.file.LogHolders;
import io.apogeemq.store.file.Neighbours;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Keeps unexpired log files that somebody has yet to read. Only the store's user knows who reads, so every file is held
 * until a master has named its {@link Readers}.
 *
 * <p>Threads: public methods from any; the others on the thread {@code retention}, which also calls the readers.
 */
public final class UnreadHold {

    /** What the store's user knows and does. */
    public interface Readers {

        /** May read the disk. */
        Unread look();

        /** Follows each check of the disk; empty while the disk is below its limit. */
        void onCheck(Optional<Shortage> shortage);
    }

    /** @param from physical offset of the oldest message that somebody may wait for */
    public record Unread(long from, LogHolders ofOldestFile) {
        public static final Unread UNKNOWN = new Unread(0, LogHolders.NONE);
    }

    /**
     * A disk is above the limit from which read files go.
     *
     * @param roomBytes until all sends are refused
     * @param isHeld whether this store has no file that could go
     * @param heldBytes the size of its log, if that is held and a large part of the logs on the disk; else 0
     * @param holders of all logs on the disk
     */
    public record Shortage(
            DiskUsage disk, long roomBytes, boolean isHeld, long heldBytes, LogHolders holders) {}

    private final Neighbours neighbours;
    private volatile Readers readers; // null unless a master has named them
    private volatile LongSupplier givenUpBelow = () -> 0;
    private volatile LogHolders holders = LogHolders.NONE;

    UnreadHold(Neighbours neighbours) {
        this.neighbours = neighbours;
    }

    /** For a master, once it knows the progress of all groups. */
    public void ask(Readers ofMaster) {
        readers = ofMaster;
    }

    /** Holds every file again. */
    public void askNobody() {
        readers = null;
    }

    /** Deletes the files below a physical offset as soon as nobody holds them, however much room the disk has. */
    public void freeBelow(LongSupplier physicalOffset) {
        givenUpBelow = physicalOffset;
    }

    /** As of the last check. Nobody is named while the disk has room. */
    public LogHolders holders() {
        return holders;
    }

    /** Tells the other stores on the disk. A replica passes on what its master has found. */
    public void heldBy(LogHolders found) {
        holders = found;
        neighbours.publishHolders(found);
    }

    void forget() {
        askNobody();
        givenUpBelow = () -> 0;
        heldBy(LogHolders.NONE);
    }

    long givenUpBelow() {
        return givenUpBelow.getAsLong();
    }

    /** {@link Unread#from} on a master; 0 unless it is needed. */
    long from(boolean isNeeded) {
        Readers known = readers;
        Unread found = isNeeded && known != null ? known.look() : Unread.UNKNOWN;
        heldBy(found.ofOldestFile());
        return found.from();
    }

    void report(Optional<Shortage> shortage) {
        Readers known = readers;
        if (known != null) {
            known.onCheck(shortage);
        }
    }
}
