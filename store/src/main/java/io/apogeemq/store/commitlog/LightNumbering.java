package io.apogeemq.store.commitlog;

import java.util.Iterator;
import java.util.LinkedHashMap;

/**
 * The next offsets of light queues. It keeps only those that the dispatch has not reached yet, and asks
 * the dispatched queues for the others. So a million queues are not in memory twice.
 *
 * <p>Threads: guarded by the append lock.
 */
public final class LightNumbering {

    /** What the newest record of a light queue tells. */
    public record Newest(String parent, long nextOffset, long storeTimestamp) {}

    /** The light queues as far as they are dispatched. Its methods take no lock and read no file. */
    public interface Dispatched {
        /** It has the effect of all records below this physical offset. */
        long acceptedBelow();

        int count();

        Newest newestOrNull(String name);
    }

    /** @param newest null if the record deletes the queue */
    private record Pending(long physicalOffset, Newest newest, boolean isNew) {}

    /** In place of a physical offset. */
    private static final long RESERVED = Long.MAX_VALUE;

    private final Dispatched dispatched;
    private final LinkedHashMap<String, Pending> pending = new LinkedHashMap<>(); // in log order
    private int newQueues;

    LightNumbering(Dispatched dispatched) {
        this.dispatched = dispatched;
    }

    /** Forgets what is dispatched by now. Call it before the others: a parent's deletion has no record. */
    void catchUp() {
        long below = dispatched.acceptedBelow();
        for (Iterator<Pending> oldest = pending.values().iterator(); oldest.hasNext(); ) {
            Pending next = oldest.next();
            if (next.physicalOffset() >= below) {
                return;
            }
            newQueues -= next.isNew() ? 1 : 0;
            oldest.remove();
        }
    }

    Newest newestOrNull(String name) {
        Pending known = pending.get(name);
        return known == null ? dispatched.newestOrNull(name) : known.newest();
    }

    /** Number of queues. One that is being dispatched may count twice. */
    int count() {
        return dispatched.count() + newQueues;
    }

    /** @param newest null if the record deletes the queue */
    void appended(String name, long physicalOffset, Newest newest) {
        Pending before = pending.remove(name);
        boolean isNew = newest != null && dispatched.newestOrNull(name) == null;
        newQueues += (isNew ? 1 : 0) - (before != null && before.isNew() ? 1 : 0);
        pending.put(name, new Pending(physicalOffset, newest, isNew));
    }

    /** Notes the place of a record. */
    void placed(String name, long queueOffset, String topic, long physicalOffset, long time) {
        Newest before = newestOrNull(name);
        boolean goesOn = before != null && queueOffset >= before.nextOffset();
        String parent = goesOn ? before.parent() : LightQueues.parentOf(name, topic);
        appended(name, physicalOffset, new Newest(parent, queueOffset + 1, time));
    }

    /** Keeps appenders from a place; false if a record of its queue waits for the dispatch. */
    boolean reserve(LightQueues.Place place, String topic, long time) {
        catchUp();
        if (pending.containsKey(place.queue())) {
            return false;
        }
        placed(place.queue(), place.queueOffset(), topic, RESERVED, time);
        return true;
    }

    void release(String name) {
        Pending known = pending.get(name);
        if (known != null && known.physicalOffset() == RESERVED) {
            newQueues -= known.isNew() ? 1 : 0;
            pending.remove(name);
        }
    }

    /** Takes over the places and deletions of a master's record. */
    void received(RecordScanner record, String topic) {
        catchUp();
        long at = record.physicalOffset();
        for (LightQueues.Place place : LightQueues.of(record)) {
            placed(place.queue(), place.queueOffset(), topic, at, record.storeTimestamp());
        }
        LightQueues.deletedBy(record).forEach(name -> appended(name, at, null));
    }
}
