package io.apogeemq.broker.group;

import io.apogeemq.broker.state.JsonRowTable;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The consumers that were connected last; stored in {@code config/lastConsumers.json}. An entry has the key
 * group@clientId, and that consumer's part of its heartbeat as JSON.
 *
 * <p>Threads: guarded by the lock of the journal.
 */
final class MemberTable extends JsonRowTable<ConsumerData> {
    static final String NAME = "last-consumers";

    private final StateJournal journal;
    private Runnable onTick = () -> {};

    MemberTable(StateJournal journal) {
        // Heartbeats rebuild it.
        super(NAME, "lastConsumers.json", "consumers", Trait.CAN_BE_REBUILT);
        this.journal = journal;
    }

    static String key(String group, String clientId) {
        return group + '@' + clientId;
    }

    /** The rows by group and client id. */
    Map<String, Map<String, ConsumerData>> byGroup() {
        Map<String, Map<String, ConsumerData>> groups = new ConcurrentHashMap<>();
        journal.read(() -> Map.copyOf(rows))
                .forEach(
                        (key, row) ->
                                groups.computeIfAbsent(
                                                row.groupName(), any -> new ConcurrentHashMap<>())
                                        .put(key.substring(key.indexOf('@') + 1), row));
        return groups;
    }

    /** Replaces the listener of the last role. */
    void onTick(Runnable listener) {
        journal.read(() -> onTick = listener);
    }

    /** Call under the lock. If the log takes nothing, only the file gets the change. */
    void replace(Map<String, ConsumerData> wanted, boolean mayAppend) {
        List<StateEntry> entries = new ArrayList<>();
        for (String key : new TreeSet<>(rows.keySet())) {
            if (!wanted.containsKey(key)) {
                entries.add(StateEntry.removal(NAME, key));
            }
        }
        wanted.forEach(
                (key, row) -> {
                    if (!row.equals(rows.get(key))) {
                        entries.add(new StateEntry(NAME, key, row.toJson()));
                    }
                });
        if (!entries.isEmpty()) {
            journal.changeLocally(this, () -> setRows(wanted));
            if (mayAppend) {
                journal.record(this, entries);
            }
        }
    }

    // ---- the journal's side

    @Override
    public void tick() {
        onTick.run();
    }

    @Override
    protected ConsumerData read(JsonObject row) {
        return row.as(ConsumerData.class);
    }
}
