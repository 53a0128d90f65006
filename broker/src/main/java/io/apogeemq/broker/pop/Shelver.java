package io.apogeemq.broker.pop;

import io.apogeemq.broker.pop.Leases.State;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.store.MessageStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves leases between the heap and the {@link Shelf} of their queue. A lease comes back when it is due, when a receipt
 * names it, and when another message has its key.
 *
 * <p>Threads: {@link #shelve}, {@link #write} and {@link #fetchDue} run on the thread {@code pop}; the others on any. No queue is
 * locked while the log is read or written. Its monitor keeps leases from being shelved while shelves are emptied.
 */
final class Shelver {
    private static final Logger log = LoggerFactory.getLogger(Shelver.class);
    private static final String TABLE = "pop-shelf";

    /** A lease that ends so soon is not worth shelving. */
    private static final long SOON_MILLIS = 5000;

    /** So many leases come back ahead of their need, which saves reading their page for each. */
    private static final int READ_AHEAD = 16;

    /** So many due or ready leases of a queue are enough to work on. */
    private static final int SUPPLY = 512;

    /** So many leases of a topic may return to the heap at once, each at this price. */
    private static final int MAX_RETURNING = 100_000;

    private static final int RETURNING_BYTES = 400;

    private final StateJournal journal;
    private final MessageStore store;
    private final Clock clock;
    private final LogThrottle losses;

    Shelver(StateJournal journal, MessageStore store, Clock clock) {
        this.journal = journal;
        this.store = store;
        this.clock = clock;
        this.losses = new LogThrottle(Duration.ofMinutes(1), clock);
    }

    /** Shelves what waits in a queue. Smaller pages join in, so that a trickle does not make many. */
    synchronized void shelve(PopQueue queue) {
        boolean isPilingUp = queue.shelving().putOffInHeap() > 4 * SUPPLY;
        long dueAfter = isPilingUp ? 0 : clock.millis() + SOON_MILLIS;
        int count = queue.shelving().shelvable(dueAfter).size();
        if (count < Shelf.MIN_LEASES) {
            return;
        }
        List<ShelfPage> pages = queue.shelving().pages(it -> !it.isReady());
        for (int i = pages.size() - 1; i >= 0; i--) {
            if (pages.get(i).count() <= Math.min(count, ShelfPage.MAX_LEASES - count)) {
                count += pages.get(i).count();
                fetch(queue, pages.get(i), any -> true, true);
            }
        }
        queue.shelving().shelve(dueAfter);
    }

    /** Appends the content of new pages. It stays in the heap while the log is full, or has not confirmed it. */
    void write(PopQueue queue) {
        for (ShelfPage page : queue.shelving().pages(it -> it.content().length > 0)) {
            if (page.physicalOffset() == ShelfPage.UNWRITTEN) {
                OptionalLong at =
                        journal.deposit(new StateEntry(TABLE, key(queue, page), page.content()));
                if (at.isEmpty()) {
                    return;
                }
                queue.shelving().changePage(page, it -> it.writtenAt(at.getAsLong()));
            } else if (page.physicalOffset() < store.confirmed().value()) {
                queue.shelving().changePage(page, ShelfPage::dropContent);
            }
        }
    }

    /** Brings back the next leases whose time is over, and returns whether there were any. */
    boolean fetchDue(PopQueue queue, BooleanSupplier hasRoom) {
        long now = clock.millis();
        var due = new Due(now);
        List<ShelfPage> pages = new ArrayList<>(queue.shelving().pages(it -> it.due() <= now));
        if (pages.isEmpty() || isSupplied(queue.shelving(), hasRoom.getAsBoolean())) {
            return false;
        }
        forgetDeleted(queue);
        pages.sort(Comparator.comparingLong(ShelfPage::due));
        for (int i = 0; i < pages.size() && due.taken < SUPPLY; i++) {
            due.early = 0;
            fetch(queue, pages.get(i), due, true);
        }
        return due.taken > 0;
    }

    /** Without room within the limits, the leases that consumers have count as the supply. */
    private static boolean isSupplied(Shelving queue, boolean hasRoom) {
        return queue.inHeap(State.READY) + (hasRoom ? 0 : queue.inHeap(State.OUT)) >= SUPPLY;
    }

    private static final class Due implements Predicate<Shelved> {
        final long now;
        int taken;
        int early; // of one page

        Due(long now) {
            this.now = now;
        }

        @Override
        public boolean test(Shelved lease) {
            return lease.deadline() <= now || lease.state() == State.READY
                    ? taken++ < SUPPLY
                    : lease.deadline() <= now + SOON_MILLIS && early++ < READ_AHEAD;
        }
    }

    /** Brings back the lease of a message; false if its page can't be read now. */
    boolean fetch(PopQueue queue, long offset, boolean mayBlock) {
        Predicate<Shelved> isNear =
                it -> it.offset() >= offset && it.offset() <= offset + READ_AHEAD;
        return queue.shelving().pages(it -> it.has(offset)).stream()
                .allMatch(page -> fetch(queue, page, isNear, mayBlock));
    }

    /** Brings back the leases that may have one of these keys; false if a page can't be read now. */
    boolean fetchKeys(PopQueue queue, long[] keys, boolean mayBlock) {
        int[] hashes = Arrays.stream(keys).mapToInt(Long::hashCode).sorted().toArray();
        Predicate<Shelved> isAlike =
                it -> Arrays.binarySearch(hashes, Long.hashCode(it.key())) >= 0;
        List<ShelfPage> pages = queue.shelving().pages(it -> it.mayHaveAny(keys));
        return (mayBlock || pages.size() <= READ_AHEAD)
                && pages.stream().allMatch(page -> fetch(queue, page, isAlike, mayBlock));
    }

    /**
     * Takes a step that needs all leases in the heap; may block. A queue whose shelf does not fit there begins again at
     * its first shelved message.
     */
    synchronized boolean withEmptyShelves(List<PopQueue> queues, BooleanSupplier step) {
        for (PopQueue queue : queues) {
            if (queue.shelving().size() > 0 && fitsIntoHeap(queue)) {
                queue.shelving()
                        .pages(any -> true)
                        .forEach(page -> fetch(queue, page, any -> true, true));
            }
            rewind(queue);
        }
        return step.getAsBoolean();
    }

    private static boolean fitsIntoHeap(PopQueue queue) {
        long bytes = (long) queue.shelving().size() * RETURNING_BYTES;
        return queue.owner().leasesAside() <= MAX_RETURNING
                && queue.owner().payer().fits(Holding.LEASES, bytes);
    }

    private static void rewind(PopQueue queue) {
        if (queue.shelving().rewind()) {
            log.warn(
                    "messages that wait for a retry can't return to the heap, so all from the first of them come again queue={}",
                    LeaseTable.key(queue));
        }
    }

    private boolean fetch(
            PopQueue queue, ShelfPage page, Predicate<Shelved> isWanted, boolean mayBlock) {
        byte[] content = page.content();
        long at = page.physicalOffset();
        if (content.length == 0 && at != ShelfPage.UNWRITTEN && at < store.offsets().max()) {
            if (at >= store.confirmed().value() || (!mayBlock && store.mayWaitForDisk(at))) {
                return false;
            }
            content = journal.deposited(at, TABLE, key(queue, page)).orElse(content);
        }
        if (content.length == 0
                || !queue.shelving().unshelve(page, Shelved.decode(content), isWanted)) {
            replaceLost(queue, page, isWanted);
        }
        return true;
    }

    private void replaceLost(PopQueue queue, ShelfPage page, Predicate<Shelved> isWanted) {
        forgetDeleted(queue);
        if (page.count() == 0) {
            return;
        }
        if (losses.pass() != LogThrottle.SUPPRESSED) {
            log.warn(
                    "the log lacks the times of messages that wait for a retry, so they may come early page={}",
                    key(queue, page));
        }
        if (queue.ledger().isByKey() && !fitsIntoHeap(queue)) {
            rewind(queue);
        } else {
            queue.shelving().unshelveLost(page, isWanted, clock.millis());
        }
    }

    private void forgetDeleted(PopQueue queue) {
        queue.shelving().forgetBelow(store.minOffset(queue.topic(), queue.queueId()));
    }

    private static String key(PopQueue queue, ShelfPage page) {
        return LeaseTable.key(queue) + '#' + page.number();
    }
}
