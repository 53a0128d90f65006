package io.apogeemq.store.append;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether the store accepts messages. There are three independent reasons to refuse them:
 *
 * <pre>
 * reason          from       to          refuses
 *   for good      failStop   -           everything; also after close
 *   not master    follow     lead        messages and copies; the log grows by the master's bytes
 *   no space      pause      resume      messages; when there is none left, also copies and growth, but see lend
 * </pre>
 *
 * After a failed flush it never reopens, because the content of the disk is unknown.
 *
 * <p>Threads: safe for any thread.
 */
public final class WriteGate {

    private static final Logger log = LoggerFactory.getLogger(WriteGate.class);

    /**
     * Why messages are refused.
     *
     * @param isFinal whether that lasts until the store is reopened
     * @param isClosedToCopies whether copies of stored messages are refused as well
     */
    public record Closed(
            RefusalReason reason, String detail, boolean isFinal, boolean isClosedToCopies) {}

    /** A step that takes space from the disk. */
    @FunctionalInterface
    public interface Growth {
        void run() throws IOException;
    }

    /** The reasons that hold now; null: does not. */
    private record State(Closed forGood, Closed notMaster, Closed noSpace) {
        static final State OPEN = new State(null, null, null);

        Closed why() {
            if (forGood != null) {
                return forGood;
            }
            return notMaster != null ? notMaster : noSpace;
        }

        boolean hasSpaceForCopies() {
            return forGood == null && (noSpace == null || !noSpace.isClosedToCopies());
        }
    }

    private final AtomicReference<State> state = new AtomicReference<>(State.OPEN);
    private final ReadWriteLock growth = new ReentrantReadWriteLock(); // read: the log grows
    private volatile long lentBelow; // written by: retention
    private volatile boolean isAjar; // the same

    public boolean isOpen() {
        State now = state.get();
        return now.why() == null || (isAjar && now.notMaster() == null && now.hasSpaceForCopies());
    }

    /** Leaves the refusals of a pause to the store's user, which lets some senders pass. {@link #closed} still has the reason. */
    public void leaveAjar(boolean ajar) {
        isAjar = ajar;
    }

    /**
     * Whether copies of stored messages are accepted. They free space in the end: a log file can't
     * be deleted while a message in it waits for its delivery.
     */
    public boolean isOpenToCopies() {
        State now = state.get();
        return now.notMaster() == null && now.hasSpaceForCopies();
    }

    /** Whether a copy that ends at this physical offset is accepted. */
    public boolean acceptsCopy(long endOffset) {
        return isOpenToCopies() || (endOffset <= lentBelow && isLending());
    }

    /** Accepts copies up to a physical offset even if a pause refuses them; 0 ends that. */
    public void lend(long physicalOffset) {
        lentBelow = physicalOffset;
    }

    private boolean isLending() {
        return lentBelow > 0 && isSound() && !isFollowing();
    }

    /** Whether the log may take blocks before it needs them. */
    public boolean hasSpace() {
        State now = state.get();
        return now.forGood() == null && now.noSpace() == null;
    }

    /** Whether all accepted messages can be kept: not closed for good. */
    public boolean isSound() {
        return state.get().forGood() == null;
    }

    /** Why messages are refused; empty when the gate is open. */
    public Optional<Closed> closed() {
        return Optional.ofNullable(state.get().why());
    }

    /** Refuses messages and copies until {@link #lead}: they belong to the master. */
    public void follow() {
        Closed why =
                new Closed(
                        RefusalReason.NOT_MASTER,
                        "this broker is a replica: send to the master",
                        false,
                        true);
        state.updateAndGet(now -> new State(now.forGood(), why, now.noSpace()));
    }

    /** Ends {@link #follow}. */
    public void lead() {
        state.updateAndGet(now -> new State(now.forGood(), null, now.noSpace()));
    }

    /** Whether the log grows by a master's bytes. */
    public boolean isFollowing() {
        return state.get().notMaster() != null;
    }

    /** Refuses messages until {@link #resume}; another pause replaces this one. */
    public void pause(RefusalReason reason, String detail, boolean refusesCopies) {
        Closed why = new Closed(reason, detail, false, refusesCopies);
        state.updateAndGet(now -> new State(now.forGood(), now.notMaster(), why));
    }

    /** Ends {@link #pause}. */
    public void resume() {
        state.updateAndGet(now -> new State(now.forGood(), now.notMaster(), null));
    }

    /**
     * Runs a step that takes space from the disk, unless there is none or the gate is closed for
     * good.
     *
     * @return whether it ran
     */
    public boolean grow(Growth step) throws IOException {
        growth.readLock().lock();
        try {
            if (!state.get().hasSpaceForCopies() && !isLending()) {
                return false;
            }
            step.run();
            return true;
        } finally {
            growth.readLock().unlock();
        }
    }

    /** Waits for all steps that began while the gate was open. */
    public void awaitGrowth() {
        growth.writeLock().lock();
        growth.writeLock().unlock();
    }

    /** Stops all writes because durability can't be guaranteed any more. The first cause wins. */
    public void failStop(String what, Throwable cause) {
        if (closeForGood(RefusalReason.FAIL_STOP, what + ": " + cause)) {
            log.error(
                    "store refuses all messages, check the disk and restart the broker"
                            + " reason={}",
                    what,
                    cause);
        }
    }

    /** Stops all writes because the store is being closed. */
    public void close() {
        closeForGood(RefusalReason.CLOSED, "the store is closed or closing");
    }

    private boolean closeForGood(RefusalReason reason, String detail) {
        Closed why = new Closed(reason, detail, true, true);
        State before =
                state.getAndUpdate(
                        now ->
                                now.forGood() != null
                                        ? now
                                        : new State(why, now.notMaster(), now.noSpace()));
        return before.forGood() == null;
    }
}
