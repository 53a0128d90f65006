package io.apogeemq.broker.pull;

import java.util.ArrayList;
import java.util.List;

/**
 * The pulls that wait at the end of one queue, or the held pulls of one group.
 *
 * <p>Threads: guarded by its own monitor, which is held for a few instructions.
 */
final class WaitList {
    private static final List<ParkedPull> NONE = List.of();

    private final List<ParkedPull> waiting = new ArrayList<>(2); // guarded by this

    synchronized void add(ParkedPull parked) {
        waiting.add(parked);
    }

    /** Removes the pull if it is still listed. */
    synchronized void remove(ParkedPull parked) {
        for (int i = 0; i < waiting.size(); i++) {
            if (waiting.get(i) == parked) {
                removeAt(i);
                return;
            }
        }
    }

    /** Removes the pulls that may want the message. */
    synchronized List<ParkedPull> takeWokenBy(long queueOffset, long tagsCode) {
        List<ParkedPull> woken = NONE;
        for (int i = waiting.size() - 1; i >= 0; i--) {
            ParkedPull parked = waiting.get(i);
            if (parked.isWokenBy(queueOffset, tagsCode)) {
                if (woken == NONE) {
                    woken = new ArrayList<>(waiting.size());
                }
                woken.add(parked);
                removeAt(i);
            }
        }
        return woken;
    }

    /** The pulls of a group; they stay listed. */
    synchronized List<ParkedPull> ofGroup(String group) {
        return waiting.stream()
                .filter(parked -> parked.pull().header().consumerGroup().equals(group))
                .toList();
    }

    /** Removes all pulls. */
    synchronized List<ParkedPull> takeAll() {
        List<ParkedPull> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }

    private void removeAt(int index) {
        int last = waiting.size() - 1;
        waiting.set(index, waiting.get(last));
        waiting.remove(last);
    }
}
