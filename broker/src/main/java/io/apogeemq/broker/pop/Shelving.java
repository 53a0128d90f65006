package io.apogeemq.broker.pop;

import io.apogeemq.broker.pop.Leases.State;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * The steps by which the {@link Shelver} moves the leases of one queue. None of them reads or writes the log.
 *
 * <p>Threads: any. Each step holds the monitor of the {@link Ledger}.
 */
final class Shelving {
    private final PopQueue queue;
    private final Ledger ledger;
    private final Leases leases;

    Shelving(PopQueue queue, Ledger ledger) {
        this.queue = queue;
        this.ledger = ledger;
        this.leases = ledger.leases();
    }

    int size() {
        synchronized (ledger) {
            return ledger.shelf().size();
        }
    }

    int putOffInHeap() {
        synchronized (ledger) {
            return leases.putOff();
        }
    }

    int inHeap(State state) {
        synchronized (ledger) {
            return leases.count(state);
        }
    }

    List<ShelfPage> pages(Predicate<ShelfPage> isWanted) {
        synchronized (ledger) {
            return ledger.shelf().pages(isWanted);
        }
    }

    boolean mayHaveAny(long[] keys) {
        synchronized (ledger) {
            return !ledger.shelf().pages(it -> it.mayHaveAny(keys)).isEmpty();
        }
    }

    /** The leases that are put off beyond a time, and that no other message waits for. */
    List<Shelved> shelvable(long dueAfter) {
        synchronized (ledger) {
            ledger.follow();
            return alone(it -> leases.state(it).isPutOff() && leases.deadline(it) > dueAfter);
        }
    }

    private List<Shelved> alone(IntPredicate isWanted) {
        List<Shelved> found = new ArrayList<>();
        for (int index : leases.indexesFrom(ledger.committed()).filter(isWanted).toArray()) {
            OptionalLong key = ledger.lines().keyIfAlone(leases.offset(index));
            if (key.isPresent() && !leases.grant(index).isOrderly()) {
                found.add(Shelved.of(leases, index, key.getAsLong()));
            }
        }
        return found;
    }

    void shelve(long dueAfter) {
        synchronized (ledger) {
            shelve(shelvable(dueAfter));
        }
    }

    void shelveReady() {
        synchronized (ledger) {
            shelve(alone(it -> leases.state(it) == State.READY));
        }
    }

    private void shelve(List<Shelved> leaving) {
        ledger.shelf().add(leaving, ledger.isByKey());
        leaving.forEach(it -> ledger.remove(leases.find(it.offset())));
        leases.shrink();
        ledger.noteChange();
    }

    void changePage(ShelfPage page, Consumer<ShelfPage> change) {
        synchronized (ledger) {
            ledger.shelf().change(page, change);
            ledger.noteChange();
        }
    }

    /** Brings leases of a page back into the heap; false if this is not its content. */
    boolean unshelve(ShelfPage page, List<Shelved> content, Predicate<Shelved> isWanted) {
        synchronized (ledger) {
            List<Shelved> all = page.ownOf(content);
            if (all.size() != page.count()) {
                return false;
            }
            List<Shelved> taken = ledger.shelf().take(page, all, isWanted, ledger.isByKey());
            long withoutKey = ledger.lines().firstWithoutKey();
            leases.insert(taken);
            for (Shelved lease : taken) {
                ledger.noteDeadline(lease.deadline());
                if (withoutKey < 0 || lease.offset() < withoutKey) {
                    ledger.lines().join(leases.find(lease.offset()), lease.key());
                }
            }
            ledger.noteChange();
            if (page.isReady()) {
                queue.offer();
            }
            return true;
        }
    }

    /** The same for a page whose content is lost. If that had keys, all of it returns, and they are read as after a restart. */
    void unshelveLost(ShelfPage page, Predicate<Shelved> isWanted, long now) {
        synchronized (ledger) {
            List<Shelved> guessed =
                    Arrays.stream(page.offsets())
                            .mapToObj(it -> Shelved.guessed(it, page.due(), now))
                            .toList();
            if (ledger.isByKey()) {
                unshelve(page, guessed, any -> true);
                leases.endWaiting();
                ledger.beginLines();
                queue.offer();
            } else {
                unshelve(page, guessed, isWanted);
            }
        }
    }

    /** Has all from the first shelved message on come again; false if there is none. */
    boolean rewind() {
        synchronized (ledger) {
            ledger.follow();
            if (size() == 0) {
                return false;
            }
            ledger.rewindToShelf();
            queue.offer();
            return true;
        }
    }

    /** The messages below an offset are no longer stored. */
    void forgetBelow(long offset) {
        synchronized (ledger) {
            ledger.follow();
            if (offset > ledger.shelf().first()) {
                ledger.shelf().remove(0, offset);
                ledger.settle();
            }
        }
    }
}
