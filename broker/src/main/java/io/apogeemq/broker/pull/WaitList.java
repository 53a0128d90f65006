package io.apogeemq.broker.pull;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Requests that wait, the oldest first: the pulls at the end of one queue, the pops of one group in a topic, or
 * the held requests of one group.
 *
 * <p>Threads: guarded by its own monitor, which is held briefly.
 */
public final class WaitList {
    private static final List<ParkedPull> NONE = List.of();

    private final List<ParkedPull> waiting = new ArrayList<>(2); // guarded by this

    WaitList() {}

    /** Number of such requests in the list. */
    public synchronized int count(Predicate<Waiter> which) {
        return (int) waiting.stream().map(ParkedPull::waiter).filter(which).count();
    }

    synchronized void add(ParkedPull parked) {
        waiting.add(parked);
    }

    /** Removes the request if it is still listed. */
    synchronized void remove(ParkedPull parked) {
        waiting.remove(parked);
    }

    /** Removes the requests that may want the message; of those that would take it, only the first. */
    List<ParkedPull> takeWokenBy(String topic, int queueId, long queueOffset, long tagsCode) {
        return take(topic, queueId, true, queueOffset, tagsCode);
    }

    /** The same for any message of the queue. */
    List<ParkedPull> takeReadersOf(String topic, int queueId) {
        return take(topic, queueId, false, 0, 0);
    }

    private synchronized List<ParkedPull> take(
            String topic, int queueId, boolean isKnown, long queueOffset, long tagsCode) {
        List<ParkedPull> woken = NONE;
        boolean isTaken = false;
        int kept = 0;
        for (int i = 0; i < waiting.size(); i++) {
            ParkedPull parked = waiting.get(i);
            Waiter waiter = parked.waiter();
            if ((isTaken && waiter.takesMessage())
                    || !waiter.reads(topic, queueId)
                    || (isKnown && !waiter.wants(queueOffset, tagsCode))) {
                waiting.set(kept++, parked);
                continue;
            }
            if (woken == NONE) {
                woken = new ArrayList<>(2);
            }
            woken.add(parked);
            isTaken |= waiter.takesMessage();
        }
        while (waiting.size() > kept) {
            waiting.remove(waiting.size() - 1);
        }
        return woken;
    }

    /** The requests of a group; they stay listed. */
    synchronized List<ParkedPull> ofGroup(String group) {
        return waiting.stream().filter(parked -> parked.waiter().group().equals(group)).toList();
    }

    /** Removes all requests. */
    synchronized List<ParkedPull> takeAll() {
        List<ParkedPull> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }
}
