package io.apogeemq.broker.storage.unread;

import io.apogeemq.broker.state.JsonRowTable;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;

/**
 * The messages that hold no log file although their topic has no reader; stored in {@code config/released.json}. Without
 * a row, such a topic waits for its first group.
 *
 * <p>Threads: changed under the lock of the journal; any thread reads.
 */
final class ReleaseTable extends JsonRowTable<ReleaseTable.Release> {

    private static final String NAME = "released";

    /** The key of the row whose only offset is a physical one. No topic has this name. */
    private static final String LOG = "/log";

    /**
     * @param ends by queue id: the messages below were given up, or their group was deleted
     * @param broadcaster a group that has read the topic, and keeps its offsets elsewhere; may be empty
     */
    record Release(@Wire.Sparse List<Long> ends, @Wire.Sparse String broadcaster)
            implements BoundBody {
        static final Release NONE = new Release(List.of(), "");

        Release {
            ends = List.copyOf(ends);
        }

        long end(int queueId) {
            return queueId < ends.size() ? ends.get(queueId) : 0;
        }
    }

    ReleaseTable() {
        super(NAME, "released.json", "topics", Trait.CAN_BE_REBUILT); // without it, more is kept
    }

    @Override
    protected Release read(JsonObject row) {
        return row.as(Release.class);
    }

    Release of(String topic) {
        return rows.getOrDefault(topic, Release.NONE);
    }

    Stream<String> topicsBroadcastTo(String group) {
        return rows.keySet().stream().filter(it -> of(it).broadcaster().equals(group));
    }

    /** The physical offset below which an operator has asked for the space of the files. */
    long freeBelow() {
        return of(LOG).end(0);
    }

    StateEntry freeing(long physicalOffset) {
        return entry(LOG, new Release(List.of(Math.max(physicalOffset, freeBelow())), ""));
    }

    StateEntry releasing(String topic, List<Long> ends) {
        return entry(topic, new Release(ends, of(topic).broadcaster()));
    }

    StateEntry broadcasting(String topic, String group) {
        return entry(topic, new Release(of(topic).ends(), group));
    }

    List<StateEntry> entriesForDeleted(String topic) {
        return rows.containsKey(topic) ? List.of(StateEntry.removal(NAME, topic)) : List.of();
    }

    private static StateEntry entry(String key, Release row) {
        return new StateEntry(NAME, key, row.toJson());
    }
}
