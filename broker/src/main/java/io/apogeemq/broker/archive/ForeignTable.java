package io.apogeemq.broker.archive;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.store.archive.ObjectIndex;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What has become of foreign objects: where the copies of their messages are, and which of them wait for their deletion.
 *
 * <p>Threads: changed under the lock of the journal; any thread reads.
 */
final class ForeignTable extends StateTable {
    private static final String NAME = "foreignObjects";
    private static final String COPIED = "copied/";
    private static final String REMOVED = "removed/";
    private static final String TIME = "time";

    /**
     * Where to look for the copies of an object's messages. It proves nothing, since a copy can be lost too.
     *
     * @param logEnd behind the copies; it tells several rounds of one object apart
     * @param logFrom with {@code logTo}, the physical offsets of the originals
     * @param from with {@code end}, the offsets by queue id between which the copies lie
     */
    record Copied(
            String object,
            long logEnd,
            String topic,
            long logFrom,
            long logTo,
            List<Long> from,
            List<Long> end)
            implements BoundBody {
        /** The same record can be in several objects. */
        boolean mayInclude(ObjectIndex other) {
            return topic.equals(other.topic())
                    && logFrom < other.logTo()
                    && other.logFrom() < logTo;
        }

        private String key() {
            return COPIED + object + '@' + logEnd;
        }

        StateEntry entry() {
            return new StateEntry(NAME, key(), toJson());
        }
    }

    /** @param sinceMillis by {@link #timeMillis} */
    record Removed(String object, long sinceMillis) implements BoundBody {
        StateEntry entry() {
            return new StateEntry(NAME, REMOVED + object, toJson());
        }

        StateEntry revocation() {
            return StateEntry.removal(NAME, REMOVED + object);
        }
    }

    private final Map<String, Copied> copied = new ConcurrentSkipListMap<>(); // by key
    private final Map<String, Removed> removed = new ConcurrentSkipListMap<>(); // by key
    private volatile long timeMillis;

    ForeignTable() {
        // Without the file, objects are kept, and messages may be copied again.
        super(NAME, NAME + ".json", Trait.CAN_BE_REBUILT);
    }

    Stream<Copied> copied() {
        return copied.values().stream();
    }

    Stream<Removed> removed() {
        return removed.values().stream();
    }

    /** For when the object is gone. */
    Stream<StateEntry> lastEntries(Removed gone) {
        return Stream.concat(
                Stream.of(gone.revocation()),
                copied().filter(it -> it.object.equals(gone.object))
                        .map(it -> StateEntry.removal(NAME, it.key())));
    }

    boolean isRemoved(String object) {
        return removed.containsKey(REMOVED + object);
    }

    /** How long masters have run while objects waited. No setting of a clock changes it. */
    long timeMillis() {
        return timeMillis;
    }

    static StateEntry timeEntry(long millis) {
        JsonBody time = out -> out.beginObject().member(TIME, millis).endObject();
        return new StateEntry(NAME, TIME, time.toJson());
    }

    @Override
    public boolean isUnused() {
        return copied.isEmpty() && removed.isEmpty();
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        for (StateEntry entry : entries) {
            if (entry.isRemoval()) {
                copied.remove(entry.key());
                removed.remove(entry.key());
            } else if (entry.key().startsWith(COPIED)) {
                copied.put(entry.key(), WireJson.read(entry.value(), Copied.class));
            } else if (entry.key().startsWith(REMOVED)) {
                removed.put(entry.key(), WireJson.read(entry.value(), Removed.class));
            } else {
                timeMillis = WireJson.object(entry.value()).requireLong(TIME);
            }
        }
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        List<Copied> allCopied = copied().toList();
        List<Removed> allRemoved = removed().toList();
        long now = timeMillis;
        return out ->
                out.objects("copied", allCopied).objects("removed", allRemoved).member(TIME, now);
    }

    @Override
    public void restore(JsonObject snapshot) {
        List<Copied> allCopied =
                snapshot.arrayOrEmpty("copied").toObjects(it -> it.as(Copied.class));
        List<Removed> allRemoved =
                snapshot.arrayOrEmpty("removed").toObjects(it -> it.as(Removed.class));
        timeMillis = snapshot.requireLong(TIME);
        copied.clear();
        removed.clear();
        allCopied.forEach(it -> copied.put(it.key(), it));
        allRemoved.forEach(it -> removed.put(REMOVED + it.object, it));
    }
}
