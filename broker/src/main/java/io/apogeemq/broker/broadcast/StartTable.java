package io.apogeemq.broker.broadcast;

import io.apogeemq.broker.state.JsonRowTable;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.protocol.group.BroadcastStarts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The store times from which broadcasting clients read their topics; stored in {@code config/broadcastClients.json}. An
 * entry has the name of a client's group, and its times as JSON.
 *
 * <p>Threads: any thread reads and adds, without blocking. The next tick records what was added.
 */
final class StartTable extends JsonRowTable<BroadcastStarts> {
    static final String NAME = "broadcast-clients";

    private final StateJournal journal;
    private final Set<String> unrecorded = ConcurrentHashMap.newKeySet();

    StartTable(StateJournal journal) {
        // Heartbeats rebuild it.
        super(NAME, "broadcastClients.json", "clients", Trait.CAN_BE_REBUILT);
        this.journal = journal;
    }

    Set<String> groups() {
        return rows.keySet();
    }

    /** By topic. */
    Map<String, Long> of(String group) {
        BroadcastStarts row = rows.get(group);
        return row == null ? Map.of() : row.millis();
    }

    /** A topic keeps its first time. */
    void add(String group, Map<String, Long> times) {
        rows.merge(
                group,
                new BroadcastStarts(times),
                (known, added) -> {
                    Map<String, Long> both = new HashMap<>(times);
                    both.putAll(known.millis());
                    return new BroadcastStarts(both);
                });
        unrecorded.add(group);
    }

    @Override
    public void tick() {
        List<StateEntry> entries = new ArrayList<>();
        for (String group : unrecorded) {
            if (unrecorded.remove(group) && rows.containsKey(group)) {
                entries.add(new StateEntry(NAME, group, rows.get(group).toJson()));
            }
        }
        if (!entries.isEmpty() && !journal.record(this, entries)) {
            journal.changeLocally(this, () -> entries.forEach(it -> unrecorded.add(it.key())));
        }
    }

    @Override
    protected BroadcastStarts read(JsonObject row) {
        return row.as(BroadcastStarts.class);
    }
}
