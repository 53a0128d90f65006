package io.apogeemq.store.light;

import io.apogeemq.store.time.Timeline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Finds light queues: by name, by prefix, and those of a parent topic that have been idle longest.
 *
 * <p>Threads: the dispatch thread changes it; any thread looks.
 */
public final class QueueDirectory {

    /** The queues of one parent topic, linked in the order of their last messages. Guarded by itself. */
    static final class Parent {
        final String name;
        private LightQueue oldest;
        private LightQueue newest;
        private int count;

        private Parent(String name) {
            this.name = name;
        }

        private synchronized void link(LightQueue queue) {
            queue.older = newest;
            queue.newer = null;
            if (newest == null) {
                oldest = queue;
            } else {
                newest.newer = queue;
            }
            newest = queue;
            count++;
        }

        private synchronized void unlink(LightQueue queue) {
            if (queue.older == null) {
                oldest = queue.newer;
            } else {
                queue.older.newer = queue.newer;
            }
            if (queue.newer == null) {
                newest = queue.older;
            } else {
                queue.newer.older = queue.older;
            }
            count--;
        }

        private synchronized void moveToEnd(LightQueue queue) {
            unlink(queue);
            link(queue);
        }

        private synchronized int count() {
            return count;
        }

        private synchronized LightQueue oldest() {
            return oldest;
        }

        private synchronized List<LightQueueState> idle(
                long sentBeforeMillis, int limit, Timeline times) {
            List<LightQueueState> found = new ArrayList<>();
            LightQueue queue = oldest;
            while (queue != null
                    && found.size() < limit
                    && queue.last.timeIn(times) < sentBeforeMillis) {
                found.add(queue.state());
                queue = queue.newer;
            }
            return found;
        }
    }

    private final ConcurrentHashMap<String, LightQueue> byName = new ConcurrentHashMap<>();
    private final ConcurrentSkipListSet<String> sorted = new ConcurrentSkipListSet<>();
    private final ConcurrentHashMap<String, Parent> parents = new ConcurrentHashMap<>();

    private volatile boolean
            keepsSorted; // from the first listing on: it would slow down each start
    private boolean isSorted; // guarded by sorted
    private boolean isRestoring; // confined to the opening thread

    QueueDirectory() {}

    public Optional<LightQueueState> find(String name) {
        return Optional.ofNullable(byName.get(name)).map(LightQueue::state);
    }

    public int count() {
        return byName.size();
    }

    public int count(String parent) {
        Parent found = parents.get(parent);
        return found == null ? 0 : found.count();
    }

    /**
     * A page of the queues whose names have a prefix, by name. The first call sorts all names.
     *
     * @param after the last name of the page before, or empty
     */
    public List<LightQueueState> list(String prefix, String after, int limit) {
        boolean isFirstPage = after.compareTo(prefix) < 0;
        sortOnce();
        return sorted.tailSet(isFirstPage ? prefix : after, isFirstPage).stream()
                .takeWhile(name -> name.startsWith(prefix))
                .map(byName::get)
                .filter(Objects::nonNull)
                .limit(limit)
                .map(LightQueue::state)
                .toList();
    }

    /** A name that is deleted meanwhile may stay in the set, and is passed over. */
    private void sortOnce() {
        synchronized (sorted) {
            if (!isSorted) {
                keepsSorted = true;
                byName.keySet().stream().sorted().forEach(sorted::add);
                isSorted = true;
            }
        }
    }

    /** Queues of a parent topic whose last message is older than a time, the longest idle first. */
    public List<LightQueueState> idle(
            String parent, long sentBeforeMillis, int limit, Timeline times) {
        Parent found = parents.get(parent);
        return found == null ? List.of() : found.idle(sentBeforeMillis, limit, times);
    }

    LightQueue findOrNull(String name) {
        return byName.get(name);
    }

    LightQueue longestIdleOrNull(String parent) {
        Parent found = parents.get(parent);
        return found == null ? null : found.oldest();
    }

    /** Weakly consistent. */
    Collection<LightQueue> all() {
        return byName.values();
    }

    /** Applies an entry, unless its queue has that one or a later one. */
    void apply(StoredEntry stored) {
        LightEntry entry = stored.entry();
        LightQueue queue = byName.get(stored.name());
        if (queue != null && queue.last.position >= entry.position) {
            return;
        }
        if (queue != null && !entry.isDeletion() && queue.last.createdAt == entry.createdAt) {
            queue.last = entry;
            if (!isRestoring) {
                queue.parent.moveToEnd(queue);
            }
            return;
        }
        if (queue != null) {
            remove(queue);
        }
        if (!entry.isDeletion()) {
            Parent parent = parents.computeIfAbsent(stored.parent(), Parent::new);
            queue = new LightQueue(stored.name(), parent, entry);
            if (!isRestoring) {
                parent.link(queue);
            }
            byName.put(queue.name, queue);
            if (keepsSorted) {
                sorted.add(queue.name);
            }
        }
    }

    private void remove(LightQueue queue) {
        byName.remove(queue.name);
        sorted.remove(queue.name);
        if (isRestoring) {
            return;
        }
        queue.parent.unlink(queue);
        if (queue.parent.count() == 0) {
            parents.remove(queue.parent.name);
        }
    }

    /** Empties it. Until {@link #endRestoring}, entries may be applied in any order of queues. */
    void beginRestoring() {
        isRestoring = true;
        byName.clear();
        parents.clear();
    }

    /** Links the queues in the order of their last messages. */
    void endRestoring() {
        isRestoring = false;
        // The key is copied, or each comparison would miss the cache twice more.
        record Keyed(long physicalOffset, LightQueue queue) {}
        List<Keyed> queues = new ArrayList<>(byName.size());
        byName.values().forEach(queue -> queues.add(new Keyed(queue.last.physicalOffset, queue)));
        queues.sort(Comparator.comparingLong(Keyed::physicalOffset));
        queues.forEach(keyed -> keyed.queue().parent.link(keyed.queue()));
        parents.values().removeIf(parent -> parent.count() == 0);
    }
}
