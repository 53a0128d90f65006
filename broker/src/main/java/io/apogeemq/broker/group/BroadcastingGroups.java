package io.apogeemq.broker.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The groups whose members all broadcast, or did so last; stored in {@code config/broadcastingGroups.json}. Their offsets
 * are left from an earlier time, and are no lag. An entry has the name of a group, and the value {@code true}.
 *
 * <p>Threads: any thread reads, and on a master changes, without blocking. The next tick records the changes.
 */
public final class BroadcastingGroups extends StateTable {
    static final String NAME = "broadcasting-groups";

    private static final String ROWS = "groups";
    private static final byte[] TRUE = "true".getBytes(UTF_8);

    private final StateJournal journal;
    private final ConsumerGroups consumers;
    private final Map<String, Boolean> rows = new ConcurrentHashMap<>(); // all are true
    private final Set<String> unrecorded = ConcurrentHashMap.newKeySet();

    BroadcastingGroups(StateJournal journal, ConsumerGroups consumers) {
        super(NAME, "broadcastingGroups.json", Trait.CAN_BE_REBUILT); // from heartbeats
        this.journal = journal;
        this.consumers = consumers;
    }

    public boolean contains(String group) {
        ConsumerGroup now = consumers.find(group);
        return now.hasMembers()
                ? now.members().stream().allMatch(ConsumerMember::isBroadcasting)
                : rows.containsKey(group);
    }

    /** Call after each change of a group's members. */
    void update(String group) {
        boolean before = rows.containsKey(group);
        boolean now =
                rows.compute(group, (name, old) -> contains(name) ? Boolean.TRUE : null) != null;
        if (now != before) {
            unrecorded.add(group);
        }
    }

    /** Some consumers share a group's offsets without being members. Hot: one lookup, in a map that is usually empty. */
    void committed(String group) {
        if (rows.containsKey(group) && !consumers.find(group).hasMembers()) {
            forget(group);
        }
    }

    void forget(String group) {
        if (journal.isLeading() && rows.remove(group) != null) {
            unrecorded.add(group);
        }
    }

    // ---- the journal's side

    @Override
    public boolean isUnused() {
        return rows.isEmpty();
    }

    @Override
    public void tick() {
        List<StateEntry> entries = new ArrayList<>();
        for (String group : unrecorded) {
            unrecorded.remove(group);
            entries.add(
                    rows.containsKey(group)
                            ? new StateEntry(NAME, group, TRUE)
                            : StateEntry.removal(NAME, group));
        }
        if (!entries.isEmpty() && !journal.record(this, entries)) {
            journal.changeLocally(this, () -> entries.forEach(it -> unrecorded.add(it.key())));
        }
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        entries.forEach(it -> it.applyTo(rows, value -> true));
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        List<String> copy = rows.keySet().stream().sorted().toList();
        return out -> out.strings(ROWS, copy);
    }

    @Override
    public void restore(JsonObject snapshot) {
        Set<String> read = Set.copyOf(snapshot.arrayOrEmpty(ROWS).toStrings());
        read.forEach(group -> rows.put(group, true));
        rows.keySet().retainAll(read);
    }
}
